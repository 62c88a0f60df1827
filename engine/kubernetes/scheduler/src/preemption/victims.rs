//! Finds the smallest set of pods that one node has to lose. Counterpart: `SelectVictimsOnNode`.

use std::cmp::Reverse;
use std::sync::Arc;

use jiff::Timestamp;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use labkit_client::selectors::selector;

use super::Candidate;
use crate::cache::{NodeInfo, PodInfo};
use crate::filters::Filters;
use crate::framework::Cluster;

/// Selects the victims on a node. Removes all pods with lower priorities, then adds back as many as possible, the most
/// important ones first. Fails with the filter's reasons if the pod does not fit even without all of them.
pub(super) fn select(
    pod: &PodInfo,
    node: &NodeInfo,
    filters: &mut Filters<'_>,
    cluster: &Cluster<'_>,
) -> Result<Candidate, Vec<String>> {
    let mut removed: Vec<Arc<PodInfo>> =
        node.pods.values().filter(|other| other.priority() < pod.priority()).cloned().collect();
    if removed.is_empty() {
        return Err(vec!["No preemption victims found for incoming pod".to_owned()]);
    }
    removed.sort_by_key(|other| importance(other));
    let ahead = cluster.nominations.ahead_of(pod, node);
    let mut trial = node.clone();
    removed.iter().for_each(|other| filters.remove_pod(other, &mut trial));
    let fits = filters.filter_with_nominated_pods(&trial, &ahead);
    let (mut victims, mut violations) = (Vec::new(), 0);
    if fits.is_ok() {
        let (protected, others) = split_by_budget(std::mem::take(&mut removed), cluster);
        let count = protected.len();
        for (index, other) in protected.into_iter().chain(others).enumerate() {
            filters.add_pod(&other, &mut trial);
            if filters.filter_with_nominated_pods(&trial, &ahead).is_err() {
                filters.remove_pod(&other, &mut trial);
                violations += usize::from(index < count);
                victims.push(other);
            }
        }
        victims.sort_by_key(|other| importance(other));
    }
    // Restore the state of the filters, because the next node uses them too.
    removed.iter().chain(&victims).for_each(|other| filters.add_pod(other, &mut trial));
    fits.map_err(|(_, rejection)| rejection.messages())?;
    Ok(Candidate { node: node.name.to_string(), victims, violations })
}

/// Sorts pods by falling importance: by priority, then by age.
fn importance(pod: &PodInfo) -> (Reverse<i32>, Timestamp) {
    (Reverse(pod.priority()), start_time(pod))
}

/// Returns the time when the pod started. A pod that has not started counts as the youngest.
pub(super) fn start_time(pod: &PodInfo) -> Timestamp {
    let started = pod.pod.status.as_ref().and_then(|status| status.start_time.as_ref());
    started.map_or(Timestamp::MAX, |started| started.0)
}

/// Separates the pods whose deletion would violate a disruption budget. Counterpart: `filterPodsWithPDBViolation`.
fn split_by_budget(pods: Vec<Arc<PodInfo>>, cluster: &Cluster<'_>) -> (Vec<Arc<PodInfo>>, Vec<Arc<PodInfo>>) {
    let budgets = cluster.objects.disruption_budgets.values();
    let mut allowed: Vec<(&PodDisruptionBudget, i32)> = budgets
        .map(|budget| {
            (&**budget, budget.status.as_ref().and_then(|status| status.disruptions_allowed).unwrap_or(0))
        })
        .collect();
    pods.into_iter().partition(|pod| {
        let mut violates = false;
        for (budget, left) in &mut allowed {
            if covers(budget, pod) {
                *left -= 1;
                violates |= *left < 0;
            }
        }
        violates
    })
}

/// Whether the budget limits the disruption of this pod. The API server has already subtracted pods that it evicted.
fn covers(budget: &PodDisruptionBudget, pod: &PodInfo) -> bool {
    let selector = budget.spec.as_ref().and_then(|spec| spec.selector.as_ref()).map(selector);
    let is_evicted = budget.status.as_ref().is_some_and(|status| {
        status.disrupted_pods.as_ref().is_some_and(|pods| pods.contains_key(&pod.key.name))
    });
    budget.metadata.namespace.as_deref() == Some(&pod.key.namespace)
        && !pod.labels().is_empty()
        && selector.is_some_and(|selector| !selector.is_everything() && selector.matches(pod.labels()))
        && !is_evicted
}
