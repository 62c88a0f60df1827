//! Configuration of the controller manager, with the defaults of kube-controller-manager 1.36.

use std::time::Duration;

use ipnet::Ipv4Net;

/// Controllers that run only if `--controllers` names them.
const OFF_BY_DEFAULT: [&str; 2] = ["bootstrap-signer-controller", "token-cleaner-controller"];

/// Settings of the process and its controllers.
#[derive(Debug, Clone, PartialEq)]
pub struct ControllerManagerConfig {
    /// Identity in the leader election: `master_<uuid>`.
    pub identity: String,
    pub leader_elect: bool,
    pub leader_elect_lease_duration: Duration,
    pub leader_elect_renew_deadline: Duration,
    pub leader_elect_retry_period: Duration,
    /// Controllers to run (`--controllers`): `*` enables the default ones, `name` enables one, `-name` disables one.
    pub controllers: Vec<String>,
    /// Whether each controller uses its own service account.
    pub use_service_account_credentials: bool,
    /// Whether the API server authorizes with RBAC. Without RBAC no ClusterRole is aggregated, which saves the watch.
    pub has_rbac: bool,
    /// Certificate of the cluster's CA as PEM, which is published in every namespace. Counterpart: `--root-ca-file`.
    pub root_ca_pem: String,
    pub concurrent_deployment_syncs: usize,
    pub concurrent_replicaset_syncs: usize,
    pub concurrent_rc_syncs: usize,
    pub concurrent_statefulset_syncs: usize,
    pub concurrent_daemonset_syncs: usize,
    pub concurrent_namespace_syncs: usize,
    pub concurrent_job_syncs: usize,
    pub concurrent_cron_job_syncs: usize,
    pub concurrent_ttl_after_finished_syncs: usize,
    pub concurrent_ephemeralvolume_syncs: usize,
    pub concurrent_gc_syncs: usize,
    pub concurrent_service_endpoint_syncs: usize,
    pub concurrent_endpoint_syncs: usize,
    pub concurrent_resource_quota_syncs: usize,
    pub concurrent_horizontal_pod_autoscaler_syncs: usize,
    /// Interval between two reconciles of an autoscaler.
    pub horizontal_pod_autoscaler_sync_period: Duration,
    /// Default stabilization window for scaling down. An autoscaler uses the largest recommendation within it.
    pub horizontal_pod_autoscaler_downscale_stabilization: Duration,
    /// Relative deviation from an autoscaler's target that is too small to cause scaling.
    pub horizontal_pod_autoscaler_tolerance: f64,
    /// Time after a pod's start in which the CPU usage counts only if the pod is ready.
    pub horizontal_pod_autoscaler_cpu_initialization_period: Duration,
    /// Time after a pod's start in which a change to not ready counts as its initial readiness.
    pub horizontal_pod_autoscaler_initial_readiness_delay: Duration,
    /// Whether the persistentvolume-binder-controller provisions hostPath volumes for `kubernetes.io/host-path`.
    pub enable_hostpath_provisioner: bool,
    /// Whether a volume stays attached to a node that is not ready for more than six minutes after its last pod.
    pub disable_force_detach_on_timeout: bool,
    /// Maximum validity of the certificates that the signers issue.
    pub cluster_signing_duration: Duration,
    /// Whether nodes without a pod range get one of `cluster_cidr`.
    pub allocate_node_cidrs: bool,
    /// Range of all pods.
    pub cluster_cidr: Option<Ipv4Net>,
    /// Length of the prefix of a node's pod range.
    pub node_cidr_mask_size: u8,
    /// Interval between checks of the nodes' health.
    pub node_monitor_period: Duration,
    /// Time without a heartbeat after which a node's conditions become Unknown. 50 s by default, as in Kubernetes 1.32
    /// and later.
    pub node_monitor_grace_period: Duration,
    /// Time after which the conditions of a node that has never sent a heartbeat become Unknown.
    pub node_startup_grace_period: Duration,
    /// Rate of NoExecute taints in a healthy zone, in nodes per second.
    pub node_eviction_rate: f64,
    /// Rate of NoExecute taints in an unhealthy zone, if the zone is large. In a small unhealthy zone the rate is 0.
    pub secondary_node_eviction_rate: f64,
    /// Number of nodes above which a zone is large.
    pub large_cluster_size_threshold: usize,
    /// A zone is unhealthy if at least this share of its nodes, and at least three nodes, are not ready.
    pub unhealthy_zone_threshold: f64,
    /// Number of terminated pods that may exist before the oldest are deleted.
    pub terminated_pod_gc_threshold: usize,
}

impl Default for ControllerManagerConfig {
    fn default() -> ControllerManagerConfig {
        ControllerManagerConfig {
            identity: "master".to_owned(),
            leader_elect: true,
            leader_elect_lease_duration: Duration::from_secs(15),
            leader_elect_renew_deadline: Duration::from_secs(10),
            leader_elect_retry_period: Duration::from_secs(2),
            controllers: vec!["*".to_owned()],
            use_service_account_credentials: false,
            has_rbac: false,
            root_ca_pem: String::new(),
            concurrent_deployment_syncs: 5,
            concurrent_replicaset_syncs: 5,
            concurrent_rc_syncs: 5,
            concurrent_statefulset_syncs: 5,
            concurrent_daemonset_syncs: 2,
            concurrent_namespace_syncs: 10,
            concurrent_job_syncs: 5,
            concurrent_cron_job_syncs: 5,
            concurrent_ttl_after_finished_syncs: 5,
            concurrent_ephemeralvolume_syncs: 5,
            concurrent_gc_syncs: 20,
            concurrent_service_endpoint_syncs: 5,
            concurrent_endpoint_syncs: 5,
            concurrent_resource_quota_syncs: 5,
            concurrent_horizontal_pod_autoscaler_syncs: 5,
            horizontal_pod_autoscaler_sync_period: Duration::from_secs(15),
            horizontal_pod_autoscaler_downscale_stabilization: Duration::from_secs(300),
            horizontal_pod_autoscaler_tolerance: 0.1,
            horizontal_pod_autoscaler_cpu_initialization_period: Duration::from_secs(300),
            horizontal_pod_autoscaler_initial_readiness_delay: Duration::from_secs(30),
            enable_hostpath_provisioner: false,
            disable_force_detach_on_timeout: false,
            cluster_signing_duration: Duration::from_secs(365 * 24 * 3600),
            allocate_node_cidrs: false,
            cluster_cidr: None,
            node_cidr_mask_size: 24,
            node_monitor_period: Duration::from_secs(5),
            node_monitor_grace_period: Duration::from_secs(50),
            node_startup_grace_period: Duration::from_secs(60),
            node_eviction_rate: 0.1,
            secondary_node_eviction_rate: 0.01,
            large_cluster_size_threshold: 50,
            unhealthy_zone_threshold: 0.55,
            terminated_pod_gc_threshold: 12_500,
        }
    }
}

impl ControllerManagerConfig {
    /// Whether this controller is enabled. Counterpart: `IsControllerEnabled`.
    pub fn is_enabled(&self, controller: &str) -> bool {
        let named = self.controllers.iter().find_map(|entry| match entry.strip_prefix('-') {
            Some(off) => (off == controller).then_some(false),
            None => (entry == controller).then_some(true),
        });
        let has_star = self.controllers.iter().any(|entry| entry == "*");
        named.unwrap_or(has_star && !OFF_BY_DEFAULT.contains(&controller))
    }
}
