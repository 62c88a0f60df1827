//! Findings about objects as a whole.

use labkit_notation::document::did_you_mean;
use labkit_notation::objects::ObjectRef;
use labkit_reports::finding::{Datum, Fact, Finding};
use labkit_text::{Text, text};
use serde_json::Value;

use crate::state::Run;

/// The most names in a list.
const NAMES_MAX: usize = 4;

/// Facts about an object of the cluster.
pub fn about(object: &Value, facts: Vec<Fact>) -> Finding {
    let object = ObjectRef::of(object);
    Finding::about_object(&object, facts).with_command(format!("{} -o yaml", object.kubectl("get")))
}

/// Facts about all that a check selects.
pub fn about_selection(of: &ObjectRef, facts: Vec<Fact>) -> Finding {
    Finding::about(of.to_string(), facts).with_command(of.kubectl("get"))
}

/// Says that a check selects nothing, and names an object of the student that may be meant.
pub fn missing(run: &Run, of: &ObjectRef) -> Finding {
    let wanted = if of.name.is_some() { text!("this object") } else { text!("at least {least}", least = 1) };
    let mut facts = vec![Fact::new("", Datum::Nothing).wanting(wanted)];
    facts.extend(similar_object(run, of).map(|similar| Fact::new(text!("similar"), beside(&similar, of))));
    let all = ObjectRef { name: None, label_selector: None, field_selector: None, ..of.clone() };
    let labels = if of.label_selector.is_some() { " --show-labels" } else { "" };
    Finding::about_object(of, facts).with_command(format!("{}{labels}", all.kubectl("get")))
}

/// Names an object. The namespace `default` is spelled out if the other object is in a different one.
fn beside(object: &ObjectRef, other: &ObjectRef) -> Datum {
    let is_in_default = |object: &ObjectRef| object.namespace.as_deref().is_none_or(|name| name == "default");
    let namespace = if is_in_default(object) && !is_in_default(other) { " -n default" } else { "" };
    Datum::plain(format!("{object}{namespace}"))
}

/// An object with the same name in another namespace, or with a similar name.
fn similar_object(run: &Run, of: &ObjectRef) -> Option<ObjectRef> {
    let wanted = of.name.as_deref()?;
    let created = run.created_by_student(&of.kind);
    let names = || created.iter().filter_map(|object| object.name.as_deref());
    let name = names().find(|name| *name == wanted).or_else(|| did_you_mean(wanted, names()))?;
    created.iter().find(|object| object.name.as_deref() == Some(name)).cloned()
}

/// Replaces each object in the evidence of a check with its name, such as `deployment/web`.
pub fn with_objects_named(evidence: &Value) -> Value {
    match evidence {
        _ if evidence["kind"].is_string() && evidence["metadata"]["name"].is_string() => {
            ObjectRef::of(evidence).to_string().into()
        }
        Value::Array(items) => items.iter().map(with_objects_named).collect(),
        Value::Object(fields) => {
            fields.iter().map(|(name, field)| (name.clone(), with_objects_named(field))).collect()
        }
        scalar => scalar.clone(),
    }
}

/// The names of some objects.
pub fn names<'a>(objects: impl IntoIterator<Item = &'a Value>) -> Datum {
    listed(objects.into_iter().filter_map(|object| object["metadata"]["name"].as_str()))
}

/// The first items, and the number of the others.
pub fn listed(items: impl IntoIterator<Item = impl AsRef<str>>) -> Datum {
    let mut items = items.into_iter();
    let first: Vec<String> = items.by_ref().take(NAMES_MAX).map(|item| item.as_ref().to_owned()).collect();
    let shown = first.join(", ");
    match items.count() {
        _ if first.is_empty() => Datum::Nothing,
        0 => Text::plain(shown).into(),
        left => text!("{shown}, and {left} more").into(),
    }
}
