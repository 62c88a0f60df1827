//! VolumeZone: a node must be in the zone and the region of the pod's volumes, as their labels say. Counterpart:
//! `plugins/volumezone`.

use std::sync::Arc;

use k8s_openapi::api::core::v1::PersistentVolume;
use labkit_api::ObjectKey;

use crate::cache::{NodeInfo, PodInfo};
use crate::framework::{Cluster, ClusterEvent, FilterPlugin, NodeFilter, Prepared, Rejection};

/// Labels of volumes and nodes. The old names mean the same.
const LABELS: [(&str, &str); 4] = [
    ("topology.kubernetes.io/zone", "topology.kubernetes.io/zone"),
    ("topology.kubernetes.io/region", "topology.kubernetes.io/region"),
    ("failure-domain.beta.kubernetes.io/zone", "topology.kubernetes.io/zone"),
    ("failure-domain.beta.kubernetes.io/region", "topology.kubernetes.io/region"),
];
use crate::plugins::volume_binding::concerns_volumes;
use crate::reason::Reason;

pub(super) struct VolumeZone;

impl FilterPlugin for VolumeZone {
    fn name(&self) -> &'static str {
        "VolumeZone"
    }

    fn prepare<'a>(&'a self, pod: &'a PodInfo, cluster: &'a Cluster<'a>) -> Prepared<'a> {
        let volume = |name: &String| -> Option<&'a Arc<PersistentVolume>> {
            let claims = &cluster.objects.persistent_volume_claims;
            let claim = claims.get(&ObjectKey::new(&pod.key.namespace, name))?;
            let volume = claim.spec.as_ref()?.volume_name.as_deref()?;
            cluster.objects.persistent_volumes.get(&ObjectKey::new("", volume))
        };
        let volumes = pod.claims.iter().filter_map(volume);
        let places: Vec<Place<'_>> = volumes.flat_map(|volume| places_of(volume)).collect();
        Ok((!places.is_empty()).then(|| Box::new(places) as Box<dyn NodeFilter>))
    }

    fn queueing_hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool {
        match event {
            ClusterEvent::NodeAdded(_) => true,
            ClusterEvent::NodeUpdated { old, new } => old.metadata.labels != new.metadata.labels,
            ClusterEvent::ObjectChanged { kind, key } => concerns_volumes(pod, kind, key),
            _ => false,
        }
    }
}

/// A zone or region of a volume.
struct Place<'a> {
    label: &'static str,
    current_label: &'static str,
    /// Several zones are separated by `__`.
    values: &'a str,
}

fn places_of(volume: &PersistentVolume) -> impl Iterator<Item = Place<'_>> {
    LABELS.iter().filter_map(|(label, current_label)| {
        let values = volume.metadata.labels.as_ref()?.get(*label)?;
        Some(Place { label, current_label, values })
    })
}

impl NodeFilter for Vec<Place<'_>> {
    fn filter(&self, node: &NodeInfo) -> Result<(), Rejection> {
        // A node without any of the labels can use all volumes.
        if LABELS.iter().all(|(label, _)| node.label(label).is_none()) {
            return Ok(());
        }
        let matches = |place: &Place<'_>| {
            let own = node.label(place.label).or_else(|| node.label(place.current_label));
            own.is_some_and(|own| place.values.split("__").any(|value| value == own))
        };
        if self.iter().all(matches) { Ok(()) } else { Err(Rejection::unresolvable(Reason::VolumeZone)) }
    }
}
