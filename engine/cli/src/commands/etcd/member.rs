//! Runs one etcd member until a signal ends it.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};
use std::path::{Path, PathBuf};
use std::time::Duration;

use labkit_cluster::etcd::process::tls::TlsFiles;
use labkit_cluster::etcd::process::url::Url;
use labkit_cluster::etcd::process::{
    ForeignPeer, Listeners, MemberConfig, Process, ProcessError, RestoredError, StopReason, address,
};
use labkit_cluster::etcd::wal::WalError;
use labkit_cluster::etcd::{AutoCompaction, EtcdConfig};
use labkit_local::daemon::ShutdownSignals;
use labkit_notation::duration::LabDuration;
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_sim::{Pace, World};
use labkit_text::{Text, text};
use serde::Serialize;
use tokio::net::TcpListener;

use crate::commands::etcd::arguments::{ClusterState, CompactionMode, EtcdArguments};

/// The longest election timeout in milliseconds, and the fewest heartbeats within one, as in etcd.
const ELECTION_TIMEOUT_MAX: u64 = 50_000;
const HEARTBEATS_PER_ELECTION_MIN: u64 = 5;
/// etcd's default for both flags with client URLs.
const CLIENT_URLS: &str = "http://localhost:2379";

/// Runs `labkit etcd`.
pub fn run(screen: &Screen, arguments: &EtcdArguments) -> Outcome {
    let config = config(arguments)?;
    let listen = ListenAddresses::of(arguments)?;
    // Request ids and tokens are derived from the seed, so it must not be predictable.
    let seed = RandomState::new().hash_one(std::process::id());
    labkit_sim::run(Pace::Wall, seed, |world| run_member(screen, world, config, listen))
}

async fn run_member(screen: &Screen, world: World, config: MemberConfig, listen: ListenAddresses) -> Outcome {
    let mut shutdown = ShutdownSignals::listen_in_foreground()?;
    let name = config.name.clone();
    let data_dir = config.data_dir.clone();
    let peers = join_urls(&listen.peers);
    let clients = join_urls(&listen.clients);
    let listeners = listen.open().await?;
    let starting = Process::start(&world, config, listeners);
    let mut process = tokio::select! {
        biased;
        () = shutdown.wait() => return Ok(Exit::Passed),
        started = starting => started.map_err(failure_with_advice)?,
    };
    let cluster = format!("{:x}", process.cluster_id());
    print_listening(screen, &process, &MemberSummary { name, data_dir, peers, clients });
    let mut is_ready = false;
    let mut leader = std::pin::pin!(process.wait_ready());
    let mut has_warned = false;
    let mut foreign = std::pin::pin!(process.wait_foreign_peer());
    loop {
        tokio::select! {
            biased;
            () = shutdown.wait() => return Ok(Exit::Passed),
            ended = process.stopped() => return report_stop(screen, &ended),
            peer = &mut foreign, if !has_warned => {
                has_warned = true;
                warn_foreign_peer(screen, &peer, &cluster);
            }
            leader = &mut leader, if !is_ready => {
                is_ready = true;
                let leader = format!("{leader:x}");
                if screen.json {
                    screen.print_json_line(&Event::Ready { leader: &leader });
                } else {
                    screen.print(text!("Ready: the leader is {leader}."));
                }
            }
        }
    }
}

/// A line of the output with `--json`. The ids are hexadecimal, as etcdctl prints them.
#[derive(Serialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
enum Event<'a> {
    Listening {
        name: &'a str,
        member_id: &'a str,
        cluster_id: &'a str,
        #[serde(rename = "peerURLs")]
        peer_urls: &'a str,
        #[serde(rename = "clientURLs")]
        client_urls: &'a str,
        data_dir: &'a Path,
        /// The folder with etcd's original files, if the data was imported from `etcdctl snapshot restore`.
        restored: Option<&'a Path>,
        repaired: Option<Repair<'a>>,
    },
    Ready {
        leader: &'a str,
    },
    ClusterIdMismatch {
        #[serde(rename = "peerURLs")]
        peer_urls: &'a str,
        cluster_id: &'a str,
    },
}

