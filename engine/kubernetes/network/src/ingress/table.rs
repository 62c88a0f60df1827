//! Translates Ingresses to the table of the router, with the rules of ingress-nginx. Among equal rules, the first
//! Ingress wins.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

use labkit_api::json::Json;
use labkit_api::{Object, ObjectKey};
use labkit_gaps::Gap;
use serde_json::Value;

use crate::router::{
    Backend, Filter, Host, Identity, NewPath, Pattern, Redirect, Route, Server, Table, covers,
};
use crate::watched::{Watched, part};

const PREFIX: &str = "nginx.ingress.kubernetes.io/";
/// The annotations that have an effect. The API server's warnings about Ingresses have the same list.
const ANNOTATIONS: [&str; 4] = ["force-ssl-redirect", "rewrite-target", "ssl-redirect", "use-regex"];

/// Returns the table without any Ingress.
pub fn empty_table() -> Table {
    Table { servers: servers(&Host::Any, Vec::new(), Vec::new(), Identity::Placeholder).into() }
}

pub(super) fn table(ingresses: &[Arc<Object>], watched: &Watched) -> Table {
    let named = ingresses.iter().flat_map(|ingress| rules(ingress)).map(|rule| rule["host"].text());
    let hosts: BTreeSet<&str> = named.chain([""]).collect();
    Table { servers: hosts.into_iter().flat_map(|host| servers_of(host, ingresses, watched)).collect() }
}

fn servers(host: &Host, plain: Vec<Route>, secure: Vec<Route>, identity: Identity) -> [Server; 2] {
    [
        Server { port: 80, host: host.clone(), routes: plain, tls: None },
        Server { port: 443, host: host.clone(), routes: secure, tls: Some(identity) },
    ]
}

fn servers_of(host: &str, all: &[Arc<Object>], watched: &Watched) -> [Server; 2] {
    let is_for_host = |ingress: &&Object| rules(ingress).iter().any(|rule| rule["host"].text() == host);
    let ingresses: Vec<&Object> = all.iter().map(Arc::as_ref).filter(is_for_host).collect();
    // One Ingress with regular expressions turns all paths of its hosts into them.
    let has_regex = ingresses.iter().any(|ingress| uses_regex(ingress));
    let mut routes = Vec::new();
    for ingress in &ingresses {
        let of_host = rules(ingress).iter().filter(|rule| rule["host"].text() == host);
        for path in of_host.flat_map(|rule| rule["http"]["paths"].items()) {
            routes.extend(route(ingress, pattern(path, has_regex), &path["backend"], watched));
        }
    }
    routes.sort_by_key(|(_, route)| Reverse(rank(&route.path)));
    let without_rules = all.iter().map(Arc::as_ref).filter(|ingress| rules(ingress).is_empty());
    for ingress in ingresses.iter().copied().chain(without_rules) {
        let backend = &part(ingress, "spec")["defaultBackend"];
        routes.extend(route(ingress, Pattern::Start(String::new()), backend, watched));
    }
    let identity = ingresses.iter().find_map(|ingress| identity(ingress, host, watched));
    let plain =
        routes.iter().map(|(ingress, route)| without_tls(ingress, route, identity.is_some())).collect();
    let secure = routes.into_iter().map(|(_, route)| route).collect();
    servers(&Host::parse(host, Host::OneBelow), plain, secure, identity.unwrap_or(Identity::Placeholder))
}

fn rules(ingress: &Object) -> &[Value] {
    part(ingress, "spec")["rules"].items()
}

/// Returns the value of an annotation of ingress-nginx, such as `rewrite-target`.
fn annotation<'a>(ingress: &'a Object, name: &str) -> Option<&'a str> {
    let value = ingress.metadata.annotations.get(&format!("{PREFIX}{name}"))?;
    (!value.is_empty()).then_some(value.as_str())
}

/// Reads an annotation as Go reads a boolean.
fn switch(ingress: &Object, name: &str) -> Option<bool> {
    match annotation(ingress, name)? {
        "1" | "t" | "T" | "true" | "True" | "TRUE" => Some(true),
        "0" | "f" | "F" | "false" | "False" | "FALSE" => Some(false),
        _ => None,
    }
}

fn paths(ingress: &Object) -> impl Iterator<Item = &Value> {
    rules(ingress).iter().flat_map(|rule| rule["http"]["paths"].items())
}

/// Whether a backend gets another path than the client has asked for.
pub fn rewrites(ingress: &Object) -> bool {
    annotation(ingress, "rewrite-target")
        .is_some_and(|target| paths(ingress).any(|path| path["path"] != target))
}

