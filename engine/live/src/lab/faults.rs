//! The requests about faults and components.

use std::time::Duration;

use labkit_lab::faults::FaultSpec;
use labkit_lab::{FaultReport, Text, text};
use labkit_sim::ComponentState as State;
use serde_json::Value;

use super::{LiveLab, targets};
use crate::failure::Failure;
use crate::protocol::replies::{AffectedTargets, ComponentState, ComponentView, FaultView};

/// Injects a fault in the form of a lab file, with a generated id.
pub(super) async fn inject(live: &LiveLab, mut fault: Value) -> Result<AffectedTargets, Failure> {
    if let Some(target) = targets::of_fault(&fault) {
        targets::check(live.session.cluster(), target)?;
    }
    targets::check_link(&fault)?;
    let mut injected = live.faults_injected.lock().await;
    let id = format!("fault-{}", *injected + 1);
    if let Some(fields) = fault.as_object_mut() {
        fields.insert("id".to_owned(), Value::from(id.clone()));
    }
    let spec: FaultSpec =
        serde_json::from_value(fault).map_err(|error| Failure::usage(text!("invalid fault: {error}")))?;
    live.session.fault(spec).await.map_err(fault_failure)?;
    *injected += 1;
    let injected = faults(live).into_iter().find(|fault| fault.id == id);
    Ok(AffectedTargets { targets: injected.map(|fault| fault.target).into_iter().collect(), id: Some(id) })
}

/// Returns the highest number in the ids of the student's faults. It is not 0 if the session was restored.
pub(super) fn last_number(session: &labkit_lab::Session) -> u32 {
    let snapshot = session.snapshot(0);
    let faults =
        snapshot.steps().into_iter().chain(snapshot.later_steps()).filter_map(|step| step.fault.as_ref());
    faults.filter_map(|fault| fault.id.strip_prefix("fault-")?.parse().ok()).max().unwrap_or(0)
}

pub(super) async fn heal(live: &LiveLab, id: Option<String>) -> Result<AffectedTargets, Failure> {
    let open = faults(live).into_iter().filter(|fault| fault.healed_at.is_none() && fault.error.is_none());
    let ids: Vec<String> = match &id {
        Some(id) => vec![id.clone()],
        None => open.map(|fault| fault.id).collect(),
    };
    if let Some(id) = &id
        && !faults(live).iter().any(|fault| &fault.id == id)
    {
        let message = text!("there is no fault {id}");
        return Err(fault_failure(message));
    }
    for id in &ids {
        live.session.heal(id).await.map_err(fault_failure)?;
    }
    let targets = faults(live).into_iter().filter(|fault| ids.contains(&fault.id)).map(|fault| fault.target);
    Ok(AffectedTargets { targets: targets.collect(), id })
}

/// Stops a component or a load.
pub(super) async fn stop(live: &LiveLab, target: &str) -> Result<AffectedTargets, Failure> {
    if !target.starts_with("load/") {
        targets::check(live.session.cluster(), target)?;
    }
    match hidden_repetition(live, target, false) {
        Some(affected) => Ok(affected),
        None => affected(live.session.stop(target).await),
    }
}

pub(super) async fn start(live: &LiveLab, target: &str) -> Result<AffectedTargets, Failure> {
    targets::check(live.session.cluster(), target)?;
    match hidden_repetition(live, target, true) {
        Some(affected) => Ok(affected),
        None => affected(live.session.start_component(target).await),
    }
}

/// If the lab hides its faults, an error for a component that already is in the wanted state would give them away. So
/// that succeeds, as it does with `systemctl`.
fn hidden_repetition(live: &LiveLab, target: &str, is_wanted_up: bool) -> Option<AffectedTargets> {
    let cluster = live.session.cluster();
    let target = cluster.resolve(target).ok().filter(|_| live.session.lab().hides_faults)?;
    let is_up = cluster.components().iter().any(|info| info.target == target && info.state != State::Killed);
    (is_up == is_wanted_up).then(|| AffectedTargets { id: None, targets: vec![target.to_string()] })
}

fn affected(outcome: Result<String, Text>) -> Result<AffectedTargets, Failure> {
    let printed = outcome.map_err(fault_failure)?;
    // The session returns a text such as `stopped scheduler/0`.
    let target = printed.split_whitespace().last().unwrap_or_default().to_owned();
    Ok(AffectedTargets { id: None, targets: vec![target] })
}

fn fault_failure(error: impl Into<Text>) -> Failure {
    Failure::usage(error).next(targets::how_to_list())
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
        role: info.role.filter(|_| !is_hidden).map(str::to_owned),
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
