//! `logs`: checks the log of a container, like `kubectl logs`.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::node::PodContainer;
use labkit_run::state::Run;
use labkit_run::words::sentences;
use labkit_run::{CheckResult, Secrets, Validator};
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::pod_or_node::PodOrNode;
use super::text_match::TextMatch;
use crate::check_verb::{CheckVerb, Input};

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
    fn selectors(&self) -> Vec<labkit_notation::objects::ObjectRef> {
        vec![self.of.selector()]
    }

    fn place_in(&self, manifest: &serde_json::Value) -> Option<String> {
        self.of.selector().names(manifest).then(String::new)
    }

    fn input(&self) -> Input {
        Input::Containers
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let words = run.words(secrets);
            let place = self.of.description_of_any(words);
            let subject = if self.previous {
                text!("the previous log of {place}")
            } else {
                text!("the log of {place}")
            };
            let expected = self.output.expected(&subject);
            let read = |container: &PodContainer| {
                Some(run.cluster.machine(&container.node)?.log_text(container, self.previous))
            };
            let logs: Vec<_> = self.of.containers(run).iter().filter_map(read).collect();
            if !logs.iter().any(Result::is_ok) {
                let error = logs.iter().find_map(|log| log.as_ref().err());
                let actual = error.map_or_else(
                    || self.of.not_running(run, words),
                    |error| text!("{subject} cannot be read: {why}", why = words.found(&error.to_string())),
                );
                return CheckResult::one(false, expected, actual);
            }
            let log: String = logs.into_iter().flatten().collect();
            let last = log.trim().rsplit_once('\n').map(|(_, line)| words.quoted(line));
            let last = last.map(|line| text!("its last line is {line}"));
            let actual = sentences([self.output.found(&subject, &log, words)].into_iter().chain(last));
            CheckResult::one(self.output.holds(&log), expected, actual)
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
