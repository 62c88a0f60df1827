//! `all` and `any`: one check from several.

use std::sync::Arc;

use bytes::Bytes;
use futures::future::BoxFuture;
use labkit_notation::objects::ObjectRef;
use labkit_reports::finding::Subject;
use labkit_run::CheckResult;
use labkit_run::findings::Finding;
use labkit_run::state::Run;
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::check::{Check, Timing};
use crate::check_verb::{CheckVerb, Input, Sort};

/// Defines a verb whose value is a list of checks, and which `$evaluate` judges.
macro_rules! combination {
    ($Name:ident, $evaluate:ident) => {
        #[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
        #[schemars(inline)]
        pub struct $Name(#[schemars(length(min = 1))] pub Vec<Check>);

        impl CheckVerb for $Name {
            fn is_portable(&self) -> bool {
                true
            }

            /// The loader refuses parts that read the history of a task.
            fn input(&self) -> Input {
                let inputs: Vec<_> = self.0.iter().map(|part| part.as_verb().input()).collect();
                [Input::Clock, Input::Containers]
                    .into_iter()
                    .find(|input| inputs.contains(input))
                    .unwrap_or(Input::State)
            }

            fn sort(&self) -> Sort {
                if self.0.iter().any(Check::must_last) { Sort::State } else { Sort::Event }
            }

            fn needed(&self) -> Vec<ObjectRef> {
                self.0.iter().flat_map(|part| part.as_verb().needed()).collect()
            }

            fn is_outcome(&self) -> bool {
                true
            }

            fn objects(&self) -> Vec<&ObjectRef> {
                self.0.iter().flat_map(Check::objects).collect()
            }

            fn selectors(&self) -> Vec<ObjectRef> {
                self.0.iter().flat_map(Check::selectors).collect()
            }

            fn place_in(&self, manifest: &serde_json::Value) -> Option<String> {
                self.0.iter().filter_map(|part| part.as_verb().place_in(manifest)).max_by_key(String::len)
            }

            fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
                Box::pin($evaluate(&self.0, run))
            }

            fn deciding_state(&self, run: &Run) -> Option<Vec<Bytes>> {
                let states: Option<Vec<_>> =
                    self.0.iter().map(|part| part.as_verb().deciding_state(run)).collect();
                Some(states?.concat())
            }
        }
    };
}

combination!(All, all);
combination!(Any, any);

/// Evaluates `all`. It stops at the first failure, so a trial runs only if the parts before it hold. The explanation of the
/// check adds the other failures.
async fn all(parts: &[Check], run: &Arc<Run>) -> CheckResult {
    for part in parts {
        let result = evaluate_part(part, run).await;
        if !result.holds() {
            return result;
        }
    }
    CheckResult::passed()
}

impl Check {
    /// Adds the parts of an `all` that fail after the first one, apart from trials and scripts. A later part can be the
    /// solution of an earlier one, so a puzzle shows none, and a failed part that hides something ends the list.
    pub(crate) async fn add_further_failures(&self, run: &Arc<Run>, finding: &mut Finding) {
        let parts = self.conjuncts();
        let is_puzzle = self.hides_cause || self.hide.is_some();
        let is_of_another_moment = self.during.is_some() || matches!(self.timing(), Timing::Never(_));
        if parts.len() < 2 || is_puzzle || is_of_another_moment {
            return;
        }
        // What a pod does is a mere consequence, as long as an object is missing or stuck.
        let is_blocked = finding.stuck.is_some() || finding.subjects.first().is_some_and(Subject::is_missing);
        let mut is_first = true;
        for part in parts.into_iter().filter(|part| !part.has_trial() && part.script.is_none()) {
            let result = evaluate_part(part, run).await;
            if result.holds() {
                continue;
            }
            if part.has_hidden_part() {
                return;
            }
            let is_consequence = is_blocked && part.as_verb().input() == Input::Containers;
            // The finding already has the first failure.
            if !is_first && !is_consequence {
                *finding = std::mem::take(finding).and(as_further_failure(result.finding));
            }
            is_first = false;
        }
    }

    /// The parts of an `all`, with those of the inner ones that only group them.
    fn conjuncts(&self) -> Vec<&Check> {
        let mut conjuncts = Vec::new();
        for part in self.all.iter().flat_map(|all| &all.0) {
            if part.all.is_some() && part.hide.is_none() && part.says.is_empty() {
                conjuncts.extend(part.conjuncts());
            } else {
                conjuncts.push(part);
            }
        }
        conjuncts
    }
}

/// Moves the context of a later part into its notes, where it cannot be mistaken for that of the first part. Drops the
/// author's sentence, which may assume that the earlier parts hold.
fn as_further_failure(mut finding: Finding) -> Finding {
    finding.says = None;
    finding.notes.append(&mut finding.context);
    finding
}

/// Evaluates `any`. If no part holds, the finding has the failures of all of them.
async fn any(parts: &[Check], run: &Arc<Run>) -> CheckResult {
    let mut finding = Finding::default();
    let mut error = None;
    for part in parts {
        let result = evaluate_part(part, run).await;
        if result.holds() {
            return result;
        }
        finding = finding.and(result.finding);
        error = error.or(result.error);
    }
    CheckResult { error, ..CheckResult::unmet(finding.in_context(text!("One of these is enough:"))) }
}

/// Evaluates one part. A failure gets the part's own message, and loses what the part hides.
async fn evaluate_part(part: &Check, run: &Arc<Run>) -> CheckResult {
    let verb = part.as_verb();
    let result = verb.evaluate(run).await;
    if result.holds() {
        return CheckResult::met(result.finding);
    }
    let message = part.authors_message(run, &result).await;
    let mut failure = match verb.explain(&result) {
        Some(facts) => CheckResult::unmet(facts),
        None => CheckResult { error: result.error, ..CheckResult::unmet(result.finding) },
    };
    failure.finding.says = message.or(failure.finding.says);
    if let Some(hide) = part.hide {
        hide.apply(&mut failure.finding);
    }
    failure
}
