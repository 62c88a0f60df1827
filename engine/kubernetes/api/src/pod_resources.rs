//! The resources of a whole pod, from those of its containers. Counterparts: `k8s.io/component-helpers/resource`,
//! `pkg/apis/core/v1/helper/qos`.

use std::collections::BTreeMap;

use crate::Quantity;

/// Amounts by the name of the resource.
pub type ResourceList = BTreeMap<String, Quantity>;

/// Amounts that can be combined resource by resource.
pub trait Amounts: Clone + Default {
    fn add(&mut self, other: &Self);
    /// Keeps the larger amount of each resource.
    fn raise_to(&mut self, other: &Self);
}

impl Amounts for ResourceList {
    fn add(&mut self, other: &ResourceList) {
        for (name, amount) in other {
            *self.entry(name.clone()).or_default() += *amount;
        }
    }

    fn raise_to(&mut self, other: &ResourceList) {
        for (name, amount) in other {
            let own = self.entry(name.clone()).or_default();
            *own = (*own).max(*amount);
        }
    }
}

/// Returns the maximum that a pod needs at any time: either the sum of its containers, or one init container while it
/// runs. An init container with the flag `true` is a sidecar: it also runs during later init containers and beside
/// the containers.
pub fn of_pod<A: Amounts>(
    containers: impl IntoIterator<Item = A>,
    init_containers: impl IntoIterator<Item = (A, bool)>,
) -> A {
    let mut total = A::default();
    for container in containers {
        total.add(&container);
    }
    let (mut sidecars, mut initializing) = (A::default(), A::default());
    for (container, is_sidecar) in init_containers {
        if is_sidecar {
            total.add(&container);
            sidecars.add(&container);
            initializing.raise_to(&sidecars);
        } else {
            let mut running = sidecars.clone();
            running.add(&container);
            initializing.raise_to(&running);
        }
    }
    total.raise_to(&initializing);
    total
}

/// CPU and memory of one container, in this order.
#[derive(Debug, Clone, Copy, Default)]
pub struct Requirements {
    pub requests: [Option<Quantity>; 2],
    pub limits: [Option<Quantity>; 2],
}

/// Returns the QoS class of a pod with these containers, init containers included: `Guaranteed`, `Burstable` or
/// `BestEffort`. An amount of zero counts as not set.
pub fn qos_class(containers: impl IntoIterator<Item = Requirements>) -> &'static str {
    let (mut is_best_effort, mut is_guaranteed) = (true, true);
    for Requirements { requests, limits } in containers {
        for (request, limit) in requests.into_iter().zip(limits) {
            let set = |amount: Option<Quantity>| amount.filter(|amount| !amount.is_zero());
            let (request, limit) = (set(request), set(limit));
            is_best_effort &= request.is_none() && limit.is_none();
            is_guaranteed &= limit.is_some() && request.is_none_or(|request| Some(request) == limit);
        }
    }
    match (is_best_effort, is_guaranteed) {
        (true, _) => "BestEffort",
        (false, true) => "Guaranteed",
        (false, false) => "Burstable",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cpu(amount: &str) -> ResourceList {
        ResourceList::from([("cpu".to_owned(), Quantity::parse(amount).unwrap())])
    }

    #[track_caller]
    fn check(containers: &[&str], init_containers: &[(&str, bool)], expected: &str) {
        let init_containers = init_containers.iter().map(|(amount, is_sidecar)| (cpu(amount), *is_sidecar));
        assert_eq!(of_pod(containers.iter().map(|amount| cpu(amount)), init_containers), cpu(expected));
    }

    #[test]
    fn a_pod_needs_its_containers_together_or_its_largest_init_container() {
        check(&["1", "500m"], &[], "1500m");
        check(&["1"], &[("2", false)], "2");
        check(&["1"], &[("500m", false)], "1");
    }

    #[test]
    fn a_sidecar_counts_beside_containers_and_later_init_containers() {
        check(&["1"], &[("300m", true)], "1300m");
        check(&["1"], &[("300m", true), ("2", false)], "2300m");
        check(&["1"], &[("2", false), ("300m", true)], "2");
    }

    #[track_caller]
    fn check_class(requests: [&str; 2], limits: [&str; 2], expected: &str) {
        let amounts = |of: [&str; 2]| of.map(|amount| Quantity::parse(amount).ok());
        let container = Requirements { requests: amounts(requests), limits: amounts(limits) };
        assert_eq!(qos_class([container]), expected, "{requests:?} {limits:?}");
    }

    #[test]
    fn the_qos_class_follows_requests_and_limits() {
        check_class(["", ""], ["", ""], "BestEffort");
        check_class(["0", ""], ["", ""], "BestEffort");
        check_class(["1", ""], ["", ""], "Burstable");
        check_class(["", ""], ["1", ""], "Burstable");
        check_class(["", ""], ["1", "1Gi"], "Guaranteed");
        check_class(["1000m", "1Gi"], ["1", "1Gi"], "Guaranteed");
        check_class(["500m", "1Gi"], ["1", "1Gi"], "Burstable");
    }
}
