//! The field `cluster` of a lab file. Only the components that it lists are started.

mod installation;
mod problems;

use std::collections::BTreeMap;

#[cfg(feature = "edge")]
use labkit_etcd::grpc::{ClientTls, Endpoints};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub use problems::SpecProblem;

/// Maximum number of workers with `network`, where each node watches all services, endpoints and pods.
const SMALL_NODES_MAX: u16 = 100;

/// The components of the cluster. A component that is not listed does not exist.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct ClusterSpec {
    /// The usual components, in addition to those that are listed. `basic` is etcd, the API server, the controller
    /// manager, the scheduler and two nodes. `standard` also has `network`. `local` is like kind or minikube: it adds
    /// RBAC, a default storage class, load balancers and an ingress controller, and runs a stand-in for any unknown image.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub preset: Option<Preset>,
    /// The text of a kubeadm file with a `ClusterConfiguration`. It adds `etcd`, `apiServer`, `controllerManager`,
    /// `scheduler` and `controlPlane`, with the file's `extraArgs`, `serviceSubnet` and `certSANs`. Values that the lab
    /// sets in these fields take precedence. A lab cannot reach an external etcd, so the same number of simulated
    /// members run on the control-plane nodes. `labkit lint` lists every setting in the file that has no effect.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kubeadm: Option<String>,
    /// The etcd cluster. All other components require it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub etcd: Option<EtcdSpec>,
    /// The API server. Controllers, scheduler and nodes need it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub api_server: Option<ApiServerSpec>,
    /// The controller manager, which runs all controllers in one process.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub controller_manager: Option<ControllerManagerSpec>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scheduler: Option<SchedulerSpec>,
    /// Control-plane nodes, whose kubelets run the components as static pods. By default there is one, named master.
    /// If a component has several replicas, there are as many nodes: master1, master2, and so on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub control_plane: Option<ControlPlaneSpec>,
    /// Worker nodes with their kubelets. Without them, a cluster with `network` runs its pods on the control-plane nodes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub nodes: Option<NodesSpec>,
    /// Service networking: kube-proxy on each node, CoreDNS and network policies. Without it, a pod reaches other pods
    /// only by their addresses.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub network: Option<NetworkSpec>,
    /// A simulated cloud with a cloud controller manager, which initializes the nodes and creates routes and load
    /// balancers. It needs `network`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cloud: Option<CloudSpec>,
    /// An ingress controller like ingress-nginx: a Deployment, and the default IngressClass `nginx`. It needs `network`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ingress_controller: Option<IngressControllerSpec>,
    /// The kinds of the Gateway API, a controller like NGINX Gateway Fabric, and the GatewayClass `nginx`. It needs
    /// `network`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub gateway_controller: Option<GatewayControllerSpec>,
    /// The metrics server, for `kubectl top`: a Deployment in kube-system, and the APIService that registers its API.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metrics_server: Option<MetricsServerSpec>,
    /// Container images in addition to the built-in ones.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub images: BTreeMap<String, labkit_images::Image>,
    /// The text of files by their URLs, in which `*` stands for any text. kubectl, curl and wget on the workstation and on
    /// nodes can download them, in addition to labkit's own manifests.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub shelf: BTreeMap<String, String>,
    /// What happens to an image that neither labkit nor the lab declares. In a lab, the default is `refused`. `loaded` is a
    /// stand-in that every node already has.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unknown_images: Option<labkit_images::UnknownImages>,
    /// The programs that students write in JavaScript, by name. A program runs once it is loaded.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub programs: BTreeMap<String, labkit_programs::ProgramSpec>,
    /// Whether the cluster sleeps once it has settled; true by default. Set it to false if the lab counts heartbeats or
    /// Lease renewals in metrics or in the history of etcd.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sleep: Option<bool>,
    /// The edition that the cluster runs in, which decides its version. It is set at boot.
    #[serde(skip)]
    pub edition: Option<labkit_sim::Edition>,
}

/// `etcd: {members: 3}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct EtcdSpec {
    /// The number of members: 1, 3 or 5. They are named etcd1, etcd2, and so on.
    pub members: u8,
    /// Interval of the leader's heartbeats; etcd's default is 100ms.
    pub heartbeat_interval: String,
    /// Time without a heartbeat after which a follower starts an election; etcd's default is 1s.
    pub election_timeout: String,
    /// An external etcd cluster instead of simulated members. Faults cannot affect it, and it runs in real time, so
    /// lab files cannot use it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(skip)]
    pub external: Option<ExternalEtcd>,
    /// For long tests in virtual time: the members take snapshots as often as in a live lab.
    #[serde(skip)]
    pub limits_log: bool,
}

