//! `while`: a situation, such as a stopped scheduler, to which a check is limited.

use std::collections::BTreeMap;

use labkit_reports::report::FaultReport;
use labkit_run::Validator;
use labkit_run::state::Run;
use labkit_sim::{ComponentState, RecordId};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// `while: {down: scheduler}` or `while: {fault: pause, on: controllerManager}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(extend("x-one-of-fields" = {"what": "situation", "fields": ["down", "fault"]}))]
pub struct During {
    /// A component that is stopped, killed, paused or without power, such as scheduler/0 or kubelet/worker1. A name
    /// without a slash, such as scheduler or etcd, stands for any one of its replicas.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub down: Option<String>,
    /// The number of replicas that must be down together. The default is 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub at_least: Option<usize>,
    /// An active fault, by its id or by its kind, such as pause. It does not matter who has injected it. hold means that
    /// Raft messages are held.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fault: Option<String>,
    /// A component that the fault must affect.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on: Option<String>,
}

/// The situations that have words of their own, each with its component.
enum Situation {
    Down(Text),
    ReplicasDown(Text, usize),
    Paused(Text),
    Held,
    Partition(Option<Text>),
    Fault(Option<Text>),
}

/// The value of `fault` that stands for held Raft messages.
const HOLD: &str = "hold";

/// The first parts of the names of components.
const COMPONENTS: [&str; 14] = [
    "etcd",
    "apiServer",
    "controllerManager",
    "scheduler",
    "cloudControllerManager",
    "cloud",
    "kubelet",
    "kubeProxy",
    "node",
    "cni",
    "csi",
    "cri",
    "devicePlugin",
    "program",
];

impl During {
    pub fn holds(&self, run: &Run) -> bool {
        self.held_at(run, RecordId::MAX)
    }

    /// Whether this was the situation when a message was recorded.
    pub(super) fn held_at(&self, run: &Run, record: RecordId) -> bool {
        if let Some(name) = &self.down {
            return count_down(run, name, record) >= self.at_least.unwrap_or(1);
        }
        if self.fault.as_deref() == Some(HOLD) {
            return run.was_holding(record);
        }
        run.fault_reports().iter().any(|fault| self.selects(fault) && was_active(fault, record))
    }

    /// Whether a fault is the one in `fault`, and affects the component in `on`.
    fn selects(&self, fault: &FaultReport) -> bool {
        let is_named = self.fault.as_ref().is_some_and(|name| *name == fault.id || *name == fault.verb);
        // The target of a partition names several components.
        let mut targets =
            fault.target.split(|letter: char| !letter.is_alphanumeric() && !"/-".contains(letter));
        is_named && self.on.as_ref().is_none_or(|on| targets.any(|target| names(on, target)))
    }

    /// Describes the situation as a clause, such as `while scheduler was down`.
    pub(crate) fn clause(&self) -> Text {
        match self.situation() {
            Situation::Down(component) => text!("while {component} was down"),
            Situation::ReplicasDown(component, count) => {
                text!("while {count} replicas of {component} were down")
            }
            Situation::Paused(component) => text!("while {component} was paused"),
            Situation::Held => text!("while the Raft messages were held"),
            Situation::Partition(None) => text!("during a partition"),
            Situation::Partition(Some(component)) => text!("during a partition of {component}"),
            Situation::Fault(None) => text!("while a fault was active"),
            Situation::Fault(Some(component)) => text!("while {component} had the task's fault"),
        }
    }

    /// Says that the student has yet to bring this situation about.
    pub(crate) fn absence(&self) -> Text {
        match self.situation() {
            Situation::Down(component) => text!("{component} has not been down in this task"),
            Situation::ReplicasDown(component, count) => {
                text!("{count} replicas of {component} have not been down together in this task")
            }
            Situation::Paused(component) => text!("{component} has not been paused in this task"),
            Situation::Held => text!("the Raft messages have not been held in this task"),
            Situation::Partition(None) => text!("there has been no partition in this task"),
            Situation::Partition(Some(component)) => {
                text!("no partition has cut {component} off in this task")
            }
            Situation::Fault(_) => text!("the task's fault has not been active yet"),
        }
    }

    fn situation(&self) -> Situation {
        if let Some(component) = self.down.as_deref().map(Text::plain) {
            return match self.at_least {
                Some(count @ 2..) => Situation::ReplicasDown(component, count),
                _ => Situation::Down(component),
            };
        }
        match (self.fault.as_deref(), self.on.as_deref().map(Text::plain)) {
            (Some(HOLD), _) => Situation::Held,
            (Some("pause"), Some(component)) => Situation::Paused(component),
            (Some("partition"), component) => Situation::Partition(component),
            (_, component) => Situation::Fault(component),
        }
    }

    pub fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        for (field, name) in [("down", &self.down), ("on", &self.on)] {
            let Some(name) = name else { continue };
            let kind = name.split_once('/').map_or(name.as_str(), |(kind, _)| kind);
            // A template has no value yet.
            if !kind.contains('$') {
                validator.one_of(&format!("{at}/{field}"), &text!("component"), kind, &COMPONENTS);
            }
        }
        if let Some(fault) = &self.fault {
            let mut known = validator.names.faults.clone();
            known.extend(validator.names.fault_kinds.iter().chain(&[HOLD]).map(|verb| (*verb).to_owned()));
            validator.one_of(&format!("{at}/fault"), &text!("fault"), fault, &known);
        }
    }
}

/// Counts the replicas of a component that were not running when a message was recorded.
fn count_down(run: &Run, name: &str, record: RecordId) -> usize {
    let changes = run.simulation().state_changes(0).into_iter().take_while(|change| change.after < record);
    let states: BTreeMap<_, _> = changes.map(|change| (change.component, change.state)).collect();
    states
        .iter()
        .filter(|(component, state)| **state != ComponentState::Running && names(name, component))
        .count()
}

fn was_active(fault: &FaultReport, record: RecordId) -> bool {
    let was_healed = fault.healed_ms.is_some() && fault.healed_after < record;
    fault.error.is_none() && fault.after < record && !was_healed
}

/// Limits the name of a finding's subject to a situation.
pub(super) fn limited(name: Text, during: Option<&During>) -> Text {
    match during {
        Some(during) => text!("{name}, {situation}", situation = during.clause()),
        None => name,
    }
}

/// Whether a name such as `etcd` or `etcd/etcd1` includes a component. The simulation names etcd's members without a
/// prefix.
pub(super) fn names(name: &str, component: &str) -> bool {
    let is_member = component.starts_with("etcd") && !component.contains('/');
    let component = if is_member { format!("etcd/{component}") } else { component.to_owned() };
    component.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}
