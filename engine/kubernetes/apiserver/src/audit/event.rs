//! The events of the audit log. Counterparts: `k8s.io/apiserver/pkg/apis/audit/v1`, `pkg/audit/format.go`.

use std::collections::BTreeMap;

use jiff::Timestamp;
use labkit_api::{Status, UserInfo};
use labkit_kinds::validation::field::quoted;
use serde::{Serialize, Serializer};
use serde_json::{Map, Value, json};

use super::policy::{Level, Stage};
use super::target::ObjectReference;
use crate::auth::user_info;

/// `audit.k8s.io/v1.Event`.
#[derive(Debug, Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Event {
    pub kind: &'static str,
    pub api_version: &'static str,
    pub level: Level,
    #[serde(rename = "auditID")]
    pub audit_id: String,
    pub stage: Stage,
    #[serde(rename = "requestURI")]
    pub request_uri: String,
    pub verb: String,
    /// The authenticated user; without fields if there is none.
    #[serde(serialize_with = "user")]
    pub user: UserInfo,
    #[serde(skip_serializing_if = "Option::is_none", serialize_with = "optional_user")]
    pub impersonated_user: Option<UserInfo>,
    #[serde(rename = "sourceIPs", skip_serializing_if = "Vec::is_empty")]
    pub source_ips: Vec<String>,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub user_agent: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub object_ref: Option<ObjectReference>,
    #[serde(skip_serializing_if = "Option::is_none", serialize_with = "status")]
    pub response_status: Option<Status>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request_object: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub response_object: Option<Value>,
    #[serde(serialize_with = "micro_time")]
    pub request_received_timestamp: Timestamp,
    #[serde(serialize_with = "micro_time")]
    pub stage_timestamp: Timestamp,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub annotations: BTreeMap<String, String>,
}

fn user<S: Serializer>(user: &UserInfo, serializer: S) -> Result<S::Ok, S::Error> {
    let user = if user.name.is_empty() { json!({}) } else { user_info::to_json(user) };
    user.serialize(serializer)
}

fn optional_user<S: Serializer>(user: &Option<UserInfo>, serializer: S) -> Result<S::Ok, S::Error> {
    user.as_ref().map(user_info::to_json).serialize(serializer)
}

pub(super) fn micro_time<S: Serializer>(time: &Timestamp, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(&time.strftime("%FT%T.%6fZ"))
}

/// Writes a Status without its kind and without empty fields.
fn status<S: Serializer>(status: &Option<Status>, serializer: S) -> Result<S::Ok, S::Error> {
    let Some(status) = status else { return serializer.serialize_none() };
    let mut fields = Map::from_iter([("metadata".to_owned(), json!({}))]);
    let texts = [("status", &status.status), ("message", &status.message), ("reason", &status.reason)];
    for (name, text) in texts.into_iter().filter(|(_, text)| !text.is_empty()) {
        fields.insert(name.to_owned(), json!(text));
    }
    if let Some(details) = &status.details {
        fields.insert("details".to_owned(), json!(details));
    }
    if status.code != 0 {
        fields.insert("code".to_owned(), json!(status.code));
    }
    fields.serialize(serializer)
}

impl Event {
    /// Returns the event as a line of JSON.
    pub fn to_json_line(&self) -> String {
        serde_json::to_string(self).expect("events are plain data")
    }

    /// Returns the event as an item of an `EventList`, which has no kind.
    pub fn to_list_item(&self) -> Value {
        let Value::Object(mut item) = json!(self) else { unreachable!("an event is a struct") };
        item.retain(|name, _| name != "kind" && name != "apiVersion");
        Value::Object(item)
    }

    /// Returns the event as a line of text: `--audit-log-format=legacy`.
    pub fn to_legacy_line(&self) -> String {
        let or = |text: &str, other: &str| if text.is_empty() { other.to_owned() } else { text.to_owned() };
        let list = |groups: &[String]| groups.iter().map(|group| quoted(group)).collect::<Vec<_>>().join(",");
        let (user, groups) = match self.user.name.as_str() {
            "" => ("<none>", "<none>".to_owned()),
            name => (name, or(&list(&self.user.groups), "<none>")),
        };
        let acting = self.impersonated_user.as_ref();
        let (acting, acting_groups) = acting.map_or_else(
            || ("<self>", "<lookup>".to_owned()),
            |acting| (acting.name.as_str(), or(&list(&acting.groups), "<lookup>")),
        );
        let namespace = self.object_ref.as_ref().map_or("", |object| object.namespace.as_str());
        let code = self.response_status.as_ref().map(|status| status.code.to_string());
        let fields = [
            ("id", self.audit_id.clone()),
            ("stage", format!("{:?}", self.stage)),
            ("ip", self.source_ips.first().cloned().unwrap_or_else(|| "<unknown>".to_owned())),
            ("method", self.verb.clone()),
            ("user", user.to_owned()),
            ("groups", groups),
            ("as", acting.to_owned()),
            ("asgroups", acting_groups),
            ("user-agent", self.user_agent.clone()),
            ("namespace", or(namespace, "<none>")),
            ("uri", self.request_uri.clone()),
            ("response", code.unwrap_or_else(|| "<deferred>".to_owned())),
        ];
        let fields: Vec<String> =
            fields.iter().map(|(name, value)| format!("{name}={}", quoted(value))).collect();
        format!("{} AUDIT: {}", self.request_received_timestamp, fields.join(" "))
    }
}
