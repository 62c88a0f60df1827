//! Values of a pod's own fields and resources, for environment variables and files. Pure. Counterpart: `fieldpath`,
//! `pkg/api/v1/resource`.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use k8s_openapi::api::core::v1::{Container, ObjectFieldSelector, Pod, ResourceFieldSelector};
use k8s_openapi::apimachinery::pkg::api::resource::Quantity as ApiQuantity;
use labkit_api::Quantity;

/// The data that the downward API can expose.
#[derive(Debug, Clone, Copy)]
pub(super) struct PodFacts<'a> {
    pub pod: &'a Pod,
    pub pod_ip: Option<Ipv4Addr>,
    pub host_ip: Ipv4Addr,
    /// The node's allocatable resources: the limits of containers that declare none.
    pub allocatable: &'a BTreeMap<String, ApiQuantity>,
}

/// Returns the value of a field such as `metadata.name` or `metadata.labels['app']`.
pub(super) fn field(facts: &PodFacts, selector: &ObjectFieldSelector) -> Result<String, String> {
    let path = selector.field_path.as_str();
    let (metadata, spec) = (&facts.pod.metadata, facts.pod.spec.as_ref());
    if let Some((list, key)) = path.strip_suffix("']").and_then(|path| path.split_once("['")) {
        let all = match list {
            "metadata.labels" => &metadata.labels,
            "metadata.annotations" => &metadata.annotations,
            _ => return Err(unsupported(path)),
        };
        return Ok(all.as_ref().and_then(|all| all.get(key)).cloned().unwrap_or_default());
    }
    let pod_ip = || facts.pod_ip.map(|address| address.to_string());
    let value = match path {
        "metadata.name" => metadata.name.clone(),
        "metadata.namespace" => metadata.namespace.clone(),
        "metadata.uid" => metadata.uid.clone(),
        "metadata.labels" => metadata.labels.as_ref().map(lines),
        "metadata.annotations" => metadata.annotations.as_ref().map(lines),
        "spec.nodeName" => spec.and_then(|spec| spec.node_name.clone()),
        "spec.serviceAccountName" => spec.and_then(|spec| spec.service_account_name.clone()),
        "status.hostIP" | "status.hostIPs" => Some(facts.host_ip.to_string()),
        "status.podIP" | "status.podIPs" => pod_ip(),
        _ => return Err(unsupported(path)),
    };
    Ok(value.unwrap_or_default())
}

fn unsupported(path: &str) -> String {
    format!("unsupported fieldPath: {path}")
}

/// Formats labels or annotations as lines: `app="web"`.
fn lines(all: &BTreeMap<String, String>) -> String {
    all.iter().map(|(key, value)| format!("{key}={value:?}")).collect::<Vec<_>>().join("\n")
}

/// Returns a container's request or limit, such as `limits.cpu`, in units of the divisor and rounded up.
pub(super) fn resource(
    facts: &PodFacts,
    own: Option<&Container>,
    selector: &ResourceFieldSelector,
) -> Result<String, String> {
    let named = selector.container_name.as_deref().filter(|name| !name.is_empty());
    let spec = facts.pod.spec.as_ref();
    let container = match named {
        None => own,
        Some(name) => spec.and_then(|spec| {
            let all = spec.init_containers.iter().flatten().chain(&spec.containers);
            all.into_iter().find(|container| container.name == name)
        }),
    };
    let container = container.ok_or_else(|| format!("container {} not found", named.unwrap_or_default()))?;
    let (list, name) = selector.resource.split_once('.').unwrap_or((selector.resource.as_str(), ""));
    let resources = container.resources.as_ref();
    let parse = |amount: &ApiQuantity| Quantity::parse(&amount.0).ok().filter(|amount| !amount.is_zero());
    let declared = |of: Option<&BTreeMap<String, ApiQuantity>>| of?.get(name).and_then(parse);
    let amount = match list {
        "limits" => declared(resources.and_then(|own| own.limits.as_ref()))
            .or_else(|| facts.allocatable.get(name).and_then(parse)),
        "requests" => declared(resources.and_then(|own| own.requests.as_ref())),
        _ => return Err(format!("unsupported container resource : {}", selector.resource)),
    };
    let (amount, one) = (amount.unwrap_or_default(), Quantity::new(1));
    let divisor = selector.divisor.as_ref().and_then(parse).unwrap_or(one);
    let in_units = |amount: Quantity| if name == "cpu" { amount.milli() } else { amount.value() };
    let divisor = in_units(divisor).max(1);
    Ok(((in_units(amount) + divisor - 1) / divisor).to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn pod() -> Pod {
        serde_json::from_value(json!({
            "metadata": {"name": "web", "namespace": "shop", "labels": {"b": "2", "a": "say \"hi\""}},
            "spec": {"nodeName": "worker1", "containers": [
                {"name": "c", "resources": {"limits": {"cpu": "1500m"}, "requests": {"memory": "100Mi"}}},
            ]},
        }))
        .unwrap()
    }

    fn with_facts<T>(read: impl FnOnce(&PodFacts) -> T) -> T {
        let allocatable = BTreeMap::from([("memory".to_owned(), ApiQuantity("2Gi".to_owned()))]);
        let (pod_ip, host_ip) = (Some(Ipv4Addr::new(10, 244, 1, 2)), Ipv4Addr::new(10, 0, 0, 11));
        read(&PodFacts { pod: &pod(), pod_ip, host_ip, allocatable: &allocatable })
    }

    #[track_caller]
    fn check_field(path: &str, expected: Result<&str, &str>) {
        let selector = ObjectFieldSelector { field_path: path.to_owned(), ..ObjectFieldSelector::default() };
        let found = with_facts(|facts| field(facts, &selector));
        assert_eq!(found.as_deref().map_err(String::as_str), expected);
    }

    #[track_caller]
    fn check_resource(name: &str, divisor: &str, expected: &str) {
        let selector = ResourceFieldSelector {
            container_name: Some("c".to_owned()),
            divisor: Some(ApiQuantity(divisor.to_owned())),
            resource: name.to_owned(),
        };
        assert_eq!(with_facts(|facts| resource(facts, None, &selector)).as_deref(), Ok(expected));
    }

    #[test]
    fn fields_of_the_pod_are_read() {
        check_field("metadata.name", Ok("web"));
        check_field("metadata.labels['b']", Ok("2"));
        check_field("metadata.annotations['none']", Ok(""));
        check_field("metadata.labels", Ok("a=\"say \\\"hi\\\"\"\nb=\"2\""));
        check_field("status.podIP", Ok("10.244.1.2"));
        check_field("status.hostIP", Ok("10.0.0.11"));
        check_field("spec.containers", Err("unsupported fieldPath: spec.containers"));
    }

    #[test]
    fn resources_are_rounded_up_to_the_divisor() {
        check_resource("limits.cpu", "0", "2");
        check_resource("limits.cpu", "1m", "1500");
        check_resource("requests.memory", "1Mi", "100");
        check_resource("limits.memory", "1Gi", "2");
        check_resource("requests.cpu", "1", "0");
    }
}