/// Whether its paths are regular expressions, whatever their types.
pub fn uses_regex(ingress: &Object) -> bool {
    rewrites(ingress) || switch(ingress, "use-regex") == Some(true)
}

fn pattern(path: &Value, is_regex: bool) -> Pattern {
    let text = path["path"].as_str().unwrap_or("/").to_owned();
    match path["pathType"].text() {
        _ if is_regex => regex(&text),
        "Exact" => Pattern::Exact(text),
        "Prefix" => Pattern::Prefix(text),
        _ => Pattern::Start(text),
    }
}

fn regex(path: &str) -> Pattern {
    Pattern::Regex(format!("(?i)^{path}"))
}

/// An exact path ranks above all others, and a longer path above a shorter one.
fn rank(pattern: &Pattern) -> (bool, usize) {
    match pattern {
        Pattern::Exact(_) => (true, 0),
        Pattern::Prefix(path) | Pattern::Start(path) => (false, path.trim_end_matches('/').len()),
        Pattern::Regex(path) => (false, path.len()),
    }
}

/// Returns `None` if the backend is not a Service.
fn route<'a>(
    ingress: &'a Object,
    path: Pattern,
    backend: &Value,
    watched: &Watched,
) -> Option<(&'a Object, Route)> {
    let reference = backend.get("service")?;
    let service = ObjectKey::new(&ingress.metadata.namespace, reference["name"].text());
    let port = reference["port"].get("name").unwrap_or(&reference["port"]["number"]);
    let endpoints = Some(watched.endpoints(&service, port).unwrap_or_default());
    let target = annotation(ingress, "rewrite-target");
    let target = target.filter(|target| matches!(path, Pattern::Regex(_)) && path != regex(target));
    let route = Route {
        source: ingress.key().to_string(),
        host: Host::Any,
        path,
        conditions: Vec::new(),
        filters: Vec::from_iter(target.map(|target| Filter::Path(NewPath::Template(target.to_owned())))),
        backends: vec![Backend { service, weight: 1, endpoints }],
    };
    Some((ingress, route))
}

/// Returns the route for port 80, which redirects to HTTPS by default if its host has TLS.
fn without_tls(ingress: &Object, route: &Route, host_has_tls: bool) -> Route {
    let is_forced = switch(ingress, "force-ssl-redirect") == Some(true);
    if is_forced || (host_has_tls && switch(ingress, "ssl-redirect") != Some(false)) {
        let redirect = Redirect { status: 308, scheme: Some("https".to_owned()), ..Redirect::default() };
        return Route { filters: vec![Filter::Redirect(redirect)], ..route.clone() };
    }
    route.clone()
}

/// Returns `None` if the Ingress has no TLS. Without a valid certificate for the host, the placeholder takes its place.
fn identity(ingress: &Object, host: &str, watched: &Watched) -> Option<Identity> {
    let mut entries = Vec::from_iter(part(ingress, "spec")["tls"].items());
    if entries.is_empty() || host.is_empty() {
        return None;
    }
    entries.sort_by_key(|entry| !entry["hosts"].items().iter().any(|name| name == host));
    let found = entries.iter().find_map(|entry| {
        let secret = ObjectKey::new(&ingress.metadata.namespace, entry["secretName"].text());
        let certificates = watched.certificates(&secret).ok()?;
        covers(&certificates.names, host).then_some(certificates.pem)
    });
    Some(found.map_or(Identity::Placeholder, Identity::Certificates))
}

/// Returns the settings of an Ingress that ingress-nginx has and this controller lacks.
pub fn gaps(ingress: &Object) -> Vec<Gap> {
    let is_ignored = |name: &&String| {
        name.contains("ingress.kubernetes.io/")
            && !name.strip_prefix(PREFIX).is_some_and(|name| ANNOTATIONS.contains(&name))
    };
    let mut gaps = Vec::from_iter(ingress.metadata.annotations.keys().filter(is_ignored).map(Gap::no_effect));
    let target = annotation(ingress, "rewrite-target").unwrap_or_default();
    let has_variable = target.split('$').skip(1).any(|rest| !rest.starts_with(|c: char| c.is_ascii_digit()));
    if has_variable || target.contains("://") {
        gaps.push(Gap::feature(format!("rewrite-target: {target}")));
    }
    for path in paths(ingress).filter(|path| pattern(path, uses_regex(ingress)).is_unsupported()) {
        gaps.push(Gap::feature(format!("path: {}", path["path"].text())));
    }
    gaps
}
