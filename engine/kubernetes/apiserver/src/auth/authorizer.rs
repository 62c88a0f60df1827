//! Questions to a server's authorizers that send no request and leave no trace.

use std::sync::Arc;

use futures::FutureExt;
use labkit_api::{Object, UserInfo};

use super::authz::{Attributes, Decision, rbac};
use crate::config::access_options::AuthorizationMode;
use crate::endpoints::shared::Shared;

/// The authorizers of one API server.
#[derive(Debug, Clone)]
pub struct Authorizer(pub(crate) Arc<Shared>);

impl Authorizer {
    /// Whether the server allows a request now. Returns `None` if it would have to call a webhook.
    pub fn allows(&self, request: &Attributes) -> Option<bool> {
        let access_control = &self.0.access_control;
        if access_control.options.authorization_modes.contains(&AuthorizationMode::Webhook) {
            return None;
        }
        let decision = access_control.decide(request).now_or_never()?;
        Some(matches!(decision, Decision::Allow(_)))
    }

    pub fn has_rbac(&self) -> bool {
        self.0.access_control.has_rbac()
    }

    /// Returns the bindings that give a user a role in a namespace. For the empty one, these are ClusterRoleBindings.
    pub fn bindings_of(&self, user: &UserInfo, namespace: &str) -> Vec<Arc<Object>> {
        let mut bindings = rbac::bindings_in(&self.0.registry, namespace);
        bindings.retain(|binding| rbac::subject_of(binding, user).is_some());
        bindings
    }

    /// Whether the role of a binding has a rule for a request, whoever sends it.
    pub fn role_allows(&self, binding: &Object, request: &Attributes) -> bool {
        let rules = rbac::rules_of_role(&self.0.registry, binding);
        rules.is_ok_and(|rules| rules.iter().any(|rule| rbac::rule_allows(rule, request)))
    }
}
