//! Determines when the change happened that an update of Endpoints publishes. Clients measure the delay with it.
//! Counterpart: `TriggerTimeTracker` in `k8s.io/endpointslice`.

use std::collections::BTreeMap;
use std::sync::Arc;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::{Pod, Service};
use labkit_api::ObjectKey;
use parking_lot::Mutex;

use crate::objects::name;
use crate::pods::condition;

/// The times that the last reconcile of each service saw.
#[derive(Debug, Default)]
pub(super) struct TriggerTimes(Mutex<BTreeMap<ObjectKey, ServiceTimes>>);

#[derive(Debug, Default)]
struct ServiceTimes {
    service: Option<Timestamp>,
    pods: BTreeMap<String, Timestamp>,
}

impl TriggerTimes {
    /// Returns the time of the earliest change since the last call, or `None` if the service and its pods are the same.
    pub fn next(&self, key: &ObjectKey, service: &Service, pods: &[Arc<Pod>]) -> Option<Timestamp> {
        let created = service.metadata.creation_timestamp.as_ref().map(|created| created.0);
        let times = ServiceTimes {
            service: created,
            pods: pods.iter().filter_map(|pod| Some((name(&**pod).to_owned(), changed(pod)?))).collect(),
        };
        let last = self.0.lock().insert(key.clone(), times).unwrap_or_default();
        let is_new = |pod: &Pod, time: Timestamp| last.pods.get(name(pod)).is_none_or(|known| time > *known);
        let of_pods = pods.iter().filter_map(|pod| changed(pod).filter(|time| is_new(pod, *time)));
        of_pods.chain(created.filter(|created| last.service.is_none_or(|known| *created > known))).min()
    }

    pub fn forget(&self, service: &ObjectKey) {
        self.0.lock().remove(service);
    }
}

/// Returns when the pod's readiness changed last. A pod without the condition changed at its creation.
fn changed(pod: &Pod) -> Option<Timestamp> {
    let ready = condition(pod, "Ready").and_then(|ready| ready.last_transition_time.as_ref());
    ready.or(pod.metadata.creation_timestamp.as_ref()).map(|time| time.0)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn pod(name: &str, ready: i64) -> Arc<Pod> {
        let ready = Timestamp::from_second(ready).unwrap().to_string();
        let condition = json!({"type": "Ready", "status": "True", "lastTransitionTime": ready});
        let pod = json!({"metadata": {"name": name}, "status": {"conditions": [condition]}});
        Arc::new(serde_json::from_value(pod).unwrap())
    }

    #[test]
    fn only_new_changes_count() {
        let created = Timestamp::from_second(10).unwrap().to_string();
        let service = serde_json::from_value(json!({"metadata": {"creationTimestamp": created}})).unwrap();
        let (times, key) = (TriggerTimes::default(), ObjectKey::new("default", "web"));
        let next = |pods: &[Arc<Pod>]| times.next(&key, &service, pods).map(Timestamp::as_second);
        assert_eq!(next(&[]), Some(10));
        assert_eq!(next(&[]), None);
        assert_eq!(next(&[pod("a", 20), pod("b", 30)]), Some(20));
        assert_eq!(next(&[pod("a", 20), pod("b", 40)]), Some(40));
        assert_eq!(next(&[pod("a", 20)]), None);
    }
}
