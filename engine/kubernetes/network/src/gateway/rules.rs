//! Translates the rules of an HTTPRoute to routes of the router.

use std::cmp::Reverse;
use std::net::SocketAddrV4;

use labkit_api::Object;
use labkit_api::json::Json;
use serde_json::Value;

use super::conditions::Problem;
use super::{HTTP_ROUTE, grants};
use crate::router::{Backend, Condition, Filter, HeaderChanges, Host, NewPath, Pattern, Redirect, Route};
use crate::watched::{SERVICE, Watched, part, port_number};

pub(super) fn rules(route: &Object) -> &[Value] {
    part(route, "spec")["rules"].items()
}

/// Returns one route for each match of each rule.
pub(super) fn routes(route: &Object, host: &Host, watched: &Watched) -> Vec<Route> {
    let mut routes = Vec::new();
    for (index, rule) in rules(route).iter().enumerate() {
        let backend = |reference: &Value| Backend {
            service: grants::target(reference, route),
            weight: reference["weight"].as_i64().unwrap_or(1),
            endpoints: endpoints(route, reference, watched).ok(),
        };
        let backends: Vec<Backend> = rule["backendRefs"].items().iter().map(backend).collect();
        let filters: Vec<Filter> = rule["filters"].items().iter().filter_map(filter).flatten().collect();
        let matches = rule["matches"].items();
        for entry in if matches.is_empty() { &[Value::Null] } else { matches } {
            routes.push(Route {
                source: format!("{}, rule {index}", route.key()),
                host: host.clone(),
                path: pattern(&entry["path"]),
                conditions: conditions(entry),
                filters: filters.clone(),
                backends: backends.clone(),
            });
        }
    }
    routes
}

/// Sorts routes by the precedence that the Gateway API defines. Equal ones keep their order.
pub(super) fn sort(routes: &mut [Route]) {
    routes.sort_by_key(|route| {
        let path = match &route.path {
            Pattern::Exact(_) => (2, 0),
            Pattern::Regex(text) => (1, text.len()),
            Pattern::Prefix(text) | Pattern::Start(text) => (0, text.trim_end_matches('/').len()),
        };
        let count = |is_counted: fn(&&Condition) -> bool| route.conditions.iter().filter(is_counted).count();
        let methods = count(|condition| matches!(condition, Condition::Method(_)));
        let headers = count(|condition| matches!(condition, Condition::Header(..)));
        Reverse((route.host.rank(), path, methods, headers, route.conditions.len()))
    });
}

/// Returns the problem of the first backend that the route cannot use.
pub(super) fn unresolved(route: &Object, watched: &Watched) -> Option<Problem> {
    let mut references = rules(route).iter().flat_map(|rule| rule["backendRefs"].items());
    references.find_map(|reference| endpoints(route, reference, watched).err())
}

fn endpoints(route: &Object, reference: &Value, watched: &Watched) -> Result<Vec<SocketAddrV4>, Problem> {
    if !grants::refers_to(reference, SERVICE) {
        return Err(Problem::new(
            "InvalidKind",
            format!("The backend {} is not a Service", reference["name"].text()),
        ));
    }
    let service = grants::target(reference, route);
    grants::check((HTTP_ROUTE, route), (SERVICE, &service), watched)?;
    watched.endpoints(&service, &reference["port"]).ok_or_else(|| {
        let message = match watched.get(SERVICE, &service) {
            Some(_) => format!("The Service {service} has no port {}", reference["port"]),
            None => format!("The Service {service} does not exist"),
        };
        Problem::new("BackendNotFound", message)
    })
}

/// Reads the match of a path, a header or a query parameter.
pub(super) fn pattern(entry: &Value) -> Pattern {
    let value = entry["value"].as_str().unwrap_or("/").to_owned();
    match entry["type"].text() {
        "Exact" => Pattern::Exact(value),
        "RegularExpression" => Pattern::Regex(format!("^(?:{value})$")),
        _ => Pattern::Prefix(value),
    }
}

fn conditions(entry: &Value) -> Vec<Condition> {
    let named = |field: &str, condition: fn(String, Pattern) -> Condition| {
        entry[field].items().iter().map(move |item| condition(item["name"].text().to_owned(), pattern(item)))
    };
    let method = text(&entry["method"]).map(Condition::Method);
    method
        .into_iter()
        .chain(named("headers", Condition::Header))
        .chain(named("queryParams", Condition::Query))
        .collect()
}

/// Returns `None` for a type of filter that is not simulated.
pub(super) fn filter(filter: &Value) -> Option<Vec<Filter>> {
    Some(match filter["type"].text() {
        "RequestHeaderModifier" => {
            vec![Filter::RequestHeaders(header_changes(&filter["requestHeaderModifier"]))]
        }
        "ResponseHeaderModifier" => {
            vec![Filter::ResponseHeaders(header_changes(&filter["responseHeaderModifier"]))]
        }
        "RequestRedirect" => {
            let redirect = &filter["requestRedirect"];
            vec![Filter::Redirect(Redirect {
                status: redirect["statusCode"].as_u64().and_then(|code| code.try_into().ok()).unwrap_or(302),
                scheme: text(&redirect["scheme"]),
                host: text(&redirect["hostname"]),
                port: port_number(&redirect["port"]),
                path: new_path(&redirect["path"]),
            })]
        }
        "URLRewrite" => {
            let rewrite = &filter["urlRewrite"];
            let host = text(&rewrite["hostname"]).map(|host| {
                Filter::RequestHeaders(HeaderChanges {
                    set: vec![("host".to_owned(), host)],
                    ..Default::default()
                })
            });
            host.into_iter().chain(new_path(&rewrite["path"]).map(Filter::Path)).collect()
        }
        _ => return None,
    })
}

fn new_path(path: &Value) -> Option<NewPath> {
    text(&path["replaceFullPath"])
        .map(NewPath::Full)
        .or(text(&path["replacePrefixMatch"]).map(NewPath::Prefix))
}

fn header_changes(modifier: &Value) -> HeaderChanges {
    let pairs = |field: &str| {
        modifier[field]
            .items()
            .iter()
            .filter_map(|header| text(&header["name"]).zip(text(&header["value"])))
            .collect()
    };
    let remove = modifier["remove"].items().iter().filter_map(text).collect();
    HeaderChanges { set: pairs("set"), add: pairs("add"), remove }
}

fn text(value: &Value) -> Option<String> {
    value.as_str().map(str::to_owned)
}