/// `external: {endpoints: [http://10.0.0.1:2379]}`: any etcd v3 cluster, as in kubeadm's configuration. Certificates
/// and keys are PEM.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct ExternalEtcd {
    /// Client URLs of the members.
    pub endpoints: Vec<String>,
    /// CA of the members' certificates, for `https`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ca: Option<String>,
    /// Client certificate of the API server, if the members require one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cert: Option<String>,
    /// Private key of the client certificate.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
}

#[cfg(feature = "edge")]
impl ExternalEtcd {
    pub(crate) fn endpoints(&self) -> Endpoints {
        let identity = self.cert.clone().zip(self.key.clone());
        let tls = self.ca.clone().map(|ca_pem| ClientTls { ca_pem, identity });
        Endpoints { urls: self.endpoints.clone(), tls }
    }
}

/// Flags of a component without the dashes: `authorization-mode: RBAC`.
pub(crate) type Flags = BTreeMap<String, String>;

/// `apiServer: {}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct ApiServerSpec {
    /// The number of API servers. They share one etcd cluster and run behind a load balancer.
    pub replicas: u8,
    /// Flags of kube-apiserver, without the dashes: `authorization-mode: RBAC`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub flags: Flags,
    /// The users of `--token-auth-file`. Lab files cannot set them.
    #[serde(skip)]
    pub static_tokens: labkit_apiserver::StaticTokens,
    /// Additional names and addresses in the server's certificate (`certSANs` of kubeadm). Only a kubeadm file sets them.
    #[serde(skip)]
    pub certificate_names: Vec<String>,
}

impl ApiServerSpec {
    /// Whether every authenticated request is authorized. Only a webhook can deny a request before `AlwaysAllow` is asked.
    pub fn allows_everything(&self) -> bool {
        use labkit_apiserver::AuthorizationMode::{AlwaysAllow, Webhook};
        labkit_apiserver::Flags::parse(&self.flags).is_ok_and(|flags| {
            let modes = flags.access.authorization_modes.into_iter();
            modes.take_while(|mode| *mode != Webhook).any(|mode| mode == AlwaysAllow)
        })
    }
}

/// `controllerManager: {flags: {node-monitor-grace-period: 40s}}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct ControllerManagerSpec {
    /// Number of replicas. Only the elected leader is active.
    pub replicas: u8,
    /// Flags of kube-controller-manager, without the dashes.
    pub flags: Flags,
}

/// `scheduler: {}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct SchedulerSpec {
    /// Number of replicas. Only the elected leader is active.
    pub replicas: u8,
    /// Flags of kube-scheduler, without the dashes.
    pub flags: Flags,
}

/// `controlPlane: {}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct ControlPlaneSpec {
    /// The name of the node, instead of master. Several nodes have it with their number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The release that the cluster starts with, such as `v1.35.4`, or `current` for the one that labkit follows. With it,
    /// the nodes have `apt-get`, and `kubeadm` can upgrade the cluster and join nodes. Releases differ only in their number.
    /// It needs the authorization mode RBAC.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
}

/// `nodes: {count: 3}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct NodesSpec {
    /// The number of worker nodes. They are named worker1, worker2, and so on.
    pub count: u16,
    /// The CPU capacity of each node, as a Kubernetes quantity.
    pub cpu: String,
    /// The memory capacity of each node, as a Kubernetes quantity.
    pub memory: String,
    /// The plugins that run on each worker as components, which faults can stop: `cri`, `cni`, `csi`, `devicePlugin`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub plugins: Vec<String>,
    /// Other names for the workers, in their order.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub names: Vec<String>,
    /// The workers that are only machines until `kubeadm join` runs on them. It needs `controlPlane.version`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unjoined: Vec<String>,
}

/// `network: {}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct NetworkSpec {
    /// Whether CoreDNS runs: a Deployment in kube-system behind the service `kube-dns`.
    pub dns: bool,
    /// Whether the nodes enforce network policies. Some network plugins, such as Flannel, do not.
    pub policies: bool,
    /// The mode of kube-proxy: `iptables`, `ipvs` or `nftables`.
    pub proxy_mode: String,
    /// Whether services of the type `LoadBalancer` get an address from 192.0.2.0/24, as in a cloud. Otherwise their
    /// external IP stays `<pending>`.
    pub load_balancers: bool,
}

/// `cloud: {}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CloudSpec {}

