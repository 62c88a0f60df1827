//! Names of components, as faults, steps and `labkit status` use them: `etcd/etcd1`, `apiServer/0`,
//! `controllerManager/0`, `scheduler/0`, `kubelet/worker1`, `kubeProxy/worker1`, `node/worker1`, `cni/worker1`.

use std::fmt;

use labkit_node::Plugin;

/// A component of a cluster.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Target {
    /// An etcd member, by name.
    Etcd(String),
    ApiServer(u8),
    ControllerManager(u8),
    Scheduler(u8),
    CloudControllerManager,
    /// The API of the cloud. Its instances, routes and load balancers keep working when it stops.
    Cloud,
    /// The kubelet's process. Its containers keep running when it stops.
    Kubelet(String),
    /// The kube-proxy of a node. Its rules stay when it stops.
    KubeProxy(String),
    /// A plugin of a node. What it has set up stays when it stops.
    Plugin(Plugin, String),
    /// The machine of a node. Its kubelet and containers stop when its power is cut.
    Node(String),
    /// A replica of a student's program, such as `program/websites` or `program/ledger-1`.
    Program {
        name: String,
        component: String,
    },
    /// A client on this computer, such as `client/kopf`, by the name in its User-Agent. Faults affect only its link.
    Client(String),
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Target::Etcd(member) => write!(f, "etcd/{member}"),
            Target::ApiServer(index) => write!(f, "apiServer/{index}"),
            Target::ControllerManager(index) => write!(f, "controllerManager/{index}"),
            Target::Scheduler(index) => write!(f, "scheduler/{index}"),
            Target::CloudControllerManager => f.write_str("cloudControllerManager/0"),
            Target::Cloud => f.write_str(labkit_network::cloud::CLOUD),
            Target::Kubelet(node) => write!(f, "kubelet/{node}"),
            Target::KubeProxy(node) => write!(f, "kubeProxy/{node}"),
            Target::Plugin(plugin, node) => f.write_str(&plugin.component(node)),
            Target::Node(node) => write!(f, "node/{node}"),
            Target::Program { component, .. } => f.write_str(component),
            Target::Client(name) => write!(f, "client/{name}"),
        }
    }
}

impl Target {
    /// Returns the component's name in the simulation, which links and the trace use.
    pub fn component(&self) -> String {
        match self {
            Target::Etcd(member) => member.clone(),
            other => other.to_string(),
        }
    }

    /// Whether `text` names this component. `scheduler` is short for `scheduler/0`, and `etcd1` for `etcd/etcd1`.
    pub(crate) fn has_name(&self, text: &str) -> bool {
        self.to_string() == text || self.component() == text || self.to_string() == format!("{text}/0")
    }
}
