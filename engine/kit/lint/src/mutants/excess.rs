//! Mutants that do more than the solution: they turn on a setting that the text rules out, or one that keeps pods from
//! starting.

use labkit_api::json::Json;
use labkit_api::patch::merge_patch;
use serde_json::{Value, json};

use crate::demands::Demands;
use crate::effect::workloads::{is_pod_of, keeps_running, pod_pointer};
use crate::effect::{Change, Effect};

/// A setting that the solution leaves alone.
#[derive(Debug, Clone)]
pub struct Switch {
    /// A JSON pointer that leads through mappings only.
    pub pointer: String,
    pub value: Value,
}

impl Switch {
    pub fn name(&self) -> &str {
        self.pointer.rsplit('/').next().unwrap_or_default()
    }

    pub fn turned_on(&self, object: &Value) -> Value {
        let keys = self.pointer.rsplit('/').filter(|key| !key.is_empty());
        let mut object = object.clone();
        merge_patch(&mut object, &keys.fold(self.value.clone(), |inner, key| json!({key: inner})));
        object
    }
}

/// If a text speaks of a setting that its solution has nowhere, it rules that setting out.
pub fn switches(change: &Change, effect: &Effect, demands: &Demands) -> Vec<Switch> {
    let object = &change.after;
    let is_unused = |field: &str| {
        let mut parts = effect.changes.iter().flat_map(Change::parts);
        !parts.any(|part| part.key() == field)
    };
    let switch = |pointer: &str, value: Value, words: &[&str]| {
        let switch = Switch { pointer: pointer.to_owned(), value };
        let is_off = object.pointer(pointer).is_none_or(|stated| *stated == false);
        (is_off && demands.mention_any(words) && is_unused(switch.name())).then_some(switch)
    };
    let of_kind = match object["kind"].text() {
        "CronJob" if change.is_creation() => {
            switch("/spec/suspend", json!(true), &["every", "each", "마다", "매일"])
        }
        "PriorityClass" => switch("/globalDefault", json!(true), &["default", "no class", "기본"]),
        "NetworkPolicy" if is_unused("egress") && object["spec"].get("egress").is_none() => {
            switch("/spec/policyTypes", json!(["Ingress", "Egress"]), &["outgoing", "outbound", "나가는"])
        }
        _ => None,
    };
    let of_pod = pod_pointer(object).and_then(|pod| {
        switch(&format!("{pod}/spec/hostNetwork"), json!(true), &["hostNetwork", "host network"])
    });
    of_kind.into_iter().chain(of_pod).collect()
}

/// Returns a new or replaced workload whose pods fit no node, if those of the solution run.
pub(super) fn without_node(change: &Change, effect: &Effect) -> Option<Value> {
    let workload = &change.after;
    let runs = |pod: &Value| is_pod_of(pod, workload) && pod["status"]["phase"] == "Running";
    let has_new_pods = change.is_creation() || change.is_replaced;
    if !has_new_pods || !keeps_running(workload) || !effect.after.iter().any(runs) {
        return None;
    }
    let pointer = format!("{}/spec/nodeSelector/no-node-has-this", pod_pointer(workload)?);
    Some(Switch { pointer, value: json!("true") }.turned_on(workload))
}
