//! What the scheduler writes into the status of a pod that has no node. Counterpart: `handleSchedulingFailure`.

use std::collections::BTreeSet;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::{Pod, PodCondition};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use serde_json::{Value, json};

use crate::algorithm::Outcome;
use crate::diagnosis;
use crate::preemption::{Candidate, Refusal};

/// The reason why a pod has no node.
pub(crate) struct Failure {
    /// Reason of the condition: `Unschedulable` or `SchedulerError`.
    pub reason: &'static str,
    pub message: String,
    pub rejected_by: BTreeSet<&'static str>,
    pub nomination: Nomination,
}

/// What happens to `status.nominatedNodeName`.
pub(crate) enum Nomination {
    Keep,
    Set(String),
    Clear,
}

impl Failure {
    /// Describes a pod that fits no node. `preemption` is `None` if it was not tried.
    pub fn unschedulable(outcome: &Outcome, preemption: Option<&Result<Candidate, Refusal>>) -> Failure {
        let (message, nomination) = match preemption {
            None if outcome.nodes.is_empty() => (diagnosis::NO_NODES.to_owned(), Nomination::Keep),
            None => (diagnosis::message(outcome, None), Nomination::Keep),
            Some(Ok(candidate)) => {
                (diagnosis::message(outcome, None), Nomination::Set(candidate.node.clone()))
            }
            Some(Err(refusal)) => {
                let nomination = if refusal.ends_nomination { Nomination::Clear } else { Nomination::Keep };
                (diagnosis::message(outcome, Some(&refusal.message)), nomination)
            }
        };
        Failure { reason: "Unschedulable", message, rejected_by: outcome.rejected_by(), nomination }
    }

    /// Describes an error, after which the pod is tried again.
    pub fn error(message: String) -> Failure {
        let (rejected_by, nomination) = (BTreeSet::new(), Nomination::Keep);
        Failure { reason: "SchedulerError", message, rejected_by, nomination }
    }

    /// Returns a patch of the pod's status, or `None` if it contains everything already.
    pub fn patch(&self, pod: &Pod, now: Timestamp) -> Option<Value> {
        let mut status = serde_json::Map::new();
        if let Some(condition) = self.condition(pod, now) {
            status.insert("conditions".to_owned(), json!([condition]));
        }
        let old = pod.status.as_ref().and_then(|status| status.nominated_node_name.as_deref());
        let new = match &self.nomination {
            Nomination::Keep => old,
            Nomination::Set(node) => Some(node.as_str()),
            Nomination::Clear => None,
        };
        if old != new {
            status.insert("nominatedNodeName".to_owned(), json!(new));
        }
        (!status.is_empty()).then(|| json!({"status": status}))
    }

    /// Returns the condition to write, or `None` if the pod already has it.
    fn condition(&self, pod: &Pod, now: Timestamp) -> Option<PodCondition> {
        let conditions =
            pod.status.as_ref().and_then(|status| status.conditions.as_deref()).unwrap_or_default();
        let old = conditions.iter().find(|condition| condition.type_ == "PodScheduled");
        let mut new = PodCondition {
            type_: "PodScheduled".to_owned(),
            status: "False".to_owned(),
            reason: Some(self.reason.to_owned()),
            message: Some(self.message.clone()),
            last_transition_time: Some(Time(now)),
            last_probe_time: None,
            observed_generation: pod.metadata.generation,
        };
        if let Some(old) = old.filter(|old| old.status == new.status) {
            new.last_transition_time = old.last_transition_time.clone();
            if (&old.reason, &old.message) == (&new.reason, &new.message) {
                return None;
            }
        }
        Some(new)
    }
}
