//! A cluster for tests: etcd, API server, scheduler and nodes.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

use k8s_openapi::api::core::v1::{ConfigMap, Event, Node, Pod, Secret, ServiceAccount};
use labkit_api::{Object, ObjectKey, UserInfo};
use labkit_client::{Body, DeleteOptions, Kind, Output, Session};
use labkit_node::{Image, LogOptions, Machine, NodeConfig, Registry, SessionOptions};
use labkit_scheduler::{Decisions, SchedulerConfig};
use labkit_sim::{Payload, Record};
use parking_lot::Mutex;
use serde_json::{Value, json};

use crate::control_plane;

pub type TestCluster = control_plane::TestCluster<Nodes>;

#[derive(Clone, Default)]
pub struct Nodes {
    decisions: Decisions,
    machines: Arc<Mutex<BTreeMap<String, Machine>>>,
}

/// Starts etcd, the API server, the scheduler and `nodes` nodes, then runs the test.
pub fn run<F: Future>(seed: u64, nodes: u8, test: impl FnOnce(TestCluster) -> F) -> F::Output {
    run_with(seed, nodes, BTreeMap::new(), test)
}

/// Like [`run`], with additional images.
pub fn run_with<F: Future>(
    seed: u64,
    nodes: u8,
    images: BTreeMap<String, Image>,
    test: impl FnOnce(TestCluster) -> F,
) -> F::Output {
    control_plane::run(seed, |cluster: TestCluster| async move {
        cluster.start_scheduler();
        for number in 1..=nodes {
            cluster.add_machine(number, &images);
            cluster.start_kubelet(&format!("worker{number}"));
        }
        cluster
            .until("the nodes are registered", async |cluster| {
                cluster.list("Node").await.len() == usize::from(nodes)
            })
            .await;
        test(cluster).await
    })
}

impl TestCluster {
    fn start_scheduler(&self) {
        let user = UserInfo::new("system:kube-scheduler", &[]);
        let (component, client) = self.component("scheduler/0", user, "kube-scheduler");
        let config = SchedulerConfig { leader_elect: false, ..SchedulerConfig::default() };
        component.spawn(labkit_scheduler::run(client, config, self.state.decisions.clone(), None));
    }

    fn add_machine(&self, number: u8, images: &BTreeMap<String, Image>) {
        let config = NodeConfig {
            name: format!("worker{number}"),
            internal_ip: Ipv4Addr::new(10, 0, 0, 10 + number),
            pod_cidr: format!("10.244.{number}.0/24"),
            ..NodeConfig::default()
        };
        let machine = Machine::new(&self.world, config, Registry::new(images).into());
        machine.keep_journal();
        self.state.machines.lock().insert(format!("worker{number}"), machine);
    }

    pub fn machine(&self, node: &str) -> Machine {
        self.state.machines.lock()[node].clone()
    }

    pub fn start_kubelet(&self, node: &str) {
        let user = UserInfo::new(&format!("system:node:{node}"), &["system:nodes"]);
        let (component, client) = self.component(&format!("kubelet/{node}"), user, "kubelet");
        component.spawn(labkit_node::run_kubelet(client, self.machine(node)));
    }

    pub async fn kill_kubelet(&self, node: &str) {
        self.world.find(&format!("kubelet/{node}")).unwrap().kill().await;
    }

    /// Returns the pod as JSON, or null if it does not exist.
    pub async fn get(&self, name: &str) -> Value {
        match self.client.get(&Pod::resource(), "default", name).await {
            Ok(pod) => pod.to_value(),
            Err(error) if error.is_not_found() => Value::Null,
            Err(error) => panic!("{error}"),
        }
    }

    pub async fn list(&self, kind: &str) -> Vec<Value> {
        match kind {
            "Node" => self.list_json::<Node>().await,
            "Lease" => self.list_json::<k8s_openapi::api::coordination::v1::Lease>().await,
            "Event" => self.list_json::<Event>().await,
            _ => self.list_json::<Pod>().await,
        }
    }

    pub async fn node(&self, name: &str) -> Value {
        self.client.get(&Node::resource(), "", name).await.unwrap().to_value()
    }

    pub async fn delete(&self, name: &str, grace: Option<i64>) {
        let options = DeleteOptions { grace_period_seconds: grace, ..DeleteOptions::default() };
        self.client.delete(&Pod::resource(), "default", name, &options).await.unwrap();
    }

    /// Returns the status of the pod's first container.
    pub async fn container_status(&self, pod: &str) -> Value {
        self.get(pod).await["status"]["containerStatuses"][0].clone()
    }

    /// Like [`Self::container`], and waits until the container is ready.
    pub async fn start(&self, name: &str, image: &str, overrides: Value) {
        self.container(name, image, overrides).await;
        self.until_ready(name).await;
    }

    /// Waits until the pod's only container is ready.
    pub async fn until_ready(&self, name: &str) {
        let is_ready = async |cluster: &TestCluster| cluster.container_status(name).await["ready"] == true;
        self.until(&format!("{name} is ready"), is_ready).await;
    }

    pub async fn until_restarted(&self, name: &str) {
        let restarts = async || self.container_status(name).await["restartCount"].clone();
        self.until(&format!("{name} has restarted"), async |_| restarts().await == 1).await;
    }

    pub async fn until_gone(&self, name: &str) {
        self.until(&format!("{name} is gone"), async |cluster| cluster.get(name).await.is_null()).await;
    }

