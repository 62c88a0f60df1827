//! Objects that a controller has not created, and the object behind the refusal, such as a quota or a webhook.

use k8s_openapi::api::admissionregistration::v1::WebhookClientConfig;
use k8s_openapi::api::core::v1::ResourceRequirements;
use labkit_api::Quantity;
use labkit_cluster::{Refusal, RefusedCreation};
use labkit_objects::kinds::{LimitRange, Service};
use labkit_objects::{Id, Object, OrEmpty, amount_in, containers_in};
use labkit_text::text;

use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, chain, quote};

const WEBHOOK_KINDS: [&str; 2] = ["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"];

impl Inquiry<'_> {
    /// Explains why the controller of an owner has not created an object.
    pub(super) async fn explain_creation(&self, owner: &Object) -> Chain {
        let controller = controller_of_kind(owner);
        if let Some(chain) = self.controller_outage(&controller) {
            return chain;
        }
        if let Some(chain) = self.refused_creation(owner).await {
            return chain;
        }
        if let Some(link) = self.progress(owner) {
            return vec![link];
        }
        let link = owner.id.link(text!("The {controller} runs, and labkit does not know what it waits for."));
        vec![link.and_maybe(self.warning(owner)).open()]
    }

    /// Explains the API server's last refusal to create an object for an owner.
    pub(super) async fn refused_creation(&self, owner: &Object) -> Option<Chain> {
        let RefusedCreation { status, refusal } = self.cluster.refusals().creation_for(owner.uid())?;
        let reason = quote(&refusal.as_ref().map_or_else(|| status.message.clone(), Refusal::to_string));
        let link = owner.id.link(text!("The API server refuses the creation: \"{reason}\""));
        Some(match (refusal, self.default_below_request(owner)) {
            (Some(refusal), _) => chain(link, self.cause_of_refusal(&refusal, owner).await),
            (None, Some(range)) => vec![link, range],
            (None, None) => vec![self.blame_template(link, owner, &["template"])],
        })
    }

    /// Finds the object that has made admission refuse a creation.
    async fn cause_of_refusal(&self, refusal: &Refusal, owner: &Object) -> Chain {
        let namespace = &owner.id.namespace;
        let id_of = |kind, name: &str| self.objects.id(kind, namespace, name);
        if let Some(id) = self.restriction_behind(refusal, namespace)
            && self.has_changed_since_refusal(&id, owner)
        {
            let text =
                text!("The {id} has changed since that attempt. The controller waits before it tries again.");
            return vec![id.link(text).passing()];
        }
        let link = match refusal {
            Refusal::ExceededQuota { quota, .. } => {
                let id = id_of("ResourceQuota", quota);
                id.setting("hard", text!("The {id} has no room left.")).command(id.kubectl("describe"))
            }
            Refusal::UnspecifiedResources { quota, .. } => {
                let id = id_of("ResourceQuota", quota);
                id.setting(
                    "hard",
                    text!("The {id} counts these resources, so each container must state them."),
                )
            }
            Refusal::LimitRange { range, .. } => {
                let id = id_of("LimitRange", range);
                id.setting("limits", text!("The {id} sets this limit."))
            }
            Refusal::PodSecurity { policy: level, .. } => {
                let id = id_of("Namespace", namespace);
                id.setting(
                    "pod-security",
                    text!("A label of the {id} enforces the Pod Security level {level}."),
                )
            }
            Refusal::Policy { policy, binding, .. } => {
                let id = id_of("ValidatingAdmissionPolicyBinding", binding);
                id.setting("spec", text!("The {id} enforces the policy {policy} here."))
            }
            Refusal::MissingServiceAccount { name, .. } => {
                self.missing_object(&id_of("ServiceAccount", name))
            }
            Refusal::MissingPriorityClass { name } => self.missing_object(&id_of("PriorityClass", name)),
            Refusal::MissingRuntimeClass { name } => self.missing_object(&id_of("RuntimeClass", name)),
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

    /// Returns the quota, the LimitRange, the namespace or the policy binding behind a refusal.
    fn restriction_behind(&self, refusal: &Refusal, namespace: &str) -> Option<Id> {
        let (kind, name) = match refusal {
            Refusal::ExceededQuota { quota, .. } | Refusal::UnspecifiedResources { quota, .. } => {
                ("ResourceQuota", quota.as_str())
            }
            Refusal::LimitRange { range, .. } => ("LimitRange", range.as_str()),
            Refusal::PodSecurity { .. } => ("Namespace", namespace),
            Refusal::Policy { binding, .. } => ("ValidatingAdmissionPolicyBinding", binding.as_str()),
            _ => return None,
        };
        Some(self.objects.id(kind, namespace, name))
    }

    /// Whether somebody has edited or deleted an object since the last failed creation that an owner has reported.
    fn has_changed_since_refusal(&self, id: &Id, owner: &Object) -> bool {
        let Some(event) = self.objects.event(owner, |event| event.reason() == "FailedCreate") else {
            return false;
        };
        let mut later = self.changes.of(&id.key).take_while(|change| change.revision > Some(event.revision));
        self.objects.get(id).is_none() || later.any(|change| !change.settings().is_empty())
    }

    /// Explains a webhook that does not answer, by the Service behind it.
    async fn silent_webhook(&self, configuration: &str, name: &str, owner: &Object) -> Option<Chain> {
        let (configuration, webhook) = self.webhook(configuration, name)?;
        let id = &configuration.id;
        let link = id.setting(
            "webhooks",
            text!("The {id} refuses these requests whenever its webhook does not answer."),
        );
        let Some(reference) = &webhook.service else { return Some(vec![link]) };
        let service = self.objects.id("Service", &reference.namespace, &reference.name);
        let Some(backend) = self.objects.get_typed::<Service>(&service) else {
            return Some(vec![self.missing_object(&service), link]);
        };
        if selects_pods_of(backend, owner) && self.backends_of(backend).is_empty() {
            let deadlock = text!(
                "These pods are the webhook's own server, so each waits for the other. Exempt them, as with a namespaceSelector."
            );
            return Some(vec![link.and(deadlock)]);
        }
        Some(chain(link, self.examine_object(backend).await.unwrap_or_default()))
    }

    fn webhook(&self, configuration: &str, name: &str) -> Option<(&Object, &WebhookClientConfig)> {
        WEBHOOK_KINDS.iter().find_map(|kind| {
            let configuration = self.objects.find_of_kind(kind, "", configuration)?;
            Some((configuration, configuration.webhook_client(name)?))
        })
    }

    /// Finds a LimitRange whose default limit is less than a request of the template, which makes the pod invalid.
    fn default_below_request(&self, owner: &Object) -> Option<Link> {
        let spec = owner.workload().pod_spec()?;
        let requirements: Vec<&ResourceRequirements> =
            containers_in(spec).filter_map(|(container, _)| container.resources.as_ref()).collect();
        for range in self.objects.list::<LimitRange>(&owner.id.namespace) {
            for (resource, default) in range.spec().limits.iter().flat_map(|item| item.default.or_empty()) {
                let limit = Quantity::parse(&default.0).ok()?;
                let exceeds = |resources: &&ResourceRequirements| {
                    let request = amount_in(resources.requests.or_empty(), resource);
                    !resources.limits.or_empty().contains_key(resource)
                        && request.is_some_and(|request| request > limit)
                };
                if requirements.iter().any(exceeds) {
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

fn selects_pods_of(service: &Service, owner: &Object) -> bool {
    service.id.namespace == owner.id.namespace
        && owner.workload().pod_labels().is_some_and(|labels| service.selects(labels))
}

pub(super) fn controller_of_kind(object: &Object) -> String {
    format!("{}-controller", object.id.kind.to_lowercase())
}
