//! disruption-controller: counts the healthy pods of PodDisruptionBudgets, and the disruptions that they allow.
//! Counterpart: `pkg/controller/disruption`.
//!
//! - `scale`: finds the number of replicas that the pods' controllers want.
//! - `status`: computes the status of a budget.
//! - `stale_condition`: resets the condition DisruptionTarget of pods that were not deleted after all.

mod scale;
mod stale_condition;
mod status;

use std::sync::Arc;

use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use labkit_api::ObjectKey;
use labkit_client::{Change, EventType, Store, WorkQueue, reference};

use self::scale::Scales;
use self::status::Needs;
use crate::context::Context;
use crate::objects::{key, name};
use crate::worker::{ReconcileError, for_each_change, run_workers};

pub(crate) async fn run(context: Context) {
    let context = context.with_event_source("controllermanager");
    let informers = context.informers.clone();
    let (budgets, pods) = (informers.pod_disruption_budgets(), informers.pods());
    let controller = Disruption {
        budgets: budgets.store(),
        pods: pods.store(),
        scales: Scales::new(&context),
        queue: context.queue("disruption"),
        stale_pods: context.queue("stale_pod_disruption"),
        context,
    };
    let budget_changes =
        for_each_change(budgets.subscribe(), |change| controller.queue.add(change.key, change.cause));
    let pod_changes = for_each_change(pods.subscribe(), |change| controller.pod_changed(&change));
    let reconciles = async {
        budgets.synced().await;
        pods.synced().await;
        controller.scales.synced().await;
        let budgets = run_workers(&controller.queue, 1, |key| controller.reconcile(key));
        let stale_pods = run_workers(&controller.stale_pods, 1, |key| controller.reset_stale_condition(key));
        futures::future::join(budgets, stale_pods).await
    };
    futures::join!(budget_changes, pod_changes, reconciles);
}

struct Disruption {
    context: Context,
    budgets: Store<PodDisruptionBudget>,
    pods: Store<Pod>,
    scales: Scales,
    queue: WorkQueue<ObjectKey>,
    /// Pods whose condition DisruptionTarget may become stale.
    stale_pods: WorkQueue<ObjectKey>,
}

impl Disruption {
    fn pod_changed(&self, change: &Change<Pod>) {
        let Some(pod) = change.new.as_ref().or(change.old.as_ref()) else { return };
        if let Some(budget) = self.budget_of(pod) {
            self.queue.add(key(&*budget), change.cause);
        }
        if let Some(pod) = &change.new
            && let Some(wait) = stale_condition::until_stale(pod, self.context.now())
        {
            self.stale_pods.add_after(change.key.clone(), wait);
        }
    }

    /// Returns the first budget that selects the pod. More than one is a mistake of the user.
    fn budget_of(&self, pod: &Pod) -> Option<Arc<PodDisruptionBudget>> {
        let mut budgets = self.budgets.list_in(&key(pod).namespace);
        budgets.retain(|budget| status::selects(budget, pod));
        let first = budgets.first().cloned()?;
        if budgets.len() > 1 {
            let pod_key = key(pod);
            let message = format!(
                "Pod {:?}/{:?} matches multiple PodDisruptionBudgets.  Chose {:?} arbitrarily.",
                pod_key.namespace,
                pod_key.name,
                name(&*first)
            );
            self.context.event(reference(pod), EventType::Warning, "MultiplePodDisruptionBudgets", message);
        }
        Some(first)
    }

    async fn reconcile(&self, key: ObjectKey) -> Result<(), ReconcileError> {
        let Some(budget) = self.budgets.get(&key) else { return Ok(()) };
        let mut pods = self.pods.list_in(&key.namespace);
        pods.retain(|pod| status::selects(&budget, pod));
        if pods.is_empty() {
            let message = "No matching pods found".to_owned();
            self.context.event(reference(&*budget), EventType::Normal, "NoPods", message);
        }
        let now = self.context.now();
        let needs = match self.needs(&budget, &pods).await {
            Ok(needs) => needs,
            Err(why) => {
                let message = format!("Failed to calculate the number of expected pods: {why}");
                let reason = "CalculateExpectedPodCountFailed";
                self.context.event(reference(&*budget), EventType::Warning, reason, message);
                // No eviction is safe while the number of pods is unknown.
                return self.write(&budget, status::failed(&budget, &why.to_string(), now)).await;
            }
        };
        let disrupted = status::disrupted_pods(&budget, &pods, now);
        for pod in &disrupted.not_deleted {
            // Upstream's message has the namespace twice.
            let message =
                format!("Pod was expected by PDB {0}/{0} to be deleted but it wasn't", key.namespace);
            self.context.event(reference(&**pod), EventType::Warning, "NotDeleted", message);
        }
        let recheck_after = disrupted.recheck_after;
        self.write(&budget, status::next(&budget, &pods, needs, disrupted.expected, now)).await?;
        if let Some(wait) = recheck_after {
            self.queue.add_after(key, wait);
        }
        Ok(())
    }

    async fn needs(&self, budget: &PodDisruptionBudget, pods: &[Arc<Pod>]) -> Result<Needs, ReconcileError> {
        if !status::depends_on_scale(budget) {
            return Needs::new(budget, pods.len() as i64).map_err(ReconcileError::Message);
        }
        let scale = self.scales.total(pods).await?;
        if scale.has_unmanaged_pods {
            let selector = budget.spec.as_ref().and_then(|spec| spec.selector.clone()).unwrap_or_default();
            let message = format!(
                "Pods selected by this PodDisruptionBudget (selector: {}) were found to be unmanaged. As a result, \
                 the status of the PDB cannot be calculated correctly, which may result in undefined behavior. To \
                 account for these pods please set \".spec.minAvailable\" field of the PDB to an integer value.",
                status::format_selector(&selector)
            );
            self.context.event(reference(budget), EventType::Warning, "UnmanagedPods", message);
        }
        Needs::new(budget, scale.replicas).map_err(ReconcileError::Message)
    }

    async fn write(
        &self,
        budget: &PodDisruptionBudget,
        status: k8s_openapi::api::policy::v1::PodDisruptionBudgetStatus,
    ) -> Result<(), ReconcileError> {
        if budget.status.as_ref() == Some(&status) {
            return Ok(());
        }
        let next = PodDisruptionBudget { status: Some(status), ..budget.clone() };
        self.context.client.api::<PodDisruptionBudget>().replace_status(&next).await?;
        Ok(())
    }

    async fn reset_stale_condition(&self, key: ObjectKey) -> Result<(), ReconcileError> {
        let Some(pod) = self.pods.get(&key) else { return Ok(()) };
        let now = self.context.now();
        match stale_condition::until_stale(&pod, now) {
            None => {}
            Some(wait) if !wait.is_zero() => self.stale_pods.add_after(key, wait),
            Some(_) => {
                let reset = stale_condition::reset(&pod, now);
                self.context.client.api::<Pod>().replace_status(&reset).await?;
            }
        }
        Ok(())
    }
}
