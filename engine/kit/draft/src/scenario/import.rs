//! Writes the lab of a scenario, and finds out which of its tasks work.

use labkit_cluster::BootError;
use labkit_course::{LabFolder, MemoryFiles, load_lab};
use labkit_notation::diagnostic::Diagnostic;
use labkit_replay::{for_verdicts, grade};
use labkit_reports::report::{TaskReport, Verdict};
use labkit_text::{Text, text};
use serde::Serialize;

use crate::scenario::backend::Backend;
use crate::scenario::content::{Scenario, Task};
use crate::scenario::lab_files::Adjustments;
use crate::scenario::rehearsal::{SEED, ScenarioGap, Verification, rehearse};

#[derive(Debug)]
pub struct ImportedLab {
    pub files: MemoryFiles,
    pub tasks: Vec<TaskOutcome>,
    pub gaps: Vec<ScenarioGap>,
    /// The parts of the scenario that the lab lacks, and the scripts of the setup that have failed.
    pub warnings: Vec<Text>,
}

/// How the verification of a task has behaved in the simulation.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct TaskOutcome {
    pub id: String,
    pub title: String,
    pub fails_at_start: bool,
    /// Why the lab's solution does not earn the task's point.
    pub failure: Option<Text>,
}

#[derive(Debug)]
pub enum ImportError {
    /// The lab's own files are invalid.
    Load(Vec<Diagnostic>),
    Boot(BootError),
}

impl ImportedLab {
    fn working_tasks(&self) -> usize {
        self.tasks.iter().filter(|task| task.works()).count()
    }
}

impl TaskOutcome {
    pub fn works(&self) -> bool {
        self.fails_at_start && self.failure.is_none()
    }
}

impl Scenario {
    /// Plays the lab in the simulation. Starts its own async runtime, so it must not be called from within one.
    pub fn import(&self, name: &str) -> Result<ImportedLab, ImportError> {
        let tainted = self.import_with(name, Adjustments::default())?;
        if self.backend == Backend::OneNode || tainted.working_tasks() == self.tasks.len() {
            return Ok(tainted);
        }
        // Some scenarios for the same image count on the taint of its control plane, and others on its absence.
        let mut untainted =
            self.import_with(name, Adjustments { removes_taint: true, ..Adjustments::default() })?;
        if untainted.working_tasks() <= tainted.working_tasks() {
            return Ok(tainted);
        }
        untainted.warnings.push(text!(
            "the setup removes the taint of the control plane, because more tasks work without it"
        ));
        Ok(untainted)
    }

    /// Plays the lab to find the setup scripts that fail, and then grades its solution with these failures ignored.
    fn import_with(&self, name: &str, mut adjustments: Adjustments) -> Result<ImportedLab, ImportError> {
        let strict = load(&self.lab_files_with(name, &adjustments))?;
        let mut rehearsal = rehearse(&strict).map_err(ImportError::Boot)?;
        let mut warnings = self.warnings.clone();
        for (file, error) in &rehearsal.failed_setups {
            warnings.push(text!("{file} has failed, so the setup may be incomplete: {error}"));
        }

        adjustments.failing = rehearsal.failed_setups.keys().cloned().collect();
        adjustments.endless = std::mem::take(&mut rehearsal.endless_setups);
        for file in &adjustments.endless {
            warnings.push(text!("{file} does not end, so it keeps running beside the student"));
        }
        let files = self.lab_files_with(name, &adjustments);
        let lab = load(&files)?;
        let report = grade(&lab, &lab.solution, &for_verdicts("solution", SEED));
        warnings.extend(report.bugs.iter().map(Text::plain));
        for gap in report.gaps.iter().filter(|gap| !gap.is_offline) {
            rehearsal.add_gap("lab.yaml", gap.text.clone());
        }
        let mut tasks = Vec::new();
        for (task, verification) in self.tasks.iter().zip(&rehearsal.verifications) {
            let graded = report.tasks.iter().find(|graded| graded.id == task.id);
            tasks.push(TaskOutcome {
                id: task.id.clone(),
                title: task.title.clone(),
                fails_at_start: !verification.passes_before,
                failure: failure(task, *verification, graded),
            });
        }
        Ok(ImportedLab { files, tasks, gaps: rehearsal.gaps, warnings })
    }
}

fn load(files: &MemoryFiles) -> Result<LabFolder, ImportError> {
    load_lab(files, "").and_then(LabFolder::with_valid_submissions).map_err(ImportError::Load)
}

/// Explains why the solution does not earn the point of a task, if it does not.
fn failure(task: &Task, verification: Verification, graded: Option<&TaskReport>) -> Option<Text> {
    let Some(check) = graded.and_then(|graded| graded.checks.first()) else {
        return Some(text!("The run of the solution has not reached this task."));
    };
    if check.verdict == Verdict::Passed {
        return None;
    }
    if task.sections.iter().all(|section| section.page.blocks.is_empty()) {
        return Some(text!("Its page has no commands and no whole manifests, so it has no solution."));
    }
    let mut finding = check.finding.clone();
    finding.context.clear();
    let found = finding.summary();
    if verification.passes_after {
        return Some(text!(
            "It passes in the cluster itself, but not in the copy that a check runs in, whose containers start again: {found}"
        ));
    }
    Some(text!("It still fails after the commands of its page: {found}"))
}
