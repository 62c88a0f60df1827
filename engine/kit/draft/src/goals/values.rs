//! Sorts the values of a manifest into a pattern, and a list of those that the pattern leaves free.
//!
//! A student who creates an object chooses its names, its labels and its images. What only describes the program in an image
//! is then free, too: its command, its ports, how it is probed and how much it needs.

use k8s_openapi::api::autoscaling::v2::HorizontalPodAutoscaler;
use k8s_openapi::api::core::v1::Service;
use labkit_api::json::Json;
use labkit_api::selector::LabelSelector;
use labkit_lint::effect::without_templates;
use labkit_notation::template::escaped;
use serde_json::{Map, Value, json};

use super::references::referred;
use super::sources::is_mounted;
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
enum Latitude {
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
    /// Such as `.spec.containers[0].image`.
    shown: String,
}

/// The values of an object that its pattern lacks, by paths such as `.spec.containers[0].image`.
#[derive(Debug, Default)]
pub(crate) struct Unchecked {
    /// The id of the object.
    pub object: String,
    pub free: Vec<(String, Value)>,
    /// Those that an outcome depends on.
    pub indirect: Vec<(String, Value)>,
}

pub(super) struct Sorter<'a> {
    pub object: &'a Object,
    pub objects: &'a [Object],
    /// The JSON pointers of the values that other goals make up for.
    pub replaced: Vec<String>,
    pub unchecked: Unchecked,
}

impl<'a> Path<'a> {
    pub fn field(&self, name: &'a str) -> Path<'a> {
        Path {
            fields: [&self.fields[..], &[name]].concat(),
            pointer: format!("{}/{}", self.pointer, escaped(name)),
            shown: format!("{}.{name}", self.shown),
        }
    }

    pub fn item(&self, index: usize) -> Path<'a> {
        Path {
            fields: self.fields.clone(),
            pointer: format!("{}/{index}", self.pointer),
            shown: format!("{}[{index}]", self.shown),
        }
    }
}

