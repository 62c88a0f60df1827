//! Derives the verb and the resource of an API request from its method and path, like `RequestInfo` in the upstream API
//! server. Also recognizes dry runs.

use http::Method;
use labkit_api::Verb;
use labkit_api::protobuf;
use labkit_api::resource_path::{self, ResourcePath};
use labkit_cluster::client::HttpRequest;
use labkit_notation::objects::RbacTarget;
use percent_encoding::percent_decode_str;
use serde_json::Value;

/// Kubernetes verbs for resources, as in RBAC rules.
pub const VERBS: &[&str] =
    &["get", "list", "watch", "create", "update", "patch", "delete", "deletecollection"];

/// HTTP methods that the trace records.
pub const METHODS: &[&str] = &["GET", "POST", "PUT", "PATCH", "DELETE"];

/// The verb and the resource of an API request, as authorization sees them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RequestInfo<'a> {
    pub verb: &'static str,
    pub path: &'a str,
    /// Empty for a path that is not a resource.
    pub plural: &'a str,
    pub group: &'a str,
    pub subresource: Option<&'a str>,
    pub namespace: &'a str,
    /// Empty for a request to a collection.
    pub name: &'a str,
}

impl<'a> RequestInfo<'a> {
    /// Parses a request such as `GET`, `/apis/apps/v1/namespaces/default/deployments/web?...`.
    pub fn of(method: &str, target: &'a str) -> RequestInfo<'a> {
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let segments: Vec<&str> = resource_path::segments(path).collect();
        let parsed = ResourcePath::parse(&segments);
        let is_watch = query.split('&').any(|flag| matches!(flag, "watch=true" | "watch=1"));
        // Other paths have no collections.
        let other_path = ResourcePath { name: path, ..ResourcePath::default() };
        let method_verb = parsed.as_ref().unwrap_or(&other_path).verb(method, is_watch);
        let ResourcePath { path_verb, group, namespace, resource, name, subresource, .. } =
            parsed.unwrap_or_default();
        let verb = if path_verb == Some("watch") { Verb::Watch } else { method_verb.unwrap_or(Verb::Get) };
        let subresource = Some(subresource).filter(|name| !name.is_empty());
        RequestInfo { verb: verb.as_str(), path, plural: resource, group, subresource, namespace, name }
    }

    /// Whether a permission for `target` covers this request. A permission for `pods` does not cover their
    /// subresources.
    pub fn matches(&self, target: RbacTarget<'_>) -> bool {
        match target {
            RbacTarget::Path(path) => match path.strip_suffix('*') {
                Some(beginning) => self.path.starts_with(beginning),
                None => self.path == path,
            },
            RbacTarget::Resource { plural, group, subresource } => {
                !self.plural.is_empty()
                    && (plural == "*" || plural == self.plural)
                    && group.is_none_or(|group| group == self.group)
                    && subresource == self.subresource
            }
        }
    }
}

/// Whether a User-Agent begins with the name of a client, in any letter case.
pub fn is_client(user_agent: &str, client: &str) -> bool {
    user_agent.get(..client.len()).is_some_and(|start| start.eq_ignore_ascii_case(client))
}

/// Whether a request only asks the server to validate a change. Deletions and evictions may say so in their body.
pub fn is_dry_run(request: &HttpRequest) -> bool {
    let (path, query) = request.target.split_once('?').unwrap_or((&*request.target, ""));
    let in_query = || {
        let mut names = query.split('&').filter_map(|pair| Some(pair.split_once('=')?.0));
        names.any(|name| percent_decode_str(name).eq(*b"dryRun"))
    };
    let in_body = |pointer: &str| {
        let body = request.delete_options.as_deref().and_then(parse_body);
        body.is_some_and(|body| body.pointer(pointer).is_some())
    };
    match request.method {
        Method::GET => false,
        Method::DELETE => in_query() || in_body("/dryRun/0"),
        _ => in_query() || (path.ends_with("/eviction") && in_body("/deleteOptions/dryRun/0")),
    }
}

/// Parses an object or a list in JSON, YAML or protobuf.
pub fn parse_body(body: &[u8]) -> Option<Value> {
    let value = if protobuf::is_envelope(body) {
        protobuf::decode(body).ok()
    } else {
        serde_json::from_slice(body).ok().or_else(|| serde_yaml::from_slice(body).ok())
    };
    value.filter(|value: &Value| value.is_object() || value.is_array())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(method: &str, target: &str, verb: &str, named: &str, place: (&str, &str)) {
        let request = RequestInfo::of(method, target);
        assert_eq!((request.verb, (request.namespace, request.name)), (verb, place), "{target}");
        assert!(request.matches(RbacTarget::of(named)), "{target} is not {named}");
        assert!(!request.matches(RbacTarget::of("secrets")), "{target}");
    }

    #[test]
    fn a_dry_run_is_recognized_in_the_query_and_in_the_body() {
        for (method, target, body, expected) in [
            ("POST", "/pods?fieldManager=kubectl&dryRun=All", "{}", true),
            ("PATCH", "/pods/web?dry%52un=All", "{}", true),
            ("DELETE", "/pods/web", r#"{"dryRun": ["All"]}"#, true),
            ("POST", "/pods/web/eviction", "deleteOptions: {dryRun: [All]}", true),
            ("DELETE", "/pods/web", r#"{"dryRun": []}"#, false),
            ("DELETE", "/pods?labelSelector=dryRun=All", "", false),
            ("POST", "/gadgets", r#"{"dryRun": ["All"]}"#, false),
            ("GET", "/pods?dryRun=All", "", false),
        ] {
            let request = http::Request::builder().method(method).uri(target).body(body.into()).unwrap();
            let sent = HttpRequest::of(&request, "bob");
            assert_eq!(is_dry_run(&sent), expected, "{method} {target} {body}");
        }
    }

    #[test]
    fn verbs_and_resources_are_derived_like_in_the_api_server() {
        let pods = "/api/v1/namespaces/shop/pods";
        check("GET", pods, "list", "pods", ("shop", ""));
        check("GET", &format!("{pods}?watch=true&resourceVersion=1"), "watch", "pods", ("shop", ""));
        check("GET", "/api/v1/watch/namespaces/shop/pods", "watch", "pods", ("shop", ""));
        check("GET", &format!("{pods}/web"), "get", "pods", ("shop", "web"));
        check("GET", &format!("{pods}/web/log?follow=true"), "get", "pods/log", ("shop", "web"));
        check("POST", &format!("{pods}/web/eviction"), "create", "pods/eviction", ("shop", "web"));
        check("DELETE", pods, "deletecollection", "pods", ("shop", ""));
        check("DELETE", "/api/v1/namespaces/shop", "delete", "namespaces", ("", "shop"));
        check("PUT", "/api/v1/namespaces/shop/finalize", "update", "namespaces/finalize", ("", "shop"));
        let web = "/apis/apps/v1/namespaces/default/deployments/web";
        check("PATCH", &format!("{web}/scale"), "patch", "deployments.apps/scale", ("default", "web"));
        check("PATCH", web, "patch", "deployments", ("default", "web"));
        check("GET", "/healthz", "get", "/healthz", ("", ""));
        check("GET", "/apis/apps/v1", "get", "/apis/*", ("", ""));
        assert!(!RequestInfo::of("GET", &format!("{pods}/web/log")).matches(RbacTarget::of("pods")));
        assert!(!RequestInfo::of("GET", "/version").matches(RbacTarget::of("*")));
    }
}
