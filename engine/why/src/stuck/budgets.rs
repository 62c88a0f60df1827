//! Objects that watch over a workload: autoscalers and disruption budgets. Their trouble usually lies in its pods.

use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_text::text;

use super::bad_condition;
use crate::Inquiry;
use crate::answer::{Chain, between};
use crate::objects::Object;

impl Inquiry<'_> {
    pub(super) async fn autoscaling(&self, autoscaler: &Object) -> Option<Chain> {
        let (mut chain, target) = (bad_condition(autoscaler)?, &autoscaler["spec"]["scaleTargetRef"]);
        let id = self.objects.id(target["kind"].text(), &autoscaler.id.namespace, target["name"].text());
        let message = autoscaler.condition("ScalingActive")["message"].text();
        match (self.objects.get(&id), between(message, "missing request for ", ' ')) {
            (None, _) => chain.push(self.missing(&id).open()),
            (Some(_), Some(resource)) => {
                let name = between(message, " in container ", ' ').unwrap_or_default();
                let text = text!(
                    "The container {name} of the {id} requests no {resource}, and a utilization is a share of the request."
                );
                chain.push(id.setting("resources", text));
            }
            (Some(workload), None) => {
                let metrics = self.objects.find("Deployment", "kube-system", "metrics-server");
                chain.extend(
                    self.first_of(&Vec::from_iter([workload].into_iter().chain(metrics)))
                        .await
                        .into_iter()
                        .flatten(),
                );
            }
        }
        Some(chain)
    }

    pub(super) async fn budget(&self, budget: &Object) -> Option<Chain> {
        let (id, mut pods) = (&budget.id, self.objects.list("Pod", &budget.id.namespace));
        if budget["status"]["disruptionsAllowed"].as_i64()? > 0 {
            return None;
        }
        pods.retain(|pod| pod.is_selected_by(&budget["spec"]["selector"]) && !pod.has_ended());
        if pods.is_empty() {
            return Some(vec![id.setting("selector", text!("The {id} selects no pod.")).open()]);
        }
        let (ready, needed) =
            (budget["status"]["currentHealthy"].as_i64()?, budget["status"]["desiredHealthy"].as_i64()?);
        let link = id.setting(
            "spec",
            text!(
                "The {id} allows no eviction: {ready} of its pods are ready, and it needs to keep {needed}."
            ),
        );
        pods.retain(|pod| !pod.is("Ready"));
        Some(crate::answer::chain(
            link.command(id.kubectl("get")),
            self.first_of(&pods).await.unwrap_or_default(),
        ))
    }
}
