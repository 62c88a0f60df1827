//! The number of replicas that all metrics of an autoscaler need together. Counterpart: `computeReplicasForMetrics`.

use std::sync::Arc;

use k8s_openapi::api::autoscaling::v2::{
    HPAScalingRules, HorizontalPodAutoscaler, HorizontalPodAutoscalerStatus, MetricStatus,
};
use k8s_openapi::api::core::v1::Pod;
use labkit_api::{LabelSelector, Quantity};

use super::metric_specs::{self, MetricFailure};
use super::replicas::{self, Goal, Proposal, Startup, Tolerances};
use super::status::{self, SCALING_ACTIVE, set_condition};
use super::target::Scale;
use super::{AutoscalerId, Autoscaling, metrics};
use crate::owners::matches;

pub(super) struct Recommendation {
    pub replicas: i32,
    /// Describes the metric that needs the most replicas.
    pub metric: String,
}

impl Autoscaling {
    /// Returns the largest number of replicas that a metric needs. If some metrics fail, the others may only add
    /// replicas.
    pub(super) async fn recommend(
        &self,
        id: &AutoscalerId,
        autoscaler: &HorizontalPodAutoscaler,
        scale: &Scale,
        status: &mut HorizontalPodAutoscalerStatus,
    ) -> Result<Recommendation, String> {
        let pods = self.selected_pods(id, autoscaler, scale, status)?;
        let specs = autoscaler.spec.metrics.as_deref().unwrap_or_default();
        let mut wanted: Option<Recommendation> = None;
        let mut failures: Vec<MetricFailure> = Vec::new();
        let mut current_metrics = Vec::new();
        for spec in specs {
            let computed = match metric_specs::goal(spec) {
                Ok(goal) => match self.propose(id, autoscaler, scale, &pods, &goal).await {
                    Ok(proposal) => Ok((goal, proposal)),
                    Err(why) => Err(goal.failure(&why)),
                },
                Err(failure) => Err(failure),
            };
            match computed {
                Ok((goal, proposal)) => {
                    current_metrics.push(status::current_metric(&goal, &proposal));
                    if wanted.as_ref().is_none_or(|wanted| proposal.replicas > wanted.replicas) {
                        wanted =
                            Some(Recommendation { replicas: proposal.replicas, metric: goal.describe() });
                    }
                }
                Err(failure) => {
                    self.warn(autoscaler, failure.reason, failure.message.clone());
                    current_metrics.push(MetricStatus::default());
                    failures.push(failure);
                }
            }
        }
        status.current_metrics = Some(current_metrics);
        let now = self.context.now();
        if let Some(first) = failures.first()
            && wanted.as_ref().is_none_or(|wanted| wanted.replicas < scale.replicas())
        {
            let condition = format!("the HPA was unable to compute the replica count: {}", first.message);
            set_condition(status, SCALING_ACTIVE, false, first.reason, condition, now);
            let (failed, all) = (failures.len(), specs.len());
            let (context, message) = (&first.context, &first.message);
            return Err(format!(
                "invalid metrics ({failed} invalid out of {all}), first error is: {context}: {message}"
            ));
        }
        // The API server's default is a CPU metric, so there is at least one metric.
        let wanted = wanted.ok_or("no metrics")?;
        let message =
            format!("the HPA was able to successfully calculate a replica count from {}", wanted.metric);
        set_condition(status, SCALING_ACTIVE, true, "ValidMetricFound", message, now);
        Ok(wanted)
    }

    async fn propose(
        &self,
        id: &AutoscalerId,
        autoscaler: &HorizontalPodAutoscaler,
        scale: &Scale,
        pods: &[Arc<Pod>],
        goal: &Goal,
    ) -> Result<Proposal, String> {
        let usages = metrics::read(&self.context.client, &id.0.namespace, scale.selector(), goal).await;
        let usages =
            usages.map_err(|why| format!("unable to get metrics for resource {}: {why}", goal.resource))?;
        let config = &self.context.config;
        let startup = Startup {
            cpu_initialization_period: config.horizontal_pod_autoscaler_cpu_initialization_period,
            initial_readiness_delay: config.horizontal_pod_autoscaler_initial_readiness_delay,
        };
        let tolerances = tolerances(autoscaler, config.horizontal_pod_autoscaler_tolerance);
        replicas::propose(goal, pods, &usages, scale.replicas(), tolerances, startup, self.context.now())
    }

    /// Returns the pods of the target. Another autoscaler must not select any of them.
    fn selected_pods(
        &self,
        id: &AutoscalerId,
        autoscaler: &HorizontalPodAutoscaler,
        scale: &Scale,
        status: &mut HorizontalPodAutoscalerStatus,
    ) -> Result<Vec<Arc<Pod>>, String> {
        let mut refuse = |event: &'static str, reason: &str, message: String, condition: Option<&str>| {
            self.warn(autoscaler, event, message.clone());
            let condition = condition.unwrap_or(&message);
            set_condition(status, SCALING_ACTIVE, false, reason, condition, self.context.now());
            message
        };
        let text = scale.selector();
        if text.is_empty() {
            let condition = Some("the HPA target's scale is missing a selector");
            return Err(refuse(
                "SelectorRequired",
                "InvalidSelector",
                "selector is required".into(),
                condition,
            ));
        }
        let selector = LabelSelector::parse(text).map_err(|why| {
            let message =
                format!("couldn't convert selector into a corresponding internal selector object: {why}");
            refuse("InvalidSelector", "InvalidSelector", message, None)
        })?;
        let mut pods = self.pods.list_in(&id.0.namespace);
        pods.retain(|pod| matches(&selector, &pod.metadata));
        let mut memories = self.memories.lock();
        memories.entry(id.clone()).or_default().selector = Some(selector);
        let selects = |selector: &LabelSelector| pods.iter().any(|pod| matches(selector, &pod.metadata));
        let others = memories.iter().filter(|((key, _), memory)| {
            key.namespace == id.0.namespace
                && self.autoscalers.get(key).is_some()
                && memory.selector.as_ref().is_some_and(selects)
        });
        let selecting: Vec<String> = others.map(|((key, _), _)| key.to_string()).collect();
        if selecting.len() > 1 {
            let all = selecting.join(" ");
            let message = format!("pods by selector {text} are controlled by multiple HPAs: [{all}]");
            return Err(refuse("AmbiguousSelector", "AmbiguousSelector", message, None));
        }
        Ok(pods)
    }
}

fn tolerances(autoscaler: &HorizontalPodAutoscaler, default: f64) -> Tolerances {
    let behavior = autoscaler.spec.behavior.as_ref();
    let tolerance = |rules: Option<&HPAScalingRules>| {
        let own = rules.and_then(|rules| rules.tolerance.as_ref());
        let own = own.and_then(|tolerance| Quantity::parse(&tolerance.0).ok());
        own.map_or(default, |tolerance| tolerance.milli() as f64 / 1000.0)
    };
    Tolerances {
        up: tolerance(behavior.and_then(|behavior| behavior.scale_up.as_ref())),
        down: tolerance(behavior.and_then(|behavior| behavior.scale_down.as_ref())),
    }
}
