//! Explains why an expression has the wrong result: finds the conditions that decided it, and states the values that they
//! read. It never states what they are compared with.

use std::collections::BTreeMap;

use serde_json::Value;

use super::source::{Shape, left_operand, paths, shape};
use super::values::{condition, event, statement};
use crate::run::state::Variables;
use crate::syntax::cel::{Cel, Condition};
use crate::syntax::template::plain_text;
use crate::text::{Text, text};

/// Maximum number of values in an explanation.
const FINDINGS_MAX: usize = 4;
/// Maximum number of a list's items that are examined.
const ITEMS_MAX: usize = 50;

/// Returns the values because of which a condition is not `wanted`, or `None` if it reads none.
pub(super) fn explain(condition: &Condition, variables: Variables, wanted: bool) -> Option<Text> {
    let subject = |name: &String| match condition.objects.get(name) {
        Some(object) => Subject { object: Some(object.description()), path: String::new() },
        None => Subject { object: None, path: name.clone() },
    };
    let subjects = variables.keys().map(|name| (name.clone(), subject(name))).collect();
    let mut unique: Vec<Text> = Vec::new();
    for finding in (Scope { variables, subjects }).findings(condition.cel.source(), wanted) {
        if !unique.contains(&finding) {
            unique.push(finding);
        }
    }
    if unique.len() > FINDINGS_MAX {
        unique.splice(FINDINGS_MAX.., [Text::plain("…")]);
    }
    (!unique.is_empty()).then(|| Text::joined(&unique, "; "))
}

/// The name of a value in a report: `Pod web: spec.containers[0]`.
#[derive(Debug, Clone)]
struct Subject {
    object: Option<String>,
    path: String,
}

impl Subject {
    fn with_key(mut self, key: &Value) -> Subject {
        match key {
            Value::String(field) if self.path.is_empty() => self.path.clone_from(field),
            Value::String(field) => self.path += &format!(".{field}"),
            index => self.path += &format!("[{index}]"),
        }
        self
    }

    /// The name of an item of this list.
    fn of_item(&self, index: usize, item: &Value) -> Subject {
        if let Some(event) = event(item) {
            return Subject { object: Some(format!("Event {event}")), path: String::new() };
        }
        if let (Some(kind), Some(name)) = (item["kind"].as_str(), item["metadata"]["name"].as_str()) {
            return Subject { object: Some(format!("{kind} {name}")), path: String::new() };
        }
        let key =
            item.get("name").map_or_else(|| index.to_string(), |name| format!("name={}", plain_text(name)));
        Subject { object: self.object.clone(), path: format!("{}[{key}]", self.path) }
    }

    fn statement(&self, value: Option<&Value>) -> Text {
        match (&self.object, self.path.as_str(), value) {
            (Some(object), "", Some(Value::Null)) => text!("{object} does not exist", "{object} 없음"),
            (Some(objects), "", Some(Value::Array(items))) if items.is_empty() => {
                text!("no {objects}", "{objects} 없음")
            }
            (Some(object), "", _) => statement(object, value),
            (Some(object), path, _) => statement(&format!("{object}: {path}"), value),
            (None, path, _) => statement(path, value),
        }
    }
}

/// The variables of an expression, including those of the enclosing loops.
#[derive(Clone)]
struct Scope {
    variables: Variables,
    subjects: BTreeMap<String, Subject>,
}

impl Scope {
    fn evaluate(&self, source: &str) -> Option<Value> {
        Cel::compile(source).ok()?.eval(&self.variables).ok()
    }

    fn is(&self, source: &str, wanted: bool) -> bool {
        self.evaluate(source) == Some(Value::Bool(wanted))
    }

