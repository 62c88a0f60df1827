//! Explains why an expression has the wrong result. It states the values that the deciding conditions read, and never
//! what they are compared with.

use serde_json::Value;

use super::findings::{Finding, Scope};
use super::values::{condition, event, is_write, statement};
use crate::files::variants::{MASK, Secrets};
use crate::run::state::Variables;
use crate::syntax::cel::Condition;
use crate::syntax::template::plain_text;
use crate::text::{Text, text};

/// Maximum number of values in an explanation.
const FINDINGS_MAX: usize = 4;

/// Returns the values because of which a condition is not `wanted`, or `None` if it reads none.
pub(super) fn explain(
    condition: &Condition,
    variables: &Variables,
    wanted: bool,
    secrets: &Secrets,
) -> Option<Text> {
    let evaluation = condition.cel.expression().trace(variables)?;
    let reader = Reader { condition, variables, secrets };
    let is_name = |path: &[Value]| reader.is_name(path);
    let findings = Scope::new(&is_name).why(&evaluation, wanted);
    let mut stated: Vec<Text> = Vec::new();
    for finding in findings {
        let statement = match finding {
            Finding::Read(path) => reader.state(path).filter(|statement| !stated.contains(statement)),
            Finding::Kept(0) => Some(text!("none of them meets the condition")),
            Finding::Kept(1) => Some(text!("one of them meets the condition")),
            Finding::Kept(count) => Some(text!("{count} of them meet the condition")),
        };
        // A count needs the list that it refers to.
        stated.extend(statement.filter(|_| matches!(finding, Finding::Read(_)) || !stated.is_empty()));
        if stated.len() > FINDINGS_MAX {
            stated[FINDINGS_MAX] = Text::plain("…");
            break;
        }
    }
    (!stated.is_empty()).then(|| Text::joined(&stated, "; "))
}

/// Reads the values at paths. Each name, key and value is masked as it is read.
struct Reader<'a> {
    condition: &'a Condition,
    variables: &'a Variables,
    secrets: &'a Secrets,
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
        match Vec::from_iter(path[index + 1..].iter().filter_map(Value::as_str))[..] {
            ["name"] | ["metadata", "name"] => true,
            ["type"] => condition(item).is_some(),
            ["reason" | "message" | "involvedObject", ..] => event(item).is_some(),
            _ => false,
        }
    }

    /// States the value at a path: `Pod web: spec.containers[name=web].image is "nginx"`.
    fn state(&self, path: &[Value]) -> Option<Text> {
        let variable = path.first()?.as_str()?;
        let (root, object) = (self.variables.get(variable)?, self.condition.objects.get(variable));
        let is_etcd = variable == "etcd" && object.is_none();
        let mut owner = match object {
            Some(object) => Some(named(self.secrets.written(&object.description()))),
            None => is_etcd.then(|| Text::plain("etcd")),
        };
        match (&owner, root) {
            (Some(object), Value::Null) => return Some(text!("{object} does not exist")),
            (Some(objects), Value::Array(items)) if items.is_empty() => return Some(text!("no {objects}")),
            _ if is_etcd
                && path.get(1).is_some_and(|key| key == "leader")
                && root["leader"]["name"] == "" =>
            {
                return Some(text!("etcd has no leader"));
            }
            _ => {}
        }
        let mut field = if owner.is_some() { String::new() } else { variable.to_owned() };
        for (end, key) in path.iter().enumerate().skip(1) {
            let Some(index) = key.as_u64() else {
                field.extend((!field.is_empty()).then_some('.'));
                field += &self.secrets.written(&plain_text(key));
                continue;
            };
            let item = self.secrets.found_in(self.value(&path[..=end]).unwrap_or(&Value::Null));
            let next = path.get(end + 1).and_then(Value::as_str);
            let name = item["name"].as_str();
            if let Some(own) = owner_of(&item, index, &field, is_etcd) {
                (owner, field) = (Some(own), String::new());
            } else if let (Some(state), Some("type" | "status" | "reason")) = (condition(&item), next) {
                let owner = owner.unwrap_or_else(|| Text::plain(field));
                return Some(text!("{owner} has the condition {state}"));
            } else if let Some(name) = name.filter(|_| next != Some("name")) {
                field += &format!("[name={name}]");
            } else {
                field += &format!("[{index}]");
            }
        }
        let parts = [owner, (!field.is_empty()).then(|| Text::plain(field))];
        let value = self.value(path).map(|value| self.secrets.found_in(value));
        Some(statement(&Text::joined(parts.iter().flatten(), ": "), value.as_ref()))
    }
}

