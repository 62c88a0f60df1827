use labkit_api::json::Json;
use labkit_api::patch::LAST_APPLIED;
use labkit_notation::document::to_flow_yaml;
use labkit_notation::objects::ObjectRef;
use labkit_notation::written::{without_defaults, written};
use labkit_objects::{FieldPath, Versions};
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
    fn new(path: &FieldPath, value: &Value) -> Field {
        Field { path: path.dotted(), value: value.clone() }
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
        collect(&Versions::new(&before, &after), &explicit, &mut fields);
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

/// Adds the fields that differ. A short new value is shown whole, and any other one by its parts. `explicit` is the
/// later version without the defaults.
fn collect(versions: &Versions<'_>, explicit: &Value, fields: &mut Vec<Field>) {
    let Versions { ref path, before, after } = *versions;
    let keys = path.keys();
    if before == after || (is_blank(before) && is_blank(after) && keys.first() == Some(&"metadata")) {
        return;
    }
    let shown = if explicit.is_null() { after } else { explicit };
    let is_new = before.is_null() && keys != ["metadata"];
    match after {
        _ if is_new && is_short(shown) => fields.push(Field::new(path, shown)),
        Value::Object(entries) if !entries.is_empty() => {
            for field in versions.fields() {
                collect(&field, &explicit[field.path.key()], fields);
            }
        }
        Value::Array(items) if items.iter().any(Value::is_object) && items.len() >= before.items().len() => {
            collect_items(versions, explicit, fields);
        }
        _ => fields.push(Field::new(path, shown)),
    }
}

/// Adds the differences between two lists. Items are paired by their names, or else by their positions.
fn collect_items(lists: &Versions<'_>, explicit: &Value, fields: &mut Vec<Field>) {
    for (index, after) in lists.after.items().iter().enumerate() {
        if lists.before.items().contains(after) {
            continue;
        }
        let before = counterpart(lists.before, index, after);
        let explicit = counterpart(explicit, index, after);
        let shown = if explicit.is_null() { after } else { explicit };
        let path = lists.path.item(index, after);
        if before.is_null() && is_short(shown) {
            fields.push(Field::new(&lists.path.labelled_item(index, index), shown));
        } else if before.is_null() {
            // The path already has the name.
            let only_name = json!({"name": after["name"].as_str()});
            collect(&Versions { path, before: &only_name, after: shown }, explicit, fields);
        } else {
            collect(&Versions { path, before, after }, explicit, fields);
        }
    }
}

/// Returns the item of a list that has the name of `item`, or else its position.
fn counterpart<'a>(list: &'a Value, index: usize, item: &Value) -> &'a Value {
    let Some(name) = item["name"].as_str() else { return &list[index] };
    list.items().iter().find(|other| other["name"] == name).unwrap_or(&Value::Null)
}

fn is_short(value: &Value) -> bool {
    to_flow_yaml(value).len() <= VALUE_WIDTH_MAX
}

fn is_blank(value: &Value) -> bool {
    value.is_null() || *value == json!({})
}
