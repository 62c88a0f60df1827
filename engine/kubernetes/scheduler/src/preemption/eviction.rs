//! Deletes the victims. Counterpart: `framework/preemption/executor.go`.

use std::sync::Arc;

use k8s_openapi::api::core::v1::Pod;
use labkit_client::{Client, DeleteOptions, Error, EventRecorder, EventType, reference};
use serde_json::json;

use super::{Candidate, DISRUPTION_TARGET, REASON};
use crate::cache::PodInfo;

/// Deletes the victims, and reports the reason in their conditions and events. `behind` contains the pods with lower
/// priorities that were nominated for the same node. They lose their nomination.
pub(crate) async fn evict(
    client: Client,
    recorder: EventRecorder,
    pod: Arc<PodInfo>,
    candidate: Candidate,
    behind: Vec<Arc<PodInfo>>,
) {
    let pods = client.api::<Pod>();
    for other in &behind {
        let patch = json!({"status": {"nominatedNodeName": null}});
        let (namespace, name) = (&other.key.namespace, &other.key.name);
        let _ = pods.patch(namespace, name, Some("status"), patch).await;
    }
    for victim in candidate.victims.iter().filter(|victim| !victim.is_terminating()) {
        // After an error the pod is tried again, and finds its victims again.
        if delete(&client, &pod, victim).await.is_ok() {
            let uid = pod.pod.metadata.uid.as_deref().unwrap_or_default();
            let message = format!("Preempted by pod {uid} on node {}", candidate.node);
            recorder.event(&reference(&*victim.pod), EventType::Normal, "Preempted", &message).await;
        }
    }
}

async fn delete(client: &Client, pod: &PodInfo, victim: &PodInfo) -> Result<(), Error> {
    let pods = client.api::<Pod>();
    let (namespace, name) = (&victim.key.namespace, &victim.key.name);
    let scheduler = pod.pod.spec.as_ref().and_then(|spec| spec.scheduler_name.as_deref()).unwrap_or_default();
    let condition = json!({
        "type": DISRUPTION_TARGET,
        "status": "True",
        "reason": REASON,
        "message": format!("{scheduler}: preempting to accommodate a higher priority pod"),
        "lastTransitionTime": labkit_api::Time(client.world().clock().now()),
        "observedGeneration": victim.pod.metadata.generation,
    });
    pods.patch(namespace, name, Some("status"), json!({"status": {"conditions": [condition]}})).await?;
    let options = DeleteOptions { uid: victim.pod.metadata.uid.clone(), ..DeleteOptions::default() };
    pods.delete(namespace, name, &options).await
}