/// Returns the name of an item that a reader knows without its list, such as `Pod web`.
fn owner_of(item: &Value, index: u64, list: &str, is_etcd: bool) -> Option<Text> {
    if let Some(event) = event(item) {
        return Some(Text::plain(format!("Event {event}")));
    }
    if is_write(item) {
        let number = index + 1;
        return Some(text!("write {number} to {list}"));
    }
    if let Some(name) = item["name"].as_str().filter(|_| is_etcd) {
        return Some(text!("etcd member {name}"));
    }
    Some(named(format!("{} {}", item["kind"].as_str()?, item["metadata"]["name"].as_str()?)))
}

/// Turns `Pod ***` into words.
fn named(object: String) -> Text {
    match object.split_once(' ') {
        Some((kind, MASK)) => text!("{kind} (name not shown)"),
        _ => Text::plain(object),
    }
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
        let condition = json!({"cel": source, "objects": {
            "web": {"kind": "Pod", "name": "a"}, "gone": {"kind": "Pod", "name": "c"},
            "pods": {"kind": "Pod"}, "none": {"kind": "Pod", "labelSelector": "app=db"}, "events": {"kind": "Event"},
        }});
        let (condition, variables) =
            (serde_json::from_value(condition).unwrap(), serde_json::from_value(variables).unwrap());
        assert_eq!(
            explain(&condition, &variables, true, &Secrets::default()).unwrap_or_default().en,
            expected
        );
    }

    #[test]
    fn only_the_values_of_the_failing_condition_are_stated() {
        check(
            "web != null && web.spec.containers[1].image == 'web.x' && etcd.term > 5",
            r#"Pod a: spec.containers[name=web].image is "nginx:1.19""#,
        );
        check("etcd.term > 5 || has(web.spec.nodeName)", "etcd: term is 2; Pod a: spec.nodeName is not set");
        check("!(etcd.term == 2 || etcd.term == 3)", "etcd: term is 2");
        check(
            "web.metadata.?labels['tier'].orValue('') == 'back'",
            r#"Pod a: metadata.labels.tier is "front""#,
        );
        check(
            "size(web.metadata.labels) == 1",
            r#"Pod a: metadata.labels has app.kubernetes.io/name: "web", tier: "front""#,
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
            "Pod a has the condition Ready: False (ContainersNotReady)",
        );
        check(
            "pods.filter(p, p.status.phase == 'Running').size() == 2",
            "Pods: a (Running), b (Pending); one of them meets the condition",
        );
        check("pods.exists(p, p.metadata.name == 'c')", "Pods: a (Running), b (Pending)");
        check(
            "pods.map(p, p.status.phase) == []",
            r#"Pod a: status.phase is "Running"; Pod b: status.phase is "Pending""#,
        );
    }

    #[test]
    fn a_computed_list_is_explained_by_the_items_that_it_came_from() {
        check(
            "[web.spec.antiAffinity.filter(r, r.topologyKey == 'hostname'),
              web.spec.?topologySpreadConstraints.orValue([]).filter(r, r.topologyKey == 'zone' && r.maxSkew == 1)
             ].all(rules, rules.exists(r, has(r.labelSelector)))",
            "Pod a: spec.topologySpreadConstraints[0].maxSkew is 2",
        );
        check(
            "(1 == 2 ? none : pods).all(p, p.status.phase == 'Running')",
            r#"Pod b: status.phase is "Pending""#,
        );
        check(
            "1 == 2 ? gone != null : pods.filter(p, true)[1].status.phase == ''",
            r#"Pod b: status.phase is "Pending""#,
        );
    }

    #[test]
    fn the_state_of_etcd_is_put_into_words() {
        check("etcd.leader.name != ''", "etcd has no leader");
        check("etcd.members.all(m, m.running)", "etcd member etcd1: running is false");
        check("color.exists(write, write.value == 'red')", r#"write 1 to color: value is "blue""#);
        check("color.size() == 2", "writes to the key: 1");
    }
}