/// An incomplete record that was removed from the end of the log.
#[derive(Serialize)]
struct Repair<'a> {
    file: &'a str,
    offset: u64,
    bytes: u64,
}

/// The settings that a member prints when it starts.
struct MemberSummary {
    name: String,
    data_dir: PathBuf,
    peers: String,
    clients: String,
}

fn print_listening(screen: &Screen, process: &Process, summary: &MemberSummary) {
    let MemberSummary { name, data_dir, peers, clients } = summary;
    let member = format!("{:x}", process.member_id());
    let cluster = format!("{:x}", process.cluster_id());
    if screen.json {
        let repaired = process.repaired.as_ref();
        return screen.print_json_line(&Event::Listening {
            name,
            member_id: &member,
            cluster_id: &cluster,
            peer_urls: peers,
            client_urls: clients,
            data_dir,
            restored: process.restored.as_deref(),
            repaired: repaired.map(|(file, offset, bytes)| Repair { file, offset: *offset, bytes: *bytes }),
        });
    }
    if let Some(kept) = &process.restored {
        let kept = kept.display();
        screen.print(text!("This directory was created by etcdctl snapshot restore. Its data was imported; etcd's original files are in {kept}."));
    }
    if let Some((file, offset, bytes)) = &process.repaired {
        screen.print(text!("{file} ended in the middle of a record, at byte {offset}: {bytes} bytes were removed. The incomplete record was never acknowledged."));
    }
    let data_dir = data_dir.display();
    screen.print(text!("{name} is member {member} of cluster {cluster}. Its data is in {data_dir}.\nClients: {clients}. Peers: {peers}. Press Ctrl-C to stop."));
}

/// Warns about a peer of another cluster. Like in etcd, both members keep running, because it is unknown which one is
/// misconfigured.
fn warn_foreign_peer(screen: &Screen, peer: &ForeignPeer, own: &str) {
    let url = &peer.url;
    let cluster = format!("{:x}", peer.cluster_id);
    if screen.json {
        screen.print_json_line(&Event::ClusterIdMismatch { peer_urls: url, cluster_id: &cluster });
        return;
    }
    screen.print(text!("Cluster ID mismatch: the member at {url} belongs to cluster {cluster}, but this member belongs to cluster {own}. They cannot elect a leader together. The members of a new cluster need the same --initial-cluster and --initial-cluster-token; a member that is added to a cluster must start with an empty data directory and --initial-cluster-state existing."));
}

/// Reports why the member has stopped without a signal.
fn report_stop(screen: &Screen, ended: &StopReason) -> Outcome {
    match ended {
        StopReason::Removed => {
            screen
                .print(text!("This member was removed from the cluster. Its data directory can be deleted."));
            Ok(Exit::Passed)
        }
        StopReason::Failed(reason) => Err(Failure::failed(text!("the member cannot continue: {reason}"))),
    }
}

/// Converts an error at the start of the member, and adds the next step if one is known.
fn failure_with_advice(error: ProcessError) -> Failure {
    let failure = match &error {
        ProcessError::Wal(_) | ProcessError::Restored(_) | ProcessError::Raft(_) => {
            Failure::failed(error.to_string())
        }
        _ => Failure::usage(error.to_string()),
    };
    match &error {
        ProcessError::Wal(WalError::Corrupt { .. } | WalError::NoSnapshot { .. }) => failure.next(text!("the data on this disk cannot be trusted. With the other members running, remove this member with `etcdctl member remove`, delete its data directory, add it again with `etcdctl member add`, and start it with --initial-cluster-state existing")),
        ProcessError::Wal(WalError::OtherVersion { .. }) => failure.next(text!("nothing was changed. Start this member with the version of labkit that last ran it")),
        ProcessError::Wal(WalError::OtherCluster { .. } | WalError::NoLog) => failure.next(text!("nothing was changed. A member needs both its log and its snapshots: restore the folder that was moved or deleted, or use another --data-dir")),
        ProcessError::Wal(WalError::Io { attempt: "lock", .. }) => failure.next(text!("this directory is in use by another process: give each member its own --data-dir")),
        ProcessError::NotInInitialCluster(_) => failure.next(text!("use the same name in --name and --initial-cluster: --name etcd1 --initial-cluster etcd1=http://127.0.0.1:2380")),
        ProcessError::AddedToOtherCluster { .. } => failure.next(text!("start this member with --initial-cluster-state existing; to create a new cluster at these URLs, stop the existing members first")),
        ProcessError::AlreadyBootstrapped { id } => failure.next(text!("this member's data directory is empty or belongs to another member. Pass its original --data-dir; if that directory is lost, run `etcdctl member remove {id:x}` and `etcdctl member add`, then start it with --initial-cluster-state existing")),
        ProcessError::NoMemberResponded(_) => failure.next(text!("start the existing members; to create a new cluster, omit --initial-cluster-state existing")),
        ProcessError::Restored(RestoredError::WrittenByEtcd(_)) => failure.next(text!("start etcd with this data directory, run `etcdctl snapshot save backup.db`, restore the backup with `etcdctl snapshot restore backup.db` into a new directory, and pass the new directory as --data-dir")),
        _ => failure,
    }
}

