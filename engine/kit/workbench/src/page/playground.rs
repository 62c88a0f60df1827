//! The playground: a lab without tasks, in one of several shapes. Each shape keeps its own work.

use labkit_cluster::ClusterSpec;
use labkit_course::LabFolder;
use labkit_text::text;
use serde::Deserialize;
use serde_json::{Value, json};

/// The flag of the controller manager with which a playground gets its storage classes.
pub(super) const PROVISIONER_FLAG: &str = "enable-hostpath-provisioner";

/// The nodes of a playground. Saved work is replayed in its shape, so a released shape must not change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, clap::ValueEnum)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Shape {
    Basic,
    Upgrade,
    Ha,
}

impl Shape {
    /// Returns a cluster like one of kubeadm, with the add-ons that the documentation of Kubernetes assumes.
    pub fn cluster(self) -> ClusterSpec {
        let cluster = match self {
            Shape::Basic => cluster(
                1,
                json!({"name": "controlplane", "version": "current"}),
                json!({"count": 1, "names": ["node01"], "plugins": ["cri"]}),
            ),
            Shape::Upgrade => cluster(
                1,
                json!({"name": "controlplane", "version": "v1.35.4"}),
                json!({"count": 2, "names": ["node01", "node02"], "unjoined": ["node02"], "plugins": ["cri"]}),
            ),
            Shape::Ha => cluster(3, json!({}), json!({"count": 2})),
        };
        serde_json::from_value(cluster).expect("the playground's cluster is valid")
    }

    /// Returns the name of the shape's work. Earlier releases had only the last shape.
    fn lab_name(self) -> &'static str {
        match self {
            Shape::Basic => "playground-basic",
            Shape::Upgrade => "playground-upgrade",
            Shape::Ha => "playground",
        }
    }
}

fn cluster(replicas: u8, control_plane: Value, nodes: Value) -> Value {
    json!({
        "etcd": {"members": replicas},
        "apiServer": {"replicas": replicas, "flags": {"authorization-mode": "Node,RBAC"}},
        "controllerManager": {"replicas": replicas, "flags": {PROVISIONER_FLAG: "true"}},
        "scheduler": {"replicas": replicas},
        "nodes": nodes,
        "controlPlane": control_plane,
        "network": {},
        "ingressController": {},
        "metricsServer": {},
    })
}

/// Returns the lab of a playground. A cluster inside the text of a page names no shape.
pub fn playground(shape: Option<Shape>) -> LabFolder {
    let shape = shape.unwrap_or(Shape::Ha);
    let mut folder = LabFolder::without_tasks(shape.lab_name(), shape.cluster());
    folder.lab.title = text!("Playground");
    folder.lab.is_playground = true;
    folder
}
