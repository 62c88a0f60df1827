//! Reads the usage of pods from the resource metrics API, which the metrics server provides. Counterpart:
//! `podautoscaler/metrics/client.go`.

use std::collections::BTreeMap;

use jiff::Timestamp;
use labkit_api::duration::parse_duration;
use labkit_api::{GroupVersionKind, Object, Quantity, Resource, Scope};
use labkit_client::{Client, Error, ListParams};
use serde_json::Value;

use super::replicas::{Goal, Usage};

/// Returns the usage by pod. Pods without a measurement are omitted.
pub(super) async fn read(
    client: &Client,
    namespace: &str,
    selector: &str,
    goal: &Goal,
) -> Result<BTreeMap<String, Usage>, String> {
    let gvk = GroupVersionKind::new("metrics.k8s.io", "v1beta1", "PodMetrics");
    let pods = Resource { gvk, plural: "pods".to_owned(), scope: Scope::Namespaced };
    let params = ListParams {
        namespace: namespace.to_owned(),
        label_selector: selector.to_owned(),
        ..ListParams::default()
    };
    let found = client
        .list(&pods, &params)
        .await
        .map_err(|error| format!("unable to fetch metrics from resource metrics API: {}", failure(&error)))?;
    if found.items.is_empty() {
        return Err("no metrics returned from resource metrics API".to_owned());
    }
    let usages = found.items.iter().filter_map(|pod| Some((pod.metadata.name.clone(), usage(pod, goal)?)));
    Ok(usages.collect())
}

/// Formats an error like client-go, which uses its own messages for the status codes 404 and 503.
fn failure(error: &Error) -> String {
    let request = "(get pods.metrics.k8s.io)";
    match error.status().map(|status| status.code) {
        Some(404) => format!("the server could not find the requested resource {request}"),
        Some(503) => format!("the server is currently unable to handle the request {request}"),
        _ => error.to_string(),
    }
}

fn usage(pod: &Object, goal: &Goal) -> Option<Usage> {
    let containers = pod.at(&["containers"])?.as_array()?;
    let is_wanted =
        |container: &&Value| goal.container.as_ref().is_none_or(|name| container["name"] == name.as_str());
    let amounts = containers.iter().filter(is_wanted).map(|container| {
        let amount = container["usage"].get(&goal.resource)?;
        i64::try_from(Quantity::from_value(amount).ok()?.milli()).ok()
    });
    let amounts: Vec<i64> = amounts.collect::<Option<_>>()?;
    if amounts.is_empty() {
        return None;
    }
    let at: Timestamp = pod.str_at(&["timestamp"])?.parse().ok()?;
    let window = parse_duration(pod.str_at(&["window"])?).ok()?;
    Some(Usage { milli: amounts.iter().sum(), at, window })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::replicas::Target;
    use super::*;

    #[test]
    fn the_usage_of_a_pod_is_the_sum_of_its_containers() {
        let pod = Object::from_value(json!({
            "apiVersion": "metrics.k8s.io/v1beta1", "kind": "PodMetrics", "metadata": {"name": "web"},
            "timestamp": "2026-01-01T00:00:00Z", "window": "15s",
            "containers": [{"name": "c", "usage": {"cpu": "100000000n", "memory": "8Ki"}},
                {"name": "proxy", "usage": {"cpu": "5m"}}],
        }))
        .unwrap();
        let milli = |resource: &str, container: Option<&str>| {
            let container = container.map(str::to_owned);
            let goal = Goal { resource: resource.to_owned(), container, target: Target::Utilization(50) };
            usage(&pod, &goal).map(|usage| usage.milli)
        };
        assert_eq!(milli("cpu", None), Some(105));
        assert_eq!(milli("cpu", Some("proxy")), Some(5));
        assert_eq!(milli("memory", Some("c")), Some(8_192_000));
        assert_eq!((milli("memory", None), milli("cpu", Some("x"))), (None, None));
    }
}
