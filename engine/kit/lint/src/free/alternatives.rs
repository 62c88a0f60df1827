//! Other values for a field, and further items for a list. An arbitrary value often loses points for the wrong reason, such
//! as an image that cannot be pulled. So the first ones are those that probably work as well as the original.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use k8s_openapi::api::core::v1::EnvVar;
use labkit_api::json::Json;
use labkit_objects::{FieldPath, Object, Reference};
use serde::Deserialize;
use serde_json::{Map, Value, json};

use crate::effect::workloads::keeps_running;
use crate::effect::{is_same, kind_of, written};

/// A value that differs from a text, and that nothing else has.
pub(super) fn made_up(manifest: &Value, place: &FieldPath, text: &str) -> Value {
    let is_encoded = kind_of(manifest) == "Secret" && place.keys().first() == Some(&"data");
    if is_encoded { BASE64_STANDARD.encode("other").into() } else { format!("{text}-other").into() }
}

/// Adds to a number, or to the last number in a text that begins like `128Mi`, `10.0.0.0/8` or `*/5 * * * *`.
pub(super) fn shifted(value: &Value, step: i64) -> Option<Value> {
    if let Some(number) = value.as_i64() {
        return Some(number.checked_add(step)?.into());
    }
    let text = value
        .as_str()
        .filter(|text| text.starts_with(|first: char| first.is_ascii_digit() || first == '*'))?;
    let up_to_number = text.trim_end_matches(|letter: char| !letter.is_ascii_digit());
    let start = up_to_number.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let number: u64 = up_to_number[start.len()..].parse().ok()?;
    let end = &text[up_to_number.len()..];
    Some(format!("{start}{}{end}", number.checked_add_signed(step)?).into())
}

/// Another image that runs, and the same image with another tag if it has one.
pub(super) fn other_images(image: &str) -> Vec<Value> {
    let mut images = vec![json!(if image.contains("nginx") { "httpd" } else { "nginx" })];
    if let Some((name, tag)) = image.rsplit_once(':')
        && !tag.contains('/')
        && tag != "latest"
    {
        images.push(format!("{name}:latest").into());
    }
    images
}

/// The words of a `command` or of `args` count as one value.
pub(super) fn is_command(place: &FieldPath, value: &Value) -> bool {
    value.is_array() && matches!(place.key(), "command" | "args")
}

/// A command that does nothing, for as long as its container has to run.
pub(super) fn idle_command(manifest: &Value, place: &FieldPath) -> Value {
    let is_of_main_container = place.keys().ends_with(&["containers", place.key()]);
    let owner = place.value_in(manifest, 1);
    let is_sidecar = owner["restartPolicy"] == "Always";
    let is_one_off = manifest["spec"].get("restartPolicy").is_some_and(|policy| policy != "Always");
    let keeps_running = is_sidecar || (is_of_main_container && keeps_running(manifest) && !is_one_off);
    let script = if keeps_running { "sleep 86400" } else { "true" };
    if place.key() == "args" && owner.get("command").is_some() {
        json!([script])
    } else {
        json!(["sh", "-c", script])
    }
}

/// If a text is the name of a stored object, and its path says the kind, returns the name of another one of that kind.
pub(super) fn other_object(
    manifest: &Value,
    place: &FieldPath,
    name: &str,
    stored: &[Value],
) -> Option<Value> {
    let path = place.to_string().to_lowercase();
    let is_in_reach = |object: &&Value| [manifest.namespace(), ""].contains(&object.namespace());
    let is_referred_to = |object: &&Value| {
        let kind = kind_of(object);
        let holder = place.value_in(manifest, 1);
        object.name() == name && (path.contains(&kind.to_lowercase()) || kind_of(holder) == kind)
    };
    let referred = stored.iter().filter(is_in_reach).find(is_referred_to)?;
    let is_other = |object: &&Value| {
        kind_of(object) == kind_of(referred) && !is_same(object, referred) && written(object).is_some()
    };
    Some(stored.iter().filter(is_in_reach).find(is_other)?.name().into())
}

/// The value that a variable gets from a ConfigMap or a Secret in a namespace.
pub(super) fn referenced_value(variable: &Value, namespace: &str, stored: &[Value]) -> Option<String> {
    let variable = EnvVar::deserialize(variable).ok()?;
    let source = Reference::of_variable(&variable)?;
    let is_source = |object: &&Value| {
        kind_of(object) == source.kind && object.name() == source.name && object.namespace() == namespace
    };
    let object = Object::of_json(stored.iter().find(is_source)?.clone());
    String::from_utf8(object.data().get(source.key?)?.to_vec()).ok()
}

/// Candidates for one more item after `last`. The emptiest come first, because in a policy they allow the most.
pub(super) fn further_items(last: &Value) -> Vec<Value> {
    let Value::Object(fields) = last else { return vec![all_different(last)] };
    let mappings = fields.iter().filter(|(_, field)| field.is_object());
    let hollow: Map<String, Value> = mappings.map(|(key, _)| (key.clone(), json!({}))).collect();
    let mut items = vec![json!({}), hollow.into()];
    // The name is usually the only field that must be unique, and the others may not accept a made-up value.
    for (key, field) in fields {
        let mut item = last.clone();
        item[key] = all_different(field);
        if key == "name" {
            items.insert(2, item);
        } else {
            items.push(item);
        }
    }
    items.push(all_different(last));
    items
}

fn all_different(value: &Value) -> Value {
    match value {
        Value::Object(fields) => {
            fields.iter().map(|(key, field)| (key.clone(), all_different(field))).collect()
        }
        Value::Array(items) => items.iter().map(all_different).collect(),
        Value::String(text) => shifted(value, 1).unwrap_or_else(|| format!("{text}-other").into()),
        _ => shifted(value, 1).unwrap_or_else(|| value.clone()),
    }
}
