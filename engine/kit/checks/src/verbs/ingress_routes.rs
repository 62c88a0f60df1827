//! The routes of an Ingress, each with a request that matches it. `reach` tries them, and a draft writes goals for them.

use k8s_openapi::api::networking::v1::{Ingress, IngressBackend};
use serde::Deserialize;
use serde_json::Value;

/// A way from the outside to a Service.
#[derive(Debug)]
pub struct Route {
    /// The host and the path of a request. They have no wildcards.
    pub host: Option<String>,
    pub path: String,
    pub service: String,
    /// The JSON pointers of the route's values in its Ingress.
    pub pointers: Vec<String>,
}

impl Route {
    /// An object of another kind has no routes.
    pub fn all_of(ingress: &Value) -> Vec<Route> {
        let Some(spec) = Ingress::deserialize(ingress).ok().and_then(|ingress| ingress.spec) else {
            return Vec::new();
        };
        let service_of = |backend: IngressBackend| backend.service.map(|service| service.name);
        let mut routes = Vec::new();
        for (rule_index, rule) in spec.rules.into_iter().flatten().enumerate() {
            let host = rule.host.map(|host| host.replace('*', "any"));
            let of_rule = format!("/spec/rules/{rule_index}");
            for (index, entry) in rule.http.into_iter().flat_map(|http| http.paths).enumerate() {
                let Some(service) = service_of(entry.backend) else { continue };
                let path = request_path(entry.path.as_deref().unwrap_or("/")).to_owned();
                let pointers = vec![format!("{of_rule}/host"), format!("{of_rule}/http/paths/{index}")];
                routes.push(Route { host: host.clone(), path, service, pointers });
            }
        }
        if let Some(service) = spec.default_backend.and_then(service_of) {
            let pointers = vec!["/spec/defaultBackend".to_owned()];
            routes.push(Route { host: None, path: "/".to_owned(), service, pointers });
        }
        routes
    }
}

/// A path can be a regular expression. `/api(/|$)(.*)` matches `/api`, and `/shop/.*` matches `/shop/`.
fn request_path(path: &str) -> &str {
    match path.find(['(', '[', '*', '?', '+', '$']) {
        Some(end) => path[..end].trim_end_matches('.'),
        None => path,
    }
}
