//! Routes a request: finds the kind, subresource and verb that its method and path refer to.

use http::Method;
use labkit_api::resource_path::{self, ResourcePath};
use labkit_api::{Status, StatusDetails, Verb};
use labkit_kinds::kind::{Kind, Subresource};

use super::query::Query;
use crate::extensions::served_kinds::ServedKinds;

/// A request for a resource.
#[derive(Debug)]
pub(crate) struct RequestInfo {
    pub verb: Verb,
    pub kind: &'static Kind,
    /// Empty for requests across all namespaces and for cluster-scoped kinds.
    pub namespace: String,
    /// Empty for requests to the collection.
    pub name: String,
    pub subresource: Option<Subresource>,
    /// What the subresource `proxy` forwards.
    pub forwarded: Option<ForwardedRequest>,
}

/// The part of a request that the subresource `proxy` forwards.
#[derive(Debug)]
pub(crate) struct ForwardedRequest {
    pub method: Method,
    /// The decoded path after `/proxy`; empty if there is not even a slash.
    pub path: String,
}

/// What the path refers to.
#[derive(Debug)]
pub(crate) enum RequestTarget {
    Resource(Box<RequestInfo>),
    /// A non-resource path, such as discovery or health, as segments.
    Path(Vec<String>),
}

/// Parses method and path. Paths in a served group and version must refer to a resource.
pub(crate) fn parse(
    method: &Method,
    path: &str,
    query: &Query,
    served: &ServedKinds,
) -> Result<RequestTarget, Status> {
    let decoded = resource_path::decode(path);
    let segments: Vec<&str> = resource_path::segments(&decoded).collect();
    let Some(path) = ResourcePath::parse(&segments).filter(|path| served.is_served(path.group, path.version))
    else {
        return Ok(RequestTarget::Path(segments.into_iter().map(str::to_owned).collect()));
    };
    if path.path_verb.is_some_and(|verb| verb != "watch" || method != Method::GET) {
        return Err(resource_not_found());
    }
    let ResourcePath { namespace, name, .. } = path;
    let kind = served.find(path.group, path.version, path.resource).ok_or_else(resource_not_found)?;
    let subresource = match path.subresource {
        "" => None,
        name => Some(kind.subresource(name).ok_or_else(resource_not_found)?),
    };
    let is_proxy = subresource == Some(Subresource::Proxy);
    let fits_scope =
        if kind.is_namespaced() { !namespace.is_empty() || name.is_empty() } else { namespace.is_empty() };
    if !fits_scope || !is_proxy && !path.rest.is_empty() {
        return Err(resource_not_found());
    }
    check_name(name)?;
    let verb = verb(kind, subresource, &path, method, query)?;
    // The collection of all namespaces is read-only.
    if kind.is_namespaced() && namespace.is_empty() && !matches!(verb, Verb::List | Verb::Watch) {
        return Err(not_allowed());
    }
    let forwarded = is_proxy.then(|| ForwardedRequest {
        method: method.clone(),
        path: clean_path(&path.rest, decoded.ends_with('/')),
    });
    let (namespace, name) = (namespace.to_owned(), name.to_owned());
    Ok(RequestTarget::Resource(Box::new(RequestInfo { verb, kind, namespace, name, subresource, forwarded })))
}

/// Joins the segments of a path. As in Go's `path.Join`, `..` removes the segment before it.
fn clean_path(segments: &[&str], ends_with_slash: bool) -> String {
    let mut path: Vec<&str> = Vec::new();
    for segment in segments {
        match *segment {
            "." => {}
            ".." => drop(path.pop()),
            segment => path.push(segment),
        }
    }
    let mut joined: String = path.iter().map(|segment| format!("/{segment}")).collect();
    if ends_with_slash {
        joined.push('/');
    }
    joined
}

/// Counterpart: `IsValidPathSegmentName`.
fn check_name(name: &str) -> Result<(), Status> {
    let why = match name {
        "." | ".." => format!("may not be '{name}'"),
        name if name.contains('%') => "may not contain '%'".to_owned(),
        _ => return Ok(()),
    };
    Err(Status::bad_request(format!("Name parameter invalid: {name:?}: {why}")))
}

/// Returns the verb of a request, if the kind or the subresource supports it.
fn verb(
    kind: &Kind,
    subresource: Option<Subresource>,
    path: &ResourcePath<'_>,
    method: &Method,
    query: &Query,
) -> Result<Verb, Status> {
    let supported = subresource.map_or_else(|| kind.verbs(), Subresource::verbs);
    if path.path_verb.is_some() {
        return supported.contains(&Verb::Watch).then_some(Verb::Watch).ok_or_else(resource_not_found);
    }
    let verb = match path.verb(method.as_str(), query.is_true("watch")) {
        Some(Verb::Create) if !path.name.is_empty() && subresource.is_none() => None,
        Some(Verb::Update | Verb::Patch) if path.name.is_empty() => None,
        // Authorization uses an empty verb instead.
        None if method == Method::OPTIONS && subresource == Some(Subresource::Proxy) => Some(Verb::Get),
        verb => verb,
    };
    verb.filter(|verb| supported.contains(verb)).ok_or_else(not_allowed)
}

