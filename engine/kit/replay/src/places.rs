//! Names the lines of a student's manifests that a failed check is about.

use std::collections::BTreeSet;

use labkit_course::{Lab, Submission};
use labkit_reports::finding::Finding;
use labkit_reports::report::{Report, Verdict};
use labkit_steps::Step;

/// Maximum number of places for one check.
const PLACES_MAX: usize = 3;

pub(crate) fn add_places(report: &mut Report, lab: &Lab, submission: &Submission) {
    let objects = Vec::from_iter(submission.steps.iter().filter_map(Step::found_object));
    let reports = report.tasks.iter_mut().flat_map(|task| &mut task.checks);
    for (check, report) in lab.checks().zip(reports).filter(|(_, report)| report.verdict == Verdict::Failed) {
        let Some(check) = check.as_evaluated(&report.evidence) else { continue };
        let places = objects
            .iter()
            .filter_map(|(object, origin)| Some(origin.place(&check.verb().1.place_in(object)?)));
        let places = BTreeSet::from_iter(places.take(PLACES_MAX));
        let Some(finding) = report.finding.take_if(|_| !places.is_empty()) else { continue };
        report.replace_finding(Finding { places: places.into_iter().collect(), ..finding });
    }
}
