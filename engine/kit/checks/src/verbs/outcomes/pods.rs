//! `pods`: all pods of a workload, or a number of them, are in a state.

use std::sync::Arc;

use super::pod_traits::with_pod_traits;
use bytes::Bytes;
use futures::future::BoxFuture;
use jiff::Timestamp;
use labkit_api::json::{Json, is_terminating};
use labkit_notation::objects::ObjectRef;
use labkit_run::state::Run;
use labkit_run::state::workloads::Workload;
use labkit_run::words::{Words, sentences};
use labkit_run::{CheckResult, Secrets, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::amount::Amount;
use super::pod_traits::PodTraits;
use crate::check_verb::{CheckVerb, Input};

with_pod_traits! {
    /// `pods: {of: deployment/web, are: Ready, count: {atLeast: 2}}`. Unlike `runs`, it does not ask for a finished
    /// rollout. Pods that are being deleted count only as Terminating.
    #[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
    #[serde(deny_unknown_fields, rename_all = "camelCase")]
    pub struct Pods {
        /// Pods, or a workload, a Service or a node with its pods. The default is the check's `of`.
        #[serde(default, skip_serializing_if = "ObjectRef::is_missing")]
        pub of: ObjectRef,
        /// The state of the pods. Restarted means since the start of the task or the trial.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub are: Option<PodState>,
        /// The number of objects that must match. By default, all must match, and there must be one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub count: Option<Amount>,
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum PodState {
    Unscheduled,
    Scheduled,
    Pending,
    Running,
    Ready,
    Restarted,
    Succeeded,
    Failed,
    Terminating,
}

impl PodState {
    fn applies_to(self, pod: &Value, run: &Run) -> bool {
        let status = &pod["status"];
        match self {
            PodState::Unscheduled => pod["spec"]["nodeName"].is_null(),
            PodState::Scheduled => !pod["spec"]["nodeName"].is_null(),
            PodState::Pending => status["phase"] == "Pending",
            PodState::Running => status["phase"] == "Running" && run.is_running(pod),
            PodState::Ready => run.is_ready(pod),
            PodState::Restarted => status["containerStatuses"]
                .items()
                .iter()
                .any(|container| has_restarted(container, run.task_start_date())),
            PodState::Succeeded => status["phase"] == "Succeeded",
            PodState::Failed => status["phase"] == "Failed",
            PodState::Terminating => is_terminating(pod),
        }
    }

    fn describe(self, pods: &Text) -> Text {
        match self {
            PodState::Unscheduled => text!("{pods} without a node"),
            PodState::Scheduled => text!("{pods} with a node"),
            PodState::Restarted => text!("{pods} with a restarted container"),
            PodState::Ready => text!("{pods} ready"),
            PodState::Running => text!("{pods} running"),
            _ => text!("{pods} in the state {state}", state = format!("{self:?}")),
        }
    }

    /// States that one pod is in this state.
    fn goal(self, pod: &Text) -> Text {
        match self {
            PodState::Unscheduled => text!("{pod} has no node"),
            PodState::Scheduled => text!("{pod} gets a node"),
            PodState::Restarted => text!("{pod} restarts"),
            _ => text!("{pod} is {state}", state = format!("{self:?}")),
        }
    }

    /// Says why a pod is not in this state.
    fn difference(self, pod: &Value, words: Words<'_>) -> Text {
        let owner = words.object(pod);
        match self {
            PodState::Unscheduled | PodState::Scheduled => {
                words.fact(&owner, "spec.nodeName", pod["spec"].get("nodeName"))
            }
            PodState::Running | PodState::Ready => words.unready(pod),
            PodState::Restarted if pod["status"]["reason"] != "Evicted" => {
                text!("no container of {owner} was restarted")
            }
            _ => words.pod_state(pod),
        }
    }
}

fn has_restarted(container: &Value, since: Timestamp) -> bool {
    let ended = container["lastState"]["terminated"]["finishedAt"].text().parse::<Timestamp>();
    container["restartCount"].integer() > 0 && ended.is_ok_and(|ended| ended.as_second() >= since.as_second())
}

impl CheckVerb for Pods {
    fn input(&self) -> Input {
        Input::State
    }

    fn is_state(&self) -> bool {
        let is_event = matches!(self.are, Some(PodState::Terminating | PodState::Restarted));
        !is_event || self.count.is_some_and(Amount::is_zero)
    }

    fn is_outcome(&self) -> bool {
        true
    }

    fn objects(&self) -> Vec<&ObjectRef> {
        vec![&self.of]
    }

    fn goal(&self, words: Words<'_>) -> Option<Text> {
        let owner = words.selection(&self.of, false);
        let is_pod = self.of.kind == "Pod";
        let is_named = self.of.name.is_some();
        let with_traits = |pods: Text| self.traits().describe(pods, words);
        let in_state = |pods: Text| self.are.iter().fold(pods, |pods, state| state.describe(&pods));
        Some(match (self.count, self.are) {
            (None, Some(state)) if is_pod && is_named => state.goal(&with_traits(owner)?),
            (None, None) if is_pod && is_named => text!("there is a {pod}", pod = with_traits(owner)?),
            (None, Some(state)) if self.traits().is_empty() => state.goal(&words.each_pod_of(&self.of)),
            _ if is_pod || !is_named => return None,
            (None, _) => {
                let pods = in_state(with_traits(text!("pods", context = "in a goal"))?);
                text!("{owner} has only {pods}")
            }
            (Some(amount), _) if amount.is_zero() => {
                text!(
                    "{owner} has no {pods}",
                    pods = in_state(with_traits(text!("pods", context = "in a goal"))?)
                )
            }
            (Some(amount), _) => {
                text!(
                    "{owner} has {pods}",
                    context = "in a goal",
                    pods = in_state(with_traits(amount.of_pods())?)
                )
            }
        })
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let workloads = run.workloads(&self.of);
            CheckResult::of_outcome(
                workloads.map(|workloads| self.problem(&workloads, run, run.words(secrets))),
            )
        })
    }

    fn deciding_state(&self, run: &Run) -> Option<Vec<Bytes>> {
        run.workload_state(&self.of)
    }

    fn place_in(&self, manifest: &Value) -> Option<String> {
        self.of.names(manifest).then(|| self.traits().place_in(manifest).unwrap_or_default())
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.workload(&format!("{at}/of"), &self.of);
        self.traits().validate(at, validator);
    }
}

impl Pods {
    fn problem(&self, workloads: &[Workload], run: &Run, words: Words<'_>) -> Option<Text> {
        let pods = workloads.iter().flat_map(|workload| &workload.pods);
        let pods = pods.filter(|pod| self.are == Some(PodState::Terminating) || !is_terminating(pod));
        let (matching, others): (Vec<_>, Vec<_>) = pods.partition(|pod| self.matches(pod, run, words));
        let count = matching.len();
        if self.count.map_or(count > 0 && others.is_empty(), |amount| amount.includes(count)) {
            return None;
        }
        let tally = || self.count.map(|amount| amount.judge(count, &self.tally(count, words)));
        match self.count {
            Some(amount) if amount.is_zero() => return Some(self.unwanted(matching[0], words)),
            Some(amount) if !amount.exceeds(count) => return tally(),
            _ => {}
        }
        let Some(first) = workloads.first() else { return Some(words.census(&self.of, &[])) };
        let Some(other) = others.first() else {
            return Some(match words.creation_failure(&first.object) {
                Some(failure) => failure,
                None if count == 0 => words.no_pods(&self.of),
                None => tally()?,
            });
        };
        // The difference in a trait says more than the number of pods that have it, but some pods may belong on other nodes.
        let traits =
            if self.count.is_some() { PodTraits { on: None, ..self.traits() } } else { self.traits() };
        if let Some(difference) = traits.difference(other, run, words) {
            return Some(difference);
        }
        if self.are.is_none_or(|state| state.applies_to(other, run)) {
            return tally();
        }
        let difference = self.are?.difference(other, words);
        Some(if count == 0 { difference } else { sentences(tally().into_iter().chain([difference])) })
    }

    fn matches(&self, pod: &Value, run: &Run, words: Words<'_>) -> bool {
        self.are.is_none_or(|state| state.applies_to(pod, run))
            && self.traits().difference(pod, run, words).is_none()
    }

    /// States what a pod does, where no pod may match.
    fn unwanted(&self, pod: &Value, words: Words<'_>) -> Text {
        let owner = words.object(pod);
        match (self.are, &self.uses) {
            (Some(PodState::Restarted), _) => text!("a container of {owner} was restarted"),
            (_, Some(object)) => text!("{owner} uses {object}", object = words.selection(object, false)),
            _ => words.pod_state(pod),
        }
    }

    /// Says how many pods match.
    fn tally(&self, count: usize, words: Words<'_>) -> Text {
        let in_state = |pods: Text| self.are.iter().fold(pods, |pods, state| state.describe(&pods));
        let pods = self.traits().describe(in_state(text!("{count} pod" | "{count} pods")), words);
        let pods = pods.unwrap_or_else(|| in_state(text!("{count} matching pod" | "{count} matching pods")));
        words.has_pods(&self.of, &pods)
    }
}
