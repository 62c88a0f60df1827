//! The results of all trials.

use labkit_checks::{Check, Task};
use labkit_reports::report::Report;
use labkit_text::Text;

use crate::real_time::{Finding, report_task};

#[derive(Debug)]
pub struct Findings {
    pub report: Report,
    /// In the order of the report's checks.
    pub trials: Vec<TrialFinding>,
}

#[derive(Debug)]
pub struct TrialFinding {
    pub check: Check,
    pub finding: Finding,
}

impl Findings {
    /// `report` names the lab. `findings` has one entry for each check of the tasks.
    pub(crate) fn new(mut report: Report, tasks: &[Task], findings: Vec<Finding>) -> Findings {
        let mut rest = findings.iter();
        report.tasks.clear();
        for task in tasks {
            let of_task: Vec<&Finding> = rest.by_ref().take(task.checks.len()).collect();
            report.tasks.push(report_task(task, &of_task));
        }
        report.points = report.checks().map(|(_, check)| check.points).sum();
        let checks = tasks.iter().flat_map(|task| task.checks.clone());
        Findings {
            report,
            trials: checks.zip(findings).map(|(check, finding)| TrialFinding { check, finding }).collect(),
        }
    }

    /// Returns why a trial has no verdict.
    pub fn undecided(&self) -> Option<&Text> {
        self.trials.iter().find_map(|trial| match &trial.finding {
            Finding::Undecided(why) => Some(why),
            _ => None,
        })
    }
}
