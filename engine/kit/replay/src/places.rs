//! Names the lines of a student's manifests that a failed check is about.

use labkit_course::{Lab, Submission};
use labkit_reports::finding::Finding;
use labkit_reports::report::Report;
use labkit_steps::Step;

/// Maximum number of places for one check.
const PLACES_MAX: usize = 3;

pub(crate) fn add_places(report: &mut Report, lab: &Lab, submission: &Submission) {
    let objects: Vec<_> = submission.steps.iter().filter_map(Step::found_object).collect();
    let reports = report.tasks.iter_mut().flat_map(|task| &mut task.checks);
    for (check, report) in lab.checks().zip(reports).filter(|(_, report)| report.has_failed()) {
        let Some(check) = check.as_evaluated(&report.evidence) else { continue };
        let mut places = Vec::new();
        for (object, origin) in &objects {
            if places.len() < PLACES_MAX
                && let Some(field) = check.as_verb().place_in(object)
            {
                places.push(origin.place(&field));
            }
        }
        if places.is_empty() {
            continue;
        }
        places.sort();
        places.dedup();
        report.finding = Finding { places, ..report.finding.clone() }.finished();
    }
}
