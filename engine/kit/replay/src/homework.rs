//! Tells a student which manifests the cluster has refused, and which namespaces labkit has created for them.

use labkit_course::Submission;
use labkit_notation::objects::ObjectRef;
use labkit_reports::finding::{Datum, Fact, Subject};
use labkit_reports::report::{Report, StepReport};
use labkit_steps::{Apply, Step};
use labkit_text::{Text, text};
use serde_json::Value;

use crate::replay::Script;

/// Returns a sentence for each refusal, for the reports that do not list the steps.
pub fn refused_manifests(report: &Report, submission: &Submission) -> Vec<Text> {
    let commands: Vec<String> = manifest_steps(submission).map(|step| step.as_verb().command()).collect();
    let steps = report.steps.iter().filter(|step| commands.contains(&step.command));
    let mut refusals = Vec::new();
    for error in steps.filter_map(|step| step.error_text()) {
        let refusal = text!("the cluster has refused {error}");
        // An object can be applied in several tasks.
        if !refusals.contains(&refusal) {
            refusals.push(refusal);
        }
    }
    refusals
}

/// Gives each finding about an object whose manifest was refused that refusal as its cause.
pub(crate) fn add_refusals(report: &mut Report, script: &Script) {
    let mut refusals = Vec::new();
    for (step, result) in manifest_results(report, script) {
        if let (Some((object, origin)), Some(error)) = (step.found_object(), result.error_text()) {
            refusals.push(Refusal { object, file: &origin.file, error });
        }
    }
    let refusal_of = |subject: &Subject| {
        let object = subject.object.clone().or_else(|| ObjectRef::parse(&subject.name.en).ok())?;
        refusals.iter().find(|refusal| object.names(refusal.object))
    };
    for check in report.tasks.iter_mut().flat_map(|task| &mut task.checks) {
        let mut finding = check.finding.clone();
        let mut subjects = finding.subjects.iter_mut();
        let Some((refusal, subject)) = subjects.find_map(|subject| Some((refusal_of(subject)?, subject)))
        else {
            continue;
        };
        subject.facts.push(Fact::new(text!("refused manifest"), Datum::plain(refusal.file)));
        let verdict = Fact::new(text!("manifest"), Datum::Words(text!("refused")));
        subject.facts.push(verdict.evidently_wanting(Datum::Words(text!("applied"))));
        let error = &refusal.error;
        finding.cause = Some(text!("the cluster has refused {error}"));
        // The cause repeats the error of the step.
        let is_repeated = |fact: &Fact| fact.found.text().en.starts_with(refusal.file);
        finding.work.retain(|work| !work.facts.iter().any(is_repeated));
        check.finding = finding.finished();
    }
}

/// An object of a student's manifest that the API server has refused.
struct Refusal<'a> {
    object: &'a Value,
    file: &'a str,
    error: Text,
}

/// Pairs each step that applies a student's manifest with its result.
fn manifest_results<'a>(report: &Report, script: &'a Script) -> Vec<(&'a Step, StepReport)> {
    // The report begins with the lab's setup, and then has the steps in the same order, with others between them.
    let mut results = report.steps.iter().skip(script.lab.setup.len());
    let mut pairs = Vec::new();
    for step in manifest_steps(&script.submission) {
        let command = step.as_verb().command();
        pairs.extend(results.find(|result| result.command == command).map(|result| (step, result.clone())));
    }
    pairs
}

pub(crate) fn add_created_namespaces(report: &mut Report, script: &Script) {
    for (_, result) in manifest_results(report, script) {
        if let Some(namespace) = Apply::created_namespace(&result.output) {
            report
                .warnings
                .push(text!("no manifest defines the namespace {namespace}, so labkit has created it"));
        }
    }
}

fn manifest_steps(submission: &Submission) -> impl Iterator<Item = &Step> {
    submission.steps.iter().filter(|step| step.found_object().is_some())
}
