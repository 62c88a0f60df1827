//! `logs`: checks the log of a container, like `kubectl logs`.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_notation::objects::ObjectRef;
use labkit_run::findings::{Fact, Finding};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Validator};
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::pod_or_node::PodOrNode;
use super::text_match::TextMatch;
use crate::check_verb::{CheckVerb, Input, Sort};

/// `logs: {of: {pod: web}, output: {contains: started}}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct LogsCheck {
    /// The pod, which may have ended. The logs of several pods are joined, as by `kubectl logs -l`.
    pub of: PodOrNode,
    /// Reads the log of the container's previous run, like --previous.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub previous: bool,
    /// Conditions on the log.
    pub output: TextMatch,
}

impl CheckVerb for LogsCheck {
    fn is_portable(&self) -> bool {
        true
    }

    fn selectors(&self) -> Vec<ObjectRef> {
        vec![self.of.selector()]
    }

    fn place_in(&self, manifest: &serde_json::Value) -> Option<String> {
        self.of.selector().names(manifest).then(String::new)
    }

    fn input(&self) -> Input {
        Input::Containers
    }

    fn sort(&self) -> Sort {
        // A further line cannot take back one that the log has.
        let can_stop_holding = self.output.excludes.is_some() || self.output.equals.is_some();
        if can_stop_holding { Sort::State } else { Sort::Event }
    }

    fn needed(&self) -> Vec<ObjectRef> {
        vec![self.of.selector()]
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let containers = self.of.containers(run);
            let mut logs = Vec::new();
            for container in &containers {
                logs.push(run.cluster.log(container, self.previous).await);
            }
            let label =
                if self.previous { text!("previous log") } else { text!("log", context = "of a container") };
            let flag = if self.previous { " --previous" } else { "" };
            let arguments =
                containers.first().and_then(|container| self.of.in_pod(&container.pod).arguments());
            let command = arguments.map(|arguments| format!("kubectl logs {arguments}{flag}"));
            let finding = |facts| Finding { command, ..Finding::about(self.of.name(), facts) };
            if logs.iter().any(Result::is_ok) {
                let log: String = logs.into_iter().flatten().collect();
                return CheckResult::one(self.output.holds(&log), finding(self.output.facts(&label, &log)));
            }
            match logs.iter().find_map(|log| log.as_ref().err()) {
                Some(error) => {
                    let why = error.to_string();
                    CheckResult::unmet(finding(vec![Fact::new(label, text!("cannot be read: {why}"))]))
                }
                None => CheckResult::unmet(self.of.not_running(run)),
            }
        })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        if self.of.node.is_some() {
            let message = text!("`logs` reads the log of a pod; to read a file on a node, use `exec`");
            validator.report(&format!("{at}/of/node"), message);
        }
        self.of.validate(&format!("{at}/of"), validator);
        self.output.validate(&format!("{at}/output"), validator);
    }
}
