//! `runs`: a workload has finished its rollout, and all its pods are ready.

use std::sync::Arc;

use bytes::Bytes;
use futures::future::BoxFuture;
use labkit_api::json::Json;
use labkit_notation::object_name::or_name;
use labkit_notation::objects::ObjectRef;
use labkit_notation::string_or_mapping;
use labkit_objects::{Object, Rollout};
use labkit_run::findings::{
    Datum, Fact, Finding, about, about_selection, listed, missing, pod_status, restarted, unready,
};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::amount::Amount;
use super::pod_traits::{ObservedPod, with_pod_traits};
use crate::check_verb::{CheckVerb, Input, Sort};

with_pod_traits! {
    /// `runs: deployment/web`, or `runs: {of: deployment/web, image: "nginx:1.27", pods: 3}`. The other fields apply to
    /// each pod. Pods that have ended or are being deleted are ignored.
    #[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
    #[serde(remote = "Self", deny_unknown_fields, rename_all = "camelCase")]
    #[schemars(rename = "Runs", transform = or_name("objects"))]
    pub struct Runs {
        /// Pods, or a workload, a Service or a node with its pods. The default is the check's `of`.
        #[serde(default, skip_serializing_if = "ObjectRef::is_missing")]
        pub of: ObjectRef,
        /// The number of pods. By default, there must be at least one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub pods: Option<Amount>,
    }
}

string_or_mapping!(Runs);

impl CheckVerb for Runs {
    fn is_portable(&self) -> bool {
        true
    }

    fn input(&self) -> Input {
        Input::State
    }

    fn sort(&self) -> Sort {
        Sort::State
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
            let workloads = self.read(run).await;
            CheckResult::of_outcome(workloads.map(|workloads| self.problem(&workloads, run)))
        })
    }

    fn deciding_state(&self, run: &Run) -> Option<Vec<Bytes>> {
        run.workload_state(&self.of)
    }

    fn place_in(&self, manifest: &Value) -> Option<String> {
        if !self.of.names(manifest) {
            return None;
        }
        let has_replicas = matches!(manifest["kind"].text(), "Deployment" | "StatefulSet" | "ReplicaSet");
        let replicas = manifest["spec"]["replicas"].as_u64().unwrap_or(1) as usize;
        if has_replicas && self.pods.is_some_and(|amount| !amount.includes(replicas)) {
            return Some("spec.replicas".to_owned());
        }
        Some(self.traits().place_in(manifest).unwrap_or_default())
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.workload(&format!("{at}/of"), &self.of);
        self.traits().validate(at, validator);
    }
}

impl Runs {
    fn parse(name: &str) -> Result<Runs, Text> {
        Ok(Runs { of: ObjectRef::parse(name)?, ..Runs::default() })
    }

    async fn read(&self, run: &Run) -> Result<Vec<ActiveWorkload>, Text> {
        let mut workloads = Vec::new();
        for workload in run.workloads(&self.of)? {
            let mut pods = self.traits().read_pods(&workload, run).await;
            pods.retain(|pod| pod.is_active());
            workloads.push(ActiveWorkload { object: workload.object, pods });
        }
        Ok(workloads)
    }

    /// States the problem that is closest to its cause: the spec, then the pods, then the rollout.
    fn problem(&self, workloads: &[ActiveWorkload], run: &Run) -> Option<Finding> {
        if workloads.is_empty() {
            return Some(missing(run, &self.of));
        }
        let pods: Vec<&ObservedPod> = workloads.iter().flat_map(|workload| &workload.pods).collect();
        workloads
            .iter()
            .find_map(|workload| self.problem_in_spec(workload))
            .or_else(|| self.unready_pod(workloads, &pods, run))
            .or_else(|| pods.iter().find_map(|pod| recent_restart(pod, run)))
            .or_else(|| workloads.iter().find_map(ActiveWorkload::rollout_problem))
            .or_else(|| pods.iter().find_map(|pod| self.problem_in_pod(pod, run)))
            .or_else(|| self.problem_in_number(&pods))
    }

    /// Finds what keeps a workload from passing whatever its pods do: its deletion, its template or its replicas.
    fn problem_in_spec(&self, workload: &ActiveWorkload) -> Option<Finding> {
        let ActiveWorkload { object, pods } = workload;
        let is_named = self.of.name.is_some();
        let is_pod = self.of.kind == "Pod";
        if object.is_terminating() || (is_pod && pods.is_empty()) {
            let found = if is_pod { pod_status(&object.to_pod()) } else { text!("being deleted").into() };
            let finding = about(&object.json, vec![Fact::new("", found).wanting(Datum::plain("Running"))]);
            return is_named.then(|| Finding { stuck: Some(ObjectRef::of(&object.json)), ..finding });
        }
        // Skip the template of a CronJob, because a change of it does not reach the pods that already run.
        let spec = if self.of.kind == "CronJob" { None } else { object.pod_spec() };
        let mut facts = spec.map_or_else(Vec::new, |spec| self.traits().facts_of_spec(spec));
        if let Some(replicas) = object.workload().replicas.and_then(|replicas| usize::try_from(replicas).ok())
        {
            let amount = if is_named { self.pods.unwrap_or(Amount::SOME) } else { Amount::SOME };
            if !amount.includes(replicas) {
                facts.push(Fact::of_field(".spec.replicas", replicas).wanting(amount.wanted()));
            }
        }
        (!facts.is_empty()).then(|| about(&object.json, facts))
    }

