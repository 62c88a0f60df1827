//! Proposes which pods a Service selects, and where the requests to a Service or an Ingress arrive.

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::networking::v1::{Ingress, IngressBackend};
use labkit_text::text;
use serde::Deserialize;
use serde_json::json;

use super::Goal;
use crate::objects::{Object, find};

const CONTROLLER: &str = "deployment/ingress-nginx-controller -n ingress-nginx";
const ENTRANCE: &str = "http://ingress-nginx-controller.ingress-nginx";

/// A way from the outside to a Service.
struct Route {
    host: Option<String>,
    path: String,
    service: String,
    /// The JSON pointers of the route's values in its Ingress.
    pointers: Vec<String>,
}

pub(super) fn propose(objects: &[Object]) -> Vec<Goal> {
    let mut goals = Vec::new();
    for object in objects {
        match object.kind.as_str() {
            "Service" => {
                goals.extend(selected_pods(object, objects));
                goals.extend(open_ports(object, objects));
            }
            "Ingress" => {
                goals.extend(routes(object).iter().filter_map(|route| arrives(object, route, objects)))
            }
            _ => {}
        }
    }
    goals
}

/// Whether an object is an Ingress with a route to a Service.
pub(crate) fn routes_to(ingress: &Object, service: &Object) -> bool {
    ingress.kind == "Ingress"
        && service.kind == "Service"
        && ingress.namespace == service.namespace
        && routes(ingress).iter().any(|route| route.service == service.name)
}

/// If the lab has other pods beside those of the Service, the Service must leave them out.
fn selected_pods(service: &Object, objects: &[Object]) -> Vec<Goal> {
    let neighbours =
        objects.iter().filter(|object| object.keeps_running() && object.namespace == service.namespace);
    let (selected, others): (Vec<&Object>, Vec<&Object>) =
        neighbours.partition(|workload| service.selects(workload));
    let titles: Vec<String> = selected.iter().map(|workload| workload.title()).collect();
    let title =
        text!("{object} selects {workloads}", object = service.title(), workloads = titles.join(", "));
    let goal = |workload: &&Object| {
        let mut pods = json!({"of": service.reference(), "ownedBy": workload.reference()});
        if selected.len() > 1 || others.is_empty() {
            pods["count"] = json!({"atLeast": 1});
        }
        Goal::new(service, "selects", title.clone(), json!({"pods": pods}))
    };
    selected.iter().map(goal).collect()
}

/// The Service's own pods are the client, so that the goal depends on no other workload.
fn open_ports(service: &Object, objects: &[Object]) -> Option<Goal> {
    let client = objects.iter().find(|workload| workload.keeps_running() && service.selects(workload))?;
    let ports = service.typed::<Service>()?.spec?.ports?;
    let title = text!("{object} answers on its ports", object = service.title());
    let reach = json!({"reach": {"from": client.reference(), "to": service.reference()}});
    let mut goal = Goal::new(service, "answers", title, reach);
    for index in 0..ports.len() {
        goal = goal.replacing(service, format!("/spec/ports/{index}/targetPort"));
    }
    Some(goal)
}

fn arrives(ingress: &Object, route: &Route, objects: &[Object]) -> Option<Goal> {
    let service = find(objects, "Service", &ingress.namespace, &route.service)?;
    let workload = objects.iter().find(|workload| service.selects(workload))?;
    let mut reach = json!({"from": CONTROLLER, "to": format!("{ENTRANCE}{}", route.path)});
    if let Some(host) = &route.host {
        reach["host"] = host.replace('*', "any").into();
    }
    reach["server"] = workload.reference();
    let title = text!(
        "Requests through {object} arrive at {workload}",
        object = ingress.title(),
        workload = workload.title()
    );
    let goal = Goal::new(ingress, &format!("to-{}", workload.id), title, json!({"reach": reach}));
    let goal = goal.replacing(ingress, "/spec/ingressClassName");
    Some(route.pointers.iter().fold(goal, |goal, pointer| goal.replacing(ingress, pointer)))
}

fn routes(ingress: &Object) -> Vec<Route> {
    let Some(spec) = Ingress::deserialize(&ingress.stored).ok().and_then(|ingress| ingress.spec) else {
        return Vec::new();
    };
    let service_of = |backend: IngressBackend| backend.service.map(|service| service.name);
    let mut routes = Vec::new();
    for (rule_index, rule) in spec.rules.into_iter().flatten().enumerate() {
        let of_rule = format!("/spec/rules/{rule_index}");
        for (index, entry) in rule.http.into_iter().flat_map(|http| http.paths).enumerate() {
            let Some(service) = service_of(entry.backend) else { continue };
            let path = entry.path.unwrap_or_else(|| "/".to_owned());
            let pointers = vec![format!("{of_rule}/host"), format!("{of_rule}/http/paths/{index}")];
            routes.push(Route { host: rule.host.clone(), path, service, pointers });
        }
    }
    if let Some(service) = spec.default_backend.and_then(service_of) {
        let pointers = vec!["/spec/defaultBackend".to_owned()];
        routes.push(Route { host: None, path: "/".to_owned(), service, pointers });
    }
    routes
}
