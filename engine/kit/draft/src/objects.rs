//! The objects that a person has written by the end of a task, and how checks refer to them.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{Container, PodSpec};
use labkit_api::json::Json;
use labkit_api::selector::LabelSelector;
use labkit_lint::effect::workloads::{is_behind, keeps_running, pod_pointer};
use labkit_lint::effect::{
    Effect, is_same, kind_of, kubectl_name, restore_fields, without_defaults, written,
};
use labkit_notation::objects::{ObjectRef, built_in_kind, is_built_in};
use serde_json::{Value, json};

use crate::Strictness;
use crate::names::slug;

/// A longer kind has its short name in ids: `pvc`.
const KIND_LENGTH_MAX: usize = 12;

/// An object that the setup or the solution has written.
#[derive(Debug, Clone)]
pub(crate) struct Object {
    /// The beginning of the ids of its checks, and its alias.
    pub id: String,
    pub kind: String,
    pub name: String,
    /// Empty for an object without a namespace.
    pub namespace: String,
    /// What the author has written. For a new object, this has no default that the author has not stated.
    pub manifest: Value,
    pub stored: labkit_objects::Object,
    pub origin: Origin,
    /// Whether checks find the object with `some`, so that students can choose its name.
    pub has_alias: bool,
    /// Whether students can put it into any namespace.
    pub has_free_namespace: bool,
    /// Whether only its structure is required, and its values are facts.
    pub has_free_values: bool,
}

/// What the solution of a task does to an object.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Origin {
    /// The solution leaves it as it is.
    Given,
    /// With its manifest at the start of the task.
    Changed(Value),
    Created,
}

/// Who chooses the names of the new objects.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Naming {
    Student,
    /// Later tasks build on the objects.
    Author,
}

/// Returns the objects at the end of a task, in an order in which they can be created. `typed` are the manifests in the
/// solution's files.
pub(crate) fn of_effect(
    effect: &Effect,
    typed: &[Value],
    naming: Naming,
    strictness: Strictness,
) -> Vec<Object> {
    let mut objects = Vec::new();
    for stored in &effect.after {
        let Some(whole) = written(stored) else { continue };
        let (origin, manifest) = match effect.changes.iter().find(|change| is_same(&change.after, stored)) {
            None => (Origin::Given, whole),
            Some(change) if change.is_creation() => (Origin::Created, stated_fields(&whole, stored, typed)),
            Some(change) => (Origin::Changed(change.before.clone()), change.after.clone()),
        };
        let kind = ObjectRef::of(stored).kind;
        // Checks find a namespace through its objects, and Kubernetes dictates the name of a definition.
        let has_alias = origin == Origin::Created
            && naming == Naming::Student
            && !matches!(kind.as_str(), "Namespace" | "CustomResourceDefinition");
        let has_free_values = origin == Origin::Created && strictness == Strictness::Lenient;
        objects.push(Object {
            id: String::new(),
            has_alias,
            has_free_namespace: has_alias
                && (stored.namespace() == "default" || (has_free_values && !stored.namespace().is_empty())),
            has_free_values,
            kind,
            name: stored.name().to_owned(),
            namespace: stored.namespace().to_owned(),
            manifest,
            stored: labkit_objects::Object::of_json(stored.clone()),
            origin,
        });
    }
    objects.sort_by_key(|object| labkit_notation::manifests::stage(&object.stored.json));
    assign_ids(&mut objects);
    objects
}

/// Returns the manifest of a new object without its defaults, except for those that its file in `typed` spells out.
fn stated_fields(whole: &Value, stored: &Value, typed: &[Value]) -> Value {
    let is_source = |file: &&Value| kind_of(file) == kind_of(stored) && file.name() == stored.name();
    let source = typed.iter().rfind(is_source).unwrap_or(&Value::Null);
    let mut manifest = without_defaults(whole);
    restore_fields(&mut manifest, whole, source);
    manifest
}

/// Gives each object a unique id. The only object of a kind is called by its kind, and the others by their names.
fn assign_ids(objects: &mut [Object]) {
    for index in 0..objects.len() {
        let object = &objects[index];
        let kind = short_kind(&object.kind);
        let name = slug(&object.name);
        let is_only = objects.iter().filter(|other| other.kind == object.kind).count() == 1;
        let plain = if is_only || name.is_empty() { kind.clone() } else { name.clone() };
        let numbered = (2..).map(|number| format!("{kind}-{number}"));
        let mut ids = [plain, slug(&format!("{name} {kind}"))].into_iter().chain(numbered);
        let id = ids.find(|id| objects.iter().all(|other| other.id != *id));
        objects[index].id = id.expect("the numbers do not end");
    }
}

