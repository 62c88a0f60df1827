//! `cel`: evaluates a CEL expression, which must be true.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use futures::future::BoxFuture;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::cel::Condition;
use crate::run::{Run, Variables};
use crate::verbs::{CheckResult, CheckVerb, Validator};

/// `cel: "size(etcd.members) == 3"`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct CelCheck(pub Condition);

impl CheckVerb for CelCheck {
    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let expected = self.0.cel.source();
            let variables = match run.variables(&self.0).await {
                Ok(variables) => variables,
                Err(error) => return CheckResult::failed(expected, error),
            };
            run.cel_results.get_or_judge(expected, variables, |variables| self.judge(variables))
        })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.condition(at, &self.0);
    }
}

impl CelCheck {
    fn judge(&self, variables: &Variables) -> CheckResult {
        let expected = self.0.cel.source();
        let evidence = json!(variables);
        match self.0.cel.expression().eval(variables) {
            Ok(Value::Bool(true)) => {
                CheckResult::one(true, expected, name_values(variables)).with_evidence(evidence)
            }
            Ok(Value::Bool(false)) => CheckResult::one(false, expected, describe_values(expected, variables))
                .with_evidence(evidence),
            Ok(other) => CheckResult::failed(
                expected,
                format!("the expression evaluates to {other}, not true or false"),
            ),
            Err(error) => {
                let result = CheckResult::one(false, expected, describe_values(expected, variables))
                    .with_evidence(evidence);
                CheckResult { error: Some(error.to_string()), ..result }
            }
        }
    }
}

/// Describes the variables of an expression that is true. Objects are shown by name only.
fn name_values(variables: &BTreeMap<String, Value>) -> String {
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

/// Describes the values that an expression reads. For an object, only the fields that the expression uses are shown.
fn describe_values(source: &str, variables: &BTreeMap<String, Value>) -> String {
    let mut parts = Vec::new();
    for (name, value) in variables {
        let read = paths(source, name);
        let is_whole = value.is_null() || value.is_array() || read.iter().all(Vec::is_empty);
        if is_whole {
            parts.push(format!("{name} = {}", brief(value)));
            continue;
        }
        // `has(web.status) && web.status.replicas == 3` reads both paths, but only the longer one is shown.
        let leads_on = |path: &Vec<&str>| read.iter().any(|o| o.len() > path.len() && o.starts_with(path));
        for path in read.iter().filter(|path| !path.is_empty() && !leads_on(path)) {
            let found = path.iter().try_fold(value, |value, field| value.get(field));
            let found =
                found.map_or_else(|| "–".to_owned(), |value| brief(&mentioned_conditions(source, value)));
            parts.push(format!("{name}.{} = {found}", path.join(".")));
        }
    }
    parts.join("; ")
}

/// Keeps only the conditions whose type the expression mentions, if there are any.
fn mentioned_conditions(source: &str, value: &Value) -> Value {
    let is_named = |item: &&Value| {
        let of = item["type"].as_str().unwrap_or_default();
        source.contains(&format!("'{of}'")) || source.contains(&format!("\"{of}\""))
    };
    let named: Vec<Value> = value.as_array().into_iter().flatten().filter(is_named).cloned().collect();
    if named.is_empty() { value.clone() } else { Value::Array(named) }
}

/// The field paths of a variable that an expression reads, such as `node.status.conditions`. Method calls such as
/// `pods.exists(...)` are not fields.
fn paths<'a>(source: &'a str, variable: &str) -> BTreeSet<Vec<&'a str>> {
    let is_word = |letter: char| letter.is_alphanumeric() || letter == '_';
    let mut paths = BTreeSet::new();
    for (at, _) in source.match_indices(variable) {
        let mut rest = &source[at + variable.len()..];
        if source[..at].ends_with(|letter| is_word(letter) || letter == '.') || rest.starts_with(is_word) {
            continue;
        }
        let mut path = Vec::new();
        while let Some(after) = rest.strip_prefix('.') {
            let (field, behind) =
                after.split_at(after.find(|letter| !is_word(letter)).unwrap_or(after.len()));
            if field.is_empty() || behind.starts_with('(') {
                break;
            }
            path.push(field);
            rest = behind;
        }
        paths.insert(path);
    }
    paths
}

