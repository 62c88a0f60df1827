//! Records the answers of webhooks on the student's computer, and gives them back while recorded work is repeated.

use labkit_course::ANSWERS_MAX;
use labkit_sim::outside::{Answer, Outside};
use labkit_sim::{Clock, RecordId, Trace};
use serde_json::Value;

use super::{OmissionReason, Recorder};

/// It has no handle to the world, which owns it.
#[derive(Debug)]
pub(super) struct LiveWebhooks {
    pub recorder: Recorder,
    pub clock: Clock,
    pub trace: Trace,
}

impl Outside for LiveWebhooks {
    fn replay(&self, url: &str, request: &Value) -> Option<Answer> {
        if !self.recorder.is_repeating() {
            return None;
        }
        let mut recording = self.recorder.recording.lock();
        let at_ms = recording.since_start(self.clock.elapsed());
        recording.webhooks.replay(at_ms, url, request)
    }

    fn record(&self, url: &str, request: &Value, answer: &Answer) {
        if self.recorder.is_repeating() || self.recorder.is_time_up() {
            return;
        }
        let mut recording = self.recorder.recording.lock();
        recording.last_webhook_call = self.trace.last_id();
        let at_ms = recording.since_start(self.clock.elapsed());
        let Some(recorded) = recording.webhooks.count(at_ms, url, request, answer) else { return };
        if recording.webhooks.answers.len() >= ANSWERS_MAX || !recording.size.add_answer(&recorded.answer) {
            drop(recording);
            return self.recorder.omit(&format!("answer of {url}"), OmissionReason::TooLarge);
        }
        recording.webhooks.answers.push(recorded);
        drop(recording);
        self.recorder.changed();
    }
}

impl Recorder {
    /// Whether a webhook on the student's computer has been called since this trace record.
    pub(super) fn has_called_webhook_since(&self, record: RecordId) -> bool {
        self.recording.lock().last_webhook_call >= record
    }
}
