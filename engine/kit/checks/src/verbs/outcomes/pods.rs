//! `pods`: all pods of a workload, or a number of them, are in a state.

use std::sync::Arc;

use bytes::Bytes;
use futures::future::BoxFuture;
use jiff::Timestamp;
use k8s_openapi::api::core::v1::ContainerStatus;
use labkit_cluster::{Call, CallEnd};
use labkit_notation::objects::ObjectRef;
use labkit_objects::kinds::{Pod, Service};
use labkit_run::findings::bounds::like;
use labkit_run::findings::{Datum, Fact, Finding, about, missing, names, pod_status, unready};
use labkit_run::state::Run;
use labkit_run::state::workloads::Workload;
use labkit_run::{CheckResult, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::amount::Amount;
use super::pod_traits::{ObservedPod, with_pod_traits};
use super::stored_data;
use crate::check_verb::{CheckVerb, Input, Sort};

with_pod_traits! {
    /// `pods: {of: deployment/web, are: Ready, count: {atLeast: 2}}`. Unlike `runs`, it does not ask for a finished
    /// rollout. Pods that are being deleted count only as Terminating.
    #[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
    #[serde(deny_unknown_fields, rename_all = "camelCase")]
    pub struct Pods {
        /// Pods, or a workload, a Service or a node with its pods. The default is the check's `of`.
        #[serde(default, skip_serializing_if = "ObjectRef::is_missing")]
        pub of: ObjectRef,
        /// The state of the pods. Restarted means since the start of the task or the trial. Answered means that another
        /// pod has answered the latest request that the pod has sent to it. Persistent means that a container keeps data in the
        /// volume of a claim. Working means Ready or Succeeded.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub are: Option<PodState>,
        /// The number of objects that must match. By default, all must match, and there must be one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub count: Option<Amount>,
        /// Whether the selector alone decides which pods count, whatever their owner or the type of the Service. Only
        /// the loader sets it.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        #[schemars(skip)]
        pub by_selector: bool,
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
    Answered,
    Persistent,
    Working,
    Succeeded,
    Failed,
    Terminating,
}

impl PodState {
    /// Whether the state is inside the containers, where no object shows it.
    fn is_internal(self) -> bool {
        matches!(self, PodState::Answered | PodState::Persistent)
    }

    fn applies_to(self, pod: &ObservedPod, run: &Run) -> bool {
        match self {
            PodState::Unscheduled => pod.spec().node_name.is_none(),
            PodState::Scheduled => pod.spec().node_name.is_some(),
            PodState::Pending => pod.phase() == "Pending",
            PodState::Running => pod.phase() == "Running" && run.is_running(pod),
            PodState::Ready => run.is_ready(pod),
            PodState::Working => run.is_ready(pod) || pod.phase() == "Succeeded",
            PodState::Restarted => {
                let mut containers = pod.status().container_statuses.iter().flatten();
                containers.any(|container| has_restarted(container, run.task_start_date()))
            }
            PodState::Answered => {
                run.simulation().calls_of(pod.uid()).iter().any(|call| is_answered(call, pod))
            }
            PodState::Persistent => pod.is_persistent,
            PodState::Succeeded => pod.phase() == "Succeeded",
            PodState::Failed => pod.phase() == "Failed",
            PodState::Terminating => pod.is_terminating(),
        }
    }

    /// Says what a pod does instead.
    fn difference(self, pod: &Pod) -> Finding {
        let node = || Fact::of_field(".spec.nodeName", pod.spec().node_name.as_deref());
        let status = || Fact::new(text!("status", context = "of a pod"), pod_status(pod));
        let facts = match self {
            PodState::Running | PodState::Ready | PodState::Working => return unready(pod),
            PodState::Unscheduled => vec![node().wanting(Datum::Nothing)],
            PodState::Scheduled => vec![node().wanting(text!("any value"))],
            PodState::Restarted => {
                vec![Fact::new(text!("new restarts"), 0).wanting(Amount::SOME.wanted()), status()]
            }
            PodState::Answered => {
                vec![Fact::new(text!("answered requests"), 0).wanting(Amount::SOME.wanted())]
            }
            PodState::Persistent => {
                vec![Fact::new(text!("files in the volume of a claim"), 0).wanting(Amount::SOME.wanted())]
            }
            _ => vec![status().wanting(Datum::plain(format!("{self:?}")))],
        };
        let is_stuck = matches!(self, PodState::Scheduled | PodState::Answered | PodState::Succeeded);
        Finding { stuck: is_stuck.then(|| ObjectRef::of(&pod.json)), ..about(&pod.json, facts) }
    }
}

/// Lookups of names, and requests of a pod to itself, do not count.
fn is_answered(call: &Call, pod: &Pod) -> bool {
    let destination = call.sent.destination;
    matches!(call.end, CallEnd::Answered | CallEnd::Http(..400))
        && !destination.is_loopback()
        && pod.status().pod_ip != Some(destination.to_string())
}

fn has_restarted(container: &ContainerStatus, since: Timestamp) -> bool {
    let ended =
        container.last_state.as_ref().and_then(|state| state.terminated.as_ref()?.finished_at.as_ref());
    container.restart_count > 0 && ended.is_some_and(|ended| ended.0.as_second() >= since.as_second())
}

impl CheckVerb for Pods {
    fn is_portable(&self) -> bool {
        !self.are.is_some_and(PodState::is_internal)
    }

    fn input(&self) -> Input {
        if self.are.is_some_and(PodState::is_internal) { Input::Containers } else { Input::State }
    }

    fn sort(&self) -> Sort {
        let is_passing = matches!(self.are, Some(PodState::Terminating | PodState::Restarted));
        if is_passing && !self.count.is_some_and(Amount::is_zero) { Sort::Event } else { Sort::State }
    }

    fn needed(&self) -> Vec<ObjectRef> {
        vec![self.of.clone()]
    }

    fn is_outcome(&self) -> bool {
        true
    }

    fn objects(&self) -> Vec<&ObjectRef> {
        vec![&self.of]
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let workloads = match self.workloads(run) {
                Ok(workloads) => workloads,
                Err(error) => return CheckResult::of_outcome(Err(error)),
            };
            let mut pods = Vec::new();
            for workload in &workloads {
                pods.extend(self.traits().read_pods(workload, run).await);
            }
            if self.are == Some(PodState::Persistent) {
                for pod in &mut pods {
                    pod.is_persistent = stored_data::is_persistent(pod, run).await;
                }
            }
            CheckResult::of_outcome(Ok(self.problem(&workloads, pods, run)))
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
    fn workloads(&self, run: &Run) -> Result<Vec<Workload>, Text> {
        let mut workloads = run.workloads(&self.of)?;
        if self.by_selector
            && let [Workload { object, pods }] = workloads.as_mut_slice()
        {
            let namespace = self.of.namespace.clone();
            *pods = run.pods(&ObjectRef { kind: "Pod".to_owned(), namespace, ..ObjectRef::default() })?;
            pods.retain(|pod| match object.typed::<Service>() {
                Some(service) => service.selects(pod.labels()),
                None => {
                    pod.is_selected_by(object.workload().selector)
                        && pod.json["metadata"]["ownerReferences"].is_array()
                }
            });
        }
        Ok(workloads)
    }

    /// Returns a finding unless the right number of the pods have the state and the traits.
    fn problem(&self, workloads: &[Workload], pods: Vec<ObservedPod>, run: &Run) -> Option<Finding> {
        let pods =
            pods.into_iter().filter(|pod| self.are == Some(PodState::Terminating) || !pod.is_terminating());
        let (matching, others): (Vec<_>, Vec<_>) = pods.partition(|pod| self.matches(pod, run));
        let count = matching.len();
        if self.count.map_or(count > 0 && others.is_empty(), |amount| amount.includes(count)) {
            return None;
        }
        if workloads.is_empty() {
            return Some(missing(run, &self.of));
        }
        let Some(amount) = self.count else {
            let Some(other) = others.first() else {
                return Some(Finding {
                    stuck: Some(self.of.clone()),
                    ..self.count_finding(Amount::SOME, &[])
                });
            };
            return self.traits().difference(other, run).or_else(|| Some(self.are?.difference(other)));
        };
        let count_finding = self.count_finding(amount, &matching);
        if !amount.exceeds(count) {
            return Some(count_finding);
        }
        // Other pods may be right as they are, so only one that lacks nothing but the state is blamed.
        let in_wrong_state = others.iter().find(|pod| self.traits().difference(pod, run).is_none());
        if let Some(pod) = in_wrong_state
            && let Some(state) = self.are
        {
            return Some(Finding { command: None, ..count_finding }.and(state.difference(pod)));
        }
        if others.is_empty() {
            return Some(Finding { stuck: Some(self.of.clone()), ..count_finding });
        }
        Some(count_finding.and(self.other_pods(&others, run)))
    }

    fn matches(&self, pod: &ObservedPod, run: &Run) -> bool {
        self.are.is_none_or(|state| state.applies_to(pod, run))
            && self.traits().difference(pod, run).is_none()
    }

    /// Says how many pods match, and names them.
    fn count_finding(&self, amount: Amount, matching: &[ObservedPod]) -> Finding {
        let mut conditions =
            json!(Pods { of: ObjectRef::default(), count: None, by_selector: false, ..self.clone() });
        self.traits().write_names(&mut conditions);
        let wanted =
            if conditions == json!({}) { amount.wanted() } else { like(&amount.wanted(), &conditions) };
        let count = text!("{count} pod" | "{count} pods", count = matching.len());
        let mut facts = vec![Fact::new(text!("matching pods"), count).wanting(wanted)];
        if !matching.is_empty() {
            facts.push(Fact::new(text!("names"), names(matching.iter().map(|pod| &*pod.json))));
        }
        let pods = ObjectRef {
            kind: "Pod".to_owned(),
            namespace: self.of.namespace.clone(),
            ..ObjectRef::default()
        };
        Finding::about(self.of.to_string(), facts)
            .with_command(format!("{} -o wide --show-labels", pods.kubectl("get")))
    }

    /// Shows what the first pod that does not match has, without asking to change it.
    fn other_pods(&self, others: &[ObservedPod], run: &Run) -> Finding {
        let mut finding =
            others.iter().find_map(|pod| self.traits().difference(pod, run)).unwrap_or_default();
        finding.facts_mut().for_each(|fact| fact.wanted = None);
        for subject in &mut finding.subjects {
            subject.name = text!("another pod: {name}", name = subject.name);
        }
        finding
    }
}