/// Maximum length of a displayed value, in characters.
const SHOWN_MAX: usize = 160;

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
    let mut text = items[0].clone();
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
    let name = value["metadata"]["name"].as_str()?;
    let is_going = value["metadata"]["deletionTimestamp"].is_string().then_some("Terminating");
    let state = is_going.or(value["status"]["phase"].as_str());
    let details: Vec<&str> = state.into_iter().chain(value["spec"]["nodeName"].as_str()).collect();
    Some(if details.is_empty() { name.to_owned() } else { format!("{name} ({})", details.join(", ")) })
}

/// For example `Ready: Unknown (NodeStatusUnknown)`.
pub(super) fn condition(value: &Value) -> Option<String> {
    let (of, status) = (value["type"].as_str()?, value["status"].as_str()?);
    let reason = value["reason"].as_str().filter(|reason| !reason.is_empty());
    Some(reason.map_or_else(|| format!("{of}: {status}"), |reason| format!("{of}: {status} ({reason})")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(source: &str, variables: Value, expected: &str) {
        assert_eq!(describe_values(source, &serde_json::from_value(variables).unwrap()), expected);
    }

    #[test]
    fn the_actual_value_shows_the_fields_that_the_expression_reads() {
        let node = json!({
            "metadata": {"name": "worker2"},
            "status": {"conditions": [
                {"type": "DiskPressure", "status": "False"},
                {"type": "Ready", "status": "True", "reason": "KubeletReady"},
            ]},
        });
        check(
            "node.status.conditions.exists(c, c.type == 'Ready' && c.status == 'Unknown')",
            json!({"node": node}),
            "node.status.conditions = Ready: True (KubeletReady)",
        );
        check(
            "size(node.status.conditions) > 2",
            json!({"node": node}),
            "node.status.conditions = DiskPressure: False, Ready: True (KubeletReady)",
        );
        check(
            "web != null && web.status.replicas == 3 && web.spec.paused",
            json!({"web": {"metadata": {"name": "web"}, "status": {"replicas": 2}}}),
            "web.spec.paused = –; web.status.replicas = 2",
        );
        check("web != null && web.status.replicas == 3", json!({"web": null}), "web = null");
        check(
            "pods.filter(p, p.spec.nodeName != 'worker2').size() == 3",
            json!({"pods": [
                {"metadata": {"name": "a"}, "spec": {"nodeName": "worker1"}, "status": {"phase": "Running"}},
                {"metadata": {"name": "b", "deletionTimestamp": "x"}, "spec": {"nodeName": "worker2"}},
            ]}),
            "pods = a (Running, worker1), b (Terminating, worker2)",
        );
        check("size(etcd.members) == 3", json!({"etcd": {"members": [1], "term": 2}}), "etcd.members = [1]");
        check("pods.size() == 1", json!({"pods": []}), "pods = []");
        check(
            "has(web.status) && web.status.replicas == 3",
            json!({"web": {"metadata": {"name": "web"}, "status": {"replicas": 2}}}),
            "web.status.replicas = 2",
        );
    }

    #[test]
    fn long_values_are_shortened_at_item_boundaries() {
        let container =
            json!({"name": "web", "image": "nginx", "env": [{"name": "A", "value": "x".repeat(90)}]});
        check(
            "site.spec.template != null",
            json!({"site": {"spec": {"template": {"replicas": 2, "containers": [container.clone(), container]}}}}),
            r#"site.spec.template = {"replicas":2,"containers":[{"name":"web","image":"nginx","env":[{…}]},{"name":"web","image":"nginx","env":[{…}]}]}"#,
        );
        let data: serde_json::Map<String, Value> =
            (0..40).map(|index| (format!("key-{index:02}"), json!("a value of some length"))).collect();
        check(
            "map.data.size() == 3",
            json!({"map": {"data": data}}),
            r#"map.data = {"key-00":"a value of some length","key-01":"a value of some length","key-02":"a value of some length","key-03":"a value of some length",…}"#,
        );
        let pods: Vec<Value> = (0..30)
            .map(|index| json!({"metadata": {"name": format!("web-{index:02}")}, "status": {"phase": "Running"}}))
            .collect();
        let shown = describe_values("pods.size() == 3", &[("pods".to_owned(), json!(pods))].into());
        assert!(shown.ends_with("web-08 (Running), … (+21)"), "{shown}");
        assert_eq!(brief(&json!("가".repeat(200))), format!("\"{}…\"", "가".repeat(100)));
    }
}
