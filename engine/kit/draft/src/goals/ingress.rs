//! Proposes where the requests through an Ingress arrive.

use labkit_api::json::Json;
use labkit_lint::demands::Demands;
use labkit_lint::effect::workloads::is_behind;
use labkit_lint::effect::{Effect, kubectl_name, title_of, written};
use labkit_text::text;
use serde_json::{Value, json};

use super::{Goal, is_named_in_text};
use crate::bench::Bench;

const CONTROLLER: &str = "deployment/ingress-nginx-controller -n ingress-nginx";
const ENTRANCE: &str = "http://ingress-nginx-controller.ingress-nginx";

/// A way from the outside to a Service.
struct Route<'a> {
    host: Option<&'a str>,
    path: &'a str,
    service: &'a Value,
}

pub(super) fn propose(bench: &Bench, effect: &Effect, demands: &Demands) -> Vec<Goal> {
    let objects = Vec::from_iter(effect.after.iter().filter_map(written));
    let goal = |Route { host, path, service }: Route<'_>| {
        let workload = objects.iter().find(|workload| is_behind(workload, service))?;
        let mut reach = json!({"from": CONTROLLER, "to": format!("{ENTRANCE}{path}")});
        if let Some(host) = host {
            reach["host"] = host.replace('*', "any").into();
        }
        reach["server"] = kubectl_name(workload).into();
        let address = format!("{}{path}", host.unwrap_or_default());
        let title = text!("Requests for {address} arrive at {workload}", workload = title_of(workload));
        let title = bench.title_of(&title);
        let id = format!("{}-routed-{path}", workload.name());
        let is_unsaid =
            host.is_some_and(|host| !demands.mention(host)) || (path != "/" && !demands.mention(path));
        Some(
            Goal { is_unsaid, ..Goal::new(&id, json!({"title": title, "reach": reach})) }
                .naming(workload, effect),
        )
    };
    routes(effect).into_iter().filter_map(goal).collect()
}

/// Whether a Service only connects an Ingress with its pods, so that a student can choose its name and its port.
pub(super) fn is_free_link(service: &Value, effect: &Effect, demands: &Demands) -> bool {
    let is_own = |route: &Route<'_>| labkit_lint::effect::is_same(route.service, service);
    !is_named_in_text(service, effect, demands) && routes(effect).iter().any(is_own)
}

fn routes(effect: &Effect) -> Vec<Route<'_>> {
    let mut routes = Vec::new();
    for ingress in effect.after.iter().filter(|object| object["kind"] == "Ingress") {
        let service_of = |backend: &Value| {
            effect.find("Service", ingress.namespace(), backend["service"].get("name")?.text())
        };
        for rule in ingress["spec"]["rules"].items() {
            for path in rule["http"]["paths"].items() {
                let host = rule["host"].as_str();
                let own_path = path["path"].as_str().unwrap_or("/");
                routes.extend(service_of(&path["backend"]).map(|service| Route {
                    host,
                    path: own_path,
                    service,
                }));
            }
        }
        let fallback = service_of(&ingress["spec"]["defaultBackend"]);
        routes.extend(fallback.map(|service| Route { host: None, path: "/", service }));
    }
    routes
}
