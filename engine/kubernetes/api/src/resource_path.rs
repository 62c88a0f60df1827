//! Splits the path of a request for a resource, without knowing which kinds exist. Routing, audit and the checks of
//! labs all read paths this way. Counterpart: `k8s.io/apiserver/pkg/endpoints/request/requestinfo.go`.

use std::borrow::Cow;

use crate::Verb;

/// `/apis/GROUP/VERSION/[PATH_VERB/][namespaces/NAMESPACE/]RESOURCE/NAME/SUBRESOURCE/REST`. Missing parts are empty.
#[derive(Debug, Default)]
pub struct ResourcePath<'a> {
    pub group: &'a str,
    pub version: &'a str,
    /// `watch` or `proxy`, in deprecated paths such as `/api/v1/watch/pods`.
    pub path_verb: Option<&'a str>,
    /// Empty in a request for a Namespace itself.
    pub namespace: &'a str,
    pub resource: &'a str,
    pub name: &'a str,
    pub subresource: &'a str,
    pub rest: Vec<&'a str>,
}

/// Decodes a path before it is split, so that a name cannot contain an encoded slash.
pub fn decode(path: &str) -> Cow<'_, str> {
    percent_encoding::percent_decode_str(path).decode_utf8_lossy()
}

pub fn segments(path: &str) -> impl Iterator<Item = &str> {
    path.split('/').filter(|segment| !segment.is_empty())
}

impl<'a> ResourcePath<'a> {
    /// Returns `None` for other paths, such as `/healthz` or `/apis/apps/v1`.
    pub fn parse(segments: &[&'a str]) -> Option<ResourcePath<'a>> {
        let (group, version, rest) = match segments {
            ["api", version, rest @ ..] => ("", *version, rest),
            ["apis", group, version, rest @ ..] => (*group, *version, rest),
            _ => return None,
        };
        let (path_verb, rest) = match rest {
            [verb @ ("watch" | "proxy"), rest @ ..] if !rest.is_empty() => (Some(*verb), rest),
            rest => (None, rest),
        };
        let (namespace, rest) = match rest {
            ["namespaces", _] | ["namespaces", _, "status" | "finalize", ..] => ("", rest),
            ["namespaces", namespace, rest @ ..] => (*namespace, rest),
            rest => ("", rest),
        };
        let resource = *rest.first()?;
        let [name, subresource] = [1, 2].map(|index| rest.get(index).copied().unwrap_or_default());
        let rest = rest.get(3..).unwrap_or_default().to_vec();
        Some(ResourcePath { group, version, path_verb, namespace, resource, name, subresource, rest })
    }

    /// Returns the verb that an HTTP method stands for on this path.
    pub fn verb(&self, method: &str, is_watch: bool) -> Option<Verb> {
        let is_collection = self.name.is_empty();
        Some(match method {
            "GET" | "HEAD" if is_collection && is_watch => Verb::Watch,
            "GET" | "HEAD" if is_collection => Verb::List,
            "GET" | "HEAD" => Verb::Get,
            "POST" => Verb::Create,
            "PUT" => Verb::Update,
            "PATCH" => Verb::Patch,
            "DELETE" if is_collection => Verb::DeleteCollection,
            "DELETE" => Verb::Delete,
            _ => return None,
        })
    }
}
