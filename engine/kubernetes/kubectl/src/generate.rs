//! Shared parts of the commands that build objects from flags, such as `create deployment` and `expose`.
//!
//! These commands write objects with null or empty values for the flags that are not set. [`typed`] removes them.

use labkit_api::Quantity;
use labkit_api::json::Json;
use labkit_api::patch::{LAST_APPLIED, merge_patch, strategic_merge_patch};
use labkit_api::selector::{LabelSelector, Operator};
use serde_json::{Value, json};

use crate::command::Flag;
use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::json::kind_of;
use crate::manifest::parse_json;
use crate::output::go_json;

pub(crate) const SAVE_CONFIG: Flag =
    Flag::bool("save-config", "Store the configuration in an annotation, for later use of apply.");

pub(crate) const OVERRIDES: &[Flag] = &[
    Flag::string("overrides", "A JSON patch for the generated object."),
    Flag::string("override-type", "The type of that patch: merge, strategic or json.").default("merge"),
];

pub(crate) const SUBJECTS: &[Flag] = &[
    Flag::array("user", "A user to bind. Can be repeated."),
    Flag::array("group", "A group to bind. Can be repeated."),
    Flag::array("serviceaccount", "A service account to bind, as NAMESPACE:NAME. Can be repeated."),
];

/// Returns the object as Go encodes its type, for example with `resources: {}` in each container.
pub(crate) fn typed(object: &Value) -> Result<Value> {
    Ok(labkit_api::typed(object).map_err(String::from)?)
}

/// Applies `--overrides` to a typed object.
pub(crate) fn with_overrides(kubectl: &Kubectl, mut object: Value) -> Result<Value> {
    let text = kubectl.flags.string("overrides");
    if text.is_empty() {
        return Ok(object);
    }
    let kind = kind_of(&object);
    match kubectl.flags.string("override-type") {
        "merge" | "" => merge_patch(&mut object, &parse_json(text).map_err(|_| "Invalid JSON Patch")?),
        "strategic" => {
            let patch = parse_json(text).map_err(|_| "invalid JSON document")?;
            strategic_merge_patch(&kind, &mut object, &patch).map_err(|status| status.message)?;
        }
        "json" => {
            let patch: json_patch::Patch =
                serde_json::from_value(parse_json(text)?).map_err(|cause| cause.to_string())?;
            json_patch::patch(&mut object, &patch).map_err(|cause| cause.to_string())?;
        }
        other => return Err(error!("invalid override type: {other}")),
    }
    if kind_of(&object) != kind {
        return Err(error!(
            "--overrides must keep the apiVersion {} and the kind {}",
            kind.api_version(),
            kind.kind
        ));
    }
    typed(&object)
}

/// Applies `--save-config` to a typed object.
pub(crate) fn with_saved_config(kubectl: &Kubectl, mut object: Value) -> Result<Value> {
    if !kubectl.flags.bool("save-config") {
        return Ok(object);
    }
    object["metadata"]["annotations"][LAST_APPLIED] = json!(go_json(&object) + "\n");
    typed(&object)
}

/// Converts `8080` to a number, and keeps `http` or `50%` as a string.
pub(crate) fn int_or_string(text: &str) -> Value {
    text.parse::<i32>().map_or_else(|_| json!(text), Value::from)
}

/// Parses an integer, and fails with the message of Go's `function`: `Atoi` or `ParseUint`.
pub(crate) fn parse_number<T: std::str::FromStr>(function: &str, text: &str) -> Result<T> {
    let is_number = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    let cause = if is_number { "value out of range" } else { "invalid syntax" };
    text.parse().map_err(|_| error!("strconv.{function}: parsing {text:?}: {cause}"))
}

/// Splits `KEY=VALUE` if it has exactly one equals sign.
fn split_pair(text: &str) -> Option<(&str, &str)> {
    text.split_once('=').filter(|(_, value)| !value.contains('='))
}

