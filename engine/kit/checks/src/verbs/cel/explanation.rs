//! Explains why an expression has the wrong result. It states the values that the deciding conditions read, and never
//! what they are compared with.

use labkit_notation::cel::Condition;
use labkit_notation::template::plain_text;
use labkit_run::state::Variables;
use labkit_run::words::{FACTS_MAX, Words, first_facts, is_condition, is_event};
use labkit_text::{Text, text};
use serde_json::Value;

use super::findings::{Finding, Scope};

/// Returns the values because of which a condition is not `wanted`, or `None` if it reads none.
pub(super) fn explain(
    condition: &Condition,
    variables: &Variables,
    wanted: bool,
    words: Words<'_>,
) -> Option<Text> {
    let evaluation = condition.cel.expression().trace(variables)?;
    let reader = Reader { condition, variables, words };
    let is_name = |path: &[Value]| reader.is_name(path);
    let findings = Scope::new(&is_name).why(&evaluation, wanted);
    let mut stated: Vec<Text> = Vec::new();
    for finding in findings {
        let statement = match finding {
            Finding::Read(path) => reader.state(path).filter(|statement| !stated.contains(statement)),
            Finding::Kept(0) => Some(text!("none of them is as the task requires")),
            Finding::Kept(count) => Some(text!(
                "{count} of them is as the task requires" | "{count} of them are as the task requires"
            )),
        };
        // A count needs the list that it refers to.
        stated.extend(statement.filter(|_| matches!(finding, Finding::Read(_)) || !stated.is_empty()));
        if stated.len() > FACTS_MAX {
            break;
        }
    }
    (!stated.is_empty()).then(|| first_facts(stated))
}

/// Reads the values at paths.
struct Reader<'a> {
    condition: &'a Condition,
    variables: &'a Variables,
    words: Words<'a>,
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
            ["type"] => is_condition(item),
            ["reason" | "message" | "involvedObject", ..] => is_event(item),
            _ => false,
        }
    }

    /// States the value at a path: `the image of container web in Pod shop is "nginx"`.
    fn state(&self, path: &[Value]) -> Option<Text> {
        let (words, variable) = (self.words, path.first()?.as_str()?);
        let root = self.variables.get(variable)?;
        if let Some(of) = self.condition.objects.get(variable) {
            return Some(match root {
                Value::Null => words.census(of, &[]),
                Value::Array(items) if items.is_empty() || path.len() == 1 => words.census(of, items),
                _ => self.state_field(words.selection(of, false), path, 1),
            });
        }
        // The key is not named: finding it may be the task.
        let (count, is_history) =
            (root.as_array().map_or(0, Vec::len), self.condition.history.contains_key(variable));
        if is_history || variable == "requests" {
            let Some(number) = path.get(1).and_then(Value::as_u64).map(|index| index + 1) else {
                return Some(if is_history {
                    text!("the key in etcd has {count} write" | "the key in etcd has {count} writes")
                } else {
                    text!("the audit log has {count} request" | "the audit log has {count} requests")
                });
            };
            let owner = if is_history {
                text!("write {number} to the key in etcd")
            } else {
                text!("request {number} in the audit log")
            };
            return Some(self.state_field(owner, path, 2));
        }
        let id = path.get(1).and_then(Value::as_str);
        let is_set = id.is_some_and(|id| !root[id].is_null());
        Some(match (variable, id) {
            ("etcd", Some("leader")) if root["leader"]["name"] == "" => text!("etcd has no leader"),
            ("etcd", Some("leader")) => {
                text!(
                    "the leader of etcd is {leader}",
                    leader = words.found(&plain_text(&root["leader"]["name"]))
                )
            }
            ("etcd", _) => self.state_field("etcd".into(), path, 1),
            ("answers", Some(id)) if is_set => words.statement(&text!("your answer to `{id}`"), root.get(id)),
            ("answers", Some(id)) => text!("the question `{id}` has no answer"),
            ("faults", Some(id)) if is_set => self.state_field(text!("the fault {id}"), path, 2),
            ("faults", Some(id)) => text!("the fault {id} has not been injected"),
            ("load", Some(id)) if is_set => self.state_field(text!("the load {id}"), path, 2),
            ("load", Some(id)) => text!("the load {id} was never started"),
            ("elapsed", _) => {
                words.statement(&text!("the number of seconds since the task began"), Some(root))
            }
            _ => return None,
        })
    }

    /// States the value at a path whose first `start` keys lead to `owner`. An object or a member on the way becomes the
    /// owner, because a reader knows it without its list.
    fn state_field(&self, mut owner: Text, path: &[Value], start: usize) -> Text {
        let (words, mut field) = (self.words, String::new());
        let mut object = self.value(&path[..start]).unwrap_or(&Value::Null);
        for (end, key) in path.iter().enumerate().skip(start) {
            let Some(index) = key.as_u64() else {
                field.extend((!field.is_empty()).then_some('.'));
                field += &plain_text(key);
                continue;
            };
            let item = self.value(&path[..=end]).unwrap_or(&Value::Null);
            let (next, name) = (path.get(end + 1).and_then(Value::as_str), item["name"].as_str());
            if item["kind"].is_string() && item["metadata"]["name"].is_string() {
                (owner, object, field) = (words.object(item), item, String::new());
            } else if let Some(name) = name.filter(|_| path[0] == "etcd" && field == "members") {
                (owner, field) = (text!("etcd member {name}", name = words.found(name)), String::new());
            } else if is_condition(item) && matches!(next, Some("type" | "status" | "reason")) {
                let trouble = words.trouble(object).filter(|_| item["type"] == "Ready");
                return trouble.unwrap_or_else(|| words.condition(&owner, item));
            } else if let Some(name) = name.filter(|_| next != Some("name")) {
                field += &format!("[name={name}]");
            } else {
                field += &format!("[{index}]");
            }
        }
        // For these fields, the health of the object says more than their value.
        let is_health = match field.as_str() {
            "status.phase" => object["status"]["phase"] != "Running",
            "metadata.deletionTimestamp" => object["metadata"]["deletionTimestamp"].is_string(),
            _ => false,
        };
        let trouble = words.trouble(object).filter(|_| is_health);
        trouble.unwrap_or_else(|| words.fact(&owner, &field, self.value(path)))
    }
}