/// Returns 404 for an unknown resource in a served group.
fn resource_not_found() -> Status {
    let mut status = Status::failure(404, "NotFound", "the server could not find the requested resource");
    status.details = Some(StatusDetails::default());
    status
}

fn not_allowed() -> Status {
    let message = "the server does not allow this method on the requested resource";
    let mut status = Status::failure(405, "MethodNotAllowed", message);
    status.details = Some(StatusDetails::default());
    status
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(method: &str, target: &str, expected: &str) {
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let method = Method::from_bytes(method.as_bytes()).unwrap();
        let found = match parse(&method, path, &Query::parse(Some(query)), &ServedKinds::built_in()) {
            Err(status) => status.code.to_string(),
            Ok(RequestTarget::Path(segments)) => format!("path {}", segments.join("/")),
            Ok(RequestTarget::Resource(info)) => {
                let subresource = info
                    .subresource
                    .map(|subresource| format!("/{}", subresource.name()))
                    .unwrap_or_default();
                format!(
                    "{} {}{subresource} {}/{}",
                    info.verb.as_str(),
                    info.kind.plural,
                    info.namespace,
                    info.name
                )
            }
        };
        assert_eq!(found, expected, "{method} {target}");
    }

    #[test]
    fn paths_become_verbs_on_resources() {
        check("GET", "/api/v1/pods", "list pods /");
        check("GET", "/api/v1/pods?watch=true", "watch pods /");
        check("GET", "/api/v1/namespaces/default/pods/a", "get pods default/a");
        check("GET", "/api/v1/namespaces/default", "get namespaces /default");
        check("PUT", "/api/v1/namespaces/default/finalize", "update namespaces/finalize /default");
        check("POST", "/apis/apps/v1/namespaces/default/deployments", "create deployments default/");
        check(
            "PATCH",
            "/apis/apps/v1/namespaces/default/deployments/a/scale",
            "patch deployments/scale default/a",
        );
        check("DELETE", "/api/v1/namespaces/default/pods", "deletecollection pods default/");
        check("POST", "/api/v1/namespaces/default/pods/a/binding", "create pods/binding default/a");
        check("GET", "/api/v1/watch/pods", "watch pods /");
        check("GET", "/api/v1/watch/namespaces/default/pods/a", "watch pods default/a");
        check("GET", "/api/v1/watch/namespaces/a", "watch namespaces /a");
    }

    #[test]
    fn a_proxy_forwards_the_rest_of_the_path() {
        let forwarded = |path: &str| {
            let path = format!("/api/v1/namespaces/default/pods/http:a:80/proxy{path}");
            match parse(&Method::OPTIONS, &path, &Query::default(), &ServedKinds::built_in()) {
                Ok(RequestTarget::Resource(info)) => info.forwarded.unwrap().path,
                other => panic!("{other:?}"),
            }
        };
        for (path, expected) in
            [("", ""), ("/", "/"), ("/a", "/a"), ("/a%20b//c/", "/a b/c/"), ("/../a/../b", "/b")]
        {
            assert_eq!(forwarded(path), expected, "{path}");
        }
    }

    #[test]
    fn other_paths_and_methods_are_refused() {
        check("GET", "/version", "path version");
        check("GET", "/api/v1", "path api/v1");
        check("GET", "/apis/extensions/v1beta1/deployments", "path apis/extensions/v1beta1/deployments");
        check("GET", "/api/v1/foos", "404");
        check("GET", "/api/v1/namespaces/default/pods/a/foo", "404");
        check("GET", "/api/v1/namespaces/default/nodes", "404");
        check("POST", "/api/v1/namespaces/default/pods/a", "405");
        for method in ["POST", "PUT", "PATCH", "DELETE"] {
            check(method, "/api/v1/pods", "405");
            check(method, "/apis/apps/v1/deployments?labelSelector=app", "405");
        }
        check("DELETE", "/api/v1/nodes", "deletecollection nodes /");
        check("GET", "/api/v1/watch", "404");
        check("GET", "/api/v1/proxy/nodes/a", "404");
        check("GET", "/api/v1/namespaces/a/status/b", "404");
        check("GET", "/api/v1/namespaces/a/namespaces/a", "404");
        check("POST", "/api/v1/watch/namespaces/default/pods", "404");
        check("GET", "/api/v1/watch/namespaces/default/pods/a/log", "404");
        check("GET", "/api/v1/namespaces/default/pods/a/binding", "405");
        check("GET", "/api/v1/namespaces/default/pods/%2e%2e", "400");
        check("GET", "/api/v1/namespaces/default/pods/a%2500", "400");
        check("GET", "/api/v1/namespaces/default/pods/..%2f..%2fsecrets%2fkube-system%2fa", "404");
        check("GET", "/api/v1/namespaces/default/pods/a%2fstatus", "get pods/status default/a");
    }
}
