//! The requests about faults and components.

use std::time::Duration;

use labkit_cluster::Target;
use labkit_reports::report::FaultReport;
use labkit_screen::Failure;
use labkit_sim::ComponentState as State;
use labkit_steps::faults::FaultSpec;
use labkit_text::{Text, text};
use serde_json::Value;

use super::{LiveLab, targets};
use crate::protocol::replies::{AffectedTargets, ComponentState, ComponentView, FaultView};

/// The id of a student's fault is this prefix and a number.
const ID_PREFIX: &str = "fault-";

/// Injects a fault in the form of a lab file, with a generated id.
pub(super) async fn inject(live: &LiveLab, mut fault: Value) -> Result<AffectedTargets, Failure> {
    targets::find_in_fault(live.session.cluster(), &mut fault)?;
    let mut injected_count = live.faults_injected.lock().await;
    let id = format!("{ID_PREFIX}{}", *injected_count + 1);
    if let Some(fields) = fault.as_object_mut() {
        fields.insert("id".to_owned(), Value::from(id.clone()));
    }
    let spec: FaultSpec =
        serde_json::from_value(fault).map_err(|error| Failure::usage(text!("invalid fault: {error}")))?;
    live.session.fault(spec).await.map_err(|error| fault_failure(live, error))?;
    *injected_count += 1;
    let injected = faults(live).into_iter().find(|fault| fault.id == id);
    Ok(AffectedTargets { targets: injected.map(|fault| fault.target).into_iter().collect(), id: Some(id) })
}

/// Returns the highest number in the ids of the student's faults. It is not 0 if the session was restored.
pub(super) fn last_number(session: &crate::session::Session) -> u32 {
    let snapshot = session.snapshot_without_digest();
    let steps = snapshot.steps().into_iter().chain(snapshot.later_steps());
    let faults = steps.filter_map(|step| step.fault.as_ref());
    faults.filter_map(|fault| fault.id.strip_prefix(ID_PREFIX)?.parse().ok()).max().unwrap_or(0)
}

/// Heals the fault with this id or number, the faults of this component, or all faults.
pub(super) async fn heal(live: &LiveLab, wanted: Option<&str>) -> Result<AffectedTargets, Failure> {
    let Some(wanted) = wanted else { return heal_each(live, active(live), None).await };
    let is_wanted =
        |fault: &FaultView| fault.id == wanted || fault.id.strip_prefix(ID_PREFIX) == Some(wanted);
    if let Some(fault) = faults(live).into_iter().find(is_wanted) {
        let id = fault.id.clone();
        return heal_each(live, vec![fault], Some(id)).await;
    }
    heal_target(live, wanted).await
}

/// Heals the faults of a component or a node. If it has none but is stopped, starts it.
async fn heal_target(live: &LiveLab, wanted: &str) -> Result<AffectedTargets, Failure> {
    let cluster = live.session.cluster();
    // An unknown name is reported below, as an unknown fault.
    let names = targets::candidates(cluster, wanted).unwrap_or_default();
    let wanted_targets: Vec<Target> = names.iter().filter_map(|name| cluster.resolve(name).ok()).collect();
    let is_wanted = |name: &str| {
        let Ok(target) = cluster.resolve(name) else { return names.iter().any(|known| known == name) };
        let node = cluster.node_of(&target).map(Target::Node);
        wanted_targets.contains(&target) || node.is_some_and(|node| wanted_targets.contains(&node))
    };
    let mut affecting = active(live);
    // The target of a partition has the form `a | b, c`.
    affecting.retain(|fault| fault.target.split(['|', ',']).map(str::trim).any(is_wanted));
    if !affecting.is_empty() {
        return heal_each(live, affecting, None).await;
    }
    // A stopped component has no fault, but its user wants it back all the same.
    let mut stopped = components(live);
    stopped.retain(|component| {
        component.state == ComponentState::Down
            && wanted_targets.iter().any(|target| target.to_string() == component.target)
    });
    if let [only] = stopped.as_slice() {
        return start(live, &only.target).await;
    }
    if names.is_empty() {
        return Err(fault_failure(live, text!("there is no fault {id}", id = wanted)));
    }
    let advice = how_to_heal(live)
        .unwrap_or_else(|| text!("to start a component that is not running: labkit fault start {wanted}"));
    Err(Failure::usage(text!("there is no fault of {wanted} to heal")).next(advice))
}

async fn heal_each(
    live: &LiveLab,
    faults: Vec<FaultView>,
    id: Option<String>,
) -> Result<AffectedTargets, Failure> {
    let ids: Vec<&str> = faults.iter().map(|fault| fault.id.as_str()).collect();
    live.session.heal_all(&ids).await.map_err(|error| fault_failure(live, error))?;
    Ok(AffectedTargets { targets: faults.into_iter().map(|fault| fault.target).collect(), id })
}

