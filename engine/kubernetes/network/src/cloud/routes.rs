//! Keeps a route in the cloud for the pod range of each node. Counterpart: `cloud-provider/controllers/route`.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::Node;
use labkit_client::{Client, Informer, Kind, ListParams, PatchKind};
use serde_json::json;

use super::nodes::condition;
use super::provider::{CloudClient, CloudState};

/// `--route-reconciliation-period`
const PERIOD: Duration = Duration::from_secs(10);
const CONDITION: &str = "NetworkUnavailable";

/// Runs the controller. Never returns.
pub fn run_route_controller(client: Client, cloud: CloudClient) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let nodes = Informer::<Node>::start(&client, ListParams::default());
        let mut changes = nodes.subscribe();
        nodes.synced().await;
        loop {
            while changes.try_recv().is_ok() {}
            // The next round repeats whatever fails.
            let _ = reconcile(&client, &cloud, &nodes.store().list()).await;
            let added_or_deleted = async {
                while changes.recv().await.is_some_and(|change| change.old.is_some() && change.new.is_some())
                {
                }
            };
            let _ = tokio::time::timeout(PERIOD, added_or_deleted).await;
        }
    })
}

async fn reconcile(client: &Client, cloud: &CloudClient, nodes: &[Arc<Node>]) -> Result<(), String> {
    let mut routes = cloud.call("ListRoutes", json!({}), |cloud| cloud.routes.clone()).await?;
    for node in nodes {
        let range = node.spec.as_ref().and_then(|spec| spec.pod_cidr.as_ref());
        let (Some(name), Some(range)) = (&node.metadata.name, range) else { continue };
        let create = |cloud: &mut CloudState| {
            let exists = cloud.instances.contains_key(name);
            cloud.routes.extend(exists.then(|| (name.clone(), range.clone())));
            exists
        };
        let is_routed = routes.remove(name).as_ref() == Some(range)
            || cloud.call("CreateRoute", json!({"node": name, "destination": range}), create).await?;
        let (status, reason, message) = if is_routed {
            ("False", "RouteCreated", "RouteController created a route")
        } else {
            ("True", "NoRouteCreated", "RouteController failed to create a route")
        };
        if condition(node, CONDITION) != Some(status) {
            let now = format!("{:.0}", client.world().clock().now());
            let patch = json!({"status": {"conditions": [{
                "type": CONDITION, "status": status, "reason": reason, "message": message,
                "lastHeartbeatTime": now, "lastTransitionTime": now,
            }]}});
            let patched =
                client.patch(&Node::resource(), "", name, Some("status"), PatchKind::Strategic, patch).await;
            patched.map_err(|error| error.to_string())?;
        }
    }
    for name in routes.keys() {
        cloud.call("DeleteRoute", json!({"node": name}), |cloud| cloud.routes.remove(name)).await?;
    }
    Ok(())
}
