//! Writes the kubelet's events from a separate task, so that pod workers do not wait for the API server.

use k8s_openapi::api::core::v1::{ObjectReference, Pod};
use labkit_client::{Client, EventRecorder, EventType, reference};
use labkit_sim::{RecordId, caused_by, current_cause, log_error};
use tokio::sync::mpsc;

/// Queues events for the writing task. Clones share one queue.
#[derive(Debug, Clone)]
pub(crate) struct EventSink {
    sender: mpsc::UnboundedSender<QueuedEvent>,
}

#[derive(Debug)]
struct QueuedEvent {
    object: ObjectReference,
    event_type: EventType,
    reason: &'static str,
    message: String,
    cause: Option<RecordId>,
}

impl EventSink {
    /// Starts the writing task in the caller's component.
    pub fn start(client: &Client, host: &str) -> EventSink {
        let recorder = EventRecorder::new(client, "kubelet", Some(host));
        let (sender, mut pending) = mpsc::unbounded_channel::<QueuedEvent>();
        labkit_sim::spawn(async move {
            while let Some(QueuedEvent { object, event_type, reason, message, cause }) = pending.recv().await
            {
                caused_by(cause, recorder.event(&object, event_type, reason, &message)).await;
            }
        });
        EventSink { sender }
    }

    pub fn event(
        &self,
        object: ObjectReference,
        event_type: EventType,
        reason: &'static str,
        message: String,
    ) {
        // While the API server is down, only the journal tells why a pod does not start.
        if matches!(event_type, EventType::Warning) && matches!(reason, "Failed" | "BackOff" | "FailedMount")
        {
            log_error(|| {
                let [namespace, name] =
                    [&object.namespace, &object.name].map(|part| part.as_deref().unwrap_or_default());
                format!("\"Error syncing pod, skipping\" err={message:?} pod=\"{namespace}/{name}\"")
            });
        }
        let pending = QueuedEvent { object, event_type, reason, message, cause: current_cause() };
        let _ = self.sender.send(pending);
    }

    /// Queues an event about a pod.
    pub fn pod(&self, pod: &Pod, event_type: EventType, reason: &'static str, message: String) {
        self.event(reference(pod), event_type, reason, message);
    }

    /// Queues an event about one container of a pod. Its field path names the container.
    pub fn container(
        &self,
        pod: &Pod,
        container: ContainerRef<'_>,
        event_type: EventType,
        reason: &'static str,
        message: String,
    ) {
        let field_path = Some(format!("spec.{}{{{}}}", container.list, container.name));
        self.event(ObjectReference { field_path, ..reference(pod) }, event_type, reason, message);
    }
}

/// Identifies a container within a pod.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ContainerRef<'a> {
    pub name: &'a str,
    /// Field of the pod's spec that lists it: `containers`, `initContainers` or `ephemeralContainers`.
    pub list: &'static str,
}
