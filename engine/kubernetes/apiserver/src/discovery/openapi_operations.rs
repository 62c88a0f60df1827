//! Operations of a kind, for OpenAPI v2 and v3. Counterpart: `registerResourceHandlers`, `GetOperationIDAndTags`.

use labkit_api::{GroupVersionKind, Verb};
use labkit_kinds::kind::{Kind, Subresource};

use super::openapi_v3::path_of;

/// An HTTP method on a path.
#[derive(Debug)]
pub(crate) struct Operation {
    /// Path template, such as `/apis/apps/v1/namespaces/{namespace}/deployments/{name}`.
    pub path: String,
    pub method: &'static str,
    /// Operation ID, such as `patchAppsV1NamespacedDeployment`.
    pub id: String,
    /// `x-kubernetes-action`, which clients use to find an operation.
    pub action: &'static str,
    pub gvk: GroupVersionKind,
    pub body: Body,
    pub response: ResponseBody,
    /// Names of query parameters, described in [`OPTIONS`].
    pub options: &'static [&'static str],
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Body {
    None,
    Object,
    DeleteOptions,
    /// The media types of supported patches.
    Patch(&'static [&'static str]),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ResponseBody {
    Object,
    List,
    Status,
    /// An event of a watch.
    Event,
    Text,
}

/// Media types of patches. Custom kinds do not support the last one, because their schemas have no merge keys.
const PATCHES: &[&str] = &[
    "application/json-patch+json",
    "application/merge-patch+json",
    "application/apply-patch+yaml",
    "application/strategic-merge-patch+json",
];

/// Query parameters with their types and descriptions.
pub(crate) const OPTIONS: &[(&str, &str, &str)] = &[
    ("allowWatchBookmarks", "boolean", "Whether a watch may send events that carry only a resourceVersion."),
    ("continue", "string", "Where the part of the list begins, as the metadata of the part before says."),
    ("dryRun", "string", "All: the request is validated, and nothing is stored."),
    ("fieldManager", "string", "The name under which the changes are recorded."),
    ("fieldSelector", "string", "Restricts the list of returned objects by their fields."),
    ("fieldValidation", "string", "What unknown and repeated fields lead to: Ignore, Warn or Strict."),
    ("force", "boolean", "Whether an apply takes fields over from other managers."),
    ("gracePeriodSeconds", "integer", "How long the object has to end. 0 deletes it at once."),
    ("labelSelector", "string", "Restricts the list of returned objects by their labels."),
    ("limit", "integer", "How many objects one answer has at most."),
    ("orphanDependents", "boolean", "Deprecated: use propagationPolicy."),
    ("propagationPolicy", "string", "What becomes of dependents: Orphan, Background or Foreground."),
    ("resourceVersion", "string", "How recent the answer has to be."),
    ("resourceVersionMatch", "string", "How resourceVersion is meant: Exact or NotOlderThan."),
    ("sendInitialEvents", "boolean", "Whether a watch begins with the objects that are there."),
    ("timeoutSeconds", "integer", "How long the list or watch may take."),
    ("watch", "boolean", "Watch for changes to the described resources instead of listing them."),
];

const WRITE: &[&str] = &["dryRun", "fieldManager", "fieldValidation"];
const PATCH: &[&str] = &["dryRun", "fieldManager", "fieldValidation", "force"];
const DELETE: &[&str] = &["dryRun", "gracePeriodSeconds", "orphanDependents", "propagationPolicy"];
const LIST: &[&str] = &[
    "allowWatchBookmarks",
    "continue",
    "fieldSelector",
    "labelSelector",
    "limit",
    "resourceVersion",
    "resourceVersionMatch",
    "sendInitialEvents",
    "timeoutSeconds",
    "watch",
];

