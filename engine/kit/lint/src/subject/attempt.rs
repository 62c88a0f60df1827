//! The solution up to a task, with other steps in that task.

use std::collections::BTreeMap;
use std::time::Duration;

use labkit_checks::{CelCheck, Check};
use labkit_course::{LabFolder, Submission};
use labkit_notation::cel::{Cel, Condition};
use labkit_notation::duration::LabDuration;
use labkit_notation::objects::ObjectRef;
use labkit_replay::{GradeOptions, GradedRun, Grading, SharedStart, for_verdicts};
use labkit_reports::report::CheckReport;
use labkit_steps::{Step, Wait};
use serde_json::Value;

use super::{Outcome, inventory, joined, solution_by_task};
use crate::seeds::SEED;

/// Time for a decoy to start, and for a controller to correct a status.
const SETTLE_TIME: LabDuration = LabDuration::seconds(10);

pub(super) struct Attempt {
    /// It ends with the task, in which observers follow the lab's own checks.
    lab: LabFolder,
    index: usize,
    own_check_count: usize,
    submission: Submission,
    options: GradeOptions,
}

impl Attempt {
    pub fn new(lab: &LabFolder, index: usize, mut steps: Vec<Step>) -> Attempt {
        let mut lab = lab.clone();
        let mut by_task = solution_by_task(&lab);
        steps.push(Step { wait: Some(Wait::For(SETTLE_TIME)), ..Step::default() });
        by_task[index] = steps;
        lab.lab.tasks.truncate(index + 1);
        let checks = &mut lab.lab.tasks[index].checks;
        let own_check_count = checks.len();
        checks.extend(references(checks).into_iter().map(observer));
        let submission = Submission { steps: joined(&lab, by_task), ..lab.solution.clone() };
        Attempt { lab, index, own_check_count, submission, options: for_verdicts("probe", SEED) }
    }

    /// See [`SharedStart::advance`].
    pub fn advance(&self, start: &SharedStart) {
        start.advance(self.grading(), self.index);
    }

    /// See [`SharedStart::grade`].
    pub fn grade(&self, start: &SharedStart) -> Outcome {
        start.grade(self.grading(), self.index, |run| self.outcome(run))
    }

    /// See [`SharedStart::finish`].
    pub fn finish(&self, start: &SharedStart) -> Outcome {
        self.outcome(start.finish(self.grading()))
    }

    fn grading(&self) -> Grading<'_> {
        Grading { until: deadline(&self.lab), ..Grading::of(&self.lab, &self.submission, &self.options) }
    }

    fn outcome(&self, GradedRun { mut report, observation, .. }: GradedRun) -> Outcome {
        let errors = report.bugs.len() + report.steps.iter().filter(|step| step.error.is_some()).count();
        let mut checks = report.tasks.swap_remove(self.index).checks;
        let observed = |check: CheckReport| match &check.evidence["observed"] {
            Value::Array(items) => items.clone(),
            Value::Null => Vec::new(),
            object => vec![object.clone()],
        };
        let objects = checks.split_off(self.own_check_count).into_iter().map(observed).collect();
        let stored = observation.objects();
        Outcome { checks, objects, inventory: inventory::of(&stored), stored, tables: report.tables, errors }
    }
}

/// The solution's deadline for steps. Runs can share their start only if they have the same one.
pub(crate) fn deadline(lab: &LabFolder) -> Duration {
    Grading::of(lab, &lab.solution, &GradeOptions::default()).until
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
