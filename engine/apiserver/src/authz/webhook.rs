//! The mode Webhook: a program that answers SubjectAccessReviews. Counterpart:
//! `k8s.io/apiserver/plugin/pkg/authorizer/webhook`.

use std::time::Duration;

use futures::future::BoxFuture;
use serde_json::{Value, json};

use super::{Attributes, Decision};
use crate::pod_spec::text;
use crate::registry::Registry;
use crate::user_info;
use crate::webhooks::expiring_cache::ExpiringCache;
use crate::webhooks::review_webhook::ReviewWebhook;

/// Longer requests are not cached, because their sender could fill the memory.
const CACHED_BYTES_MAX: usize = 10_000;

/// Settings from the flags.
#[derive(Debug, Clone)]
pub struct AuthorizationWebhook {
    /// `--authorization-webhook-config-file`
    pub(crate) webhook: Option<ReviewWebhook>,
    /// `--authorization-webhook-version`
    pub(crate) version: String,
    /// `--authorization-webhook-cache-authorized-ttl` and `--authorization-webhook-cache-unauthorized-ttl`
    pub(crate) authorized_ttl: Duration,
    pub(crate) unauthorized_ttl: Duration,
}

impl Default for AuthorizationWebhook {
    fn default() -> AuthorizationWebhook {
        AuthorizationWebhook {
            webhook: None,
            version: "v1beta1".to_owned(),
            authorized_ttl: Duration::from_secs(300),
            unauthorized_ttl: Duration::from_secs(30),
        }
    }
}

/// The webhook's recent decisions, by request.
pub(crate) type DecisionCache = ExpiringCache<Decision>;

impl AuthorizationWebhook {
    /// If the webhook cannot be reached, the next authorizer decides.
    pub(crate) fn authorize<'a>(
        &'a self,
        registry: &'a Registry,
        cache: &'a DecisionCache,
        attributes: &'a Attributes,
    ) -> BoxFuture<'a, Decision> {
        Box::pin(async move {
            let Some(webhook) = &self.webhook else { return Decision::NoOpinion(String::new()) };
            let review = self.review(attributes);
            let (clock, key) = (registry.world.clock(), review["spec"].to_string());
            if let Some(decision) = cache.get(&key, clock.elapsed()) {
                return decision;
            }
            let Ok(answer) = webhook.review(registry, &review).await else {
                return Decision::NoOpinion(String::new());
            };
            let decision = decision(&answer["status"]);
            let (now, is_allowed) = (clock.elapsed(), matches!(decision, Decision::Allow(_)));
            let ttl = if is_allowed { self.authorized_ttl } else { self.unauthorized_ttl };
            if key.len() < CACHED_BYTES_MAX {
                cache.insert(key, decision.clone(), now, now + ttl);
            }
            decision
        })
    }

    fn review(&self, attributes: &Attributes) -> Value {
        let mut spec = user_info::to_json(&attributes.user);
        let fields = spec.as_object_mut().expect("a user is an object");
        let name = fields.shift_remove("username").unwrap_or_default();
        fields.insert("user".to_owned(), name);
        // The older version has the groups in the field `group`.
        if let Some(groups) = fields.shift_remove("groups") {
            let field = if self.version == "v1" { "groups" } else { "group" };
            fields.insert(field.to_owned(), groups);
        }
        match &attributes.path {
            Some(path) => spec["nonResourceAttributes"] = json!({"path": path, "verb": attributes.verb}),
            None => spec["resourceAttributes"] = resource_attributes(attributes),
        }
        json!({
            "kind": "SubjectAccessReview",
            "apiVersion": format!("authorization.k8s.io/{}", self.version),
            "metadata": {},
            "spec": spec,
            "status": {"allowed": false},
        })
    }
}

fn resource_attributes(attributes: &Attributes) -> Value {
    let Attributes { verb, group, version, resource, subresource, namespace, name, .. } = attributes;
    let mut shown = json!({});
    let fields = [
        ("namespace", namespace),
        ("verb", verb),
        ("group", group),
        ("version", version),
        ("resource", resource),
        ("subresource", subresource),
        ("name", name),
    ];
    for (field, value) in fields.into_iter().filter(|(_, value)| !value.is_empty()) {
        shown[field] = json!(value);
    }
    let requirement =
        |(key, value): &(String, String)| json!({"key": key, "operator": "In", "values": [value]});
    let requirements: Vec<Value> = attributes.field_requirements.iter().map(requirement).collect();
    if !requirements.is_empty() {
        shown["fieldSelector"] = json!({"requirements": requirements});
    }
    shown
}

fn decision(status: &Value) -> Decision {
    let reason = text(status, "reason").to_owned();
    match (status["denied"] == true, status["allowed"] == true) {
        (true, _) => Decision::Deny(reason),
        (false, true) => Decision::Allow(reason),
        (false, false) => Decision::NoOpinion(reason),
    }
}
