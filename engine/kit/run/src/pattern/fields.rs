//! What Kubernetes' fields mean for a comparison. A path is like `spec.containers[name=web].image`.

use labkit_api::Quantity;
use labkit_api::cron_schedule::CronSchedule;
use labkit_api::json::Json;
use labkit_cluster::node::ImageName;
use serde_json::{Map, Value, json};

/// Fields whose value is a quantity, or a map from resources to quantities. Elsewhere, `1.20` is not the same as `1.2`.
const QUANTITY_FIELDS: [&str; 18] = [
    "allocatable",
    "allocatedResources",
    "averageValue",
    "capacity",
    "default",
    "defaultRequest",
    "divisor",
    "hard",
    "limits",
    "max",
    "maxLimitRequestRatio",
    "min",
    "overhead",
    "podFixed",
    "requests",
    "sizeLimit",
    "usage",
    "used",
];

/// Maps of text, whose keys are chosen by the user.
const TEXT_FIELDS: [&str; 6] = ["annotations", "data", "labels", "matchLabels", "nodeSelector", "selector"];

/// Booleans that the API omits if they are false. Others, such as `allowPrivilegeEscalation`, default to true.
const OFF_BY_DEFAULT: [&str; 9] = [
    "hostIPC",
    "hostNetwork",
    "hostPID",
    "optional",
    "paused",
    "privileged",
    "readOnly",
    "suspend",
    "unschedulable",
];

/// Whether a value means the same as leaving the field out.
pub(super) fn means_absent(path: &str, value: &Value) -> bool {
    let (parent, name) = last_names(path);
    match value {
        Value::Null => true,
        Value::Array(items) => items.is_empty(),
        Value::String(text) if name == "operator" && parent.starts_with("tolerations[") => {
            text.is_empty() || text == "Equal"
        }
        // An empty class turns the default class off, and a label can have an empty value.
        Value::String(text) => {
            text.is_empty()
                && name != "storageClassName"
                && !path.split('.').any(|part| TEXT_FIELDS.contains(&part))
        }
        Value::Bool(is_on) => !is_on && OFF_BY_DEFAULT.contains(&name),
        Value::Number(_) => *value == 0 && parent == "status",
        Value::Object(fields) => {
            let is_plain_map = TEXT_FIELDS.contains(&name) || QUANTITY_FIELDS.contains(&name);
            fields.is_empty()
                && name != "selector"
                && (is_plain_map || matches!(name, "resources" | "securityContext"))
        }
    }
}

/// Whether a mapping only groups fields. The mere presence of others, such as `emptyDir` or a probe, has a meaning.
pub(super) fn only_groups_fields(path: &str) -> bool {
    matches!(field_name(path), "metadata" | "spec" | "status" | "affinity")
        || means_absent(path, &Value::Object(Map::new()))
}

/// Whether an empty mapping stands for everything here, so that any content would narrow it.
pub(super) fn empty_selects_all(path: &str) -> bool {
    let (parent, name) = last_names(path);
    matches!(name, "podSelector" | "namespaceSelector" | "objectSelector")
        || (parent == "spec" && (name.starts_with("ingress[") || name.starts_with("egress[")))
}

/// Returns a selector in which each requirement of one value is both a label and an expression. `None` for other mappings.
pub(super) fn respelled_selector(selector: &Map<String, Value>) -> Option<Map<String, Value>> {
    if selector.is_empty() || selector.keys().any(|name| name != "matchLabels" && name != "matchExpressions")
    {
        return None;
    }
    let mut labels = selector.get("matchLabels").and_then(Value::as_object).cloned().unwrap_or_default();
    let mut expressions = selector.get("matchExpressions").map_or(&[][..], Json::items).to_vec();
    let of_labels: Vec<Value> =
        labels.iter().map(|(key, value)| json!({"key": key, "operator": "In", "values": [value]})).collect();
    for expression in expressions.iter().filter(|expression| expression["operator"] == "In") {
        if let [value] = expression["values"].items() {
            labels.insert(expression["key"].text().to_owned(), value.clone());
        }
    }
    expressions.extend(of_labels);
    Some(Map::from_iter([
        ("matchLabels".to_owned(), labels.into()),
        ("matchExpressions".to_owned(), expressions.into()),
    ]))
}

/// Whether the position of an item in its list matters. Long flags can be in any order.
pub(super) fn has_place(list: &str, item: &Value) -> bool {
    matches!(field_name(list), "args" | "command" | "initContainers" | "nameservers" | "searches")
        && !item.as_str().is_some_and(|word| word.starts_with("--"))
}

/// Whether each item of a list is of one of several types, as a volume is a `secret` or a `hostPath`.
pub(super) fn has_variants(list: &str) -> bool {
    matches!(field_name(list), "envFrom" | "volumes")
}

pub(super) fn scalars_equal(path: &str, expected: &Value, actual: &Value) -> bool {
    let image = |value: &Value| ImageName::parse(value.as_str()?).ok();
    let amount = |value: &Value| Quantity::from_value(value).ok();
    expected == actual
        || (expected.is_number() && expected.as_f64() == actual.as_f64())
        || (is_quantity(path) && amount(expected).is_some() && amount(expected) == amount(actual))
        || (path.ends_with("].image") && image(expected).is_some() && image(expected) == image(actual))
        || (path == "spec.schedule" && is_same_schedule(expected.text(), actual.text()))
}

/// A star differs from the whole range only in the fields for days.
fn is_same_schedule(one: &str, other: &str) -> bool {
    let without_stars = |schedule: &str| {
        let fields = schedule.split_whitespace().zip(["0-59", "0-23", "*", "1-12", "*"]);
        let fields: Vec<String> = fields.map(|(field, range)| field.replace('*', range)).collect();
        CronSchedule::parse(&fields.join(" "))
    };
    CronSchedule::parse(one).is_ok_and(|parsed| {
        CronSchedule::parse(other) == Ok(parsed) || without_stars(one) == without_stars(other)
    })
}

/// The keys of a map of quantities can contain dots, as `requests.cpu` does.
fn is_quantity(path: &str) -> bool {
    let mut parts = path.split('.').take_while(|part| !TEXT_FIELDS.contains(part));
    // `target.value` and `current.value` are those of a HorizontalPodAutoscaler's metric.
    parts.any(|part| QUANTITY_FIELDS.contains(&part))
        || matches!(last_names(path), ("target" | "current", "value"))
}

/// Returns the names of a field's parent and of the field.
fn last_names(path: &str) -> (&str, &str) {
    let mut names = path.rsplit('.');
    let name = names.next().unwrap_or_default();
    (names.next().unwrap_or_default(), name)
}

fn field_name(path: &str) -> &str {
    path.rsplit_once('.').map_or(path, |(_, name)| name)
}
