//! The protocol between a lab's page and the lab. It is the same for a lab in a web worker and behind `labkit book serve`.
//!
//! - `messages`: the JSON messages. `connection`: answers them in a running lab.
//! - `terminal`: a shell on the workstation. `editor`: the page's editor, for `vi` and `kubectl edit`.
//! - `stateless`: merges and exports work for a page without a running lab.
//! - `typescript`: a test that generates the types of the page's scripts.
//! - `standalone`: runs a lab on a host without storage, so that the page stores the work (`storage`).
//! - `worker`: runs such a lab in a web worker, with checkpoints.
//!
//! Invariants: a page reaches only the simulated workstation, never the host's files or shell. A terminal sends output
//! only as fast as the page acknowledges it.

mod connection;
mod editor;
mod messages;
mod standalone;
mod stateless;
mod storage;
mod terminal;
#[cfg(test)]
pub(crate) mod typescript;
mod worker;

use labkit_lab::{LabFolder, text};
use serde_json::json;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

pub use connection::serve;
pub use messages::{Start, ended, restarting, stopped};
pub use standalone::Standalone;
pub use stateless::{answer, is_question};
pub use worker::{GradingJob, Platform, WorkerLab};

/// The flag of the controller manager with which a playground gets a default storage class.
const PROVISIONER_FLAG: &str = "enable-hostpath-provisioner";

/// The lab's end of a connection. Each message is a JSON text.
#[derive(Debug)]
pub struct Channel {
    pub from_page: UnboundedReceiver<String>,
    pub to_page: UnboundedSender<String>,
}

impl Channel {
    /// Returns a new channel, with the sender and the receiver of the page.
    pub fn open() -> (Channel, UnboundedSender<String>, UnboundedReceiver<String>) {
        let ((to_lab, from_page), (to_page, from_lab)) = (unbounded_channel(), unbounded_channel());
        (Channel { from_page, to_page }, to_lab, from_lab)
    }
}

/// Returns a lab without tasks. Its cluster is similar to one that kubeadm creates, with the add-ons that the
/// documentation of Kubernetes assumes.
pub fn playground() -> LabFolder {
    let cluster = json!({
        "etcd": {"members": 3},
        "apiServer": {"replicas": 3, "flags": {"authorization-mode": "Node,RBAC"}},
        "controllerManager": {"replicas": 3, "flags": {PROVISIONER_FLAG: "true"}},
        "scheduler": {"replicas": 3},
        "nodes": {"count": 2},
        "controlPlane": {},
        "network": {},
        "ingressController": {},
        "metricsServer": {},
    });
    let cluster = serde_json::from_value(cluster).expect("the playground's cluster is valid");
    let mut folder = LabFolder::without_tasks("playground", cluster);
    folder.lab.title = text!("Playground");
    folder.lab.is_playground = true;
    folder
}
