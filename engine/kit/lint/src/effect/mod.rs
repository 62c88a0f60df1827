//! What the steps of a task achieve, whichever commands they use: the objects that differ from a run without them.
//!
//! - `workloads`: the pods of an object.

pub mod workloads;

use labkit_api::json::Json;
use labkit_api::patch::last_applied;
use labkit_notation::manifests::stage;
use labkit_notation::written::identity;
use labkit_steps::Step;
use serde_json::{Map, Value, json};

use crate::actions::manifests;
pub use labkit_notation::written::{without_defaults, written};

/// The JSON pointers of the fields whose default a task often asks for.
const STATED_DEFAULTS: [&str; 2] = ["/spec/replicas", "/spec/type"];

/// The stored objects without and with the steps, and the changes between them.
#[derive(Debug, Clone, Default)]
pub struct Effect {
    pub before: Vec<Value>,
    pub after: Vec<Value>,
    /// In an order in which they can be made.
    pub changes: Vec<Change>,
}

/// An object as a person has [`written`] it. It is null on the side on which it does not exist.
#[derive(Debug, Clone)]
pub struct Change {
    pub before: Value,
    /// A new object lacks most fields that have their default value.
    pub after: Value,
    /// Whether the object was deleted and created again.
    pub is_replaced: bool,
}

impl Effect {
    pub fn between(before: Vec<Value>, after: Vec<Value>) -> Effect {
        let mut changes = Vec::new();
        // Only a cluster whose etcd is down has no objects at all, and then the difference is unknown.
        if !before.is_empty() && !after.is_empty() {
            for old in &before {
                if !after.iter().any(|new| is_same(old, new))
                    && let Some(deleted) = written(old)
                {
                    changes.push(Change { before: deleted, after: Value::Null, is_replaced: false });
                }
            }
            for new in &after {
                let old = before.iter().find(|old| is_same(old, new));
                changes.extend(Change::of(old, new));
            }
        }
        changes.sort_by_key(|change| (!change.is_deletion(), stage(change.object())));
        Effect { before, after, changes }
    }

    /// Gives the new objects the fields back that have their default, but that these steps spell out.
    pub(crate) fn restore_spelled_defaults(&mut self, steps: &[Step]) {
        let spelled: Vec<Value> = steps.iter().flat_map(manifests).collect();
        for change in self.changes.iter_mut().filter(|change| change.is_creation()) {
            let Some(stored) = self.after.iter().find(|object| is_same(object, &change.after)) else {
                continue;
            };
            let Some(whole) = written(stored) else { continue };
            let is_source =
                |manifest: &&Value| kind_of(manifest) == kind_of(stored) && manifest.name() == stored.name();
            if let Some(manifest) = spelled.iter().find(is_source).cloned().or_else(|| last_applied(stored)) {
                restore_fields(&mut change.after, &whole, &manifest);
            }
        }
    }

    /// Finds a stored object at the end.
    pub fn find(&self, kind: &str, namespace: &str, name: &str) -> Option<&Value> {
        let is_wanted = |object: &&Value| {
            kind_of(object) == kind && object.name() == name && [namespace, ""].contains(&object.namespace())
        };
        self.after.iter().find(is_wanted)
    }

    /// Whether the steps change a release of Helm. Then the fields of the objects are the chart's choice.
    pub(crate) fn has_release(&self) -> bool {
        self.changes
            .iter()
            .any(|change| change.kind() == "Secret" && change.object()["type"] == "helm.sh/release.v1")
    }

    /// Steps that make the changes directly. `manifest` returns the object of each, or `None` to leave it out.
    pub fn steps<'a>(&'a self, manifest: impl Fn(&'a Change) -> Option<&'a Value>) -> Vec<Step> {
        let mut steps = Vec::new();
        for change in &self.changes {
            if let Some(after) = manifest(change) {
                steps.extend(change.steps(after));
            }
        }
        steps
    }
}

impl Change {
    fn of(old: Option<&Value>, new: &Value) -> Option<Change> {
        let mut after = written(new)?;
        let Some(old) = old else {
            return Some(Change {
                before: Value::Null,
                after: with_stated_defaults(&after),
                is_replaced: false,
            });
        };
        let before = written(old).unwrap_or_else(|| identity(old));
        // An autoscaler takes the field over, which is no work of a person.
        if let Some(replicas) = before.pointer("/spec/replicas")
            && after.pointer("/spec/replicas").is_none()
        {
            after = replaced(&after, "/spec/replicas", replicas);
        }
        let is_replaced = old["metadata"]["uid"] != new["metadata"]["uid"];
        (before != after).then_some(Change { before, after, is_replaced })
    }

    pub fn object(&self) -> &Value {
        if self.is_deletion() { &self.before } else { &self.after }
    }

