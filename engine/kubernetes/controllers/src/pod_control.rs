//! Creates and deletes the pods of a controller, and records its events. Counterpart: `RealPodControl`.

use k8s_openapi::api::core::v1::{Pod, PodTemplateSpec};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use labkit_client::{DeleteOptions, EventType, Kind, reference};

use crate::context::Context;
use crate::expectations::Expectations;
use crate::objects::{key, name};
use crate::owners::controller_reference;
use crate::worker::{ReconcileError, is_namespace_terminating};

/// Returns a new pod from the template. The API server generates its name from the owner's name.
pub(crate) fn pod_from_template<C: Kind>(owner: &C, template: PodTemplateSpec) -> Pod {
    let from = template.metadata.unwrap_or_default();
    Pod {
        metadata: ObjectMeta {
            generate_name: Some(format!("{}-", name(owner))),
            namespace: owner.metadata().namespace.clone(),
            labels: from.labels,
            annotations: from.annotations,
            finalizers: from.finalizers,
            owner_references: Some(vec![controller_reference(owner)]),
            ..Default::default()
        },
        spec: template.spec,
        status: None,
    }
}

pub(crate) async fn create_pod<C: Kind>(
    context: &Context,
    owner: &C,
    pod: &Pod,
) -> Result<(), ReconcileError> {
    let event = |event_type, reason, message| context.event(reference(owner), event_type, reason, message);
    match context.client.api::<Pod>().create(pod).await {
        Ok(pod) => {
            event(EventType::Normal, "SuccessfulCreate", format!("Created pod: {}", name(&pod)));
            Ok(())
        }
        // The namespace is terminating, so a retry would fail as well.
        Err(error) if is_namespace_terminating(&error) => Ok(()),
        Err(error) => {
            event(EventType::Warning, "FailedCreate", format!("Error creating: {error}"));
            Err(error.into())
        }
    }
}

/// Deletes a pod. It is not an error if the pod is already gone. If nothing was deleted, the owner stops expecting a
/// deletion event.
pub(crate) async fn delete_pod<C: Kind>(
    context: &Context,
    expectations: &Expectations,
    owner: &C,
    pod: &Pod,
) -> Result<(), ReconcileError> {
    let target = key(pod);
    let event = |event_type, reason, message| context.event(reference(owner), event_type, reason, message);
    let api = context.client.api::<Pod>();
    let Err(error) = api.delete(&target.namespace, &target.name, &DeleteOptions::default()).await else {
        event(EventType::Normal, "SuccessfulDelete", format!("Deleted pod: {}", target.name));
        return Ok(());
    };
    expectations.deletion_observed(&key(owner), &target);
    if error.is_not_found() {
        return Ok(());
    }
    event(EventType::Warning, "FailedDelete", format!("Error deleting: {error}"));
    Err(ReconcileError::Message(format!("unable to delete pods: {error}")))
}
