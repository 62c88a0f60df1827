//! ValidatingAdmissionWebhook: calls all webhooks at the same time. Counterpart: `plugin/webhook/validating`.

use futures::future::join_all;
use labkit_api::{Object, Status};
use labkit_kinds::groups::admissionregistration::validating_webhook_configurations::KIND;

use super::call::{Call, CallError};
use super::configuration::{self, Configurations, Webhook};
use crate::admission::plugin::{Attributes, Plugin};

#[derive(Debug, Default)]
pub(in crate::admission) struct ValidatingAdmissionWebhook {
    configurations: Configurations<Webhook>,
}

#[async_trait::async_trait]
impl Plugin for ValidatingAdmissionWebhook {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.kind.group != KIND.group && attributes.registry().cache(&KIND).may_have_objects()
    }

    /// Returns the error of the first webhook that refuses, in the order of the configurations.
    async fn validate(&self, attributes: &Attributes<'_>, object: Option<&Object>) -> Result<(), Status> {
        let webhooks = self.configurations.read(attributes.registry(), &KIND, configuration::webhooks).await;
        let mut calls = Vec::new();
        for webhook in webhooks.iter() {
            calls.extend(Call::prepare(webhook, attributes, object).await?);
        }
        let verdicts = join_all(calls.iter().map(|call| call.send(attributes, false))).await;
        let results = calls.iter().zip(verdicts).enumerate().map(|(index, (call, verdict))| {
            let error = match verdict.map(|verdict| verdict.refusal) {
                Ok(None) => return Ok(()),
                Ok(Some(refusal)) => CallError::Refused(refusal),
                Err(error) => error,
            };
            let annotation = format!("validating.webhook.admission.k8s.io/round_0_index_{index}");
            error.settle(call.webhook, attributes, &annotation)
        });
        let results: Vec<Result<(), Status>> = results.collect();
        results.into_iter().find(Result::is_err).unwrap_or(Ok(()))
    }
}
