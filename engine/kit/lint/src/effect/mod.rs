//! What the steps of a task achieve, whichever commands they use: the objects that differ from a run without them.
//!
//! - `parts`: cuts a change into the parts that a task can ask for.
//! - `workloads`: the pods of an object, and what they refer to.

mod parts;
pub mod workloads;

use labkit_api::json::Json;
use labkit_notation::manifests::stage;
use labkit_notation::written::identity;
use labkit_steps::Step;
use serde_json::{Map, Value, json};

pub use labkit_notation::written::{without_defaults, written};
pub use parts::{Part, decoded, is_essential, replaced};

/// The defaults that a text often states, by their JSON pointers.
pub(crate) const STATED_DEFAULTS: [(&str, &str); 2] = [("/spec/replicas", "1"), ("/spec/type", "ClusterIP")];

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
            let deleted = before.iter().filter(|old| !after.iter().any(|new| is_same(old, new)));
            let deleted = deleted.filter_map(written);
            changes.extend(deleted.map(|before| Change { before, after: Value::Null, is_replaced: false }));
            changes.extend(
                after.iter().filter_map(|new| Change::of(before.iter().find(|old| is_same(old, new)), new)),
            );
        }
        changes.sort_by_key(|change| (!change.is_deletion(), stage(change.object())));
        Effect { before, after, changes }
    }

    /// Finds a stored object at the end.
    pub fn find(&self, kind: &str, namespace: &str, name: &str) -> Option<&Value> {
        let is_wanted = |object: &&Value| {
            object["kind"] == kind && object.name() == name && [namespace, ""].contains(&object.namespace())
        };
        self.after.iter().find(is_wanted)
    }

    /// Whether the steps change a release of Helm. Then the fields of the objects are the chart's choice.
    pub(crate) fn has_release(&self) -> bool {
        self.changes.iter().any(|change| change.object()["type"] == "helm.sh/release.v1")
    }

    /// Steps that make the changes directly. `manifest` returns the object of each, or `None` to leave it out.
    pub fn steps<'a>(&'a self, manifest: impl Fn(&'a Change) -> Option<&'a Value>) -> Vec<Step> {
        self.changes
            .iter()
            .flat_map(|change| manifest(change).map(|after| change.steps(after)))
            .flatten()
            .collect()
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
        self.object()["kind"].text()
    }

    pub fn is_creation(&self) -> bool {
        self.before.is_null()
    }

    pub fn is_deletion(&self) -> bool {
        self.after.is_null()
    }

    /// Steps that lead to `after`, which may be a mutant of the object.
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

fn with_stated_defaults(manifest: &Value) -> Value {
    let stated =
        STATED_DEFAULTS.iter().filter_map(|(pointer, _)| Some((pointer, manifest.pointer(pointer)?)));
    stated.fold(without_defaults(manifest), |short, (pointer, value)| replaced(&short, pointer, value))
}

/// In the course's own steps, `${` would start a template.
pub fn without_templates(value: &Value) -> Value {
    serde_json::from_str(&value.to_string().replace("${", "$${")).expect("only texts have changed")
}

pub(crate) fn merge_patch_between(before: &Value, after: &Value) -> Value {
    let (Value::Object(old), Value::Object(new)) = (before, after) else { return after.clone() };
    let removed = old.keys().filter(|key| !new.contains_key(*key)).map(|key| (key.clone(), Value::Null));
    let changed = new.iter().filter(|(key, value)| old.get(*key) != Some(value));
    let changed = changed.map(|(key, value)| (key.clone(), merge_patch_between(&before[key], value)));
    Value::Object(Map::from_iter(removed.chain(changed)))
}

pub fn is_same(one: &Value, other: &Value) -> bool {
    one.name() == other.name() && one["kind"] == other["kind"] && one.namespace() == other.namespace()
}

/// `deployment/web`, or `deployment/web -n shop`. A custom kind keeps its spelling, because labs name it so.
pub fn kubectl_name(object: &Value) -> String {
    let kind = object["kind"].text();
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
    format!("{} {}", object["kind"].text(), object.name())
}
