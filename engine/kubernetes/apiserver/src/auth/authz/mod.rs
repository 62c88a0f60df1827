//! Authorization. Counterpart: `k8s.io/apiserver/pkg/authorization`.

mod abac;
pub(crate) mod bootstrap;
mod configuration;
pub(crate) mod escalation;
pub(crate) mod node;
pub(crate) mod options;
pub(crate) mod rbac;
pub(crate) mod webhook;

use http::Method;
use labkit_api::{GroupVersionKind, Resource, Scope, Status, StatusDetails, UserInfo, Verb};

use crate::endpoints::query::Query;
use crate::endpoints::request_info::RequestInfo;

/// A request as the authorizers see it.
#[derive(Debug, Clone, Default)]
pub struct Attributes {
    pub user: UserInfo,
    pub verb: String,
    pub group: String,
    pub version: String,
    pub resource: String,
    pub subresource: String,
    pub namespace: String,
    pub name: String,
    /// Fields and values that the field selector requires.
    pub field_requirements: Vec<(String, String)>,
    /// Path of a non-resource request; the resource fields are empty then.
    pub path: Option<String>,
}

/// Decision of an authorizer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Decision {
    /// Allows the request, with a reason.
    Allow(String),
    /// Leaves the decision to the next authorizer. The reason is empty if this one simply has no rule for the request.
    NoOpinion(String),
    /// Denies the request, with a reason. Later authorizers are not asked. Only webhooks deny.
    Deny(String),
    /// A webhook gave no answer. With `is_denial`, later authorizers are not asked. Unless one of them allows or denies
    /// the request, it fails with 500.
    Error { message: String, is_denial: bool },
}

/// Returns the requirements of a field selector that name one value: `a=b` and `a==b`.
pub(crate) fn required_fields(selector: &str) -> Vec<(String, String)> {
    let terms = selector.split(',').filter_map(|term| term.split_once('='));
    let terms = terms.filter(|(field, _)| !field.ends_with('!'));
    terms.map(|(field, value)| (field.to_owned(), value.trim_start_matches('=').to_owned())).collect()
}

impl Attributes {
    /// A list or watch that selects one object by `metadata.name` is authorized like a request for that object.
    pub(crate) fn of_resource(user: &UserInfo, info: &RequestInfo, query: &Query) -> Attributes {
        let field_requirements = match info.verb {
            Verb::Create => Vec::new(),
            _ => required_fields(query.get("fieldSelector")),
        };
        let name = match info.name.as_str() {
            "" => {
                let by_name = field_requirements.iter().find(|(field, _)| field == "metadata.name");
                by_name.map(|(_, name)| name.clone()).unwrap_or_default()
            }
            name => name.to_owned(),
        };
        // As upstream, a request for a namespace has that namespace in its attributes.
        let is_namespace = std::ptr::eq(info.kind, &labkit_kinds::groups::core::namespaces::KIND);
        let namespace = if is_namespace { &info.name } else { &info.namespace };
        // Only the rule `*` allows OPTIONS, which has no verb.
        let is_options = info.forwarded.as_ref().is_some_and(|forwarded| forwarded.method == Method::OPTIONS);
        let verb = if is_options { "" } else { info.verb.as_str() };
        Attributes {
            user: user.clone(),
            verb: verb.to_owned(),
            group: info.kind.group.to_owned(),
            version: info.kind.version.to_owned(),
            resource: info.kind.plural.to_owned(),
            subresource: info
                .subresource
                .map(|subresource| subresource.name().to_owned())
                .unwrap_or_default(),
            namespace: namespace.clone(),
            name,
            field_requirements,
            path: None,
        }
    }

    pub(crate) fn of_path(user: &UserInfo, method: &Method, path: &str) -> Attributes {
        Attributes {
            user: user.clone(),
            verb: method.as_str().to_lowercase(),
            path: Some(path.to_owned()),
            ..Attributes::default()
        }
    }

    /// Returns the resource with its subresource, such as `pods/log`.
    pub fn resource_with_subresource(&self) -> String {
        match self.subresource.as_str() {
            "" => self.resource.clone(),
            subresource => format!("{}/{subresource}", self.resource),
        }
    }

    /// Returns 403 Forbidden with upstream's message.
    pub(crate) fn forbidden(&self, reason: &str) -> Status {
        let (user, verb) = (labkit_kinds::validation::field::quoted(&self.user.name), &self.verb);
        let mut why = match &self.path {
            Some(path) => format!("User {user} cannot {verb} path {path:?}"),
            None => {
                let place = match self.namespace.as_str() {
                    "" => "at the cluster scope".to_owned(),
                    namespace => format!("in the namespace {namespace:?}"),
                };
                let (resource, group) = (self.resource_with_subresource(), &self.group);
                format!("User {user} cannot {verb} resource {resource:?} in API group {group:?} {place}")
            }
        };
        if !reason.is_empty() {
            why = format!("{why}: {reason}");
        }
        if self.path.is_some() {
            let mut status = Status::failure(403, "Forbidden", format!("forbidden: {why}"));
            status.details = Some(StatusDetails::default());
            return status;
        }
        let gvk = GroupVersionKind::new(&self.group, "", "");
        let resource = Resource { gvk, plural: self.resource.clone(), scope: Scope::Cluster };
        Status::forbidden(&resource, &self.name, &why)
    }
}

/// Whether a non-resource URL of a rule covers a path. It has the form `/healthz`, `/healthz/*` or `*`.
pub(crate) fn non_resource_url_matches(rule: &str, path: &str) -> bool {
    rule == "*" || rule == path || rule.strip_suffix('*').is_some_and(|start| path.starts_with(start))
}
