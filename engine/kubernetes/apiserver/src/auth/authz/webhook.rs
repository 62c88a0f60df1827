//! The mode Webhook: a program that answers SubjectAccessReviews. Counterpart:
//! `k8s.io/apiserver/plugin/pkg/authorizer/webhook`.

use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::json::text;
use labkit_expr::{Binding, Expression};
use labkit_sim::log_error;
use serde_json::{Value, json};

use super::{Attributes, Decision};
use crate::auth::user_info;
use crate::config::configuration_file::aggregate;
use crate::outbound::webhooks::expiring_cache::ExpiringCache;
use crate::outbound::webhooks::review_webhook::ReviewWebhook;
use crate::registry::Registry;

/// Longer requests are not cached, because their sender could fill the memory.
const CACHED_BYTES_MAX: usize = 10_000;

/// Settings from the flags, or from an entry of `--authorization-config`.
#[derive(Debug, Clone)]
pub struct AuthorizationWebhook {
    /// `--authorization-webhook-config-file`
    pub(crate) webhook: Option<ReviewWebhook>,
    /// `--authorization-webhook-version`
    pub(crate) version: String,
    /// `--authorization-webhook-cache-authorized-ttl` and `--authorization-webhook-cache-unauthorized-ttl`
    pub(crate) authorized_ttl: Duration,
    pub(crate) unauthorized_ttl: Duration,
    /// `failurePolicy: Deny`. Otherwise the next authorizer is asked after a failure.
    pub(crate) denies_on_failure: bool,
    /// The webhook is asked only if all of them are true.
    pub(crate) match_conditions: Vec<Expression>,
}

impl Default for AuthorizationWebhook {
    fn default() -> AuthorizationWebhook {
        AuthorizationWebhook {
            webhook: None,
            version: "v1beta1".to_owned(),
            authorized_ttl: Duration::from_secs(300),
            unauthorized_ttl: Duration::from_secs(30),
            denies_on_failure: false,
            match_conditions: Vec::new(),
        }
    }
}

/// The webhook's recent decisions, by request.
pub(crate) type DecisionCache = ExpiringCache<Decision>;

impl AuthorizationWebhook {
    pub(crate) fn authorize<'a>(
        &'a self,
        registry: &'a Registry,
        cache: &'a DecisionCache,
        attributes: &'a Attributes,
    ) -> BoxFuture<'a, Decision> {
        Box::pin(async move {
            let Some(webhook) = &self.webhook else { return Decision::NoOpinion(String::new()) };
            let failed = |message: String| Decision::Error { message, is_denial: self.denies_on_failure };
            match self.matches(attributes) {
                Ok(true) => {}
                Ok(false) => return Decision::NoOpinion(String::new()),
                Err(error) => return failed(error),
            }
            let review = self.review(attributes);
            let (clock, key) = (registry.world.clock(), review["spec"].to_string());
            if let Some(decision) = cache.get(&key, clock.elapsed()) {
                return decision;
            }
            let answer = match webhook.review(registry, &review).await {
                Ok(answer) => answer,
                Err(error) => {
                    log_error(|| format!("Failed to make webhook authorizer request: {error}"));
                    return failed(error);
                }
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

    /// Evaluates the match conditions. An error counts only if no condition is false.
    fn matches(&self, attributes: &Attributes) -> Result<bool, String> {
        if self.match_conditions.is_empty() {
            return Ok(true);
        }
        let (request, mut errors) = (request_variable(attributes), Vec::new());
        for condition in &self.match_conditions {
            let why = match condition.eval_rule(&[("request", Binding::Value(&request))]) {
                Ok(Value::Bool(true)) => continue,
                Ok(Value::Bool(false)) => return Ok(false),
                Ok(other) => format!("eval result type should be bool but got {other}"),
                Err(error) => format!("resulted in error: {error}"),
            };
            errors.push(format!("cel evaluation error: expression '{}' {why}", condition.source()));
        }
        if errors.is_empty() { Ok(true) } else { Err(aggregate(&errors)) }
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
            None => {
                let mut resource = resource_attributes(attributes);
                resource.as_object_mut().expect("it is an object").retain(|_, value| *value != "");
                spec["resourceAttributes"] = resource;
            }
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

/// The variable `request` of match conditions: the `spec` of a review, with its empty fields.
fn request_variable(attributes: &Attributes) -> Value {
    let user = &attributes.user;
    let mut request = json!({"user": user.name, "groups": user.groups, "uid": user.uid, "extra": user.extra});
    match &attributes.path {
        Some(path) => request["nonResourceAttributes"] = json!({"path": path, "verb": attributes.verb}),
        None => request["resourceAttributes"] = resource_attributes(attributes),
    }
    request
}

fn resource_attributes(attributes: &Attributes) -> Value {
    let Attributes { verb, group, version, resource, subresource, namespace, name, .. } = attributes;
    let mut shown = json!({
        "namespace": namespace, "verb": verb, "group": group, "version": version, "resource": resource,
        "subresource": subresource, "name": name,
    });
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
        (true, true) => {
            let message = "webhook subject access review returned both allow and deny response".to_owned();
            Decision::Error { message, is_denial: true }
        }
        (true, false) => Decision::Deny(reason),
        (false, true) => Decision::Allow(reason),
        (false, false) => Decision::NoOpinion(reason),
    }
}
