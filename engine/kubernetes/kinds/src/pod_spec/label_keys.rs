//! `matchLabelKeys` and `mismatchLabelKeys`: adds the pod's own label values to the selectors when the pod is created.
//! Counterpart: `mutatePodAffinity`, `mutateTopologySpreadConstraints` in `pkg/registry/core/pod/strategy.go`.

use std::collections::BTreeMap;

use labkit_api::json::{items_mut, list};
use serde_json::{Value, json};

type Labels = BTreeMap<String, String>;

/// Completes the label selectors of a new pod's affinity terms and topology spread constraints.
pub(crate) fn apply_match_label_keys(spec: &mut Value, labels: &Labels) {
    for affinity in ["podAffinity", "podAntiAffinity"] {
        let Some(affinity) = spec.get_mut("affinity").and_then(|all| all.get_mut(affinity)) else { continue };
        for term in items_mut(affinity.get_mut("requiredDuringSchedulingIgnoredDuringExecution")) {
            merge_term(term, labels);
        }
        for preferred in items_mut(affinity.get_mut("preferredDuringSchedulingIgnoredDuringExecution")) {
            if let Some(term) = preferred.get_mut("podAffinityTerm") {
                merge_term(term, labels);
            }
        }
    }
    for constraint in items_mut(spec.get_mut("topologySpreadConstraints")) {
        merge_keys(constraint, "matchLabelKeys", "In", labels);
    }
}

fn merge_term(term: &mut Value, labels: &Labels) {
    merge_keys(term, "matchLabelKeys", "In", labels);
    merge_keys(term, "mismatchLabelKeys", "NotIn", labels);
}

/// A missing selector stays missing, because it matches nothing.
fn merge_keys(owner: &mut Value, field: &str, operator: &str, labels: &Labels) {
    let keys = list(owner, field).to_vec();
    let requirements = keys.iter().filter_map(Value::as_str).filter_map(|key| {
        let value = labels.get(key)?;
        Some(json!({"key": key, "operator": operator, "values": [value]}))
    });
    let requirements: Vec<Value> = requirements.collect();
    let Some(selector) = owner.get_mut("labelSelector").and_then(Value::as_object_mut) else { return };
    if requirements.is_empty() {
        return;
    }
    if let Some(all) = selector.entry("matchExpressions").or_insert_with(|| json!([])).as_array_mut() {
        all.extend(requirements);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn match_label_keys_add_the_pods_values_to_selectors() {
        let labels =
            Labels::from([("hash".to_owned(), "1".to_owned()), ("app".to_owned(), "web".to_owned())]);
        let term =
            json!({"labelSelector": {}, "matchLabelKeys": ["hash", "none"], "mismatchLabelKeys": ["app"]});
        let constraint =
            json!({"labelSelector": {"matchLabels": {"app": "web"}}, "matchLabelKeys": ["hash"]});
        let mut spec = json!({
            "affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}},
            "topologySpreadConstraints": [constraint, {"matchLabelKeys": ["hash"]}],
        });
        apply_match_label_keys(&mut spec, &labels);
        let hash = json!({"key": "hash", "operator": "In", "values": ["1"]});
        let term = &spec["affinity"]["podAntiAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"][0];
        assert_eq!(
            term["labelSelector"]["matchExpressions"],
            json!([hash, {"key": "app", "operator": "NotIn", "values": ["web"]}])
        );
        let constraints = &spec["topologySpreadConstraints"];
        assert_eq!(constraints[0]["labelSelector"]["matchExpressions"], json!([hash]));
        assert_eq!(constraints[1], json!({"matchLabelKeys": ["hash"]}));
    }
}