impl<'o> Sorter<'o> {
    pub fn new(object: &'o Object, objects: &'o [Object]) -> Sorter<'o> {
        let unchecked = Unchecked { object: object.id.clone(), ..Unchecked::default() };
        Sorter { object, objects, replaced: Vec::new(), unchecked }
    }

    /// Returns `None` if nothing in the value is checked.
    pub fn pattern<'a>(&mut self, path: &Path<'a>, value: &'a Value, freedom: Freedom) -> Option<Value> {
        if self.replaced.contains(&path.pointer) {
            self.leave_to_outcome(path, value);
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
    pub fn field_pattern<'a>(
        &mut self,
        path: &Path<'a>,
        parent: &'a Value,
        freedom: Freedom,
    ) -> Option<Value> {
        let value = &parent[*path.fields.last()?];
        if matches!(path.fields[..], ["apiVersion" | "kind"] | ["metadata", "name" | "namespace"]) {
            return None;
        }
        if self.replaced.contains(&path.pointer) {
            self.leave_to_outcome(path, value);
            return None;
        }
        // A load balancer has node ports, too.
        if freedom == Freedom::New && path.fields == ["spec", "type"] && *value == "NodePort" {
            return Some(json!({"$oneOf": ["NodePort", "LoadBalancer"]}));
        }
        let latitude = self.latitude(&path.fields, value);
        let is_own_name = latitude.is_some() && path.fields.last() == Some(&"name");
        if !is_own_name && let Some(other) = referred(self.object, &path.fields, parent, self.objects) {
            return Some(other.name_in_checks().into());
        }
        match (latitude, freedom) {
            (None, _) | (Some(Latitude::Program), Freedom::Kept) | (_, Freedom::Edited) => {
                self.pattern(path, value, freedom)
            }
            (Some(Latitude::Content), _) => {
                self.leave_free(path, value);
                Some(json!({"$not": null}))
            }
            (Some(Latitude::Arbitrary | Latitude::Program), _) => {
                self.leave_free(path, value);
                None
            }
        }
    }

    fn list_pattern<'a>(&mut self, path: &Path<'a>, items: &'a [Value], freedom: Freedom) -> Option<Value> {
        // A pod needs its containers, even if nothing in them is checked.
        let counts = match path.fields.last() {
            Some(&"containers") => items.len() > 1,
            field => field == Some(&"initContainers"),
        };
        let mut patterns = Vec::new();
        for (index, item) in items.iter().enumerate() {
            match self.pattern(&path.item(index), item, freedom) {
                Some(pattern) => patterns.push(pattern),
                None if counts => patterns.push(json!({})),
                None => {}
            }
        }
        (!patterns.is_empty()).then(|| patterns.into())
    }

    pub fn leave_free(&mut self, path: &Path<'_>, value: &Value) {
        self.unchecked.free.push((path.shown.clone(), value.clone()));
    }

    pub fn leave_to_outcome(&mut self, path: &Path<'_>, value: &Value) {
        self.unchecked.indirect.push((path.shown.clone(), value.clone()));
    }

    fn latitude(&self, fields: &[&str], value: &Value) -> Option<Latitude> {
        match (self.object.kind.as_str(), fields) {
            // Here, the same words are the names of the fields that the author defines.
            ("CustomResourceDefinition", _) => None,
            ("Secret", ["data", _]) => Some(Latitude::Content),
            ("ConfigMap", ["data", _]) => is_mounted(self.object, self.objects).then_some(Latitude::Content),
            ("Service", ["spec", "ports", "name" | "nodePort"]) => Some(Latitude::Arbitrary),
            ("Service", ["spec", "ports", "port"]) => self.has_free_port().then_some(Latitude::Arbitrary),
            (_, ["spec", "replicas"]) => (*value == 1 || self.is_autoscaled()).then_some(Latitude::Arbitrary),
            (_, [.., "metadata", "name" | "labels"] | [.., "volumes" | "volumeMounts", "name"]) => {
                Some(Latitude::Arbitrary)
            }
            (_, [.., "spec", "storageClassName"]) => Some(Latitude::Arbitrary),
            (_, [.., "selector" | "labelSelector" | "podSelector"]) => {
                self.selects_pods(value).then_some(Latitude::Arbitrary)
            }
            (_, [.., "hostPath"]) => Some(Latitude::Content),
            (_, [.., "containers" | "initContainers", field]) => latitude_in_container(field),
            (_, [.., "containers" | "initContainers", "resources" | "lifecycle", _]) => {
                Some(Latitude::Content)
            }
            _ => None,
        }
    }

    /// If the lab has no such pods, the labels are all that a check can go by.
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

    /// The only port of a Service is a part of its address. Several ports, and those that the lab's clients know, have a meaning.
    fn has_free_port(&self) -> bool {
        let ports =
            self.object.typed::<Service>().and_then(|service| service.spec?.ports).unwrap_or_default();
        self.object.has_alias && ports.len() == 1
    }

    fn is_autoscaled(&self) -> bool {
        let autoscalers = self.objects.iter().filter(|object| object.kind == "HorizontalPodAutoscaler");
        let mut targets = autoscalers
            .filter_map(|object| Some(object.typed::<HorizontalPodAutoscaler>()?.spec.scale_target_ref));
        targets.any(|target| target.kind == self.object.kind && target.name == self.object.name)
    }
}

fn latitude_in_container(field: &str) -> Option<Latitude> {
    match field {
        "name" | "ports" => Some(Latitude::Arbitrary),
        "image" | "imagePullPolicy" | "command" | "args" | "workingDir" | "stdin" | "tty" => {
            Some(Latitude::Program)
        }
        "livenessProbe" | "readinessProbe" | "startupProbe" => Some(Latitude::Content),
        _ => None,
    }
}
