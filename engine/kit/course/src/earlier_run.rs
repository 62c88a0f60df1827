//! The work in an exam before the student went back to a task. The later tasks are then repeated, at other times and with
//! other addresses, so an answer or a step that was right can become wrong.

use std::collections::BTreeMap;

use labkit_steps::Step;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::submission::{Played, PlayedTask, STEP_COUNT_MAX, Submission};

/// Maximum number of earlier runs in a submission.
pub const EARLIER_RUNS_MAX: usize = 20;

/// The work in an exam at a moment at which the student went back to an earlier task.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct EarlierRun {
    /// The steps, in order.
    #[schemars(length(max = STEP_COUNT_MAX))]
    pub steps: Vec<Step>,
    /// The answers, by question id.
    pub answers: BTreeMap<String, Value>,
    /// The tasks that the student had started. The others are not graded.
    pub tasks: Vec<PlayedTask>,
}

/// A part of a student's work that two runs can have in common.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WorkItem<'a> {
    /// All steps of the task with this id.
    Steps(&'a str),
    /// The answer to the question with this id.
    Answer(&'a str),
}

impl EarlierRun {
    /// The final run of a submission.
    pub fn of(submission: &Submission) -> EarlierRun {
        EarlierRun {
            steps: submission.steps.clone(),
            answers: submission.answers.clone(),
            tasks: submission.played.as_ref().map_or_else(Vec::new, |played| played.tasks.clone()),
        }
    }

    /// The submission as it would have been at the end of this run.
    pub fn in_place_of(&self, submission: &Submission) -> Submission {
        let with_tasks = |played| Played { tasks: self.tasks.clone(), earlier_runs: Vec::new(), ..played };
        Submission {
            steps: self.steps.clone(),
            answers: self.answers.clone(),
            played: submission.played.clone().map(with_tasks),
            ..submission.clone()
        }
    }

    /// The steps of each task that has any, and the answers.
    pub fn items(&self) -> Vec<WorkItem<'_>> {
        let tasks = self.tasks.iter().map(|task| WorkItem::Steps(&task.id));
        let answers = self.answers.keys().map(|id| WorkItem::Answer(id));
        tasks.chain(answers).filter(|item| self.shares(*item, self)).collect()
    }

    /// Whether both runs have the item, and it is the same apart from its times and results.
    pub fn shares(&self, item: WorkItem<'_>, other: &EarlierRun) -> bool {
        match item {
            WorkItem::Answer(id) => {
                self.answers.contains_key(id) && self.answers.get(id) == other.answers.get(id)
            }
            WorkItem::Steps(task) => {
                let actions = self.actions_in(task);
                !actions.is_empty() && actions == other.actions_in(task)
            }
        }
    }

    fn actions_in(&self, task: &str) -> Vec<Step> {
        let steps = self.steps.iter().filter(|step| step.task.as_deref() == Some(task));
        let actions = steps.filter(|step| step.fast_forward.is_none());
        actions.map(|step| Step { at: None, outcome: None, ..step.clone() }).collect()
    }
}

/// Returns the index of the run in which the student did a part of the `present` work.
pub fn origin_of(item: WorkItem<'_>, earlier_runs: &[EarlierRun], present: &EarlierRun) -> Option<usize> {
    earlier_runs.iter().position(|run| run.shares(item, present))
}
