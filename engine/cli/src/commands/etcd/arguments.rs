//! The flags of `labkit etcd`: a subset of etcd's flags, with etcd's defaults.

use std::path::PathBuf;

use clap::{Args, ValueEnum};

#[derive(Debug, Args)]
pub struct EtcdArguments {
    /// Human-readable name for this member.
    #[arg(long, value_name = "NAME", default_value = "default")]
    pub name: String,
    /// The directory for the log and snapshots [default: NAME.etcd].
    #[arg(long, value_name = "DIR")]
    pub data_dir: Option<PathBuf>,
    /// Comma-separated list of the initial members, as NAME=PEER-URL. When joining a cluster, list all members,
    /// including this one [default: only this member].
    #[arg(long, value_name = "MEMBERS")]
    pub initial_cluster: Option<String>,
    /// Whether the member creates a new cluster or joins an existing one (after `etcdctl member add`).
    #[arg(long, value_enum, default_value_t = ClusterState::New)]
    pub initial_cluster_state: ClusterState,
    /// A token that distinguishes clusters created at the same URLs.
    #[arg(long, value_name = "TOKEN", default_value = "etcd-cluster")]
    pub initial_cluster_token: String,
    /// URLs to listen on for client traffic [default: http://localhost:2379].
    #[arg(long, value_name = "URLS")]
    pub listen_client_urls: Option<String>,
    /// Client URLs to advertise, as shown by `etcdctl member list` [default: http://localhost:2379].
    #[arg(long, value_name = "URLS")]
    pub advertise_client_urls: Option<String>,
    /// URLs to listen on for peer traffic.
    #[arg(long, value_name = "URLS", default_value = "http://localhost:2380")]
    pub listen_peer_urls: String,
    /// Peer URLs to advertise to the other members.
    #[arg(long, value_name = "URLS", default_value = "http://localhost:2380")]
    pub initial_advertise_peer_urls: String,
    /// Time between leader heartbeats, in milliseconds.
    #[arg(long, value_name = "MS", default_value_t = 100)]
    pub heartbeat_interval: u64,
    /// Time without a heartbeat after which a follower starts an election, in milliseconds.
    #[arg(long, value_name = "MS", default_value_t = 1000)]
    pub election_timeout: u64,
    /// Number of log entries between snapshots.
    #[arg(long, value_name = "N", default_value_t = 100_000, value_parser = clap::value_parser!(u64).range(1..))]
    pub snapshot_count: u64,
    /// Maximum size of the store, or 0 for the default of 2 GiB. When the store is full, writes are rejected until
    /// space is freed.
    #[arg(long, value_name = "BYTES", default_value_t = 0, value_parser = clap::value_parser!(i64).range(0..))]
    pub quota_backend_bytes: i64,
    /// Whether to interpret --auto-compaction-retention as a duration or as a number of revisions.
    #[arg(long, value_name = "MODE", value_enum, default_value_t = CompactionMode::Periodic)]
    pub auto_compaction_mode: CompactionMode,
    /// How much history to keep, as a number of hours, a duration such as 10m, or a number of revisions. Use 0 to
    /// disable automatic compaction.
    #[arg(long, value_name = "RETENTION", default_value = "0")]
    pub auto_compaction_retention: String,
    /// Path to the TLS certificate for client connections.
    #[arg(long, value_name = "FILE", requires = "key_file")]
    pub cert_file: Option<PathBuf>,
    /// Path to the private key for --cert-file.
    #[arg(long, value_name = "FILE", requires = "cert_file")]
    pub key_file: Option<PathBuf>,
    /// Path to the CA certificate used to verify client certificates.
    #[arg(long, value_name = "FILE")]
    pub trusted_ca_file: Option<PathBuf>,
    /// Require a client certificate.
    #[arg(long, requires = "trusted_ca_file")]
    pub client_cert_auth: bool,
    /// Path to the TLS certificate for peer connections.
    #[arg(long, value_name = "FILE", requires = "peer_key_file")]
    pub peer_cert_file: Option<PathBuf>,
    /// Path to the private key for --peer-cert-file.
    #[arg(long, value_name = "FILE", requires = "peer_cert_file")]
    pub peer_key_file: Option<PathBuf>,
    /// Path to the CA certificate used to verify peer certificates.
    #[arg(long, value_name = "FILE")]
    pub peer_trusted_ca_file: Option<PathBuf>,
    /// Require peers to present a client certificate.
    #[arg(long, requires = "peer_trusted_ca_file")]
    pub peer_client_cert_auth: bool,
}

/// How automatic compaction decides how much history to keep.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum CompactionMode {
    Periodic,
    Revision,
}

/// Whether a new member creates a cluster or joins one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum ClusterState {
    New,
    Existing,
}
