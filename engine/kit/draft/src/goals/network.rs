//! Proposes who reaches whom.

use std::collections::BTreeSet;

use labkit_api::json::Json;
use labkit_lint::demands::Demands;
use labkit_lint::effect::workloads::{containers, is_behind, keeps_running, pod_of};
use labkit_lint::effect::{Effect, is_same, kubectl_name, title_of, written};
use labkit_text::text;
use serde_json::{Value, json};

use super::{Goal, Role, ingress};
use crate::bench::Bench;

/// Maximum number of workloads from which connections are tried.
const CLIENTS_MAX: usize = 6;

const DNS_PORT: u64 = 53;
/// A port that no policy is likely to open.
const SPARE_PORT: u64 = 8123;

/// The ids of the goals about network policies.
const BLOCKED: &str = "blocked";
const STILL_OPEN: &str = "still-open";
const STRANGER: &str = "stranger-blocked";

pub(super) fn propose(bench: &Bench, effect: &Effect, demands: &Demands) -> Vec<Goal> {
    let objects = Vec::from_iter(effect.after.iter().filter_map(written));
    let has_policy = effect.changes.iter().any(|change| change.kind() == "NetworkPolicy");
    let is_given = |object: &Value| effect.before.iter().any(|earlier| is_same(earlier, object));
    let mut goals = if has_policy { between_pods(&objects, effect, demands) } else { Vec::new() };
    if has_policy {
        let servers = objects.iter().filter(|object| keeps_running(object)).take(CLIENTS_MAX);
        goals.extend(servers.filter_map(|server| from_stranger(bench, server, effect)));
    }
    let services = objects.iter().filter(|object| object["kind"] == "Service");
    for service in services.filter(|service| !ingress::is_free_link(service, effect, demands)) {
        let (backends, others): (Vec<&Value>, Vec<&Value>) = objects
            .iter()
            .filter(|object| keeps_running(object))
            .partition(|workload| is_behind(workload, service));
        let others = Vec::from_iter(others.into_iter().take(CLIENTS_MAX));
        for port in service["spec"]["ports"].items().iter().filter(|port| port["protocol"] == "TCP") {
            let is_unsaid = !is_given(service) && !demands.give_port(&port["port"].to_string());
            // A headless Service needs no port.
            if is_unsaid && service["spec"]["clusterIP"] == "None" {
                continue;
            }
            let reach = |client: &Value| {
                let host = if client.namespace() == service.namespace() {
                    service.name().to_owned()
                } else {
                    format!("{}.{}", service.name(), service.namespace())
                };
                json!({"from": kubectl_name(client), "to": format!("{host}:{}", port["port"])})
            };
            let goal = |id: &str, client: &Value, reach: Value| {
                let goal = Goal { is_unsaid, ..Goal::new(id, json!({"reach": reach})) };
                goal.naming(client, effect).naming(service, effect)
            };
            // A client that the student has to create would make this goal depend on another one. A policy may keep the
            // pods behind a Service from reaching each other.
            let independent = others
                .iter()
                .filter(|client| is_given(client))
                .chain(backends.first().filter(|_| !has_policy));
            let id = format!("{}-{}-reachable", service.name(), port["port"]);
            goals.extend(independent.map(|client| goal(&id, client, reach(client))));
            for client in others.iter().filter(|_| has_policy) {
                let mut blocked = reach(client);
                blocked["blocked"] = json!(true);
                goals.push(goal(BLOCKED, client, blocked));
                goals.push(Goal { role: Role::Guard, ..goal(STILL_OPEN, client, reach(client)) });
            }
        }
    }
    goals
}

/// Tries the pods that no Service leads to, on their own ports and on those that the policies name.
fn between_pods(objects: &[Value], effect: &Effect, demands: &Demands) -> Vec<Goal> {
    let workloads = Vec::from_iter(objects.iter().filter(|object| keeps_running(object)).take(CLIENTS_MAX));
    let policies = Vec::from_iter(objects.iter().filter(|object| object["kind"] == "NetworkPolicy"));
    let rules = policies
        .iter()
        .flat_map(|policy| ["ingress", "egress"].map(|way| policy["spec"][way].items()))
        .flatten();
    let named = rules.flat_map(|rule| rule["ports"].items()).filter_map(|port| port["port"].as_u64());
    let named = BTreeSet::from_iter(named.filter(|port| demands.mention(&port.to_string())));
    let mut goals = Vec::new();
    let mut try_both = |client: &Value, mut reach: Value| {
        let open = Goal::new(STILL_OPEN, json!({"reach": reach})).naming(client, effect);
        goals.push(Goal { role: Role::Guard, ..open });
        reach["blocked"] = json!(true);
        goals.push(Goal::new(BLOCKED, json!({"reach": reach})).naming(client, effect));
    };
    for server in &workloads {
        if objects.iter().any(|object| object["kind"] == "Service" && is_behind(server, object)) {
            continue;
        }
        let containers = pod_of(server).map_or(&[][..], |pod| pod["spec"]["containers"].items());
        let declared = containers.iter().flat_map(|container| container["ports"].items());
        let mut ports = BTreeSet::from_iter(declared.filter_map(|port| port["containerPort"].as_u64()));
        ports.extend(&named);
        ports.extend((!named.is_empty() && demands.restrict()).then_some(SPARE_PORT));
        for client in workloads.iter().filter(|client| !is_same(client, server)) {
            for port in &ports {
                try_both(
                    client,
                    json!({"from": kubectl_name(client), "to": format!(":{port}"), "server": kubectl_name(server)}),
                );
            }
        }
    }
    if named.contains(&DNS_PORT) {
        for client in &workloads {
            try_both(
                client,
                json!({"from": kubectl_name(client), "to": format!("kube-dns.kube-system:{DNS_PORT}")}),
            );
        }
    }
    goals
}

