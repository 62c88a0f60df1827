//! Short labels for messages: `POST pods`, `Put /registry/pods/default/web`,
//! `AppendEntries term=2 entries=1`.

use std::sync::LazyLock;

use labkit_api::json::Json;
use labkit_cluster::TimelineEntry;
use regex::Regex;
use serde_json::Value;

use super::is_program;

/// Only this much of a label is searched for pod names. The rest would be cut off anyway.
const SEARCHED_BYTES_MAX: usize = 8 * TEXT_MAX;

/// Maximum length of a text in a frame, in characters.
const TEXT_MAX: usize = 120;

/// Fields that are left out, because they only matter for debugging.
const DEBUG_FIELDS: [&str; 12] = [
    "prevIndex",
    "prevTerm",
    "lastIndex",
    "lastTerm",
    "commit",
    "compares",
    "rangeEnd",
    "serializable",
    "startRevision",
    "success",
    "image",
    "container",
];

/// Matches the suffix of a pod name: the hash of the pod template and the pod's own suffix.
static POD_SUFFIX: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"-[a-z0-9]{8,10}-([a-z0-9]{5})(/|,|:| |$)").expect("the pattern is valid"));

/// Returns the text on the arrow of a message.
pub(super) fn label(message: &TimelineEntry) -> String {
    let label = long_label(message);
    cut(&POD_SUFFIX.replace_all(&label[..label.floor_char_boundary(SEARCHED_BYTES_MAX)], "-…-$1$2"))
}

/// Shortens a text to one line of limited length.
pub(super) fn cut(text: &str) -> String {
    let mut line: String =
        text.chars().take(TEXT_MAX).map(|c| if c.is_control() { ' ' } else { c }).collect();
    if text.chars().nth(TEXT_MAX).is_some() {
        line.push('…');
    }
    line
}

/// Names the action and its target, from whichever fields the kind of message has.
fn long_label(message: &TimelineEntry) -> String {
    let field = |name: &str| message.fields.get(name).and_then(Value::as_str).filter(|text| !text.is_empty());
    let list = |name: &str| message.fields.get(name).map_or(&[][..], Json::items);
    let kind = &message.kind;
    if is_program(&message.from) && message.from == message.to {
        return format!("{kind} {}", field("text").and_then(|text| text.lines().next()).unwrap_or_default());
    }
    if let Some(target) = field("target") {
        return match field("method") {
            Some(method) if kind == "HTTP" => format!("{method} {target}"),
            Some(_) => kind.clone(),
            None => format!("{kind} {}", short_path(target)),
        };
    }
    if let (Some(resource), Some(name)) = (field("resource"), field("name")) {
        return format!("{kind} {}/{name}", resource.split('.').next().unwrap_or(resource));
    }
    // The API server wraps each write in a transaction. In any other, the comparison is the point, and may fail.
    if let [Value::String(write)] = list("writes")
        && write.contains(" /registry/")
    {
        return write.clone();
    }
    if let [event] = list("events")
        && let (Some(change), Some(key)) = (event["type"].as_str(), event["key"].as_str())
    {
        return format!("{change} event {key}");
    }
    let pod = field("pod").map(|pod| pod.strip_prefix("default/").unwrap_or(pod));
    if let (Some(pod), Some(node)) = (pod, field("chosen")) {
        return format!("{kind} {pod} → {node}");
    }
    if let Some(subject) = pod.or(field("key")) {
        return format!("{kind} {subject}");
    }
    let kept = |word: &&str| word.split_once('=').is_none_or(|(name, _)| !DEBUG_FIELDS.contains(&name));
    let words: Vec<&str> = message.text.split(' ').filter(kept).collect();
    if words.is_empty() || message.text.is_empty() { kind.clone() } else { words.join(" ") }
}

/// Shortens `/apis/apps/v1/namespaces/default/deployments/web?x=y` to `deployments/web`.
pub(super) fn short_path(target: &str) -> String {
    let path = target.split('?').next().unwrap_or(target);
    let mut parts: Vec<&str> = path.trim_start_matches('/').split('/').collect();
    let prefix_segments = match parts.first() {
        Some(&"api") => 2,
        Some(&"apis") => 3,
        _ => return path.to_owned(),
    };
    if parts.len() <= prefix_segments {
        return path.to_owned();
    }
    parts.drain(..prefix_segments);
    if parts.len() > 2 && parts[0] == "namespaces" && parts[2] != "status" {
        parts.drain(..2);
    }
    parts.join("/")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[track_caller]
    fn check(kind: &str, text: &str, fields: Value, expected: &str) {
        let message = crate::picture::summary::message(1, "a", "b", text);
        assert_eq!(label(&TimelineEntry { kind: kind.to_owned(), fields, ..message }), expected);
    }

    #[test]
    fn labels_name_the_action_and_its_target() {
        let post = json!({"target": "/apis/apps/v1/namespaces/a/replicasets?x=y"});
        check("POST", "POST /apis ...", post, "POST replicasets");
        let bind = json!({"target": "/api/v1/namespaces/a/pods/web/binding"});
        check("POST", "POST /api ...", bind, "POST pods/web/binding");
        check("GET", "GET /api", json!({"target": "/api"}), "GET /api");
        check("GET", "GET ...", json!({"target": "/api/v1/namespaces/a"}), "GET namespaces/a");
        check("201 Created", "201 ...", json!({"target": "/api/v1/pods", "method": "POST"}), "201 Created");
        check("Txn", "Txn key=/a compares=1", json!({"key": "/a", "writes": ["Put /a"]}), "Txn /a");
        check("Txn", "Txn ...", json!({"writes": ["Put /registry/a"]}), "Put /registry/a");
        let schedule = json!({"pod": "default/web-5f84b7585b-8z5xl", "chosen": "worker1"});
        check("Schedule", "Schedule ...", schedule, "Schedule web-…-8z5xl → worker1");
        check(
            "AppendEntries",
            "AppendEntries term=1 prevIndex=4 entries=1",
            json!({}),
            "AppendEntries term=1 entries=1",
        );
        check(
            "ADDED",
            "ADDED pods default/web",
            json!({"resource": "pods", "name": "web"}),
            "ADDED pods/web",
        );
    }

    #[test]
    fn an_event_of_a_program_shows_its_call_or_its_first_line() {
        let label_of = |kind: &str, fields: Value| {
            let message = crate::picture::summary::message(1, "program/a", "program/a", kind);
            label(&TimelineEntry { fields, ..message })
        };
        assert_eq!(label_of("Call", json!({"text": "reconcile a/b"})), "Call reconcile a/b");
        assert_eq!(label_of("Error", json!({"text": "not a function\n3 | x()"})), "Error not a function");
    }
}
