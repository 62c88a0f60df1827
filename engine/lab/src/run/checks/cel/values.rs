//! Formats the values of an expression for a report.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::run::checks::compare::leaves;
use crate::syntax::template::plain_text;
use crate::text::{Text, text};

/// Describes the variables of an expression. Objects are shown by name only.
pub(super) fn name_values(variables: &BTreeMap<String, Value>) -> String {
    let name = |value: &Value| value["metadata"]["name"].as_str().map(str::to_owned);
    let one = |(variable, value): (&String, &Value)| match value {
        Value::Array(items) if !items.is_empty() && items.iter().all(|item| name(item).is_some()) => {
            format!("{variable}: {}", items.iter().filter_map(name).collect::<Vec<_>>().join(", "))
        }
        value => match name(value) {
            Some(name) => format!("{variable}: {name}"),
            None => format!("{variable} = {}", brief(value)),
        },
    };
    variables.iter().map(one).collect::<Vec<_>>().join("; ")
}

/// States a value: `spec.replicas is 2`. `None` is a field that does not exist.
pub(super) fn statement(subject: &Text, value: Option<&Value>) -> Text {
    let shown = match value {
        None | Some(Value::Null) => return text!("{subject} is not set"),
        Some(value) if [json!([]), json!({}), json!("")].contains(value) => {
            return text!("{subject} is empty");
        }
        Some(value @ Value::Object(_)) if object(value).is_some() => return text!("{subject} exists"),
        Some(Value::Array(items)) if items.iter().all(is_write) => {
            let count = items.len();
            return text!("writes to the key: {count}");
        }
        Some(value @ Value::Array(items)) if items.iter().all(|item| object(item).is_some()) => {
            return Text::joined([subject, &Text::plain(brief(value))], ": ");
        }
        Some(Value::Array(items)) => list(items),
        Some(value @ Value::Object(_)) => join_fitting(&leaves(value)),
        Some(scalar) => {
            let shown = brief(scalar);
            return text!("{subject} is {shown}");
        }
    };
    text!("{subject} has {shown}")
}

/// Maximum length of a displayed value, in characters.
const SHOWN_MAX: usize = 160;

/// Whether a value is an entry in the history of a key.
pub(super) fn is_write(value: &Value) -> bool {
    ["revision", "version", "value"].iter().all(|field| value.get(field).is_some())
}

/// Lists items with their fields: `MODE (value: "fast")`. References to objects, and items that do not fit, are
/// listed by name.
fn list(items: &[Value]) -> String {
    let whole = |item: &Value| {
        let Some(mut fields) = item.as_object().filter(|fields| !fields.is_empty()).cloned() else {
            return brief(item);
        };
        let name = fields.shift_remove("name").map(|name| plain_text(&name));
        let fields = (!fields.is_empty()).then(|| format!("({})", leaves(&fields.into()).join(", ")));
        Vec::from_iter(name.into_iter().chain(fields)).join(" ")
    };
    let name = |item: &Value| {
        let name = item["name"].as_str()?;
        let detail = item["kind"].as_str().or(item["role"].as_str());
        Some(detail.map_or_else(|| name.to_owned(), |detail| format!("{name} ({detail})")))
    };
    let all = Vec::from_iter(items.iter().map(|item| condition(item).unwrap_or_else(|| whole(item))));
    let is_too_long = all.join(", ").chars().count() > SHOWN_MAX;
    let are_references = items.iter().all(|item| item["kind"].is_string());
    let names: Option<Vec<String>> = items.iter().map(name).collect();
    join_fitting(&names.filter(|_| is_too_long || are_references).unwrap_or(all))
}

/// Summarizes a value: objects by name, conditions by status, anything else as JSON. Parts that do not fit are replaced
/// by an ellipsis.
fn brief(value: &Value) -> String {
    let each = |of: &dyn Fn(&Value) -> Option<String>| -> Option<Vec<String>> {
        value.as_array().filter(|items| !items.is_empty())?.iter().map(of).collect()
    };
    let named = object(value).map(|one| vec![one]).or_else(|| each(&object)).or_else(|| each(&condition));
    named.map_or_else(|| outline(value), |items| join_fitting(&items))
}

/// Joins as many items as fit and adds the number of the others.
fn join_fitting(items: &[String]) -> String {
    let mut text: String = items[0].chars().take(SHOWN_MAX).collect();
    text.extend((text.len() < items[0].len()).then_some('…'));
    for (index, item) in items.iter().enumerate().skip(1) {
        if text.chars().count() + item.chars().count() > SHOWN_MAX {
            return format!("{text}, … (+{})", items.len() - index);
        }
        text.push_str(", ");
        text.push_str(item);
    }
    text
}

