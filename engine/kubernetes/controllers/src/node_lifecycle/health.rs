//! Evaluates the heartbeats of a node. Counterpart: `tryUpdateNodeHealth`.

use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::{Node, NodeCondition};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

/// The state of a node at the last check.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct NodeHealth {
    /// The Ready condition at the last check.
    ready: Option<NodeCondition>,
    /// The last renewal of the node's lease.
    renewed: Option<Timestamp>,
    /// Time at which the controller noticed the last heartbeat. It uses the monotonic clock, because a lab can change
    /// the date.
    probed: Duration,
}

impl NodeHealth {
    /// Starts a new grace period.
    pub fn restart_grace_period(&mut self, at: Duration) {
        self.probed = at;
    }
}

/// The current time on the monotonic clock and as a date.
#[derive(Debug, Clone, Copy)]
pub(super) struct Moment {
    pub elapsed: Duration,
    pub date: Timestamp,
}

/// Times without a heartbeat after which a node becomes Unknown.
#[derive(Debug, Clone, Copy)]
pub(super) struct GracePeriods {
    pub monitor: Duration,
    pub startup: Duration,
}

/// The result of a health check.
#[derive(Debug, PartialEq)]
pub(super) struct HealthCheck {
    pub health: NodeHealth,
    /// Status of the Ready condition before this check: `True`, `False` or `Unknown`.
    pub observed: String,
    /// Status of the Ready condition after this check, or `None` if the node has no such condition.
    pub current: Option<String>,
    /// The node's new conditions, if they changed.
    pub conditions: Option<Vec<NodeCondition>>,
}

pub(super) fn ready(node: &Node) -> Option<&NodeCondition> {
    let conditions = node.status.as_ref()?.conditions.as_ref()?;
    conditions.iter().find(|condition| condition.type_ == "Ready")
}

pub(super) fn is_ready(node: &Node) -> bool {
    ready(node).is_some_and(|ready| ready.status == "True")
}

/// `renewed` is the date of the last renewal of the node's lease.
pub(super) fn check(
    node: &Node,
    renewed: Option<Timestamp>,
    known: Option<&NodeHealth>,
    at: Moment,
    grace: GracePeriods,
) -> HealthCheck {
    let ready = ready(node);
    let grace = if ready.is_some() { grace.monitor } else { grace.startup };
    let mut health = probe(node, ready, known, at);
    // Grading can set the date back, after which a new renewal has an earlier date.
    let is_set_back = health.renewed > Some(at.date) && renewed != health.renewed;
    if renewed.is_some() && (renewed > health.renewed || is_set_back) {
        health.renewed = renewed;
        health.probed = at.elapsed;
    }
    let observed = ready.map_or_else(|| "Unknown".to_owned(), |ready| ready.status.clone());
    let mut check =
        HealthCheck { observed, current: ready.map(|ready| ready.status.clone()), conditions: None, health };
    // `>=` instead of upstream's `>`. Upstream's checks drift on a real clock, so that the one due at the end of the
    // grace period happens shortly after it.
    if at.elapsed >= check.health.probed + grace && ready.is_none_or(|ready| ready.status != "Unknown") {
        let conditions = unknown(node, at.date);
        check.health.ready = conditions.iter().find(|condition| condition.type_ == "Ready").cloned();
        check.current = Some("Unknown".to_owned());
        check.conditions = Some(conditions);
    }
    check
}

/// Updates the node's state. A changed Ready condition or a renewed lease is a heartbeat.
fn probe(node: &Node, ready: Option<&NodeCondition>, known: Option<&NodeHealth>, at: Moment) -> NodeHealth {
    let with_heartbeat = |probed| NodeHealth { ready: ready.cloned(), renewed: None, probed };
    let Some(known) = known else {
        let silent_since = match (ready, &node.metadata.creation_timestamp) {
            (None, Some(created)) => {
                Duration::try_from(at.date.duration_since(created.0)).unwrap_or_default()
            }
            _ => Duration::ZERO,
        };
        return with_heartbeat(at.elapsed.saturating_sub(silent_since));
    };
    let heartbeat =
        |condition: Option<&NodeCondition>| condition.map(|ready| ready.last_heartbeat_time.clone());
    if heartbeat(known.ready.as_ref()) == heartbeat(ready) {
        return NodeHealth { ready: ready.cloned(), ..known.clone() };
    }
    NodeHealth { renewed: known.renewed, ..with_heartbeat(at.elapsed) }
}