    pub fn kind(&self) -> &str {
        kind_of(self.object())
    }

    pub fn is_creation(&self) -> bool {
        self.before.is_null()
    }

    pub fn is_deletion(&self) -> bool {
        self.after.is_null()
    }

    /// Steps that lead to `after`, which may be an edited form of the object.
    pub(crate) fn steps(&self, after: &Value) -> Vec<Step> {
        let object = self.object();
        let with_target = |mut verb: Value| {
            for field in ["apiVersion", "kind"] {
                verb[field] = object[field].clone();
            }
            verb["name"] = object.name().into();
            verb["namespace"] = object["metadata"]["namespace"].clone();
            verb
        };
        let deletion = json!({"delete": with_target(json!({"gracePeriodSeconds": 0}))});
        let creation = json!({"apply": {"manifest": without_templates(after), "force": true}});
        let steps = if self.is_deletion() {
            vec![deletion]
        } else if self.is_creation() {
            vec![creation]
        } else if self.is_replaced {
            vec![deletion, creation]
        } else {
            let patch = without_templates(&merge_patch_between(&self.before, after));
            vec![json!({"patch": with_target(json!({"type": "merge", "patch": patch}))})]
        };
        steps.into_iter().map(|step| serde_json::from_value(step).expect("the step is valid")).collect()
    }
}

/// Copies the fields from `whole` that `short` lacks and `spelled` has.
pub fn restore_fields(short: &mut Value, whole: &Value, spelled: &Value) {
    match short {
        Value::Object(fields) => {
            for (key, field) in spelled.entries().into_iter().filter(|(key, _)| !whole[key].is_null()) {
                let empty = if whole[key].is_object() { json!({}) } else { whole[key].clone() };
                restore_fields(fields.entry(key).or_insert(empty), &whole[key], field);
            }
        }
        Value::Array(items) => {
            for (index, item) in items.iter_mut().enumerate() {
                restore_fields(item, &whole[index], &spelled[index]);
            }
        }
        _ => {}
    }
}

fn with_stated_defaults(manifest: &Value) -> Value {
    let mut short = without_defaults(manifest);
    for pointer in STATED_DEFAULTS {
        if let Some(value) = manifest.pointer(pointer) {
            short = replaced(&short, pointer, value);
        }
    }
    short
}

/// In the course's own steps, `${` would start a template.
pub fn without_templates(value: &Value) -> Value {
    serde_json::from_str(&value.to_string().replace("${", "$${")).expect("only texts have changed")
}

/// Returns a copy with another value at a JSON pointer. Null removes the field or the item.
pub fn replaced(whole: &Value, pointer: &str, value: &Value) -> Value {
    let mut whole = whole.clone();
    let Some((parent, last)) = pointer.rsplit_once('/') else { return value.clone() };
    let key = last.replace("~1", "/").replace("~0", "~");
    match whole.pointer_mut(parent) {
        Some(Value::Array(items)) if let Ok(index) = key.parse::<usize>() => {
            if value.is_null() {
                items.remove(index);
            } else {
                items[index] = value.clone();
            }
        }
        Some(Value::Object(fields)) => {
            if value.is_null() {
                fields.shift_remove(&key);
            } else {
                fields.insert(key, value.clone());
            }
        }
        _ => {}
    }
    whole
}

fn merge_patch_between(before: &Value, after: &Value) -> Value {
    let (Value::Object(old), Value::Object(new)) = (before, after) else { return after.clone() };
    let mut patch = Map::new();
    for key in old.keys() {
        if !new.contains_key(key) {
            patch.insert(key.clone(), Value::Null);
        }
    }
    for (key, value) in new {
        if old.get(key) != Some(value) {
            patch.insert(key.clone(), merge_patch_between(&before[key], value));
        }
    }
    Value::Object(patch)
}

/// The kind of an object. It is empty for null.
pub fn kind_of(object: &Value) -> &str {
    object["kind"].text()
}

pub fn is_same(one: &Value, other: &Value) -> bool {
    one.name() == other.name() && kind_of(one) == kind_of(other) && one.namespace() == other.namespace()
}

/// `deployment/web`, or `deployment/web -n shop`. A custom kind keeps its spelling, because labs name it so.
pub fn kubectl_name(object: &Value) -> String {
    let kind = kind_of(object);
    let kind = if labkit_notation::objects::is_built_in(object["apiVersion"].text()) {
        kind.to_lowercase()
    } else {
        kind.to_owned()
    };
    match object.namespace() {
        "" | "default" => format!("{kind}/{}", object.name()),
        namespace => format!("{kind}/{} -n {namespace}", object.name()),
    }
}

/// `Deployment web`
pub fn title_of(object: &Value) -> String {
    format!("{} {}", kind_of(object), object.name())
}
