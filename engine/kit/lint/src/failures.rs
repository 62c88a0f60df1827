//! Describes the failures of a run for the lab's author.

use labkit_reports::report::Report;
use labkit_text::{Text, text};

/// The failed checks of a report, with their expected and actual values.
pub(crate) fn failure_summary(report: &Report) -> Text {
    let mut failures = Vec::new();
    for (task, check) in report.checks().filter(|(_, check)| !check.verdict.is_good()) {
        let id = &check.id;
        let (expected, actual) = check.values();
        if expected.en.is_empty() || check.expects_code {
            failures.push(actual.map(|actual| format!("{task}/{id} ({actual})")));
        } else {
            failures.push(text!("{task}/{id} (expected {expected}; actual {actual})"));
        }
    }
    Text::joined(&failures, "; ")
}
