//! Runs three API servers behind the built-in load balancer, over TLS. Clients must recover quickly when a server is
//! killed.

use std::collections::VecDeque;

use labkit_cluster::Fault;
use labkit_test_support::https::{Endpoint, Https};
use serde_json::Value;

use crate::support::live::{api_servers, with_cluster};

const CONFIG_MAPS: &str = "/api/v1/namespaces/default/configmaps";

/// A watcher that behaves like client-go: if its server is killed, it resumes at the last resource version on another
/// server, and lists again if that version is too old.
struct Watcher {
    connection: Https,
    last: i64,
    listed: VecDeque<String>,
}

impl Watcher {
    async fn new(endpoint: &Endpoint) -> Watcher {
        let connection = endpoint.connect().await.unwrap();
        let mut watcher = Watcher { connection, last: 0, listed: VecDeque::new() };
        watcher.list().await;
        watcher
    }

    async fn list(&mut self) {
        let list = self.connection.send("GET", CONFIG_MAPS, &[], b"").await.unwrap().json();
        let new = list["items"].as_array().unwrap().iter().filter(|item| version(item) > self.last);
        self.listed.extend(new.map(name));
        self.last = version(&list);
        self.watch().await;
    }

    async fn watch(&mut self) {
        let target = format!("{CONFIG_MAPS}?watch=true&resourceVersion={}", self.last);
        self.connection.watch(&target).await.unwrap();
    }

    /// Returns the name of the next created object.
    async fn next(&mut self, endpoint: &Endpoint) -> String {
        loop {
            if let Some(name) = self.listed.pop_front() {
                return name;
            }
            let line = self.connection.line().await;
            let event = line.map(|line| serde_json::from_slice::<Value>(&line).unwrap());
            match event {
                Ok(event) if event["type"] == "ADDED" => {
                    self.last = version(&event["object"]);
                    return name(&event["object"]);
                }
                Ok(event) => {
                    assert_eq!(event["object"]["reason"], "Expired", "{event}");
                    self.connection = endpoint.connect().await.unwrap();
                    self.list().await;
                }
                Err(_broken_off) => {
                    self.connection = endpoint.connect().await.unwrap();
                    self.watch().await;
                }
            }
        }
    }
}

fn name(object: &Value) -> String {
    object["metadata"]["name"].as_str().unwrap().to_owned()
}

fn version(object: &Value) -> i64 {
    object["metadata"]["resourceVersion"].as_str().unwrap().parse().unwrap()
}

#[test]
fn the_load_balancer_uses_only_running_servers() {
    with_cluster(api_servers(3), |live| async move {
        let endpoint = live.endpoint();
        let mut watcher = Watcher::new(&endpoint).await;
        for number in 0..9 {
            let victim = format!("apiServer/{}", number % 3);
            let injected = live.cluster.inject(&Fault::Kill(victim)).await.unwrap();
            let body = format!(r#"{{"metadata":{{"name":"c{number}"}}}}"#);
            // A new connection leads to a server that is running.
            let mut client = endpoint.connect().await.unwrap();
            let created = client.send("POST", CONFIG_MAPS, &[], body.as_bytes()).await.unwrap();
            assert_eq!(created.code, 201, "{:?}", created.json());
            injected.heal().await.unwrap();
            assert_eq!(watcher.next(&endpoint).await, format!("c{number}"));
        }
        // If no server is running, the load balancer closes the connection.
        let mut down = Vec::new();
        for index in 0..3 {
            down.push(live.cluster.inject(&Fault::Kill(format!("apiServer/{index}"))).await.unwrap());
        }
        assert!(endpoint.connect().await.is_err());
        for fault in down {
            fault.heal().await.unwrap();
        }
        let mut client = endpoint.connect().await.unwrap();
        let list = client.send("GET", CONFIG_MAPS, &[], b"").await.unwrap().json();
        assert_eq!(list["items"].as_array().unwrap().len(), 9);
    });
}
