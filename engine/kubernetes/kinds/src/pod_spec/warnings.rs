//! Warnings for pods and pod templates. Counterpart: `pkg/api/pod/warnings.go`, `pkg/api/node/util.go`.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::core::v1;
use labkit_api::Object;
use labkit_api::validation::{is_dns1123_label, is_valid_label_value};

use super::{annotations, containers, effects};
use crate::validation::cursor::{Field, Place, at};
use crate::validation::volume_claims::{self, warn_of_fraction};
use crate::validation::volume_drivers::REMOVED;

const OLD_LABELS: &[(&str, &str)] = &[
    ("beta.kubernetes.io/arch", r#"deprecated since v1.14; use "kubernetes.io/arch" instead"#),
    ("beta.kubernetes.io/os", r#"deprecated since v1.14; use "kubernetes.io/os" instead"#),
    (
        "beta.kubernetes.io/instance-type",
        r#"deprecated since v1.17; use "node.kubernetes.io/instance-type" instead"#,
    ),
    (
        "failure-domain.beta.kubernetes.io/region",
        r#"deprecated since v1.17; use "topology.kubernetes.io/region" instead"#,
    ),
    (
        "failure-domain.beta.kubernetes.io/zone",
        r#"deprecated since v1.17; use "topology.kubernetes.io/zone" instead"#,
    ),
    ("app.kubernetes.io/created-by", "deprecated since v1.9"),
    (
        "scheduler.alpha.kubernetes.io/preferAvoidPods",
        "deprecated since v1.22; use Taints and Tolerations instead",
    ),
    ("node-role.kubernetes.io/master", r#"use "node-role.kubernetes.io/control-plane" instead"#),
];
const NO_SELECTOR: &str = "a null labelSelector results in matching no pod";
/// The parameter `used_in` of [`of_name`] for most workloads.
pub(crate) const POD_NAMES: &str = "Pod names and hostnames";

/// Returns the warning for a deprecated node label.
pub(crate) fn deprecated_label(name: &str) -> Option<&'static str> {
    OLD_LABELS.iter().find(|(label, _)| *label == name).map(|(_, warning)| *warning)
}

/// Warns if the field is the key of a deprecated node label.
pub(crate) fn of_label_key(key: Field<String>) {
    if let Some(warning) = deprecated_label(key.text()) {
        key.warn(&format!("{} is {warning}", key.text()));
    }
}

pub(crate) fn of_node_selector_term(term: Field<v1::NodeSelectorTerm>) {
    for requirement in at!(term.match_expressions).items() {
        of_label_key(at!(requirement.key));
        for value in at!(requirement.values).items() {
            for error in is_valid_label_value(value.text()) {
                value.warn(&format!("{} is invalid, {error}", value.text()));
            }
        }
    }
}

/// Warns about a name that is not a DNS label. `root` is the object, and `used_in` says where the name is used.
pub(crate) fn of_name(object: &Object, root: &Place<'_>, used_in: &str) {
    let errors = is_dns1123_label(&object.metadata.name);
    if !errors.is_empty() {
        let errors = errors.join(" ");
        root.below("metadata.name").warn(&format!(
            "this is used in {used_in}, which can result in surprising behavior; a DNS label is recommended: [{errors}]"
        ));
    }
}

pub(crate) fn of_template(template: Field<v1::PodTemplateSpec>) {
    let annotations = at!(template.metadata.annotations);
    of_spec(at!(template.spec), &annotations.to_map(), &annotations, true);
}

pub(crate) fn of_spec(
    spec: Field<v1::PodSpec>,
    annotations: &BTreeMap<String, String>,
    annotations_place: &Place<'_>,
    is_template: bool,
) {
    of_placement(spec);
    annotations::warn(annotations, annotations_place, spec, is_template);
    for volume in at!(spec.volumes).items() {
        let git_repo = ("gitRepo", "deprecated in v1.11, and disabled by default in v1.33+");
        for (name, warning) in REMOVED.into_iter().chain([git_repo]) {
            if volume.value.get(name).is_some() {
                volume.below(if name == "storageos" { "storageOS" } else { name }).warn(warning);
            }
        }
        volume_claims::warn(at!(volume.ephemeral.volume_claim_template.spec));
    }
    let ips = at!(spec.host_aliases).items().into_iter().map(|alias| at!(alias.ip));
    of_duplicates(ips.collect(), "ip");
    let secrets: Vec<_> =
        at!(spec.image_pull_secrets).items().into_iter().map(|secret| at!(secret.name)).collect();
    of_duplicates(secrets.clone(), "name");
    secrets.iter().filter(|name| name.is_empty()).for_each(|name| name.warn(r#"invalid empty name """#));
    let containers = containers::all(spec);
    containers.iter().copied().for_each(of_container);
    of_ports(&containers);
    let grace_period = at!(spec.termination_grace_period_seconds);
    if grace_period.number().is_some_and(|seconds| seconds < 0) {
        grace_period.warn("must be >= 0; negative values are invalid and will be treated as 1");
    }
    let affinity = at!(spec.affinity);
    for affinity in [at!(affinity.pod_affinity), at!(affinity.pod_anti_affinity).cast()] {
        let mut terms = at!(affinity.required_during_scheduling_ignored_during_execution).items();
        at!(affinity.preferred_during_scheduling_ignored_during_execution)
            .each(|weighted| terms.push(at!(weighted.pod_affinity_term)));
        let selectors = terms.into_iter().map(|term| at!(term.label_selector));
        selectors.filter(|selector| !selector.is_set()).for_each(|selector| selector.warn(NO_SELECTOR));
    }
    effects::warn(&spec);
}

fn of_placement(spec: Field<v1::PodSpec>) {
    for (label, entry) in at!(spec.node_selector).entries() {
        deprecated_label(label).inspect(|warning| entry.warn(warning));
    }
    let nodes = at!(spec.affinity.node_affinity);
    at!(nodes.required_during_scheduling_ignored_during_execution.node_selector_terms)
        .each(of_node_selector_term);
    at!(nodes.preferred_during_scheduling_ignored_during_execution)
        .each(|term| of_node_selector_term(at!(term.preference)));
    for constraint in at!(spec.topology_spread_constraints).items() {
        of_label_key(at!(constraint.topology_key));
        if !at!(constraint.label_selector).is_set() {
            at!(constraint.label_selector).warn(NO_SELECTOR);
        }
    }
}

fn of_duplicates(values: Vec<Field<String>>, noun: &str) {
    let mut seen = BTreeSet::new();
    for value in values.into_iter().filter(|value| !seen.insert(value.text())) {
        value.warn(&format!("duplicate {noun} {:?}", value.text()));
    }
}

fn of_container(container: Field<v1::Container>) {
    for name in ["memory", "ephemeral-storage"] {
        warn_of_fraction(at!(container.resources.limits).entry(name));
        warn_of_fraction(at!(container.resources.requests).entry(name));
    }
    let mut known = BTreeSet::new();
    for variable in at!(container.env).items() {
        let (name, value) = (at!(variable.name).text(), at!(variable.value).text());
        let own = format!("$({name})");
        let builds_on_it = value != own && value.contains(&own);
        if !known.insert(name) && !builds_on_it {
            variable.warn(&format!(
                "hides previous definition of {name:?}, which may be dropped when using apply"
            ));
        }
    }
}

/// Compares each port with the first one that has the same number, and with the first one that has the same name.
fn of_ports(containers: &[Field<v1::Container>]) {
    let ports: Vec<_> = containers.iter().flat_map(|container| at!(container.ports).items()).collect();
    let (mut by_number, mut by_name) = (BTreeMap::new(), BTreeMap::new());
    for (index, port) in ports.iter().copied().enumerate() {
        let (ip, host_port) = (at!(port.host_ip), at!(port.host_port));
        let (name, number, protocol) =
            (at!(port.name).text(), at!(port.container_port), at!(port.protocol).text());
        if ip.is_set() && !host_port.is_set() {
            let (number, ip) = (number.value, ip.text());
            port.warn(&format!(
                "hostIP set without hostPort: {{Name:{name} HostPort:0 ContainerPort:{number} Protocol:{protocol} HostIP:{ip}}}"
            ));
        }
        let first = *by_number.entry((number.number(), protocol)).or_insert(index);
        let other = ports[first];
        let (other_ip, other_port) = (at!(other.host_ip), at!(other.host_port));
        let relation = match (host_port.value == other_port.value, ip.value == other_ip.value) {
            _ if first == index => continue,
            (true, true) => "duplicate",
            _ if !host_port.is_set() || !other_port.is_set() => "overlapping",
            (true, false) if ip.is_set() != other_ip.is_set() => "dangerously ambiguous",
            _ => continue,
        };
        port.warn(&format!("{relation} port definition with {}", other.path()));
    }
    for (index, port) in ports.iter().copied().enumerate() {
        let name = at!(port.name).text();
        let first = *by_name.entry(name).or_insert(index);
        if !name.is_empty() && first != index {
            let first = ports[first].path();
            port.warn(&format!(
                "duplicate port name {name:?} with {first}, services and probes that select ports by name will use {first}"
            ));
        }
    }
}
