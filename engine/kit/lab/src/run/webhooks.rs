//! The answers of webhooks on the student's computer, which a replay cannot reach. An answer is stored only if it differs
//! from the previous one about its subject, such as the creation of the pod `web`.
//!
//! Admission reviews get their answers in the recorded order, because a replay repeats every write. Reads and checks cause
//! the other reviews too, and a replay repeats few of them, so these get the answer that the webhook gave at that time.

use std::collections::BTreeMap;
use std::time::Duration;

use labkit_notation::duration::millis;
use labkit_sim::Clock;
use labkit_sim::outside::{Answer, Outside};
use labkit_sim::seed::fnv1a;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

pub(crate) use crate::files::submission::ANSWERS_MAX;
use crate::files::submission::PlayedTask;
pub use crate::files::submission::WebhookAnswer;

/// An answer is recorded when it arrives, and a replay asks for it earlier by the time that the webhook took.
const ANSWER_TIME_MS: u64 = 1000;

/// Stands for the uid of the review, which an answer must repeat.
const UID: &str = "(uid of the request)";

/// An answer as saved work stores it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RecordedAnswer {
    /// Time since the start of the first task.
    pub at_ms: u64,
    pub task: usize,
    pub answer: WebhookAnswer,
}

/// The answers of a run, and the calls in its current task.
#[derive(Debug, Clone, Default)]
pub(crate) struct WebhookLog {
    pub answers: Vec<RecordedAnswer>,
    task: usize,
    /// By URL and subject.
    calls: BTreeMap<(String, String), u32>,
}

impl WebhookLog {
    pub fn begin_task(&mut self, index: usize) {
        self.task = index;
        self.calls.clear();
    }

    /// Returns the recorded answer to the next call. `at_ms` counts from the same moment as the times of the answers.
    pub fn replay(&mut self, at_ms: u64, url: &str, request: &Value) -> Option<Answer> {
        let about = subject(request);
        let calls = self.calls.entry((url.to_owned(), about.clone())).or_default();
        let position = (self.task, *calls);
        *calls = calls.saturating_add(1);
        let mut known = self.answers.iter().filter(|recorded| recorded.answer.is_for(url, &about));
        let latest = if request["kind"] == "AdmissionReview" {
            known.clone().rfind(|recorded| (recorded.task, recorded.answer.after) <= position)
        } else {
            known
                .clone()
                .rfind(|recorded| (recorded.task, recorded.at_ms) <= (self.task, at_ms + ANSWER_TIME_MS))
        };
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
        let calls = self.calls.entry((url.to_owned(), answer.about.clone())).or_default();
        // A resume may have made fewer calls than the run that it repeats.
        answer.after = previous.map_or(0, |previous| previous.after.saturating_add(1)).max(*calls);
        *calls = answer.after.saturating_add(1);
        if previous.is_some_and(|previous| previous.to_answer(request) == answer.to_answer(request)) {
            return None;
        }
        Some(RecordedAnswer { at_ms, task: self.task, answer })
    }
}

impl WebhookAnswer {
    fn of(url: &str, request: &Value, answer: &Answer) -> WebhookAnswer {
        let call = WebhookAnswer { url: url.to_owned(), about: subject(request), ..WebhookAnswer::default() };
        match answer {
            Answer::Response { code, body } => {
                let mut body = without_question(body);
                if let Some(uid) = request["request"]["uid"].as_str() {
                    body = body.replace(uid, UID);
                }
                WebhookAnswer { code: Some(*code), body, ..call }
            }
            Answer::Failed(error) => WebhookAnswer { error: Some(error.clone()), ..call },
            Answer::TimedOut => call,
        }
    }

    fn is_for(&self, url: &str, about: &str) -> bool {
        self.url == url && self.about == about
    }

    fn to_answer(&self, request: &Value) -> Answer {
        let uid = request["request"]["uid"].as_str().unwrap_or(UID);
        match (self.code, &self.error) {
            (Some(code), _) => Answer::Response { code, body: self.body.replace(UID, uid).into() },
            (None, Some(error)) => Answer::Failed(error.clone()),
            (None, None) => Answer::TimedOut,
        }
    }
}

/// Many webhooks send the whole review back. The API server ignores that part, and it may contain a token.
fn without_question(body: &[u8]) -> String {
    let Ok(Value::Object(mut review)) = serde_json::from_slice(body) else {
        return String::from_utf8_lossy(body).into_owned();
    };
    review.retain(|name, _| name != "request" && name != "spec");
    Value::Object(review).to_string()
}

/// Describes a review by the parts that are the same in every run.
fn subject(review: &Value) -> String {
    let kind = review["kind"].as_str().unwrap_or("GET");
    let request = &review["request"];
    let question = match kind {
        "AdmissionReview" => return admission_subject(request),
        "ConversionReview" => {
            let mut objects = request["objects"].clone();
            for object in objects.as_array_mut().into_iter().flatten() {
                let metadata = &object["metadata"];
                object["metadata"] =
                    json!(["namespace", "name", "labels", "annotations"].map(|name| &metadata[name]));
            }
            json!([request["desiredAPIVersion"], objects])
        }
        "SubjectAccessReview" => {
            json!(["user", "resourceAttributes", "nonResourceAttributes"].map(|name| &review["spec"][name]))
        }
        "TokenReview" => review["spec"].clone(),
        _ => return kind.to_owned(),
    };
    format!("{kind} {:016x}", fnv1a(question.to_string().as_bytes()))
}

fn admission_subject(request: &Value) -> String {
    let path = |pointers: &[&str]| {
        let parts = pointers.iter().filter_map(|pointer| request.pointer(pointer)?.as_str());
        parts.collect::<Vec<_>>().join("/")
    };
    let name = if request["name"].is_string() { "/name" } else { "/object/metadata/generateName" };
    let mut words = vec![
        path(&["/operation"]),
        path(&["/resource/resource", "/subResource"]),
        path(&["/namespace", name]),
    ];
    // A component may write more or less often in a replay, which must not shift the answers to the student's requests.
    let user = path(&["/userInfo/username"]);
    if user.starts_with("system:") {
        words.push(format!("by {user}"));
    }
    if request["dryRun"] == true {
        words.push("(dry run)".to_owned());
    }
    words.join(" ")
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
