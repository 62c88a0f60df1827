//! Plays the common start of many runs only once. An author's tools grade dozens of submissions that differ in one task.
//!
//! A [`SharedStart`] keeps a run that waits before a task. Each [fork](crate::forks) has its own copy of that run, and
//! finishes it with other work. Work with another start is graded from the beginning, so only the time depends on sharing.

use std::cell::Cell;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;

use labkit_course::{Lab, Submission};
use labkit_sim::Staged;
use labkit_steps::ProgramStep;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::forks;
use crate::grade::Grading;
use crate::graded_run::{GradedRun, Keep};
use crate::options::GradeOptions;
use crate::playthrough::{LookAhead, Playthrough};
use crate::replay::Script;
use crate::setup::Followed;
use crate::sources::first_task_of_sources;

/// A run that waits before a task. Its reports are for their verdicts: to show a finding, grade the work again.
pub struct SharedStart {
    keep: Keep,
    waiting: Cell<Option<Playthrough>>,
    /// The world of the last run. Dropping it takes time, which a fork saves by ending first.
    finished: Cell<Option<Staged>>,
}

/// Everything in a script that affects its run before the first task.
///
/// It removes the parts that are known not to matter, so a new field can cost time, but never changes a verdict.
#[derive(PartialEq)]
struct Start {
    lab: Lab,
    submission: Submission,
    options: GradeOptions,
    until: Duration,
    followed: Followed,
    has_timed_steps: bool,
    programs: Vec<ProgramStep>,
    first_task_of_sources: Option<usize>,
}

impl SharedStart {
    pub fn new(keep: Keep) -> SharedStart {
        SharedStart { keep, waiting: Cell::new(None), finished: Cell::new(None) }
    }

    /// Plays a submission until the task with this index is set up. Goes on from the waiting run if that is on the way.
    pub fn advance(&self, grading: Grading<'_>, task: usize) {
        let script = Arc::new(grading.script().0);
        let play = || {
            let waiting = self.take(&script).filter(|waiting| waiting.task() <= task);
            let mut playthrough = waiting.map_or_else(|| self.boot(&script), Ok).ok()?;
            while playthrough.task() < task {
                if !playthrough.advance(&|_, _| {}) {
                    return None;
                }
            }
            Some(playthrough)
        };
        // After a bug, nothing is shared, and each run reports the bug itself.
        self.waiting.set(catch_unwind(AssertUnwindSafe(play)).ok().flatten());
    }

    /// Grades a submission. This uses up the waiting run, so call it in a fork.
    pub fn finish(&self, grading: Grading<'_>) -> GradedRun {
        grading.run_with(self.keep, |script, variants| {
            let playthrough = self.take(script).map_or_else(|| self.boot(script), Ok)?;
            let (result, world) = playthrough.finish(variants, grading.progress);
            self.finished.set(Some(world));
            Ok(result)
        })
    }

    /// Grades a submission in a fork, and keeps its start up to the task with this index for the next one.
    pub fn grade<T: Serialize + DeserializeOwned>(
        &self,
        grading: Grading<'_>,
        task: usize,
        summarize: impl Fn(GradedRun) -> T,
    ) -> T {
        self.advance(grading, task);
        forks::in_fork(|| summarize(self.finish(grading)))
    }

    /// Takes the waiting run if the script can go on from there.
    fn take(&self, script: &Arc<Script>) -> Option<Playthrough> {
        let mut waiting = self.waiting.take()?;
        let task = waiting.task();
        if script.last_common_start(waiting.script()).is_none_or(|common| common < task) {
            self.waiting.set(Some(waiting));
            return None;
        }
        waiting.replace_script(script.clone());
        Some(waiting)
    }

    fn boot(&self, script: &Arc<Script>) -> Result<Playthrough, String> {
        Playthrough::boot(script, self.keep, LookAhead::InFork)
    }
}

impl Grading<'_> {
    /// Returns the last task before which this run is the same as another one, or `None` if even their setups differ.
    pub fn last_common_start(self, other: Grading<'_>) -> Option<usize> {
        self.script().0.last_common_start(&other.script().0)
    }
}

impl Script {
    fn last_common_start(&self, other: &Script) -> Option<usize> {
        if Start::of(self) != Start::of(other) {
            return None;
        }
        let mut last = None;
        for (index, (work, other_work)) in self.tasks.iter().zip(&other.tasks).enumerate() {
            let task = &self.lab.tasks[index];
            let other_task = &other.lab.tasks[index];
            if task.id != other_task.id || task.setup != other_task.setup {
                break;
            }
            last = Some(index);
            let has_same_answer =
                |id: &String| self.submission.answers.get(id) == other.submission.answers.get(id);
            let has_same_answers = task.answer_checks().all(|question| has_same_answer(&question.id));
            if task != other_task || work != other_work || !has_same_answers {
                break;
            }
        }
        last
    }
}

impl Start {
    fn of(script: &Script) -> Start {
        let Script { lab, submission, tasks: _, options, until } = script;
        let mut start = Start {
            lab: lab.clone(),
            submission: Submission { steps: Vec::new(), ..submission.clone().without_course_fields() },
            options: GradeOptions { submission: String::new(), ..options.clone() },
            until: *until,
            followed: Followed::of(lab),
            has_timed_steps: submission.has_timed_steps(),
            programs: submission.steps.iter().filter_map(|step| step.program.clone()).collect(),
            first_task_of_sources: first_task_of_sources(lab, submission, options),
        };
        // Only recorded work can answer or work ahead of its task.
        if submission.played.is_none() {
            start.submission.answers.clear();
            start.lab.tasks.clear();
        }
        start
    }
}
