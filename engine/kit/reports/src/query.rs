//! A filter for the timeline: messages about an object, or to and from a component.

use std::collections::BTreeSet;

use labkit_api::{GroupVersionKind, Resource, Scope};
use labkit_cluster::TimelineEntry;
use labkit_cluster::timeline::timeline_of;
use labkit_kinds::stored::StoredKind;
use labkit_notation::document::suggestion;
use labkit_sim::{Record, RecordId};
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::clients::GRADER;
use crate::report::{FaultReport, TimelineGap, relevant_messages};

/// Maximum number of messages in a result. The latest are kept.
const MESSAGES_MAX: usize = 1500;

/// Selects messages of the timeline. The default selects all of them.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Query {
    pub object: Option<ObjectOrKey>,
    /// A component, such as `etcd1`, `scheduler` or `kubelet/worker1`.
    pub component: Option<String>,
}

/// An API object or an etcd key.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ObjectOrKey {
    Object { resource: Resource, name: String },
    Key(String),
}

impl ObjectOrKey {
    /// Parses `KIND/NAME`, with any of kubectl's names for the kind. A custom kind that is not among `custom_kinds`
    /// needs its group: `gadget.example.com/a`. An etcd key is written as `key/NAME`, or begins with a slash.
    pub fn parse(text: &str, custom_kinds: &[StoredKind]) -> Result<ObjectOrKey, Text> {
        if text.starts_with('/') {
            return Ok(ObjectOrKey::Key(text.to_owned()));
        }
        let parts = text.split_once('/').filter(|(kind, name)| !kind.is_empty() && !name.is_empty());
        let (kind, name) =
            parts.ok_or_else(|| text!("`{text}` is not a valid object reference; use KIND/NAME"))?;
        if kind == "key" {
            return Ok(ObjectOrKey::Key(name.to_owned()));
        }
        let kind = kind.to_ascii_lowercase();
        let served = || StoredKind::built_in().iter().chain(custom_kinds);
        let found = served().find(|served| served.is_named(&kind)).map(resource_of);
        let resource = found.or_else(|| guess_custom(&kind)).ok_or_else(|| {
            let kinds: BTreeSet<String> = served().map(|served| served.name.to_ascii_lowercase()).collect();
            let help = suggestion(&kind, kinds.iter().map(String::as_str));
            text!("unknown kind `{kind}`; {help}")
        })?;
        Ok(ObjectOrKey::Object { resource, name: name.to_owned() })
    }

    /// Whether a message is about this object or key.
    fn matches_entry(&self, entry: &TimelineEntry) -> bool {
        let fields = &entry.fields;
        let text = |name: &str| fields.get(name).and_then(Value::as_str).unwrap_or_default();
        // For example `Put /registry/pods/default/web`.
        let writes = fields.get("writes").and_then(Value::as_array).into_iter().flatten();
        let mut keys = writes.filter_map(|write| write.as_str()?.split_once(' ')).map(|(_, key)| key);
        let is_written = self.is_key(text("key")) || keys.any(|key| self.is_key(key));
        let ObjectOrKey::Object { resource, name } = self else { return is_written };
        let is_watched = text("resource") == resource.qualified() && text("name") == name;
        let is_requested = self.is_target(text("target"));
        let pod_name = text("pod").rsplit('/').next().unwrap_or_default();
        is_written || is_watched || is_requested || (resource.gvk.kind == "Pod" && pod_name == name)
    }

    /// Whether an etcd key belongs to this object.
    pub(crate) fn is_key(&self, key: &str) -> bool {
        match self {
            ObjectOrKey::Key(wanted) => key == wanted,
            ObjectOrKey::Object { name, .. } => {
                let below = key.strip_prefix(&self.prefix());
                below.is_some_and(|below| below.rsplit('/').next() == Some(name))
            }
        }
    }

    /// Prefix of the object's key in etcd.
    pub fn prefix(&self) -> String {
        match self {
            ObjectOrKey::Key(key) => key.clone(),
            ObjectOrKey::Object { resource, .. } => {
                let group = &resource.gvk.group;
                let plural = &resource.plural;
                let mut built_in = StoredKind::built_in().iter();
                match built_in.find(|kind| kind.group == *group && kind.plural == *plural) {
                    Some(kind) => kind.folder.clone(),
                    None => format!("/registry/{group}/{plural}/"),
                }
            }
        }
    }

