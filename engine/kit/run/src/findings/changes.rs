use labkit_api::json::Json;
use labkit_api::patch::LAST_APPLIED;
use labkit_notation::document::to_flow_yaml;
use labkit_notation::objects::ObjectRef;
use labkit_notation::written::{without_defaults, written};
use labkit_reports::finding::{Datum, Fact, Subject};
use labkit_text::text;
use serde_json::{Value, json};

use crate::state::work::{Action, Change};

/// The most fields that are shown of an object.
const FIELDS_MAX: usize = 8;
/// A longer mapping or list is shown by its parts.
const VALUE_WIDTH_MAX: usize = 100;
/// Finding the defaults of a larger manifest would take long.
const MANIFEST_BYTES_MAX: usize = 8192;

/// The parts of the metadata that people write.
const METADATA: [&str; 4] = ["labels", "annotations", "finalizers", "ownerReferences"];

/// A field that the student has set or removed.
pub(crate) struct Field {
    /// Such as `.spec.replicas`.
    pub path: String,
    /// Null if the field was removed.
    pub value: Value,
}

impl Field {
    fn new(path: &str, value: &Value) -> Field {
        Field { path: path.to_owned(), value: value.clone() }
    }
}

impl Change {
    /// Describes the change for a finding. Returns `None` if it has left all fields as they were.
    pub fn subject(&self) -> Option<Subject> {
        let object = ObjectRef::of(&self.object);
        let fields = self.fields();
        let name = match self.action {
            Action::Created => text!("created {object}", context = "your work"),
            Action::Changed { .. } if fields.is_empty() => return None,
            Action::Changed { .. } => text!("changed {object}", context = "your work"),
            Action::Deleted => {
                return Some(Subject::new(text!("deleted {object}", context = "your work"), Vec::new()));
            }
        };
        let mut facts = Vec::new();
        for Field { path, value } in fields.iter().take(FIELDS_MAX) {
            let found = if value.is_null() {
                text!("removed", context = "field").into()
            } else {
                Datum::from(value.clone())
            };
            facts.push(Fact::of_field(path.as_str(), found));
        }
        if fields.len() > FIELDS_MAX {
            facts.push(Fact::new(text!("other fields"), fields.len() - FIELDS_MAX));
        }
        facts.extend(self.removed.as_deref().map(removal));
        Some(Subject { object: Some(object), ..Subject::new(name, facts) })
    }

    /// The fields that the student has set or removed. Of a new value, the defaults are left out.
    pub(crate) fn fields(&self) -> Vec<Field> {
        let before = match &self.action {
            Action::Created => json!({}),
            Action::Changed { before } => content(before),
            Action::Deleted => return Vec::new(),
        };
        let mut manifest = written(&self.object).unwrap_or_else(|| Value::clone(&self.object));
        if manifest.to_string().len() <= MANIFEST_BYTES_MAX {
            manifest = without_defaults(&manifest);
        }
        let explicit = content(&manifest);
        let after =
            if matches!(self.action, Action::Created) { explicit.clone() } else { content(&self.object) };
        let mut fields = Vec::new();
        Versions { before: &before, after: &after, explicit: &explicit }.collect("", &mut fields);
        if self.object["kind"] == "Secret" {
            for field in fields.iter_mut().filter(|field| field.path.starts_with(".data")) {
                hide_data(&mut field.value);
            }
        }
        fields
    }
}

/// Leaves out the status and what the cluster keeps for itself. The metadata comes last, because it matters least.
fn content(object: &Value) -> Value {
    let mut content = json!({});
    for (name, field) in object.entries() {
        if !["apiVersion", "kind", "metadata", "status"].contains(&name) {
            content[name] = field.clone();
        }
    }
    let mut metadata = json!({});
    for name in METADATA {
        metadata[name] = object["metadata"][name].clone();
    }
    if let Value::Object(annotations) = &mut metadata["annotations"] {
        annotations.shift_remove(LAST_APPLIED);
        annotations.shift_remove("deployment.kubernetes.io/revision");
    }
    content["metadata"] = metadata;
    content
}

fn hide_data(value: &mut Value) {
    match value {
        Value::Object(keys) => keys.values_mut().for_each(hide_data),
        Value::String(data) => *data = "…".to_owned(),
        _ => {}
    }
}

/// States that the cluster has deleted an object. A pod that a kubelet has rejected or evicted has a reason.
fn removal(last: &Value) -> Fact {
    let found = match last["status"]["reason"].as_str() {
        Some(reason) => text!("deleted by the cluster, with the status {reason}"),
        None => text!("deleted by the cluster"),
    };
    Fact::new(text!("since then"), Datum::Words(found))
}

/// The value at one path in two versions of an object.
#[derive(Clone, Copy)]
struct Versions<'a> {
    before: &'a Value,
    after: &'a Value,
    /// `after` without the defaults.
    explicit: &'a Value,
}

impl Versions<'_> {
    /// Adds the fields that differ. A short new value is shown whole, and any other one by its parts.
    fn collect(self, path: &str, fields: &mut Vec<Field>) {
        let Versions { before, after, explicit } = self;
        if before == after || (is_blank(before) && is_blank(after) && path.starts_with(".metadata")) {
            return;
        }
        let shown = if explicit.is_null() { after } else { explicit };
        let is_new = before.is_null() && path != ".metadata";
        if is_new && is_short(shown) {
            fields.push(Field::new(path, shown));
            return;
        }
        match after {
            Value::Object(entries) if !entries.is_empty() => {
                let removed = before.entries().into_iter().filter(|(name, _)| !entries.contains_key(*name));
                let names = entries.keys().map(String::as_str).chain(removed.map(|(name, _)| name));
                for name in names {
                    let field =
                        Versions { before: &before[name], after: &after[name], explicit: &explicit[name] };
                    field.collect(&format!("{path}.{name}"), fields);
                }
            }
            Value::Array(items)
                if items.iter().any(Value::is_object) && items.len() >= before.items().len() =>
            {
                self.collect_items(path, fields);
            }
            _ => fields.push(Field::new(path, shown)),
        }
    }

    /// Adds the differences between two lists. Items are paired by their names, or else by their positions.
    fn collect_items(self, path: &str, fields: &mut Vec<Field>) {
        for (index, after) in self.after.items().iter().enumerate() {
            if self.before.items().contains(after) {
                continue;
            }
            let name = after["name"].as_str();
            let counterpart = |list: &'_ Value| match name {
                Some(name) => list.items().iter().position(|item| item["name"] == name),
                None => Some(index),
            };
            let before = counterpart(self.before).map_or(&Value::Null, |index| &self.before[index]);
            let explicit = counterpart(self.explicit).map_or(&Value::Null, |index| &self.explicit[index]);
            let id = name.map_or_else(|| index.to_string(), |name| format!("name={name}"));
            let place = format!("{path}[{id}]");
            let shown = if explicit.is_null() { after } else { explicit };
            if before.is_null() && is_short(shown) {
                fields.push(Field::new(&format!("{path}[{index}]"), shown));
            } else if before.is_null() {
                // The path already has the name.
                Versions { before: &json!({"name": name}), after: shown, explicit }.collect(&place, fields);
            } else {
                Versions { before, after, explicit }.collect(&place, fields);
            }
        }
    }
}

fn is_short(value: &Value) -> bool {
    to_flow_yaml(value).len() <= VALUE_WIDTH_MAX
}

fn is_blank(value: &Value) -> bool {
    value.is_null() || *value == json!({})
}
