//! The interface of checks.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use labkit_cluster::client::HttpRequest;
use labkit_notation::objects::ObjectRef;
use labkit_run::findings::Finding;
use labkit_run::state::{FoldKey, Run};
use labkit_run::{CheckResult, Validator};
use serde_json::Value;

use super::message_pattern::MessagePattern;

/// What a check reads. It decides when the check is evaluated, and what a live lab records for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Input {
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

/// The rule of time by which a check is judged: live, in a trial and on a real cluster alike.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sort {
    /// Passes if it holds for the whole period of rest.
    State,
    /// Passes if it has held once.
    Event,
    /// Passes if it was right when it was given.
    Answer,
}

impl Sort {
    /// The sort of a count. With an upper limit, it can stop holding, so it has to last.
    pub(crate) fn of_count(is: Option<u64>, at_most: Option<u64>) -> Sort {
        if is.is_some() || at_most.is_some() { Sort::State } else { Sort::Event }
    }
}

/// A kind of check, such as `has`. The rest of labkit learns the properties of a kind only from this trait.
pub trait CheckVerb: Send + Sync {
    fn input(&self) -> Input;

    fn sort(&self) -> Sort;

    /// The objects without which the check cannot pass. If the student deletes one, labkit offers to undo that.
    fn needed(&self) -> Vec<ObjectRef>;

    /// The finding has names and values as they are. The caller hides what the student has to find.
    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult>;

    /// Whether the check reads only what [`LabCluster`](labkit_run::cluster::LabCluster) offers, so that it also works on a real
    /// cluster. The checks and steps in it do not count.
    fn is_portable(&self) -> bool {
        false
    }

    /// Whether the check is an outcome, such as `runs`.
    fn is_outcome(&self) -> bool {
        false
    }

    /// Whether only a step of the student can change the result, so that waiting makes no difference.
    fn changes_only_with_steps(&self) -> bool {
        false
    }

    /// Reads the new writes of the task, which a live lab then drops.
    fn read_writes(&self, _run: &Run) {}

    /// Returns everything that decides whether the check holds, if that is cheap and needs no request. While it stays the
    /// same, a check that waits for another verdict is not evaluated.
    fn deciding_state(&self, _run: &Run) -> Option<Vec<Bytes>> {
        None
    }

    /// Returns the facts about a result that fails the check, if they are too expensive for `evaluate`, which runs after
    /// every change in the cluster. For a student, they also replace the result's error.
    fn explain(&self, _result: &CheckResult) -> Option<Finding> {
        None
    }

    /// Reports mistakes in the check that the JSON schema cannot detect. `at` is the JSON pointer of the verb's value.
    fn validate(&self, _at: &str, _validator: &mut Validator<'_>) {}

    /// Whether the check forbids something. A failure is then a mistake, not work that remains to be done.
    fn is_prohibition(&self) -> bool {
        false
    }

    /// Returns the time of the first write that breaks a prohibition. Undo has to go back before it.
    fn broken_at(&self, _run: &Run) -> Option<Duration> {
        None
    }

    /// If the check only asks that something has happened, returns the key of its value in the task's folds.
    fn occurrence_key(&self) -> Option<FoldKey> {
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
