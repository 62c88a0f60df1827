//! Describes the failures of a run for the lab's author.

use labkit_reports::report::Report;
use labkit_text::{Text, text};

/// The failed checks of a report, with their expected and actual values.
pub(crate) fn failure_summary(report: &Report) -> Text {
    let failed = report.checks().filter(|(_, check)| !check.verdict.is_good());
    let failed = failed.map(|(task, check)| {
        let (id, (expected, actual)) = (&check.id, check.values());
        if expected.en.is_empty() || check.expects_code {
            return actual.map(|actual| format!("{task}/{id} ({actual})"));
        }
        text!("{task}/{id} (expected {expected}; actual {actual})")
    });
    Text::joined(&failed.collect::<Vec<_>>(), "; ")
}
