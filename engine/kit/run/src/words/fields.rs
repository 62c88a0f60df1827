//! Puts a field into words. A field without words of its own keeps its name in the API, which the student also sees in
//! YAML.

use labkit_api::json::Json;
use labkit_text::{Text, text};
use serde_json::Value;

use super::{Words, duration, first_facts};
use crate::pattern::{Difference, Operator};

/// Maps whose keys can contain dots.
const MAPS: [&str; 11] = [
    "allocatable",
    "annotations",
    "capacity",
    "data",
    "hard",
    "labels",
    "limits",
    "matchLabels",
    "nodeSelector",
    "requests",
    "selector",
];

/// A part of a path.
#[derive(Debug, Clone, Copy)]
enum Part<'a> {
    Field(&'a str),
    /// A list, and `name=web` or an index.
    Item(&'a str, &'a str),
    /// A map and a key.
    Key(&'a str, &'a str),
}

impl Words<'_> {
    /// Names a field: `spec.containers[name=web].image` is `the image of container web in Pod shop`.
    pub fn field(&self, owner: &Text, path: &str) -> Text {
        let parts = parts(path);
        let (mut owner, mut section) = (owner.clone(), None);
        for (index, part) in parts.iter().enumerate() {
            let next = parts.get(index + 1);
            let is_inside = matches!(part, Part::Item(..) | Part::Key("data", _));
            let part = match *part {
                Part::Field("template") if matches!(next, Some(Part::Field("spec"))) => continue,
                Part::Field("spec" | "status" | "metadata" | "resources") if next.is_some() => continue,
                Part::Field(name) => match known_field(name) {
                    Some(known) => known,
                    None if next.is_some() => {
                        section = Some(self.written(name));
                        continue;
                    }
                    None => text!("the field {name}", name = self.written(name)),
                },
                Part::Item(list, id) => self.item(list, id),
                Part::Key(map, key) => key_of(map, &self.written(key)),
            };
            let part = match section.take() {
                Some(section) => text!("{part} under {section}"),
                None => part,
            };
            owner = if is_inside { text!("{part} in {owner}") } else { text!("{part} of {owner}") };
        }
        owner
    }

    fn item(&self, list: &str, id: &str) -> Text {
        let Some((_, name)) = id.split_once('=') else {
            let number = id.parse::<usize>().unwrap_or_default() + 1;
            return text!("entry {number} under {list}");
        };
        let name = self.written(name);
        match list {
            "containers" | "initContainers" | "containerStatuses" => text!("container {name}"),
            "env" => text!("the environment variable {name}"),
            "volumes" => text!("volume {name}"),
            "ports" => text!("port {name}"),
            "taints" => text!("the taint {name}"),
            "conditions" => text!("the condition {name}"),
            _ => text!("the entry {name} under {list}"),
        }
    }

    /// States the value of a field. `None` is a field that does not exist.
    pub fn fact(&self, owner: &Text, path: &str, value: Option<&Value>) -> Text {
        let set = value.unwrap_or(&Value::Null);
        // The API omits a number that is 0.
        let count = if set.is_null() { Some(0) } else { set.as_u64() };
        match (path, set, count) {
            ("", Value::Null, _) => text!("{owner} does not exist"),
            ("", ..) => text!("{owner} exists"),
            ("spec.replicas", Value::Number(_), Some(count)) => {
                text!("{owner} asks for {count} replica" | "{owner} asks for {count} replicas")
            }
            ("status.replicas", _, Some(count)) => {
                text!("{owner} has {count} replica" | "{owner} has {count} replicas")
            }
            ("status.readyReplicas", _, Some(count)) => {
                text!("{owner} has {count} ready replica" | "{owner} has {count} ready replicas")
            }
            ("status.availableReplicas", _, Some(count)) => {
                text!("{owner} has {count} available replica" | "{owner} has {count} available replicas")
            }
            ("status.updatedReplicas", _, Some(count)) => {
                text!("{owner} has {count} up-to-date replica" | "{owner} has {count} up-to-date replicas")
            }
            ("status.phase", Value::String(phase), _) => {
                text!("{owner} is in the phase {phase}", phase = self.found(phase))
            }
            ("spec.nodeName", Value::Null, _) => text!("{owner} is not assigned to a node"),
            // A mask would single out the node of a variant.
            ("spec.nodeName", Value::String(node), _) => text!("{owner} is assigned to the node {node}"),
            ("spec.unschedulable", Value::Bool(true), _) => text!("{owner} is cordoned"),
            ("spec.unschedulable", ..) => text!("{owner} is not cordoned"),
            ("metadata.deletionTimestamp", Value::Null, _) => text!("{owner} is not being deleted"),
            ("metadata.deletionTimestamp", ..) => text!("{owner} is being deleted"),
            ("metadata.ownerReferences", Value::Null, _) => text!("{owner} has no owner"),
            ("running", Value::Bool(true), _) => text!("{owner} is running"),
            ("running", Value::Bool(false), _) => text!("{owner} is not running"),
            ("isLeader", Value::Bool(true), _) => text!("{owner} is the leader"),
            ("isLeader", Value::Bool(false), _) => text!("{owner} is not the leader"),
            _ => {
                let subject = self.field(owner, path);
                let is_time = ["Time", "Timestamp"].iter().any(|ending| path.ends_with(ending));
                match self.seconds_into_task(set).filter(|_| is_time) {
                    Some(..=0) => text!("{subject} is the start of the task or earlier"),
                    Some(seconds) => {
                        text!("{subject} is {time} into the task", time = duration(seconds.unsigned_abs()))
                    }
                    None => self.statement(&subject, value),
                }
            }
        }
    }

    /// States each value of a partial object, which is at `path` in its owner.
    pub fn facts(&self, owner: &Text, path: &str, value: &Value) -> Vec<Text> {
        let Some(fields) = value.as_object().filter(|fields| !fields.is_empty()) else {
            return vec![self.fact(owner, path, Some(value))];
        };
        let of_field = |(name, field): (&String, &Value)| match Operator::named(name) {
            Some(operator) => vec![operator.statement(&self.field(owner, path), field, &self.shown(field))],
            None => self.facts(owner, format!("{path}.{name}").trim_start_matches('.'), field),
        };
        fields.iter().flat_map(of_field).collect()
    }

    /// States what an object has where it differs from a pattern.
    pub fn differences(&self, owner: &Text, object: &Value, differences: &[Difference]) -> Text {
        let found = |difference: &Difference| {
            let path = difference.list_path().unwrap_or(&difference.path);
            if path.is_empty() {
                return text!("{owner} is not as the task describes");
            }
            let trouble = if path == "status.phase" { self.trouble(object) } else { None };
            let describe = format!("describe {}", object["kind"].text().to_lowercase());
            let trouble = trouble.map(|symptom| self.with_command(symptom, &describe, object));
            let fact = trouble.unwrap_or_else(|| self.fact(owner, path, difference.actual.as_ref()));
            let has_items =
                difference.actual.as_ref().and_then(Value::as_array).is_some_and(|items| !items.is_empty());
            if has_items && difference.list_path().is_some() {
                return text!("{fact}, but not the entry that the task asks for");
            }
            fact
        };
        first_facts(differences.iter().map(found).collect())
    }
}

