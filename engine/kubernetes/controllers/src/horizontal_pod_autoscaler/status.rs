//! The status of an autoscaler: its conditions and the current values of its metrics.

use jiff::Timestamp;
use k8s_openapi::api::autoscaling::v2::{
    ContainerResourceMetricStatus, HorizontalPodAutoscalerCondition, HorizontalPodAutoscalerStatus,
    MetricStatus, MetricValueStatus, ResourceMetricStatus,
};
use k8s_openapi::apimachinery::pkg::api::resource;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use labkit_api::Quantity;

use super::replicas::{Goal, Proposal};

pub(super) const ABLE_TO_SCALE: &str = "AbleToScale";
pub(super) const SCALING_ACTIVE: &str = "ScalingActive";
pub(super) const SCALING_LIMITED: &str = "ScalingLimited";

pub(super) fn set_condition(
    status: &mut HorizontalPodAutoscalerStatus,
    condition_type: &str,
    is_true: bool,
    reason: &str,
    message: impl Into<String>,
    now: Timestamp,
) {
    let conditions = status.conditions.get_or_insert_default();
    let present = conditions.iter().position(|condition| condition.type_ == condition_type);
    let index = present.unwrap_or_else(|| {
        conditions.push(HorizontalPodAutoscalerCondition {
            type_: condition_type.to_owned(),
            ..Default::default()
        });
        conditions.len() - 1
    });
    let condition = &mut conditions[index];
    let value = if is_true { "True" } else { "False" };
    if condition.status != value {
        condition.status = value.to_owned();
        condition.last_transition_time = Some(Time(now));
    }
    condition.reason = Some(reason.to_owned());
    condition.message = Some(message.into());
}

/// Returns the current value of a metric. Memory has a binary suffix, as in the metrics server's responses.
pub(super) fn current_metric(goal: &Goal, proposal: &Proposal) -> MetricStatus {
    let average = Quantity::from_milli(proposal.average_milli);
    let average = if goal.resource == "memory" { average.with_binary_suffix() } else { average };
    let current = MetricValueStatus {
        average_utilization: proposal.utilization,
        average_value: Some(resource::Quantity(average.to_string())),
        value: None,
    };
    let name = goal.resource.clone();
    match goal.container.clone() {
        None => MetricStatus {
            type_: "Resource".to_owned(),
            resource: Some(ResourceMetricStatus { name, current }),
            ..Default::default()
        },
        Some(container) => MetricStatus {
            type_: "ContainerResource".to_owned(),
            container_resource: Some(ContainerResourceMetricStatus { name, container, current }),
            ..Default::default()
        },
    }
}
