//! HorizontalPodAutoscalers that cannot compute a number of replicas.

use labkit_cluster::controllers::{RequestError, request_error};
use labkit_cluster::health::STEADY_PERIOD;
use labkit_objects::Object;
use labkit_objects::kinds::{Autoscaler, Pod};
use labkit_text::text;

use super::bad_condition;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked};

const METRICS_API: &str = "v1beta1.metrics.k8s.io";

impl Inquiry<'_> {
    /// Examines an autoscaler that reports a problem: its target, the metrics API, and the requests of its pods.
    pub(super) async fn examine_autoscaler(&self, autoscaler: &Autoscaler) -> Option<Chain> {
        let mut links = bad_condition(autoscaler)?;
        let target = &autoscaler.spec().scale_target_ref;
        let id = self.objects.id(&target.kind, &autoscaler.id.namespace, &target.name);
        let Some(workload) = self.objects.get(&id) else {
            links.push(self.missing_object(&id).open());
            return Some(links);
        };
        let metrics = self.objects.find_of_kind("APIService", "", METRICS_API);
        let lacks_metrics = autoscaler.has_reason("ScalingActive", "FailedGetResourceMetric");
        if metrics.is_none() && lacks_metrics {
            let text = text!("The cluster has no metrics API, because no metrics server is installed.");
            links.push(Link::new("metrics-server", text, format!("kubectl get apiservice {METRICS_API}")));
        }
        match self.missing_request(autoscaler, workload) {
            Some(link) => links.push(link),
            None => {
                let parts: Vec<&Object> = std::iter::once(workload).chain(metrics).collect();
                links.extend(self.first_problem_of_any(&parts).await.unwrap_or_default());
            }
        }
        let is_new = |pod: &&Pod| self.is_within(STEADY_PERIOD, pod.creation_date());
        if links.len() == 1 && lacks_metrics && self.objects.pods_of(workload).iter().all(is_new) {
            let text = text!("The pods of the {id} are new, and their first metrics take a moment.");
            links.push(id.link(text).passing());
        } else if autoscaler.has_reason("ScalingActive", "ScalingDisabled") {
            links = links.into_iter().map(Link::intended).collect();
        }
        Some(links)
    }

    /// Finds a pod without the resource request from which a utilization is computed.
    fn missing_request(&self, autoscaler: &Autoscaler, workload: &Object) -> Option<Link> {
        let id = &workload.id;
        let mut pods = self.objects.list::<Pod>(&id.namespace);
        pods.retain(|pod| pod.is_selected_by(workload.workload().selector) && !pod.is_terminating());
        pods.sort_by_key(|pod| self.objects.workload_of(pod).id != *id);
        let (pod, error) =
            pods.iter().find_map(|pod| Some((pod, request_error(&autoscaler.resource, &pod.resource)?)))?;
        let other = &self.objects.workload_of(pod).id;
        if other != id {
            let text = text!(
                "That pod belongs to the {other}. The autoscaler counts it all the same, because the selector of the {id} matches its labels."
            );
            return Some(other.setting("labels", text));
        }
        let text = match error {
            RequestError::OfContainer { resource, container: name, .. } => text!(
                "The container {name} of the {id} requests no {resource}, and a utilization is a share of the request."
            ),
            RequestError::OfPod { resource, .. } => {
                text!(
                    "The pods of the {id} request no {resource}, and a utilization is a share of the request."
                )
            }
            RequestError::NoContainer { container: name, .. } => {
                let text = text!("The pods of the {id} have no container {name}.");
                return Some(autoscaler.id.setting("metrics", text));
            }
        };
        Some(id.setting("resources", text))
    }
}
