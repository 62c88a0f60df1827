//! Warnings for new pods and pod templates. Counterpart: `pkg/api/pod/warnings.go`, `pkg/api/node/util.go`.

use std::collections::{BTreeMap, BTreeSet};

use labkit_api::validation::is_dns1123_label;
use labkit_api::{Object, Quantity};
use serde_json::Value;

use crate::json::{list, text};

const OLD_LABELS: &[(&str, &str, &str)] = &[
    ("beta.kubernetes.io/arch", "v1.14", "kubernetes.io/arch"),
    ("beta.kubernetes.io/os", "v1.14", "kubernetes.io/os"),
    ("beta.kubernetes.io/instance-type", "v1.17", "node.kubernetes.io/instance-type"),
    ("failure-domain.beta.kubernetes.io/region", "v1.17", "topology.kubernetes.io/region"),
    ("failure-domain.beta.kubernetes.io/zone", "v1.17", "topology.kubernetes.io/zone"),
];

/// Path of the pod spec in most workloads.
pub(crate) const TEMPLATE: &[&str] = &["spec", "template", "spec"];
/// The parameter `used_in` of [`of`] for most workloads.
pub(crate) const POD_NAMES: &str = "Pod names and hostnames";

/// Returns the warning for a deprecated node label.
pub(crate) fn deprecated_label(name: &str) -> Option<String> {
    let (_, since, instead) = OLD_LABELS.iter().find(|(label, ..)| *label == name)?;
    Some(format!("deprecated since {since}; use {instead:?} instead"))
}

/// Returns warnings about the pod spec at `path`, and about a name that is not a DNS label. `used_in` says where the
/// name is used; if it is empty, the name is not checked.
pub(crate) fn of(object: &Object, path: &[&str], used_in: &str) -> Vec<String> {
    let mut warnings = Vec::new();
    if !used_in.is_empty() {
        warnings.extend(of_name(&object.metadata.name, used_in));
    }
    if let Some(spec) = object.at(path) {
        of_spec(spec, &path.join("."), &mut warnings);
    }
    warnings
}

/// Warns about deprecated labels in the `key` of label selector requirements.
pub(crate) fn warnings_about_labels(expressions: &[Value], path: &str, warnings: &mut Vec<String>) {
    for (index, expression) in expressions.iter().enumerate() {
        let why = deprecated_label(text(expression, "key"));
        warnings.extend(why.map(|why| format!("{path}[{index}].key: {why}")));
    }
}

fn of_name(name: &str, used_in: &str) -> Option<String> {
    let complaints = is_dns1123_label(name);
    let why = complaints.join(" ");
    (!complaints.is_empty()).then(|| {
        format!(
            "metadata.name: this is used in {used_in}, which can result in surprising behavior; a DNS label is \
             recommended: [{why}]"
        )
    })
}

fn of_spec(spec: &Value, path: &str, warnings: &mut Vec<String>) {
    let selector = spec.get("nodeSelector").and_then(Value::as_object);
    for (label, ..) in OLD_LABELS {
        if selector.is_some_and(|selector| selector.contains_key(*label)) {
            let why = deprecated_label(label).unwrap_or_default();
            warnings.push(format!("{path}.nodeSelector[{label}]: {why}"));
        }
    }
    for (index, volume) in list(spec, "volumes").iter().enumerate() {
        if volume.get("gitRepo").is_some() {
            warnings.push(format!(
                "{path}.volumes[{index}].gitRepo: deprecated in v1.11, and disabled by default in v1.33+"
            ));
        }
    }
    if spec.get("terminationGracePeriodSeconds").and_then(Value::as_i64).is_some_and(|seconds| seconds < 0) {
        warnings.push(format!(
            "{path}.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1"
        ));
    }
    let mut port_names = BTreeMap::new();
    for field in ["initContainers", "containers"] {
        for (index, container) in list(spec, field).iter().enumerate() {
            let path = format!("{path}.{field}[{index}]");
            of_container(container, &path, warnings);
            if field == "containers" || text(container, "restartPolicy") == "Always" {
                of_port_names(container, &path, &mut port_names, warnings);
            }
        }
    }
}

