//! A cluster for tests: etcd, API server, scheduler and nodes.

use std::collections::BTreeMap;
use std::future::Future;
use std::net::Ipv4Addr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use k8s_openapi::api::core::v1::{Event, Pod};
use labkit_api::{Object, ObjectKey, UserInfo};
use labkit_apiserver::testing::{self, TestApiServer};
use labkit_client::{Body, Client, DeleteOptions, Kind, ListParams, Output, Session};
use labkit_node::{Catalogue, Image, LogOptions, Machine, NodeConfig, SessionOptions};
use labkit_scheduler::{Decisions, SchedulerConfig};
use labkit_sim::{Payload, Record, World};
use serde_json::{Value, json};

#[derive(Clone)]
pub struct TestCluster {
    pub world: World,
    pub client: Client,
    pub decisions: Decisions,
    api_server: TestApiServer,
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
    testing::run(seed, |api_server| async move {
        let (world, client) = (api_server.world.clone(), api_server.client.clone());
        let cluster = TestCluster {
            world,
            client,
            decisions: Decisions::default(),
            api_server,
            machines: Arc::default(),
        };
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
        let component = self.world.component("scheduler/0");
        let user = UserInfo::new("system:kube-scheduler", &[]);
        let client = self.api_server.client_of("scheduler/0", user, "kube-scheduler");
        let config = SchedulerConfig { leader_elect: false, ..SchedulerConfig::default() };
        component.spawn(labkit_scheduler::run(client, config, self.decisions.clone()));
    }

    fn add_machine(&self, number: u8, images: &BTreeMap<String, Image>) {
        let mut catalogue = Catalogue::builtin();
        catalogue.0.extend(images.clone());
        let config = NodeConfig {
            name: format!("worker{number}"),
            internal_ip: Ipv4Addr::new(10, 0, 0, 10 + number),
            pod_cidr: format!("10.244.{number}.0/24"),
            ..NodeConfig::default()
        };
        let machine = Machine::new(&self.world, config, catalogue.into());
        self.machines.lock().unwrap().insert(format!("worker{number}"), machine);
    }

    pub fn machine(&self, node: &str) -> Machine {
        self.machines.lock().unwrap()[node].clone()
    }

    pub fn start_kubelet(&self, node: &str) {
        let name = format!("kubelet/{node}");
        let component = self.world.component(&name);
        let user = UserInfo::new(&format!("system:node:{node}"), &["system:nodes"]);
        component.spawn(labkit_node::run_kubelet(
            self.api_server.client_of(&name, user, "kubelet"),
            self.machine(node),
        ));
    }

    pub async fn kill_kubelet(&self, node: &str) {
        self.world.find(&format!("kubelet/{node}")).unwrap().kill().await;
    }

    /// Creates the pod `default/<name>` with this spec.
    pub async fn pod(&self, name: &str, spec: Value) {
        let pod = json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "namespace": "default"}, "spec": spec});
        self.client.create(&Pod::resource(), &Object::from_value(pod).unwrap()).await.unwrap();
    }

    /// Creates a pod with one container `c`. The JSON `overrides` is merged into the container.
    pub async fn container(&self, name: &str, image: &str, overrides: Value) {
        let mut container = json!({"name": "c", "image": image});
        labkit_api::patch::merge_patch(&mut container, &overrides);
        self.pod(name, json!({"containers": [container]})).await;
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
        let resource = match kind {
            "Node" => k8s_openapi::api::core::v1::Node::resource(),
            "Lease" => k8s_openapi::api::coordination::v1::Lease::resource(),
            "Event" => Event::resource(),
            _ => Pod::resource(),
        };
        let list = self.client.list(&resource, &ListParams::default()).await.unwrap();
        list.items.iter().map(Object::to_value).collect()
    }

    pub async fn node(&self, name: &str) -> Value {
        let resource = k8s_openapi::api::core::v1::Node::resource();
        self.client.get(&resource, "", name).await.unwrap().to_value()
    }

    pub async fn delete(&self, name: &str, grace: Option<i64>) {
        let options = DeleteOptions { grace_period_seconds: grace, ..DeleteOptions::default() };
        self.client.delete(&Pod::resource(), "default", name, &options).await.unwrap();
    }

    /// Returns the events about an object as `reason: message`, oldest first.
    pub async fn events(&self, about: &str) -> Vec<String> {
        let mut events = self.list("Event").await;
        events.retain(|event| event["involvedObject"]["name"] == about);
        let version = |event: &Value| -> u64 {
            let name = event["metadata"]["name"].as_str().unwrap();
            u64::from_str_radix(name.rsplit('.').next().unwrap(), 16).unwrap()
        };
        events.sort_by_key(|event| (event["firstTimestamp"].to_string(), version(event)));
        let text = |event: &Value| {
            format!("{}: {}", event["reason"].as_str().unwrap(), event["message"].as_str().unwrap())
        };
        events.iter().map(text).collect()
    }

    /// Waits for a condition, for at most an hour of virtual time.
    pub async fn until(&self, what: &str, mut holds: impl AsyncFnMut(&TestCluster) -> bool) {
        for _ in 0..72_000 {
            if holds(self).await {
                return;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        panic!("an hour has passed, and still not: {what}");
    }

    /// Waits until the pod's only container is ready.
    pub async fn until_ready(&self, name: &str) {
        self.until(&format!("{name} is ready"), async |cluster| {
            cluster.get(name).await["status"]["containerStatuses"][0]["ready"] == true
        })
        .await;
    }

    /// Creates or replaces an object of `default`.
    pub async fn put(&self, kind: &str, name: &str, data: Value) {
        let resource = match kind {
            "Secret" => k8s_openapi::api::core::v1::Secret::resource(),
            "ServiceAccount" => k8s_openapi::api::core::v1::ServiceAccount::resource(),
            _ => k8s_openapi::api::core::v1::ConfigMap::resource(),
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

    async fn output(mut session: Session) -> String {
        let mut text = String::new();
        while let Some(output) = session.output.recv().await {
            match output {
                Output::Stdout(bytes) | Output::Stderr(bytes) => {
                    text.push_str(&String::from_utf8_lossy(&bytes))
                }
                Output::End(_) => break,
            }
        }
        text
    }

    /// Waits until the pod is in this phase, and returns the pod.
    pub async fn until_phase(&self, name: &str, phase: &str) -> Value {
        let is_there = async |cluster: &TestCluster| cluster.get(name).await["status"]["phase"] == phase;
        self.until(&format!("{name} is {phase}"), is_there).await;
        self.get(name).await
    }

    /// Waits until the pod's only container waits for this reason. Returns the message.
    pub async fn until_waiting(&self, name: &str, reason: &str) -> String {
        let waiting = |pod: Value| pod["status"]["containerStatuses"][0]["state"]["waiting"].clone();
        self.until(&format!("{name} waits: {reason}"), async |cluster| {
            waiting(cluster.get(name).await)["reason"] == reason
        })
        .await;
        waiting(self.get(name).await)["message"].as_str().unwrap_or_default().to_owned()
    }

    /// Returns the trace records of this kind, oldest first.
    pub fn records(&self, kind: &str) -> Vec<Record> {
        self.world.trace().records().into_iter().filter(|record| record.payload.kind() == kind).collect()
    }

    /// Returns the scheduler's last decision about `default/<name>`.
    pub fn decision(&self, name: &str) -> Option<labkit_scheduler::Decision> {
        self.decisions.of(&ObjectKey::new("default", name))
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

impl TestCluster {
    /// Adds an ephemeral container to a pod.
    pub async fn add_ephemeral(&self, name: &str, container: Value) {
        let patch = json!({"spec": {"ephemeralContainers": [container]}});
        let pods = self.client.api::<Pod>();
        pods.patch("default", name, Some("ephemeralcontainers"), patch).await.unwrap();
    }

    pub async fn patch_node(&self, name: &str, patch: Value) {
        self.client.api::<k8s_openapi::api::core::v1::Node>().patch("", name, None, patch).await.unwrap();
    }
}