fn unknown(node: &Node, now: Timestamp) -> Vec<NodeCondition> {
    let mut conditions =
        node.status.as_ref().and_then(|status| status.conditions.clone()).unwrap_or_default();
    for type_ in ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"] {
        match conditions.iter_mut().find(|condition| condition.type_ == type_) {
            None => conditions.push(NodeCondition {
                type_: type_.to_owned(),
                status: "Unknown".to_owned(),
                reason: Some("NodeStatusNeverUpdated".to_owned()),
                message: Some("Kubelet never posted node status.".to_owned()),
                last_heartbeat_time: node.metadata.creation_timestamp.clone(),
                last_transition_time: Some(Time(now)),
            }),
            Some(condition) if condition.status != "Unknown" => {
                condition.status = "Unknown".to_owned();
                condition.reason = Some("NodeStatusUnknown".to_owned());
                condition.message = Some("Kubelet stopped posting node status.".to_owned());
                condition.last_transition_time = Some(Time(now));
            }
            Some(_) => {}
        }
    }
    conditions
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    const GRACE: GracePeriods =
        GracePeriods { monitor: Duration::from_secs(40), startup: Duration::from_secs(60) };

    fn at(second: u64) -> Moment {
        let epoch: Timestamp = "2026-01-01T00:00:00Z".parse().unwrap();
        let elapsed = Duration::from_secs(second);
        Moment { elapsed, date: epoch + elapsed }
    }

    fn node(conditions: Value) -> Node {
        let value = json!({
            "metadata": {"name": "worker1", "creationTimestamp": "2026-01-01T00:00:00Z"},
            "status": {"conditions": conditions},
        });
        serde_json::from_value(value).unwrap()
    }

    fn ready_node(heartbeat: &str) -> Node {
        node(json!([{"type": "Ready", "status": "True", "lastHeartbeatTime": heartbeat}]))
    }

    #[test]
    fn a_silent_node_becomes_unknown_after_the_grace_period() {
        let node = ready_node("2026-01-01T00:00:00Z");
        let first = check(&node, None, None, at(5), GRACE);
        assert_eq!(first.current.as_deref(), Some("True"));
        let second = check(&node, None, Some(&first.health), at(40), GRACE);
        assert_eq!(second.conditions, None);
        let third = check(&node, None, Some(&second.health), at(45), GRACE);
        assert_eq!((&*third.observed, third.current.as_deref()), ("True", Some("Unknown")));
        let conditions = third.conditions.unwrap();
        assert_eq!(conditions.len(), 4);
        assert_eq!(conditions[0].message.as_deref(), Some("Kubelet stopped posting node status."));
        assert_eq!(conditions[1].message.as_deref(), Some("Kubelet never posted node status."));
    }

    #[test]
    fn a_renewal_is_a_heartbeat_after_the_date_was_set_back() {
        let node = ready_node("2026-01-01T00:00:00Z");
        let first = check(&node, Some(at(600).date), None, at(600), GRACE);
        let set_back = Moment { date: at(100).date, ..at(700) };
        assert_eq!(check(&node, Some(at(100).date), Some(&first.health), set_back, GRACE).conditions, None);
    }

    #[test]
    fn a_lease_renewal_or_a_new_status_is_a_heartbeat() {
        let first = check(&ready_node("2026-01-01T00:00:00Z"), None, None, at(0), GRACE);
        let renewed = at(30).date;
        let second =
            check(&ready_node("2026-01-01T00:00:00Z"), Some(renewed), Some(&first.health), at(30), GRACE);
        let third =
            check(&ready_node("2026-01-01T00:00:00Z"), Some(renewed), Some(&second.health), at(69), GRACE);
        assert_eq!(third.conditions, None);
        let fourth =
            check(&ready_node("2026-01-01T00:01:10Z"), Some(renewed), Some(&third.health), at(75), GRACE);
        let fifth =
            check(&ready_node("2026-01-01T00:01:10Z"), Some(renewed), Some(&fourth.health), at(110), GRACE);
        assert_eq!(fifth.conditions, None);
    }

    #[test]
    fn a_node_without_heartbeats_has_the_startup_grace_period() {
        let silent = node(json!([]));
        let first = check(&silent, None, None, at(20), GRACE);
        assert_eq!(first.conditions, None);
        let second = check(&silent, None, Some(&first.health), at(65), GRACE);
        assert_eq!(second.conditions.unwrap()[0].reason.as_deref(), Some("NodeStatusNeverUpdated"));
    }
}
