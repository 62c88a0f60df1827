//! Initializes new nodes with the facts of their instances. Taints a node whose instance is off, and deletes one whose
//! instance is gone. Counterparts: `cloud-provider/controllers/node`, `controllers/nodelifecycle`.

use std::time::Duration;

use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::{Node, Taint};
use labkit_client::{
    Client, DeleteOptions, EventRecorder, EventType, Informer, ListParams, WorkQueue, reference,
};
use labkit_sim::caused_by;
use serde_json::{Value, json};

use super::provider::CloudClient;

/// The taint with which a kubelet registers its node in a cloud.
pub const UNINITIALIZED: &str = "node.cloudprovider.kubernetes.io/uninitialized";
const SHUTDOWN: &str = "node.cloudprovider.kubernetes.io/shutdown";
/// Interval at which the cloud is asked about a node that is not ready (`--node-monitor-period`).
const PERIOD: Duration = Duration::from_secs(5);
const REGION: &str = "lab-1";

struct Controller {
    client: Client,
    cloud: CloudClient,
    events: EventRecorder,
}

/// Runs the controller. Never returns.
pub fn run_node_controller(client: Client, cloud: CloudClient) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let nodes = Informer::<Node>::start(&client, ListParams::default());
        let (mut changes, queue) = (nodes.subscribe(), WorkQueue::default());
        let controller =
            Controller { events: EventRecorder::new(&client, "cloud-node-controller", None), client, cloud };
        let watching = async {
            while let Some(change) = changes.recv().await {
                queue.add(change.key, change.cause);
            }
        };
        let working = async {
            loop {
                let (key, cause) = queue.next().await;
                if let Some(node) = nodes.store().get(&key) {
                    let reconciled = caused_by(cause, controller.reconcile(&key.name, &node)).await;
                    if reconciled.is_err() || !is_ready(&node) {
                        queue.add_after(key.clone(), PERIOD);
                    }
                }
                queue.done(&key);
            }
        };
        futures::join!(watching, working);
    })
}

impl Controller {
    async fn reconcile(&self, name: &str, node: &Node) -> Result<(), String> {
        let taints = node.spec.iter().flat_map(|spec| spec.taints.iter().flatten());
        let has = |key: &str| taints.clone().any(|taint| taint.key == key);
        let without =
            |key: &str| taints.clone().filter(|taint| taint.key != key).cloned().collect::<Vec<_>>();
        if has(UNINITIALIZED)
            && let Some(instance) = self.cloud.instance("InstanceMetadata", name).await?
        {
            let labels = json!({
                "node.kubernetes.io/instance-type": "lab.standard",
                "topology.kubernetes.io/region": REGION,
                "topology.kubernetes.io/zone": instance.zone,
            });
            let id = format!("labkit://{}/{name}", instance.zone);
            let spec = json!({"providerID": id, "taints": without(UNINITIALIZED)});
            self.patch(name, node, json!({"metadata": {"labels": labels}, "spec": spec})).await?;
            self.events
                .event(&reference(node), EventType::Normal, "Synced", "Node synced successfully")
                .await;
            return Ok(());
        }
        let mut taints = without(SHUTDOWN);
        if !is_ready(node) {
            let Some(instance) = self.cloud.instance("InstanceExists", name).await? else {
                let message = format!("Deleting node {name} because it does not exist in the cloud provider");
                self.events.event(&reference(node), EventType::Normal, "DeletingNode", &message).await;
                let (nodes, options) = (self.client.api::<Node>(), DeleteOptions::default());
                return nodes.delete("", name, &options).await.map_err(|error| error.to_string());
            };
            if instance.is_running || has(SHUTDOWN) {
                return Ok(());
            }
            taints.push(Taint {
                key: SHUTDOWN.to_owned(),
                effect: "NoSchedule".to_owned(),
                ..Taint::default()
            });
        } else if !has(SHUTDOWN) {
            return Ok(());
        }
        self.patch(name, node, json!({"spec": {"taints": taints}})).await
    }

    /// Changes a node, unless someone else has changed it since.
    async fn patch(&self, name: &str, node: &Node, mut patch: Value) -> Result<(), String> {
        patch["metadata"]["resourceVersion"] = json!(node.metadata.resource_version);
        self.client
            .api::<Node>()
            .patch("", name, None, patch)
            .await
            .map(drop)
            .map_err(|error| error.to_string())
    }
}

fn is_ready(node: &Node) -> bool {
    condition(node, "Ready") == Some("True")
}

/// Returns the status of a condition.
pub(super) fn condition<'a>(node: &'a Node, type_: &str) -> Option<&'a str> {
    let conditions = node.status.as_ref()?.conditions.as_ref()?;
    conditions.iter().find(|condition| condition.type_ == type_).map(|condition| condition.status.as_str())
}
