//! `while`: a situation, such as a stopped scheduler, to which a check or a deed is limited.

use std::collections::BTreeMap;

use labkit_sim::{ComponentState, RecordId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::run::state::Run;
use crate::run::verbs::Validator;
use crate::text::{Text, text};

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
    pub(crate) fn holds(&self, run: &Run) -> bool {
        self.held_at(run, RecordId::MAX)
    }

    /// Whether this was the situation when a message was recorded.
    pub(super) fn held_at(&self, run: &Run, record: RecordId) -> bool {
        if let Some(name) = &self.down {
            let changes = run.cluster.state_changes(0).into_iter().take_while(|change| change.after < record);
            let states: BTreeMap<_, _> = changes.map(|change| (change.component, change.state)).collect();
            let down = states
                .iter()
                .filter(|(component, state)| **state != ComponentState::Running && names(name, component));
            return down.count() >= self.at_least.unwrap_or(1);
        }
        if self.fault.as_deref() == Some(HOLD) {
            return run.was_holding(record);
        }
        run.fault_reports().iter().any(|fault| {
            let mut targets =
                fault.target.split(|letter: char| !letter.is_alphanumeric() && !"/-".contains(letter));
            [&fault.id, &fault.verb].into_iter().any(|name| Some(name) == self.fault.as_ref())
                && self.on.as_ref().is_none_or(|on| targets.any(|target| names(on, target)))
                && fault.error.is_none()
                && fault.after < record
                && fault.healed_ms.is_none_or(|_| record <= fault.healed_after)
        })
    }

    /// Limits a sentence to this situation.
    pub(crate) fn limit(&self, sentence: Text) -> Text {
        match (&self.down, &self.on) {
            (Some(component), _) if self.at_least > Some(1) => {
                let count = self.at_least.unwrap_or_default();
                text!(
                    "{sentence} while {count} replicas of {component} were down",
                    component = in_words(component)
                )
            }
            (None, _) if self.fault.as_deref() == Some(HOLD) => {
                text!("{sentence} while the Raft messages were held")
            }
            (None, None) if self.fault.as_deref() == Some("partition") => {
                text!("{sentence} during a partition")
            }
            (None, Some(component)) if self.fault.as_deref() == Some("partition") => {
                text!("{sentence} during a partition of {component}", component = in_words(component))
            }
            (Some(component), _) => {
                text!("{sentence} while {component} was down", component = in_words(component))
            }
            (None, Some(component)) => {
                text!("{sentence} while {component} had a fault", component = in_words(component))
            }
            (None, None) => text!("{sentence} while a fault was active"),
        }
    }

    /// Like [`During::limit`], for a sentence in the present tense.
    pub(super) fn limit_goal(&self, goal: Text) -> Text {
        match &self.down {
            Some(component) if self.at_least <= Some(1) => {
                text!("{goal} while {component} is down", component = in_words(component))
            }
            None if self.fault.as_deref() == Some(HOLD) => text!("{goal} while the Raft messages are held"),
            _ => self.limit(goal),
        }
    }

    /// Says that something has not happened in this situation.
    pub(crate) fn missed(&self) -> Text {
        self.limit(text!("this has not happened"))
    }

    pub(crate) fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        for (field, name) in [("down", &self.down), ("on", &self.on)] {
            if let Some(kind) =
                name.as_ref().and_then(|name| name.split('/').next()).filter(|kind| !kind.contains('$'))
            {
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

pub(super) fn in_words(component: &str) -> Text {
    match component.split_once('/').unwrap_or((component, "")) {
        ("apiServer", _) => text!("the API server"),
        ("controllerManager", _) => text!("the controller manager"),
        ("scheduler", _) => text!("the scheduler"),
        ("cloudControllerManager", _) => text!("the cloud controller manager"),
        ("kubeProxy", "") => Text::plain("kube-proxy"),
        ("kubeProxy", node) => text!("{part} of {owner}", part = "kube-proxy", owner = node),
        ("cni", node) if !node.is_empty() => text!("the network plugin of {node}"),
        ("kubelet", "") => text!("a kubelet"),
        ("kubelet", node) => text!("the kubelet of {node}"),
        ("node", "") => text!("a node"),
        ("etcd", "") => text!("an etcd member"),
        ("node" | "etcd", name) => Text::plain(name),
        _ => Text::plain(component),
    }
}

/// Whether a name such as `etcd` or `etcd/etcd1` includes a component. The simulation names etcd's members without a
/// prefix.
fn names(name: &str, component: &str) -> bool {
    let is_member = component.starts_with("etcd") && !component.contains('/');
    let component = if is_member { format!("etcd/{component}") } else { component.to_owned() };
    component.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}
