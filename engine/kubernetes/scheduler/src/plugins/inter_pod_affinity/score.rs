//! Rates nodes by the preferred terms of the pod and of the pods that already run.

use super::{Domains, InterPodAffinity, NAME};
use crate::cache::{NodeInfo, PodInfo};
use crate::framework::{Cluster, MAX_NODE_SCORE, ScorePlugin, Scores};
use crate::objects::Objects;

/// The weight of another pod's required affinity to this pod. Counterpart: `hardPodAffinityWeight`.
const REQUIRED_WEIGHT: i64 = 1;

impl ScorePlugin for InterPodAffinity {
    fn name(&self) -> &'static str {
        NAME
    }

    fn score(&self, pod: &PodInfo, feasible: &[&NodeInfo], cluster: &Cluster<'_>) -> Option<Scores> {
        let mut weights = Domains::default();
        let has_terms = !pod.affinity.preferred.is_empty();
        for node in cluster.nodes_for_affinity(has_terms) {
            let pods = if has_terms { &node.pods } else { &node.pods_with_affinity };
            pods.values().for_each(|other| add_weights(&mut weights, pod, other, node, cluster.objects));
        }
        if weights.is_empty() {
            return None;
        }
        let score = |node: &&NodeInfo| weights.amounts.keys().map(|key| weights.of(key, node)).sum();
        Some(normalized(feasible.iter().map(score).collect()))
    }
}

fn add_weights(weights: &mut Domains, pod: &PodInfo, other: &PodInfo, node: &NodeInfo, objects: &Objects) {
    for (weight, term) in pod.affinity.preferred.iter().filter(|(_, term)| term.matches(other, objects)) {
        weights.add(&term.topology_key, node, *weight);
    }
    for (weight, term) in other.affinity.preferred.iter().filter(|(_, term)| term.matches(pod, objects)) {
        weights.add(&term.topology_key, node, *weight);
    }
    for term in other.affinity.required.iter().filter(|term| term.matches(pod, objects)) {
        weights.add(&term.topology_key, node, REQUIRED_WEIGHT);
    }
}

/// Scales the lowest sum of weights to 0 and the highest to 100.
fn normalized(raw: Vec<i64>) -> Scores {
    let (min, max) =
        (raw.iter().copied().min().unwrap_or_default(), raw.iter().copied().max().unwrap_or_default());
    let normalize = |score: &i64| match max - min {
        0 => 0,
        // The same float64 operations as upstream, so that scores are rounded alike.
        range => (MAX_NODE_SCORE as f64 * ((score - min) as f64 / range as f64)) as i64,
    };
    Scores { normalized: raw.iter().map(normalize).collect(), raw }
}
