//! VolumeRestrictions: only one pod at a time can use a claim with the access mode `ReadWriteOncePod`. Counterpart:
//! `plugins/volumerestrictions`, without its rules for disks of cloud providers.

use std::collections::BTreeSet;

use labkit_api::ObjectKey;

use crate::cache::{NodeInfo, PodInfo};
use crate::framework::{Cluster, ClusterEvent, FilterPlugin, NodeFilter, Prepared, Rejection};
use crate::objects::Objects;
use crate::reason::Reason;

pub(super) struct VolumeRestrictions;

impl FilterPlugin for VolumeRestrictions {
    fn name(&self) -> &'static str {
        "VolumeRestrictions"
    }

    fn prepare<'a>(&'a self, pod: &'a PodInfo, cluster: &'a Cluster<'a>) -> Prepared<'a> {
        let claims: BTreeSet<&str> = pod
            .claims
            .iter()
            .map(String::as_str)
            .filter(|name| is_exclusive(pod, name, cluster.objects))
            .collect();
        if claims.is_empty() {
            return Ok(None);
        }
        let mut users = Users { pod, claims, count: 0 };
        let pods = cluster.nodes.iter().flat_map(|node| node.pods.values());
        users.count = pods.filter(|other| users.includes(other)).count();
        Ok(Some(Box::new(users)))
    }

    fn queueing_hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool {
        match event {
            ClusterEvent::AssignedPodDeleted(gone) => {
                let gone = PodInfo::new(gone.clone());
                gone.key.namespace == pod.key.namespace && !gone.claims.is_disjoint(&pod.claims)
            }
            ClusterEvent::ObjectChanged { kind, key } => {
                *kind == "PersistentVolumeClaim" && pod.uses_claim(key)
            }
            _ => false,
        }
    }
}

fn is_exclusive(pod: &PodInfo, claim: &str, objects: &Objects) -> bool {
    let claim = objects.persistent_volume_claims.get(&ObjectKey::new(&pod.key.namespace, claim));
    let modes = claim.and_then(|claim| claim.spec.as_ref()?.access_modes.as_ref());
    modes.is_some_and(|modes| modes.iter().any(|mode| mode == "ReadWriteOncePod"))
}

/// The pods that already use one of the pod's exclusive claims.
struct Users<'a> {
    pod: &'a PodInfo,
    claims: BTreeSet<&'a str>,
    count: usize,
}

impl Users<'_> {
    fn includes(&self, other: &PodInfo) -> bool {
        other.key.namespace == self.pod.key.namespace
            && other.claims.iter().any(|claim| self.claims.contains(claim.as_str()))
    }
}

impl NodeFilter for Users<'_> {
    /// Concerns every node, because the other pod can run on any.
    fn filter(&self, _node: &NodeInfo) -> Result<(), Rejection> {
        if self.count == 0 { Ok(()) } else { Err(Rejection::resolvable(Reason::ExclusiveClaim)) }
    }

    fn add_pod(&mut self, pod: &PodInfo, _node: &NodeInfo) {
        self.count += usize::from(self.includes(pod));
    }

    fn remove_pod(&mut self, pod: &PodInfo, _node: &NodeInfo) {
        self.count -= usize::from(self.includes(pod));
    }
}
