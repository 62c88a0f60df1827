//! Selects the endpoints that a node sends packets to. Counterpart: `CategorizeEndpoints`.

use super::service_port::{Endpoint, ServicePort};

/// The usable endpoints of a service port, seen from one node.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Selection<'a> {
    /// For the traffic policy `Cluster`.
    pub cluster: Vec<&'a Endpoint>,
    /// For the traffic policy `Local`.
    pub local: Vec<&'a Endpoint>,
    /// Whether any node has a usable endpoint.
    pub has_any: bool,
}

impl<'a> Selection<'a> {
    pub fn of(port: &'a ServicePort) -> Selection<'a> {
        let is_accessible = port.is_externally_accessible();
        // External addresses need the endpoints of the whole cluster even with the policy `Local`, because the policy
        // does not apply to clients within the cluster.
        let uses_cluster = !port.is_internal_local || is_accessible;
        let uses_local = port.is_internal_local || port.is_external_local && is_accessible;
        let select = |is_used: bool, is_eligible: &dyn Fn(&Endpoint) -> bool| {
            if is_used {
                usable(port.endpoints.iter().filter(|endpoint| is_eligible(endpoint)))
            } else {
                Vec::new()
            }
        };
        Selection {
            cluster: select(uses_cluster, &|_| true),
            local: select(uses_local, &|endpoint| endpoint.is_local),
            has_any: !usable(port.endpoints.iter()).is_empty(),
        }
    }

    /// Whether there is an endpoint for the traffic policy `Local`, or else for `Cluster`.
    pub fn serves(&self, is_local: bool) -> bool {
        if is_local { !self.local.is_empty() } else { self.has_any }
    }

    /// Returns the endpoints of both policies, without duplicates.
    pub fn reachable(&self) -> Vec<&'a Endpoint> {
        let mut all: Vec<&Endpoint> = self.cluster.iter().chain(&self.local).copied().collect();
        all.sort_by_key(|endpoint| endpoint.to_string());
        all.dedup();
        all
    }
}

/// Returns the ready endpoints. If there are none, returns those that still answer while they are being deleted.
fn usable<'a>(endpoints: impl Iterator<Item = &'a Endpoint>) -> Vec<&'a Endpoint> {
    let all: Vec<&Endpoint> = endpoints.collect();
    let select = |is_wanted: fn(&Endpoint) -> bool| -> Vec<&'a Endpoint> {
        all.iter().copied().filter(|endpoint| is_wanted(endpoint)).collect()
    };
    let ready = select(|endpoint| endpoint.is_ready);
    if ready.is_empty() { select(|endpoint| endpoint.is_serving_until_its_end) } else { ready }
}
