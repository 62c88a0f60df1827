//! What a running lab needs from the program around it.

use std::collections::BTreeMap;
use std::time::Duration;

use async_trait::async_trait;
use labkit_lab::{GradeOptions, LabFolder, Report, Snapshot, Submission, Text};
use serde::{Deserialize, Serialize};

use crate::failure::Failure;
use crate::journal::EndReason;
use crate::protocol::replies::HostStatus;

/// The storage and the real time of a lab.
#[async_trait]
pub trait Host: Send + Sync {
    /// Stores the student's work, and returns once it is durable. `end` is set for the last write.
    async fn write_journal(&self, snapshot: Snapshot, end: Option<EndReason>) -> Result<(), Text>;

    /// Records the lab's points, unless the student had more before.
    fn record_score(&self, score: BestScore) -> Result<(), Text>;

    /// Returns the host's part of `labkit status`.
    fn status(&self) -> HostStatus;

    /// Calls [`labkit_lab::grade()`], which cannot run inside the lab's own runtime.
    async fn grade(
        &self,
        lab: LabFolder,
        submission: Submission,
        options: GradeOptions,
    ) -> Result<Report, Failure>;

    /// Returns the real time since a fixed moment.
    fn uptime(&self) -> Duration;

    /// Waits in real time. The lab calls this only while its own time is paused.
    async fn sleep(&self, duration: Duration);
}

/// Best scores by lab name.
pub type BestScores = BTreeMap<String, BestScore>;

/// The best score in one lab.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BestScore {
    pub points: u32,
    /// Maximum points of the lab at the last attempt.
    pub points_max: u32,
}

impl BestScore {
    /// Returns the points, limited to what the lab is worth today.
    pub(crate) fn counted(&self) -> u32 {
        self.points.min(self.points_max)
    }
}