/// Stops a component or a load.
pub(super) async fn stop(live: &LiveLab, name: &str) -> Result<AffectedTargets, Failure> {
    let target = if name.starts_with("load/") {
        name.to_owned()
    } else {
        targets::find(live.session.cluster(), name)?
    };
    match success_without_change(live, &target, Power::Off) {
        Some(affected) => Ok(affected),
        None => affected(live, live.session.stop(&target).await),
    }
}

/// Starts a component, or resumes it if it is paused.
pub(super) async fn start(live: &LiveLab, name: &str) -> Result<AffectedTargets, Failure> {
    let cluster = live.session.cluster();
    let target = targets::find(cluster, name)?;
    let resolved = cluster.resolve(&target).ok();
    let is_paused = cluster
        .components()
        .iter()
        .any(|component| component.state == State::Paused && Some(&component.target) == resolved.as_ref());
    let mut pauses = active(live);
    pauses.retain(|fault| fault.verb == "pause" && cluster.resolve(&fault.target).ok() == resolved);
    if is_paused && !pauses.is_empty() {
        return heal_each(live, pauses, None).await;
    }
    match success_without_change(live, &target, Power::On) {
        Some(affected) => Ok(affected),
        None => affected(live, live.session.start_component(&target).await),
    }
}

#[derive(PartialEq)]
enum Power {
    On,
    Off,
}

/// Returns a success for a component that already is in the wanted state, if the lab hides its faults. An error would
/// give them away, and `systemctl` succeeds, too.
fn success_without_change(live: &LiveLab, target: &str, wanted: Power) -> Option<AffectedTargets> {
    if !live.session.lab().hides_faults {
        return None;
    }
    let cluster = live.session.cluster();
    let target = cluster.resolve(target).ok()?;
    let is_up = cluster.components().iter().any(|info| info.target == target && info.state != State::Killed);
    let power = if is_up { Power::On } else { Power::Off };
    (power == wanted).then(|| AffectedTargets { id: None, targets: vec![target.to_string()] })
}

/// Converts the output of a step that has stopped or started a component to a reply.
fn affected(live: &LiveLab, outcome: Result<String, Text>) -> Result<AffectedTargets, Failure> {
    let printed = outcome.map_err(|error| fault_failure(live, error))?;
    // The session returns a text such as `stopped scheduler/0`.
    let target = printed.split_whitespace().last().unwrap_or_default().to_owned();
    Ok(AffectedTargets { id: None, targets: vec![target] })
}

fn fault_failure(live: &LiveLab, error: Text) -> Failure {
    let next =
        how_to_heal(live).unwrap_or_else(|| text!("to list the targets and active faults, run labkit fault"));
    Failure::usage(error).next(next)
}

/// Names the active faults, if there are any.
fn how_to_heal(live: &LiveLab) -> Option<Text> {
    let faults =
        active(live).into_iter().map(|fault| format!("{} ({} {})", fault.id, fault.verb, fault.target));
    let faults = faults.collect::<Vec<_>>().join(", ");
    (!faults.is_empty()).then(|| text!("active faults: {faults}. To heal one: labkit fault heal ID"))
}

fn active(live: &LiveLab) -> Vec<FaultView> {
    faults(live).into_iter().filter(|fault| fault.healed_at.is_none() && fault.error.is_none()).collect()
}

pub(super) fn components(live: &LiveLab) -> Vec<ComponentView> {
    let is_hidden = live.session.lab().hides_faults;
    let view = |info: labkit_cluster::ComponentInfo| ComponentView {
        target: info.target.to_string(),
        state: match info.state {
            _ if is_hidden => ComponentState::Hidden,
            State::Running => ComponentState::Running,
            State::Paused => ComponentState::Paused,
            State::Killed => ComponentState::Down,
        },
        role: if is_hidden { None } else { info.role.map(str::to_owned) },
    };
    live.session.cluster().components().into_iter().map(view).collect()
}

pub(super) fn faults(live: &LiveLab) -> Vec<FaultView> {
    let date = |at_ms: u64| live.clock().date_at(Duration::from_millis(at_ms)).strftime("%FT%TZ").to_string();
    let view = |fault: FaultReport| FaultView {
        at: date(fault.at_ms),
        healed_at: fault.healed_ms.map(date),
        id: fault.id,
        verb: fault.verb,
        target: fault.target,
        error: fault.error,
        localized_error: fault.localized_error,
    };
    live.session.faults().into_iter().map(view).collect()
}
