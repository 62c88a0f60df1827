//! Names the lines of a student's manifests that a failed check is about.

use std::collections::BTreeSet;

use labkit_course::{Lab, Submission};
use labkit_reports::report::{Report, Verdict};
use labkit_steps::Step;
use labkit_text::{Text, text};

/// Maximum number of places for one check.
const PLACES_MAX: usize = 3;

pub(crate) fn add_places(report: &mut Report, lab: &Lab, submission: &Submission) {
    let objects = Vec::from_iter(submission.steps.iter().filter_map(Step::found_object));
    let reports = report.tasks.iter_mut().flat_map(|task| &mut task.checks);
    for (check, report) in lab.checks().zip(reports).filter(|(_, report)| report.verdict == Verdict::Failed) {
        let places = objects
            .iter()
            .filter_map(|(object, origin)| Some(origin.place(&check.verb().1.place_in(object)?)));
        let places = Vec::from_iter(BTreeSet::from_iter(places.take(PLACES_MAX))).join(", ");
        if places.is_empty() {
            continue;
        }
        let (expected, actual) = report.values();
        let languages = expected.languages().chain(actual.languages());
        let error = report.error.is_some().then(|| {
            Text::from_fn(languages, |language| report.error_in(language).unwrap_or_default().to_owned())
        });
        *report = report.clone().with_values(&expected, &text!("{actual} (see {places})"), error);
    }
}