/// `ingressController: {}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct IngressControllerSpec {
    /// Whether it serves every Ingress, whatever its class. Use it for homework that students write for clusters of their own.
    #[serde(rename = "anyClass", default, skip_serializing_if = "std::ops::Not::not")]
    pub any_class: bool,
}

/// `gatewayController: {}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct GatewayControllerSpec {}

/// `metricsServer: {}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct MetricsServerSpec {}

impl Default for EtcdSpec {
    fn default() -> EtcdSpec {
        EtcdSpec {
            members: 1,
            heartbeat_interval: "100ms".to_owned(),
            election_timeout: "1s".to_owned(),
            external: None,
            limits_log: false,
        }
    }
}

impl Default for ApiServerSpec {
    fn default() -> ApiServerSpec {
        ApiServerSpec {
            replicas: 1,
            flags: BTreeMap::new(),
            static_tokens: Default::default(),
            certificate_names: Vec::new(),
        }
    }
}

impl Default for ControllerManagerSpec {
    fn default() -> ControllerManagerSpec {
        ControllerManagerSpec { replicas: 1, flags: BTreeMap::new() }
    }
}

impl Default for SchedulerSpec {
    fn default() -> SchedulerSpec {
        SchedulerSpec { replicas: 1, flags: BTreeMap::new() }
    }
}

impl Default for NetworkSpec {
    fn default() -> NetworkSpec {
        NetworkSpec { dns: true, policies: true, proxy_mode: "iptables".to_owned(), load_balancers: false }
    }
}

impl Default for NodesSpec {
    fn default() -> NodesSpec {
        NodesSpec {
            count: 1,
            cpu: "4".to_owned(),
            memory: "8Gi".to_owned(),
            plugins: Vec::new(),
            names: Vec::new(),
            unjoined: Vec::new(),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Preset {
    Basic,
    Standard,
    Local,
}

impl ClusterSpec {
    /// Adds the components of the preset that the spec lacks.
    pub fn apply_preset(&mut self) {
        let Some(preset) = self.preset else { return };
        self.etcd.get_or_insert_default();
        self.api_server.get_or_insert_default();
        self.controller_manager.get_or_insert_default();
        self.scheduler.get_or_insert_default();
        self.nodes.get_or_insert_with(|| NodesSpec { count: 2, ..NodesSpec::default() });
        if preset != Preset::Basic {
            let load_balancers = preset == Preset::Local;
            self.network.get_or_insert_with(|| NetworkSpec { load_balancers, ..NetworkSpec::default() });
        }
        if preset == Preset::Local {
            self.ingress_controller.get_or_insert_default();
            self.unknown_images.get_or_insert(labkit_images::UnknownImages::StandIn);
            let api_server = &mut self.api_server.get_or_insert_default().flags;
            api_server.entry("authorization-mode".to_owned()).or_insert_with(|| "Node,RBAC".to_owned());
            let controllers = &mut self.controller_manager.get_or_insert_default().flags;
            controllers.entry("enable-hostpath-provisioner".to_owned()).or_insert_with(|| "true".to_owned());
        }
    }

    /// Whether the nodes of the control plane have no taint, as in a cluster of kind with one node.
    pub(crate) fn runs_pods_on_control_plane(&self) -> bool {
        self.control_plane.is_some() && self.network.is_some() && self.nodes.is_none()
    }

    /// Returns the spec of a small cluster with all components, for `labkit tour`, benchmarks and tests.
    pub fn whole(etcd_members: u8, nodes: u16) -> ClusterSpec {
        ClusterSpec {
            etcd: Some(EtcdSpec { members: etcd_members, ..Default::default() }),
            api_server: Some(ApiServerSpec::default()),
            controller_manager: Some(ControllerManagerSpec::default()),
            scheduler: Some(SchedulerSpec::default()),
            nodes: Some(NodesSpec { count: nodes, ..Default::default() }),
            ..ClusterSpec::default()
        }
    }

    pub(crate) fn has_load_balancers(&self) -> bool {
        self.cloud.is_some() || self.network.as_ref().is_some_and(|network| network.load_balancers)
    }

    /// Returns the type of a Service that clients outside the cluster must reach.
    pub(crate) fn exposed_service_type(&self) -> &'static str {
        if self.has_load_balancers() { "LoadBalancer" } else { "NodePort" }
    }

    /// Whether the cluster needs a larger pod range and a larger store than kubeadm's.
    pub(crate) fn is_large(&self) -> bool {
        self.nodes.as_ref().is_some_and(|nodes| nodes.count > SMALL_NODES_MAX)
    }
}
