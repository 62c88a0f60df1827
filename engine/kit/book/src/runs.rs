//! The runs of the reference solutions, reduced to what a book shows of them.

use std::sync::Arc;

use labkit_reports::picture::Excerpt;
use labkit_reports::report::{CheckReport, Report};
use labkit_text::Text;
use serde::{Deserialize, Serialize};

/// The runs of a course. The page of a lab without a run says so.
#[derive(Debug, Default)]
pub struct Runs {
    pub finished: Vec<ReferenceRun>,
    /// The names of the labs whose runs a later version of the book will have.
    pub pending: Vec<String>,
}

impl Runs {
    pub(crate) fn of_lab(&self, name: &str) -> Option<&ReferenceRun> {
        self.finished.iter().find(|run| run.report.lab == name)
    }
}

/// The run of a lab's reference solution. Its serialized form gives the same pages.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ReferenceRun {
    /// Without the timeline, because the excerpt has the messages.
    pub report: Report,
    pub excerpt: Arc<Excerpt>,
    /// One for each check. A serialized report lacks the fields that they are made of.
    pub(crate) comparisons: Vec<Comparison>,
}

/// What a check has wanted and found.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Comparison {
    /// The correct answer to a question that has failed.
    pub expected: Option<Text>,
    pub actual: Text,
}

impl ReferenceRun {
    pub fn new(report: Report, excerpt: Excerpt) -> ReferenceRun {
        let comparisons = report.checks().map(|(_, check)| Comparison::of(check)).collect();
        ReferenceRun {
            report: Report { timeline: Vec::new(), ..report },
            excerpt: excerpt.into(),
            comparisons,
        }
    }

    pub(crate) fn without_withheld_checks(&self) -> ReferenceRun {
        let compared = self.report.checks().zip(&self.comparisons);
        let visible = compared.filter(|((_, check), _)| !check.withheld);
        let comparisons = visible.map(|(_, comparison)| comparison.clone()).collect();
        let mut report = self.report.clone();
        for task in &mut report.tasks {
            task.checks.retain(|check| !check.withheld);
        }
        report.points = report.checks().map(|(_, check)| check.points).sum();
        report.points_max = report.checks().map(|(_, check)| check.points_max).sum();
        ReferenceRun { report, excerpt: self.excerpt.clone(), comparisons }
    }
}

impl Comparison {
    fn of(check: &CheckReport) -> Comparison {
        Comparison { expected: check.finding.wanted_answer(), actual: check.summary() }
    }
}