/// Returns all operations of a kind.
pub(crate) fn operations_of(kind: &Kind) -> Vec<Operation> {
    let root = format!("/{}", path_of(kind.group, kind.version));
    let (plural, verbs) = (kind.plural, kind.verbs());
    let namespace = if kind.is_namespaced() { "/namespaces/{namespace}" } else { "" };
    let collection = format!("{root}{namespace}/{plural}");
    let object = format!("{collection}/{{name}}");
    let mut operations = Vec::new();
    let has = |verb: &Verb| verbs.contains(verb);
    let everywhere = OperationScope { namespaced: false, suffix: "ForAllNamespaces" };
    if kind.is_namespaced() && has(&Verb::List) {
        operations.push(operation(kind, format!("{root}/{plural}"), Verb::List, &everywhere));
    }
    for verb in [Verb::List, Verb::Create, Verb::DeleteCollection].iter().filter(|verb| has(verb)) {
        operations.push(operation(kind, collection.clone(), *verb, &OperationScope::of(kind)));
    }
    for verb in [Verb::Get, Verb::Update, Verb::Patch, Verb::Delete].iter().filter(|verb| has(verb)) {
        operations.push(operation(kind, object.clone(), *verb, &OperationScope::of(kind)));
    }
    for subresource in kind.subresources {
        let path = format!("{object}/{}", subresource.name());
        if *subresource == Subresource::Proxy {
            operations.extend(proxy_operations(kind, &path));
            continue;
        }
        operations.extend(
            subresource
                .verbs()
                .iter()
                .map(|verb| subresource_operation(kind, *subresource, path.clone(), *verb)),
        );
    }
    // The deprecated paths `/watch/...` do not exist for custom kinds.
    if has(&Verb::Watch) && kind.custom.is_none() {
        let watched = |path: String, suffix: &'static str, site: OperationScope| {
            let action = if suffix.is_empty() { "watch" } else { "watchlist" };
            let id = site.id(kind, "watch", suffix);
            Operation {
                path,
                method: "get",
                id,
                action,
                gvk: kind.gvk(),
                body: Body::None,
                response: ResponseBody::Event,
                options: LIST,
            }
        };
        if kind.is_namespaced() {
            operations.push(watched(format!("{root}/watch/{plural}"), "ListForAllNamespaces", everywhere));
        }
        let collection = format!("{root}/watch{namespace}/{plural}");
        operations.push(watched(format!("{collection}/{{name}}"), "", OperationScope::of(kind)));
        operations.push(watched(collection, "List", OperationScope::of(kind)));
    }
    operations
}

/// Parts of an operation ID that depend on the path.
struct OperationScope {
    namespaced: bool,
    suffix: &'static str,
}

impl OperationScope {
    fn of(kind: &Kind) -> OperationScope {
        OperationScope { namespaced: kind.is_namespaced(), suffix: "" }
    }

    /// Returns a unique operation ID, such as `readAppsV1NamespacedDeploymentStatus`.
    fn id(&self, kind: &Kind, verb: &str, suffix: &str) -> String {
        let group = match kind.group {
            "" => "core",
            group if kind.custom.is_none() => group.trim_end_matches(".k8s.io"),
            group => group,
        };
        let group: String = group.split('.').map(capitalized).collect();
        let namespaced = if self.namespaced { "Namespaced" } else { "" };
        let (verb, infix) = verb.split_once(' ').unwrap_or((verb, ""));
        format!("{verb}{group}{}{infix}{namespaced}{}{suffix}", capitalized(kind.version), kind.kind)
    }
}

fn capitalized(word: &str) -> String {
    let mut letters = word.chars();
    letters.next().map(|first| first.to_ascii_uppercase()).into_iter().chain(letters).collect()
}

