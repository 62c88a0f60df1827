//! Binds a pod to its node, after its volumes. Counterparts: `bindingCycle`, `plugins/defaultbinder`.

use k8s_openapi::api::core::v1::Pod;
use labkit_client::{Client, Kind};
use serde_json::json;

use crate::cache::PodInfo;
use crate::plugins::volume_binding::{Plan, VolumeStores};

/// Waits for the volumes and binds the pod. The error is the message of the event.
pub(crate) async fn bind(
    client: &Client,
    pod: &PodInfo,
    node: &str,
    volumes: Option<&Plan>,
    stores: &VolumeStores,
) -> Result<(), String> {
    let key = &pod.key;
    if let Some(volumes) = volumes {
        let bound = volumes.execute(key, node, client, stores).await;
        bound.map_err(|why| format!("running PreBind plugin \"VolumeBinding\": binding volumes: {why}"))?;
    }
    let binding = json!({
        "apiVersion": "v1", "kind": "Binding",
        "metadata": {"namespace": key.namespace, "name": key.name, "uid": pod.pod.metadata.uid},
        "target": {"kind": "Node", "name": node},
    });
    let bound =
        client.create_subresource(&Pod::resource(), &key.namespace, &key.name, "binding", binding).await;
    bound.map(drop).map_err(|error| format!("running Bind plugin \"DefaultBinder\": {error}"))
}
