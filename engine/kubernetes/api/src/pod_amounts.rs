//! Requests and limits in the JSON of a pod spec.

use serde_json::Value;

use crate::Quantity;
use crate::json::{list, text};
use crate::pod_resources::{self, Requirements, ResourceList};

/// Reads a list of amounts. Those that do not parse are left out; validation reports them.
pub fn parse(value: Option<&Value>) -> ResourceList {
    let fields = value.and_then(Value::as_object).into_iter().flatten();
    fields.filter_map(|(name, amount)| Some((name.clone(), Quantity::from_value(amount).ok()?))).collect()
}

/// Returns the `requests` or `limits` of a container.
pub fn of_container(container: &Value, field: &str) -> ResourceList {
    parse(container.get("resources").and_then(|resources| resources.get(field)))
}

/// Returns the `requests` or `limits` of a whole pod, without its overhead. Those of the pod replace the sums.
pub fn of_pod(spec: &Value, field: &str) -> ResourceList {
    let containers = list(spec, "containers").iter().map(|container| of_container(container, field));
    let is_sidecar = |container: &Value| text(container, "restartPolicy") == "Always";
    let init_containers = list(spec, "initContainers").iter();
    let mut amounts = pod_resources::of_pod(
        containers,
        init_containers.map(|container| (of_container(container, field), is_sidecar(container))),
    );
    amounts.extend(of_container(spec, field));
    amounts
}

pub fn qos_class(spec: &Value) -> &'static str {
    let containers = list(spec, "containers").iter().chain(list(spec, "initContainers"));
    let has_own = ["requests", "limits"].iter().any(|field| !of_container(spec, field).is_empty());
    let containers: Vec<&Value> = if has_own { vec![spec] } else { containers.collect() };
    pod_resources::qos_class(containers.into_iter().map(|container| {
        let of = |field: &str| {
            let amounts = of_container(container, field);
            ["cpu", "memory"].map(|name| amounts.get(name).copied())
        };
        Requirements { requests: of("requests"), limits: of("limits") }
    }))
}
