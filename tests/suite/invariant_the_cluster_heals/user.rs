//! A user who changes the workloads at random. Requests may fail: the desired state is whatever etcd has stored.

use std::time::Duration;

use labkit_api::{Object, Resource};
use labkit_cluster::Cluster;
use labkit_cluster::client::{Client, DeleteOptions, Error, ListParams, PatchKind};
use labkit_sim::Rng;
use rand::Rng as _;
use rand::seq::SliceRandom;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep_until};

pub struct User {
    client: Client,
    rng: Rng,
    nodes: Vec<String>,
    workloads: Vec<Object>,
}

/// Returns the objects that the user wants to exist.
pub fn workloads() -> Vec<Object> {
    let manifests: Vec<Value> = serde_yaml::from_str(include_str!("workloads.yaml")).unwrap();
    manifests.into_iter().map(|manifest| Object::from_value(manifest).unwrap()).collect()
}

impl User {
    pub fn new(cluster: &Cluster) -> User {
        User {
            client: cluster.client("user").unwrap().with_timeout(Duration::from_secs(10)),
            rng: cluster.world().seed().stream("user"),
            nodes: cluster.node_names().into_iter().map(str::to_owned).collect(),
            workloads: workloads(),
        }
    }

    /// Makes changes until `end`. Returns the number of those that were acknowledged.
    pub async fn change_at_random(&mut self, end: Instant) -> u64 {
        let mut count = 0;
        loop {
            // Changes in quick succession meet controllers that are still busy.
            let pause_max_ms = if self.rng.gen_bool(0.3) { 500 } else { 30_000 };
            let pause = Duration::from_millis(self.rng.gen_range(0..pause_max_ms));
            sleep_until(end.min(Instant::now() + pause)).await;
            if Instant::now() >= end {
                return count;
            }
            count += u64::from(self.change().await.is_ok());
        }
    }

    /// Creates the workloads that do not exist, and uncordons the nodes.
    pub async fn restore(&self) {
        for workload in &self.workloads {
            let _it_may_exist = self.client.create(&resource(&workload.kind), workload).await;
        }
        for node in &self.nodes {
            let _the_next_call_tries_again = self.cordon(node, false).await;
        }
    }

    pub async fn delete_in_foreground(&self, kind: &str, name: &str) {
        let options =
            DeleteOptions { propagation_policy: Some("Foreground".to_owned()), ..Default::default() };
        self.client.delete(&resource(kind), "default", name, &options).await.unwrap();
    }

    async fn change(&mut self) -> Result<(), Error> {
        let owners = [("Deployment", "web"), ("StatefulSet", "db"), ("DaemonSet", "agent")];
        match self.rng.gen_range(0..14) {
            0 | 1 => {
                let ((kind, name), replicas) = (owners[self.rng.gen_range(0..2)], self.rng.gen_range(0..7));
                self.patch(kind, name, json!({"spec": {"replicas": replicas}})).await
            }
            2 | 3 => {
                let (kind, name) = owners[self.rng.gen_range(0..3)];
                let main =
                    json!({"name": "main", "image": format!("nginx:1.{}", self.rng.gen_range(24..28))});
                self.patch(kind, name, json!({"spec": {"template": {"spec": {"containers": [main]}}}})).await
            }
            4 | 5 => {
                let grace_period_seconds = self.rng.gen_bool(0.3).then_some(0);
                self.delete_one("Pod", DeleteOptions { grace_period_seconds, ..Default::default() }).await
            }
            6 => self.evict().await,
            7 | 8 => self.delete_an_owner().await,
            9 => {
                let (node, is_cordoned) = (self.rng.gen_range(0..self.nodes.len()), self.rng.gen_bool(0.7));
                self.cordon(&self.nodes[node], is_cordoned).await
            }
            10 => self.delete_one("EndpointSlice", DeleteOptions::default()).await,
            _ => {
                self.restore().await;
                Ok(())
            }
        }
    }

    async fn delete_an_owner(&mut self) -> Result<(), Error> {
        let kinds = ["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Job", "CronJob", "Service"];
        let kind = self.rng.gen_range(0..kinds.len());
        // The successor of one of the first three kinds adopts the orphans. For the others they would stay.
        let policies = ["Background", "Foreground", "Orphan"];
        let policy = policies[self.rng.gen_range(0..if kind < 3 { 3 } else { 2 })];
        let options = DeleteOptions { propagation_policy: Some(policy.to_owned()), ..Default::default() };
        self.delete_one(kinds[kind], options).await
    }

    async fn evict(&mut self) -> Result<(), Error> {
        let Some(name) = self.choose("Pod").await? else { return Ok(()) };
        let eviction = json!({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}});
        let path = format!("/api/v1/namespaces/default/pods/{name}/eviction");
        self.client.raw(http::Method::POST, &path, Some(eviction)).await.map(drop)
    }

    async fn delete_one(&mut self, kind: &str, options: DeleteOptions) -> Result<(), Error> {
        let Some(name) = self.choose(kind).await? else { return Ok(()) };
        self.client.delete(&resource(kind), "default", &name, &options).await.map(drop)
    }

    async fn choose(&mut self, kind: &str) -> Result<Option<String>, Error> {
        let all = ListParams { namespace: "default".to_owned(), ..ListParams::default() };
        let mut objects = self.client.list(&resource(kind), &all).await?.items;
        objects.retain(|object| object.metadata.name != "kubernetes");
        Ok(objects.choose(&mut self.rng).map(|object| object.metadata.name.clone()))
    }

    async fn cordon(&self, node: &str, is_cordoned: bool) -> Result<(), Error> {
        self.patch("Node", node, json!({"spec": {"unschedulable": is_cordoned}})).await
    }

    pub async fn patch(&self, kind: &str, name: &str, patch: Value) -> Result<(), Error> {
        let namespace = if kind == "Node" { "" } else { "default" };
        self.client.patch(&resource(kind), namespace, name, None, PatchKind::Strategic, patch).await.map(drop)
    }
}

fn resource(kind: &str) -> Resource {
    labkit_cluster::resources().iter().find(|resource| resource.gvk.kind == kind).unwrap().clone()
}