    /// Whether the path of a request names this object.
    fn is_target(&self, target: &str) -> bool {
        let ObjectOrKey::Object { resource, name } = self else { return false };
        let path: Vec<&str> = target.split('?').next().unwrap_or_default().split('/').collect();
        path.windows(2).any(|pair| pair == [resource.plural.as_str(), name.as_str()])
    }
}

fn is_custom(group: &str) -> bool {
    !labkit_cluster::resources().iter().any(|resource| resource.gvk.group == group)
}

/// Leaves out the version, on which messages and keys are not matched.
fn resource_of(kind: &StoredKind) -> Resource {
    let gvk = GroupVersionKind { group: kind.group.clone(), version: String::new(), kind: kind.name.clone() };
    let scope = if kind.is_namespaced { Scope::Namespaced } else { Scope::Cluster };
    Resource { gvk, plural: kind.plural.clone(), scope }
}

/// The resource for `gadget.example.com` if its definition is gone. The plural is guessed as upstream does
/// (`meta.UnsafeGuessKindToResource`).
fn guess_custom(kind: &str) -> Option<Resource> {
    let (name, group) = kind.split_once('.')?;
    let plural = match name.strip_suffix('y') {
        _ if name.ends_with('s') => name.to_owned(),
        Some(stem) => format!("{stem}ies"),
        None => format!("{name}s"),
    };
    let gvk = GroupVersionKind { group: group.to_owned(), version: String::new(), kind: name.to_owned() };
    is_custom(group).then_some(Resource { gvk, plural, scope: Scope::Namespaced })
}

impl Query {
    /// Returns the matching messages of a running lab, oldest first. Load generator writes and heartbeats are included
    /// only if the query names their object. Earlier messages that exceed the limit are returned as a gap.
    pub fn select(
        &self,
        records: &[Record],
        loads: &BTreeSet<String>,
        faults: &[FaultReport],
        hidden: &BTreeSet<RecordId>,
    ) -> (Vec<TimelineEntry>, Vec<TimelineGap>) {
        let mut entries = if self.object.is_some() {
            without_grader(timeline_of(records))
        } else {
            relevant_messages(records, loads, faults)
        };
        entries.retain(|entry| !hidden.contains(&entry.id));
        entries = self.filter(entries);
        let count = entries.len().saturating_sub(MESSAGES_MAX);
        let gap = (count > 0).then(|| TimelineGap {
            after: 0,
            count,
            from_ms: entries[0].at_ms,
            to_ms: entries[count - 1].at_ms,
        });
        (entries.split_off(count), gap.into_iter().collect())
    }

    /// Filters recorded messages.
    pub fn filter(&self, mut entries: Vec<TimelineEntry>) -> Vec<TimelineEntry> {
        let related = self.object.as_ref().map(|wanted| related_messages(wanted, &entries));
        entries.retain(|entry| {
            let of_object = related.as_ref().is_none_or(|related| related.contains(&entry.id));
            let of_component = self.component.as_ref().is_none_or(|name| {
                matches_component(&entry.from, name) || matches_component(&entry.to, name)
            });
            of_object && of_component
        });
        entries
    }
}

/// Ids of the messages about an object, the requests that caused them, and the responses to these.
fn related_messages(wanted: &ObjectOrKey, entries: &[TimelineEntry]) -> BTreeSet<u64> {
    let mut related: BTreeSet<u64> =
        entries.iter().filter(|entry| wanted.matches_entry(entry)).map(|entry| entry.id).collect();
    for entry in entries {
        let is_answer = entry.kind.ends_with("Response") || entry.fields.get("code").is_some();
        if is_answer && entry.cause.is_some_and(|cause| related.contains(&cause)) {
            related.insert(entry.id);
        }
    }
    // A cause always comes before its effects, so one pass in reverse order finds all causes.
    for entry in entries.iter().rev() {
        // The cause of a request is a watch event, which also causes requests about other objects. It is not included.
        let is_request = entry.fields.get("target").is_some() || entry.fields.get("request").is_some();
        if is_request || !related.contains(&entry.id) {
            continue;
        }
        if let Some(cause) = entry.cause
            && let Ok(index) = entries.binary_search_by_key(&cause, |entry| entry.id)
            && entries[index].fields.get("target").is_some()
        {
            related.insert(cause);
        }
    }
    related
}

