//! Decides which pods a rolling update replaces next. Counterpart: `pkg/controller/daemon/update.go`.

use std::collections::BTreeMap;
use std::sync::Arc;

use k8s_openapi::api::core::v1::Pod;

use super::state::{Changes, State};
use super::template::is_updated;
use crate::objects::is_being_deleted;

/// The pods of one node: at most one with the current template and one with an old template.
struct Versions<'a> {
    new: Option<&'a Arc<Pod>>,
    old: Option<&'a Arc<Pod>>,
}

impl State<'_> {
    /// Returns the next changes of the rolling update. They are empty if the update is complete or has to wait.
    pub fn update(&self) -> Changes {
        let desired = self.desired();
        let (max_surge, max_unavailable) = (self.max_surge(desired), self.max_unavailable(desired));
        if max_surge > 0 { self.surge(max_surge, desired) } else { self.replace(max_unavailable.max(1)) }
    }

    /// Returns the pods of each node, or `None` for a node with too many pods, which `manage` deletes first.
    fn versions(&self) -> BTreeMap<&str, Option<Versions<'_>>> {
        let wanted = self.placements.iter().filter(|(_, placement)| placement.should_run);
        let mut nodes: BTreeMap<&str, &[Arc<Pod>]> =
            wanted.map(|(node, _)| (&**node, Default::default())).collect();
        nodes.extend(self.pods.iter().map(|(node, pods)| (&**node, &**pods)));
        nodes.into_iter().map(|(node, pods)| (node, self.versions_on(pods))).collect()
    }

    fn versions_on<'a>(&self, pods: &'a [Arc<Pod>]) -> Option<Versions<'a>> {
        let mut versions = Versions { new: None, old: None };
        for pod in pods.iter().filter(|pod| !is_being_deleted(&***pod)) {
            let is_updated = is_updated(self.set, pod, self.hash);
            let version = if is_updated { &mut versions.new } else { &mut versions.old };
            if version.replace(pod).is_some() {
                return None;
            }
        }
        Some(versions)
    }

    /// Deletes old pods, so that at most `max_unavailable` nodes have no available pod. Old pods that are not available
    /// are always deleted.
    fn replace(&self, max_unavailable: usize) -> Changes {
        let mut unavailable = 0;
        let (mut delete, mut candidates) = (Vec::new(), Vec::new());
        for versions in self.versions().into_values() {
            match versions {
                Some(Versions { new: Some(new), old: None }) if self.is_available(new) => {}
                Some(Versions { new: None, old: Some(old) }) if self.is_available(old) => {
                    candidates.push(old.clone());
                }
                Some(Versions { new: None, old: Some(old) }) => {
                    delete.push(old.clone());
                    unavailable += 1;
                }
                _ => unavailable += 1,
            }
        }
        candidates.truncate(max_unavailable.saturating_sub(unavailable));
        delete.extend(candidates);
        Changes { create_on: Vec::new(), delete }
    }

    /// Creates new pods beside at most `max_surge` old ones, and deletes an old pod when the new one is available.
    fn surge(&self, max_surge: usize, desired: usize) -> Changes {
        let (mut available, mut surging) = (0, 0);
        let (mut changes, mut candidates, mut misplaced) = (Changes::default(), Vec::new(), Vec::new());
        for (node, versions) in self.versions() {
            let Some(Versions { new, old }) = versions else {
                surging += 1;
                continue;
            };
            available += usize::from(old.or(new).is_some_and(|pod| self.is_available(pod)));
            let Some(old) = old else { continue };
            let should_run = self.placement(node).should_run;
            match (new, self.is_available(old)) {
                (Some(new), _) if self.is_available(new) => changes.delete.push(old.clone()),
                (Some(_), _) => surging += 1,
                (None, true) if should_run => candidates.push(node.to_owned()),
                (None, true) => misplaced.push(old.clone()),
                (None, false) if should_run => changes.create_on.push(node.to_owned()),
                (None, false) => changes.delete.push(old.clone()),
            }
        }
        // A pod on a node that should not run it stays until enough other pods are available.
        misplaced.truncate(available.saturating_sub(desired));
        changes.delete.extend(misplaced);
        candidates.truncate(max_surge.saturating_sub(surging));
        changes.create_on.extend(candidates);
        changes
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::super::state::tests::{check_changes, set, state};

    #[track_caller]
    fn check(rolling_update: Value, nodes: &[&str], expected: &str) {
        check_changes(&state(&set(rolling_update), nodes).update(), expected);
    }

    #[test]
    fn old_pods_are_replaced_within_max_unavailable() {
        let one = || json!({"maxUnavailable": 1, "maxSurge": 0});
        check(one(), &["R", "R", "R"], "-n0-0");
        check(one(), &["r", "n", "R"], "");
        check(one(), &["r", "t", "R"], "");
        check(one(), &["r", "r", "R"], "-n2-0");
        check(one(), &["r", "r", "r"], "");
        check(json!({"maxUnavailable": "50%", "maxSurge": 0}), &["R", "R", "R"], "-n0-0 -n1-0");
    }

    #[test]
    fn old_pods_that_are_not_available_are_replaced_at_once() {
        check(json!({"maxUnavailable": 1, "maxSurge": 0}), &["R", "N", "N"], "-n1-0 -n2-0");
    }

    #[test]
    fn with_surge_new_pods_start_before_old_ones_end() {
        let one = || json!({"maxUnavailable": 0, "maxSurge": 1});
        check(one(), &["R", "R"], "+n0");
        check(one(), &["Rn", "R"], "");
        check(one(), &["Rr", "R"], "+n1 -n0-0");
        check(one(), &["N", "R"], "+n0 +n1");
        check(one(), &["!R", "r"], "-n0-0");
        check(one(), &["!R", "n"], "");
    }
}
