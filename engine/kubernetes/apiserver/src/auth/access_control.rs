//! Access control: authentication and authorization of requests.

use std::sync::{Arc, OnceLock};

use labkit_api::{Status, UserInfo};
use labkit_client::Request;
use labkit_pki::Key;
use labkit_pki::token::service_account_key;
use serde_json::{Value, json};

use super::authn::jwt::IssuerKeys;
use super::authn::token_webhook::TokenCache;
use super::authn::{self, service_account};
use super::authz::webhook::DecisionCache;
use super::authz::{self, Attributes, Decision};
use crate::audit::Audit;
use crate::config::access_options::{AccessOptions, AuthorizationMode};
use crate::config::configuration_file::aggregate;
use crate::metrics::counters::{Count, Counters};
use crate::registry::Registry;

/// Members of this group may do everything in every mode, even without a binding.
const MASTERS: &str = "system:masters";

fn is_master(user: &UserInfo) -> bool {
    user.groups.iter().any(|group| group == MASTERS)
}

fn permission(attributes: &Attributes, decision: Decision) -> Result<(), Status> {
    match decision {
        Decision::Allow(_) => Ok(()),
        Decision::NoOpinion(reason) | Decision::Deny(reason) => Err(attributes.forbidden(&reason)),
        Decision::Error { message, .. } => Err(Status::internal(message)),
    }
}

/// Access control of one server.
#[derive(Debug)]
pub(crate) struct AccessControl {
    pub options: AccessOptions,
    pub registry: Arc<Registry>,
    signing_key: OnceLock<Key>,
    node_rules: OnceLock<Vec<Value>>,
    /// Keys of the issuers in `options.authentication.jwt`, in the same order.
    pub issuer_keys: Vec<IssuerKeys>,
    pub token_cache: TokenCache,
    /// The caches of `options.authorization.webhooks`, in the same order.
    decision_caches: Vec<DecisionCache>,
    pub counters: Arc<Counters>,
}

impl AccessControl {
    pub fn new(options: AccessOptions, registry: Arc<Registry>, counters: Arc<Counters>) -> AccessControl {
        AccessControl {
            issuer_keys: options.authentication.jwt.iter().map(|_| IssuerKeys::default()).collect(),
            decision_caches: options
                .authorization
                .webhooks
                .iter()
                .map(|_| DecisionCache::default())
                .collect(),
            options,
            registry,
            signing_key: OnceLock::new(),
            node_rules: OnceLock::new(),
            token_cache: TokenCache::default(),
            counters,
        }
    }

    /// Whether every request is allowed without authorization.
    pub fn allows_everything(&self) -> bool {
        self.options.authorization_modes.first() == Some(&AuthorizationMode::AlwaysAllow)
    }

    pub fn has_rbac(&self) -> bool {
        self.options.authorization_modes.contains(&AuthorizationMode::Rbac)
    }

    pub async fn authenticate(&self, request: &mut Request) -> Result<UserInfo, Status> {
        let user = authn::authenticate(self, request).await;
        self.counters.add(match &user {
            Ok(_) => Count::Authenticated,
            Err(_) if request.headers().contains_key(http::header::AUTHORIZATION) => {
                Count::AuthenticationError
            }
            Err(_) => Count::AuthenticationFailed,
        });
        user
    }

