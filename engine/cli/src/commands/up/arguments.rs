//! The command line of `labkit up`.

use std::path::PathBuf;

use clap::{ArgGroup, Args};
use labkit_workbench::page::Shape;

/// The flags that describe a cluster, which a shape does by itself.
const CLUSTER_FLAGS: [&str; 21] = [
    "config",
    "nodes",
    "etcd",
    "service_cluster_ip_range",
    "token_auth_file",
    "authorization_mode",
    "anonymous_auth",
    "audit_policy_file",
    "audit_log_path",
    "etcd_compaction_interval",
    "enable_admission_plugins",
    "disable_admission_plugins",
    "api_server_flags",
    "controllers",
    "control_plane",
    "networked",
    "proxy_mode",
    "load_balancers",
    "node_plugins",
    "storage",
    "metrics_server",
];

#[derive(Debug, Args)]
#[command(group(ArgGroup::new("networked").multiple(true)))]
pub struct UpArguments {
    /// Start one of the playground's clusters. `basic` has the nodes controlplane and node01. `upgrade` is one minor
    /// version behind, and its machine node02 has not joined. `ha` has three control plane nodes.
    #[arg(long, value_name = "SHAPE", conflicts_with_all = CLUSTER_FLAGS)]
    pub shape: Option<Shape>,
    /// Path to a kubeadm configuration file with a ClusterConfiguration (v1beta3 or v1beta4), which may specify an
    /// external etcd. Flags take precedence over the file.
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// Number of worker nodes. Use 0 for a cluster without workers.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u16).range(0..=5000))]
    pub nodes: u16,
    /// Number of etcd members. Must be 1, 3 or 5 [default: 1].
    #[arg(long, value_name = "N")]
    pub etcd: Option<u8>,
    /// Port for the API server to listen on (127.0.0.1 only). Use 0 to pick a free port.
    #[arg(long, value_name = "PORT", default_value_t = 0)]
    pub secure_port: u16,
    /// IP range from which to assign service cluster IPs [default: 10.96.0.0/12].
    #[arg(long, value_name = "CIDR")]
    pub service_cluster_ip_range: Option<String>,
    /// CA certificates (PEM) for client authentication, in addition to the cluster's own CA.
    #[arg(long, value_name = "FILE")]
    pub client_ca_file: Option<PathBuf>,
    /// File of static tokens, with one user per line in the format token,user,uid,"group1,group2".
    #[arg(long, value_name = "FILE")]
    pub token_auth_file: Option<PathBuf>,
    /// Comma-separated list of authorization modes: Node, RBAC, ABAC, Webhook, AlwaysAllow, AlwaysDeny [default:
    /// AlwaysAllow].
    #[arg(long, value_name = "MODES")]
    pub authorization_mode: Option<String>,
    /// Treat requests without credentials as system:anonymous. Disabled if the authorization mode is AlwaysAllow
    /// [default: true].
    #[arg(long, value_name = "BOOL")]
    pub anonymous_auth: Option<String>,
    /// Path to the audit policy file, which defines which requests the API server records.
    #[arg(long, value_name = "FILE")]
    pub audit_policy_file: Option<PathBuf>,
    /// Path of the audit log file on the master node. Use - to write to the API server's pod log.
    #[arg(long, value_name = "PATH", requires = "control_plane", allow_hyphen_values = true)]
    pub audit_log_path: Option<String>,
    /// The interval at which the API server compacts etcd. Use 0 to disable compaction [default: 5m].
    #[arg(long, value_name = "DURATION")]
    pub etcd_compaction_interval: Option<String>,
    /// Admission plugins to enable in addition to the default ones.
    #[arg(long, value_name = "PLUGINS")]
    pub enable_admission_plugins: Option<String>,
    /// Admission plugins to disable.
    #[arg(long, value_name = "PLUGINS")]
    pub disable_admission_plugins: Option<String>,
    /// Additional flag to pass to kube-apiserver, such as oidc-client-id=kubernetes. Can be specified multiple times.
    #[arg(long = "api-server-flag", value_name = "NAME=VALUE")]
    pub api_server_flags: Vec<String>,
    /// Controllers to enable. * enables all controllers, and -NAME disables the named controller [default: *].
    #[arg(long, value_name = "CONTROLLERS", allow_hyphen_values = true)]
    pub controllers: Option<String>,
    /// Show the control plane as static pods, on a node named master.
    #[arg(long)]
    pub control_plane: bool,
    /// Start kube-proxy and CoreDNS so that services are reachable, and enforce network policies.
    #[arg(long, group = "networked")]
    pub network: bool,
    /// Which kube-proxy mode to use: iptables, ipvs or nftables.
    #[arg(long, value_name = "MODE", default_value = "iptables", requires = "networked")]
    pub proxy_mode: String,
    /// Assign an external IP to each service of type LoadBalancer.
    #[arg(long, requires = "networked")]
    pub load_balancers: bool,
    /// Plugins to run on each worker as components that faults can stop: cri, cni, csi, devicePlugin.
    #[arg(long, value_name = "PLUGINS", value_delimiter = ',')]
    pub node_plugins: Vec<String>,
    /// Run the nodes in a simulated cloud, with a cloud controller manager for nodes, routes and load balancers.
    /// Implies --network.
    #[arg(long, group = "networked")]
    pub cloud: bool,
    /// Install an ingress controller with the default IngressClass nginx. Implies --network.
    #[arg(long, group = "networked")]
    pub ingress: bool,
    /// Install the Gateway API, and a controller with the GatewayClass nginx. Implies --network.
    #[arg(long, group = "networked")]
    pub gateway: bool,
    /// File that declares more container images, in the format of `cluster.images` in a lab file.
    #[arg(long, value_name = "FILE")]
    pub images: Option<PathBuf>,
    /// Install a default storage class, so that each claim gets a volume.
    #[arg(long)]
    pub storage: bool,
    /// Install a metrics server, for `kubectl top`.
    #[arg(long)]
    pub metrics_server: bool,
}
