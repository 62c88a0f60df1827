//! Defaults, validation and columns that workloads share: selector, pod template, replicas.

use jiff::Timestamp;
use labkit_api::selector::LabelSelector;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use super::field::{self, FormattedValue, format_go_map};
use crate::json::{items_of, list, string_map, texts};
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

/// Validates replicas, selector and template. `noun` is the kind's name in error messages.
pub(crate) fn validate(object: &Object, noun: &str) -> Vec<StatusCause> {
    let mut errors = validate_replicas(object);
    errors.extend(validate_selector(object, Some(noun)));
    let template = object.at(&["spec", "template"]).unwrap_or(&Value::Null);
    let kind = if noun == "daemonset" { "DaemonSet" } else { "ReplicaSet" };
    errors.extend(pod_spec::validate::validate_template(template, "spec.template", kind));
    errors
}

/// Validates `replicas` and `minReadySeconds`.
pub(crate) fn validate_replicas(object: &Object) -> Vec<StatusCause> {
    let non_negative =
        |name| field::validate_nonnegative_field(&format!("spec.{name}"), object.i64_at(&["spec", name]));
    ["replicas", "minReadySeconds"].into_iter().filter_map(non_negative).collect()
}

/// Validates the selector and checks that it matches the template's labels. `noun` is the kind's name in error
/// messages; with `None`, the selector may be empty.
pub(crate) fn validate_selector(object: &Object, noun: Option<&str>) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    let selector = object.at(&["spec", "selector"]).unwrap_or(&Value::Null);
    let is_empty = |field| {
        selector.get(field).is_none_or(|part| {
            part.as_object()
                .map_or_else(|| part.as_array().is_none_or(Vec::is_empty), serde_json::Map::is_empty)
        })
    };
    if selector.is_null() {
        errors.push(field::required("spec.selector", ""));
    } else if let Some(noun) = noun.filter(|_| is_empty("matchLabels") && is_empty("matchExpressions")) {
        let shown = FormattedValue::literal(format_label_selector(selector));
        errors.push(field::invalid("spec.selector", shown, &format!("empty selector is invalid for {noun}")));
    }
    let template = object.at(&["spec", "template"]).unwrap_or(&Value::Null);
    let labels = string_map(template.get("metadata").and_then(|metadata| metadata.get("labels")));
    let misfit = || {
        let shown =
            if labels.is_empty() { "map[string]string(nil)".to_owned() } else { format_go_map(&labels) };
        let detail = "`selector` does not match template `labels`";
        field::invalid("spec.template.metadata.labels", FormattedValue::literal(shown), detail)
    };
    match LabelSelector::from_value(selector) {
        // A missing selector matches nothing.
        _ if selector.is_null() => errors.push(misfit()),
        Err(error) => errors.push(field::invalid(
            "spec.selector",
            FormattedValue::literal(format_label_selector(selector)),
            &error,
        )),
        Ok(selector) if !errors.iter().any(|error| error.field == "spec.selector") => {
            if !selector.matches(&labels) {
                errors.push(misfit());
            }
        }
        Ok(_) => {}
    }
    errors
}

/// The selector is immutable.
pub(crate) fn validate_selector_update(object: &Object, old: &Object) -> Vec<StatusCause> {
    let selector = object.at(&["spec", "selector"]).unwrap_or(&Value::Null);
    if Some(selector) == old.at(&["spec", "selector"]) {
        return Vec::new();
    }
    vec![field::invalid(
        "spec.selector",
        FormattedValue::literal(format_label_selector(selector)),
        "field is immutable",
    )]
}

/// Formats a `v1.LabelSelector` like Go's `%#v`.
pub(crate) fn format_label_selector(selector: &Value) -> String {
    let labels = match selector.get("matchLabels") {
        None => "map[string]string(nil)".to_owned(),
        labels => format_go_map(&string_map(labels)),
    };
    let requirement = |requirement: &Value| {
        let text = |name| requirement.get(name).and_then(Value::as_str).unwrap_or_default();
        let values = texts(requirement, "values").map(field::quoted);
        let values: Vec<String> = values.collect();
        let values = if values.is_empty() {
            "[]string(nil)".to_owned()
        } else {
            format!("[]string{{{}}}", values.join(", "))
        };
        format!(
            "v1.LabelSelectorRequirement{{Key:{:?}, Operator:{:?}, Values:{values}}}",
            text("key"),
            text("operator")
        )
    };
    let expressions: Vec<String> = list(selector, "matchExpressions").iter().map(requirement).collect();
    let expressions = match expressions.as_slice() {
        [] => "(nil)".to_owned(),
        some => format!("{{{}}}", some.join(", ")),
    };
    format!(
        "v1.LabelSelector{{MatchLabels:{labels}, MatchExpressions:[]v1.LabelSelectorRequirement{expressions}}}"
    )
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
