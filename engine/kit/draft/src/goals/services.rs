//! Proposes goals for Services and Ingresses: which pods a Service selects, and where requests arrive.

use labkit_checks::Route;
use labkit_objects::kinds::Service;
use labkit_text::text;
use serde_json::json;

use super::Goal;
use crate::objects::{Object, find};

/// The ingress controller, which also sends the requests of the checks, and its address.
const CONTROLLER: &str = "deployment/ingress-nginx-controller -n ingress-nginx";
const CONTROLLER_URL: &str = "http://ingress-nginx-controller.ingress-nginx";

pub(super) const INGRESS_CLASS: &str = "/spec/ingressClassName";

pub(super) fn propose(objects: &[Object]) -> Vec<Goal> {
    let mut goals = Vec::new();
    for object in objects {
        match object.kind.as_str() {
            "Service" => {
                goals.extend(selected_pods(object, objects));
                goals.extend(open_ports(object, objects));
            }
            "Ingress" => {
                let mut routes = Route::all_of(&object.stored.json);
                routes.retain(|route| find(objects, "Service", &object.namespace, &route.service).is_some());
                for route in &routes {
                    goals.extend(arrives(object, route, &routes, objects));
                }
            }
            _ => {}
        }
    }
    goals
}

/// Whether an object is an Ingress with a route to a Service.
pub(crate) fn routes_to(ingress: &Object, service: &Object) -> bool {
    service.kind == "Service"
        && ingress.namespace == service.namespace
        && Route::all_of(&ingress.stored.json).iter().any(|route| route.service == service.name)
}

/// The JSON pointers of the parts of a new object that lead to something that the solution lacks, such as the Service of an
/// earlier assignment. If the solution has nothing of that kind, these parts are all that a check can go by.
pub(super) fn dead_ends(object: &Object, objects: &[Object]) -> Vec<String> {
    let selects_nothing =
        object.stored.typed::<Service>().is_some_and(|service| service.spec().selector.is_some())
            && objects.iter().any(|other| other.pod_spec().is_some())
            && !objects.iter().any(|other| object.selects(other));
    if selects_nothing && object.has_free_values {
        return vec!["/spec".to_owned()];
    }
    if objects.iter().all(|other| other.kind != "Service") {
        return Vec::new();
    }
    let is_dead = |route: &Route| find(objects, "Service", &object.namespace, &route.service).is_none();
    Route::all_of(&object.stored.json).into_iter().filter(is_dead).flat_map(|route| route.pointers).collect()
}

/// Proposes that a Service selects the pods of its workloads. If the lab has other pods, it must leave them out.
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

/// Proposes that a Service answers on its ports. Its own pods are the client, so the goal needs no other workload.
fn open_ports(service: &Object, objects: &[Object]) -> Option<Goal> {
    let client = objects.iter().find(|workload| workload.keeps_running() && service.selects(workload))?;
    let ports = service.stored.typed::<Service>()?.spec().ports.as_ref()?;
    let title = text!("{object} answers on its ports", object = service.title());
    let reach = json!({"reach": {"from": client.reference(), "to": service.reference()}});
    let mut goal = Goal::new(service, "answers", title, reach);
    for index in 0..ports.len() {
        goal = goal.replacing(service, format!("/spec/ports/{index}/targetPort"));
    }
    Some(goal)
}

/// Proposes that the requests for one route of an Ingress reach the right workload. The host and the path are free,
/// unless the path is what tells the Services of the Ingress apart.
fn arrives(ingress: &Object, route: &Route, routes: &[Route], objects: &[Object]) -> Vec<Goal> {
    let service = find(objects, "Service", &ingress.namespace, &route.service);
    let Some(workload) = service.and_then(|service| objects.iter().find(|other| service.selects(other)))
    else {
        return Vec::new();
    };
    let url = format!("{CONTROLLER_URL}{}", route.path);
    let mut reach = json!({"from": CONTROLLER, "to": url, "server": workload.reference()});
    let mut exact = reach.clone();
    if let Some(host) = &route.host {
        exact["host"] = json!(host);
    }
    reach["through"] = format!("ingresses -n {}", workload.namespace_in_checks()).into();
    if routes.iter().all(|other| other.service == route.service || other.path == route.path) {
        reach["to"] = CONTROLLER_URL.into();
    }
    let aspect = format!("to-{}", workload.id);
    let workload = workload.title();
    let title = text!("Requests for the required host and path arrive at {workload}");
    let exact = Goal::new(ingress, &format!("{aspect}-at"), title, json!({"reach": exact}));
    let title = text!("Requests through {object} arrive at {workload}", object = ingress.title());
    let goal = Goal::new(ingress, &aspect, title, json!({"reach": reach}));
    let mut goal = goal.replacing(ingress, INGRESS_CLASS);
    for pointer in &route.pointers {
        goal = goal.replacing(ingress, pointer);
    }
    goal.or_exactly(exact, ingress.has_free_values)
}
