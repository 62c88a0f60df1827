//! Objects that a controller has not created, and the object behind the refusal, such as a quota or a webhook.

use labkit_api::Quantity;
use labkit_api::json::Json;
use labkit_api::selector::LabelSelector;
use labkit_cluster::{Refusal, RefusedCreation};
use labkit_text::text;

use super::starts::reports;
use crate::Inquiry;
use crate::answer::{Chain, Link, chain, quote};
use crate::objects::Object;

const WEBHOOK_KINDS: [&str; 2] = ["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"];

impl Inquiry<'_> {
    /// Explains why the controller of an owner has not created an object.
    pub(super) async fn creation(&self, owner: &Object) -> Chain {
        let controller = controller_of_kind(owner);
        if let Some(chain) = self.controller(&controller) {
            return chain;
        }
        if let Some(chain) = self.refused_creation(owner).await {
            return chain;
        }
        let link = owner.id.link(text!("The {controller} runs, and labkit does not know what it waits for."));
        let failure = self.objects.event(owner, |reason| reason == "FailedCreate");
        vec![link.and_maybe(failure.map(reports)).open()]
    }

    pub(super) async fn refused_creation(&self, owner: &Object) -> Option<Chain> {
        let RefusedCreation { status, refusal } = self.cluster.refusals().creation_for(owner.uid())?;
        let reason = quote(&refusal.as_ref().map_or_else(|| status.message.clone(), Refusal::to_string));
        let link = owner.id.link(text!("The API server refuses the creation: \"{reason}\""));
        Some(match (refusal, self.default_below_request(owner)) {
            (Some(refusal), _) => chain(link, self.refuser(&refusal, owner).await),
            (None, Some(range)) => vec![link, range],
            (None, None) => vec![self.in_template(link, owner, &["template"])],
        })
    }

    async fn refuser(&self, refusal: &Refusal, owner: &Object) -> Chain {
        let namespace = &owner.id.namespace;
        let find = |kind, name: &str| self.objects.id(kind, namespace, name);
        let link = match refusal {
            Refusal::ExceededQuota { quota, .. } => {
                let id = find("ResourceQuota", quota);
                id.setting("hard", text!("The {id} has no room left.")).command(id.kubectl("describe"))
            }
            Refusal::UnspecifiedResources { quota, .. } => {
                let id = find("ResourceQuota", quota);
                id.setting(
                    "hard",
                    text!("The {id} counts these resources, so each container must state them."),
                )
            }
            Refusal::LimitRange { range, .. } => {
                let id = find("LimitRange", range);
                id.setting("limits", text!("The {id} sets this limit."))
            }
            Refusal::PodSecurity { policy: level, .. } => {
                let id = find("Namespace", namespace);
                id.setting(
                    "pod-security",
                    text!("A label of the {id} enforces the Pod Security level {level}."),
                )
            }
            Refusal::Policy { policy, binding, .. } => {
                let id = find("ValidatingAdmissionPolicyBinding", binding);
                id.setting("spec", text!("The {id} enforces the policy {policy} here."))
            }
            Refusal::MissingServiceAccount { name, .. } => self.missing(&find("ServiceAccount", name)),
            Refusal::MissingPriorityClass { name } => self.missing(&find("PriorityClass", name)),
            Refusal::MissingRuntimeClass { name } => self.missing(&find("RuntimeClass", name)),
            Refusal::WebhookDenied { configuration, webhook, .. } => {
                let Some((configuration, _)) = self.webhook(configuration, webhook) else {
                    return Vec::new();
                };
                let id = &configuration.id;
                id.setting("webhooks", text!("The {id} sends these requests to that webhook."))
            }
            Refusal::WebhookFailed { configuration, webhook, .. } => {
                return self.silent_webhook(configuration, webhook, owner).await.unwrap_or_default();
            }
        };
        vec![link]
    }

    async fn silent_webhook(&self, configuration: &str, name: &str, owner: &Object) -> Option<Chain> {
        let (configuration, webhook) = self.webhook(configuration, name)?;
        let id = &configuration.id;
        let link = id.setting(
            "webhooks",
            text!("The {id} refuses these requests whenever its webhook does not answer."),
        );
        let Some(reference) = webhook["clientConfig"].get("service") else { return Some(vec![link]) };
        let service = self.objects.id("Service", reference["namespace"].text(), reference["name"].text());
        Some(match self.objects.get(&service) {
            Some(service) if selects_pods_of(service, owner) => vec![link.and(text!(
                "These pods are the webhook's own server, so each waits for the other. Exempt them, as with a namespaceSelector."
            ))],
            Some(service) => chain(link, self.object(service).await.unwrap_or_default()),
            None => vec![self.missing(&service), link],
        })
    }

    fn webhook(&self, configuration: &str, name: &str) -> Option<(&Object, &serde_json::Value)> {
        WEBHOOK_KINDS.iter().find_map(|kind| {
            let configuration = self.objects.find(kind, "", configuration)?;
            Some((
                configuration,
                configuration["webhooks"].items().iter().find(|webhook| webhook["name"] == name)?,
            ))
        })
    }

    /// Finds a LimitRange whose default limit is less than a request of the template, which makes the pod invalid.
    fn default_below_request(&self, owner: &Object) -> Option<Link> {
        let spec = &owner.template()["spec"];
        let containers = [spec["initContainers"].items(), spec["containers"].items()].concat();
        for range in self.objects.list("LimitRange", &owner.id.namespace) {
            let defaults =
                range["spec"]["limits"].items().iter().filter_map(|limits| limits["default"].as_object());
            for (resource, default) in defaults.flatten() {
                let limit = Quantity::from_value(default).ok()?;
                let exceeds = |resources: &serde_json::Value| {
                    let request = Quantity::from_value(&resources["requests"][resource]);
                    resources["limits"][resource].is_null() && request.is_ok_and(|request| request > limit)
                };
                if containers.iter().any(|container| exceeds(&container["resources"])) {
                    let id = &range.id;
                    let text =
                        text!("The {id} gives a container without a limit for {resource} the limit {limit}.");
                    return Some(id.setting("limits", text));
                }
            }
        }
        None
    }
}

fn selects_pods_of(service: &Object, workload: &Object) -> bool {
    let selector = service["spec"]["selector"].string_map();
    let labels = workload.template()["metadata"]["labels"].string_map();
    service.id.namespace == workload.id.namespace
        && !selector.is_empty()
        && LabelSelector::from_labels(&selector).matches(&labels)
}

pub(super) fn controller_of_kind(object: &Object) -> String {
    format!("{}-controller", object.id.kind.to_lowercase())
}
