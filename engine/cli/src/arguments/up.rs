//! The command line of `labkit up`.

use std::path::PathBuf;

use clap::Args;

#[derive(Debug, Args)]
pub struct UpArguments {
    /// A kubeadm file with a ClusterConfiguration (v1beta3 or v1beta4), which may name an external etcd. Flags override
    /// it.
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// The number of worker nodes; 0 for none.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u16).range(0..=5000))]
    pub nodes: u16,
    /// The number of etcd members: 1, 3 or 5 [default: 1].
    #[arg(long, value_name = "N")]
    pub etcd: Option<u8>,
    /// The API server's port on 127.0.0.1; 0 picks a free one.
    #[arg(long, value_name = "PORT", default_value_t = 0)]
    pub secure_port: u16,
    /// The IP range of services [default: 10.96.0.0/12].
    #[arg(long, value_name = "CIDR")]
    pub service_cluster_ip_range: Option<String>,
    /// CA certificates (PEM) for client authentication, in addition to the cluster's own CA.
    #[arg(long, value_name = "FILE")]
    pub client_ca_file: Option<PathBuf>,
    /// Users with static tokens, as lines of token,user,uid,"group1,group2".
    #[arg(long, value_name = "FILE")]
    pub token_auth_file: Option<PathBuf>,
    /// Authorization modes: Node, RBAC, ABAC, Webhook, AlwaysAllow, AlwaysDeny, or several of them [default: AlwaysAllow].
    #[arg(long, value_name = "MODES")]
    pub authorization_mode: Option<String>,
    /// Treat requests without credentials as system:anonymous; never in the mode AlwaysAllow [default: true].
    #[arg(long, value_name = "BOOL")]
    pub anonymous_auth: Option<String>,
    /// The audit policy: which requests the API server records.
    #[arg(long, value_name = "FILE")]
    pub audit_policy_file: Option<PathBuf>,
    /// The audit log, a file on the node master; - for the log of the API server's pod.
    #[arg(long, value_name = "PATH", requires = "control_plane", allow_hyphen_values = true)]
    pub audit_log_path: Option<String>,
    /// The interval at which the API server compacts etcd; 0 turns it off [default: 5m].
    #[arg(long, value_name = "DURATION")]
    pub etcd_compaction_interval: Option<String>,
    /// Admission plugins to run in addition to the default ones.
    #[arg(long, value_name = "PLUGINS")]
    pub enable_admission_plugins: Option<String>,
    /// Admission plugins not to run.
    #[arg(long, value_name = "PLUGINS")]
    pub disable_admission_plugins: Option<String>,
    /// Another flag of kube-apiserver, such as oidc-client-id=kubernetes. Repeat it for several.
    #[arg(long = "api-server-flag", value_name = "NAME=VALUE")]
    pub api_server_flags: Vec<String>,
    /// Controllers to run: * for all, -NAME for all but one [default: *].
    #[arg(long, value_name = "CONTROLLERS", allow_hyphen_values = true)]
    pub controllers: Option<String>,
    /// Show the control plane as static pods, on a node named master.
    #[arg(long)]
    pub control_plane: bool,
    /// Start kube-proxy, CoreDNS and network policies, so that services are reachable.
    #[arg(long)]
    pub network: bool,
    /// The mode of kube-proxy: iptables, ipvs or nftables.
    #[arg(long, value_name = "MODE", default_value = "iptables", requires = "network")]
    pub proxy_mode: String,
    /// Give an external IP to each service of the type LoadBalancer.
    #[arg(long, requires = "network")]
    pub load_balancers: bool,
    /// Install a default storage class, so that each claim gets a volume.
    #[arg(long)]
    pub storage: bool,
    /// Install a metrics server, for `kubectl top`.
    #[arg(long)]
    pub metrics_server: bool,
}
