//! Decides which setups a student must not see yet. A setup prepares the puzzle of its task, so its steps and messages
//! often contain the answer. The timeline, the picture and `labkit explain request` all ask this module.
//!
//! Invariant: only labkit's own views are filtered. Events, audit logs and etcd's history stay as in a real cluster.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::time::Duration;

use labkit_course::{Lab, LabFolder};
use labkit_reports::report::Report;
use labkit_sim::{Record, RecordId};
use labkit_text::{Text, text};

/// How long the effects of a setup's last messages are hidden, too.
const EFFECTS_TIME: Duration = Duration::from_secs(2);

/// For each task, when its setup is shown. The lab's own setup belongs to the first task.
#[derive(Debug)]
pub struct SetupPolicy(Vec<ShownFrom>);

#[derive(Debug, Clone, Copy)]
enum ShownFrom {
    Start,
    EndOfTask,
    /// An exam never gets this far, because its last task does not end.
    EndOfLab,
}

impl SetupPolicy {
    pub fn of(folder: &LabFolder) -> SetupPolicy {
        let lab = &folder.lab;
        let shown = lab.tasks.iter().enumerate().map(|(index, task)| {
            let has_lab_setup = index == 0 && !lab.setup.is_empty();
            if task.setup.is_empty() && !has_lab_setup {
                ShownFrom::Start
            } else if !lab.mode().shows_results() || (lab.hides_faults && has_lab_setup) {
                // In an exam, a student could move on, read the setup, and then reset the task.
                ShownFrom::EndOfLab
            } else if !lab.hides_faults && task.shows_setup {
                ShownFrom::Start
            } else {
                ShownFrom::EndOfTask
            }
        });
        SetupPolicy(shown.collect())
    }

    /// Returns the indexes of the tasks whose setup is hidden, among the first `begun` tasks.
    pub fn hidden(&self, begun: usize, has_ended: impl Fn(usize) -> bool) -> Vec<usize> {
        let is_over = (0..self.0.len()).all(&has_ended);
        let is_hidden = |index: &usize| match self.0[*index] {
            ShownFrom::Start => false,
            ShownFrom::EndOfTask => !has_ended(*index),
            ShownFrom::EndOfLab => !is_over,
        };
        (0..begun.min(self.0.len())).filter(is_hidden).collect()
    }
}

/// Finds the messages of hidden setups in a trace, which it reads at once or piece by piece.
#[derive(Debug, Default)]
pub struct SetupFilter {
    /// The hidden records that can still have hidden effects, and the time until which they can.
    causes: BTreeSet<RecordId>,
    until: Duration,
}

impl SetupFilter {
    /// Returns the hidden ones among the next records. `setups` has the last records before and of each task's setup, and
    /// `booted` is the last record before the lab's own.
    pub fn read(
        &mut self,
        trace: &[Record],
        hidden: &[usize],
        setups: &[(RecordId, RecordId)],
        booted: RecordId,
    ) -> BTreeSet<RecordId> {
        let range = |index: &usize| {
            let (before, last) = *setups.get(*index)?;
            let before = if *index == 0 { booted } else { before };
            Some(before + 1..=last)
        };
        let ranges: Vec<RangeInclusive<RecordId>> = hidden.iter().filter_map(range).collect();
        let mut found = BTreeSet::new();
        for record in trace {
            let is_of_setup = ranges.iter().any(|range| range.contains(&record.id));
            if is_of_setup {
                self.until = record.at + EFFECTS_TIME;
            } else if record.at > self.until {
                self.causes.clear();
            }
            if is_of_setup || record.cause.is_some_and(|cause| self.causes.contains(&cause)) {
                self.causes.insert(record.id);
                found.insert(record.id);
            }
        }
        found
    }
}

/// Tells the student that something is missing from a view.
pub fn notice() -> Text {
    text!(
        "The lab's own preparation is hidden until you have finished, because it would give away the solution."
    )
}

/// Removes the steps of hidden setups from a report, and the faults that the lab hides. Until the lab is over, the tables
/// are removed, too: a variant may be the name of the cause.
pub fn hide_in_report(report: &mut Report, lab: &Lab, hidden: &[usize], is_over: bool) {
    if hidden.contains(&0) {
        let variants = serde_json::from_value(report.tables.variants.clone()).unwrap_or_default();
        let count = lab.setup.iter().filter(|step| step.applies_to(&variants)).count();
        report.steps.drain(..count.min(report.steps.len()));
    }
    if !is_over {
        report.faults.retain(|fault| !lab.hides_fault(&fault.id));
        report.tables = Default::default();
    }
    if !hidden.is_empty() {
        report.warnings.push(notice());
    }
}
