//! The cluster in which controllers, scheduler and kubelets are tested: etcd and an API server, in virtual time.
//!
//! The module `test_cluster` of each component adds its own methods.

use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::api::core::v1::{Event, Pod};
use labkit_api::patch::merge_patch;
use labkit_api::{Object, UserInfo};
use labkit_apiserver::Server;
use labkit_client::{ApiServers, Client, Kind, ListParams, Transport};
use labkit_etcd::{Etcd, EtcdConfig};
use labkit_sim::{Component, Pace, Record, World};
use labkit_test_support::api_server;
use serde_json::{Value, json};

use crate::apiserver::parse_flags;

#[derive(Clone)]
pub struct TestCluster<State> {
    pub world: World,
    /// An administrator's client.
    pub client: Client,
    /// Handles to the components under test.
    pub state: State,
    pub api_server: TestApiServer,
}

/// An etcd member, an API server and an administrator's client. Clones share them.
#[derive(Debug, Clone)]
pub struct TestApiServer {
    pub world: World,
    pub client: Client,
    servers: Arc<SingleServer>,
}

#[derive(Debug)]
struct SingleServer(Component, Transport);

impl ApiServers for SingleServer {
    fn pick(&self) -> Result<(Component, Transport), String> {
        Ok((self.0.clone(), self.1.clone()))
    }
}

impl TestApiServer {
    async fn boot(world: &World) -> TestApiServer {
        let etcd = Etcd::boot(world, EtcdConfig { members: 1, ..EtcdConfig::default() }).await;
        let component = world.component("apiServer/0");
        // Most tests run no node lifecycle controller, so nothing would remove the taint of a new node.
        let flags = parse_flags(&[("disable-admission-plugins", "TaintNodesByCondition")]).unwrap();
        let mut config = api_server::config(etcd.client("apiServer/0"));
        config.access.plugins = flags.access.plugins;
        let server = component.run(Server::start(world, config)).await.expect("the store is up");
        let servers = Arc::new(SingleServer(component, server.transport()));
        let admin = UserInfo::new("kubernetes-admin", &["system:masters"]);
        let client = Client::new(world, "kubectl", admin, "kubectl", servers.clone());
        TestApiServer { world: world.clone(), client, servers }
    }

    /// Creates a client for a component.
    pub fn client_of(&self, component: &str, user: UserInfo, agent: &str) -> Client {
        Client::new(&self.world, component, user, agent, self.servers.clone())
    }
}

/// Starts etcd and the API server, then runs the test. Fails if a component panicked.
pub fn run<State: Default, F: Future>(seed: u64, test: impl FnOnce(TestCluster<State>) -> F) -> F::Output {
    labkit_sim::run(Pace::Virtual, seed, |world| async move {
        let api_server = TestApiServer::boot(&world).await;
        let client = api_server.client.clone();
        let output =
            test(TestCluster { world: world.clone(), client, state: State::default(), api_server }).await;
        assert_eq!(world.bugs(), [""; 0]);
        output
    })
}

impl<State> TestCluster<State> {
    /// Starts a component, and returns it with its client.
    pub fn component(&self, name: &str, user: UserInfo, agent: &str) -> (Component, Client) {
        (self.world.component(name), self.api_server.client_of(name, user, agent))
    }

    /// Returns the objects of all namespaces as JSON.
    pub async fn list_json<K: Kind>(&self) -> Vec<Value> {
        let list = self.client.list(&K::resource(), &ListParams::default()).await.unwrap();
        list.items.iter().map(Object::to_value).collect()
    }

    /// Creates the pod `default/<name>`. Without containers in `spec` it gets one.
    pub async fn pod(&self, name: &str, mut spec: Value) {
        if spec["containers"].is_null() {
            spec["containers"] = json!([{"name": "c", "image": "nginx"}]);
        }
        let pod = json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "namespace": "default"}, "spec": spec});
        self.client.create(&Pod::resource(), &Object::from_value(pod).unwrap()).await.unwrap();
    }

    /// Creates a pod with one container `c`. The JSON `overrides` is merged into the container.
    pub async fn container(&self, name: &str, image: &str, overrides: Value) {
        let mut container = json!({"name": "c", "image": image});
        merge_patch(&mut container, &overrides);
        self.pod(name, json!({"containers": [container]})).await;
    }

    /// Returns the events about an object as `reason: message`, oldest first.
    pub async fn events(&self, about: &str) -> Vec<String> {
        let mut events = self.list_json::<Event>().await;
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
    pub async fn until(&self, what: &str, mut holds: impl AsyncFnMut(&Self) -> bool) {
        for _ in 0..72_000 {
            if holds(self).await {
                return;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        panic!("an hour has passed, and still not: {what}");
    }

    /// Returns the trace records of this kind, oldest first.
    pub fn records(&self, kind: &str) -> Vec<Record> {
        self.world.trace().records().into_iter().filter(|record| record.payload.kind() == kind).collect()
    }
}