#[cfg(test)]
mod tests {
    use labkit_run::Secrets;
    use serde_json::json;

    use super::*;

    const PODS: &str = "Pod a is not ready, with the reason ContainersNotReady; \
        Pod b is not ready, with the status Pending; in all, there are 2 Pods";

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
        let (condition, variables) =
            (serde_json::from_value(condition).unwrap(), serde_json::from_value(variables).unwrap());
        let secrets = Secrets::default();
        assert_eq!(
            explain(&condition, &variables, true, Words::without_run(&secrets)).unwrap_or_default().en,
            expected
        );
    }

    #[test]
    fn only_the_values_of_the_failing_condition_are_stated() {
        check(
            "web != null && web.spec.containers[1].image == 'web.x' && etcd.term > 5",
            r#"the image of container web in Pod a is "nginx:1.19""#,
        );
        check(
            "etcd.term > 5 || has(web.spec.nodeName)",
            "the term of etcd is 2; Pod a is not assigned to a node",
        );
        check("!(etcd.term == 2 || etcd.term == 3)", "the term of etcd is 2");
        check("web.metadata.?labels['tier'].orValue('') == 'back'", r#"the label tier of Pod a is "front""#);
        check(
            "size(web.metadata.labels) == 1",
            r#"the list of labels of Pod a contains app.kubernetes.io/name: "web", tier: "front""#,
        );
        check("1 == 2", "");
    }

    #[test]
    fn missing_objects_are_named() {
        check("gone.spec.replicas == 3", "Pod c does not exist");
        check("web == null", "Pod a exists");
        check("none.exists(p, p.status.phase == 'Running')", "there are no Pods with the label app=db");
    }

    #[test]
    fn events_are_named_by_their_reason_and_object() {
        check(
            "events.exists(e, e.reason == 'Started' && e.count > 7)",
            "the field count of the Event Started about Pod a is 1",
        );
        check(
            "events.exists(e, e.involvedObject.name == 'c')",
            "there are 2 Events: Started (Pod a), Pulling (Pod b)",
        );
    }

    #[test]
    fn loops_are_explained_by_their_items() {
        check("[web.status].all(s, s.phase == 'Failed')", "Pod a is in the phase Running");
        check("pods.all(p, p.status.phase == 'Running')", "Pod b is not ready, with the status Pending");
        check("!pods.exists(p, p.status.phase == 'Running')", "Pod a is in the phase Running");
        check(
            "pods.exists(p, p.status.phase == 'Running' && p.spec.containers.exists(c, c.name == 'web' && c.image == 'x'))",
            r#"the image of container web in Pod a is "nginx:1.19""#,
        );
        check(
            "web.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')",
            "Pod a is not ready, with the reason ContainersNotReady",
        );
        check(
            "pods.filter(p, p.status.phase == 'Running').size() == 2",
            &format!("{PODS}; 1 of them is as the task requires"),
        );
        check("pods.exists(p, p.metadata.name == 'c')", PODS);
        check(
            "pods.map(p, p.status.phase) == []",
            "Pod a is in the phase Running; Pod b is not ready, with the status Pending",
        );
    }

    #[test]
    fn a_computed_list_is_explained_by_the_items_that_it_came_from() {
        check(
            "[web.spec.antiAffinity.filter(r, r.topologyKey == 'hostname'),
              web.spec.?topologySpreadConstraints.orValue([]).filter(r, r.topologyKey == 'zone' && r.maxSkew == 1)
             ].all(rules, rules.exists(r, has(r.labelSelector)))",
            "the field maxSkew of entry 1 under topologySpreadConstraints in Pod a is 2",
        );
        check(
            "(1 == 2 ? none : pods).all(p, p.status.phase == 'Running')",
            "Pod b is not ready, with the status Pending",
        );
        check(
            "1 == 2 ? gone != null : pods.filter(p, true)[1].status.phase == ''",
            "Pod b is not ready, with the status Pending",
        );
    }

    #[test]
    fn the_state_of_etcd_is_put_into_words() {
        check("etcd.leader.name != ''", "etcd has no leader");
        check("etcd.members.all(m, m.running)", "etcd member etcd1 is not running");
        check(
            "color.exists(write, write.value == 'red')",
            r#"the value of write 1 to the key in etcd is "blue""#,
        );
        check("color.size() == 2", "the key in etcd has 1 write");
    }
}
