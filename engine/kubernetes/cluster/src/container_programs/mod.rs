//! The programs that need the cluster: clients of its API, and its own components. An image names them in the catalogue.
//!
//! - `core_dns`, `metrics_server`: the add-ons. `etcdctl`, `kubectl`: the clients of the control plane.
//!   `etcd_lock`: the locks of `etcdctl`. `etcdutl`: snapshots and data directories.
//! - `etcd`: an etcd with one member, for the other containers of its pod. `sample_api_server`: an extension API server
//!   that keeps its objects there. `flags`: its command line.
//! - `cloud`: the client of the simulated cloud. `reverse_proxy`: the proxies for Ingresses and Gateways.
//! - `pod_program`: what the programs in ordinary pods have in common.

mod cloud;
mod core_dns;
mod etcd;
mod etcd_lock;
pub(crate) mod etcdctl;
mod etcdctl_connection;
pub(crate) mod etcdutl;
pub(crate) mod flags;
pub(crate) mod kubectl;
mod metrics_server;
mod pod_program;
mod reverse_proxy;
mod sample_api_server;

use std::sync::{Arc, Weak};

use labkit_api::UserInfo;
use labkit_node::ContainerInfo;
use labkit_shell::{Program, program_fn};

use self::pod_program::{Created, InPod, fail};
use crate::cluster::{Cluster, Inner};
use crate::control_plane::kubeadm;
use crate::control_plane::processes::program as component;
use crate::kubelet_ports::KubeletPorts;
use crate::layout::SystemComponent;
use crate::pod_network::PodNetwork;
use crate::target::Target;

/// Where a program runs. A server must not keep `inner`, because the cluster owns its containers.
pub(crate) struct Placement {
    pub inner: Arc<Inner>,
    pub node: String,
    /// `None` on the node itself.
    pub container: Option<ContainerInfo>,
}

/// Creates the program with this name, if it can run there.
pub(crate) fn create(name: &str, placement: Placement) -> Option<Arc<dyn Program>> {
    // Only on the network of a node can etcd be a member of the control plane.
    let has_host_network = placement.container.as_ref().is_some_and(|container| container.has_host_network);
    let (inner, stores) = (placement.inner.clone(), placement.inner.pod_stores.clone());
    match name {
        "cloud" => cloud::program(placement),
        "coredns" => in_pod(name, placement, core_dns::program),
        "etcd" if has_host_network => component(placement, SystemComponent::Etcd),
        "etcd" => in_pod(name, placement, |pod| etcd::program(pod, stores)),
        "etcdctl" => Some(etcdctl::program(&inner, &placement.node)),
        "etcdutl" => Some(etcdutl::program()),
        "gateway-controller" => in_pod(name, placement, reverse_proxy::gateway::controller),
        "gateway-proxy" => in_pod(name, placement, reverse_proxy::gateway::proxy),
        "helm" => Some(kubectl::helm::program(placement)),
        "ingress-controller" => in_pod(name, placement, reverse_proxy::ingress::program),
        "kube-apiserver" => component(placement, SystemComponent::ApiServer),
        "kube-controller-manager" => component(placement, SystemComponent::ControllerManager),
        "kube-proxy" => component(placement, SystemComponent::KubeProxy),
        "kube-scheduler" => component(placement, SystemComponent::Scheduler),
        "kubeadm" => kubeadm::program(placement),
        "kubectl" => Some(kubectl::program(placement)),
        "metrics-server" => in_pod(name, placement, |pod| {
            let kubelets = KubeletPorts { cluster: Arc::downgrade(&inner) };
            metrics_server::program(pod, Box::new(move |node| kubelets.resource_metrics(node)))
        }),
        "sample-apiserver" => in_pod(name, placement, |pod| {
            // This server has no nodes and no pods.
            let (kubelets, backends) =
                (KubeletPorts { cluster: Weak::new() }, PodNetwork { cluster: Weak::new() });
            sample_api_server::program(pod, stores, Arc::new(kubelets), Arc::new(backends))
        }),
        _ => None,
    }
}

/// Creates a program with the client of its pod's service account.
fn in_pod(
    name: &str,
    Placement { inner, node, container }: Placement,
    create: impl FnOnce(InPod) -> Created,
) -> Option<Arc<dyn Program>> {
    let (cluster, container) = (Cluster { inner }, container?);
    let (namespace, account) = (&container.pod.namespace, &container.service_account);
    let groups = ["system:serviceaccounts", &format!("system:serviceaccounts:{namespace}")];
    let user = UserInfo::new(&format!("system:serviceaccount:{namespace}:{account}"), &groups);
    let client = cluster.client_as(&Target::Node(node).component(), user).with_user_agent(name);
    let refused = |why: String| program_fn(why, |why, call| Box::pin(async move { fail(call, why) }));
    Some(create(InPod { container, client }).unwrap_or_else(refused))
}
