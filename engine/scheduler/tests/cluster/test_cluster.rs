//! A control plane for tests: etcd, API server and schedulers. Nodes are objects without a kubelet.

use std::future::Future;
use std::time::Duration;

use k8s_openapi::api::coordination::v1::Lease;
use k8s_openapi::api::core::v1::{Event, Node, Pod};
use labkit_api::{ObjectKey, UserInfo};
use labkit_apiserver::testing::{self, TestApiServer};
use labkit_client::{Client, Decode, Kind, ListParams};
use labkit_scheduler::{Decision, Decisions, SchedulerConfig};
use labkit_sim::{Component, Record, World};
use serde_json::{Value, json};

#[derive(Clone)]
pub struct TestCluster {
    pub world: World,
    pub client: Client,
    decisions: Decisions,
    api_server: TestApiServer,
}

/// Starts etcd and the API server, then runs the test.
pub fn run<F: Future>(seed: u64, test: impl FnOnce(TestCluster) -> F) -> F::Output {
    testing::run(seed, |api_server| async move {
        let (world, client) = (api_server.world.clone(), api_server.client.clone());
        test(TestCluster { world, client, decisions: Decisions::default(), api_server }).await
    })
}

impl TestCluster {
    /// The configuration of a single scheduler without leader election.
    pub fn without_leader_election(&self) -> SchedulerConfig {
        SchedulerConfig { leader_elect: false, ..SchedulerConfig::default() }
    }

    pub fn scheduler(&self, index: u8, config: SchedulerConfig) -> Component {
        let name = format!("scheduler/{index}");
        let component = self.world.component(&name);
        let user = UserInfo::new("system:kube-scheduler", &[]);
        let client = self.api_server.client_of(&name, user, "kube-scheduler");
        component.spawn(labkit_scheduler::run(client, config, self.decisions.clone()));
        component
    }

    /// Creates a node with 4 CPUs and 8 GiB of memory. The JSON `overrides` is merged into it.
    pub async fn node(&self, name: &str, overrides: Value) {
        let mut node = json!({"metadata": {"name": name},
            "status": {"allocatable": {"cpu": "4", "memory": "8Gi", "pods": "110"}}});
        labkit_api::patch::merge_patch(&mut node, &overrides);
        self.client.api::<Node>().create(&Node::from_value(&node).unwrap()).await.unwrap();
    }

    /// Creates the pod `default/<name>`. The JSON `overrides` is merged into its container.
    pub async fn pod(&self, name: &str, overrides: Value) {
        let mut container = json!({"name": "c", "image": "nginx"});
        labkit_api::patch::merge_patch(&mut container, &overrides);
        self.pod_with_spec(name, json!({"containers": [container]})).await;
    }

    /// Creates the pod `default/<name>`. Without containers in `spec` it gets one without requests.
    pub async fn pod_with_spec(&self, name: &str, spec: Value) {
        let mut pod = json!({"metadata": {"name": name, "namespace": "default"},
            "spec": {"containers": [{"name": "c", "image": "nginx"}]}});
        labkit_api::patch::merge_patch(&mut pod["spec"], &spec);
        self.client.api::<Pod>().create(&Pod::from_value(&pod).unwrap()).await.unwrap();
    }

    pub async fn bound_to(&self, name: &str) -> Option<String> {
        self.client.api::<Pod>().get("default", name).await.unwrap().spec?.node_name
    }

    pub async fn until_bound(&self, name: &str) {
        for _ in 0..6000 {
            if self.bound_to(name).await.is_some() {
                return;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        panic!("{name} has no node after five minutes");
    }

    pub async fn events(&self, about: &str) -> Vec<String> {
        let list = self.client.list(&Event::resource(), &ListParams::default()).await.unwrap();
        let about = |event: &&labkit_api::Object| event.str_at(&["involvedObject", "name"]) == Some(about);
        let text = |event: &labkit_api::Object| {
            format!("{}: {}", event.str_at(&["reason"]).unwrap(), event.str_at(&["message"]).unwrap())
        };
        list.items.iter().filter(about).map(text).collect()
    }

    /// Returns the identity of the lease's holder.
    pub async fn leader(&self) -> String {
        let lease = self.client.api::<Lease>().get("kube-system", "kube-scheduler").await.unwrap();
        lease.spec.unwrap().holder_identity.unwrap()
    }

    pub fn decision(&self, name: &str) -> Option<Decision> {
        self.decisions.of(&ObjectKey::new("default", name))
    }

    pub fn records(&self, kind: &str) -> Vec<Record> {
        self.world.trace().records().into_iter().filter(|record| record.payload.kind() == kind).collect()
    }
}

/// Whether a record is a request to bind a pod.
pub fn is_binding(record: &Record) -> bool {
    record.payload.fields()["target"].as_str().is_some_and(|target| target.ends_with("/binding"))
}
