//! A control plane for tests: etcd, API server and schedulers. Nodes are objects without a kubelet.

use k8s_openapi::api::coordination::v1::Lease;
use k8s_openapi::api::core::v1::{Node, Pod};
use labkit_api::{ObjectKey, UserInfo};
use labkit_client::Decode;
use labkit_scheduler::{Decision, Decisions, SchedulerConfig};
use labkit_sim::{Component, Record};
use serde_json::{Value, json};

use crate::control_plane;

pub use control_plane::run;

pub type TestCluster = control_plane::TestCluster<Decisions>;

impl TestCluster {
    /// The configuration of a single scheduler without leader election.
    pub fn without_leader_election(&self) -> SchedulerConfig {
        SchedulerConfig { leader_elect: false, ..SchedulerConfig::default() }
    }

    pub fn scheduler(&self, index: u8, config: SchedulerConfig) -> Component {
        let user = UserInfo::new("system:kube-scheduler", &[]);
        let (component, client) = self.component(&format!("scheduler/{index}"), user, "kube-scheduler");
        component.spawn(labkit_scheduler::run(client, config, self.state.clone(), None));
        component
    }

    /// Creates a node with 4 CPUs and 8 GiB of memory. The JSON `overrides` is merged into it.
    pub async fn node(&self, name: &str, overrides: Value) {
        let mut node = json!({"metadata": {"name": name},
            "status": {"allocatable": {"cpu": "4", "memory": "8Gi", "pods": "110"}}});
        labkit_api::patch::merge_patch(&mut node, &overrides);
        self.client.api::<Node>().create(&Node::from_value(&node).unwrap()).await.unwrap();
    }

    pub async fn bound_to(&self, name: &str) -> Option<String> {
        self.client.api::<Pod>().get("default", name).await.unwrap().spec?.node_name
    }

    pub async fn until_bound(&self, name: &str) {
        self.until(&format!("{name} has a node"), async |cluster| cluster.bound_to(name).await.is_some())
            .await;
    }

    /// Returns the identity of the lease's holder.
    pub async fn leader(&self) -> String {
        let lease = self.client.api::<Lease>().get("kube-system", "kube-scheduler").await.unwrap();
        lease.spec.unwrap().holder_identity.unwrap()
    }

    pub fn decision(&self, name: &str) -> Option<Decision> {
        self.state.of(&ObjectKey::new("default", name))
    }
}

/// Whether a record is a request to bind a pod.
pub fn is_binding(record: &Record) -> bool {
    record.payload.fields()["target"].as_str().is_some_and(|target| target.ends_with("/binding"))
}
