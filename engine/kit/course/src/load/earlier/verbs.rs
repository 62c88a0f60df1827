//! Converts the checks `resource`, `count` and `available` to `has`, `gone` and `pods`.

use labkit_notation::document::Document;
use labkit_notation::objects::ObjectRef;
use labkit_run::findings::bounds::within;
use serde_json::{Map, Value, json};

use super::InternalFields;
use crate::load::scalars::{check_pointers, checks_and_conditions};

/// Takes the fields of an old verb, and returns the new verb with its value.
type Conversion = fn(Map<String, Value>) -> (&'static str, Value);

const CONVERSIONS: [(&str, Conversion); 3] =
    [("resource", resource), ("count", count), ("available", available)];

/// Each place in a converted check, and where its file has it.
const PLACES: [(&str, &str); 6] = [
    ("has/fields", "resource/object"),
    ("has", "resource"),
    ("gone", "resource/of"),
    ("has", "count"),
    ("pods/count", "available"),
    ("pods", "available"),
];

/// Replaces the old verb of the check at a JSON pointer. A mistake stays in its place, so that the schema reports it.
pub(super) fn convert(content: &mut Value, pointer: &str, internal: &mut InternalFields) {
    let Some(Value::Object(check)) = content.pointer_mut(pointer) else { return };
    for (old, conversion) in CONVERSIONS {
        let Some(Value::Object(written)) = check.get(old).cloned() else { continue };
        let (new, value) = conversion(written.clone());
        if check.contains_key(new) {
            continue;
        }
        check.shift_remove(old);
        check.insert(new.to_owned(), value);
        internal.push(pointer, "isImmediate", true);
        internal.push(pointer, "convertedFrom", json!({old: written}));
        if written.contains_key("object") {
            internal.push(&format!("{pointer}/has"), "countsValues", true);
        }
        if old == "available" {
            internal.push(&format!("{pointer}/pods"), "bySelector", true);
        }
    }
}

fn resource(mut fields: Map<String, Value>) -> (&'static str, Value) {
    if fields.get("absent") == Some(&json!(false)) {
        fields.shift_remove("absent");
    }
    if fields.len() == 2
        && fields.get("absent") == Some(&json!(true))
        && let Some(object) = fields.shift_remove("of")
    {
        return ("gone", object);
    }
    if let Some(pattern) = fields.shift_remove("object") {
        fields.insert("fields".to_owned(), pattern);
    }
    ("has", fields.into())
}

/// Bounds that contradict each other become a minimum that no cluster reaches, because `has` refuses them.
fn count(mut fields: Map<String, Value>) -> (&'static str, Value) {
    let [is, least, most] = ["is", "atLeast", "atMost"].map(|name| fields.get(name).and_then(Value::as_u64));
    let can_hold = within(is.or(least).unwrap_or(0), is, least, most);
    let mut range = Map::new();
    for bound in ["atLeast", "atMost"] {
        range.extend(fields.shift_remove_entry(bound));
    }
    let amount = fields.shift_remove("is").unwrap_or(range.into());
    fields.insert("count".to_owned(), if can_hold { amount } else { json!({"atLeast": u32::MAX}) });
    ("has", fields.into())
}

/// Asks only for the pods' condition, because `are: Ready` would also ask their nodes.
fn available(mut fields: Map<String, Value>) -> (&'static str, Value) {
    let least = fields.shift_remove("atLeast").unwrap_or(json!(1));
    fields.insert("count".to_owned(), json!({"atLeast": least}));
    fields.insert(
        "fields".to_owned(),
        json!({"status": {"conditions": [{"type": "Ready", "status": "True"}]}}),
    );
    ("pods", fields.into())
}

/// Lets the problems of converted checks point to the lines of the old verbs.
pub(in crate::load) fn keep_positions(document: &mut Document, lab: &Value) {
    for check in checks_and_conditions(lab) {
        for (converted, written) in PLACES {
            let written = format!("{check}/{written}");
            if lab.pointer(&written).is_some() {
                document.redirect(format!("{check}/{converted}"), written);
            }
        }
    }
}

/// Puts the old verbs back into a serialized lab, with their fields in the order in which earlier releases had them.
pub(super) fn restore(lab: &mut Value) {
    for pointer in check_pointers(lab) {
        let Some(Value::Object(check)) = lab.pointer_mut(&pointer) else { continue };
        let Some(Value::Object(original)) = check.shift_remove("convertedFrom") else { continue };
        check.retain(|name, _| !["has", "gone", "pods"].contains(&name.as_str()));
        for (verb, written) in original {
            let object: Option<ObjectRef> = serde_json::from_value(written["of"].clone()).ok();
            let mut fields = json!({"of": object});
            for name in ["object", "absent", "is", "atLeast", "atMost"] {
                if let Some(value) = written.get(name).filter(|value| **value != false) {
                    fields[name] = value.clone();
                }
            }
            check.insert(verb, fields);
        }
    }
}
