//! The API group `autoscaling`.

pub(crate) mod horizontal_pod_autoscalers;
pub(crate) mod horizontal_pod_autoscalers_v1;
