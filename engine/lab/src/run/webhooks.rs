//! The answers of webhooks on the student's computer, which a replay cannot reach. The calls about one subject, such as
//! the creation of the pod `web`, get the recorded answers in the recorded order. An answer is stored only if it differs
//! from the previous one, and further calls get the last one.

use std::collections::BTreeMap;

use labkit_sim::outside::{Answer, Outside};
use labkit_sim::seed::fnv1a;
use parking_lot::Mutex;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::files::submission::PlayedTask;

/// Maximum number of answers in a recording.
pub(crate) const ANSWERS_MAX: usize = 2000;

/// Stands for the uid of the review, which an answer must repeat.
const UID: &str = "(uid of the request)";

/// An answer of a webhook outside the cluster. Without `code` and `error`, the call timed out.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct WebhookAnswer {
    /// The webhook's URL.
    pub url: String,
    /// The subject of the call, such as CREATE pods default/web.
    pub about: String,
    /// The number of earlier calls about this subject in the task.
    pub after: u32,
    /// The HTTP status code.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code: Option<u16>,
    /// The response body.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub body: String,
    /// The error, if the connection failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
}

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

    /// Returns the recorded answer to the next call.
    pub fn replay(&mut self, url: &str, request: &Value) -> Option<Answer> {
        let about = subject(request);
        let calls = self.calls.entry((url.to_owned(), about.clone())).or_default();
        let position = (self.task, *calls);
        *calls = calls.saturating_add(1);
        let mut known = self.answers.iter().filter(|recorded| recorded.answer.is_for(url, &about));
        let latest = known.clone().rfind(|recorded| (recorded.task, recorded.answer.after) <= position);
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

/// The webhooks of a graded run.
#[derive(Debug)]
pub(crate) struct SubmittedWebhooks(Mutex<WebhookLog>);

impl SubmittedWebhooks {
    pub fn of(tasks: &[PlayedTask]) -> SubmittedWebhooks {
        let mut log = WebhookLog::default();
        for (task, played) in tasks.iter().enumerate() {
            log.answers.extend(played.webhooks.iter().cloned().map(|answer| RecordedAnswer {
                at_ms: 0,
                task,
                answer,
            }));
        }
        SubmittedWebhooks(Mutex::new(log))
    }

    pub fn begin_task(&self, index: usize) {
        self.0.lock().begin_task(index);
    }
}

impl Outside for SubmittedWebhooks {
    fn replay(&self, url: &str, request: &Value) -> Option<Answer> {
        self.0.lock().replay(url, request)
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
            assert_eq!(log.replay("url", &review("9", name)), Some(verdict("9", allowed)));
        }
        assert_eq!(log.replay("url", &review("9", "c")), None);
        assert_eq!(log.replay("other", &review("9", "a")), None);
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
