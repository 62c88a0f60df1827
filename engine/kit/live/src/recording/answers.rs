//! Records when the student has given each answer that counts, so that a replay can judge it at that moment.

use std::time::Duration;

use labkit_course::{ANSWER_TIMES_MAX, AnswerTime};
use labkit_notation::duration::LabDuration;
use serde::{Deserialize, Serialize};

use super::Recorder;

/// A moment at which a question was answered.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RecordedAnswerTime {
    pub id: String,
    /// The index of the question's task.
    pub task: usize,
    pub at_ms: u64,
}

impl RecordedAnswerTime {
    /// Converts it for a task that has begun at this time.
    pub fn since(&self, began_ms: u64) -> AnswerTime {
        AnswerTime {
            id: self.id.clone(),
            at: LabDuration(Duration::from_millis(self.at_ms.saturating_sub(began_ms))),
        }
    }
}

impl Recorder {
    /// Notes that a question of the current task is answered at this time.
    pub fn record_answer(&self, id: &str, at: Duration) {
        {
            let mut recording = self.recording.lock();
            let task = recording.tasks.len().saturating_sub(1);
            let time = RecordedAnswerTime { id: id.to_owned(), task, at_ms: recording.since_start(at) };
            let count = recording.answer_times.iter().filter(|recorded| recorded.task == task).count();
            if count < ANSWER_TIMES_MAX && !recording.answer_times.contains(&time) {
                recording.answer_times.push(time);
            }
        }
        self.changed();
    }

    /// Drops the times of an answer that another one replaces.
    pub fn forget_answer(&self, id: &str) {
        self.recording.lock().answer_times.retain(|recorded| recorded.id != id);
    }
}
