//! Runs the trials of a lab's controller against a command.

use std::sync::OnceLock;

use labkit_checks::{Check, Task};
use labkit_cluster::Cluster;
use labkit_course::Lab;
use labkit_reports::report::Report;
use labkit_run::program_cases::Case;
use labkit_text::{Text, text};

use crate::bench::{Bench, Setup, in_parallel};
use crate::findings::Findings;
use crate::real_time::{Finding, Subject};

/// The trials and the runs to try.
#[derive(Debug, Clone, Copy, Default)]
pub struct Selection<'a> {
    /// By default, the first controller that has trials.
    pub program: Option<&'a str>,
    /// Only the trial with this id.
    pub trial: Option<&'a str>,
    /// The seeds from 1 to this number are tried.
    pub seeds: u64,
    /// Only the undisturbed run and that of this seed.
    pub seed: Option<u64>,
}

/// Runs the selected trials of a lab side by side. A trial waits for those that it comes `after`.
///
/// `lab` has its variants filled in. The report has only the selected trials, but the points of the whole lab as its maximum.
pub fn try_lab(bench: &Bench<'_>, lab: &Lab, selection: Selection<'_>) -> Result<Findings, Text> {
    let subject = subject(bench, lab, selection)?;
    let tasks = selected_tasks(lab, &subject.name, selection.trial)?;
    let setup = Setup { cluster: lab.cluster.clone(), subject };
    let mut trials = Vec::new();
    for task in &tasks {
        for check in &task.checks {
            trials.push(Trial { task, check, has_passed: OnceLock::new() });
        }
    }
    let findings = in_parallel(&trials, |trial| {
        let _fallback = FailsUnlessSet(&trial.has_passed);
        let mut awaited = trials.iter().filter(|other| trial.comes_after(other));
        let may_run = awaited.all(|other| *other.has_passed.wait());
        let finding =
            if may_run { try_check(bench, &setup, trial.check, selection) } else { Finding::NotTried };
        trial.has_passed.get_or_init(|| finding.has_passed());
        finding
    });
    let report = Report {
        lab: lab.metadata.name.clone(),
        title: lab.title.clone(),
        points_max: lab.points_max(),
        warnings: bench.warnings(),
        ..Report::default()
    };
    Ok(Findings::new(report, &tasks, findings))
}

struct Trial<'a> {
    task: &'a Task,
    check: &'a Check,
    /// Set when the trial has ended.
    has_passed: OnceLock<bool>,
}

impl Trial<'_> {
    /// Whether `after` names the other trial, as `check` in the same task or as `task/check`.
    fn comes_after(&self, other: &Trial<'_>) -> bool {
        let after = &self.check.after;
        (self.task.id == other.task.id && after.contains(&other.check.id))
            || after.contains(&format!("{}/{}", other.task.id, other.check.id))
    }
}

/// Marks a trial as failed on drop, unless it has a result. Otherwise a panic would block the trials that wait for it.
struct FailsUnlessSet<'a>(&'a OnceLock<bool>);

impl Drop for FailsUnlessSet<'_> {
    fn drop(&mut self) {
        self.0.get_or_init(|| false);
    }
}

fn program_of(check: &Check) -> Option<&str> {
    check.trial.as_ref()?.program.as_deref()
}

/// Finds the program that the command replaces: the selected one, else that of the selected trial, else the first.
fn subject(bench: &Bench<'_>, lab: &Lab, selection: Selection<'_>) -> Result<Subject, Text> {
    let is_selected = |check: &&Check| selection.trial.is_some_and(|id| id == check.id);
    let tried = lab.checks().filter(is_selected).chain(lab.checks()).filter_map(program_of);
    let mut programs =
        selection.program.into_iter().chain(tried).map(|name| (name, &lab.cluster.programs[name]));
    let (name, spec) = programs.find(|(_, spec)| spec.can_be_command()).ok_or_else(|| {
        text!(
            "the lab {lab} has no trials of a controller, so it cannot test a command",
            lab = lab.metadata.name
        )
    })?;
    Ok(Subject { name: name.to_owned(), spec: spec.clone(), patience: bench.options.patience })
}

/// Returns the tasks with only the selected trials. These do not wait for a check that is left out.
fn selected_tasks(lab: &Lab, program: &str, id: Option<&str>) -> Result<Vec<Task>, Text> {
    let mut tasks = lab.tasks.clone();
    for Task { checks, .. } in &mut tasks {
        checks.retain(|check| program_of(check) == Some(program) && id.is_none_or(|id| id == check.id));
        let ids: Vec<_> = checks.iter().map(|check| check.id.clone()).collect();
        for check in checks {
            check.after.retain(|name| name.contains('/') || ids.contains(name));
        }
    }
    tasks.retain(|task| !task.checks.is_empty());
    if tasks.is_empty() {
        let trials = lab.checks().filter(|check| program_of(check) == Some(program));
        let ids = trials.map(|check| check.id.as_str()).collect::<Vec<_>>().join(", ");
        let id = id.unwrap_or_default();
        return Err(text!("there is no trial `{id}`; there are {ids}"));
    }
    Ok(tasks)
}

/// Runs a trial without faults and, if that passes, with each of its cases.
fn try_check(bench: &Bench<'_>, setup: &Setup, check: &Check, selection: Selection<'_>) -> Finding {
    let trial = check.trial.as_ref().expect("only trials are selected");
    let play = async |cluster: Cluster, case: &Case| setup.subject.attempt(cluster, check, case).await;
    let undisturbed = match bench.try_case(setup, &Case::default(), &play) {
        Finding::Decided(attempt) if attempt.has_passed() => attempt,
        other => return other,
    };
    let cases = match selection.seed {
        Some(seed) => vec![undisturbed.case_of_seed(trial, seed)],
        None => undisturbed.cases(trial, selection.seeds),
    };
    // A run with one fault is easier to understand, so the seeds come after those.
    let (seeded, single): (Vec<Case>, Vec<Case>) = cases.into_iter().partition(|case| case.seed > 0);
    let failure = [single, seeded].iter().find_map(|cases| bench.first_failure(setup, cases, &play));
    failure.unwrap_or(Finding::Decided(undisturbed))
}
