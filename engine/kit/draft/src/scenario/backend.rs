//! The cluster that stands for the image of a scenario.

use labkit_text::text;
use serde_json::{Value, json};

use crate::scenario::reader::Reader;

pub(crate) const CONTROL_PLANE: &str = "controlplane";
pub(crate) const WORKER: &str = "node01";

/// With a release, the nodes have `apt-get` and `kubeadm`.
const RELEASE: &str = "current";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Backend {
    OneNode,
    TwoNodes,
}

impl Backend {
    /// killercoda has `kubernetes-kubeadm-1node` and `kubernetes-kubeadm-2nodes`, each with suffixes for their size.
    /// Katacoda had `minikube`, and two hosts in `kubernetes` and `kubernetes-cluster`.
    pub fn of_image(image: &str, reader: &mut Reader<'_>) -> Backend {
        if image.starts_with("kubernetes") {
            return if image.contains("1node") { Backend::OneNode } else { Backend::TwoNodes };
        }
        reader.warn(text!("labkit has no backend `{image}`, so the lab has a kubeadm cluster of one node"));
        Backend::OneNode
    }

    /// Returns the node for a host of `index.json`.
    pub fn node_of(self, host: &str) -> Option<&'static str> {
        match host {
            "host01" | "client" | "master" | CONTROL_PLANE => Some(CONTROL_PLANE),
            "host02" | WORKER if self == Backend::TwoNodes => Some(WORKER),
            _ => None,
        }
    }

    /// The field `cluster` of the lab.
    pub fn cluster(self) -> Value {
        let mut cluster = json!({
            "etcd": {},
            "apiServer": {"flags": {"authorization-mode": "Node,RBAC"}},
            "controllerManager": {"flags": {"enable-hostpath-provisioner": "true"}},
            "scheduler": {},
            "controlPlane": {"name": CONTROL_PLANE, "version": RELEASE},
            "network": {},
            "unknownImages": "standIn",
        });
        if self == Backend::TwoNodes {
            cluster["nodes"] = json!({"count": 1, "names": [WORKER], "plugins": ["cri"]});
        }
        cluster
    }
}

/// The default storage class of killercoda's clusters.
pub(crate) fn storage_class() -> Value {
    json!({
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": "local-path", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
        "provisioner": "rancher.io/local-path",
        "volumeBindingMode": "WaitForFirstConsumer",
    })
}
