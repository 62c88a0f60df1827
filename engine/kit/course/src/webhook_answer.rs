//! The answer of a webhook outside the cluster, as a submission records it.

use labkit_notation::duration::LabDuration;
use labkit_sim::outside::Answer;
use labkit_sim::seed::fnv1a;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// Maximum number of answers of webhooks in a recording.
pub const ANSWERS_MAX: usize = 2000;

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
    /// The time of the answer since the start of the task.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<LabDuration>,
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

impl WebhookAnswer {
    pub fn of(url: &str, request: &Value, answer: &Answer) -> WebhookAnswer {
        let call = WebhookAnswer {
            url: url.to_owned(),
            about: WebhookAnswer::subject_of(request),
            ..WebhookAnswer::default()
        };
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

    pub fn is_for(&self, url: &str, about: &str) -> bool {
        self.url == url && self.about == about
    }

    pub fn to_answer(&self, request: &Value) -> Answer {
        let uid = request["request"]["uid"].as_str().unwrap_or(UID);
        match (self.code, &self.error) {
            (Some(code), _) => Answer::Response { code, body: self.body.replace(UID, uid).into() },
            (None, Some(error)) => Answer::Failed(error.clone()),
            (None, None) => Answer::TimedOut,
        }
    }

    /// Describes a review by the parts that are the same in every run.
    pub fn subject_of(review: &Value) -> String {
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
                json!(
                    ["user", "resourceAttributes", "nonResourceAttributes"].map(|name| &review["spec"][name])
                )
            }
            "TokenReview" => review["spec"].clone(),
            _ => return kind.to_owned(),
        };
        format!("{kind} {:016x}", fnv1a(question.to_string().as_bytes()))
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
