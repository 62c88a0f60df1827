//! The affinity and anti-affinity terms of a pod, parsed once. Counterpart: `framework.AffinityTerm`. The API server has
//! already added `matchLabelKeys` and `mismatchLabelKeys` to the selectors.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::{Pod, PodAffinityTerm, WeightedPodAffinityTerm};
use labkit_api::{LabelSelector, ObjectKey};
use labkit_client::selectors::selector;

use crate::cache::PodInfo;
use crate::objects::Objects;

/// The terms of one pod.
#[derive(Debug, Default)]
pub(crate) struct AffinityTerms {
    pub required: Vec<AffinityTerm>,
    pub required_anti: Vec<AffinityTerm>,
    /// Preferred terms with their weights. The weights of anti-affinity are negative.
    pub preferred: Vec<(i64, AffinityTerm)>,
}

/// Selects other pods by namespace and labels.
#[derive(Debug)]
pub(crate) struct AffinityTerm {
    pub topology_key: String,
    namespaces: BTreeSet<String>,
    namespace_selector: LabelSelector,
    selector: LabelSelector,
}

impl AffinityTerms {
    pub fn of(pod: &Pod) -> AffinityTerms {
        let Some(affinity) = pod.spec.as_ref().and_then(|spec| spec.affinity.as_ref()) else {
            return AffinityTerms::default();
        };
        let namespace = pod.metadata.namespace.as_deref().unwrap_or_default();
        let required = |terms: Option<&Vec<PodAffinityTerm>>| {
            terms.into_iter().flatten().map(|term| AffinityTerm::new(term, namespace)).collect()
        };
        let weighted = |terms: Option<&Vec<WeightedPodAffinityTerm>>, sign: i64| -> Vec<_> {
            let weigh = |term: &WeightedPodAffinityTerm| {
                (sign * i64::from(term.weight), AffinityTerm::new(&term.pod_affinity_term, namespace))
            };
            terms.into_iter().flatten().map(weigh).collect()
        };
        let (near, apart) = (affinity.pod_affinity.as_ref(), affinity.pod_anti_affinity.as_ref());
        let mut preferred = weighted(
            near.and_then(|near| near.preferred_during_scheduling_ignored_during_execution.as_ref()),
            1,
        );
        preferred.extend(weighted(
            apart.and_then(|apart| apart.preferred_during_scheduling_ignored_during_execution.as_ref()),
            -1,
        ));
        AffinityTerms {
            required: required(
                near.and_then(|near| near.required_during_scheduling_ignored_during_execution.as_ref()),
            ),
            required_anti: required(
                apart.and_then(|apart| apart.required_during_scheduling_ignored_during_execution.as_ref()),
            ),
            preferred,
        }
    }

    pub fn is_empty(&self) -> bool {
        self.required.is_empty() && self.required_anti.is_empty() && self.preferred.is_empty()
    }
}

impl AffinityTerm {
    fn new(term: &PodAffinityTerm, own_namespace: &str) -> AffinityTerm {
        let mut namespaces: BTreeSet<String> = term.namespaces.iter().flatten().cloned().collect();
        if namespaces.is_empty() && term.namespace_selector.is_none() {
            namespaces.insert(own_namespace.to_owned());
        }
        let or_nothing = |of: &Option<_>| of.as_ref().map_or_else(LabelSelector::nothing, selector);
        AffinityTerm {
            topology_key: term.topology_key.clone(),
            namespaces,
            namespace_selector: or_nothing(&term.namespace_selector),
            selector: or_nothing(&term.label_selector),
        }
    }

    /// Whether the term selects this pod.
    pub fn matches(&self, pod: &PodInfo, objects: &Objects) -> bool {
        self.selects_namespace(&pod.key.namespace, objects) && self.selector.matches(pod.labels())
    }

    fn selects_namespace(&self, name: &str, objects: &Objects) -> bool {
        if self.namespaces.contains(name) || self.namespace_selector.is_everything() {
            return true;
        }
        let namespace = objects.namespaces.get(&ObjectKey::new("", name));
        let labels = namespace.and_then(|namespace| namespace.metadata.labels.as_ref());
        self.namespace_selector.matches(labels.unwrap_or(&Default::default()))
    }
}
