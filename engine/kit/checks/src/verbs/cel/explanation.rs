//! Explains why an expression has the wrong result. It states the values that the deciding conditions read, and never
//! what they are compared with.

use labkit_notation::cel::Condition;
use labkit_notation::objects::ObjectRef;
use labkit_notation::template::plain_text;
use labkit_run::findings::{Datum, Fact, Finding, about, about_selection, field_fact, names};
use labkit_run::state::Variables;
use labkit_text::{Text, text};
use serde_json::Value;

use super::reads::{Read, Scope};

/// The most values that are examined.
const READS_MAX: usize = 20;

/// Returns the values because of which a condition is not `wanted`, or `None` if it reads none.
pub(super) fn explain(condition: &Condition, variables: &Variables, wanted: bool) -> Option<Finding> {
    let evaluation = condition.cel.expression().trace(variables)?;
    let reader = Reader { condition, variables };
    let is_name = |path: &[Value]| reader.is_name(path);
    let mut finding = Finding::default();
    for read in Scope::new(&is_name).deciding_reads(&evaluation, wanted).into_iter().take(READS_MAX) {
        match read {
            Read::Path(path) => finding = finding.and(reader.describe(path).unwrap_or_default()),
            Read::Kept(count) => {
                if let Some(list) = finding.subjects.last_mut() {
                    list.facts.push(Fact::new(text!("as the task requires"), count));
                }
            }
        }
    }
    (!finding.is_empty()).then_some(finding)
}

/// Reads the values at paths.
struct Reader<'a> {
    condition: &'a Condition,
    variables: &'a Variables,
}

impl Reader<'_> {
    fn value(&self, path: &[Value]) -> Option<&Value> {
        let (variable, keys) = path.split_first()?;
        keys.iter().try_fold(self.variables.get(variable.as_str()?)?, |value, key| match key {
            Value::String(field) => value.get(field),
            index => value.get(usize::try_from(index.as_u64()?).ok()?),
        })
    }

    /// Whether a path leads to a field by which an item of a list is recognized.
    fn is_name(&self, path: &[Value]) -> bool {
        let Some(index) = path.iter().rposition(Value::is_number) else { return false };
        let Some(item) = self.value(&path[..=index]) else { return false };
        let fields: Vec<&str> = path[index + 1..].iter().filter_map(Value::as_str).collect();
        match fields[..] {
            ["name"] | ["metadata", "name"] => true,
            ["type"] => is_condition(item),
            ["reason" | "message" | "involvedObject", ..] => is_event(item),
            _ => false,
        }
    }

    /// Returns a finding with the value at a path, which begins with the name of a variable.
    fn describe(&self, path: &[Value]) -> Option<Finding> {
        let variable = path.first()?.as_str()?;
        let root = self.variables.get(variable)?;
        let whole = |name: Text, found: Datum| Finding::about(name, vec![Fact::new("", found)]);
        if let Some(of) = self.condition.objects.get(variable) {
            return Some(match root {
                Value::Null => whole(of.to_string().into(), Datum::Nothing),
                Value::Array(items) if items.is_empty() || path.len() == 1 => {
                    about_selection(of, vec![Fact::new("", names(items))])
                }
                _ if path.len() == 1 => about(root, vec![Fact::new("", text!("this object"))]),
                _ => self.describe_field(of.to_string().into(), path),
            });
        }
        // The key is not named: finding it may be the task.
        let name = match variable {
            _ if self.condition.history.contains_key(variable) => text!("writes to the key in etcd"),
            "requests" => text!("requests in the audit log"),
            other => Text::plain(other),
        };
        Some(match root {
            Value::Array(items) if path.len() == 1 => whole(name, items.len().into()),
            _ => self.describe_field(name, path),
        })
    }

    /// Returns a finding with a field of the variable that is called `name` in a report. If the path leads through a
    /// Kubernetes object in a list, that object becomes the subject instead.
    fn describe_field(&self, name: Text, path: &[Value]) -> Finding {
        let mut object = self.value(&path[..1]).unwrap_or(&Value::Null);
        let mut field = String::new();
        for (end, key) in path.iter().enumerate().skip(1) {
            let Some(index) = key.as_u64() else {
                if !field.is_empty() {
                    field.push('.');
                }
                field += &plain_text(key);
                continue;
            };
            let item = self.value(&path[..=end]).unwrap_or(&Value::Null);
            if is_object(item) {
                object = item;
                field.clear();
            } else {
                field += &item_selector(item, index);
            }
        }
        let facts = vec![field_fact(object, &field, self.value(path), None)];
        if is_event(object) {
            return Finding::about(event_name(object), facts);
        }
        if is_object(object) { about(object, facts) } else { Finding::about(name, facts) }
    }
}

/// Names an item of a list in a path: `[type=Ready]`, `[name=web]`, or else `[2]`.
fn item_selector(item: &Value, index: u64) -> String {
    if is_condition(item) {
        return format!("[type={}]", plain_text(&item["type"]));
    }
    match item.get("name") {
        Some(name) => format!("[name={}]", plain_text(name)),
        None => format!("[{index}]"),
    }
}

/// Names an Event by its reason and its object: `event BackOff pod/web`.
fn event_name(event: &Value) -> String {
    let involved = &event["involvedObject"];
    let object = ObjectRef {
        kind: plain_text(&involved["kind"]),
        name: Some(plain_text(&involved["name"])),
        ..ObjectRef::default()
    };
    format!("event {} {object}", plain_text(&event["reason"]))
}

