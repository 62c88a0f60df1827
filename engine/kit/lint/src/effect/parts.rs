//! Cuts a change into parts, such as an image, a probe or one variable. A task asks for a part or it does not. Lint makes
//! one mistake in each, and a draft writes a goal for each.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use labkit_api::json::Json;
use labkit_notation::template::escaped;
use serde_json::Value;

use super::workloads::{containers, reference_in};
use super::{Change, Effect};

/// Mappings whose fields are parts of their own.
const GROUPS: [&str; 13] = [
    "annotations",
    "data",
    "hard",
    "jobTemplate",
    "labels",
    "limits",
    "metadata",
    "requests",
    "resources",
    "securityContext",
    "spec",
    "template",
    "binaryData",
];

/// Lists whose items are groups.
const LISTS_OF_GROUPS: [&str; 4] = ["containers", "initContainers", "ports", "rules"];

/// Lists whose items are parts.
const LISTS_OF_PARTS: [&str; 7] =
    ["env", "envFrom", "subjects", "taints", "tolerations", "volumeMounts", "volumes"];

#[derive(Debug, Clone)]
pub struct Part<'a> {
    pub change: &'a Change,
    /// A JSON pointer into the changed object.
    pub pointer: String,
    /// The names of the fields that lead to the part, without the indexes of lists.
    pub fields: Vec<&'a str>,
    /// Null if the part is new.
    pub before: &'a Value,
    /// Null if the part was removed.
    pub after: &'a Value,
}

impl Change {
    pub fn parts(&self) -> Vec<Part<'_>> {
        self.parts_since(&self.before)
    }

    /// The probes, resources, security settings and ports of a changed object. Removing them is an easy way out of many repairs.
    /// One key of its data that stays as it was stands for all those that a student loses by replacing the object.
    pub fn safeguards(&self) -> Vec<Part<'_>> {
        let mut parts = if self.is_creation() { Vec::new() } else { self.parts_since(&Value::Null) };
        let is_kept_data =
            |part: &&Part<'_>| part.parent() == "data" && self.before.at_pointer(&part.pointer) == part.after;
        let kept_data = parts.iter().find(is_kept_data).cloned();
        parts.retain(|part| {
            part.key().ends_with("Probe")
                || (self.kind() == "Service" && part.key() == "port")
                || matches!(part.parent(), "limits" | "requests" | "securityContext")
        });
        parts.extend(kept_data);
        parts
    }

    fn parts_since<'a>(&'a self, before: &'a Value) -> Vec<Part<'a>> {
        let mut parts = Vec::new();
        if !self.is_deletion() {
            Part { change: self, pointer: String::new(), fields: Vec::new(), before, after: &self.after }
                .collect_fields(&mut parts);
        }
        parts
    }
}

impl<'a> Part<'a> {
    fn collect_fields(&self, parts: &mut Vec<Part<'a>>) {
        let removed = self.before.entries().into_iter().filter(|(key, _)| self.after.get(key).is_none());
        for (key, _) in self.after.entries().into_iter().chain(removed) {
            let field = Part {
                change: self.change,
                pointer: format!("{}/{}", self.pointer, escaped(key)),
                fields: [&self.fields[..], &[key]].concat(),
                before: &self.before[key],
                after: &self.after[key],
            };
            if field.before != field.after && !field.identifies_object() {
                field.collect(parts);
            }
        }
    }

    fn collect(self, parts: &mut Vec<Part<'a>>) {
        let key = self.key();
        let has_lost_items = self.after.items().len() < self.before.items().len();
        let is_list = self.after.is_array() && !has_lost_items;
        if self.after.is_object() && GROUPS.contains(&key) && !self.is_in_map() {
            self.collect_fields(parts);
        } else if is_list && LISTS_OF_GROUPS.contains(&key) {
            self.changed_items().for_each(|item| item.collect_fields(parts));
        } else if is_list && LISTS_OF_PARTS.contains(&key) {
            parts.extend(self.changed_items());
        } else {
            parts.push(self);
        }
    }

