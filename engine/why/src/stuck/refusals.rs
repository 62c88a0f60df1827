//! Finds the object behind an admission error, such as a quota or a webhook.

use labkit_api::json::Json;
use labkit_text::text;

use crate::Inquiry;
use crate::answer::{Chain, Link, between, chain};
use crate::objects::Object;

impl Inquiry<'_> {
    /// Continues after `link`, which quotes the error that the controller of `owner` got.
    pub(super) async fn refusal(&self, link: Link, message: &str, owner: &Object) -> Chain {
        let namespace = &owner.id.namespace;
        let id = |kind, name| self.objects.id(kind, namespace, name);
        let cause = if let Some(quota) = between(message, "exceeded quota: ", ',') {
            let id = id("ResourceQuota", quota);
            id.setting("hard", text!("The {id} has no room left.")).command(id.kubectl("describe"))
        } else if let Some(quota) = between(message, "failed quota: ", ':') {
            let id = id("ResourceQuota", quota);
            id.setting("hard", text!("The {id} counts these resources, so each container must state them."))
        } else if let Some(level) = between(message, "violates PodSecurity \"", ':') {
            let id = id("Namespace", namespace);
            id.setting("pod-security", text!("A label of the {id} enforces the Pod Security level {level}."))
        } else if let Some(binding) = between(message, "with binding '", '\'') {
            let policy = between(message, "ValidatingAdmissionPolicy '", '\'').unwrap_or_default();
            let id = id("ValidatingAdmissionPolicyBinding", binding);
            id.setting("spec", text!("The {id} enforces the policy {policy} here."))
        } else if let Some(webhook) = between(message, "webhook \"", '"') {
            return chain(link, self.webhook(webhook, message.contains("failed calling")).await);
        } else if let Some(account) = between(message, "serviceaccount \"", '"') {
            self.missing(&id("ServiceAccount", account))
        } else if let Some(class) = between(message, "no PriorityClass with name ", ' ') {
            self.missing(&id("PriorityClass", class))
        } else if let Some(range) = self
            .objects
            .list("LimitRange", namespace)
            .first()
            .filter(|_| message.contains(" per ") || has_default_limit(message, owner))
        {
            range.id.setting("limits", text!("The {id} sets this limit.", id = range.id))
        } else {
            return self.in_template(link, owner, "template");
        };
        vec![link, cause]
    }

    async fn webhook(&self, name: &str, is_unreachable: bool) -> Chain {
        let kinds = ["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"];
        let found = kinds.iter().flat_map(|kind| self.objects.list(kind, "")).find_map(|configuration| {
            Some((
                &configuration.id,
                configuration["webhooks"].items().iter().find(|own| own["name"] == name)?,
            ))
        });
        let Some((id, webhook)) = found else { return Vec::new() };
        if !is_unreachable {
            return vec![id.setting("webhooks", text!("The {id} sends these requests to that webhook."))];
        }
        let service = &webhook["clientConfig"]["service"];
        let service = self.objects.id("Service", service["namespace"].text(), service["name"].text());
        let link = id.setting(
            "webhooks",
            text!("The {id} refuses these requests whenever its webhook does not answer."),
        );
        match self.objects.get(&service) {
            Some(service) => chain(link, self.object(service).await.unwrap_or_default()),
            None if service.name.is_empty() => vec![link],
            None => vec![self.missing(&service), link],
        }
    }
}

/// Whether a request exceeds a limit that the template does not have, so that a LimitRange has added it.
fn has_default_limit(message: &str, owner: &Object) -> bool {
    let resource = between(message, "must be less than or equal to ", ' ');
    let containers = owner["spec"]["template"]["spec"]["containers"].items();
    resource
        .is_some_and(|resource| containers.iter().all(|own| own["resources"]["limits"][resource].is_null()))
}
