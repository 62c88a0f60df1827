//! Records the answers of webhooks on the student's computer, and repeats them in a replay, which cannot reach them. An answer
//! is stored only if it differs from the previous one about its subject, such as the creation of the pod `web`.
//!
//! Admission reviews get their answers in the recorded order, because a replay repeats every write. Other reviews are also
//! caused by reads, of which a replay repeats few, so they get the answer that the webhook gave at that time.

use std::collections::BTreeMap;
use std::time::Duration;

use labkit_course::{PlayedTask, WebhookAnswer};
use labkit_notation::duration::millis;
use labkit_sim::Clock;
use labkit_sim::outside::{Answer, Outside};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// An answer is recorded when it arrives, and a replay asks for it earlier by the time that the webhook took.
const ANSWER_TIME_MS: u64 = 1000;

/// An answer as saved work stores it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RecordedAnswer {
    /// Time since the start of the first task.
    pub at_ms: u64,
    pub task: usize,
    pub answer: WebhookAnswer,
}

/// The answers of a run, and the calls in its current task.
#[derive(Debug, Clone, Default)]
pub struct WebhookLog {
    pub answers: Vec<RecordedAnswer>,
    task: usize,
    call_counts: BTreeMap<Topic, u32>,
}

/// A webhook, and the subject that it is asked about.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Topic {
    url: String,
    subject: String,
}

impl WebhookLog {
    pub fn begin_task(&mut self, index: usize) {
        self.task = index;
        self.call_counts.clear();
    }

    /// Returns the recorded answer to the next call. `at_ms` counts from the same moment as the times of the answers.
    pub fn replay(&mut self, at_ms: u64, url: &str, request: &Value) -> Option<Answer> {
        let subject = WebhookAnswer::subject_of(request);
        let call_count =
            self.call_counts.entry(Topic { url: url.to_owned(), subject: subject.clone() }).or_default();
        let earlier_calls = *call_count;
        *call_count = earlier_calls.saturating_add(1);
        let mut known = self.answers.iter().filter(|recorded| recorded.answer.is_for(url, &subject));
        let is_admission = request["kind"] == "AdmissionReview";
        let latest = known.clone().rfind(|recorded| {
            if is_admission {
                (recorded.task, recorded.answer.after) <= (self.task, earlier_calls)
            } else {
                (recorded.task, recorded.at_ms) <= (self.task, at_ms + ANSWER_TIME_MS)
            }
        });
        // A controller's call can fall into an earlier task than it did live.
        Some(latest.or_else(|| known.next())?.answer.to_answer(request))
    }

    /// Counts a live call. Returns its answer if that has to be stored.
    pub fn count(
        &mut self,
        at_ms: u64,
        url: &str,
        request: &Value,
        answer: &Answer,
    ) -> Option<RecordedAnswer> {
        let mut answer = WebhookAnswer::of(url, request, answer);
        let mut of_task = self.answers.iter().filter(|recorded| recorded.task == self.task);
        let previous = of_task.rfind(|recorded| recorded.answer.is_for(url, &answer.about));
        let previous = previous.map(|recorded| &recorded.answer);
        let call_count =
            self.call_counts.entry(Topic { url: url.to_owned(), subject: answer.about.clone() }).or_default();
        // A resume may have made fewer calls than the run that it repeats.
        answer.after = previous.map_or(0, |previous| previous.after.saturating_add(1)).max(*call_count);
        *call_count = answer.after.saturating_add(1);
        if previous.is_some_and(|previous| previous.to_answer(request) == answer.to_answer(request)) {
            return None;
        }
        Some(RecordedAnswer { at_ms, task: self.task, answer })
    }
}

/// The webhooks of a graded run. The times of their answers count from the start of each task.
#[derive(Debug)]
pub(crate) struct SubmittedWebhooks {
    log: Mutex<WebhookLog>,
    clock: Clock,
    task_began: Mutex<Duration>,
}

impl SubmittedWebhooks {
    pub fn of(tasks: &[PlayedTask], clock: Clock) -> SubmittedWebhooks {
        let mut log = WebhookLog::default();
        for (task, played) in tasks.iter().enumerate() {
            for answer in played.webhooks.iter().cloned() {
                let at_ms = answer.at.map_or(0, |at| millis(at.0));
                log.answers.push(RecordedAnswer { at_ms, task, answer });
            }
        }
        SubmittedWebhooks { log: Mutex::new(log), task_began: Mutex::new(clock.elapsed()), clock }
    }

    pub fn begin_task(&self, index: usize) {
        self.log.lock().begin_task(index);
        *self.task_began.lock() = self.clock.elapsed();
    }
}

impl Outside for SubmittedWebhooks {
    fn replay(&self, url: &str, request: &Value) -> Option<Answer> {
        let at = self.clock.elapsed().saturating_sub(*self.task_began.lock());
        self.log.lock().replay(millis(at), url, request)
    }

    fn record(&self, _: &str, _: &Value, _: &Answer) {}
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn review(uid: &str, name: &str) -> Value {
        json!({"kind": "AdmissionReview", "request": {"uid": uid, "name": name}})
    }

    fn response(body: Value) -> Answer {
        Answer::Response { code: 200, body: body.to_string().into() }
    }

    fn verdict(uid: &str, allowed: bool) -> Answer {
        response(json!({"response": {"uid": uid, "allowed": allowed}}))
    }

    #[test]
    fn the_calls_about_a_subject_get_its_answers_in_order() {
        let mut log = WebhookLog::default();
        for (uid, name, allowed) in [("1", "a", false), ("2", "a", false), ("3", "b", true), ("4", "a", true)]
        {
            let stored = log.count(0, "url", &review(uid, name), &verdict(uid, allowed));
            log.answers.extend(stored);
        }
        assert_eq!(log.answers.len(), 3);
        log.begin_task(0);
        for (name, allowed) in [("b", true), ("a", false), ("a", false), ("a", true), ("a", true)] {
            assert_eq!(log.replay(0, "url", &review("9", name)), Some(verdict("9", allowed)));
        }
        assert_eq!(log.replay(0, "url", &review("9", "c")), None);
        assert_eq!(log.replay(0, "other", &review("9", "a")), None);
    }

    #[test]
    fn a_review_that_checks_also_cause_gets_the_answer_of_its_time() {
        let review = json!({"kind": "SubjectAccessReview", "spec": {"user": "ada"}});
        let answer = |allowed: bool| response(json!({"status": {"allowed": allowed}}));
        let mut log = WebhookLog::default();
        for (at_ms, allowed) in [(10, false), (30_010, false), (60_010, true)] {
            let stored = log.count(at_ms, "url", &review, &answer(allowed));
            log.answers.extend(stored);
        }
        for (at_ms, allowed) in [(0, false), (50_000, false), (60_000, true), (90_000, true)] {
            log.begin_task(0);
            assert_eq!(log.replay(at_ms, "url", &review), Some(answer(allowed)));
        }
    }

    #[test]
    fn failures_are_kept_and_tokens_are_not() {
        let review = json!({"kind": "TokenReview", "spec": {"token": "secret"}});
        for answer in [Answer::TimedOut, Answer::Failed("EOF".to_owned())] {
            assert_eq!(WebhookAnswer::of("url", &review, &answer).to_answer(&review), answer);
        }
        let echoed = WebhookAnswer::of("url", &review, &response(review.clone()));
        assert!(!json!(echoed).to_string().contains("secret"));
    }
}
