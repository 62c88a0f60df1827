//! Builds the pattern that a strict draft requires of a manifest.
//!
//! A student who creates an object chooses its names, its labels and its images. What only describes the program in an image
//! is then free, too: its command, its ports, how it is probed and how much it needs.

use labkit_api::json::Json;
use labkit_api::selector::LabelSelector;
use labkit_lint::effect::without_templates;
use labkit_notation::template::escaped;
use labkit_objects::kinds::{Autoscaler, Service};
use serde_json::{Map, Value, json};

use super::references::referred;
use super::sources::mounts;
use crate::objects::Object;

/// How much of a value a student decides.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Freedom {
    /// The student creates it.
    New,
    /// It is in the lab, and has to stay, apart from details.
    Kept,
    /// The student edits it, so the value is the task.
    Edited,
}

/// Why a value may differ from the solution's.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Leeway {
    /// A name, a label or a number that only other values refer to.
    Arbitrary,
    /// The image, and what it runs.
    Program,
    /// It has to be there, but its content depends on the program or on the machine.
    Content,
}

/// A place in a manifest.
#[derive(Debug, Clone, Default)]
pub(super) struct Path<'a> {
    /// The names of the fields that lead to it.
    pub fields: Vec<&'a str>,
    pub pointer: String,
}

/// Builds the pattern for the fields of one object.
pub(super) struct PatternBuilder<'a> {
    pub object: &'a Object,
    pub objects: &'a [Object],
    /// The JSON pointers of the values that other goals already cover.
    pub replaced: Vec<String>,
    /// The number of containers that other goals require.
    pub implied_containers: usize,
}

impl<'a> Path<'a> {
    pub fn field(&self, name: &'a str) -> Path<'a> {
        Path {
            fields: [&self.fields[..], &[name]].concat(),
            pointer: format!("{}/{}", self.pointer, escaped(name)),
        }
    }

    pub fn item(&self, index: usize) -> Path<'a> {
        Path { fields: self.fields.clone(), pointer: format!("{}/{index}", self.pointer) }
    }
}