/// Parses `app=web,tier=front`. The result is null for an empty text.
pub(crate) fn parse_labels(text: &str) -> Result<Value> {
    let mut labels = Value::Null;
    for pair in text.split(',').filter(|_| !text.is_empty()) {
        match split_pair(pair) {
            None => return Err(error!("unexpected label spec: {pair}")),
            Some(("", _)) => return Err(error!("unexpected empty label key")),
            Some((key, value)) => labels[key] = json!(value),
        }
    }
    Ok(labels)
}

/// Parses `cpu=1,memory=1Gi`. The result is null for an empty text.
pub(crate) fn parse_quantities(text: &str) -> Result<Value> {
    let mut quantities = Value::Null;
    for pair in text.split(',').filter(|_| !text.is_empty()) {
        let Some((name, amount)) = split_pair(pair) else {
            return Err(error!("Invalid argument syntax {pair}, expected <resource>=<value>"));
        };
        quantities[name] = json!(Quantity::parse(amount)?.to_string());
    }
    Ok(quantities)
}

/// Converts `app=web,tier in (a,b)` to an object with `matchLabels` and `matchExpressions`.
pub(crate) fn parse_selector(text: &str) -> Result<Value> {
    let selector = LabelSelector::parse(text)
        .map_err(|cause| error!("couldn't parse the selector string \"{text}\": {cause}"))?;
    let (mut labels, mut expressions) = (json!({}), Vec::new());
    for requirement in selector.requirements() {
        let operator = match requirement.operator {
            Operator::Equals | Operator::DoubleEquals => {
                labels[&requirement.key] = json!(requirement.values.first());
                continue;
            }
            Operator::In => "In",
            Operator::NotIn => "NotIn",
            Operator::Exists => "Exists",
            Operator::DoesNotExist => "DoesNotExist",
            Operator::NotEquals => return Err(r#""!=" is not a valid label selector operator"#.into()),
            Operator::GreaterThan => return Err(r#""gt" isn't supported in label selectors"#.into()),
            Operator::LessThan => return Err(r#""lt" isn't supported in label selectors"#.into()),
        };
        expressions.push(json!({"key": requirement.key, "operator": operator, "values": requirement.values}));
    }
    Ok(json!({"matchLabels": labels, "matchExpressions": expressions}))
}

/// Formats the `matchExpressions` of a selector like Go, with a label before each field.
pub(crate) fn expressions_text(selector: &Value, [key, operator, values]: [&str; 3]) -> String {
    let format = |expression: &Value| {
        let list: Vec<&str> = expression["values"].items().iter().map(Json::text).collect();
        let (name, relation) = (expression["key"].text(), expression["operator"].text());
        format!("{{{key}{name} {operator}{relation} {values}[{}]}}", list.join(" "))
    };
    format!("[{}]", selector["matchExpressions"].items().iter().map(format).collect::<Vec<_>>().join(" "))
}

/// Returns the subjects of a binding for the values of [`SUBJECTS`], which `values` looks up by the name of the flag.
/// A service account without a namespace is in `namespace`, and is an error if that is empty too.
pub(crate) fn subjects(values: impl Fn(&str) -> Vec<String>, namespace: &str) -> Result<Vec<Value>> {
    let mut subjects = Vec::new();
    for (flag, kind) in [("user", "User"), ("group", "Group")] {
        let subject = |name| json!({"kind": kind, "apiGroup": "rbac.authorization.k8s.io", "name": name});
        subjects.extend(values(flag).into_iter().map(subject));
    }
    for account in values("serviceaccount") {
        let (given, name) = account.split_once(':').unwrap_or_default();
        let namespace = if given.is_empty() { namespace } else { given };
        if namespace.is_empty() || name.is_empty() || name.contains(':') {
            return Err(error!("serviceaccount must be <namespace>:<name>"));
        }
        subjects.push(json!({"kind": "ServiceAccount", "name": name, "namespace": namespace}));
    }
    Ok(subjects)
}
