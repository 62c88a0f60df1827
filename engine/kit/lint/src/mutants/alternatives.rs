//! Wrong values for one field. A made-up value often fails for the wrong reason: the API server refuses it, or nothing has
//! that name. So a value that works just as well comes first.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use labkit_api::json::Json;
use serde_json::{Value, json};

use crate::demands::{Bound, Demands, Leaf, is_command, is_constant, short_name_of_image};
use crate::effect::workloads::containers;
use crate::effect::{Effect, Part, written};

/// Pairs of constants that the same field accepts. A constant is replaced by its partner in the first pair that has it.
const CONSTANTS: [(&str, &str); 21] = [
    ("ClusterIP", "NodePort"),
    ("Container", "Pod"),
    ("Delete", "Retain"),
    ("DoNotSchedule", "ScheduleAnyway"),
    ("Exact", "Prefix"),
    ("Forbid", "Replace"),
    ("In", "NotIn"),
    ("LoadBalancer", "NodePort"),
    ("Never", "OnFailure"),
    ("NoExecute", "NoSchedule"),
    ("Percent", "Pods"),
    ("PreferNoSchedule", "NoSchedule"),
    ("ReadOnlyMany", "ReadWriteOnce"),
    ("ReadWriteMany", "ReadWriteOnce"),
    ("ReadWriteOncePod", "ReadWriteOnce"),
    ("RuntimeDefault", "Unconfined"),
    ("false", "true"),
    ("kubernetes.io/hostname", "topology.kubernetes.io/zone"),
    ("metadata.name", "metadata.namespace"),
    ("spec.nodeName", "metadata.name"),
    ("status.hostIP", "status.podIP"),
];

/// A number is tried both lower and higher, unless the text gives it as a bound.
pub(super) fn alternatives(
    part: &Part<'_>,
    leaf: &Leaf<'_>,
    effect: &Effect,
    demands: &Demands,
) -> Vec<Value> {
    match leaf.value {
        _ if part.parent() == "rules" && part.after.is_array() => Vec::new(),
        _ if let Some(other) = other_target_port(part) => vec![other.clone()],
        Value::String(_) if leaf.pointer.ends_with("/path/type") => {
            vec![json!(if leaf.value == "Exact" { "PathPrefix" } else { "Exact" })]
        }
        Value::Bool(flag) => vec![json!(!flag)],
        Value::Number(number) => {
            let others = number.as_u64().map(|number| neighbours(number, demands.bound_of(leaf.value)));
            others.into_iter().flatten().map(Value::from).collect()
        }
        // Only the last word stands for the command, so that one hole gives one mutant.
        Value::String(_) if is_command(part) && part.after.items().last() != Some(leaf.value) => Vec::new(),
        Value::String(_) if is_command(part) => vec![json!("true")],
        Value::String(_) if part.is_encoded() => vec![BASE64_STANDARD.encode("other").into()],
        Value::String(image) if leaf.key == "image" => vec![other_image(image, effect, demands).into()],
        Value::String(schedule) if leaf.key == "schedule" => {
            vec![json!(if schedule == "0 0 1 1 *" { "0 0 2 1 *" } else { "0 0 1 1 *" })]
        }
        Value::String(constant) if let Some(other) = other_constant(constant) => {
            vec![other.into()]
        }
        // Without the field, its default applies.
        Value::String(_) if is_constant(leaf) && !part.is_in_map() => {
            Vec::from_iter((!leaf.pointer.is_empty()).then_some(Value::Null))
        }
        Value::String(_) if let Some(other) = other_object(part, leaf, effect) => vec![other.into()],
        Value::String(value) => {
            other_texts(value, demands.bound_of(leaf.value)).into_iter().map(Value::from).collect()
        }
        _ => Vec::new(),
    }
}

/// The target of another port of the Service, which also answers.
fn other_target_port<'a>(part: &Part<'a>) -> Option<&'a Value> {
    let mut targets =
        part.change.after["spec"]["ports"].items().iter().filter_map(|port| port.get("targetPort"));
    targets.find(|target| part.key() == "targetPort" && *target != part.after)
}

