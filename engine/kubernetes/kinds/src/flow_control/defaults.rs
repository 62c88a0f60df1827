//! The flow schemas and priority levels that every cluster has. Counterpart: `pkg/apis/flowcontrol/bootstrap`.

use serde_json::{Value, json};

use super::level::LevelSpec;
use super::schema::SchemaSpec;

/// The schema and the level for requests that are never limited.
pub const EXEMPT: &str = "exempt";
/// The schema and the level for requests that nothing else matches.
pub const CATCH_ALL: &str = "catch-all";

/// Names and specs.
pub type Defaults = Vec<(&'static str, Value)>;

/// Whether the object of this name has a fixed spec. The other defaults are only suggested.
pub fn is_mandatory(name: &str) -> bool {
    name == EXEMPT || name == CATCH_ALL
}

/// Whether a spec means the same as a default one. The shares of the exempt level are up to the administrator.
pub fn is_equivalent(default: &Value, spec: &Value) -> bool {
    match default["type"].as_str() {
        None => SchemaSpec::parse(default) == SchemaSpec::parse(spec),
        Some("Exempt") => LevelSpec::parse(spec).is_exempt,
        Some(_) => LevelSpec::parse(default) == LevelSpec::parse(spec),
    }
}

/// Whether a mandatory object of this name has another spec than the fixed one.
pub(crate) fn changes_mandatory(all: fn() -> Defaults, name: &str, spec: &Value) -> bool {
    is_mandatory(name) && all().iter().any(|(own, default)| *own == name && !is_equivalent(default, spec))
}

pub fn levels() -> Defaults {
    let limited = |shares: u32, lendable_percent: u32, response: Value| {
        json!({"type": "Limited", "limited": {
            "nominalConcurrencyShares": shares, "limitResponse": response, "lendablePercent": lendable_percent,
        }})
    };
    let queue = |queues: u32, hand_size: u32| json!({"type": "Queue", "queuing": {"queues": queues, "handSize": hand_size, "queueLengthLimit": 50}});
    vec![
        ("system", limited(30, 33, queue(64, 6))),
        ("node-high", limited(40, 25, queue(64, 6))),
        ("leader-election", limited(10, 0, queue(16, 4))),
        ("workload-high", limited(40, 50, queue(128, 6))),
        ("workload-low", limited(100, 90, queue(128, 6))),
        ("global-default", limited(20, 50, queue(128, 6))),
        (CATCH_ALL, limited(5, 0, json!({"type": "Reject"}))),
        (EXEMPT, json!({"type": "Exempt", "exempt": {"nominalConcurrencyShares": 0, "lendablePercent": 0}})),
    ]
}

pub fn schemas() -> Defaults {
    let user = |name: &str| json!({"kind": "User", "user": {"name": name}});
    let group = |name: &str| json!({"kind": "Group", "group": {"name": name}});
    let everybody = || vec![group("system:unauthenticated"), group("system:authenticated")];
    let nodes = || vec![group("system:nodes")];
    let (manager, scheduler) = (user("system:kube-controller-manager"), user("system:kube-scheduler"));
    let accounts =
        json!({"kind": "ServiceAccount", "serviceAccount": {"namespace": "kube-system", "name": "*"}});
    let leases = |verbs: &[&str]| resource_rule(verbs, "coordination.k8s.io", &["leases"], false);
    let probes = json!({
        "subjects": everybody(),
        "nonResourceRules": [{"verbs": ["get"], "nonResourceURLs": ["/healthz", "/readyz", "/livez"]}],
    });
    let elections = json!({"subjects": [manager, scheduler, accounts], "resourceRules": [leases(&["get", "create", "update"])]});
    let heartbeats = json!({
        "subjects": nodes(),
        "resourceRules": [resource_rule(&["*"], "", &["nodes", "nodes/status"], true), leases(&["*"])],
    });
    let (by_user, by_namespace) = (Some("ByUser"), Some("ByNamespace"));
    vec![
        (EXEMPT, schema(EXEMPT, 1, None, everything(vec![group("system:masters")]))),
        ("probes", schema(EXEMPT, 2, None, probes)),
        ("system-leader-election", schema("leader-election", 100, by_user, elections)),
        ("system-node-high", schema("node-high", 400, by_user, heartbeats)),
        ("system-nodes", schema("system", 500, by_user, everything(nodes()))),
        ("kube-controller-manager", schema("workload-high", 800, by_namespace, everything(vec![manager]))),
        ("kube-scheduler", schema("workload-high", 800, by_namespace, everything(vec![scheduler]))),
        (
            "kube-system-service-accounts",
            schema("workload-high", 900, by_namespace, everything(vec![accounts])),
        ),
        (
            "service-accounts",
            schema("workload-low", 9000, by_user, everything(vec![group("system:serviceaccounts")])),
        ),
        ("global-default", schema("global-default", 9900, by_user, everything(everybody()))),
        (CATCH_ALL, schema(CATCH_ALL, 10_000, by_user, everything(everybody()))),
    ]
}

fn schema(level: &str, precedence: u32, distinguisher: Option<&str>, rule: Value) -> Value {
    let mut spec = json!({"priorityLevelConfiguration": {"name": level}, "matchingPrecedence": precedence});
    if let Some(distinguisher) = distinguisher {
        spec["distinguisherMethod"] = json!({"type": distinguisher});
    }
    spec["rules"] = Value::Array(vec![rule]);
    spec
}

/// Returns a rule for all requests of these subjects.
fn everything(subjects: Vec<Value>) -> Value {
    json!({
        "subjects": subjects, "resourceRules": [resource_rule(&["*"], "*", &["*"], true)],
        "nonResourceRules": [{"verbs": ["*"], "nonResourceURLs": ["*"]}],
    })
}

/// Returns a rule for all namespaces.
fn resource_rule(verbs: &[&str], group: &str, resources: &[&str], has_cluster_scope: bool) -> Value {
    let mut rule = json!({"verbs": verbs, "apiGroups": [group], "resources": resources});
    if has_cluster_scope {
        rule["clusterScope"] = json!(true);
    }
    rule["namespaces"] = json!(["*"]);
    rule
}
