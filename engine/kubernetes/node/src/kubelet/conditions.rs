//! The pod conditions that the kubelet owns. Pure. Counterpart: `pkg/kubelet/status/generate.go`.

use k8s_openapi::api::core::v1::{ContainerStatus, PodCondition, PodReadinessGate, PodSpec};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

use super::eviction_policy::is_disruption;
use super::plan::is_sidecar;
use super::pod_status::{Facts, has_started, is_initialized};
use super::times::whole_seconds;

/// Condition types that the kubelet owns, in upstream's order.
pub(crate) const OWNED: [&str; 7] = [
    "PodReadyToStartContainers",
    "Initialized",
    "Ready",
    "ContainersReady",
    "PodScheduled",
    "PodResizePending",
    "PodResizeInProgress",
];

/// Reason of the condition `DisruptionTarget` of an evicted pod.
pub(crate) const TERMINATION_BY_KUBELET: &str = "TerminationByKubelet";

/// A condition without its transition time: type, whether it is true, reason and message.
type ConditionValue = (&'static str, bool, Option<(&'static str, String)>);

pub(super) fn conditions(
    facts: &Facts,
    spec: &PodSpec,
    phase: &str,
    init: &[ContainerStatus],
    main: &[ContainerStatus],
) -> Vec<PodCondition> {
    let reported = facts.pod.status.iter().flat_map(|status| status.conditions.iter().flatten());
    let foreign: Vec<PodCondition> =
        reported.filter(|condition| !OWNED.contains(&condition.type_.as_str())).cloned().collect();
    let mut found: Vec<ConditionValue> = vec![
        ("PodReadyToStartContainers", facts.view.sandbox.is_some(), None),
        initialized(spec, phase, init, main),
        with_readiness_gates(spec, &foreign, ready("Ready", spec, phase, init, main)),
        ready("ContainersReady", spec, phase, init, main),
        ("PodScheduled", true, None),
    ];
    if let Some((_, message)) = facts.failure.filter(|(reason, message)| is_disruption(reason, message)) {
        found.push(("DisruptionTarget", true, Some((TERMINATION_BY_KUBELET, message.clone()))));
    }
    if let Some((reason, message)) = &facts.resize.pending {
        found.push(("PodResizePending", true, Some((reason, message.clone()))));
    }
    if facts.resize.is_in_progress {
        found.push(("PodResizeInProgress", true, facts.resize.error.clone().map(|error| ("Error", error))));
    }
    let is_own = |type_: &str| found.iter().any(|(own, ..)| *own == type_);
    let foreign: Vec<PodCondition> = foreign.into_iter().filter(|own| !is_own(&own.type_)).collect();
    foreign.into_iter().chain(found.into_iter().map(|found| with_transition_time(facts, found))).collect()
}

/// A pod stays initialized once one of its containers has started, even if a sidecar stops.
fn initialized(
    spec: &PodSpec,
    phase: &str,
    init: &[ContainerStatus],
    main: &[ContainerStatus],
) -> ConditionValue {
    if main.iter().any(has_started) {
        return ("Initialized", true, (phase == "Succeeded").then(|| ("PodCompleted", String::new())));
    }
    let incomplete = init.iter().filter(|status| !is_initialized(spec, status));
    let incomplete: Vec<&str> = incomplete.map(|status| status.name.as_str()).collect();
    let message = || format!("containers with incomplete status: [{}]", incomplete.join(" "));
    let why = (!incomplete.is_empty()).then(|| ("ContainersNotInitialized", message()));
    ("Initialized", incomplete.is_empty(), why)
}

/// Computes `Ready` or `ContainersReady`: true when all containers and sidecars are ready.
fn ready(
    condition: &'static str,
    spec: &PodSpec,
    phase: &str,
    init: &[ContainerStatus],
    main: &[ContainerStatus],
) -> ConditionValue {
    match phase {
        "Succeeded" => return (condition, false, Some(("PodCompleted", String::new()))),
        "Failed" => return (condition, false, Some(("PodFailed", String::new()))),
        _ => {}
    }
    let is_ready = |name: &str| init.iter().chain(main).any(|status| status.name == name && status.ready);
    let sidecars = spec.init_containers.iter().flatten().filter(|own| is_sidecar(own));
    let unready: Vec<&str> = sidecars
        .chain(&spec.containers)
        .map(|container| container.name.as_str())
        .filter(|name| !is_ready(name))
        .collect();
    let message = || format!("containers with unready status: [{}]", unready.join(" "));
    let why = (!unready.is_empty()).then(|| ("ContainersNotReady", message()));
    (condition, unready.is_empty(), why)
}

/// A pod with ready containers is ready only if the conditions of its readiness gates are true, too.
fn with_readiness_gates(
    spec: &PodSpec,
    conditions: &[PodCondition],
    (condition, is_ready, why): ConditionValue,
) -> ConditionValue {
    let unmet = |gate: &PodReadinessGate| {
        let type_ = &gate.condition_type;
        match conditions.iter().find(|condition| condition.type_ == *type_) {
            None => Some(format!("corresponding condition of pod readiness gate {type_:?} does not exist.")),
            Some(condition) if condition.status == "True" => None,
            Some(condition) => Some(format!(
                "the status of pod readiness gate {type_:?} is not \"True\", but {}",
                condition.status
            )),
        }
    };
    let unmet: Vec<String> = spec.readiness_gates.iter().flatten().filter_map(unmet).collect();
    if !is_ready || unmet.is_empty() {
        return (condition, is_ready, why);
    }
    (condition, false, Some(("ReadinessGatesNotReady", unmet.join(", "))))
}

/// Adds the transition time, which changes only with the condition's status.
fn with_transition_time(facts: &Facts, (type_, holds, why): ConditionValue) -> PodCondition {
    let status = status_of(holds);
    let of = |status: Option<&k8s_openapi::api::core::v1::PodStatus>| -> Option<Time> {
        let conditions = status?.conditions.as_ref()?;
        let old = conditions
            .iter()
            .find(|condition| condition.type_ == type_ && condition.status == status_of(holds))?;
        old.last_transition_time.clone()
    };
    let since = of(facts.before).or_else(|| of(facts.pod.status.as_ref()));
    let (reason, message) = why.unzip();
    PodCondition {
        type_: type_.to_owned(),
        status: status.to_owned(),
        reason: reason.map(str::to_owned),
        message: message.filter(|message| !message.is_empty()),
        last_transition_time: Some(since.unwrap_or_else(|| whole_seconds(facts.now))),
        last_probe_time: None,
        observed_generation: facts.pod.metadata.generation,
    }
}

fn status_of(holds: bool) -> &'static str {
    if holds { "True" } else { "False" }
}