    /// Counts the ready pods, and describes the unready one that says the most.
    fn unready_pod(&self, workloads: &[ActiveWorkload], pods: &[&ObservedPod], run: &Run) -> Option<Finding> {
        let waiting: Vec<&&ObservedPod> = pods.iter().filter(|pod| !run.is_ready(pod)).collect();
        // During a rollout, the newest pod shows what the last change has done.
        let newest = waiting.iter().rev().max_by_key(|pod| pod.creation_date())?;
        // A pod of the same version that has a node has got further, and may be what the newest one waits for.
        let is_sibling =
            |pod: &ObservedPod| pod.metadata.owner_references == newest.metadata.owner_references;
        let scheduled = waiting.iter().find(|pod| pod.spec().node_name.is_some() && is_sibling(pod));
        let shown = if newest.spec().node_name.is_none() { scheduled.unwrap_or(newest) } else { newest };
        if self.of.kind == "Pod" && self.of.name.is_some() {
            return Some(unready(shown));
        }
        let ready = pods.len() - waiting.len();
        let desired: Option<i32> =
            workloads.iter().map(|workload| Some(workload.object.rollout()?.desired)).sum();
        let fact = match desired.and_then(|desired| usize::try_from(desired).ok()) {
            Some(desired) if ready < desired => Fact::new(text!("ready pods"), ready).wanting(desired),
            _ => Fact::new(text!("pods that are not ready"), waiting.len()).evidently_wanting(0),
        };
        Some(Finding::about(self.of.to_string(), vec![fact]).and(unready(shown)))
    }

    fn problem_in_pod(&self, pod: &ObservedPod, run: &Run) -> Option<Finding> {
        let difference = self.traits().difference(pod, run)?;
        if self.of.kind != "Service" {
            return Some(difference);
        }
        // The pod may be right, and the selector wrong.
        let selected = Fact::new(text!("selects"), Datum::plain(ObjectRef::of(&pod.json)));
        Some(
            about_selection(&self.of, vec![selected])
                .and(difference)
                .with_command(self.of.kubectl("describe")),
        )
    }

    fn problem_in_number(&self, pods: &[&ObservedPod]) -> Option<Finding> {
        let count = pods.len();
        let amount = self.pods.unwrap_or(Amount::SOME);
        if amount.includes(count) {
            return None;
        }
        let mut facts = vec![Fact::new(text!("ready pods"), count).wanting(amount.wanted())];
        if self.of.kind == "DaemonSet" {
            let nodes = pods.iter().filter_map(|pod| pod.spec().node_name.as_ref());
            facts.push(Fact::new(text!("nodes with a pod"), listed(nodes)));
        }
        let finding = about_selection(&self.of, facts);
        Some(Finding { stuck: (count == 0).then(|| self.of.clone()), ..finding })
    }
}

fn recent_restart(pod: &ObservedPod, run: &Run) -> Option<Finding> {
    run.cluster.has_just_restarted(pod.uid()).then(|| restarted(pod))
}

/// A workload with its pods that have not ended and are not being deleted.
struct ActiveWorkload {
    object: Arc<Object>,
    pods: Vec<ObservedPod>,
}

impl ActiveWorkload {
    fn rollout_problem(&self) -> Option<Finding> {
        let rollout = self.object.rollout()?;
        if rollout.is_finished(self.pods.len()) {
            return None;
        }
        let Rollout { desired, updated, to_update, is_observed, is_paused } = rollout;
        let mut facts = Vec::new();
        if usize::try_from(desired) != Ok(self.pods.len()) {
            facts.push(
                Fact::new(text!("pods", context = "number of"), self.pods.len())
                    .wanting(Value::from(desired)),
            );
        }
        if updated < to_update {
            facts.push(
                Fact::new(text!("up-to-date pods"), Value::from(updated)).wanting(Value::from(to_update)),
            );
        }
        if !is_observed {
            facts = vec![Fact::new("", text!("a change that its controller has not seen yet"))];
        }
        if is_paused {
            facts.push(Fact::of_field(".spec.paused", Value::Bool(true)));
        }
        let object = ObjectRef::of(&self.object.json);
        let finding = Finding::about(object.to_string(), facts).with_command(object.kubectl("describe"));
        Some(Finding { stuck: Some(object), ..finding })
    }
}
