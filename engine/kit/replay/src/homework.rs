//! Tells a student which manifests the cluster has refused, and which namespaces labkit has created for them.

use labkit_course::Submission;
use labkit_notation::objects::ObjectRef;
use labkit_reports::finding::{Datum, Fact};
use labkit_reports::report::{Report, StepReport};
use labkit_steps::Step;
use labkit_text::{Text, text};
use serde_json::Value;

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

/// Gives each finding about a missing object the refusal of that object as its cause.
pub(crate) fn add_refusals(report: &mut Report, submission: &Submission) {
    let refusals = refusals(report, submission);
    for check in report.tasks.iter_mut().flat_map(|task| &mut task.checks) {
        let Some(mut finding) = check.finding.clone() else { continue };
        let Some(subject) = finding.subjects.iter_mut().find(|subject| subject.is_missing()) else {
            continue;
        };
        let Ok(missing) = ObjectRef::parse(&subject.name.en) else { continue };
        let Some(refusal) = refusals.iter().find(|refusal| missing.names(refusal.object)) else { continue };
        subject.facts.push(Fact::new(text!("refused manifest"), Datum::plain(refusal.file)));
        let error = &refusal.error;
        finding.cause = Some(text!("the cluster has refused {error}"));
        // The cause repeats the error of the step.
        let is_repeated = |fact: &Fact| fact.found.text().en.starts_with(refusal.file);
        finding.work.retain(|work| !work.facts.iter().any(is_repeated));
        check.replace_finding(finding);
    }
}

/// An object of a student's manifest that the API server has refused.
struct Refusal<'a> {
    object: &'a Value,
    file: &'a str,
    error: Text,
}

fn refusals<'a>(report: &Report, submission: &'a Submission) -> Vec<Refusal<'a>> {
    // The report has the steps in the same order, with others between them.
    let mut results = report.steps.iter();
    let mut refusals = Vec::new();
    for step in &submission.steps {
        let Some((object, origin)) = step.found_object() else { continue };
        let command = step.as_verb().command();
        if let Some(error) = results.find(|result| result.command == command).and_then(StepReport::error_text)
        {
            refusals.push(Refusal { object, file: &origin.file, error });
        }
    }
    refusals
}

pub(crate) fn add_created_namespaces(report: &mut Report, submission: &Submission) {
    let applies: Vec<_> = manifest_steps(submission).filter_map(|step| step.apply.as_ref()).collect();
    for step in &report.steps {
        if let Some(namespace) = applies.iter().find_map(|apply| apply.created_namespace(&step.output)) {
            report
                .warnings
                .push(text!("no manifest defines the namespace {namespace}, so labkit has created it"));
        }
    }
}

fn manifest_steps(submission: &Submission) -> impl Iterator<Item = &Step> {
    submission.steps.iter().filter(|step| step.found_object().is_some())
}