    /// Explains an expression that is not `wanted`.
    fn findings(&self, source: &str, wanted: bool) -> Vec<Text> {
        let (operands, needs_all) = match shape(source) {
            Shape::And(operands) => (operands, wanted),
            Shape::Or(operands) => (operands, !wanted),
            Shape::Not(operand) => return self.findings(operand, !wanted),
            Shape::Loop { range, variable, body } => {
                return self.of_items(range, variable, body, wanted).unwrap_or_else(|| self.values(source));
            }
            Shape::Other(source) => return self.values(source),
        };
        // If all operands are needed, the first wrong one is enough. It often guards the others, as in `has(a.b) && a.b`.
        let wrong = operands.into_iter().filter(|operand| !self.is(operand, wanted));
        wrong
            .take(if needs_all { 1 } else { usize::MAX })
            .flat_map(|operand| self.findings(operand, wanted))
            .collect()
    }

    /// Explains a loop by the wrong items that meet the most conditions of its body. Returns `None` if the list as a
    /// whole says more.
    fn of_items(&self, range: &str, variable: &str, body: &str, wanted: bool) -> Option<Vec<Text>> {
        let items = self.evaluate(range)?;
        let items = items.as_array().filter(|items| !items.iter().all(|item| condition(item).is_some()))?;
        let (list, whole) = paths(range).iter().find_map(|(name, keys)| self.look_up(name, keys))?;
        let conditions = match shape(body) {
            Shape::And(operands) => operands,
            _ => Vec::new(),
        };
        let (mut scope, mut most_met, mut findings) = (self.clone(), 0, Vec::new());
        for (index, item) in items.iter().enumerate().take(ITEMS_MAX) {
            scope.variables.insert(variable.to_owned(), item.clone());
            // `[value].all(name, ...)` only gives a value a name.
            let is_renamed = whole == Some(item) || (items.len() == 1 && !whole.is_some_and(Value::is_array));
            scope.subjects.insert(
                variable.to_owned(),
                if is_renamed { list.clone() } else { list.of_item(index, item) },
            );
            if scope.is(body, wanted) {
                continue;
            }
            let met = conditions.iter().take_while(|operand| scope.is(operand, true)).count();
            if met > most_met {
                (most_met, findings) = (met, Vec::new());
            }
            if met == most_met && findings.len() <= FINDINGS_MAX {
                findings.extend(scope.findings(body, wanted));
            }
        }
        // An Event that meets no condition is about something else.
        let is_unrelated = wanted && most_met == 0 && items.iter().all(|item| event(item).is_some());
        (!findings.is_empty() && !is_unrelated).then_some(findings)
    }

    /// States the values that an expression reads.
    fn values(&self, source: &str) -> Vec<Text> {
        let filtered =
            left_operand(source).filter(|left| left.contains(".filter(") && left.contains("size("));
        let count = filtered.and_then(|left| self.evaluate(left)?.as_u64());
        let count = count.map(|count| text!("matching items: {count}", "조건에 맞는 항목 {count}개"));
        let found = paths(source).into_iter().filter_map(|(name, keys)| self.look_up(name, &keys));
        let stated = found.map(|(subject, value)| {
            subject.statement(value.map(|value| mentioned_conditions(source, value)).as_ref())
        });
        count.into_iter().chain(stated).collect()
    }

