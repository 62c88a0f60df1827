//! Taints that controllers set on nodes. Counterpart: `controllerutil.SwapNodeControllerTaint`.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::{Node, Taint};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use labkit_client::Client;
use serde_json::json;

use crate::worker::ReconcileError;

pub(crate) const NOT_READY: &str = "node.kubernetes.io/not-ready";
pub(crate) const UNREACHABLE: &str = "node.kubernetes.io/unreachable";
pub(crate) const NO_EXECUTE: &str = "NoExecute";
pub(crate) const NO_SCHEDULE: &str = "NoSchedule";

/// Maximum number of immediate retries after a conflict.
const CONFLICTS_MAX: usize = 5;

pub(crate) fn taint(key: &str, effect: &str) -> Taint {
    Taint { key: key.to_owned(), effect: effect.to_owned(), ..Default::default() }
}

pub(crate) fn of(node: &Node) -> &[Taint] {
    node.spec.as_ref().and_then(|spec| spec.taints.as_deref()).unwrap_or_default()
}

/// Whether two taints have the same key and effect.
pub(crate) fn same(a: &Taint, b: &Taint) -> bool {
    a.key == b.key && a.effect == b.effect
}

pub(crate) fn has(node: &Node, key: &str, effect: &str) -> bool {
    of(node).iter().any(|taint| taint.key == key && taint.effect == effect)
}

/// Adds and removes taints of a node. Sends no write if nothing changes. Returns whether the taints changed.
pub(crate) async fn swap(
    client: &Client,
    node: &str,
    add: &[Taint],
    remove: &[Taint],
    now: Timestamp,
) -> Result<bool, ReconcileError> {
    let mut tries = 0;
    loop {
        let fresh = client.api::<Node>().get("", node).await?;
        let Some(taints) = swapped(of(&fresh), add, remove, now) else { return Ok(false) };
        let patch = json!({
            "metadata": {"resourceVersion": fresh.metadata.resource_version},
            "spec": {"taints": taints},
        });
        tries += 1;
        match client.api::<Node>().patch("", node, None, patch).await {
            Ok(_) => return Ok(true),
            Err(error) if error.is_conflict() && tries < CONFLICTS_MAX => {}
            Err(error) => return Err(error.into()),
        }
    }
}

fn swapped(present: &[Taint], add: &[Taint], remove: &[Taint], now: Timestamp) -> Option<Vec<Taint>> {
    let mut taints = present.to_vec();
    taints.retain(|taint| !remove.iter().any(|gone| same(gone, taint)));
    for new in add {
        match taints.iter_mut().find(|taint| same(taint, new)) {
            Some(taint) if taint.value == new.value => {}
            Some(taint) => *taint = Taint { time_added: Some(Time(now)), ..new.clone() },
            None => taints.push(Taint { time_added: Some(Time(now)), ..new.clone() }),
        }
    }
    (taints != present).then_some(taints)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn swapping_keeps_other_taints_and_sets_the_time() {
        let now: Timestamp = "2026-01-01T00:00:40Z".parse().unwrap();
        let present = [taint("mine", NO_SCHEDULE), taint(NOT_READY, NO_EXECUTE)];
        let unreachable = [taint(UNREACHABLE, NO_EXECUTE)];
        let taints = swapped(&present, &unreachable, &[taint(NOT_READY, NO_EXECUTE)], now).unwrap();
        assert_eq!(taints[0], present[0]);
        assert_eq!(taints[1].time_added, Some(Time(now)));
        assert_eq!(swapped(&taints, &unreachable, &[], now), None);
    }
}