fn other_constant(constant: &str) -> Option<&'static str> {
    let mut both_ways = CONSTANTS.into_iter().flat_map(|(one, other)| [(one, other), (other, one)]);
    both_ways.find(|(one, _)| *one == constant).map(|(_, other)| other)
}

/// For a reference to an object, another one of its kind. A Service must have the same port.
fn other_object<'a>(part: &Part<'_>, leaf: &Leaf<'_>, effect: &'a Effect) -> Option<&'a str> {
    let place = (part.pointer.clone() + &leaf.pointer).to_lowercase();
    let is_in_reach = |object: &&Value| [part.change.after.namespace(), ""].contains(&object.namespace());
    let is_referred_to = |object: &&Value| {
        let kind = object["kind"].text();
        *leaf.value == object.name() && (place.contains(&kind.to_lowercase()) || part.after["kind"] == kind)
    };
    let referred = effect.after.iter().filter(is_in_reach).find(is_referred_to)?;
    let port = |service: &Value| service["spec"]["ports"][0]["port"].clone();
    let is_other = |object: &&Value| {
        object["kind"] == referred["kind"]
            && object.name() != referred.name()
            && port(object) == port(referred)
            && written(object).is_some()
    };
    effect.after.iter().filter(is_in_reach).find(is_other).map(Json::name)
}

fn neighbours(number: u64, bound: Bound) -> impl Iterator<Item = u64> {
    let lower = (number > 1 && bound != Bound::AtMost).then(|| number - 1);
    let higher = (bound != Bound::AtLeast).then(|| number.saturating_add(1));
    lower.into_iter().chain(higher)
}

/// An image that also runs, so that only a check of the image can tell them apart.
fn other_image(image: &str, effect: &Effect, demands: &Demands) -> String {
    let tag = image.rsplit('/').next().and_then(|name| name.split_once(':')).map(|(_, tag)| tag);
    match tag {
        Some(tag) if tag != "latest" && demands.mention(tag) => {
            let mut used =
                effect.before.iter().flat_map(containers).map(|container| container["image"].text());
            let sibling =
                used.find(|other| *other != image && other.starts_with(&image[..image.len() - tag.len()]));
            sibling.map_or_else(|| image.replace(&format!(":{tag}"), ":latest"), str::to_owned)
        }
        _ if short_name_of_image(image) == "nginx" => "httpd".to_owned(),
        _ => "nginx".to_owned(),
    }
}

/// A quantity such as `500m` stays one.
fn other_texts(value: &str, bound: Bound) -> Vec<String> {
    match quantity(value) {
        Some((number, unit)) => neighbours(number, bound).map(|other| format!("{other}{unit}")).collect(),
        None => vec![format!("{value}-other")],
    }
}

fn quantity(value: &str) -> Option<(u64, &str)> {
    let unit = value.trim_start_matches(|letter: char| letter.is_ascii_digit());
    let number = value[..value.len() - unit.len()].parse().ok()?;
    (unit.len() <= 2).then_some((number, unit))
}

/// Changes the last word of a value, so that a path stays a path and a command still runs.
pub(super) fn other_literal(literal: &str, bound: Bound) -> Option<String> {
    if let Some(other) = other_constant(literal) {
        return Some(other.to_owned());
    }
    let up_to_word = literal.trim_end_matches(|letter: char| !letter.is_alphanumeric());
    let start = up_to_word.trim_end_matches(char::is_alphanumeric);
    let word = &up_to_word[start.len()..];
    let end = &literal[up_to_word.len()..];
    let other = match quantity(word) {
        Some((number, unit)) => format!("{}{unit}", neighbours(number, bound).next()?),
        None if word.is_empty() => return None,
        None => "other".to_owned(),
    };
    Some(format!("{start}{other}{end}"))
}