fn operation(kind: &Kind, path: String, verb: Verb, site: &OperationScope) -> Operation {
    let patches = || Body::Patch(if kind.custom.is_some() { &PATCHES[..3] } else { PATCHES });
    let (method, name, action, body, response, options): (_, _, _, _, _, &[_]) = match verb {
        Verb::Get => ("get", "read", "get", Body::None, ResponseBody::Object, &[]),
        Verb::List | Verb::Watch => ("get", "list", "list", Body::None, ResponseBody::List, LIST),
        Verb::Create => ("post", "create", "post", Body::Object, ResponseBody::Object, WRITE),
        Verb::Update => ("put", "replace", "put", Body::Object, ResponseBody::Object, WRITE),
        Verb::Patch => ("patch", "patch", "patch", patches(), ResponseBody::Object, PATCH),
        Verb::Delete => ("delete", "delete", "delete", Body::DeleteOptions, ResponseBody::Status, DELETE),
        Verb::DeleteCollection => (
            "delete",
            "delete Collection",
            "deletecollection",
            Body::DeleteOptions,
            ResponseBody::Status,
            LIST,
        ),
    };
    let id = site.id(kind, name, site.suffix);
    Operation { path, method, id, action, gvk: kind.gvk(), body, response, options }
}

/// Returns an operation on a subresource.
fn subresource_operation(kind: &Kind, subresource: Subresource, path: String, verb: Verb) -> Operation {
    let suffix = capitalized(subresource.name());
    let whole = operation(kind, path, verb, &OperationScope::of(kind));
    let connects = matches!(subresource, Subresource::Exec | Subresource::Attach | Subresource::PortForward);
    if connects {
        let name = format!("connect {}", capitalized(whole.method));
        let id = OperationScope::of(kind).id(kind, &name, &suffix);
        let gvk = subresource.gvk(kind);
        return Operation {
            id,
            gvk,
            action: "connect",
            body: Body::None,
            response: ResponseBody::Text,
            options: &[],
            ..whole
        };
    }
    let response = if subresource == Subresource::Log { ResponseBody::Text } else { whole.response };
    Operation { id: format!("{}{suffix}", whole.id), gvk: subresource.gvk(kind), response, ..whole }
}

/// Returns the operations of the subresource `proxy`, whose methods are not those of its verbs.
fn proxy_operations(kind: &Kind, path: &str) -> Vec<Operation> {
    let mut operations = Vec::new();
    for (path, suffix) in [(path.to_owned(), "Proxy"), (format!("{path}/{{path}}"), "ProxyWithPath")] {
        for method in ["delete", "get", "head", "options", "patch", "post", "put"] {
            let name = format!("connect {}", capitalized(method));
            operations.push(Operation {
                path: path.clone(),
                method,
                id: OperationScope::of(kind).id(kind, &name, suffix),
                action: "connect",
                gvk: Subresource::Proxy.gvk(kind),
                body: Body::None,
                response: ResponseBody::Text,
                options: &[],
            });
        }
    }
    operations
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use labkit_kinds::groups::KINDS;

    #[test]
    fn operation_ids_match_upstream() {
        let all: Vec<Operation> = KINDS.iter().flat_map(|kind| operations_of(kind)).collect();
        let ids: BTreeSet<&str> = all.iter().map(|operation| operation.id.as_str()).collect();
        assert_eq!(ids.len(), all.len(), "no id occurs twice");
        for option in all.iter().flat_map(|operation| operation.options) {
            assert!(OPTIONS.iter().any(|(name, ..)| name == option), "{option}");
        }
        for id in [
            "listCoreV1PodForAllNamespaces",
            "deleteCoreV1CollectionNamespacedPod",
            "connectCoreV1PostNamespacedPodExec",
            "readCoreV1NamespacedPodLog",
            "connectCoreV1OptionsNamespacedServiceProxyWithPath",
            "replaceCoreV1NamespacedPodEphemeralcontainers",
            "createCoreV1NamespacedPodEviction",
            "watchAppsV1DeploymentListForAllNamespaces",
            "watchAppsV1NamespacedDeploymentList",
            "patchAppsV1NamespacedDeploymentScale",
            "readCoreV1ComponentStatus",
            "createAuthorizationV1SubjectAccessReview",
            "listRbacAuthorizationV1ClusterRole",
        ] {
            assert!(ids.contains(id), "{id}");
        }
    }
}
