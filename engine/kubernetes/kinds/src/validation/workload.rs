//! Defaults, validation and columns that workloads share: selector, pod template, replicas.

use jiff::Timestamp;
use k8s_openapi::api::core::v1;
use k8s_openapi::apimachinery::pkg::apis::meta::v1 as meta;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use labkit_api::Object;
use labkit_api::json::items_of;
use labkit_api::selector::LabelSelector;
use labkit_api::validation::is_valid_percent;
use serde_json::{Value, json};

use super::cursor::{Field, at};
use super::selectors::label_selector;
use crate::{pod_spec, table};

/// Sets defaults in the pod template at `path`. Missing parents are created, as Go's struct fields always exist.
pub(crate) fn set_template_defaults(object: &mut Object, path: &[&str]) {
    let mut place = object.rest.entry(path[0].to_owned()).or_insert_with(|| json!({}));
    for name in path[1..].iter().chain(&["spec"]) {
        let Some(fields) = place.as_object_mut() else { return };
        place = fields.entry(*name).or_insert_with(|| json!({}));
    }
    if let Some(spec) = place.as_object_mut() {
        pod_spec::defaults::set_defaults(spec);
    }
}

/// Validates the selector of a Deployment, a ReplicaSet or a StatefulSet. `noun` is the kind's name in messages.
pub(crate) fn selector(selector: Field<meta::LabelSelector>, noun: &str) {
    selector.required_if(!selector.is_set(), "");
    label_selector(selector);
    selector.invalid_if(
        selector.is_set() && selector.is_empty(),
        &format!("empty selector is invalid for {noun}"),
    );
}

/// Checks that the selector matches the template. Returns false if the selector is invalid.
pub(crate) fn selects(selector: Field<meta::LabelSelector>, template: Field<v1::PodTemplateSpec>) -> bool {
    let parsed = if selector.is_set() {
        LabelSelector::from_value(selector.value)
    } else {
        Ok(LabelSelector::nothing())
    };
    let Ok(parsed) = parsed else { return false };
    let labels = at!(template.metadata.labels);
    labels.invalid_if(!parsed.matches(&labels.to_map()), "`selector` does not match template `labels`");
    true
}

/// Validates the selector and the template of a Deployment or a ReplicaSet.
pub(crate) fn replica_set(selector: Field<meta::LabelSelector>, template: Field<v1::PodTemplateSpec>) {
    self::selector(selector, "deployment");
    if selects(selector, template) {
        pod_spec::validate::template(template);
        runs_forever(template, "ReplicaSet");
    } else {
        selector.invalid("invalid label selector");
    }
}

/// The pods of a workload must restart, and have no deadline.
pub(crate) fn runs_forever(template: Field<v1::PodTemplateSpec>, kind: &str) {
    at!(template.spec.restart_policy).or_zero().one_of(&["Always"]);
    at!(template.spec.active_deadline_seconds)
        .if_set(|deadline| deadline.forbidden(&format!("activeDeadlineSeconds in {kind} is not Supported")));
}

/// Validates a number of pods or a percentage, and returns it. An invalid one counts as 0.
pub(crate) fn count_or_percent(amount: Field<IntOrString>) -> i64 {
    let Some(text) = amount.value.as_str() else {
        amount.cast::<i32>().nonnegative();
        return amount.value.as_i64().unwrap_or_default();
    };
    amount.check_as(text, is_valid_percent);
    text.strip_suffix('%').unwrap_or(text).parse().unwrap_or_default()
}

pub(crate) fn at_most_all(amount: Field<IntOrString>) {
    let percent = amount.value.as_str().and_then(|text| text.strip_suffix('%')?.parse::<u64>().ok());
    amount.invalid_if(percent.is_some_and(|percent| percent > 100), "must not be greater than 100%");
}

/// Appends the cells AGE, CONTAINERS, IMAGES and SELECTOR to a workload's own cells. Its spec is at `path`.
pub(crate) fn cells<const N: usize>(
    own: [Value; N],
    object: &Object,
    path: &[&str],
    now: Timestamp,
) -> Vec<Value> {
    own.into_iter().chain([table::age(object, now)]).chain(wide_cells(object, path)).collect()
}

/// The cells CONTAINERS, IMAGES and SELECTOR of wide tables.
pub(crate) fn wide_cells(object: &Object, path: &[&str]) -> [Value; 3] {
    let below = |tail: &[&str]| object.at(&[path, tail].concat());
    let containers = items_of(below(&["template", "spec", "containers"]));
    let join = |field: &str| {
        let parts: Vec<&str> =
            containers.iter().filter_map(|container| container.get(field)?.as_str()).collect();
        json!(parts.join(","))
    };
    let selector = below(&["selector"]).map(LabelSelector::from_value);
    let selector = match selector {
        Some(Ok(selector)) => selector.to_string(),
        _ => String::new(),
    };
    [join("name"), join("image"), table::or_none(&selector)]
}