/// A lab may have no pod that its policy keeps out, so a trial starts one.
fn from_stranger(bench: &Bench, server: &Value, effect: &Effect) -> Option<Goal> {
    let port = containers(server).find_map(|container| container["ports"][0]["containerPort"].as_u64())?;
    let namespace = server.namespace();
    let start = format!("run stranger -n {namespace} --image=busybox -- sleep 3600");
    let reach = json!({
        "from": format!("pod/stranger -n {namespace}"), "to": format!(":{port}"), "server": kubectl_name(server),
        "blocked": true,
    });
    let title = bench.title_of(&text!("Other pods cannot reach {object}", object = title_of(server)));
    let check = json!({"title": title, "when": [{"kubectl": start}, {"wait": "15s"}], "reach": reach});
    Some(Goal { role: Role::Guard, ..Goal::new(STRANGER, check) }.naming(server, effect))
}

/// The spare port only tells something about a client that can reach the server on another one.
fn without_needless_ports(mut connections: Vec<Goal>) -> Vec<Goal> {
    let ends = |goal: &Goal| {
        let reach = &goal.check["reach"];
        Some((reach["from"].to_string(), reach.get("server")?.to_string()))
    };
    let open = BTreeSet::from_iter(connections.iter().filter(|goal| goal.id == STILL_OPEN).filter_map(ends));
    let port = |goal: &Goal| goal.check["reach"]["to"].text().trim_start_matches(':').parse::<u64>().ok();
    connections.retain(|goal| {
        let is_spare = port(goal) == Some(SPARE_PORT);
        !is_spare || ends(goal).is_none_or(|ends| open.contains(&ends))
    });
    connections
}

/// Keeps one client for each port, and joins the connections that a policy blocks and those that it leaves open.
pub(super) fn condensed(bench: &Bench, holding: Vec<Goal>) -> Vec<Goal> {
    let (connections, mut others): (Vec<Goal>, Vec<Goal>) =
        holding.into_iter().partition(|goal| goal.check.get("reach").is_some());
    let connections = without_needless_ports(connections);
    let has_new_block = connections.iter().any(|goal| goal.id == BLOCKED && !goal.holds_at_start);
    others.extend(connections.iter().find(|goal| goal.id == STRANGER && !has_new_block).cloned());
    let mut kept: Vec<Goal> = Vec::new();
    for goal in connections
        .iter()
        .filter(|goal| ![BLOCKED, STILL_OPEN, STRANGER].contains(&goal.id.as_str()) && !goal.holds_at_start)
    {
        if kept.iter().all(|earlier| earlier.id != goal.id) {
            kept.push(goal.clone());
        }
    }
    let is_new = |goal: &&Goal| kept.iter().all(|earlier| earlier.check != goal.check);
    for (id, title) in [
        (BLOCKED, text!("The forbidden connections are blocked")),
        (STILL_OPEN, text!("The allowed connections work")),
    ] {
        let parts = Vec::from_iter(connections.iter().filter(|goal| goal.id == id).filter(is_new));
        let Some(&first) = parts.first() else { continue };
        let mut joined =
            Goal { holds_at_start: parts.iter().all(|goal| goal.holds_at_start), ..first.clone() };
        joined.role = if id == BLOCKED && has_new_block { Role::Outcome } else { Role::Guard };
        joined.names = parts.iter().flat_map(|goal| goal.names.clone()).collect();
        if parts.len() > 1 {
            let title = bench.title_of(&title);
            joined.check =
                json!({"title": title, "all": Vec::from_iter(parts.iter().map(|goal| &goal.check))});
            joined.facts = parts.iter().map(|goal| fact(&goal.check["reach"])).collect();
        }
        others.push(joined);
    }
    others.extend(kept);
    others
}

fn fact(reach: &Value) -> labkit_text::Text {
    let from = format!("`{}`", reach["from"].text());
    let to = format!("`{}{}`", reach["server"].text(), reach["to"].text());
    if reach["blocked"] == true {
        text!("connections from {from} to {to} are blocked")
    } else {
        text!("{from} can reach {to}")
    }
}