/// Removes the grader's messages, and those that they have caused.
fn without_grader(mut entries: Vec<TimelineEntry>) -> Vec<TimelineEntry> {
    let mut of_grader = BTreeSet::new();
    for entry in &entries {
        let is_effect = entry.cause.is_some_and(|cause| of_grader.contains(&cause));
        if entry.from == GRADER || entry.to == GRADER || is_effect {
            of_grader.insert(entry.id);
        }
    }
    entries.retain(|entry| !of_grader.contains(&entry.id));
    entries
}

/// Whether a component name in the trace matches. The kind or the instance may be left out, and case is ignored.
pub(crate) fn matches_component(actual: &str, wanted: &str) -> bool {
    actual.eq_ignore_ascii_case(wanted) || actual.split('/').any(|part| part.eq_ignore_ascii_case(wanted))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn entry(id: u64, cause: Option<u64>, from: &str, fields: Value) -> TimelineEntry {
        TimelineEntry {
            id,
            at_ms: id,
            from: from.to_owned(),
            to: "apiServer/0".to_owned(),
            kind: "x".to_owned(),
            text: String::new(),
            cause,
            fields,
            noise: false,
        }
    }

    #[track_caller]
    fn check(query: Query, expected: &[u64]) {
        let entries = vec![
            entry(1, None, "kubectl", json!({"target": "/api/v1/namespaces/default/pods?x=1"})),
            entry(2, Some(1), "apiServer/0", json!({"writes": ["Put /registry/pods/default/web"]})),
            entry(3, Some(2), "etcd1", json!({"resource": "pods", "namespace": "default", "name": "web"})),
            entry(4, None, "kubectl", json!({"target": "/api/v1/namespaces/default/pods/web-2"})),
            entry(
                5,
                None,
                "kubelet/worker1",
                json!({"target": "/api/v1/namespaces/default/pods/web/status"}),
            ),
            entry(6, None, "scheduler", json!({"pod": "default/web"})),
            entry(7, None, "etcdctl", json!({"key": "seq/1"})),
            TimelineEntry { kind: "PutResponse".to_owned(), ..entry(8, Some(7), "etcd1", json!({})) },
            entry(9, None, "kubectl", json!({"target": "/apis/example.com/v1/namespaces/x/gadgets/a"})),
            entry(10, Some(9), "etcd1", json!({"key": "/registry/example.com/gadgets/x/a"})),
        ];
        let ids: Vec<u64> = query.filter(entries).iter().map(|entry| entry.id).collect();
        assert_eq!(ids, expected);
    }

    fn object(text: &str) -> Query {
        Query { object: Some(ObjectOrKey::parse(text, &[]).unwrap()), component: None }
    }

    #[test]
    fn messages_are_found_by_object_and_by_component() {
        check(Query::default(), &[1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
        check(object("pod/web"), &[1, 2, 3, 5, 6]);
        check(object("Pod/web"), &[1, 2, 3, 5, 6]);
        check(object("key/seq/1"), &[7, 8]);
        check(object("/registry/pods/default/web"), &[1, 2]);
        check(object("gadget.example.com/a"), &[9, 10]);
        check(object("gadgets.example.com/a"), &[9, 10]);
        check(Query { component: Some("worker1".to_owned()), ..Query::default() }, &[5]);
        check(Query { component: Some("ETCD1".to_owned()), ..object("pod/web") }, &[3]);
        check(Query { component: Some("nobody".to_owned()), ..Query::default() }, &[]);
    }

    #[test]
    fn invalid_object_names_are_refused_with_a_suggestion() {
        let refusal = |text: &str| ObjectOrKey::parse(text, &[]).unwrap_err().en;
        assert!(refusal("web").contains("KIND/NAME"));
        assert!(refusal("pod/").contains("KIND/NAME"));
        assert!(refusal("pdo/web").contains("did you mean `pod"));
        assert!(refusal("frobnicator/web").contains("`deployment`"));
    }
}
