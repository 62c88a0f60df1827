//! Fills in the report of a run, apart from its verdicts.

use labkit_checks::{Check, Task, unevaluated_check};
use labkit_course::variants::student_seed;
use labkit_course::{Lab, LabFolder, Played};
use labkit_notation::duration::millis;
use labkit_reports::report::{CheckReport, ComponentRow, Report, Tables, TaskReport, timeline_excerpt};
use labkit_run::state::Run;
use labkit_text::{Text, text};
use serde_json::{Value, json};

/// Warnings about differences between the live run and this one. They explain missing points but never change the
/// score.
pub(crate) fn difference_warnings(lab: &LabFolder, played: &Played, student: Option<&str>) -> Vec<Text> {
    let name = &lab.lab.metadata.name;
    let mut warnings = Vec::new();
    if !played.lab_version.is_empty() && played.lab_version != lab.version() {
        warnings.push(other_version_warning());
    }
    let (Some(author), Some(student)) = (&played.student, student) else { return warnings };
    if student_seed(name, author) != student_seed(name, student) {
        warnings.push(text!(
            "the submission was created by `{own}` but is being graded for `{student}`",
            own = author
        ));
    }
    warnings
}

/// The warning for work that was done before the lab changed.
pub fn other_version_warning() -> Text {
    text!(
        "the submission was created with a different version of this lab; the student may have seen different checks"
    )
}

/// A report of a run in which nothing happened: every check has failed.
pub fn empty(lab: &Lab, seed: u64, submission: &str) -> Report {
    let not_reached = text!("the run ended before this check was evaluated");
    let check = |check: &Check| unevaluated_check(check, not_reached.clone());
    let task = |task: &Task| task_report(task, task.checks.iter().map(check).collect());
    Report {
        lab: lab.metadata.name.clone(),
        title: lab.title.clone(),
        seed,
        submission: submission.to_owned(),
        points_max: lab.points_max(),
        withheld_checks: lab.withheld_checks(),
        tasks: lab.tasks.iter().map(task).collect(),
        ..Report::default()
    }
}

fn task_report(task: &Task, checks: Vec<CheckReport>) -> TaskReport {
    TaskReport { id: task.id.clone(), title: task.title.clone(), checks }
}

/// Report of a task that had not started when the lab was submitted. All its checks fail, as they did live.
pub(crate) fn unreached_task(task: &Task) -> TaskReport {
    let why = text!("this task had not started when the lab was submitted");
    let checks = task.checks.iter().map(|check| unevaluated_check(check, why.clone()));
    task_report(task, checks.collect())
}

/// Adds the messages around the steps, faults and checks of a completed report. This reads the whole trace.
pub(crate) fn add_timeline(run: &Run, report: &mut Report) {
    let records = run.cluster.world().trace().records();
    (report.timeline, report.left_out) = timeline_excerpt(&records, &run.load_ids(), report);
}

/// Fills in the parts of the report that describe the whole run: points, steps, faults and tables.
pub fn complete_report(run: &Run, report: &mut Report, variants: Value) {
    let world = run.cluster.world();
    report.points = report.checks().map(|(_, check)| check.points).sum();
    report.steps = run.steps();
    report.faults = run.fault_reports();
    report.virtual_ms = millis(run.now());
    report.bugs.extend(world.bugs());
    let row = |info: labkit_cluster::ComponentInfo| ComponentRow {
        target: info.target.to_string(),
        state: format!("{:?}", info.state),
        role: info.role.map(str::to_owned),
    };
    let components = run.cluster.simulation().map(labkit_cluster::Cluster::components);
    report.tables = Tables {
        variants,
        answers: json!(run.answers()),
        loads: run.load_table(),
        components: components.into_iter().flatten().map(row).collect(),
    };
}