    pub async fn until_condition(&self, name: &str, type_: &str, status: &str) {
        let found = async || condition(&self.get(name).await, type_);
        self.until(&format!("{name}: {type_}={status}"), async |_| found().await["status"] == status).await;
    }

    /// Waits until the trace has at least this number of records of a kind.
    pub async fn until_records(&self, kind: &str, count: usize) {
        self.until(kind, async |cluster| cluster.records(kind).len() >= count).await;
    }

    /// Checks that an event about an object contains this text, in the form `reason: message`.
    pub async fn expect_event(&self, name: &str, text: &str) {
        let events = self.events(name).await;
        assert!(events.iter().any(|event| event.contains(text)), "no event {text:?} in {events:#?}");
    }

    /// Creates or replaces an object of `default`.
    pub async fn put(&self, kind: &str, name: &str, data: Value) {
        let resource = match kind {
            "Secret" => Secret::resource(),
            "ServiceAccount" => ServiceAccount::resource(),
            _ => ConfigMap::resource(),
        };
        let mut object =
            json!({"apiVersion": "v1", "kind": kind, "metadata": {"name": name, "namespace": "default"}});
        if !data.is_null() {
            object[if kind == "Secret" { "stringData" } else { "data" }] = data;
        }
        let object = Object::from_value(object).unwrap();
        match self.client.create(&resource, &object).await {
            Err(error) if error.is_already_exists() => self.client.replace(&resource, &object).await.unwrap(),
            other => other.unwrap(),
        };
    }

    /// Returns the log of the container `c` of a pod on `worker1`.
    pub fn log(&self, pod: &str) -> String {
        match self.machine("worker1").logs("default", pod, "c", &LogOptions::default()) {
            Ok(Body::Full(text)) => String::from_utf8(text.to_vec()).unwrap(),
            Ok(_) => panic!("a log that is not followed is complete"),
            Err(error) => error.to_string(),
        }
    }

    /// Runs a command in the container `c` of a pod on `worker1`. Returns its output.
    pub async fn exec(&self, pod: &str, command: &[&str]) -> String {
        let command = command.iter().map(|word| (*word).to_owned()).collect();
        let options = SessionOptions {
            command: Some(command),
            stdout: true,
            stderr: true,
            ..SessionOptions::default()
        };
        Self::output(self.machine("worker1").open_session("default", pod, "c", options).unwrap()).await
    }

    /// Runs a script on `worker1`. Returns its output.
    pub async fn on_node(&self, script: &str) -> String {
        let options = SessionOptions::on_machine(vec![script.to_owned()], false);
        Self::output(self.machine("worker1").open_host_session(options).unwrap()).await
    }

    pub async fn output(mut session: Session) -> String {
        let mut text = String::new();
        while let Some(Output::Stdout(bytes) | Output::Stderr(bytes)) = session.output.recv().await {
            text.push_str(&String::from_utf8_lossy(&bytes));
        }
        text
    }

    /// Waits until the pod has an event that begins with this text, in the form `reason: message`.
    pub async fn until_event(&self, name: &str, text: &str) {
        for _ in 0..300 {
            if self.events(name).await.iter().any(|event| event.starts_with(text)) {
                return;
            }
            tokio::time::sleep(std::time::Duration::from_secs(1)).await;
        }
        panic!("no event {text:?} in {:#?}", self.events(name).await);
    }

    /// Waits until the pod is in this phase, and returns the pod.
    pub async fn until_phase(&self, name: &str, phase: &str) -> Value {
        let is_there = async |cluster: &TestCluster| cluster.get(name).await["status"]["phase"] == phase;
        self.until(&format!("{name} is {phase}"), is_there).await;
        self.get(name).await
    }

    /// Waits until the pod's only container waits for this reason. Returns the message.
    pub async fn until_waiting(&self, name: &str, reason: &str) -> String {
        let waiting = async || self.container_status(name).await["state"]["waiting"].clone();
        self.until(&format!("{name} waits: {reason}"), async |_| waiting().await["reason"] == reason).await;
        waiting().await["message"].as_str().unwrap_or_default().to_owned()
    }

    /// Returns the scheduler's last decision about `default/<name>`.
    pub fn decision(&self, name: &str) -> Option<labkit_scheduler::Decision> {
        self.state.decisions.of(&ObjectKey::new("default", name))
    }

    /// Adds an ephemeral container to a pod.
    pub async fn add_ephemeral(&self, name: &str, container: Value) {
        let patch = json!({"spec": {"ephemeralContainers": [container]}});
        let pods = self.client.api::<Pod>();
        pods.patch("default", name, Some("ephemeralcontainers"), patch).await.unwrap();
    }

    pub async fn patch_node(&self, name: &str, patch: Value) {
        self.client.api::<Node>().patch("", name, None, patch).await.unwrap();
    }
}

/// Returns a field of a record's payload.
pub fn field(record: &Record, name: &str) -> Value {
    let payload: &dyn Payload = &*record.payload;
    payload.fields()[name].clone()
}

/// Returns a condition of a pod or a node.
pub fn condition(object: &Value, type_: &str) -> Value {
    let conditions = object["status"]["conditions"].as_array().cloned().unwrap_or_default();
    conditions.into_iter().find(|condition| condition["type"] == type_).unwrap_or_default()
}

/// Returns the spec of a pod that is never restarted. `container` is merged into its container of BusyBox.
pub fn once(container: Value) -> Value {
    let mut spec = json!({"restartPolicy": "Never", "containers": [{"name": "c", "image": "busybox"}]});
    labkit_api::patch::merge_patch(&mut spec["containers"][0], &container);
    spec
}
