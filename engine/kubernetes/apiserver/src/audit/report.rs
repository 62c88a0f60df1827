//! What the server decided about a request, for `labkit explain request`. Upstream has no such report: an audit event
//! shows neither what each admission plugin did nor which revision a request wrote.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use jiff::Timestamp;
use labkit_api::{Object, Status};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::event::micro_time;

/// Number of reports that are kept.
const REPORTS_MAX: usize = 1000;

/// The newest reports of all servers of a cluster. Clones share them.
#[derive(Debug, Clone, Default)]
pub struct RequestReports(Arc<Mutex<VecDeque<RequestReport>>>);

/// What the server decided about one request.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RequestReport {
    #[serde(rename = "auditID")]
    pub audit_id: String,
    /// When the server received the request.
    #[serde(serialize_with = "micro_time")]
    pub received: Timestamp,
    pub verb: String,
    /// Path and query.
    #[serde(rename = "requestURI")]
    pub request_uri: String,
    /// The authenticated user; empty if authentication failed.
    pub user: String,
    pub groups: Vec<String>,
    /// The impersonated user, if the request has one.
    pub impersonated_user: Option<String>,
    /// `None` if priority and fairness did not see the request.
    #[serde(default)]
    pub flow_control: Option<Classification>,
    /// `None` if the request ended before authorization.
    pub authorization: Option<Authorization>,
    /// The first phase of admission, in which plugins can change the object.
    pub mutation: Vec<PluginResult>,
    /// The second phase. It begins if the object itself is valid.
    pub validation: Vec<PluginResult>,
    /// What etcd committed.
    pub writes: Vec<CommittedWrite>,
    /// Status code of the response.
    pub code: u16,
    /// The message of an error response.
    pub message: String,
    /// Annotations of the audit event.
    pub annotations: BTreeMap<String, String>,
}

/// What priority and fairness did.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Classification {
    pub flow_schema: String,
    pub priority_level: String,
    /// How long the request was in a queue.
    pub waited_milliseconds: u64,
    /// Why the request got no seat: `concurrency-limit`, `queue-full` or `time-out`.
    pub rejection: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Authorization {
    pub allowed: bool,
    /// The authorizer's reason, such as the binding that allows the request. May be empty.
    pub reason: String,
}

/// What an admission plugin did.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PluginResult {
    pub plugin: String,
    /// The fields that the plugin changed, such as `spec.tolerations`.
    pub changed: Vec<String>,
    /// Why the plugin refused the request.
    pub refusal: Option<String>,
}

/// A key that the request wrote or deleted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommittedWrite {
    pub key: String,
    pub revision: i64,
}

/// A phase of admission.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Phase {
    Mutation,
    Validation,
}

impl RequestReports {
    /// Returns the newest report with this audit ID. A client can use an ID more than once.
    pub fn find(&self, audit_id: &str) -> Option<RequestReport> {
        self.0.lock().iter().rev().find(|report| report.audit_id == audit_id).cloned()
    }

    /// Returns all reports, oldest first.
    pub fn all(&self) -> Vec<RequestReport> {
        self.0.lock().iter().cloned().collect()
    }

    pub(super) fn add(&self, report: RequestReport) {
        let mut reports = self.0.lock();
        if reports.len() == REPORTS_MAX {
            reports.pop_front();
        }
        reports.push_back(report);
    }
}

impl RequestReport {
    /// Adds the result of a plugin. A plugin that runs again, because another write came first or because a webhook changed
    /// the object, keeps one result.
    pub(super) fn add_plugin(
        &mut self,
        phase: Phase,
        plugin: &str,
        changed: Vec<String>,
        result: &Result<(), Status>,
    ) {
        let results = match phase {
            Phase::Mutation => &mut self.mutation,
            Phase::Validation => &mut self.validation,
        };
        let refusal = result.as_ref().err().map(|status| status.message.clone());
        match results.iter_mut().find(|known| known.plugin == plugin) {
            None => results.push(PluginResult { plugin: plugin.to_owned(), changed, refusal }),
            Some(known) => {
                known.changed.extend(changed);
                known.changed.sort();
                known.changed.dedup();
                known.refusal = refusal;
            }
        }
    }
}

/// Returns the paths of the fields that differ. A list counts as one field.
pub(super) fn changed_fields(before: &Object, after: &Object) -> Vec<String> {
    fn compare(path: &str, before: &Value, after: &Value, changed: &mut Vec<String>) {
        match (before, after) {
            (Value::Object(old), Value::Object(new)) => {
                let names = old.keys().chain(new.keys().filter(|name| !old.contains_key(*name)));
                for name in names {
                    let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                    compare(&path, &before[name], &after[name], changed);
                }
            }
            _ if before != after => changed.push(path.to_owned()),
            _ => {}
        }
    }
    let mut changed = Vec::new();
    if before != after {
        compare("", &before.to_value(), &after.to_value(), &mut changed);
    }
    changed
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn changed_fields_have_paths() {
        let object = |value: Value| Object::from_value(value).unwrap();
        let before = object(json!({"metadata": {"name": "a"}, "spec": {"a": [1], "b": {"c": 1}, "d": 1}}));
        let after = object(
            json!({"metadata": {"name": "a"}, "spec": {"a": [1, 2], "b": {"c": 2}, "d": 1, "e": {"f": 1}}}),
        );
        assert_eq!(changed_fields(&before, &after), ["spec.a", "spec.b.c", "spec.e"]);
        assert_eq!(changed_fields(&before, &before), [""; 0]);
    }
}
