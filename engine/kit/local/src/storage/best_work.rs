//! The version of saved work that `labkit submit --all` exports, and its points.

use std::collections::BTreeMap;

use labkit_course::LabOutline;
use labkit_screen::Failure;
use labkit_text::{Text, text};
use labkit_work::Candidate;
use serde::Deserialize;
use serde::de::IgnoredAny;

use crate::storage::saved::{Loaded, SavedWork};
use crate::storage::unfinished::describe_progress;

/// The work in one lab, and its version that counts.
pub struct BestWork<'a> {
    pub lab: &'a LabOutline,
    pub saved: SavedWork,
    pub loaded: Loaded,
    pub best: Candidate,
}

/// The parts of a snapshot that describe its current task.
#[derive(Deserialize)]
struct TaskProgress {
    tasks: Vec<IgnoredAny>,
    done: BTreeMap<usize, IgnoredAny>,
    passed: Vec<String>,
}

impl BestWork<'_> {
    /// The points that the running lab has shown. An exam shows none.
    pub fn points(&self) -> Option<u32> {
        let lab = &self.lab.lab;
        let points = self.best.claimed.saturating_add(self.unclaimed_points().unwrap_or(0));
        lab.mode().shows_results().then(|| points.min(lab.points_max()))
    }

    /// An imported journal claims no points for the checks that pass in its unfinished task.
    fn unclaimed_points(&self) -> Option<u32> {
        if !self.best.is_estimate {
            return None;
        }
        let progress: TaskProgress = self.loaded.work.journal(self.best.version).ok()?.snapshot;
        let index = progress.tasks.len().checked_sub(1).filter(|index| !progress.done.contains_key(index))?;
        let checks = self.lab.lab.tasks.get(index)?.checks.iter();
        Some(checks.filter(|check| progress.passed.contains(&check.id)).map(|check| check.points).sum())
    }

    /// `6/10 points, task 2, 5 steps`
    pub fn describe(&self) -> Text {
        let max = self.lab.lab.points_max();
        let points = self.points().map(|points| {
            if self.best.is_estimate && points < max {
                text!("at least {points}/{max} points")
            } else {
                text!("{points}/{max} points")
            }
        });
        let progress = self.loaded.summary(self.best.version).map(|summary| describe_progress(&summary));
        Text::joined(points.iter().chain(&progress), ", ")
    }

    /// Returns the name and the content of its file.
    pub fn export(&self, student: Option<&str>) -> Result<(String, String), Failure> {
        let export = self.loaded.work.export(self.best.version, student);
        let export = export.map_err(|error| self.saved.failure(&error))?;
        Ok((format!("{}.labkit.json", self.lab.name()), export))
    }
}