impl<'o> PatternBuilder<'o> {
    pub fn new(object: &'o Object, objects: &'o [Object]) -> PatternBuilder<'o> {
        PatternBuilder { object, objects, replaced: Vec::new(), implied_containers: 1 }
    }

    /// Returns the required pattern for a value, or `None` if nothing in it is checked.
    pub fn pattern<'a>(&self, path: &Path<'a>, value: &'a Value, freedom: Freedom) -> Option<Value> {
        if self.replaced.contains(&path.pointer) {
            return None;
        }
        match value {
            Value::Object(fields) if !fields.is_empty() => {
                let mut pattern = Map::new();
                for name in fields.keys() {
                    if let Some(field) = self.field_pattern(&path.field(name), value, freedom) {
                        pattern.insert(name.clone(), field);
                    }
                }
                (!pattern.is_empty()).then(|| pattern.into())
            }
            Value::Array(items) if !items.is_empty() => self.list_pattern(path, items, freedom),
            _ => Some(without_templates(value)),
        }
    }

    /// The pattern for the field of `parent` that `path` ends with.
    pub fn field_pattern<'a>(&self, path: &Path<'a>, parent: &'a Value, freedom: Freedom) -> Option<Value> {
        let value = &parent[*path.fields.last()?];
        if matches!(path.fields[..], ["apiVersion" | "kind"] | ["metadata", "name" | "namespace"]) {
            return None;
        }
        if self.replaced.contains(&path.pointer) {
            return None;
        }
        if freedom == Freedom::New
            && let Some(pattern) = exposing_type(&path.fields, value)
        {
            return Some(pattern);
        }
        let leeway = self.leeway(&path.fields, value);
        let is_own_name = leeway.is_some() && path.fields.last() == Some(&"name");
        if !is_own_name && let Some(other) = referred(self.object, &path.fields, parent, self.objects) {
            return Some(other.name_in_checks().into());
        }
        match (leeway, freedom) {
            (None, _) | (Some(Leeway::Program), Freedom::Kept) | (_, Freedom::Edited) => {
                self.pattern(path, value, freedom)
            }
            (Some(Leeway::Content), _) => Some(any_value()),
            (Some(Leeway::Arbitrary | Leeway::Program), _) => None,
        }
    }

    fn list_pattern<'a>(&self, path: &Path<'a>, items: &'a [Value], freedom: Freedom) -> Option<Value> {
        // A pod needs its containers, even if nothing in them is checked.
        let needs_every_item = match path.fields.last() {
            Some(&"containers") => items.len() > self.implied_containers,
            field => field == Some(&"initContainers"),
        };
        let mut patterns = Vec::new();
        for (index, item) in items.iter().enumerate() {
            match self.pattern(&path.item(index), item, freedom) {
                Some(pattern) => patterns.push(pattern),
                None if needs_every_item => patterns.push(json!({})),
                None => {}
            }
        }
        (!patterns.is_empty()).then(|| patterns.into())
    }

    /// Returns the reason why a field may differ from the solution's, if there is one.
    fn leeway(&self, fields: &[&str], value: &Value) -> Option<Leeway> {
        match (self.object.kind.as_str(), fields) {
            // Here, the same words are the names of the fields that the author defines.
            ("CustomResourceDefinition", _) => None,
            ("Secret", ["data", _]) => Some(Leeway::Content),
            ("ConfigMap", ["data", _]) => {
                let is_mounted = self.objects.iter().any(|workload| mounts(workload, self.object));
                is_mounted.then_some(Leeway::Content)
            }
            ("Service", ["spec", "ports", "name" | "nodePort"]) => Some(Leeway::Arbitrary),
            ("Service", ["spec", "ports", "port"]) => self.has_free_port().then_some(Leeway::Arbitrary),
            (_, ["spec", "replicas"]) => (*value == 1 || self.is_autoscaled()).then_some(Leeway::Arbitrary),
            (_, [.., "metadata", "name" | "labels"] | [.., "volumes" | "volumeMounts", "name"]) => {
                Some(Leeway::Arbitrary)
            }
            (_, [.., "spec", "storageClassName"]) => Some(Leeway::Arbitrary),
            (_, [.., "selector" | "labelSelector" | "podSelector"]) => {
                self.selects_pods(value).then_some(Leeway::Arbitrary)
            }
            (_, [.., "hostPath"]) => Some(Leeway::Content),
            (_, [.., "containers" | "initContainers", field]) => leeway_in_container(field),
            (_, [.., "containers" | "initContainers", "resources" | "lifecycle", _]) => Some(Leeway::Content),
            _ => None,
        }
    }

    /// Whether a selector matches some pods of the lab. If not, its labels are all that a check can test.
    fn selects_pods(&self, selector: &Value) -> bool {
        let is_plain = selector.entries().iter().all(|(_, label)| label.is_string());
        let parsed = if is_plain {
            Ok(LabelSelector::from_labels(&selector.string_map()))
        } else {
            LabelSelector::from_value(selector)
        };
        parsed.is_ok_and(|parsed| {
            !parsed.is_everything() && self.objects.iter().any(|object| object.has_pods_for(&parsed))
        })
    }

    /// Whether students may choose the port of a Service. That needs a new Service with a single port: several ports,
    /// and those that the lab's clients know, have a meaning.
    fn has_free_port(&self) -> bool {
        self.object.has_alias
            && self.object.stored.typed::<Service>().is_some_and(|service| service.ports().len() == 1)
    }

    fn is_autoscaled(&self) -> bool {
        let autoscalers = self.objects.iter().filter_map(|object| object.stored.typed::<Autoscaler>());
        let mut targets = autoscalers.map(|autoscaler| &autoscaler.spec().scale_target_ref);
        targets.any(|target| target.kind == self.object.kind && target.name == self.object.name)
    }
}

/// The pattern for a field that only has to be there.
pub(super) fn any_value() -> Value {
    json!({"$not": null})
}

/// Returns the pattern for a Service with node ports, which a load balancer has too.
pub(super) fn exposing_type(fields: &[&str], value: &Value) -> Option<Value> {
    (fields == ["spec", "type"] && *value == "NodePort")
        .then(|| json!({"$oneOf": ["NodePort", "LoadBalancer"]}))
}

fn leeway_in_container(field: &str) -> Option<Leeway> {
    match field {
        "name" | "ports" => Some(Leeway::Arbitrary),
        "image" | "imagePullPolicy" | "command" | "args" | "workingDir" | "stdin" | "tty" => {
            Some(Leeway::Program)
        }
        "livenessProbe" | "readinessProbe" | "startupProbe" => Some(Leeway::Content),
        _ => None,
    }
}
