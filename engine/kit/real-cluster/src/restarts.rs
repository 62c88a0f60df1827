//! Remembers which pods have just restarted a container. A first restart has no back-off, so the pod is unready too briefly
//! for a check to see it, or not at all. The count of restarts stays in the pod's status.

use std::collections::BTreeMap;
use std::time::Duration;

use k8s_openapi::api::core::v1::Pod;
use labkit_cluster::etcd::{KeyValue, KeyWrite};
use parking_lot::Mutex;
use tokio::time::Instant;

/// How long a restart counts as recent. A check that has to last is evaluated more often than this.
const RECENT_TIME: Duration = Duration::from_secs(5);

const PODS: &[u8] = b"/registry/pods/";

#[derive(Default)]
pub(crate) struct Restarts {
    /// The time of each pod's last restart, by the pod's uid. It is measured here, because a node's clock can differ.
    latest: Mutex<BTreeMap<String, Instant>>,
    /// While it is set, all restarts from this time on are recent.
    counted_since: Mutex<Option<Instant>>,
}

impl Restarts {
    pub fn observe(&self, write: &KeyWrite, now: Instant) {
        let Some(before) = write.before.as_ref().and_then(pod_of) else { return };
        let Some(after) = write.after.as_ref().and_then(pod_of) else { return };
        if restart_count(&after) > restart_count(&before)
            && let Some(uid) = after.metadata.uid
        {
            self.latest.lock().insert(uid, now);
        }
    }

    pub fn is_recent(&self, uid: &str, now: Instant) -> bool {
        let since = *self.counted_since.lock();
        let is_recent =
            |time: &Instant| now - *time < RECENT_TIME || since.is_some_and(|since| since <= *time);
        self.latest.lock().get(uid).is_some_and(is_recent)
    }

    pub fn count_since(&self, time: Option<Instant>) {
        *self.counted_since.lock() = time;
    }
}

fn pod_of(stored: &KeyValue) -> Option<Pod> {
    if !stored.key.starts_with(PODS) {
        return None;
    }
    serde_json::from_slice(&stored.value).ok()
}

/// Init containers do not count, because a pod that is ready has got past them.
fn restart_count(pod: &Pod) -> i32 {
    let containers = pod.status.iter().flat_map(|status| status.container_statuses.iter().flatten());
    containers.map(|container| container.restart_count).sum()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn ready_pod(restart_count: i32) -> KeyValue {
        let container = json!({"name": "web", "image": "web", "imageID": "", "ready": true, "restartCount": restart_count});
        let pod = json!({
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"uid": "one"},
            "status": {"containerStatuses": [container]},
        });
        KeyValue {
            key: "/registry/pods/default/web".into(),
            value: pod.to_string().into(),
            ..KeyValue::default()
        }
    }

    fn change(before: i32, after: i32) -> KeyWrite {
        KeyWrite { before: Some(ready_pod(before)), after: Some(ready_pod(after)), cause: None }
    }

    #[test]
    fn a_restart_is_seen_for_a_while_even_if_the_pod_was_never_unready() {
        let restarts = Restarts::default();
        let now = Instant::now();
        restarts.observe(&change(1, 1), now);
        assert!(!restarts.is_recent("one", now));

        restarts.observe(&change(1, 2), now);
        assert!(restarts.is_recent("one", now + Duration::from_secs(4)));
        assert!(!restarts.is_recent("another", now));
        assert!(!restarts.is_recent("one", now + RECENT_TIME));
        restarts.count_since(Some(now));
        assert!(restarts.is_recent("one", now + 10 * RECENT_TIME));
    }
}
