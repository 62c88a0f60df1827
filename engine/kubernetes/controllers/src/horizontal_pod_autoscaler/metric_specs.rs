//! The metrics of an autoscaler's spec: what each measures, and the reasons and messages of its failures.
//!
//! Only resource metrics have a server in a lab. A metric of a pod, another object or an external system always fails,
//! with the message of a cluster without a server for it.

use k8s_openapi::api::autoscaling::v2::{MetricSpec, MetricTarget};
use labkit_api::Quantity;

use super::replicas::{Goal, Target};

const NO_TARGET: &str = "invalid resource metric source: neither an average utilization target nor an average value \
                         (usage) target was set";

/// A metric that cannot be computed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct MetricFailure {
    /// Reason of the event and of the condition ScalingActive.
    pub reason: &'static str,
    pub message: String,
    /// Prefix of `message` in the autoscaler's error, which reports the first metric that failed.
    pub context: String,
}

/// Returns what a metric measures.
pub(super) fn goal(spec: &MetricSpec) -> Result<Goal, MetricFailure> {
    if let Some(source) = &spec.resource {
        let target = target(&source.target).ok_or_else(|| resource_failure(&source.name, None, NO_TARGET))?;
        return Ok(Goal { resource: source.name.clone(), container: None, target });
    }
    if let Some(source) = &spec.container_resource {
        let container = Some(source.container.clone());
        let failure = || resource_failure(&source.name, Some(&source.container), NO_TARGET);
        let target = target(&source.target).ok_or_else(failure)?;
        return Ok(Goal { resource: source.name.clone(), container, target });
    }
    Err(without_server(spec))
}

fn target(target: &MetricTarget) -> Option<Target> {
    let milli = |text: &str| i64::try_from(Quantity::parse(text).ok()?.milli()).ok();
    match &target.average_value {
        Some(value) => Some(Target::AverageMilli(milli(&value.0)?)),
        None => target.average_utilization.map(Target::Utilization),
    }
}

impl Goal {
    /// Names the metric in conditions and events.
    pub fn describe(&self) -> String {
        let resource = &self.resource;
        match (self.target, &self.container) {
            (Target::AverageMilli(_), _) => format!("{resource} resource"),
            (Target::Utilization(_), None) => {
                format!("{resource} resource utilization (percentage of request)")
            }
            (Target::Utilization(_), Some(_)) => {
                format!("{resource} container resource utilization (percentage of request)")
            }
        }
    }

    pub fn failure(&self, why: &str) -> MetricFailure {
        let what = if matches!(self.target, Target::Utilization(_)) { "utilization" } else { "usage" };
        let message = format!("failed to get {} {what}: {why}", self.resource);
        resource_failure(&self.resource, self.container.as_deref(), &message)
    }
}

fn resource_failure(resource: &str, container: Option<&str>, message: &str) -> MetricFailure {
    let (reason, context) = match container {
        None => ("FailedGetResourceMetric", format!("failed to get {resource} resource metric value")),
        Some(container) => {
            ("FailedGetContainerResourceMetric", format!("failed to get {container} container metric value"))
        }
    };
    MetricFailure { reason, message: message.to_owned(), context }
}

fn without_server(spec: &MetricSpec) -> MetricFailure {
    const NO_CUSTOM_METRICS: &str = "unable to fetch metrics from custom metrics API: no custom metrics API \
                                     (custom.metrics.k8s.io) registered";
    if let Some(source) = &spec.pods {
        return MetricFailure {
            reason: "FailedGetPodsMetric",
            message: format!("unable to get metric {}: {NO_CUSTOM_METRICS}", source.metric.name),
            context: "failed to get pods metric value".to_owned(),
        };
    }
    if let Some(source) = &spec.object {
        let object = &source.described_object;
        let (kind, object) = (&object.kind, &object.name);
        let name = &source.metric.name;
        return MetricFailure {
            reason: "FailedGetObjectMetric",
            message: format!("unable to get metric {name} on {kind} {object}: {NO_CUSTOM_METRICS}"),
            context: "failed to get object metric value".to_owned(),
        };
    }
    // The API server accepts no other kind of metric.
    let name = spec.external.as_ref().map(|source| source.metric.name.as_str()).unwrap_or_default();
    MetricFailure {
        reason: "FailedGetExternalMetric",
        message: format!(
            "unable to get external metric {name}: unable to fetch metrics from external metrics API: the server could \
             not find the requested resource (get {name}.external.metrics.k8s.io)"
        ),
        context: format!("failed to get {name} external metric value"),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn spec(value: Value) -> MetricSpec {
        serde_json::from_value(value).unwrap()
    }

    #[test]
    fn resource_metrics_have_a_utilization_or_an_average_value() {
        let resource =
            |target: Value| spec(json!({"type": "Resource", "resource": {"name": "cpu", "target": target}}));
        let cpu = goal(&resource(json!({"type": "Utilization", "averageUtilization": 50}))).unwrap();
        assert_eq!(cpu.target, Target::Utilization(50));
        assert_eq!(cpu.describe(), "cpu resource utilization (percentage of request)");
        assert_eq!(cpu.failure("no pods").message, "failed to get cpu utilization: no pods");
        let average = goal(&resource(json!({"type": "AverageValue", "averageValue": "250m"}))).unwrap();
        assert_eq!(
            (average.target, average.describe()),
            (Target::AverageMilli(250), "cpu resource".to_owned())
        );
        assert_eq!(goal(&resource(json!({"type": "Value", "value": "1"}))).unwrap_err().message, NO_TARGET);
    }

    #[test]
    fn other_metrics_have_no_server() {
        let metric = json!({"name": "hits"});
        let target = json!({"type": "AverageValue", "averageValue": "10"});
        let pods = spec(json!({"type": "Pods", "pods": {"metric": metric, "target": target}}));
        let failure = goal(&pods).unwrap_err();
        assert_eq!(failure.reason, "FailedGetPodsMetric");
        assert!(failure.message.ends_with("no custom metrics API (custom.metrics.k8s.io) registered"));
    }
}