fn join_urls(urls: &[Url]) -> String {
    urls.iter().map(Url::to_string).collect::<Vec<_>>().join(",")
}

/// The addresses to listen on.
struct ListenAddresses {
    peers: Vec<Url>,
    clients: Vec<Url>,
    client_tls: TlsFiles,
}

impl ListenAddresses {
    fn of(arguments: &EtcdArguments) -> Result<ListenAddresses, Failure> {
        Ok(ListenAddresses {
            peers: urls("--listen-peer-urls", &arguments.listen_peer_urls)?,
            clients: urls(
                "--listen-client-urls",
                arguments.listen_client_urls.as_deref().unwrap_or(CLIENT_URLS),
            )?,
            client_tls: TlsFiles {
                cert: arguments.cert_file.clone(),
                key: arguments.key_file.clone(),
                trusted_ca: arguments.trusted_ca_file.clone(),
                client_cert_auth: arguments.client_cert_auth,
            },
        })
    }

    async fn open(self) -> Result<Listeners, Failure> {
        let peers = bind_all(&self.peers).await?;
        let clients = bind_all(&self.clients).await?;
        Ok(Listeners { peers, clients, client_tls: self.client_tls })
    }
}

/// Returns a listener for each URL, and whether it uses TLS.
async fn bind_all(urls: &[Url]) -> Result<Vec<(TcpListener, bool)>, Failure> {
    let mut listeners = Vec::new();
    for url in urls {
        let cannot_listen = |error: std::io::Error| Failure::usage(text!("cannot listen on {url}: {error}"));
        let address = address(url).await.map_err(cannot_listen)?;
        let listener = TcpListener::bind(address).await.map_err(cannot_listen)?;
        listeners.push((listener, url.is_tls));
    }
    Ok(listeners)
}

fn urls(flag: &str, text: &str) -> Result<Vec<Url>, Failure> {
    Url::parse_all(text).map_err(|error| Failure::usage(format!("{flag}: {error}")))
}

fn url_strings(flag: &str, text: &str) -> Result<Vec<String>, Failure> {
    Ok(urls(flag, text)?.iter().map(Url::to_string).collect())
}

/// Checks the heartbeat interval and the election timeout, with etcd's messages.
fn check_timeouts(arguments: &EtcdArguments) -> Result<(), Failure> {
    let heartbeat = arguments.heartbeat_interval;
    let election = arguments.election_timeout;
    if heartbeat == 0 || election < HEARTBEATS_PER_ELECTION_MIN * heartbeat {
        return Err(Failure::usage(format!(
            "--election-timeout[{election}ms] should be at least as 5 times as --heartbeat-interval[{heartbeat}ms]"
        )));
    }
    if election > ELECTION_TIMEOUT_MAX {
        return Err(Failure::usage(format!(
            "--election-timeout[{election}ms] is too long, and should be set less than {ELECTION_TIMEOUT_MAX}ms"
        )));
    }
    Ok(())
}

