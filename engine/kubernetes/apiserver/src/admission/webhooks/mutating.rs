//! MutatingAdmissionWebhook: calls webhooks one after the other and applies their patches. Counterpart:
//! `plugin/webhook/mutating`.

use json_patch::PatchOperation;
use labkit_api::{Object, Status};
use labkit_kinds::groups::admissionregistration::mutating_webhook_configurations::KIND;
use serde_json::{Value, json};

use super::call::{Call, CallError};
use super::configuration::{self, Configurations, Webhook};
use super::versions;
use crate::admission::plugin::{Attributes, Operation, Plugin};
use crate::audit::Level;
use crate::endpoints::verbs::json_patch as patches;

#[derive(Debug, Default)]
pub(in crate::admission) struct MutatingAdmissionWebhook {
    configurations: Configurations<Webhook>,
}

#[async_trait::async_trait]
impl Plugin for MutatingAdmissionWebhook {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.kind.group != KIND.group && attributes.registry().cache(&KIND).may_have_objects()
    }

    async fn admit(&self, attributes: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Status> {
        // A deletion is reviewed in the second phase, which has the object.
        let Some(object) = object else { return Ok(()) };
        let webhooks = self.configurations.read(attributes.registry(), &KIND, configuration::webhooks).await;
        if webhooks.is_empty() {
            return Ok(());
        }
        attributes.reinvocation.begin_calls(object);
        for (index, webhook) in webhooks.iter().enumerate() {
            let Some(call) = Call::prepare(webhook, attributes, Some(object)).await? else { continue };
            if !attributes.reinvocation.allows(&webhook.id) {
                continue;
            }
            let annotation = annotation(attributes, index);
            let changed = change(&call, attributes, &annotation).await;
            let has_changed = matches!(&changed, Ok(Some(changed)) if changed != object);
            attributes.add_audit_annotation(&annotation, || {
                json!({"configuration": webhook.configuration(), "webhook": webhook.name, "mutated": has_changed})
                    .to_string()
            });
            attributes.reinvocation.record_call(&webhook.id, has_changed, webhook.is_repeatable());
            match changed {
                Ok(Some(changed)) => *object = changed,
                Ok(None) => {}
                Err(error) => error.settle(webhook, attributes, &annotation)?,
            }
        }
        attributes.reinvocation.end_calls(object);
        Ok(())
    }

    async fn validate(&self, attributes: &Attributes<'_>, _object: Option<&Object>) -> Result<(), Status> {
        if attributes.operation != Operation::Delete {
            return Ok(());
        }
        let webhooks = self.configurations.read(attributes.registry(), &KIND, configuration::webhooks).await;
        for (index, webhook) in webhooks.iter().enumerate() {
            let Some(call) = Call::prepare(webhook, attributes, None).await? else { continue };
            let annotation = annotation(attributes, index);
            if let Err(error) = change(&call, attributes, &annotation).await {
                error.settle(webhook, attributes, &annotation)?;
            }
        }
        Ok(())
    }
}

/// Returns the key of the audit annotation about a call.
fn annotation(attributes: &Attributes<'_>, index: usize) -> String {
    let round = attributes.reinvocation.round();
    format!("mutation.webhook.admission.k8s.io/round_{round}_index_{index}")
}

/// Calls a webhook. Returns the patched object, with defaults, or `None` if there is no patch.
async fn change(
    call: &Call<'_>,
    attributes: &Attributes<'_>,
    annotation: &str,
) -> Result<Option<Object>, CallError> {
    let verdict = call.send(attributes, true).await?;
    if let Some(refusal) = verdict.refusal {
        return Err(CallError::Refused(refusal));
    }
    let Some(patch) = verdict.patch else { return Ok(None) };
    let undecodable = |error: &dyn std::fmt::Display| {
        CallError::Failed(format!("received undecodable patch in webhook response: {error}"))
    };
    let operations: Value = serde_json::from_slice(&patch).map_err(|error| undecodable(&error))?;
    let patch = patches::read(operations.clone(), Status::bad_request)
        .map_err(|status| undecodable(&status.message))?;
    if patch.0.is_empty() {
        return Ok(None);
    }
    let Some(object) = &call.object else {
        let why = "attempted to modify the object, which is not supported for this operation";
        let why = format!("admission webhook {:?} {why}", call.webhook.name);
        return Err(CallError::Refused(Status::internal(why)));
    };
    let patched = patched(call, attributes, object, &patch).await.map_err(CallError::Refused)?;
    let webhook = call.webhook;
    attributes.request.audit.add_annotation_at(Level::Request, &annotation.replace("mutation.", "patch."), || {
        let (configuration, name) = (webhook.configuration(), &webhook.name);
        json!({"configuration": configuration, "webhook": name, "patch": operations, "patchType": "JSONPatch"})
            .to_string()
    });
    Ok(Some(patched))
}

async fn patched(
    call: &Call<'_>,
    attributes: &Attributes<'_>,
    object: &Object,
    patch: &json_patch::Patch,
) -> Result<Object, Status> {
    let mut value = object.to_value();
    patches::apply(&mut value, patch)
        .map_err(|_| Status::internal(patch_error(&object.to_value(), patch)))?;
    versions::from_changed(attributes, call.kind, value).await
}

/// Names the operation that cannot be applied, with the text of upstream's library.
pub(in crate::admission) fn patch_error(object: &Value, patch: &json_patch::Patch) -> String {
    let Err(error) = json_patch::patch(&mut object.clone(), patch) else {
        return "the patched object is too large".to_owned();
    };
    let path = &error.path;
    let name = match &patch.0[error.operation] {
        PatchOperation::Test(_) => return format!("testing value {path} failed: test failed"),
        PatchOperation::Add(_) => "add",
        PatchOperation::Remove(_) => "remove",
        PatchOperation::Replace(_) => "replace",
        PatchOperation::Move(_) => "move",
        PatchOperation::Copy(_) => "copy",
    };
    format!("{name} operation does not apply: doc is missing path: \"{path}\": missing value")
}
