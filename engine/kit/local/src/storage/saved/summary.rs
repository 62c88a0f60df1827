//! Describes versions of saved work without starting their lab.

use jiff::Timestamp;
use labkit_course::LabFolder;
use labkit_live::{Restart, Snapshot};
use labkit_work::{Cause, EndReason, Version};
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::Loaded;

/// How far one version of saved work has got, and how its lab has ended.
#[derive(Debug, Clone, PartialEq)]
pub struct Summary {
    pub version: Version,
    /// When it was last saved.
    pub at: Timestamp,
    /// `None` if the lab is running, was killed, or comes from another computer. An earlier attempt counts as stopped.
    pub end: Option<EndReason>,
    /// Argument for `labkit start` that finds this lab from any folder.
    pub lab_argument: String,
    /// Number of the current task, from 1.
    pub task: usize,
    pub steps: usize,
    pub answers: usize,
}

/// The only part of a snapshot that its entry does not count.
#[derive(Deserialize)]
struct Hints {
    hints: Vec<IgnoredAny>,
}

impl Summary {
    /// Whether a lab that does not run was ended by something other than `labkit stop`.
    pub fn is_unfinished(&self) -> bool {
        self.end != Some(EndReason::Stopped)
    }
}

impl Loaded {
    pub fn summary(&self, version: Version) -> Option<Summary> {
        let entry = self.work.entry(version.entry)?;
        Some(Summary {
            version,
            at: self.work.last_moment(version.entry)?.date,
            end: Some(EndReason::Stopped),
            lab_argument: self.lab_argument().to_owned(),
            task: entry.tasks.max(1),
            steps: entry.steps,
            answers: entry.answers,
        })
    }

    /// Where the student has left off.
    pub fn latest(&self) -> Option<Summary> {
        let end = self.work.computer(&self.computer).and_then(|computer| computer.end);
        Some(Summary { end, ..self.summary(self.work.latest()?)? })
    }

    /// Returns the end of each attempt in which the student has done something, the latest first.
    pub fn attempts(&self) -> impl Iterator<Item = Summary> {
        let latest = self.work.latest();
        let ends = self.work.history().into_iter().rev().map(|attempt| attempt.end);
        let earlier = ends.filter(move |end| Some(*end) != latest).filter_map(|end| self.summary(end));
        self.latest().into_iter().chain(earlier).filter(|summary| self.has_progress(summary))
    }

    /// Whether the student has done nothing in any attempt.
    pub fn is_empty(&self) -> bool {
        self.attempts().next().is_none()
    }

    /// Whether starting from the beginning would differ from continuing with this version.
    pub fn has_progress(&self, summary: &Summary) -> bool {
        let can_redo =
            || self.work.ancestry(summary.version.entry).any(|(_, entry)| entry.cause == Cause::Undo);
        let has_hints_or_files = || {
            let journal = self.work.journal::<Hints>(summary.version);
            journal.is_ok_and(|journal| !journal.snapshot.hints.is_empty() || journal.files.has_own_files())
        };
        self.work.has_progress(summary.version.entry) || can_redo() || has_hints_or_files()
    }

    /// Whether the version is the latest work in an exam whose time is not up. Starting over would replace it in grading.
    pub fn is_in_open_exam(&self, summary: &Summary, now: Timestamp) -> bool {
        let Ok(journal) = self.work.journal::<Snapshot>(summary.version) else { return false };
        self.work.latest() == Some(summary.version)
            && journal.snapshot.exam.is_some_and(|exam| !exam.time_left(now).is_zero())
    }

    /// Whether the version can continue with the lab's current files.
    pub fn fits(&self, summary: &Summary, lab: &LabFolder) -> bool {
        self.work.journal(summary.version).is_ok_and(|journal| Restart::of(lab.name(), journal, lab).is_ok())
    }
}
