//! What a request refers to, by its method and path alone: a request for an unknown resource is audited, too.

use http::Method;
use labkit_api::Verb;
use labkit_api::resource_path::{self, ResourcePath};
use serde::Serialize;

use crate::auth::authz::required_fields;
use crate::endpoints::query::Query;

/// What a request refers to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Target {
    /// The verb, or the HTTP method in lower case if the request is not for a resource.
    pub verb: String,
    pub path: String,
    /// `None` for other paths, such as `/healthz`.
    pub object: Option<ObjectReference>,
}

/// `audit.k8s.io/v1.ObjectReference`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ObjectReference {
    #[serde(skip_serializing_if = "String::is_empty")]
    pub resource: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub namespace: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub name: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub uid: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub api_group: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub api_version: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub resource_version: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub subresource: String,
}

/// Verbs and subresources whose responses can last for hours.
const LONG_VERBS: [&str; 2] = ["watch", "proxy"];
const LONG_SUBRESOURCES: [&str; 5] = ["attach", "exec", "proxy", "log", "portforward"];

impl Target {
    pub fn of(method: &Method, path: &str, query: &Query) -> Target {
        let decoded = resource_path::decode(path);
        let segments: Vec<&str> = resource_path::segments(&decoded).collect();
        let Some(path) = ResourcePath::parse(&segments) else {
            return Target { verb: method.as_str().to_lowercase(), path: decoded.to_string(), object: None };
        };
        let verb = path.verb(method.as_str(), query.is_true("watch"));
        let verb = path.path_verb.or(verb.map(Verb::as_str)).unwrap_or_default();
        let name = if path.path_verb.is_none() && matches!(verb, "list" | "watch") {
            let required = required_fields(query.get("fieldSelector"));
            let selected = required.into_iter().find(|(field, _)| field == "metadata.name");
            selected.map(|(_, name)| name).unwrap_or_default()
        } else {
            path.name.to_owned()
        };
        // As upstream, a request for a namespace is in that namespace.
        let is_namespace = path.resource == "namespaces" && path.namespace.is_empty();
        let object = ObjectReference {
            resource: path.resource.to_owned(),
            namespace: if is_namespace { path.name } else { path.namespace }.to_owned(),
            name,
            api_group: path.group.to_owned(),
            api_version: path.version.to_owned(),
            subresource: if verb == "proxy" { "" } else { path.subresource }.to_owned(),
            ..ObjectReference::default()
        };
        Target { verb: verb.to_owned(), path: decoded.to_string(), object: Some(object) }
    }

    /// Whether the request can change an object. Leases do not count, because they are renewed all the time.
    pub fn is_change(&self) -> bool {
        let is_read = matches!(self.verb.as_str(), "get" | "list" | "watch");
        !is_read && self.object.as_ref().is_some_and(|object| object.api_group != "coordination.k8s.io")
    }

    /// Whether the response can last for hours. Such a request has an event when its response starts.
    pub fn is_long_running(&self) -> bool {
        let subresource = self.object.as_ref().map(|object| object.subresource.as_str());
        LONG_VERBS.contains(&self.verb.as_str())
            || subresource.is_some_and(|name| LONG_SUBRESOURCES.contains(&name))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(method: &str, target: &str, expected: &str) {
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let method = Method::from_bytes(method.as_bytes()).unwrap();
        let found = Target::of(&method, path, &Query::parse(Some(query)));
        let object = found.object.unwrap_or_default();
        let fields = [
            &found.verb,
            &object.api_group,
            &object.resource,
            &object.subresource,
            &object.namespace,
            &object.name,
        ];
        assert_eq!(fields.map(String::as_str).join(" "), expected);
    }

    #[test]
    fn the_path_names_the_object() {
        check("GET", "/healthz", "get     ");
        check("GET", "/apis/apps/v1", "get     ");
        check("GET", "/api/v1/pods", "list  pods   ");
        check("GET", "/api/v1/pods?watch=1", "watch  pods   ");
        check("GET", "/api/v1/watch/pods", "watch  pods   ");
        check("GET", "/api/v1/pods?fieldSelector=metadata.name%3Da", "list  pods   a");
        check("POST", "/apis/apps/v1/namespaces/shop/deployments", "create apps deployments  shop ");
        check("PUT", "/api/v1/namespaces/shop/pods/a/status", "update  pods status shop a");
        check("DELETE", "/api/v1/namespaces/shop/pods", "deletecollection  pods  shop ");
        check("DELETE", "/api/v1/namespaces/shop", "delete  namespaces  shop shop");
        check("PUT", "/api/v1/namespaces/shop/finalize", "update  namespaces finalize shop shop");
        check("DELETE", "/apis/a.io/v1/namespaces/shop/things/%2F", "deletecollection a.io things  shop ");
        check("GET", "/apis/a.io/v1/things//log", "get a.io things   log");
        check("GET", "/api/v1/namespaces", "list  namespaces   ");
        check("GET", "/apis/none/v1/things/a", "get none things   a");
    }
}