pub(crate) fn short_kind(kind: &str) -> String {
    let kind = kind.to_lowercase();
    match built_in_kind(&kind).and_then(|built_in| built_in.short_names.first()) {
        Some(short) if kind.len() > KIND_LENGTH_MAX => (*short).to_owned(),
        _ => kind,
    }
}

/// Finds an object that one in this namespace can refer to.
pub(crate) fn find<'a>(objects: &'a [Object], kind: &str, namespace: &str, name: &str) -> Option<&'a Object> {
    objects
        .iter()
        .find(|object| object.kind == kind && object.name == name && object.is_visible_in(namespace))
}

/// Returns the names of the objects that only their names tell from others of their kind. Without them, a student's mistake
/// could be hidden by swapping two objects.
pub(crate) fn usual_names(objects: &[Object]) -> BTreeMap<String, String> {
    let aliased = || objects.iter().filter(|object| object.has_alias);
    let has_siblings = |object: &&Object| aliased().filter(|other| other.kind == object.kind).count() > 1;
    let is_unique = |object: &&Object| {
        aliased().filter(|other| other.kind == object.kind && other.name == object.name).count() == 1
    };
    aliased()
        .filter(has_siblings)
        .filter(is_unique)
        .map(|object| (object.id.clone(), object.name.clone()))
        .collect()
}

/// The values of the templates of all aliases, for the solution's own names.
pub(crate) fn solution_names(objects: &[Object]) -> BTreeMap<String, Value> {
    let mut values = BTreeMap::new();
    for object in objects.iter().filter(|object| object.has_alias) {
        values.insert(object.id.clone(), object.by_name());
        values.insert(format!("{}.name", object.id), json!(object.name));
        values.insert(format!("{}.namespace", object.id), json!(object.namespace));
    }
    values
}

impl Object {
    pub fn is_visible_in(&self, namespace: &str) -> bool {
        self.namespace.is_empty() || self.namespace == namespace
    }

    /// `Deployment web`, or only the kind if the name is free and not needed.
    pub fn title(&self) -> String {
        if self.has_free_values && self.has_alias && self.id == short_kind(&self.kind) {
            return self.kind.clone();
        }
        format!("{} {}", self.kind, self.name)
    }

    /// The object as a check refers to it: `${web}`, or `deployment/web`.
    pub fn reference(&self) -> Value {
        if self.has_alias { json!(format!("${{{}}}", self.id)) } else { self.by_name() }
    }

    pub fn name_in_checks(&self) -> String {
        if self.has_alias { format!("${{{}.name}}", self.id) } else { self.name.clone() }
    }

    pub fn namespace_in_checks(&self) -> String {
        if self.has_free_namespace { format!("${{{}.namespace}}", self.id) } else { self.namespace.clone() }
    }

    fn by_name(&self) -> Value {
        match self.custom_version() {
            Some(version) => {
                json!(ObjectRef { api_version: Some(version), ..ObjectRef::of(&self.stored.json) })
            }
            None => json!(kubectl_name(&self.stored.json)),
        }
    }

    /// The objects that the alias selects from: `deployment -A`.
    pub fn selection(&self) -> Value {
        let mut objects = ObjectRef { name: None, ..ObjectRef::of(&self.stored.json) };
        if self.has_free_namespace {
            objects.namespace = None;
            objects.all_namespaces = true;
        }
        match self.custom_version() {
            Some(version) => json!(ObjectRef { api_version: Some(version), ..objects }),
            None => json!(objects.to_string()),
        }
    }

    /// A lab can name a kind that students define only with its version.
    fn custom_version(&self) -> Option<String> {
        let version = &self.stored.api_version;
        (!is_built_in(version)).then(|| version.to_owned())
    }

    /// Returns `None` for a ReplicationController too, because checks cannot name its pods.
    pub fn pod_spec(&self) -> Option<&PodSpec> {
        pod_pointer(&self.stored.json)?;
        self.stored.pod_spec()
    }

    pub fn containers(&self) -> &[Container] {
        self.pod_spec().map_or(&[], |spec| &spec.containers)
    }

    /// Whether the object has pods that are meant to keep running.
    pub fn keeps_running(&self) -> bool {
        keeps_running(&self.stored.json)
    }

    /// Whether the object has pods with labels that match.
    pub fn has_pods_for(&self, selector: &LabelSelector) -> bool {
        self.pod_spec().is_some() && selector.matches(self.stored.pod_labels().unwrap_or(&BTreeMap::new()))
    }

    /// Whether the object is a Service for the pods of a workload.
    pub fn selects(&self, workload: &Object) -> bool {
        is_behind(&workload.stored, &self.stored)
    }
}