    /// Asks the authorizers in order. Returns the first that allows or denies, or else all their errors or reasons.
    pub async fn decide(&self, attributes: &Attributes) -> Decision {
        if is_master(&attributes.user) {
            return Decision::Allow(String::new());
        }
        let (mut reasons, mut errors, files) = (Vec::new(), Vec::new(), &self.options.authorization);
        let mut webhooks = files.webhooks.iter().zip(&self.decision_caches);
        for mode in &self.options.authorization_modes {
            let decision = match mode {
                AuthorizationMode::AlwaysAllow => return Decision::Allow(String::new()),
                AuthorizationMode::AlwaysDeny => Decision::NoOpinion("Everything is forbidden.".to_owned()),
                AuthorizationMode::Node => {
                    let rules = self.node_rules.get_or_init(authz::bootstrap::node_rules);
                    authz::node::authorize(&self.registry, rules, attributes)
                }
                AuthorizationMode::Rbac => authz::rbac::authorize(&self.registry, attributes),
                AuthorizationMode::Abac => match &files.abac {
                    Some(policies) => policies.authorize(attributes),
                    None => Decision::NoOpinion(String::new()),
                },
                AuthorizationMode::Webhook => match webhooks.next() {
                    Some((webhook, cache)) => webhook.authorize(&self.registry, cache, attributes).await,
                    None => Decision::NoOpinion(String::new()),
                },
            };
            match decision {
                Decision::Allow(_) | Decision::Deny(_) | Decision::Error { is_denial: true, .. } => {
                    return decision;
                }
                Decision::NoOpinion(reason) => reasons.push(reason),
                Decision::Error { message, .. } => errors.push(message),
            }
        }
        if !errors.is_empty() {
            return Decision::Error { message: aggregate(&errors), is_denial: false };
        }
        reasons.retain(|reason| !reason.is_empty());
        Decision::NoOpinion(reasons.join("\n"))
    }

    /// Returns the rules of a user in a namespace, and errors of the authorizers that cannot list them.
    pub fn rules_of(&self, user: &UserInfo, namespace: &str) -> (Vec<Value>, Vec<String>) {
        let modes = &self.options.authorization_modes;
        if is_master(user) || modes.contains(&AuthorizationMode::AlwaysAllow) {
            let resources = json!({"verbs": ["*"], "apiGroups": ["*"], "resources": ["*"]});
            return (vec![resources, json!({"verbs": ["*"], "nonResourceURLs": ["*"]})], Vec::new());
        }
        let (mut rules, mut errors) = (Vec::new(), Vec::new());
        for mode in modes {
            match mode {
                AuthorizationMode::Rbac => {
                    let (own, missing) = authz::rbac::rules_of(&self.registry, user, namespace);
                    rules.extend(own);
                    errors.extend(missing);
                }
                AuthorizationMode::Abac => {
                    let policies = self.options.authorization.abac.iter();
                    rules.extend(policies.flat_map(|policies| policies.rules_of(user, namespace)));
                }
                AuthorizationMode::Webhook => {
                    errors.push("webhook authorizer does not support user rule resolution".to_owned());
                }
                AuthorizationMode::AlwaysAllow | AuthorizationMode::AlwaysDeny | AuthorizationMode::Node => {}
            }
        }
        (rules, errors)
    }

    /// Returns 403 if the user may not do this.
    pub async fn authorize(&self, attributes: impl FnOnce() -> Attributes) -> Result<(), Status> {
        if self.allows_everything() {
            return Ok(());
        }
        let attributes = attributes();
        permission(&attributes, self.decide(&attributes).await)
    }

    /// Returns 403 if the user may not make the request, and records the decision.
    pub async fn authorize_request(
        &self,
        audit: &Audit,
        attributes: impl FnOnce() -> Attributes,
    ) -> Result<(), Status> {
        if self.allows_everything() {
            audit.set_authorization(&Decision::Allow(String::new()));
            self.counters.add(Count::Allowed);
            return Ok(());
        }
        let attributes = attributes();
        let decision = self.decide(&attributes).await;
        audit.set_authorization(&decision);
        self.counters.add(match decision {
            Decision::Allow(_) => Count::Allowed,
            Decision::Deny(_) => Count::Denied,
            Decision::NoOpinion(_) => Count::NoOpinion,
            Decision::Error { .. } => Count::AuthorizationError,
        });
        permission(&attributes, decision)
    }

    /// The signing key of service account tokens, generated at the first call. It is the same on every server of the
    /// cluster.
    pub fn signing_key(&self) -> &Key {
        self.signing_key.get_or_init(|| service_account_key(&self.registry.world))
    }

    /// Returns the requested audiences, or the server's own if there are none.
    pub fn audiences_or_default(&self, audiences: &[String]) -> Vec<String> {
        if audiences.is_empty() { vec![service_account::ISSUER.to_owned()] } else { audiences.to_vec() }
    }
}