fn parts(path: &str) -> Vec<Part<'_>> {
    let (mut parts, mut rest) = (Vec::new(), path);
    while !rest.is_empty() {
        let (name, after) = rest.split_at(rest.find(['.', '[']).unwrap_or(rest.len()));
        if let Some((id, after)) = after.strip_prefix('[').and_then(|inner| inner.split_once(']')) {
            parts.push(Part::Item(name, id));
            rest = after.trim_start_matches('.');
            continue;
        }
        rest = after.get(1..).unwrap_or_default();
        // The selector of a Service is a map. That of a Deployment has matchLabels and matchExpressions.
        let is_map = if name == "selector" { !rest.starts_with("match") } else { MAPS.contains(&name) };
        if is_map && !rest.is_empty() {
            parts.push(Part::Key(name, rest));
            break;
        }
        parts.push(Part::Field(name));
    }
    parts
}

fn key_of(map: &str, key: &Text) -> Text {
    match map {
        "labels" | "matchLabels" => text!("the label {key}"),
        "selector" => text!("the label {key} in the selector"),
        "nodeSelector" => text!("the label {key} in the node selector"),
        "annotations" => text!("the annotation {key}"),
        "data" => text!("the value of {key}"),
        "requests" => text!("the {key} request"),
        "limits" => text!("the {key} limit"),
        "hard" => text!("the quota for {key}"),
        _ => text!("the entry {name} under {list}", name = key, list = map),
    }
}

