//! Validation of the fields that the scheduler reads: affinity, topology spread, tolerations and scheduling gates.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::core::v1;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use labkit_api::validation::{is_dns1123_label, is_qualified_name, is_valid_label_value};

use crate::validation::cursor::{Field, Place, at, fields};
use crate::validation::{field, selectors};

pub(crate) const TAINT_EFFECTS: &[&str] = &["NoSchedule", "PreferNoSchedule", "NoExecute"];

pub(super) fn affinity(affinity: Field<v1::Affinity>) {
    fields!(affinity: v1::Affinity { node_affinity, pod_affinity, pod_anti_affinity });
    fields!(node_affinity: v1::NodeAffinity {
        required_during_scheduling_ignored_during_execution,
        preferred_during_scheduling_ignored_during_execution
    });
    required_during_scheduling_ignored_during_execution.if_set(selectors::node_selector);
    for term in preferred_during_scheduling_ignored_during_execution.items() {
        fields!(term: v1::PreferredSchedulingTerm { weight, preference });
        self::weight(weight);
        selectors::node_selector_term(preference, false);
    }
    fields!(pod_anti_affinity: v1::PodAntiAffinity {
        ;
        required_during_scheduling_ignored_during_execution,
        preferred_during_scheduling_ignored_during_execution
    });
    for affinity in [pod_affinity, pod_anti_affinity.cast()] {
        fields!(affinity: v1::PodAffinity {
            required_during_scheduling_ignored_during_execution,
            preferred_during_scheduling_ignored_during_execution
        });
        required_during_scheduling_ignored_during_execution.each(pod_term);
        for term in preferred_during_scheduling_ignored_during_execution.items() {
            fields!(term: v1::WeightedPodAffinityTerm { weight, pod_affinity_term });
            self::weight(weight);
            pod_term(pod_affinity_term);
        }
    }
}

fn weight(weight: Field<i32>) {
    weight.or_zero().within(1..=100, "must be in the range 1-100");
}

fn pod_term(term: Field<v1::PodAffinityTerm>) {
    fields!(term: v1::PodAffinityTerm {
        label_selector, namespace_selector, namespaces, match_label_keys, mismatch_label_keys, topology_key
    });
    selectors::label_selector(label_selector);
    selectors::label_selector(namespace_selector);
    namespaces.each(|name| term.below("namespace").check_as(name.text(), is_dns1123_label));
    label_keys(match_label_keys, label_selector);
    label_keys(mismatch_label_keys, label_selector);
    keys_are_not_selected(match_label_keys, label_selector, &term);
    let mismatched: BTreeSet<&str> = mismatch_label_keys.texts().into_iter().collect();
    for key in match_label_keys.items() {
        key.invalid_if(
            mismatched.contains(key.text()),
            "exists in both matchLabelKeys and mismatchLabelKeys",
        );
    }
    topology_key.require_with("can not be empty");
    topology_key.or_zero().check(is_qualified_name);
}

fn label_keys(keys: Field<Vec<String>>, selector: Field<LabelSelector>) {
    if selector.is_set() {
        keys.each(|key| _ = key.check(is_qualified_name));
    } else {
        keys.forbidden_if_set("must not be specified when labelSelector is not set");
    }
}

/// The server adds one requirement for each key to the selector, so only a second one is the user's.
fn keys_are_not_selected(keys: Field<Vec<String>>, selector: Field<LabelSelector>, owner: &Place<'_>) {
    let indexes: BTreeMap<&str, usize> = keys.texts().into_iter().zip(0..).collect();
    let mut selected: BTreeSet<&str> =
        at!(selector.match_labels).entries().iter().map(|(key, _)| *key).collect();
    for requirement in at!(selector.match_expressions).items() {
        let key = at!(requirement.key).text();
        if let (false, Some(index)) = (selected.insert(key), indexes.get(key)) {
            owner.key(&index.to_string()).invalid_as(key, "exists in both matchLabelKeys and labelSelector");
        }
    }
}

pub(super) fn topology_spread(constraints: Field<Vec<v1::TopologySpreadConstraint>>) {
    let pair = |own: Field<v1::TopologySpreadConstraint>| {
        format!("{{{}, {}}}", at!(own.topology_key).text(), at!(own.when_unsatisfiable).text())
    };
    let last: BTreeMap<String, usize> = constraints.items().into_iter().map(pair).zip(0..).collect();
    for (index, constraint) in constraints.items().into_iter().enumerate() {
        fields!(constraint: v1::TopologySpreadConstraint {
            max_skew, topology_key, when_unsatisfiable, min_domains, node_affinity_policy, node_taints_policy,
            match_label_keys, label_selector
        });
        max_skew.or_zero().positive();
        topology_key.require_with("can not be empty");
        when_unsatisfiable.or_zero().one_of(&["DoNotSchedule", "ScheduleAnyway"]);
        if last[&pair(constraint)] != index {
            let path = constraint.below("{topologyKey, whenUnsatisfiable}").path();
            constraint.add([field::duplicate(path, &pair(constraint))]);
        }
        min_domains.positive();
        if min_domains.is_set() && !when_unsatisfiable.is("DoNotSchedule") {
            let action = when_unsatisfiable.text();
            min_domains.invalid(&format!(
                "can only use minDomains if whenUnsatisfiable=DoNotSchedule, not {action}"
            ));
        }
        node_affinity_policy.one_of(&["Honor", "Ignore"]);
        node_taints_policy.one_of(&["Honor", "Ignore"]);
        label_keys(match_label_keys, label_selector);
        keys_are_not_selected(match_label_keys, label_selector, &constraint);
        selectors::label_selector(label_selector);
    }
}

pub(crate) fn toleration(toleration: Field<v1::Toleration>) {
    fields!(toleration: v1::Toleration { key, operator, value, effect, toleration_seconds });
    key.check(is_qualified_name);
    let detail = "operator must be Exists when `key` is empty, which means \"match all values and all keys\"";
    operator.invalid_if(key.is_empty() && !operator.is("Exists"), detail);
    let detail = "effect must be 'NoExecute' when `tolerationSeconds` is set";
    effect.invalid_if(toleration_seconds.is_set() && !effect.is("NoExecute"), detail);
    let value = value.reported_at(&operator);
    match operator.text() {
        "" | "Equal" => taint_value(value),
        "Exists" => value.invalid_if(value.is_set(), "value must be empty when `operator` is 'Exists'"),
        // These need a feature gate. Upstream's message lists them nevertheless.
        "Lt" | "Gt" => operator.unsupported(&["Equal", "Exists", "Lt", "Gt"]),
        _ => operator.unsupported(&["Equal", "Exists"]),
    }
    effect.one_of(TAINT_EFFECTS);
}

pub(crate) fn taint_value(value: Field<String>) {
    let errors = is_valid_label_value(value.text());
    value.invalid_if(!errors.is_empty(), &errors.join(";"));
}

pub(super) fn scheduling_gates(gates: Field<Vec<v1::PodSchedulingGate>>) {
    let mut names = BTreeSet::new();
    for gate in gates.items() {
        fields!(gate: v1::PodSchedulingGate { name });
        name.or_zero().reported_at(&gate).check(is_qualified_name).unique(&mut names);
    }
}
