//! The plugins in the order in which they run. Counterpart: `framework/plugins` and its default profile.

mod image_locality;
mod inter_pod_affinity;
mod node_affinity;
mod node_name;
mod node_ports;
mod node_resources_balanced_allocation;
mod node_resources_fit;
mod node_unschedulable;
mod pod_topology_spread;
mod scheduling_gates;
mod taint_toleration;
pub(crate) mod volume_binding;
mod volume_restrictions;
mod volume_zone;

use crate::framework::{FilterPlugin, ScorePlugin};

pub(crate) use scheduling_gates::is_gated;

/// Filter plugins. The first one that rejects a node gives the reason.
pub(crate) const FILTERS: &[&dyn FilterPlugin] = &[
    &node_unschedulable::NodeUnschedulable,
    &node_name::NodeName,
    &taint_toleration::TaintToleration,
    &node_affinity::NodeAffinity,
    &node_ports::NodePorts,
    &node_resources_fit::NodeResourcesFit,
    &volume_restrictions::VolumeRestrictions,
    &volume_binding::VolumeBinding,
    &volume_zone::VolumeZone,
    &pod_topology_spread::PodTopologySpread,
    &inter_pod_affinity::InterPodAffinity,
];

/// The alternative scores of NodeResourcesFit.
pub(crate) const MOST_ALLOCATED: &dyn ScorePlugin = &node_resources_fit::MostAllocated;

/// Score plugins, which rate the feasible nodes, and their weights.
pub(crate) const SCORES: &[(&dyn ScorePlugin, i64)] = &[
    (&taint_toleration::TaintToleration, 3),
    (&node_affinity::NodeAffinity, 2),
    (&node_resources_fit::LeastAllocated, 1),
    (&pod_topology_spread::PodTopologySpread, 2),
    (&inter_pod_affinity::InterPodAffinity, 2),
    (&node_resources_balanced_allocation::NodeResourcesBalancedAllocation, 1),
    (&image_locality::ImageLocality, 1),
];