/// Warns about duplicate port names: a reference by name finds only the first port.
fn of_port_names<'a>(
    container: &'a Value,
    path: &str,
    known: &mut BTreeMap<&'a str, String>,
    warnings: &mut Vec<String>,
) {
    for (index, port) in list(container, "ports").iter().enumerate() {
        let (name, own) = (text(port, "name"), format!("{path}.ports[{index}]"));
        match known.get(name) {
            _ if name.is_empty() => {}
            None => drop(known.insert(name, own)),
            Some(first) => warnings.push(format!(
                "{own}: duplicate port name {name:?} with {first}, services and probes that select ports by name will use \
                 {first}"
            )),
        }
    }
}

fn of_container(container: &Value, path: &str, warnings: &mut Vec<String>) {
    let ports = list(container, "ports");
    for (index, port) in ports.iter().enumerate() {
        let same = |other: &Value| {
            ["containerPort", "protocol", "hostIP", "hostPort"]
                .iter()
                .all(|field| port.get(field) == other.get(field))
        };
        if let Some(first) = ports[..index].iter().position(same) {
            warnings
                .push(format!("{path}.ports[{index}]: duplicate port definition with {path}.ports[{first}]"));
        }
    }
    let mut known = BTreeSet::new();
    for (index, variable) in list(container, "env").iter().enumerate() {
        let (name, value) = (text(variable, "name"), text(variable, "value"));
        let own = format!("$({name})");
        let builds_on_it = variable.get("valueFrom").is_none() && value != own && value.contains(&own);
        if !known.insert(name) && !builds_on_it {
            warnings.push(format!(
                "{path}.env[{index}]: hides previous definition of {name:?}, which may be dropped when using apply"
            ));
        }
    }
    for field in ["limits", "requests"] {
        for name in ["memory", "ephemeral-storage"] {
            let amount = container.get("resources").and_then(|resources| resources.get(field)?.get(name));
            let Some(Ok(amount)) = amount.map(Quantity::from_value) else { continue };
            if amount.milli() % 1_000 != 0 {
                let amount = amount.to_string();
                warnings.push(format!(
                    "{path}.resources.{field}[{name}]: fractional byte value {amount:?} is invalid, must be an integer"
                ));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn valid_but_questionable_fields_cause_warnings() {
        let container = json!({
            "name": "c", "image": "i",
            "env": [{"name": "A", "value": "1"}, {"name": "A", "value": "$(A)2"}, {"name": "A", "value": "3"}],
            "ports": [{"containerPort": 80, "protocol": "TCP"}, {"containerPort": 80, "protocol": "UDP"},
                {"containerPort": 80, "protocol": "TCP"}],
            "resources": {"limits": {"memory": "100m"}},
        });
        let spec = json!({"containers": [container], "nodeSelector": {"beta.kubernetes.io/os": "linux"}});
        let pod = Object::from_value(json!({"metadata": {"name": "a.b"}, "spec": spec})).unwrap();
        assert_eq!(
            of(&pod, &["spec"], "the Pod's hostname"),
            [
                "metadata.name: this is used in the Pod's hostname, which can result in surprising behavior; a DNS label is \
                 recommended: [must not contain dots]",
                "spec.nodeSelector[beta.kubernetes.io/os]: deprecated since v1.14; use \"kubernetes.io/os\" instead",
                "spec.containers[0].ports[2]: duplicate port definition with spec.containers[0].ports[0]",
                "spec.containers[0].env[2]: hides previous definition of \"A\", which may be dropped when using apply",
                "spec.containers[0].resources.limits[memory]: fractional byte value \"100m\" is invalid, must be an integer",
            ]
        );
        let deployment = json!({"metadata": {"name": "a"}, "spec": {"template": {"spec": {"terminationGracePeriodSeconds": -1}}}});
        let deployment = Object::from_value(deployment).unwrap();
        assert_eq!(
            of(&deployment, TEMPLATE, POD_NAMES),
            [
                "spec.template.spec.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1"
            ]
        );
    }
}
