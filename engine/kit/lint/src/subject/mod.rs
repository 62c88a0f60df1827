//! The task that `free` and the probes test. It grades other steps in place of the solution's, and collects the findings.
//!
//! - `attempt`: one run with other steps. `inventory`: the objects after a run.

mod attempt;
pub(crate) mod inventory;

use std::cell::RefCell;
use std::collections::BTreeSet;

use labkit_checks::Task;
use labkit_course::LabFolder;
use labkit_replay::{Forks, SharedStart, steps_by_task};
use labkit_reports::report::{CheckReport, Tables, Verdict};
use labkit_steps::Step;
use labkit_text::Text;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::actions::{only_waits, waits_or_answers};
use crate::effect::Effect;
use attempt::Attempt;
pub(crate) use attempt::deadline;
use inventory::Changes;

/// A task under test, with the runs that all of its probes share.
pub(crate) struct Subject<'a> {
    pub lab: &'a LabFolder,
    pub index: usize,
    pub task: &'a Task,
    /// The solution's steps in the task.
    pub steps: Vec<Step>,
    pub solved: Outcome,
    /// The outcome of the solution's waits and answers alone.
    pub skipped: Outcome,
    /// What the steps achieve.
    pub effect: Effect,
    /// The same for the common kinds, as stored objects.
    pub changes: Changes,
    pub log: RefCell<ProbeLog>,
    /// The solution up to the task. It must keep an observation.
    pub start: &'a SharedStart,
}

/// The state at the end of the task.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Outcome {
    pub checks: Vec<CheckReport>,
    /// The objects of each reference in the checks.
    pub objects: Vec<Vec<Value>>,
    pub inventory: Vec<Value>,
    /// All objects.
    pub stored: Vec<Value>,
    pub tables: Tables,
    /// Number of failed steps and of bugs.
    pub errors: usize,
}

/// A probe that got the wrong points.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Finding {
    /// The probe's name, as in `equivalent` of the solution: `pause.deploy`.
    pub probe: String,
    /// The action, and the checks that got it wrong.
    pub what: Text,
}

/// The counts and the findings of all runs of a task so far.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct ProbeLog {
    pub probes: u64,
    /// Number of graded runs.
    pub runs: u64,
    pub findings: Vec<Finding>,
    /// The checks that a run has failed, as `task/check`.
    pub failed: BTreeSet<String>,
}

impl ProbeLog {
    fn add(&mut self, later: ProbeLog) {
        self.probes += later.probes;
        self.runs += later.runs;
        self.findings.extend(later.findings);
        self.failed.extend(later.failed);
    }
}

impl Outcome {
    pub fn points(&self) -> u32 {
        self.checks.iter().map(|check| check.points).sum()
    }
}

impl<'a> Subject<'a> {
    /// Plays the solution up to the task with this index.
    pub fn prepare(lab: &LabFolder, index: usize, start: &SharedStart) {
        Attempt::new(lab, index, solution_by_task(lab).swap_remove(index)).advance(start);
    }

