//! Formats values for a sentence: on one line, short, and without the paths of nested fields.

use labkit_notation::template::plain_text;
use labkit_text::{Text, text};
use serde_json::Value;

use super::{Words, is_condition};
use crate::secrets::MASK;

/// Maximum length of a quoted text, and of a list, in characters.
const QUOTED_MAX: usize = 200;
const LIST_MAX: usize = 160;

impl Words<'_> {
    /// Quotes a text from the cluster.
    pub fn quoted(&self, found: &str) -> Text {
        match self.secrets.found(found) {
            masked if masked == MASK && found != MASK => text!("another value"),
            masked => self.secrets.in_words(quoted(&masked).into()),
        }
    }

    /// Lists as many names from the cluster as fit.
    pub fn listed(&self, names: impl Iterator<Item = impl AsRef<str>>) -> Text {
        let names = names.map(|name| self.secrets.found(name.as_ref()).replace(char::is_control, " "));
        self.secrets.in_words(fitting(&Vec::from_iter(names)))
    }

    /// Formats a part of a pattern.
    pub(super) fn shown(&self, value: &Value) -> Text {
        let items = match value {
            Value::Array(items) => list(items),
            Value::Object(_) => pairs("", value),
            _ => vec![plain_text(value)],
        };
        self.written(&items.join(", "))
    }

    /// States a value: `the image of container web is "nginx"`. `None` is a field that does not exist.
    pub fn statement(&self, subject: &Text, value: Option<&Value>) -> Text {
        let items = match value.unwrap_or(&Value::Null) {
            Value::Null => return text!("{subject} is not set"),
            Value::String(found) if found.is_empty() => Vec::new(),
            Value::String(found) => return text!("{subject} is {shown}", shown = self.quoted(found)),
            Value::Array(items) => {
                list(&Vec::from_iter(items.iter().map(|item| self.secrets.found_in(item))))
            }
            Value::Object(fields) => {
                let of_field = |(name, value): (&String, &Value)| {
                    pairs(&self.secrets.found(name), &self.secrets.found_in(value))
                };
                fields.iter().flat_map(of_field).collect()
            }
            shown => return text!("{subject} is {shown}"),
        };
        if items.is_empty() {
            return text!("{subject} is empty");
        }
        text!("{subject} contains {shown}", shown = self.secrets.in_words(fitting(&items)))
    }
}

/// Quotes a text on one line, with its control characters escaped. Of a long text, only both ends are kept.
fn quoted(text: &str) -> String {
    let head = text.char_indices().nth(QUOTED_MAX / 2).map(|(end, _)| end);
    let tail = text.char_indices().nth_back(QUOTED_MAX / 2).map(|(start, _)| start);
    match head.zip(tail).filter(|(head, tail)| head < tail) {
        Some((head, tail)) => format!("{:?} … {:?}", &text[..head], &text[tail..]),
        None => format!("{text:?}"),
    }
}

fn scalar(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), quoted)
}

/// Lists the values in a field, each with the name of its innermost field: `image: "nginx"`.
fn pairs(name: &str, value: &Value) -> Vec<String> {
    match value {
        Value::Object(fields) if !fields.is_empty() => {
            fields.iter().flat_map(|(name, value)| pairs(name, value)).collect()
        }
        Value::Array(items) if items.iter().any(Value::is_object) => {
            items.iter().flat_map(|item| pairs(name, item)).collect()
        }
        Value::Array(items) if !items.is_empty() => {
            vec![format!("{name}: {}", Vec::from_iter(items.iter().map(scalar)).join(" "))]
        }
        leaf => vec![format!("{name}: {}", scalar(leaf))],
    }
}

/// Lists items with their fields: `MODE (value: "fast")`. References to objects, and items that do not fit, are
/// listed by name.
fn list(items: &[Value]) -> Vec<String> {
    let whole = |item: &Value| {
        if is_condition(item) {
            return format!("{} ({})", plain_text(&item["type"]), plain_text(&item["status"]));
        }
        let Some(fields) = item.as_object().filter(|fields| !fields.is_empty()) else { return scalar(item) };
        let others = fields.iter().filter(|(name, _)| *name != "name");
        let others = Vec::from_iter(others.flat_map(|(name, value)| pairs(name, value))).join(", ");
        let others = (!others.is_empty()).then(|| format!("({others})"));
        Vec::from_iter(fields.get("name").map(plain_text).into_iter().chain(others)).join(" ")
    };
    let name = |item: &Value| {
        let name = item["name"].as_str()?;
        let name = item["namespace"]
            .as_str()
            .map_or_else(|| name.to_owned(), |namespace| format!("{namespace}/{name}"));
        let detail = item["kind"].as_str().or(item["role"].as_str());
        Some(detail.map_or_else(|| name.clone(), |detail| format!("{name} ({detail})")))
    };
    let all = Vec::from_iter(items.iter().map(whole));
    let is_too_long = all.join(", ").chars().count() > LIST_MAX;
    let are_references = items.iter().all(|item| item["kind"].is_string());
    let names: Option<Vec<String>> = items.iter().map(name).collect();
    names.filter(|_| is_too_long || are_references).unwrap_or(all)
}

/// Joins as many items as fit, and adds the number of the others.
pub(super) fn fitting(items: &[String]) -> Text {
    let Some(first) = items.first() else { return Text::default() };
    let mut shown: String = first.chars().take(LIST_MAX).collect();
    shown.extend((shown.len() < first.len()).then_some('…'));
    for (index, item) in items.iter().enumerate().skip(1) {
        if shown.chars().count() + item.chars().count() > LIST_MAX {
            return text!("{shown}, and {left} more", left = items.len() - index);
        }
        shown.push_str(", ");
        shown.push_str(item);
    }
    shown.into()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::secrets::Secrets;

    fn stated(value: Value) -> String {
        Words::without_run(&Secrets::default()).statement(&"it".into(), Some(&value)).en
    }

    #[test]
    fn a_list_whose_fields_do_not_fit_is_shown_by_its_names() {
        let member = |name: &str, role: &str| json!({"name": name, "role": role, "id": "f".repeat(80)});
        assert_eq!(
            stated(json!([member("etcd1", "leader"), member("etcd2", "learner")])),
            "it contains etcd1 (leader), etcd2 (learner)"
        );
        assert_eq!(stated(json!([{"name": "MODE", "value": "fast"}])), r#"it contains MODE (value: "fast")"#);
        assert_eq!(stated(json!([{"name": "web", "kind": "Job", "uid": "1"}])), "it contains web (Job)");
        assert_eq!(stated(json!([])), "it is empty");
    }

    #[test]
    fn a_value_is_one_short_line_without_control_characters() {
        assert_eq!(stated(json!("a\n\u{1b}[2J가")), r#"it is "a\n\u{1b}[2J가""#);
        let long = stated(json!(format!("first{}last", "가".repeat(5000))));
        assert!(long.starts_with("it is \"first") && long.ends_with("last\"") && long.chars().count() < 220);
        let data: Value =
            (0..40).map(|index| (format!("key-{index:02}"), "a value of some length")).collect();
        let shown = stated(data);
        assert!(shown.ends_with(r#"key-03: "a value of some length", and 36 more"#), "{shown}");
    }
}