/// Checks the flags, and converts them to the settings of the member.
fn config(arguments: &EtcdArguments) -> Result<MemberConfig, Failure> {
    check_timeouts(arguments)?;
    let name = arguments.name.clone();
    let peer_urls = url_strings("--initial-advertise-peer-urls", &arguments.initial_advertise_peer_urls)?;
    let initial_cluster = match &arguments.initial_cluster {
        Some(members) => initial_cluster(members)?,
        None => BTreeMap::from([(name.clone(), peer_urls.clone())]),
    };
    let advertised = match (&arguments.advertise_client_urls, &arguments.listen_client_urls) {
        (Some(urls), _) => urls,
        (None, None) => CLIENT_URLS,
        (None, Some(_)) => {
            let text = "--advertise-client-urls is required when --listen-client-urls is set explicitly";
            return Err(Failure::usage(text));
        }
    };
    let default = EtcdConfig::default();
    let quota = arguments.quota_backend_bytes;
    Ok(MemberConfig {
        data_dir: arguments.data_dir.clone().unwrap_or_else(|| PathBuf::from(format!("{name}.etcd"))),
        name,
        advertise_client_urls: url_strings("--advertise-client-urls", advertised)?,
        initial_advertise_peer_urls: peer_urls,
        initial_cluster,
        initial_cluster_token: arguments.initial_cluster_token.clone(),
        joins: arguments.initial_cluster_state == ClusterState::Existing,
        etcd: EtcdConfig {
            heartbeat_interval: Duration::from_millis(arguments.heartbeat_interval),
            election_timeout: Duration::from_millis(arguments.election_timeout),
            snapshot_count: arguments.snapshot_count,
            auto_compaction: auto_compaction(arguments)?,
            quota_backend_bytes: if quota == 0 { default.quota_backend_bytes } else { quota },
            ..default
        },
        peer_tls: TlsFiles {
            cert: arguments.peer_cert_file.clone(),
            key: arguments.peer_key_file.clone(),
            trusted_ca: arguments.peer_trusted_ca_file.clone(),
            client_cert_auth: arguments.peer_client_cert_auth,
        },
    })
}

/// Parses the retention. A plain number means hours in the mode `periodic`, and revisions in the mode `revision`.
fn auto_compaction(arguments: &EtcdArguments) -> Result<Option<AutoCompaction>, Failure> {
    let value = arguments.auto_compaction_retention.as_str();
    let number = value.parse::<u32>().ok();
    let wrong =
        |wanted: Text| Failure::usage(text!("--auto-compaction-retention: {value:?} is not {wanted}"));
    match (arguments.auto_compaction_mode, number) {
        (_, Some(0)) => Ok(None),
        (CompactionMode::Revision, Some(kept)) => Ok(Some(AutoCompaction::Revision(kept.into()))),
        (CompactionMode::Revision, None) => Err(wrong(text!("a number of revisions"))),
        (CompactionMode::Periodic, Some(hours)) => {
            Ok(Some(AutoCompaction::Periodic(Duration::from_secs(3600) * hours)))
        }
        (CompactionMode::Periodic, None) => match LabDuration::parse(value) {
            Ok(LabDuration(span)) if span >= Duration::from_secs(1) => {
                Ok(Some(AutoCompaction::Periodic(span)))
            }
            _ => Err(wrong(text!("a number of hours, or a duration from 1s to 2h such as 10m"))),
        },
    }
}

/// Parses `etcd1=http://10.0.0.1:2380,etcd2=http://10.0.0.2:2380`. A name may occur more than once.
fn initial_cluster(text: &str) -> Result<BTreeMap<String, Vec<String>>, Failure> {
    let mut members: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for member in text.split(',') {
        let (name, url) = member.trim().split_once('=').ok_or_else(|| {
            Failure::usage(text!("--initial-cluster: {member:?} is not NAME=URL"))
                .next("--initial-cluster etcd1=http://127.0.0.1:2380,etcd2=http://127.0.0.1:2480")
        })?;
        members.entry(name.to_owned()).or_default().extend(url_strings("--initial-cluster", url)?);
    }
    Ok(members)
}