    /// Grades the task with this index, with and without the solution's work.
    pub fn new(lab: &'a LabFolder, index: usize, start: &'a SharedStart) -> Subject<'a> {
        let steps = solution_by_task(lab).swap_remove(index);
        let waits: Vec<Step> = steps.iter().filter(|step| only_waits(step)).cloned().collect();
        let has_work = waits.len() < steps.len();
        let solved = Attempt::new(lab, index, steps.clone()).grade(start);
        let skipped = if has_work { Attempt::new(lab, index, waits).grade(start) } else { solved.clone() };
        let changes = Changes::between(&skipped.inventory, &solved.inventory);
        let log = RefCell::new(ProbeLog { runs: 1, ..ProbeLog::default() });
        let mut effect = Effect::between(skipped.stored.clone(), solved.stored.clone());
        effect.restore_spelled_defaults(&steps);
        let subject = Subject {
            lab,
            index,
            task: &lab.lab.tasks[index],
            steps,
            solved,
            skipped,
            effect,
            changes,
            log,
            start,
        };
        if has_work {
            subject.note_run(&subject.skipped);
        }
        subject
    }

    fn note_run(&self, outcome: &Outcome) {
        let failed = outcome.checks.iter().filter(|check| check.verdict == Verdict::Failed);
        let mut log = self.log.borrow_mut();
        log.runs += 1;
        log.failed.extend(failed.map(|check| format!("{}/{}", self.task.id, check.id)));
    }

    pub fn steps_where(&self, is_kept: impl Fn(&Step) -> bool) -> Vec<Step> {
        self.steps.iter().filter(|&step| is_kept(step)).cloned().collect()
    }

    /// Whether a student's submission may contain a step.
    pub fn allows(&self, step: &Step) -> bool {
        waits_or_answers(step) || step.is_allowed(&self.lab.lab.submission.allow)
    }

    /// Grades a probe's steps, unless the lab does not allow one of them.
    pub fn attempt(&self, steps: Vec<Step>) -> Option<Outcome> {
        if !steps.iter().all(|step| self.allows(step)) {
            return None;
        }
        self.count_probe();
        Some(self.grade_in(self.lab, steps))
    }

    /// Grades other steps in the task. `lab` is the subject's lab, or an edited copy.
    pub fn grade_in(&self, lab: &LabFolder, steps: Vec<Step>) -> Outcome {
        let outcome = Attempt::new(lab, self.index, steps).grade(self.start);
        self.note_run(&outcome);
        outcome
    }

    /// Like [`Subject::grade_in`], for the only run of a job in [`Subject::map`]. It needs no further fork.
    pub fn grade_once(&self, steps: Vec<Step>) -> Outcome {
        let outcome = Attempt::new(self.lab, self.index, steps).finish(self.start);
        self.note_run(&outcome);
        outcome
    }

    /// Runs jobs in forks, and adds what they have logged.
    pub fn map<J, T: Serialize + DeserializeOwned>(
        &self,
        forks: Forks<'_>,
        jobs: &[J],
        work: impl Fn(&J) -> T,
    ) -> Vec<T> {
        let mut log = self.log.take();
        let mut results = Vec::new();
        for (result, logged) in forks.map(jobs, |job| (work(job), self.log.take())) {
            results.push(result);
            log.add(logged);
        }
        self.log.replace(log);
        results
    }

    pub fn count_probe(&self) {
        self.log.borrow_mut().probes += 1;
    }

    /// Adds a finding, unless no check got it wrong. `what` gets the list of those checks.
    pub fn report<'c>(
        &self,
        probe: &str,
        checks: impl IntoIterator<Item = &'c CheckReport>,
        what: impl FnOnce(&str) -> Text,
    ) {
        let task = &self.task.id;
        let checks: Vec<String> = checks.into_iter().map(|check| format!("{task}/{}", check.id)).collect();
        if !checks.is_empty() {
            let finding = Finding { probe: format!("{probe}.{task}"), what: what(&checks.join(", ")) };
            self.log.borrow_mut().findings.push(finding);
        }
    }
}

/// The solution's steps in each task.
pub(crate) fn solution_by_task(lab: &LabFolder) -> Vec<Vec<Step>> {
    let mut steps = steps_by_task(&lab.lab, &lab.solution.steps);
    (0..lab.lab.tasks.len()).map(|index| steps.remove(&index).unwrap_or_default()).collect()
}

/// Joins the steps of the lab's tasks, and names the task of each.
pub(crate) fn joined(lab: &LabFolder, by_task: Vec<Vec<Step>>) -> Vec<Step> {
    let tasks = lab.lab.tasks.iter().zip(by_task);
    tasks
        .flat_map(|(task, steps)| steps.into_iter().map(|step| Step { task: Some(task.id.clone()), ..step }))
        .collect()
}
