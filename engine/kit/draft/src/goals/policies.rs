//! Proposes the connections that network policies block, and those that they leave open.

use std::collections::BTreeSet;

use k8s_openapi::api::networking::v1::NetworkPolicyPort;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use labkit_api::selector::LabelSelector;
use labkit_objects::OrEmpty;
use labkit_objects::kinds::NetworkPolicy;
use labkit_text::text;
use serde_json::{Value, json};

use super::{Goal, SolvedTask};
use crate::DraftError;
use crate::objects::{Object, Origin};

/// Maximum number of workloads between which connections are tried.
const WORKLOADS_MAX: usize = 6;

const HTTP_PORT: i32 = 80;
/// A port that no policy is likely to open.
const SPARE_PORT: i32 = 8123;

const DNS_SERVER: &str = "kube-dns.kube-system:53";

/// The namespace of the second pod that a trial starts.
const ELSEWHERE: &str = "elsewhere";
const POD_START_TIME: &str = "15s";

#[derive(Clone, Copy)]
struct Connection<'a> {
    client: &'a Object,
    server: &'a Object,
    port: i32,
}

pub(super) fn propose(task: SolvedTask<'_>) -> Result<Vec<Goal>, DraftError> {
    let is_written = |object: &&Object| object.kind == "NetworkPolicy" && object.origin != Origin::Given;
    let policies: Vec<&Object> = task.objects.iter().filter(is_written).collect();
    let Some(first) = policies.first() else { return Ok(Vec::new()) };
    let workloads: Vec<&Object> =
        task.objects.iter().filter(|object| object.keeps_running()).take(WORKLOADS_MAX).collect();
    let open = |reach: Value| {
        Goal::new(first, "allows", text!("The allowed connections work"), json!({"reach": reach}))
            .into_guard()
    };
    let blocked = |reach: Value| {
        let title = text!("The forbidden connections are blocked");
        replacing_all(Goal::new(first, "blocks", title, as_blocked(reach)), &policies)
    };

    let connections = connections(&workloads, &policies);
    let mut goals: Vec<Goal> = connections.iter().map(|connection| open(connection.reach())).collect();
    let are_open = task.trial(&goals)?.run_solution().passed;
    for (connection, is_open) in connections.into_iter().zip(are_open) {
        // A connection that the solution leaves open should still be blocked on another port.
        let port = if is_open { SPARE_PORT } else { connection.port };
        goals.push(blocked(Connection { port, ..connection }.reach()));
    }
    for workload in workloads {
        if !policies.iter().any(|policy| applies_to(policy, workload)) {
            continue;
        }
        goals.push(open(json!({"from": workload.reference(), "to": DNS_SERVER})));
        let isolation = isolation(workload, first, &policies);
        goals.extend(isolation.into_iter().map(|goal| replacing_all(goal, &policies)));
    }
    Ok(goals)
}

impl Connection<'_> {
    fn reach(self) -> Value {
        reach(&self.client.reference(), &self.server.reference(), self.port)
    }
}

/// Returns the fields of a `reach` check from the pods of a client to a port of the pods of a server.
fn reach(client: &Value, server: &Value, port: i32) -> Value {
    json!({"from": client, "to": format!(":{port}"), "server": server})
}

/// Returns all connections between two different workloads.
fn connections<'a>(workloads: &[&'a Object], policies: &[&Object]) -> Vec<Connection<'a>> {
    let mut connections = Vec::new();
    for server in workloads {
        for port in ports_of(server, policies) {
            let clients = workloads.iter().filter(|client| client.id != server.id);
            connections.extend(clients.map(|client| Connection { client, server, port }));
        }
    }
    connections
}

/// Returns the ports on which a workload is tried: those that it declares, else those of the policies, else 80.
fn ports_of(server: &Object, policies: &[&Object]) -> BTreeSet<i32> {
    let declared = server.containers().iter().flat_map(|container| container.ports.iter().flatten());
    let mut ports: BTreeSet<i32> = declared.map(|port| port.container_port).collect();
    if ports.is_empty() {
        ports.extend(policies.iter().flat_map(|policy| numbered_ports(policy)));
    }
    if ports.is_empty() {
        ports.insert(HTTP_PORT);
    }
    ports
}

/// Returns the ports in the rules of a policy that are given as numbers.
fn numbered_ports(policy: &Object) -> Vec<i32> {
    let Some(spec) = policy.stored.typed::<NetworkPolicy>().map(NetworkPolicy::spec) else {
        return Vec::new();
    };
    let mut ports: Vec<&NetworkPolicyPort> = Vec::new();
    ports.extend(spec.ingress.or_empty().iter().flat_map(|rule| rule.ports.or_empty()));
    ports.extend(spec.egress.or_empty().iter().flat_map(|rule| rule.ports.or_empty()));
    let number = |port: &NetworkPolicyPort| match *port.port.as_ref()? {
        IntOrString::Int(number) => Some(number),
        IntOrString::String(_) => None,
    };
    ports.into_iter().filter_map(number).collect()
}

fn applies_to(policy: &Object, workload: &Object) -> bool {
    let selector = policy.stored.typed::<NetworkPolicy>().map(|policy| &policy.spec().pod_selector);
    policy.namespace == workload.namespace
        && LabelSelector::from_value(&json!(selector)).is_ok_and(|selector| workload.has_pods_for(&selector))
}

/// Proposes that a workload cannot exchange traffic with unknown pods. The lab may have none, so a trial starts one
/// beside the workload, and one in another namespace.
fn isolation(workload: &Object, subject: &Object, policies: &[&Object]) -> Vec<Goal> {
    let namespaces = [workload.namespace_in_checks(), ELSEWHERE.to_owned()];
    let mut when = vec![json!({"kubectl": format!("create namespace {ELSEWHERE}")})];
    let mut reaches = Vec::new();
    for namespace in namespaces {
        when.push(json!({"kubectl": format!("run stranger -n {namespace} --image=nginx")}));
        let stranger = Value::from(format!("pod/stranger -n {namespace}"));
        reaches.push(reach(&workload.reference(), &stranger, HTTP_PORT));
        if let Some(port) = ports_of(workload, policies).first() {
            reaches.push(reach(&stranger, &workload.reference(), *port));
        }
    }
    when.push(json!({"wait": POD_START_TIME}));
    let title = text!("{object} is isolated from other pods", object = workload.title());
    let goal = |reach: Value| Goal {
        when: when.clone(),
        subject: subject.id.clone(),
        ..Goal::new(workload, "isolated", title.clone(), as_blocked(reach))
    };
    reaches.into_iter().map(goal).collect()
}

fn as_blocked(mut reach: Value) -> Value {
    reach["blocked"] = json!(true);
    json!({"reach": reach})
}

/// Lets a goal stand for the specs of all policies, because many sets of rules describe the same traffic.
fn replacing_all(goal: Goal, policies: &[&Object]) -> Goal {
    policies.iter().fold(goal, |goal, policy| goal.replacing(policy, "/spec"))
}