fn known_field(name: &str) -> Option<Text> {
    Some(match name {
        "name" => text!("the name"),
        "value" => text!("the value"),
        "type" => text!("the type"),
        "image" => text!("the image"),
        "command" => text!("the command"),
        "template" => text!("the pod template"),
        "selector" => text!("the selector"),
        "nodeSelector" => text!("the node selector"),
        "readinessProbe" => text!("the readiness probe"),
        "livenessProbe" => text!("the liveness probe"),
        "serviceAccountName" => text!("the service account"),
        "schedulerName" => text!("the scheduler"),
        "nodeName" => text!("the node"),
        "replicas" => text!("the number of replicas"),
        "restartCount" => text!("the number of restarts"),
        "creationTimestamp" => text!("the creation time"),
        "renewTime" => text!("the last renewal"),
        "holderIdentity" => text!("the holder"),
        "generation" => text!("the version of the spec"),
        "observedGeneration" => text!("the last processed version of the spec"),
        "labels" => text!("the list of labels"),
        "annotations" => text!("the list of annotations"),
        "containers" => text!("the list of containers"),
        "env" => text!("the list of environment variables"),
        "volumes" => text!("the list of volumes"),
        "ports" => text!("the list of ports"),
        "taints" => text!("the list of taints"),
        "tolerations" => text!("the list of tolerations"),
        "finalizers" => text!("the list of finalizers"),
        "ownerReferences" => text!("the list of owners"),
        "conditions" => text!("the list of conditions"),
        "endpoints" | "subsets" => text!("the list of endpoints"),
        "members" => text!("the list of members"),
        "leader" => text!("the leader"),
        "role" => text!("the role"),
        "term" => text!("the term"),
        "revision" => text!("the revision"),
        "termAtTaskStart" => text!("the initial term"),
        "leaderAtTaskStart" => text!("the initial leader"),
        "lastIndex" => text!("the index of the last log entry"),
        "commitIndex" => text!("the index of the last committed entry"),
        "appliedIndex" => text!("the index of the last applied entry"),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use labkit_text::Language;
    use serde_json::json;

    use super::*;
    use crate::secrets::Secrets;

    #[track_caller]
    fn check(path: &str, value: Value, english: &str, korean: &str) {
        let fact = Words::without_run(&Secrets::default()).fact(&"Deployment web".into(), path, Some(&value));
        assert_eq!([fact.en.as_str(), fact.for_language(Language::Ko)], [english, korean]);
    }

    #[test]
    fn a_field_is_stated_without_its_path() {
        check(
            "spec.template.spec.containers[name=app].image",
            json!("nginx"),
            r#"the image of container app in Deployment web is "nginx""#,
            r#"Deployment web에 있는 app 컨테이너의 이미지는 "nginx"입니다"#,
        );
        check(
            "spec.template.metadata.labels.example.com/tier",
            Value::Null,
            "the label example.com/tier of the pod template of Deployment web is not set",
            "Deployment web의 Pod 템플릿의 example.com/tier 레이블이 설정되어 있지 않습니다",
        );
        check(
            "status.readyReplicas",
            Value::Null,
            "Deployment web has 0 ready replicas",
            "Deployment web의 준비된 레플리카는 0개입니다",
        );
    }

    #[test]
    fn an_unknown_field_keeps_its_name_and_that_of_its_section() {
        check(
            "spec.strategy.rollingUpdate.maxSurge",
            json!(1),
            "the field maxSurge under rollingUpdate of Deployment web is 1",
            "Deployment web의 rollingUpdate 아래 maxSurge 필드는 1입니다",
        );
    }
}
