//! Whether a pod selects a node, by its node selector and its required node affinity. Counterpart:
//! `component-helpers/scheduling/corev1/nodeaffinity`.

use std::cmp::Ordering;

use k8s_openapi::api::core::v1::{NodeSelectorRequirement, NodeSelectorTerm, PodSpec};

/// Whether the pod may run on this node. `label` returns the value of a label of the node.
pub fn selects<'a>(pod: &PodSpec, node: &str, label: impl Fn(&str) -> Option<&'a str>) -> bool {
    let mut selected = pod.node_selector.iter().flatten();
    let affinity = pod.affinity.as_ref().and_then(|affinity| affinity.node_affinity.as_ref());
    let required =
        affinity.and_then(|affinity| affinity.required_during_scheduling_ignored_during_execution.as_ref());
    selected.all(|(name, value)| label(name) == Some(value))
        && required.is_none_or(|required| {
            required.node_selector_terms.iter().any(|term| matches(term, node, &label))
        })
}

/// Whether a node matches all requirements of a term. An empty term matches no node.
pub fn matches<'a>(term: &NodeSelectorTerm, node: &str, label: impl Fn(&str) -> Option<&'a str>) -> bool {
    let expressions = term.match_expressions.as_deref().unwrap_or_default();
    let fields = term.match_fields.as_deref().unwrap_or_default();
    let field = |name: &str| (name == "metadata.name").then_some(node);
    !(expressions.is_empty() && fields.is_empty())
        && expressions.iter().all(|requirement| holds(requirement, label(&requirement.key)))
        && fields.iter().all(|requirement| holds(requirement, field(&requirement.key)))
}

fn holds(requirement: &NodeSelectorRequirement, actual: Option<&str>) -> bool {
    let values = requirement.values.as_deref().unwrap_or_default();
    let is_listed = actual.is_some_and(|actual| values.iter().any(|value| value == actual));
    let number = |text: Option<&str>| text.and_then(|text| text.parse::<i64>().ok());
    let numbers = number(actual).zip(number(values.first().map(String::as_str)));
    let compared = numbers.map(|(actual, bound)| actual.cmp(&bound));
    match requirement.operator.as_str() {
        "In" => is_listed,
        "NotIn" => !is_listed,
        "Exists" => actual.is_some(),
        "DoesNotExist" => actual.is_none(),
        "Gt" => compared == Some(Ordering::Greater),
        "Lt" => compared == Some(Ordering::Less),
        _ => false,
    }
}
