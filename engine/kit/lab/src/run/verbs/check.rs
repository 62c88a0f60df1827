//! The interface of checks.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use labkit_cluster::client::HttpRequest;
use labkit_notation::objects::ObjectRef;
use serde_json::Value;

use super::validator::Validator;
use crate::files::variants::Secrets;
use crate::run::checks::trace::MessagePattern;
use crate::run::checks::words::{Words, sentences};
use crate::run::state::{FoldKey, Run};
use crate::text::{Text, text};

/// Result of evaluating a check once.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct CheckResult {
    /// Number of conditions that hold.
    pub held: u32,
    pub total: u32,
    pub expected: Text,
    pub actual: Text,
    /// The last error during the evaluation, such as a timeout of the API server.
    pub error: Option<Text>,
    /// Shared, because it can contain whole objects, and an unchanged result is returned many times.
    pub evidence: Arc<Value>,
}

impl CheckResult {
    pub fn holds(&self) -> bool {
        self.total > 0 && self.held == self.total
    }

    /// Result for a single condition.
    pub fn one(holds: bool, expected: impl Into<Text>, actual: impl Into<Text>) -> CheckResult {
        CheckResult {
            held: u32::from(holds),
            total: 1,
            expected: expected.into(),
            actual: actual.into(),
            error: None,
            evidence: Arc::default(),
        }
    }

    /// Result for a check that could not be evaluated.
    pub fn failed(expected: impl Into<Text>, error: impl Into<Text>) -> CheckResult {
        CheckResult {
            error: Some(error.into()),
            ..CheckResult::one(false, expected, text!("labkit could not check this"))
        }
    }

    /// Result for an outcome, from its first problem.
    pub fn of_outcome(problem: Result<Option<Text>, Text>) -> CheckResult {
        match problem {
            Ok(None) => CheckResult::one(true, "", text!("as expected")),
            Ok(Some(problem)) => CheckResult::one(false, "", problem),
            Err(error) => CheckResult::failed("", error),
        }
    }

    /// Combines several results. Only the failed conditions are described, if there are any.
    pub fn all(conditions: Vec<CheckResult>) -> CheckResult {
        let wrong: Vec<&CheckResult> = conditions.iter().filter(|condition| !condition.holds()).collect();
        let shown: Vec<&CheckResult> = if wrong.is_empty() { conditions.iter().collect() } else { wrong };
        CheckResult {
            held: conditions.iter().map(|condition| condition.held).sum(),
            total: conditions.iter().map(|condition| condition.total).sum(),
            expected: sentences(shown.iter().map(|condition| condition.expected.clone())),
            actual: sentences(shown.iter().map(|condition| condition.actual.clone())),
            error: conditions.iter().find_map(|condition| condition.error.clone()),
            evidence: Arc::default(),
        }
    }

    pub fn with_evidence(self, evidence: Value) -> CheckResult {
        CheckResult { evidence: evidence.into(), ..self }
    }
}

/// What a check reads. It decides when the check is evaluated, and what a live lab records for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Input {
    /// State that changes only with a message or a step, such as objects, keys and answers.
    State,
    /// The writes that etcd has committed since the start of the task.
    Store,
    /// State and the time since the start of the task.
    Clock,
    /// The inside of containers and nodes, such as logs and files. It changes without a message.
    Containers,
    /// The messages of components in the trace.
    ComponentMessages,
    /// All messages in the trace, including the student's requests.
    AllMessages,
}

/// A kind of check, such as `count`. The rest of labkit learns the properties of a kind only from this trait.
pub(crate) trait CheckVerb: Send + Sync {
    fn input(&self) -> Input;

    /// `expected` and `actual` are sentences. Every name and value in `actual` must pass through `secrets`, which
    /// [`Words`] does. The caller hides the rest of the result.
    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult>;

    /// States what the check asks for. That is its title, unless the author has written one.
    fn goal(&self, _words: Words<'_>) -> Option<Text> {
        None
    }

    /// Whether the check is one of the [outcomes](crate::run::checks::outcomes).
    fn is_outcome(&self) -> bool {
        false
    }

    /// Reads the new writes of the task, which a live lab then drops.
    fn read_writes(&self, _run: &Run) {}

    /// Returns everything that decides whether the check holds, if that is cheap and needs no request. While it stays the
    /// same, a check that waits for another verdict is not evaluated.
    fn deciding_state(&self, _run: &Run) -> Option<Vec<Bytes>> {
        None
    }

    /// Returns a more detailed `actual` for a result that fails the check. It is computed only for a report, whereas
    /// `evaluate` runs after every change in the cluster. For a student, it also replaces the result's error.
    fn explain(&self, _result: &CheckResult, _words: Words<'_>) -> Option<Text> {
        None
    }

    /// Reports mistakes in the check that the JSON schema cannot detect. `at` is the JSON pointer of the verb's value.
    fn validate(&self, _at: &str, _validator: &mut Validator<'_>) {}

    /// Whether the expected value is an expression or a command. Students see the check's title instead.
    fn expects_code(&self) -> bool {
        false
    }

    /// Whether the check forbids something. A failure is then a mistake, not work that remains to be done.
    fn is_prohibition(&self) -> bool {
        false
    }

    /// Returns the time of the first write that breaks a prohibition. Undo has to go back before it.
    fn broken_at(&self, _run: &Run) -> Option<Duration> {
        None
    }

    /// If the check only asks that something has happened, returns the key of its value in the task's folds.
    fn deed(&self) -> Option<FoldKey> {
        None
    }

    /// The objects that the check reads. `lint` observes them to find shortcuts.
    fn objects(&self) -> Vec<&ObjectRef> {
        Vec::new()
    }

    /// Everything that the check selects in the student's cluster. `lint` reports what never matches.
    fn selectors(&self) -> Vec<ObjectRef> {
        self.objects().into_iter().cloned().chain(self.events()).collect()
    }

    /// If a failure can be due to a student's manifest, returns the path of the field to look at. It is empty for the
    /// object as a whole.
    fn place_in(&self, manifest: &Value) -> Option<String> {
        self.objects().iter().any(|of| of.names(manifest)).then(String::new)
    }

    /// The Events that the check reads without naming their kind. They are kept after they expire.
    fn events(&self) -> Option<ObjectRef> {
        None
    }

    /// Whether the check counts a student's request with this status code. A live lab then records it even if it changes
    /// nothing.
    fn counts(&self, _request: &HttpRequest, _code: u16) -> bool {
        false
    }

    /// The messages that the check looks for. A live lab records the requests that cause them.
    fn patterns(&self) -> &[MessagePattern] {
        &[]
    }
}
