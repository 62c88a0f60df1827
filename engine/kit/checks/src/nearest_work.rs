//! Chooses the part of the student's own work that a failed check shows. A result, such as a refused connection, is often
//! far from its mistake, which is in something that the student has written or run.
//!
//! The choice is the same for all verbs. The objects that the check involves come first. If the check hides something,
//! the choice does not depend on what the check reads, because that would give it away.

use std::collections::BTreeSet;

use labkit_api::json::{Json, controller_of};
use labkit_notation::duration::millis;
use labkit_notation::objects::ObjectRef;
use labkit_reports::finding::Subject;
use labkit_reports::report::{CheckReport, StepReport};
use labkit_run::findings::{Datum, Fact, Finding};
use labkit_run::has_word;
use labkit_run::state::Run;
use labkit_run::state::work::{Change, StudentStep};
use labkit_text::text;
use serde_json::Value;

use crate::check::Check;
use crate::check_verb::Input;

const CHANGES_MAX: usize = 4;
const COMMANDS_MAX: usize = 4;
/// The most lines of a command, and the most characters in each.
const LINES_MAX: usize = 8;
const LINE_LENGTH_MAX: usize = 200;

/// How much of the mistake a finding shows by itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Distance {
    /// It names a wrong field of an object, a wrong write, or the cause.
    Near,
    /// It says that an object does not exist.
    Missing,
    /// It states a result.
    Far,
}

impl Check {
    /// Returns the student's changes and commands that a failed check shows with its finding.
    pub(crate) fn nearest_work(&self, run: &Run, finding: &Finding) -> Vec<Subject> {
        // The student of a live lab has seen each command and its error in the terminal.
        let steps = if run.is_replay() { Vec::new() } else { run.student_steps() };
        if let Some(step) = step_at_time_limit(run, &steps)
            && self.answer.as_ref().is_none_or(|answer| run.answered(&answer.id).is_none())
        {
            return vec![subject_of_step(step)];
        }
        // An answer, a source or a submitted file is itself the work that has failed.
        let is_of_files = !self.of_submitted_files().is_empty() && self.selectors().is_empty();
        if self.answer.is_some()
            || is_of_files
            || self.trial.as_ref().is_some_and(|trial| trial.program.is_some())
        {
            return Vec::new();
        }
        let distance = if self.hide.is_some() { Distance::Far } else { self.distance(finding) };
        let objects = if self.has_secret() { Vec::new() } else { self.involved_objects(finding) };
        let changes = run.student_changes();
        let failed = failed_step(&steps, &objects, distance);
        let has_changed_object = changes.iter().any(|change| change.is_of_current_task);
        let mut work = match distance {
            Distance::Missing | Distance::Far if !has_changed_object => last_commands(&steps, failed),
            Distance::Far => self.changes_to_show(run, &changes, &objects),
            Distance::Near | Distance::Missing => Vec::new(),
        };
        work.extend(failed.map(subject_of_step));
        work
    }

    fn has_secret(&self) -> bool {
        self.has_hidden_part() || !self.secrets.is_empty()
    }

    /// Returns the changes that involve the check's objects, or else all changes of the current task.
    fn changes_to_show(&self, run: &Run, changes: &[Change], objects: &[ObjectRef]) -> Vec<Subject> {
        if !self.has_secret() {
            let involved = subjects_of_changes(self.involved_changes(run, changes, objects));
            if !involved.is_empty() {
                return involved;
            }
        }
        subjects_of_changes(changes.iter().filter(|change| change.is_of_current_task).collect())
    }

    /// Whether the check, or one inside it, has `hide`.
    pub(crate) fn has_hidden_part(&self) -> bool {
        self.hide.is_some() || self.inner().iter().any(Check::has_hidden_part)
    }

    fn distance(&self, finding: &Finding) -> Distance {
        if finding.cause.is_some() || self.as_verb().input() == Input::Store {
            return Distance::Near;
        }
        let Some(subject) = finding.subjects.first() else { return Distance::Far };
        if subject.is_missing() {
            return Distance::Missing;
        }
        let names_wrong_field =
            subject.object.is_some() && subject.facts.iter().any(|fact| fact.wanted.is_some());
        if names_wrong_field && finding.stuck.is_none() { Distance::Near } else { Distance::Far }
    }

    /// What the check selects, and what its finding is about.
    fn involved_objects(&self, finding: &Finding) -> Vec<ObjectRef> {
        let mut objects = self.selectors();
        objects.extend(finding.subjects.iter().filter_map(|subject| subject.object.clone()));
        objects.extend(finding.stuck.clone());
        objects
    }

