//! Disruption budgets, and the evictions that they refuse.

use std::time::Duration;

use labkit_api::pod_phase::PodPhase;
use labkit_text::text;

use crate::Inquiry;
use crate::answer::{Chain, chain};
use crate::objects::Object;

/// How long a refused eviction counts.
const RECENT: Duration = Duration::from_mins(30);

impl Inquiry<'_> {
    pub(super) async fn budget(&self, budget: &Object) -> Option<Chain> {
        let id = &budget.id;
        let status = &budget["status"];
        if status["disruptionsAllowed"].as_i64()? > 0 {
            return None;
        }
        let mut pods = self.objects.list("Pod", &id.namespace);
        pods.retain(|pod| pod.is_selected_by(&budget["spec"]["selector"]) && !pod.has_ended());
        if pods.is_empty() {
            return Some(vec![id.setting("selector", text!("The {id} selects no pod.")).open()]);
        }
        let ready = status["currentHealthy"].as_i64()?;
        let needed = status["desiredHealthy"].as_i64()?;
        let text = text!(
            "The {id} allows no eviction: the number of its ready pods is {ready}, and must not fall below {needed}."
        );
        let link = id.setting("spec", text).command(id.kubectl("get"));
        pods.retain(|pod| !pod.is("Ready"));
        Some(chain(link, self.first_of(&pods).await.unwrap_or_default()))
    }

    /// Explains an eviction of a pod that a budget has refused, and would refuse again.
    pub(super) async fn refused_eviction(&self, pod: &Object) -> Option<Chain> {
        let id = &pod.id;
        let refusal = self.cluster.refusals().eviction_of(&id.object_key())?;
        if refusal.at < self.created(pod).max(self.now().saturating_sub(RECENT)) {
            return None;
        }
        let budget = self.objects.find("PodDisruptionBudget", &id.namespace, &refusal.value)?;
        let rest = self.object(budget).await?;
        Some(chain(id.link(text!("The API server has refused to evict the {id}.")), rest))
    }
}
