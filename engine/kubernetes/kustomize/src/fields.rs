//! Visits the fields at a path such as `spec/containers/image`. Counterpart: `filters/fieldspec`.
//!
//! A list on the way stands for each of its items.

use serde_json::{Map, Value};

use crate::error::{Result, invalid};
use crate::resource::Resource;

/// What to do where an object lacks a field of the path.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Absent {
    Skip,
    /// The last field is created as null.
    Create,
}

pub(crate) type Visitor<'a> = &'a mut dyn FnMut(&mut Value) -> Result;

/// The workloads that have a Pod template, with the path of the Pod in each.
const TEMPLATES: [(&str, &str); 7] = [
    ("CronJob", "spec/jobTemplate/spec/template"),
    ("DaemonSet", "spec/template"),
    ("Deployment", "spec/template"),
    ("Job", "spec/template"),
    ("ReplicaSet", "spec/template"),
    ("ReplicationController", "spec/template"),
    ("StatefulSet", "spec/template"),
];

pub(crate) fn template_path(kind: &str) -> Option<&'static str> {
    TEMPLATES.iter().find(|(workload, _)| *workload == kind).map(|(_, path)| *path)
}

/// A `|` in the path stands for a `/` in the name of a field.
pub(crate) fn visit(resource: &mut Resource, path: &str, absent: Absent, visitor: Visitor<'_>) -> Result {
    let steps: Vec<&str> = path.split('/').collect();
    descend(&mut resource.value, &steps, absent, visitor)
        .map_err(|error| error.during(&format!("considering field '{path}' of object {}", resource.id())))
}

fn descend(value: &mut Value, steps: &[&str], absent: Absent, visitor: Visitor<'_>) -> Result {
    let Some((step, rest)) = steps.split_first() else { return visitor(value) };
    if value.is_null() && absent == Absent::Create {
        *value = Value::Object(Map::new());
    }
    match value {
        Value::Null => Ok(()),
        Value::Array(items) => items.iter_mut().try_for_each(|item| descend(item, steps, absent, visitor)),
        Value::Object(fields) => {
            let name = step.replace('|', "/");
            if absent == Absent::Create {
                fields.entry(&name).or_insert(Value::Null);
            }
            fields.get_mut(&name).map_or(Ok(()), |field| descend(field, rest, absent, visitor))
        }
        _ => Err(invalid!("expected sequence or mapping node")),
    }
}