fn is_object(value: &Value) -> bool {
    value["kind"].is_string() && value["metadata"]["name"].is_string()
}

fn is_event(value: &Value) -> bool {
    value["reason"].is_string() && value["involvedObject"]["name"].is_string()
}

fn is_condition(value: &Value) -> bool {
    value["type"].is_string() && value["status"].is_string()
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
                "spec": {"containers": [{"name": "log", "image": "busybox"}, {"name": "web", "image": image}],
                    "topologySpreadConstraints": [{"topologyKey": "zone", "maxSkew": 2}],
                    "antiAffinity": [{"topologyKey": "hostname", "labelSelector": {}}]},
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
            "web": pods[0], "pods": pods, "gone": null, "none": [],
            "etcd": {"term": 2, "leader": {"name": ""}, "members": [{"name": "etcd1", "running": false}]},
            "color": [{"revision": 7, "version": 1, "value": "blue"}],
            "events": [event("Started", "a"), event("Pulling", "b")],
        });
        let condition = json!({"cel": source, "history": {"color": "color"}, "objects": {
            "web": {"kind": "Pod", "name": "a"}, "gone": {"kind": "Pod", "name": "c"},
            "pods": {"kind": "Pod"}, "none": {"kind": "Pod", "labelSelector": "app=db"}, "events": {"kind": "Event"},
        }});
        let condition = serde_json::from_value(condition).unwrap();
        let variables = serde_json::from_value(variables).unwrap();
        assert_eq!(explain(&condition, &variables, true).unwrap_or_default().summary().en, expected);
    }

    #[test]
    fn only_the_values_of_the_failing_condition_are_stated() {
        check(
            "web != null && web.spec.containers[1].image == 'web.x' && etcd.term > 5",
            r#"pod/a: .spec.containers[name=web].image: "nginx:1.19""#,
        );
        check("etcd.term > 5 || has(web.spec.nodeName)", "etcd: .term: 2; pod/a: .spec.nodeName: nothing");
        check("!(etcd.term == 2 || etcd.term == 3)", "etcd: .term: 2");
        check(
            "web.metadata.?labels['tier'].orValue('') == 'back'",
            r#"pod/a: .metadata.labels.tier: "front""#,
        );
        check(
            "size(web.metadata.labels) == 1",
            "pod/a: .metadata.labels: {app.kubernetes.io/name: web, tier: front}",
        );
        check("1 == 2", "");
    }

    #[test]
    fn missing_objects_are_named() {
        check("gone.spec.replicas == 3", "pod/c: nothing");
        check("web == null", "pod/a: this object");
        check("none.exists(p, p.status.phase == 'Running')", "pods -l app=db: nothing");
    }

    #[test]
    fn events_are_named_by_their_reason_and_object() {
        check("events.exists(e, e.reason == 'Started' && e.count > 7)", "event Started pod/a: .count: 1");
        check(
            "events.exists(e, e.involvedObject.name == 'c')",
            "events: a.188672524d58100e, b.188672524d58100e",
        );
    }

    #[test]
    fn loops_are_explained_by_their_items() {
        check("[web.status].all(s, s.phase == 'Failed')", r#"pod/a: .status.phase: "Running""#);
        check("pods.all(p, p.status.phase == 'Running')", r#"pod/b: .status.phase: "Pending""#);
        check("!pods.exists(p, p.status.phase == 'Running')", r#"pod/a: .status.phase: "Running""#);
        check(
            "pods.exists(p, p.status.phase == 'Running' && p.spec.containers.exists(c, c.name == 'web' && c.image == 'x'))",
            r#"pod/a: .spec.containers[name=web].image: "nginx:1.19""#,
        );
        check(
            "web.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')",
            r#"pod/a: .status.conditions[type=Ready].status: "False""#,
        );
        check(
            "pods.filter(p, p.status.phase == 'Running').size() == 2",
            "pods: a, b, as the task requires: 1",
        );
        check("pods.exists(p, p.metadata.name == 'c')", "pods: a, b");
        check(
            "pods.map(p, p.status.phase) == []",
            r#"pod/a: .status.phase: "Running"; pod/b: .status.phase: "Pending""#,
        );
    }

    #[test]
    fn a_computed_list_is_explained_by_the_items_that_it_came_from() {
        check(
            "[web.spec.antiAffinity.filter(r, r.topologyKey == 'hostname'),
              web.spec.?topologySpreadConstraints.orValue([]).filter(r, r.topologyKey == 'zone' && r.maxSkew == 1)
             ].all(rules, rules.exists(r, has(r.labelSelector)))",
            "pod/a: .spec.topologySpreadConstraints[0].maxSkew: 2",
        );
        check(
            "(1 == 2 ? none : pods).all(p, p.status.phase == 'Running')",
            r#"pod/b: .status.phase: "Pending""#,
        );
        check(
            "1 == 2 ? gone != null : pods.filter(p, true)[1].status.phase == ''",
            r#"pod/b: .status.phase: "Pending""#,
        );
    }

    #[test]
    fn the_state_of_etcd_is_stated() {
        check("etcd.leader.name != ''", r#"etcd: .leader.name: """#);
        check("etcd.members.all(m, m.running)", "etcd: .members[name=etcd1].running: false");
        check(
            "color.exists(write, write.value == 'red')",
            r#"writes to the key in etcd: .[0].value: "blue""#,
        );
        check("color.size() == 2", "writes to the key in etcd: 1");
    }
}
