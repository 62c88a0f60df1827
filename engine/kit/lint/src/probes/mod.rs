//! Tries what students do and a solution does not. Each probe changes the solution's steps in one task.
//!
//! - `pause`: a break of two hours, which must cost no points.
//! - `fakes`: dry runs, reads, a patched status, and objects with nothing but the right name, which must earn no points.
//! - `shortcuts`: ways around the work, which must not earn the task.
//! - `guesses`: answers that a student could find without knowing them.
//! - `variations`: other ways to do the same work, which must keep all points.
//!
//! They share `subject`, the task and its runs; `inventory`, the objects after a run; `instructions`, the task's text;
//! `actions`, the kinds of steps; and `dry_run`, the requests of a step.
//!
//! Invariant: a probe that is in doubt reports nothing, because authors stop reading a list with false findings.

pub(crate) mod actions;
mod dry_run;
mod fakes;
mod guesses;
mod instructions;
mod inventory;
mod pause;
mod shortcuts;
pub(crate) mod subject;
#[cfg(test)]
mod tests;
mod variations;

use std::collections::BTreeSet;

use labkit_course::LabFolder;
use labkit_replay::grade::steps_by_task;
use labkit_steps::Step;
use labkit_text::Text;
use serde::Serialize;

use crate::executor::{self, Executor};
use subject::Subject;

/// The seed of all probes. They look for mistakes in checks, which do not depend on chance.
pub(crate) const SEED: u64 = 1;

/// A probe that got the wrong points.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Finding {
    /// The probe's name, as in `equivalent` of the solution: `pause.deploy`.
    pub probe: String,
    /// The action, and the checks that got it wrong.
    pub what: Text,
}

/// The results of some probes.
#[derive(Debug, Default)]
pub(crate) struct Probed {
    pub probes: u64,
    /// Number of graded runs.
    pub runs: u64,
    pub findings: Vec<Finding>,
    /// The checks that a run has failed, as `task/check`.
    pub failed: BTreeSet<String>,
}

/// Runs all probes. Each subject collects its findings.
pub(crate) fn run(subjects: &[Subject<'_>], executor: Executor<'_>) {
    // Pauses come first, because they take longest.
    let kinds: [fn(&Subject<'_>); 2] = [pause::probe, probe_work];
    let jobs =
        Vec::from_iter(kinds.iter().flat_map(|probe| subjects.iter().map(move |subject| (probe, subject))));
    executor::map(executor, &jobs, |(probe, subject)| probe(subject));
}

/// Runs the probes that compare their outcome with that of the solution, and with that of no work.
fn probe_work(subject: &Subject<'_>) {
    fakes::probe(subject);
    shortcuts::probe(subject);
    guesses::probe(subject);
    variations::probe(subject);
}

/// The solution's steps in each task.
fn solution_by_task(lab: &LabFolder) -> Vec<Vec<Step>> {
    let mut steps = steps_by_task(&lab.lab, &lab.solution.steps);
    (0..lab.lab.tasks.len()).map(|index| steps.remove(&index).unwrap_or_default()).collect()
}

/// Joins the steps of the lab's tasks, and names the task of each.
fn joined(lab: &LabFolder, by_task: Vec<Vec<Step>>) -> Vec<Step> {
    let tasks = lab.lab.tasks.iter().zip(by_task);
    tasks
        .flat_map(|(task, steps)| steps.into_iter().map(|step| Step { task: Some(task.id.clone()), ..step }))
        .collect()
}

fn only_waits(step: &Step) -> bool {
    step.wait.is_some() || step.fast_forward.is_some()
}
