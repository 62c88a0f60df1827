//! A step whose result in a replay differs from its result in the live lab.

use std::time::Duration;

use labkit_notation::duration::LabDuration;
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::types::Report;

/// The result of a step in the live lab.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum StepOutcome {
    Accepted,
    Refused,
}

/// A step that had another result in a replay.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Divergence {
    pub task: String,
    /// Time since the start of the task.
    pub at_ms: u64,
    /// Equivalent command line.
    pub command: String,
    pub live: StepOutcome,
    /// The error in the replay, if the step was accepted live.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<Text>,
}

impl Report {
    /// The warnings, followed by the gaps and the divergence.
    pub(super) fn all_warnings(&self) -> Vec<Text> {
        let warnings = self.warnings.iter().chain(self.gaps.iter().map(|gap| &gap.text)).cloned();
        warnings.chain(self.divergence.as_ref().map(Divergence::message)).collect()
    }
}

impl StepOutcome {
    pub fn of_success(has_succeeded: bool) -> StepOutcome {
        if has_succeeded { StepOutcome::Accepted } else { StepOutcome::Refused }
    }
}

impl Divergence {
    /// What a student can do if the step costs points.
    pub fn advice(&self) -> Text {
        text!(
            "The step may depend on timing, or on a revision or a time that you copied. Run labkit reset --task {task} and redo the task: wait until the cluster has settled before that step, and let commands read such values. Your instructor's report also names the step.",
            task = self.task
        )
    }

    pub fn message(&self) -> Text {
        let Divergence { task, command, .. } = self;
        let at = LabDuration(Duration::from_millis(self.at_ms)).to_string();
        match &self.error {
            Some(error) => text!(
                "the replay first differs at {at} of task {task}: `{command}` succeeded in the running lab, but fails now: {error}"
            ),
            None => text!(
                "the replay first differs at {at} of task {task}: `{command}` failed in the running lab, but succeeds now"
            ),
        }
    }
}
