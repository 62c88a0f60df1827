//! `exec`: runs a command in a copy of a container or a node, and checks its exit code and output.

use std::sync::Arc;

use futures::future::BoxFuture;
use http::StatusCode;
use labkit_cluster::{CallEnd, CommandOutput, PreviewHost, Unreachable};
use labkit_notation::objects::ObjectRef;
use labkit_run::cluster::Exchange;
use labkit_run::findings::{Fact, Finding};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::pod_or_node::PodOrNode;
use super::reach::describe_unreachable;
use super::text_match::TextMatch;
use crate::check_verb::{CheckVerb, Input, Sort};

/// The variable, and the field of the evidence, with the output of the command.
pub(crate) const OUTPUT: &str = "output";

/// The most failed requests of a command that are shown.
const CALLS_MAX: usize = 2;

/// `exec: {in: {pod: web}, command: cat /etc/app/mode, output: {equals: fast}}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct ExecCheck {
    /// Where the command runs. With a selector, the check must hold in every running pod, and there must be one.
    #[serde(rename = "in")]
    pub place: PodOrNode,
    /// The shell command. It runs in a copy of the container or the node, so its changes are discarded.
    #[schemars(length(min = 1))]
    pub command: String,
    /// The exit code that the command must have. The default is 0.
    #[serde(default)]
    pub exit_code: u8,
    /// Conditions on the standard output.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub output: Option<TextMatch>,
}

impl CheckVerb for ExecCheck {
    fn is_portable(&self) -> bool {
        self.place.node.is_none()
    }

    fn selectors(&self) -> Vec<ObjectRef> {
        vec![self.place.selector()]
    }

    fn place_in(&self, manifest: &serde_json::Value) -> Option<String> {
        self.place.selector().names(manifest).then(String::new)
    }

    fn input(&self) -> Input {
        Input::Containers
    }

    fn sort(&self) -> Sort {
        Sort::State
    }

    fn needed(&self) -> Vec<ObjectRef> {
        vec![self.place.selector()]
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        let preview = move |host: &PreviewHost| {
            run.cluster.exec(host, ["sh", "-c", self.command.as_str()].map(str::to_owned).to_vec())
        };
        let judge = move |(output, calls): (CommandOutput, Vec<Exchange>), place: &PodOrNode| {
            let mut result = self.judge(&output, place);
            if !result.holds() {
                result.finding = result.finding.and(Finding::about(place.name(), failed_calls(run, &calls)));
            }
            result
        };
        Box::pin(self.place.judge_each(run, preview, judge))
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        self.place.validate(&format!("{at}/in"), validator);
        if let Some(output) = &self.output {
            output.validate(&format!("{at}/output"), validator);
        }
    }
}

impl ExecCheck {
    fn judge(&self, output: &CommandOutput, place: &PodOrNode) -> CheckResult {
        let CommandOutput { code, stdout, stderr } = output;
        let conditions = self.output.clone().unwrap_or_default();
        let is_code_right = *code == i32::from(self.exit_code);
        let mut facts = Vec::new();
        if !is_code_right {
            facts.push(
                Fact::new(text!("exit code of labkit's test"), json!(code))
                    .evidently_wanting(json!(self.exit_code)),
            );
        }
        if !stdout.trim().is_empty() || (is_code_right && self.output.is_some()) {
            facts.extend(conditions.facts(&text!("output of labkit's test"), stdout));
        }
        facts.extend(stderr.trim().lines().last().map(|line| Fact::new(text!("error output"), line)));
        let finding = Finding::about(place.name(), facts);
        CheckResult::one(is_code_right && conditions.holds(stdout), finding)
            .with_evidence(json!({OUTPUT: stdout.trim()}))
    }
}

/// States the requests and connections of a command that have failed, because its output rarely names them.
fn failed_calls(run: &Run, calls: &[Exchange]) -> Vec<Fact> {
    let is_same = |one: &Exchange, other: &Exchange| one.sent_to == other.sent_to && one.asked == other.asked;
    let mut facts = Vec::new();
    for call in calls {
        let Some(end) = failure_of(call) else { continue };
        let alike = || calls.iter().filter(|other| is_same(call, other));
        let count = alike().filter(|other| other.end == call.end).count();
        let all = alike().count();
        let found = if all > 1 { text!("{end} ({count} of {all})") } else { end };
        let address = *call.sent_to.ip();
        let server = run.service_at(address).or_else(|| run.pod_at(address));
        let host = server.and_then(|server| server.object.name).unwrap_or_else(|| address.to_string());
        let target = format!("{host}:{}{}", call.sent_to.port(), call.asked.as_deref().unwrap_or_default());
        let fact = Fact::new(text!("request to {target}"), found);
        if !facts.contains(&fact) {
            facts.push(fact);
        }
        if facts.len() == CALLS_MAX {
            break;
        }
    }
    facts
}

/// Describes the end of a request or a connection, if it has failed.
fn failure_of(call: &Exchange) -> Option<Text> {
    match call.end {
        CallEnd::Http(code) if code >= StatusCode::BAD_REQUEST.as_u16() => {
            Some(Text::plain(StatusCode::from_u16(code).ok()?.to_string()))
        }
        CallEnd::Failed(error) => Some(describe_unreachable(Unreachable::Failed(error))),
        _ => None,
    }
}
