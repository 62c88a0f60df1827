//! NodeAffinity: filters nodes by `nodeSelector` and required affinity terms, and scores them by preferred terms.
//! Counterpart: `plugins/nodeaffinity` and `component-helpers/scheduling/corev1/nodeaffinity`.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::{self, Pod};
use labkit_client::node_affinity::{matches, selects};

use crate::cache::{NodeInfo, PodInfo};
use crate::framework::{Cluster, Rejection, ScorePlugin, Scores, SimpleFilter};
use crate::reason::Reason;

pub(super) struct NodeAffinity;

impl SimpleFilter for NodeAffinity {
    fn name(&self) -> &'static str {
        "NodeAffinity"
    }

    fn filter(&self, pod: &PodInfo, node: &NodeInfo) -> Result<(), Rejection> {
        match &pod.pod.spec {
            Some(spec) if !selects(spec, &node.name, |label| node.label(label)) => {
                Err(Rejection::unresolvable(Reason::NodeAffinity))
            }
            _ => Ok(()),
        }
    }

    /// The pods of a DaemonSet name their node in this way.
    fn node_names(&self, pod: &PodInfo) -> Option<BTreeSet<String>> {
        let required = affinity(&pod.pod)?.required_during_scheduling_ignored_during_execution.as_ref()?;
        let names: Option<Vec<_>> = required.node_selector_terms.iter().map(names_of).collect();
        names.map(|names| names.into_iter().flatten().collect())
    }
}

/// Returns the node names of a term, or `None` if it selects nodes by their labels only.
fn names_of(term: &v1::NodeSelectorTerm) -> Option<BTreeSet<String>> {
    let fields = term.match_fields.iter().flatten();
    let named = fields.filter(|field| field.key == "metadata.name" && field.operator == "In");
    let names = named.map(|field| field.values.iter().flatten().cloned().collect::<BTreeSet<_>>());
    names.reduce(|left, right| &left & &right)
}

impl ScorePlugin for NodeAffinity {
    fn name(&self) -> &'static str {
        "NodeAffinity"
    }

    /// Adds the weights of all matching preferred terms.
    fn score(&self, pod: &PodInfo, feasible: &[&NodeInfo], _cluster: &Cluster<'_>) -> Option<Scores> {
        preferred(&pod.pod).next()?;
        let sum = |node: &&NodeInfo| {
            let matching = preferred(&pod.pod)
                .filter(|term| matches(&term.preference, &node.name, |label| node.label(label)));
            matching.map(|term| i64::from(term.weight)).sum()
        };
        Some(Scores::scaled(feasible.iter().map(sum), false))
    }
}

fn affinity(pod: &Pod) -> Option<&v1::NodeAffinity> {
    pod.spec.as_ref()?.affinity.as_ref()?.node_affinity.as_ref()
}

fn preferred(pod: &Pod) -> impl Iterator<Item = &v1::PreferredSchedulingTerm> {
    affinity(pod)
        .and_then(|affinity| affinity.preferred_during_scheduling_ignored_during_execution.as_ref())
        .into_iter()
        .flatten()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{node, node_info, pod, scores};
    use serde_json::{Value, json};
    use std::sync::Arc;

    fn ssd_node() -> NodeInfo {
        node_info(node("n1", json!({"metadata": {"labels": {"disk": "ssd", "cores": "8"}}})), &[])
    }

    #[track_caller]
    fn check_required(terms: Value, expected: bool) {
        let required =
            json!({"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}});
        let info = PodInfo::new(Arc::new(pod(
            "a",
            json!({"containers": [], "affinity": {"nodeAffinity": required}}),
        )));
        assert_eq!(NodeAffinity.filter(&info, &ssd_node()).is_ok(), expected);
    }

    fn term(key: &str, operator: &str, values: &[&str]) -> Value {
        json!({"matchExpressions": [{"key": key, "operator": operator, "values": values}]})
    }

    #[test]
    fn a_node_matches_if_one_required_term_matches() {
        check_required(json!([term("disk", "In", &["ssd", "nvme"])]), true);
        check_required(json!([term("disk", "NotIn", &["ssd"])]), false);
        check_required(json!([term("disk", "NotIn", &["ssd"]), term("disk", "Exists", &[])]), true);
        check_required(json!([term("gpu", "DoesNotExist", &[])]), true);
        check_required(json!([term("cores", "Gt", &["4"])]), true);
        check_required(json!([term("cores", "Lt", &["8"])]), false);
        check_required(
            json!([{"matchFields": [{"key": "metadata.name", "operator": "In", "values": ["n1"]}]}]),
            true,
        );
        check_required(json!([{}]), false);
    }

    #[test]
    fn a_node_selector_requires_every_label() {
        let info =
            |selector| PodInfo::new(Arc::new(pod("a", json!({"containers": [], "nodeSelector": selector}))));
        assert!(NodeAffinity.filter(&info(json!({"disk": "ssd"})), &ssd_node()).is_ok());
        let refused =
            NodeAffinity.filter(&info(json!({"disk": "ssd", "gpu": "yes"})), &ssd_node()).unwrap_err();
        assert_eq!(refused.messages(), ["node(s) didn't match Pod's node affinity/selector"]);
    }

    #[test]
    fn preferred_terms_add_their_weights() {
        let preferred = json!([
            {"weight": 30, "preference": term("disk", "In", &["ssd"])},
            {"weight": 7, "preference": term("cores", "Exists", &[])},
            {"weight": 50, "preference": term("gpu", "Exists", &[])}]);
        let affinity =
            json!({"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": preferred}});
        let info = PodInfo::new(Arc::new(pod("a", json!({"containers": [], "affinity": affinity}))));
        assert_eq!(scores(&NodeAffinity, &info, [ssd_node()]), [37]);
    }
}
