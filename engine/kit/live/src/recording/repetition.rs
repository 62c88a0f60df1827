//! Takes over recorded work that a live lab repeats. The recorder ignores the repeated requests and keeps the recorded
//! steps instead, so a step that fails or is late this time stays as it was.

use std::time::Duration;

use labkit_replay::RecordedAnswer;
use labkit_run::state::Moment;
use labkit_sim::RecordId;

use super::{Recorder, Recording, TaskEnd};

impl Recorder {
    /// Ignores the requests after this trace record, and lets webhooks give these answers, whose times count from the
    /// start of the current task.
    pub fn begin_repetition(&self, after: RecordId, answers: &[RecordedAnswer]) {
        let mut recording = self.recording.lock();
        recording.repetitions.push(after + 1..RecordId::MAX);
        let began_ms = recording.tasks.last().map_or(0, |task| recording.since_start(task.began));
        for recorded in answers {
            recording.size.add_answer(&recorded.answer);
            let at_ms = began_ms.saturating_add(recorded.at_ms);
            recording.webhooks.answers.push(RecordedAnswer { at_ms, ..recorded.clone() });
        }
    }

    /// Records the requests after this trace record again.
    pub fn end_repetition(&self, last: RecordId) {
        self.recording.lock().repetitions.last_mut().expect("a repetition has begun").end = last + 1;
        self.repetition_ended.notify_one();
    }

    /// If the trace record after `seen` is repeated work, waits for the end of the repetition and returns its last
    /// record. Otherwise returns `seen`.
    pub(super) async fn skip_repetition(&self, seen: RecordId) -> RecordId {
        loop {
            match self.end_of_repetition(seen + 1) {
                None => return seen,
                Some(RecordId::MAX) => self.repetition_ended.notified().await,
                Some(end) => return end - 1,
            }
        }
    }

    pub(super) fn is_repeating(&self) -> bool {
        self.recording.lock().repetitions.last().is_some_and(|records| records.end == RecordId::MAX)
    }

    pub(super) fn is_repeated(&self, record: RecordId) -> bool {
        self.end_of_repetition(record).is_some()
    }

    fn end_of_repetition(&self, record: RecordId) -> Option<RecordId> {
        let recording = self.recording.lock();
        recording.repetitions.iter().find(|records| records.contains(&record)).map(|records| records.end)
    }

    /// Takes the steps and the times of the saved work that has just been replayed.
    pub fn adopt(&self, saved: Recording) {
        let mut recording = self.recording.lock();
        let start = recording.start();
        for (task, saved) in recording.tasks.iter_mut().zip(saved.tasks) {
            task.began = start + saved.began;
            task.setup_began = saved.setup_began.map(|began| start + began);
            task.ahead = saved.ahead.map(|ahead| start + ahead);
            task.end = saved.end.map(|end| TaskEnd { at: start + end.at, ..end });
        }
        for recorded in saved.steps {
            recording.size.add(&recorded.step);
            recording.order.push(Moment { at: start + Duration::from_millis(recorded.at_ms), after: 0 });
            recording.steps.push(recorded);
        }
        recording.answer_times = saved.answer_times;
        recording.boot = saved.boot.or(recording.boot);
        drop(recording);
        self.changed();
    }

    /// Returns the number for a new session with a container.
    pub(super) fn next_session(&self) -> u32 {
        let mut recording = self.recording.lock();
        let used = recording.steps.iter().filter_map(|recorded| recorded.step.exec.as_ref()?.session);
        recording.last_session = used.fold(recording.last_session, u32::max).saturating_add(1);
        recording.last_session
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;

    use futures::FutureExt;

    use super::*;

    #[test]
    fn only_the_records_of_a_repetition_are_skipped() {
        let recorder = Recorder::default();
        recorder.begin_repetition(10, &[]);
        assert_eq!(recorder.skip_repetition(9).now_or_never(), Some(9));

        let mut skipped = pin!(recorder.skip_repetition(12));
        assert_eq!(skipped.as_mut().now_or_never(), None);
        recorder.end_repetition(20);
        recorder.begin_repetition(25, &[]);
        assert_eq!(skipped.now_or_never(), Some(20));
        assert_eq!(recorder.skip_repetition(20).now_or_never(), Some(20));
    }
}