    /// The changes that can decide the check, and then those that refer to an involved object or that one refers to.
    /// In a puzzle, work of earlier tasks would point to the broken object.
    fn involved_changes<'a>(
        &self,
        run: &Run,
        changes: &'a [Change],
        objects: &[ObjectRef],
    ) -> Vec<&'a Change> {
        let candidates = changes.iter().filter(|change| change.is_of_current_task || !self.hides_cause);
        let (mut involved, others): (Vec<&Change>, Vec<&Change>) = candidates.partition(|change| {
            self.as_verb().place_in(&change.object).is_some()
                || objects.iter().any(|of| of.names(&change.object))
        });
        let pods: Vec<_> = objects.iter().flat_map(|of| run.pods(of).unwrap_or_default()).collect();
        let mut names = BTreeSet::new();
        let mut mentioned = BTreeSet::new();
        for object in involved.iter().map(|change| &change.object).chain(pods.iter().map(|pod| &pod.json)) {
            names.insert(object.name());
            collect_strings(&object["spec"], &mut mentioned);
        }
        names.extend(objects.iter().filter_map(|of| of.name.as_deref()));
        let is_linked = |change: &&Change| {
            let mut texts = BTreeSet::new();
            collect_strings(&change.object["spec"], &mut texts);
            mentioned.contains(change.object.name()) || !texts.is_disjoint(&names)
        };
        let linked: Vec<&Change> = others.into_iter().filter(is_linked).collect();
        involved.extend(linked);
        if !involved.iter().any(|change| change.is_of_current_task) {
            involved.extend(changes.iter().filter(|change| change.is_of_current_task));
        }
        involved
    }
}

fn collect_strings<'a>(value: &'a Value, texts: &mut BTreeSet<&'a str>) {
    match value {
        Value::String(text) => texts.extend([text.as_str()]),
        Value::Array(items) => items.iter().for_each(|item| collect_strings(item, texts)),
        Value::Object(fields) => fields.values().for_each(|field| collect_strings(field, texts)),
        _ => {}
    }
}

/// Describes the first few changes. Those of the current task come first, and objects with a controller last, so that the
/// pods that a drain has evicted do not crowd out the node.
fn subjects_of_changes(mut changes: Vec<&Change>) -> Vec<Subject> {
    changes.sort_by_key(|change| (!change.is_of_current_task, controller_of(&change.object).is_some()));
    changes.into_iter().filter_map(Change::subject).take(CHANGES_MAX).collect()
}

/// The step that was still running when the time of the run was up, so that the later ones have failed.
fn step_at_time_limit<'a>(run: &Run, steps: &'a [StudentStep]) -> Option<&'a StepReport> {
    if run.now() < run.until {
        return None;
    }
    let first_late = steps.iter().position(|step| step.report.at_ms >= millis(run.until))?;
    let running = &steps[..first_late].last()?.report;
    running.error.is_some().then_some(running)
}

/// The last failed step that names an involved object. Without one, a finding that does not show the mistake gets the
/// last failed step of the task.
fn failed_step<'a>(
    steps: &'a [StudentStep],
    objects: &[ObjectRef],
    distance: Distance,
) -> Option<&'a StepReport> {
    let failed = || steps.iter().rev().filter(|step| step.report.error.is_some());
    let names_object = |step: &&StudentStep| {
        let error = step.report.error.as_deref().unwrap_or_default();
        let mut names = objects.iter().filter_map(|of| of.name.as_deref());
        names.any(|name| has_word(&step.report.command, name) || has_word(error, name))
    };
    let step = match failed().find(names_object) {
        None if distance != Distance::Near => failed().find(|step| step.is_of_current_task),
        naming => naming,
    };
    Some(&step?.report)
}

/// Describes the task's last commands other than `failed`. They stand for work that leaves no object behind, such as that on
/// a node or in etcd.
fn last_commands(steps: &[StudentStep], failed: Option<&StepReport>) -> Vec<Subject> {
    let of_task = steps.iter().filter(|step| step.is_of_current_task).map(|step| &step.report);
    // A step without a command line is written as a comment.
    let commands: Vec<&StepReport> =
        of_task.filter(|step| Some(*step) != failed && !step.command.starts_with('#')).collect();
    commands[commands.len().saturating_sub(COMMANDS_MAX)..].iter().copied().map(subject_of_step).collect()
}

fn subject_of_step(step: &StepReport) -> Subject {
    let error = step.error_text().map(|error| Fact::new(text!("error"), Datum::Words(error)));
    Subject::new(text!("ran {command}", command = excerpt(&step.command)), error.into_iter().collect())
}

/// The first and the last lines of a command. A script for a node ends with a line that has only its closing quote.
fn excerpt(command: &str) -> String {
    let command = command.replace("\\\n", " ").replace("\n'", "'");
    let shortened = |line: &str| match line.char_indices().nth(LINE_LENGTH_MAX) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line.to_owned(),
    };
    let mut lines: Vec<String> =
        command.lines().filter(|line| !line.trim().is_empty()).map(shortened).collect();
    if lines.len() > LINES_MAX {
        lines.splice(LINES_MAX / 2..=lines.len() - LINES_MAX / 2, ["…".to_owned()]);
    }
    lines.join("\n")
}

/// Leaves each piece of work only in the first finding of a task that has it.
pub(crate) fn show_work_once(reports: &mut [CheckReport]) {
    let mut shown: Vec<Subject> = Vec::new();
    for finding in reports.iter_mut().map(|report| &mut report.finding) {
        finding.work.retain(|subject| !shown.contains(subject));
        shown.extend(finding.work.iter().cloned());
    }
}
