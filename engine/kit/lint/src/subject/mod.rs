//! The task that `free` and the probes test. It grades other steps in place of the solution's, and collects the findings.
//!
//! - `inventory`: the objects after a run.

pub(crate) mod inventory;

use std::collections::{BTreeMap, BTreeSet};

use labkit_checks::{CelCheck, Check, Task};
use labkit_course::{LabFolder, Submission};
use labkit_notation::cel::{Cel, Condition};
use labkit_notation::duration::LabDuration;
use labkit_notation::objects::ObjectRef;
use labkit_replay::{GradedRun, Grading, Keep, for_verdicts, steps_by_task};
use labkit_reports::report::{CheckReport, Tables, Verdict};
use labkit_steps::{Step, Wait};
use labkit_text::Text;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::actions::{only_waits, waits_or_answers};
use crate::effect::Effect;
use crate::seeds::SEED;
use inventory::Changes;

/// Time for a decoy to start, and for a controller to correct a status.
const SETTLE_TIME: LabDuration = LabDuration::seconds(10);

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
    pub log: Mutex<ProbeLog>,
}

/// The state at the end of the task.
#[derive(Clone)]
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
#[derive(Debug, Default)]
pub(crate) struct ProbeLog {
    pub probes: u64,
    /// Number of graded runs.
    pub runs: u64,
    pub findings: Vec<Finding>,
    /// The checks that a run has failed, as `task/check`.
    pub failed: BTreeSet<String>,
}

impl Outcome {
    pub fn points(&self) -> u32 {
        self.checks.iter().map(|check| check.points).sum()
    }
}

impl<'a> Subject<'a> {
    /// Grades the task with this index, with and without the solution's work.
    pub fn new(lab: &'a LabFolder, index: usize) -> Subject<'a> {
        let steps = solution_by_task(lab).swap_remove(index);
        let waits: Vec<Step> = steps.iter().filter(|step| only_waits(step)).cloned().collect();
        let has_work = waits.len() < steps.len();
        let solved = grade_task(lab, index, steps.clone());
        let skipped = if has_work { grade_task(lab, index, waits) } else { solved.clone() };
        let changes = Changes::between(&skipped.inventory, &solved.inventory);
        let log = Mutex::new(ProbeLog { runs: 1, ..ProbeLog::default() });
        let mut effect = Effect::between(skipped.stored.clone(), solved.stored.clone());
        effect.restore_spelled_defaults(&steps);
        let subject =
            Subject { lab, index, task: &lab.lab.tasks[index], steps, solved, skipped, effect, changes, log };
        if has_work {
            subject.note_run(&subject.skipped);
        }
        subject
    }

    fn note_run(&self, outcome: &Outcome) {
        let failed = outcome.checks.iter().filter(|check| check.verdict == Verdict::Failed);
        let mut log = self.log.lock();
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
        let outcome = grade_task(lab, self.index, steps);
        self.note_run(&outcome);
        outcome
    }

    pub fn count_probe(&self) {
        self.log.lock().probes += 1;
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
            self.log.lock().findings.push(finding);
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

/// Grades the solution up to a task, with other steps in that task.
fn grade_task(lab: &LabFolder, index: usize, mut steps: Vec<Step>) -> Outcome {
    let mut lab = lab.clone();
    let mut by_task = solution_by_task(&lab);
    steps.push(Step { wait: Some(Wait::For(SETTLE_TIME)), ..Step::default() });
    by_task[index] = steps;
    lab.lab.tasks.truncate(index + 1);
    let checks = &mut lab.lab.tasks[index].checks;
    let count = checks.len();
    checks.extend(references(checks).into_iter().map(observer));
    let submission = Submission { steps: joined(&lab, by_task), ..lab.solution.clone() };
    let GradedRun { mut report, observation, .. } =
        Grading::of(&lab, &submission, &for_verdicts("probe", SEED)).run(Keep::Observation);
    let errors = report.bugs.len() + report.steps.iter().filter(|step| step.error.is_some()).count();
    let mut checks = report.tasks.swap_remove(index).checks;
    let observed = |check: CheckReport| match &check.evidence["observed"] {
        Value::Array(items) => items.clone(),
        Value::Null => Vec::new(),
        object => vec![object.clone()],
    };
    let objects = checks.split_off(count).into_iter().map(observed).collect();
    let stored = observation.objects();
    Outcome { checks, objects, inventory: inventory::of(&stored), stored, tables: report.tables, errors }
}

/// The objects that checks look at, each once.
fn references(checks: &[Check]) -> Vec<ObjectRef> {
    let mut references = Vec::new();
    for reference in checks.iter().flat_map(|check| check.objects()) {
        if !references.contains(reference) {
            references.push(reference.clone());
        }
    }
    references
}

/// A check without points whose evidence contains the objects.
fn observer(reference: ObjectRef) -> Check {
    let cel = Cel::compile("observed == observed").expect("the expression is valid");
    let objects = BTreeMap::from([("observed".to_owned(), reference)]);
    Check {
        cel: Some(CelCheck(Condition { objects, ..Condition::alone(cel) })),
        reports_objects: true,
        ..Check::default()
    }
}