    fn changed_items(&self) -> impl Iterator<Item = Part<'a>> {
        let earlier = self.before.items();
        let items = self.after.items().iter().enumerate().filter(|(_, item)| !earlier.contains(item));
        items.map(|(index, after)| {
            let by_name =
                earlier.iter().find(|old| old.get("name").is_some() && old["name"] == after["name"]);
            let by_place = earlier.get(index).filter(|old| !self.after.items().contains(old));
            let before = by_name.or(by_place).unwrap_or(&Value::Null);
            Part { pointer: format!("{}/{index}", self.pointer), before, after, ..self.clone() }
        })
    }

    fn identifies_object(&self) -> bool {
        let is_workload = super::workloads::pod_pointer(&self.change.after).is_some();
        match self.fields[..] {
            ["apiVersion" | "kind"] | ["metadata", "name" | "namespace"] => true,
            ["spec", "selector"] => is_workload,
            _ => false,
        }
    }

    /// The name of the field, or of the list that the part is an item of.
    pub fn key(&self) -> &'a str {
        self.fields.last().copied().unwrap_or_default()
    }

    /// The name of the field around the part.
    pub fn parent(&self) -> &'a str {
        self.fields.iter().rev().nth(1).copied().unwrap_or_default()
    }

    /// Whether the author has chosen the key, as for a label.
    pub fn is_in_map(&self) -> bool {
        matches!(self.parent(), "annotations" | "binaryData" | "data" | "labels")
    }

    pub fn is_encoded(&self) -> bool {
        self.change.kind() == "Secret" && self.parent() == "data"
    }

    /// The container that the part is in, and the JSON pointer of the part in it.
    pub fn container(&self) -> Option<(&'a Value, &str)> {
        let end_of = |list: &str| Some(self.pointer.find(list)? + list.len());
        let list = end_of("/containers/").or_else(|| end_of("/initContainers/"))?;
        let (container, inner) = self.pointer.split_at(list + self.pointer[list..].find('/')?);
        Some((self.change.after.pointer(container)?, inner))
    }

    /// Whether this is a mount of a volume that another container mounts, too.
    pub fn is_shared_mount(&self) -> bool {
        let mounts_it = |container: &&Value| {
            container["volumeMounts"].items().iter().any(|mount| mount["name"] == self.after["name"])
        };
        self.key() == "volumeMounts" && containers(&self.change.after).filter(mounts_it).count() > 1
    }

    /// A short name, such as `readinessProbe`, `limits.cpu` or `env.MODE`.
    pub fn name(&self) -> String {
        let is_told = |field: &&str| {
            !["spec", "template", "jobTemplate", "metadata", "containers", "resources"].contains(field)
        };
        let mut names = Vec::from_iter(self.fields.iter().copied().filter(is_told));
        if names.last() != Some(&self.key()) {
            names.push(self.key());
        }
        if LISTS_OF_PARTS.contains(&self.key()) {
            let reference = reference_in(&self.change.after, self.after).map(|reference| reference.name);
            names.extend(self.after["name"].as_str().or(self.after["key"].as_str()).or(reference));
        }
        names.join(".")
    }

    /// The changed object with another value for this part. Null removes the part.
    pub fn replaced_by(&self, value: &Value) -> Value {
        replaced(&self.change.after, &self.pointer, value)
    }

    /// The value that a variable has, whether it is written out or comes from a ConfigMap or a Secret.
    pub fn value_of_variable(&self, effect: &Effect) -> Option<String> {
        if let Some(value) = self.after["value"].as_str() {
            return Some(value.to_owned());
        }
        let reference = reference_in(&self.change.after, self.after)?;
        let source = effect.find(reference.kind, self.change.after.namespace(), reference.name)?;
        let key = self.after["valueFrom"].entries().first()?.1["key"].text();
        let value = source["data"][key].as_str()?;
        if reference.kind == "Secret" { decoded(value) } else { Some(value.to_owned()) }
    }
}

pub fn decoded(value: &str) -> Option<String> {
    String::from_utf8(BASE64_STANDARD.decode(value).ok()?).ok()
}

/// Returns a copy with another value at a JSON pointer. Null removes the field or the item.
pub fn replaced(whole: &Value, pointer: &str, value: &Value) -> Value {
    let mut whole = whole.clone();
    let Some((parent, last)) = pointer.rsplit_once('/') else { return value.clone() };
    let key = last.replace("~1", "/").replace("~0", "~");
    match (whole.pointer_mut(parent), key.parse::<usize>()) {
        (Some(Value::Array(items)), Ok(index)) if value.is_null() => drop(items.remove(index)),
        (Some(Value::Array(items)), Ok(index)) => items[index] = value.clone(),
        (Some(Value::Object(fields)), _) if value.is_null() => drop(fields.shift_remove(&key)),
        (Some(Value::Object(fields)), _) => drop(fields.insert(key, value.clone())),
        _ => {}
    }
    whole
}

/// Whether an object does not do its job without a part, so that the text need not mention the part.
pub fn is_essential(part: &Part<'_>) -> bool {
    match part.change.kind() {
        "Service" if part.change.after["spec"]["type"] == "ExternalName" => part.key() == "externalName",
        "Service" => matches!(part.key(), "selector" | "targetPort"),
        "NetworkPolicy" => matches!(part.key(), "podSelector" | "policyTypes" | "ingress" | "egress"),
        "PodDisruptionBudget" => part.key() == "selector",
        "HorizontalPodAutoscaler" => part.key() == "scaleTargetRef",
        "Ingress" => part.key() == "http",
        "RoleBinding" | "ClusterRoleBinding" => matches!(part.key(), "subjects" | "roleRef"),
        "Role" | "ClusterRole" => matches!(part.key(), "verbs" | "resources" | "resourceNames"),
        _ => false,
    }
}
