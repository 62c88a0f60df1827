//! Disruption budgets, and the evictions that they refuse.

use std::time::Duration;

use labkit_cluster::health::STEADY_PERIOD;
use labkit_objects::kinds::{Budget, Node, Pod};
use labkit_text::text;

use crate::Inquiry;
use crate::answer::{Chain, Linked, chain};

/// How long a refused eviction counts while the node of the pod is cordoned.
const DRAIN_MAX: Duration = Duration::from_mins(30);

impl Inquiry<'_> {
    /// Examines a budget that allows no eviction.
    pub(super) async fn examine_budget(&self, budget: &Budget) -> Option<Chain> {
        let id = &budget.id;
        let status = budget.status();
        if status.disruptions_allowed? > 0 {
            return None;
        }
        let mut pods = self.objects.list::<Pod>(&id.namespace);
        pods.retain(|pod| pod.is_selected_by(budget.spec().selector.as_ref()) && !pod.has_ended());
        if pods.is_empty() {
            return Some(vec![id.setting("selector", text!("The {id} selects no pod.")).open()]);
        }
        let ready = status.current_healthy?;
        let needed = status.desired_healthy?;
        let text = text!(
            "The {id} allows no eviction: the number of its ready pods is {ready}, and must not fall below {needed}."
        );
        let link = id.setting("spec", text).command(id.kubectl("get")).intended();
        pods.retain(|pod| !pod.is("Ready"));
        Some(chain(link, self.first_problem(&pods).await.unwrap_or_default()))
    }

    /// Explains an eviction of a pod that a budget has refused, and would refuse again.
    pub(super) async fn refused_eviction(&self, pod: &Pod) -> Option<Chain> {
        let id = &pod.id;
        let refusal = self.cluster.refusals().eviction_of(&id.object_key())?;
        let is_draining = self.objects.find("", pod.node()).is_some_and(Node::is_cordoned);
        let period = if is_draining { DRAIN_MAX } else { STEADY_PERIOD };
        if refusal.at < self.created(pod).max(self.now().saturating_sub(period)) {
            return None;
        }
        let budget = self.objects.find::<Budget>(&id.namespace, &refusal.value)?;
        let rest = self.examine_object(budget).await?;
        Some(chain(id.link(text!("The API server has refused to evict the {id}.")), rest))
    }
}
