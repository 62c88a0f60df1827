//! `runs`: a workload has finished its rollout, and all its pods are ready.

use std::sync::Arc;

use super::pod_traits::with_pod_traits;
use bytes::Bytes;
use futures::future::BoxFuture;
use labkit_api::json::{Json, is_terminating};
use labkit_notation::object_name::or_name;
use labkit_notation::objects::ObjectRef;
use labkit_notation::string_or_mapping;
use labkit_run::state::Run;
use labkit_run::state::workloads::Workload;
use labkit_run::words::Words;
use labkit_run::{CheckResult, Secrets, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::amount::Amount;
use crate::check_verb::{CheckVerb, Input};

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
    fn input(&self) -> Input {
        Input::State
    }

    fn is_state(&self) -> bool {
        true
    }

    fn is_outcome(&self) -> bool {
        true
    }

    fn objects(&self) -> Vec<&ObjectRef> {
        vec![&self.of]
    }

    fn goal(&self, words: Words<'_>) -> Option<Text> {
        let owner = words.selection(&self.of, true);
        if self.of.kind == "Pod" && self.of.name.is_some() {
            let Some(image) = &self.image else {
                return Some(text!(
                    "{owner} is running and ready",
                    owner = self.traits().describe(owner, words)?
                ));
            };
            let others = super::pod_traits::PodTraits { image: None, ..self.traits() };
            return Some(text!(
                "{owner} runs {what}",
                owner = others.describe(owner, words)?,
                what = words.written(image)
            ));
        }
        if self.of.name.is_none() {
            let is_plain = self.pods.is_none() && self.traits().is_empty();
            return is_plain
                .then(|| text!("{owner} is running and ready", owner = words.each_pod_of(&self.of)));
        }
        let what =
            self.traits().describe(self.pods.map_or_else(|| text!("ready pods"), Amount::of_pods), words)?;
        Some(if self.of.kind == "Service" {
            text!("{owner} selects {what}")
        } else {
            text!("{owner} runs {what}")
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

    /// States the problem that is closest to its cause: the spec, then the pods, then the rollout.
    fn problem(&self, workloads: &[Workload], run: &Run, words: Words<'_>) -> Option<Text> {
        if workloads.is_empty() {
            return Some(words.census(&self.of, &[]));
        }
        let pods: Vec<&Value> = workloads.iter().flat_map(active_pods).collect();
        // During a rollout, the newest pod shows what the last change has done.
        let unready = || {
            let unready = pods.iter().rev().filter(|pod| !run.is_ready(pod));
            unready
                .max_by_key(|pod| pod["metadata"]["creationTimestamp"].text())
                .map(|pod| words.unready(pod))
        };
        (workloads.iter().find_map(|workload| self.problem_in_spec(&workload.object, words)))
            .or_else(unready)
            .or_else(|| workloads.iter().find_map(|workload| rollout_problem(workload, words)))
            .or_else(|| pods.iter().find_map(|pod| self.traits().difference(pod, run, words)))
            .or_else(|| self.problem_in_number(pods.len(), words))
    }

    fn problem_in_number(&self, count: usize, words: Words<'_>) -> Option<Text> {
        match self.pods {
            Some(amount) if amount.includes(count) => None,
            _ if count == 0 => Some(words.no_pods(&self.of)),
            Some(amount) => {
                Some(amount.judge(count, &words.has_pods(&self.of, &text!("{count} pod" | "{count} pods"))))
            }
            None => None,
        }
    }

    fn problem_in_spec(&self, object: &Value, words: Words<'_>) -> Option<Text> {
        let owner = || words.object(object);
        let is_named = self.of.name.is_some();
        if is_terminating(object) || has_ended(object) {
            return is_named.then(|| words.pod_state(object));
        }
        let spec = &object["spec"];
        let pod_spec = if self.of.kind == "Pod" { Some(spec) } else { spec.pointer("/template/spec") };
        if let Some(difference) =
            pod_spec.and_then(|spec| self.traits().difference_in_spec(spec, &owner, words))
        {
            return Some(difference);
        }
        let replicas = usize::try_from(spec["replicas"].as_u64()?).ok()?;
        let is_right = match self.pods {
            Some(amount) if is_named => amount.includes(replicas),
            _ => replicas > 0,
        };
        (!is_right).then(|| words.fact(&owner(), "spec.replicas", spec.get("replicas")))
    }
}

fn has_ended(pod: &Value) -> bool {
    matches!(pod["status"]["phase"].text(), "Succeeded" | "Failed")
}

fn active_pods(workload: &Workload) -> impl Iterator<Item = &Value> {
    workload.pods.iter().map(|pod| &**pod).filter(|pod| !is_terminating(pod) && !has_ended(pod))
}

fn rollout_problem(workload: &Workload, words: Words<'_>) -> Option<Text> {
    let object = &*workload.object;
    let status = &object["status"];
    let (desired, updated) = match object["kind"].text() {
        "Deployment" | "StatefulSet" => (&object["spec"]["replicas"], &status["updatedReplicas"]),
        "DaemonSet" => (&status["desiredNumberScheduled"], &status["updatedNumberScheduled"]),
        "ReplicaSet" => (&object["spec"]["replicas"], &status["replicas"]),
        _ => return None,
    };
    let desired = desired.integer();
    let updated = updated.integer();
    let count = active_pods(workload).count();
    let is_observed = status["observedGeneration"].integer() >= object["metadata"]["generation"].integer();
    let strategy = &object["spec"]["updateStrategy"];
    let is_updated = strategy["type"] == "OnDelete"
        || updated >= desired - strategy["rollingUpdate"]["partition"].integer();
    if is_observed && is_updated && usize::try_from(desired) == Ok(count) {
        return None;
    }
    let owner = words.object(object);
    Some(if !is_observed {
        text!("its controller has not yet acted on the last change of {owner}")
    } else if object["spec"]["paused"] == true {
        text!("the rollout of {owner} is paused")
    } else if let Some(failure) = words.creation_failure(object) {
        failure
    } else {
        text!(
            "the rollout of {owner} is not finished (pods: {desired} desired, {count} current, {updated} up to date)"
        )
    })
}
