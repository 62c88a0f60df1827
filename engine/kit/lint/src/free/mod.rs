//! Finds what the checks of a task leave free: the values of the solution that can be different at no cost. These are facts
//! and no findings, because only the author knows which of them the task demands.
//!
//! - `baseline`: the solution with its resulting objects in place of its writes, whichever commands it uses.
//! - `edits`: the changes to try in an object. `place` shortens their paths, and `alternatives` has the other values.
//! - `validation`: what the API server would say about a manifest, without a run.
//! - `vocabulary`: the keys and values in the checks, which predict the edits that cost points.
//! - `search`: grades the edits, several at a time.
//! - `summary`: the most telling facts in a few lines.
//!
//! Invariant: each fact comes from a run that has kept all points. A prediction only decides which runs take place.

mod alternatives;
mod baseline;
mod edits;
mod place;
mod search;
mod summary;
mod validation;
mod vocabulary;

use labkit_replay::Forks;
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use crate::actions::may_write;
use crate::effect::kubectl_name;
use crate::subject::Subject;
use baseline::Baseline;
pub(crate) use summary::FREE_LINES_MAX;
pub use summary::FreeSummary;
use vocabulary::Vocabulary;

/// Something that a submission can do differently from the solution, and keep all points of the task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FreeValue {
    pub task: String,
    /// As kubectl names it: `deployment/web -n shop`.
    pub object: String,
    /// `.spec.template.spec.containers[name=web].image`. It is empty for the whole object.
    pub path: String,
    /// The end of the path that is enough to find the field: `image`.
    pub short_path: String,
    pub may: Freedom,
    /// The other value that was tried, unless it is made up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub example: Option<String>,
    pub weight: Weight,
}

/// The way in which a submission may differ from the solution.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Freedom {
    BeAbsent,
    /// The solution changes or deletes it.
    StayUnchanged,
    Differ,
    HaveMoreItems,
    /// The pods of the workload fit no node.
    NeverRun,
}

/// How telling a free value is, the most telling first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Weight {
    /// The solution has written it.
    Written,
    /// It was already in an object that the solution changes.
    Given,
    /// Tasks usually leave it to the student, such as a label or another variable.
    Incidental,
}

/// The result of searching one task for free values.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Exploration {
    /// Whether the resulting objects alone earn the task. If not, no value was tried.
    pub is_covered: bool,
    /// Number of edits that were graded.
    pub edits: u64,
    pub free: Vec<FreeValue>,
    pub not_tried: Option<Text>,
}

/// Edits the objects of a task's solution, and returns the edits that cost no points.
pub(crate) fn explore(subject: &Subject<'_>, forks: Forks<'_>) -> Exploration {
    let task = &subject.task.id;
    let changes = &subject.effect.changes;
    if changes.is_empty() || !subject.steps.iter().any(may_write) {
        return Exploration::default();
    }
    if subject.lab.solution.programs().next().is_some() || subject.effect.has_release() {
        let reason =
            text!("other values in the task {task}, because a program or a chart writes its objects");
        return Exploration { not_tried: Some(reason), ..Exploration::default() };
    }
    let Some(baseline) = Baseline::new(subject) else {
        let reason = text!(
            "wrong fields in the task {task}, because its checks ask for more than the resulting objects"
        );
        return Exploration { not_tried: Some(reason), ..Exploration::default() };
    };
    let vocabulary = Vocabulary::of(&subject.task.checks);
    let mut edits: Vec<_> =
        (0..changes.len()).map(|index| edits::omission(&subject.effect, index, &vocabulary)).collect();
    // The run without the work has already left out a single change.
    if edits.len() == 1 && subject.skipped.points() < subject.solved.points() {
        edits = edits.remove(0).otherwise;
    }
    let mut found = search::run(&baseline, edits, forks);
    found.free.sort_by(|one, other| (one.change, &one.place).cmp(&(other.change, &other.place)));
    let free = found.free.into_iter().map(|edit| FreeValue {
        task: task.clone(),
        object: kubectl_name(changes[edit.change].object()),
        short_path: place::short_path(&edit.place, changes[edit.change].object()),
        path: edit.place.dotted(),
        may: edit.freedom,
        example: edit.example,
        weight: edit.weight,
    });
    let count = found.untried;
    let not_tried = (count > 0).then(|| text!("{count} more values in the task {task}"));
    Exploration { is_covered: true, edits: found.graded, free: free.collect(), not_tried }
}
