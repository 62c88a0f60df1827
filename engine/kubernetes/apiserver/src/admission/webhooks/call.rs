//! Calls one webhook. Counterparts: `callHook` and `callAttrMutatingHook`.

use labkit_api::{Object, Status};
use labkit_kinds::kind::Kind;
use serde_json::{Value, json};
use tokio::time::Instant;

use super::configuration::{FailurePolicy, Webhook};
use super::review::{self, Verdict};
use super::{matching, versions};
use crate::admission::plugin::Attributes;
use crate::admission::refusal::Refusal;
use crate::metrics::admission::WebhookResult;
use crate::outbound::webhooks;

/// A webhook that a request must pass.
#[derive(Debug)]
pub(super) struct Call<'a> {
    pub webhook: &'a Webhook,
    /// The kind that the webhook expects: the requested one, or another version of it.
    pub kind: &'static Kind,
    /// The object in that version.
    pub object: Option<Object>,
    request: Value,
}

/// The error of a webhook call.
#[derive(Debug)]
pub(super) enum CallError {
    /// The webhook cannot be called, or its response is invalid. The failure policy applies.
    Failed(String),
    /// The request is refused, whatever the failure policy is.
    Refused(Status),
}

impl<'a> Call<'a> {
    /// Prepares the call of a webhook. Returns `None` if the webhook does not select the request.
    pub async fn prepare(
        webhook: &'a Webhook,
        attributes: &Attributes<'_>,
        object: Option<&Object>,
    ) -> Result<Option<Call<'a>>, Status> {
        let Some(kind) = matching::selected_kind(&webhook.criteria, attributes, object).await? else {
            return Ok(None);
        };
        let object = versions::to_version(attributes, kind, object).await?;
        let old = versions::to_version(attributes, kind, attributes.old).await?;
        let request = review::request(attributes, kind, object.as_ref(), old.as_ref())?;
        let is_met = matching::meets_conditions_of(webhook, attributes, &request).await;
        let is_met = is_met.map_err(|why| attributes.forbidden(object.as_ref(), &why))?;
        Ok(is_met.then_some(Call { webhook, kind, object, request }))
    }

    /// Sends the review and reads the response. Warnings go to the client.
    pub async fn send(&self, attributes: &Attributes<'_>, is_mutating: bool) -> Result<Verdict, CallError> {
        let began = Instant::now();
        let verdict = self.exchange(attributes, is_mutating).await;
        let result = match &verdict {
            Ok(Verdict { refusal: None, .. }) => WebhookResult::Allowed,
            Ok(Verdict { refusal: Some(status), .. }) | Err(CallError::Refused(status)) => {
                WebhookResult::Refused(status.code)
            }
            Err(CallError::Failed(_)) => {
                WebhookResult::Failed { is_ignored: self.webhook.failure_policy == FailurePolicy::Ignore }
            }
        };
        let (metrics, operation) =
            (&attributes.request.server.admission.metrics, attributes.operation.name());
        metrics.record_webhook(&self.webhook.name, operation, is_mutating, began, result);
        verdict
    }

    async fn exchange(&self, attributes: &Attributes<'_>, is_mutating: bool) -> Result<Verdict, CallError> {
        let Webhook { name, client_config, admission_review_versions, .. } = self.webhook;
        if self.request["dryRun"] == true && !self.webhook.supports_dry_run() {
            let why = format!("admission webhook {name:?} does not support dry run");
            return Err(CallError::Refused(Status::bad_request(why)));
        }
        let is_known = |version: &&String| matches!(version.as_str(), "v1" | "v1beta1");
        let version = admission_review_versions.iter().find(is_known).ok_or_else(|| {
            let why = "webhook does not accept known AdmissionReview versions (v1, v1beta1)";
            CallError::Failed(format!("could not create admission objects: {why}"))
        })?;
        let review = json!({
            "kind": "AdmissionReview", "apiVersion": format!("admission.k8s.io/{version}"), "request": self.request,
        });
        let registry = attributes.registry();
        let response = webhooks::call(registry, client_config, self.webhook.timeout(), &review).await;
        let response = response.map_err(|why| CallError::Failed(format!("failed to call webhook: {why}")))?;
        let verdict = review::verdict(&response, version, &self.request["uid"], name, is_mutating);
        let verdict =
            verdict.map_err(|why| CallError::Failed(format!("received invalid webhook response: {why}")))?;
        for (key, value) in &verdict.audit_annotations {
            attributes.add_audit_annotation(&format!("{name}/{key}"), || value.clone());
        }
        verdict.warnings.iter().for_each(|warning| attributes.request.warnings.add(warning));
        Ok(verdict)
    }
}

impl CallError {
    /// Applies the failure policy: returns the error of the request, or `Ok` if the failure is ignored. An ignored failure
    /// gets this audit annotation.
    pub fn settle(
        self,
        webhook: &Webhook,
        attributes: &Attributes<'_>,
        annotation: &str,
    ) -> Result<(), Status> {
        match self {
            CallError::Refused(status) => {
                attributes.keep_refusal(Refusal::WebhookDenied {
                    configuration: webhook.configuration().to_owned(),
                    webhook: webhook.name.clone(),
                    message: status.message.clone(),
                });
                Err(status)
            }
            CallError::Failed(_) if webhook.failure_policy == FailurePolicy::Ignore => {
                attributes
                    .add_audit_annotation(&format!("failed-open.{annotation}"), || webhook.name.clone());
                Ok(())
            }
            CallError::Failed(why) => {
                let configuration = webhook.configuration().to_owned();
                let refusal = Refusal::WebhookFailed { configuration, webhook: webhook.name.clone(), why };
                let status = Status::internal(&refusal);
                attributes.keep_refusal(refusal);
                Err(status)
            }
        }
    }
}
