//! Tells a student which manifests the cluster has refused, and which namespaces labkit has created for them.

use labkit_course::Submission;
use labkit_reports::report::Report;
use labkit_steps::Step;
use labkit_text::{Text, text};

/// Returns a sentence for each refusal, for the reports that do not list the steps.
pub fn refused_manifests(report: &Report, submission: &Submission) -> Vec<Text> {
    let commands: Vec<String> = manifest_steps(submission).map(|step| step.verb().1.command()).collect();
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
