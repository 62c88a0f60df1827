//! Decides which nodes get a missing pod and which pods are superfluous. Counterpart: `podsShouldBeOnNode`.

use std::sync::Arc;

use k8s_openapi::api::core::v1::Pod;
use labkit_client::pods::has_ended;

use super::state::{Changes, State};
use super::template::hash_of;
use crate::objects::is_being_deleted;
use crate::pods::{is_ready, node_name};

#[derive(Debug, Default)]
pub(super) struct Decision {
    pub changes: Changes,
    /// Terminated pods with their nodes. They are deleted and then replaced, failed ones after a back-off.
    pub terminated: Vec<(String, Arc<Pod>)>,
}

impl State<'_> {
    pub fn manage(&self) -> Decision {
        let mut decision = Decision::default();
        for (node, placement) in &self.placements {
            let pods = self.pods.get(node);
            let present = pods.into_iter().flatten().filter(|pod| !is_being_deleted(&***pod)).cloned();
            if !placement.may_stay {
                decision.changes.delete.extend(present);
                continue;
            }
            let (terminated, running): (Vec<_>, Vec<_>) = present.partition(|pod| has_ended(pod));
            decision.terminated.extend(terminated.into_iter().map(|pod| (node.clone(), pod)));
            let allows_surge = self.max_surge(1) > 0;
            if placement.should_run && (pods.is_none() || allows_surge && running.is_empty()) {
                decision.changes.create_on.push(node.clone());
            }
            decision.changes.delete.extend(if allows_surge {
                self.surplus_with_surge(running)
            } else {
                running.into_iter().skip(1).collect()
            });
        }
        // The scheduler can never bind a pod whose node was deleted.
        let without_node = self.pods.iter().filter(|(node, _)| !self.placements.contains_key(*node));
        let unbound = without_node.flat_map(|(_, pods)| pods).filter(|pod| node_name(pod).is_empty());
        decision.changes.delete.extend(unbound.filter(|pod| !is_being_deleted(&***pod)).cloned());
        decision
    }

    /// Returns the superfluous pods of one node during an update with `maxSurge`. One old pod stays until the new one
    /// is available.
    fn surplus_with_surge(&self, running: Vec<Arc<Pod>>) -> Vec<Arc<Pod>> {
        if running.len() <= 1 {
            return Vec::new();
        }
        let (new, old): (Vec<_>, Vec<_>) = running.into_iter().partition(|pod| hash_of(pod) == self.hash);
        let is_replaced = match (new.first(), old.first()) {
            (Some(new), Some(old)) => !is_ready(old) || self.is_available(new),
            _ => false,
        };
        new.into_iter().skip(1).chain(old.into_iter().skip(usize::from(!is_replaced))).collect()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::state::tests::{check_changes, set, state};

    #[track_caller]
    fn check(nodes: &[&str], expected: &str, terminated: usize) {
        let set = set(json!({"maxUnavailable": 1, "maxSurge": 0}));
        let decision = state(&set, nodes).manage();
        check_changes(&decision.changes, expected);
        assert_eq!(decision.terminated.len(), terminated);
    }

    #[test]
    fn each_eligible_node_has_one_pod() {
        check(&["", "r", "n", "!"], "+n0", 0);
        check(&["rrn"], "-n0-1 -n0-2", 0);
        check(&["!r"], "", 0);
    }

    #[test]
    fn a_terminated_pod_is_replaced_after_its_deletion() {
        check(&["f", "s", "t"], "", 2);
        check(&["rf"], "", 1);
    }

    #[track_caller]
    fn check_surge(nodes: &[&str], expected: &str) {
        let set = set(json!({"maxUnavailable": 0, "maxSurge": "10%"}));
        check_changes(&state(&set, nodes).manage().changes, expected);
    }

    #[test]
    fn with_surge_an_old_pod_stays_until_the_new_one_is_available() {
        check_surge(&["Rn", "Rr", "Nn"], "-n1-0 -n2-0");
        check_surge(&["t", "f", ""], "+n0 +n1 +n2");
        check_surge(&["RRnn"], "-n0-3 -n0-1");
    }
}