    /// Returns the name and the value of a path, if it starts at a variable. If the variable is an object that does not
    /// exist, the path ends there.
    fn look_up(&self, name: &str, keys: &[Value]) -> Option<(Subject, Option<&Value>)> {
        let (root, subject) = (self.variables.get(name)?, self.subjects.get(name)?.clone());
        let keys = if root.is_null() { &[][..] } else { keys };
        let value = keys.iter().try_fold(root, |value, key| match key {
            Value::String(field) => value.get(field),
            index => value.get(usize::try_from(index.as_u64()?).ok()?),
        });
        Some((keys.iter().fold(subject, Subject::with_key), value))
    }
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

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[track_caller]
    fn check(source: &str, expected: &str) {
        let pod = |name: &str, phase: &str, image: &str| {
            json!({
                "kind": "Pod",
                "metadata": {"name": name, "labels": {"app.kubernetes.io/name": "web", "tier": "front"}},
                "spec": {"containers": [{"name": "log", "image": "busybox"}, {"name": "web", "image": image}]},
                "status": {"phase": phase, "conditions": [
                    {"type": "Initialized", "status": "True"},
                    {"type": "Ready", "status": "False", "reason": "ContainersNotReady"},
                ]},
            })
        };
        let pods = [pod("a", "Running", "nginx:1.19"), pod("b", "Pending", "nginx:1.20")];
        let event = |reason: &str, pod: &str| {
            json!({
                "kind": "Event", "metadata": {"name": format!("{pod}.188672524d58100e")},
                "reason": reason, "involvedObject": {"kind": "Pod", "name": pod}, "count": 1,
            })
        };
        let variables = json!({
            "web": pods[0], "pods": pods, "gone": null, "none": [], "etcd": {"term": 2},
            "events": [event("Started", "a"), event("Pulling", "b")],
        });
        let condition = json!({"cel": source, "objects": {
            "web": {"kind": "Pod", "name": "a"}, "gone": {"kind": "Pod", "name": "c"},
            "pods": {"kind": "Pod"}, "none": {"kind": "Pod", "labelSelector": "app=db"}, "events": {"kind": "Event"},
        }});
        let (condition, variables) =
            (serde_json::from_value(condition).unwrap(), serde_json::from_value(variables).unwrap());
        assert_eq!(explain(&condition, variables, true).unwrap_or_default().en, expected);
    }

    #[test]
    fn only_the_values_of_the_failing_condition_are_stated() {
        check(
            "web != null && web.spec.containers[1].image == 'web.x' && etcd.term > 5",
            r#"Pod a: spec.containers[1].image is "nginx:1.19""#,
        );
        check("etcd.term > 5 || has(web.spec.nodeName)", "etcd.term is 2; Pod a: spec.nodeName is not set");
        check("!(etcd.term == 2 || etcd.term == 3)", "etcd.term is 2");
        check(
            "web.metadata.?labels['tier'].orValue('') == 'back'",
            r#"Pod a: metadata.labels.tier is "front""#,
        );
        check(
            "size(web.metadata.labels) == 1",
            r#"Pod a: metadata.labels: app.kubernetes.io/name: "web", tier: "front""#,
        );
        check("1 == 2", "");
    }

    #[test]
    fn missing_objects_are_named() {
        check("gone.spec.replicas == 3", "Pod c does not exist");
        check("web == null", "Pod a exists");
        check("none.exists(p, p.status.phase == 'Running')", "no Pods -l app=db");
    }

    #[test]
    fn events_are_named_by_their_reason_and_object() {
        check("events.exists(e, e.reason == 'Started' && e.count > 7)", "Event Started (Pod a): count is 1");
        check("events.exists(e, e.involvedObject.name == 'c')", "Events: Started (Pod a), Pulling (Pod b)");
    }

    #[test]
    fn loops_are_explained_by_their_items() {
        check("[web.status].all(s, s.phase == 'Failed')", r#"Pod a: status.phase is "Running""#);
        check("pods.all(p, p.status.phase == 'Running')", r#"Pod b: status.phase is "Pending""#);
        check("!pods.exists(p, p.status.phase == 'Running')", r#"Pod a: status.phase is "Running""#);
        check(
            "pods.exists(p, p.status.phase == 'Running' && p.spec.containers.exists(c, c.name == 'web' && c.image == 'x'))",
            r#"Pod a: spec.containers[name=web].image is "nginx:1.19""#,
        );
        check(
            "web.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')",
            "Pod a: status.conditions: Ready: False (ContainersNotReady)",
        );
        check(
            "pods.filter(p, p.status.phase == 'Running').size() == 2",
            "matching items: 1; Pods: a (Running), b (Pending)",
        );
    }
}
