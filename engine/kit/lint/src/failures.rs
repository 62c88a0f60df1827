//! Describes the failures of a run for the lab's author.

use labkit_reports::report::Report;
use labkit_text::Text;

/// The failed checks of a report, each with its finding.
pub(crate) fn failure_summary(report: &Report) -> Text {
    let mut failures = Vec::new();
    for (task, check) in report.checks().filter(|(_, check)| !check.verdict.is_good()) {
        let id = &check.id;
        failures.push(check.finding.comparison().map(|found| format!("{task}/{id} ({found})")));
    }
    Text::joined(&failures, "; ")
}