/// Formats a value as JSON that fits: first with less nesting, then with fewer items.
fn outline(value: &Value) -> String {
    let deep = (1..=8).rev().map(|depth| (depth, usize::MAX));
    let short = (1..=8).rev().map(|items| (1, items));
    let mut outlines = deep.chain(short).map(|(depth, items)| outlined(value, depth, items));
    let fits = |text: &String| text.chars().count() <= SHOWN_MAX;
    outlines.find(fits).unwrap_or_else(|| outlined(value, 0, 0))
}

/// Formats a value as JSON. `{…}` and `[…]` replace values below `depth`, and `…` replaces the items after the first
/// `most`.
fn outlined(value: &Value, depth: usize, most: usize) -> String {
    const TEXT_MAX: usize = 100;
    let some = |(open, close): (char, char), all: usize, shown: Vec<String>| match (depth, shown.len() < all)
    {
        (0, _) if all > 0 => format!("{open}…{close}"),
        (_, true) => format!("{open}{},…{close}", shown.join(",")),
        (_, false) => format!("{open}{}{close}", shown.join(",")),
    };
    let inner = |value: &Value| outlined(value, depth.saturating_sub(1), most);
    let most = if depth == 0 { 0 } else { most };
    match value {
        Value::Array(items) => some(('[', ']'), items.len(), items.iter().take(most).map(inner).collect()),
        Value::Object(fields) => {
            let field = |(name, value): (&String, &Value)| format!("{}:{}", json!(name), inner(value));
            some(('{', '}'), fields.len(), fields.iter().take(most).map(field).collect())
        }
        Value::String(text) if text.chars().count() > TEXT_MAX => {
            json!(format!("{}…", text.chars().take(TEXT_MAX).collect::<String>())).to_string()
        }
        other => other.to_string(),
    }
}

/// For example `web-1 (Running, worker2)`.
fn object(value: &Value) -> Option<String> {
    if let Some(event) = event(value) {
        return Some(event);
    }
    let name = value["metadata"]["name"].as_str()?;
    let is_going = value["metadata"]["deletionTimestamp"].is_string().then_some("Terminating");
    let state = is_going.or(value["status"]["phase"].as_str());
    let details: Vec<&str> = state.into_iter().chain(value["spec"]["nodeName"].as_str()).collect();
    Some(if details.is_empty() { name.to_owned() } else { format!("{name} ({})", details.join(", ")) })
}

/// For example `Started (Pod web)`. The name of an Event is generated and does not help a reader.
pub(super) fn event(value: &Value) -> Option<String> {
    let about = |field: &str| value["involvedObject"][field].as_str();
    Some(format!("{} ({} {})", value["reason"].as_str()?, about("kind")?, about("name")?))
}

/// For example `Ready: Unknown (NodeStatusUnknown)`.
pub(in crate::run::checks) fn condition(value: &Value) -> Option<String> {
    let (of, status) = (value["type"].as_str()?, value["status"].as_str()?);
    let reason = value["reason"].as_str().filter(|reason| !reason.is_empty());
    Some(reason.map_or_else(|| format!("{of}: {status}"), |reason| format!("{of}: {status} ({reason})")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_whose_fields_do_not_fit_is_shown_by_its_names() {
        let shown = |list: Value| statement(&"list".into(), Some(&list)).en;
        let member = |name: &str, role: &str| json!({"name": name, "role": role, "id": "f".repeat(80)});
        assert_eq!(
            shown(json!([member("etcd1", "leader"), member("etcd2", "learner")])),
            "list has etcd1 (leader), etcd2 (learner)"
        );
        assert_eq!(shown(json!([{"name": "MODE", "value": "fast"}])), r#"list has MODE (value: "fast")"#);
        assert_eq!(shown(json!([{"name": "web", "kind": "Job", "uid": "1"}])), "list has web (Job)");
        assert_eq!(shown(json!([{"revision": 7, "version": 1, "value": {}}])), "writes to the key: 1");
    }

    #[test]
    fn long_values_are_shortened_at_item_boundaries() {
        let data: serde_json::Map<String, Value> =
            (0..40).map(|index| (format!("key-{index:02}"), json!("a value of some length"))).collect();
        let shown = statement(&"data".into(), Some(&json!(data))).en;
        assert!(shown.ends_with(r#"key-03: "a value of some length", … (+36)"#), "{shown}");
        assert!(brief(&json!(data)).ends_with(r#""key-03":"a value of some length",…}"#));
        let pods: Vec<Value> = (0..30)
            .map(|index| json!({"metadata": {"name": format!("web-{index:02}")}, "status": {"phase": "Running"}}))
            .collect();
        let shown = statement(&"pods".into(), Some(&json!(pods))).en;
        assert!(shown.ends_with("web-08 (Running), … (+21)"), "{shown}");
        assert_eq!(brief(&json!("가".repeat(200))), format!("\"{}…\"", "가".repeat(100)));
    }
}
