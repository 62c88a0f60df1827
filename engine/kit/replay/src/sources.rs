//! Grades the tasks whose points depend only on the source of a program. Their trials have clusters of their own, so the
//! student's experiments are not replayed, and a draft that filled the cluster or hung costs nothing.

use labkit_checks::{Check, Task};
use labkit_course::{Lab, Submission};
use labkit_steps::Step;

use crate::options::GradeOptions;

/// Returns the index of the task from which only the sources of a submission count.
pub(crate) fn first_task_of_sources(
    lab: &Lab,
    submission: &Submission,
    options: &GradeOptions,
) -> Option<usize> {
    if options.trusted || !has_drafts(submission) {
        return None;
    }
    (0..lab.tasks.len()).find(|index| need_only_sources(&lab.tasks[*index..]))
}

/// Whether a submission can contain experiments. One that somebody has written for a single source runs in full, so that
/// its timeline shows the program.
fn has_drafts(submission: &Submission) -> bool {
    submission.played.is_some() || submission.steps.iter().filter(|step| step.program.is_some()).count() > 1
}

/// Whether these tasks try a program, and none of them reads the student's cluster.
fn need_only_sources(tasks: &[Task]) -> bool {
    let tries_program = |check: &Check| check.trial.as_ref().is_some_and(|trial| trial.program.is_some());
    let is_written =
        |check: &Check| check.answer.as_ref().is_some_and(|answer| answer.instructor_points.is_some());
    let mut checks = tasks.iter().flat_map(|task| &task.checks);
    tasks.iter().all(|task| task.faults.is_empty())
        && checks.clone().any(tries_program)
        && checks.all(|check| tries_program(check) || is_written(check))
}

/// Returns the steps that give a source or an answer, without their times.
pub(crate) fn source_steps(steps: &[Step]) -> Vec<Step> {
    let needed = steps.iter().filter(|step| step.program.is_some() || step.answer.is_some());
    needed.map(|step| Step { at: None, ..step.clone() }).collect()
}
