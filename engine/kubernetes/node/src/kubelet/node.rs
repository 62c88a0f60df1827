//! Registers the node and keeps its status up to date. Counterpart: `kubelet_node_status.go`.
//!
//! Upstream checks every 10 s whether the node's status changed. Here a check needs a trigger: a pulled image, a late
//! heartbeat (a controller may have marked the node as unreachable), or 5 minutes without a report. The check then runs
//! at the next of upstream's 10-second ticks. A pressure or a shutdown is reported at once, so that the scheduler sends no
//! pods that the node would reject.

use std::time::Duration;

use k8s_openapi::api::core::v1::{Node, NodeStatus, ObjectReference};
use labkit_client::{Decode, Encode, Error, EventType, Kind, PatchKind};
use labkit_sim::{log_error, log_info, watch};
use serde_json::{Value, json};
use tokio::time::Instant;

use super::node_status::{CONDITIONS, Facts, PROBLEMS, labels, node, status};
use super::times::next_tick;
use super::{Kubelet, lease, status_patch};

const REGISTER_FIRST: Duration = Duration::from_millis(100);
const REGISTER_MAX: Duration = Duration::from_secs(7);
/// Number of attempts to write a status before the kubelet waits for the next period.
const STATUS_TRIES: u32 = 5;

/// Registers the node, then renews its lease and reports its status. Never returns.
pub(super) async fn run(kubelet: Kubelet) {
    kubelet.event("Starting", "Starting kubelet.".to_owned());
    for (_, _, _, event) in CONDITIONS.iter().filter(|(type_, ..)| *type_ != "Ready") {
        kubelet.event(event, format!("Node {} status is now: {event}", kubelet.node_name()));
    }
    let mut wait = REGISTER_FIRST;
    let is_new = loop {
        match kubelet.register().await {
            Ok(is_new) => break is_new,
            Err(error) => {
                log_error(|| {
                    let (why, node) = (error.to_string(), kubelet.node_name());
                    format!("\"Unable to register node with API server\" err={why:?} node={node:?}")
                });
                tokio::time::sleep(wait).await;
            }
        }
        wait = (wait * 2).min(REGISTER_MAX);
    };
    log_info(0, || format!("\"Successfully registered node\" node={:?}", kubelet.node_name()));
    let (late, renewed_late) = watch::channel(());
    labkit_sim::spawn(lease::run(kubelet.clone(), late));
    run_status_updates(kubelet, renewed_late, is_new).await;
}

async fn run_status_updates(kubelet: Kubelet, mut renewed_late: watch::Receiver<()>, is_new: bool) {
    let config = kubelet.machine.config().clone();
    let mut images = kubelet.machine.images_changed();
    let mut health = kubelet.health.subscribe();
    let began = Instant::now();
    let mut reported = Instant::now();
    let mut is_due = !is_new;
    loop {
        if is_due {
            let mut tries = 0;
            while tries < STATUS_TRIES
                && let Err(error) = kubelet.report_status().await
            {
                log_error(|| {
                    let why = error.to_string();
                    format!("\"Error updating node status, will retry\" err={why:?}")
                });
                tries += 1;
            }
            if tries < STATUS_TRIES {
                reported = Instant::now();
            }
            is_due = tries == STATUS_TRIES;
        }
        let again = if is_due { Instant::now() } else { reported + config.node_status_report_frequency };
        tokio::select! {
            biased;
            Ok(()) = health.changed() => {
                is_due = true;
                continue;
            }
            Ok(()) = images.changed() => {}
            Ok(()) = renewed_late.changed() => {}
            () = tokio::time::sleep_until(again) => {}
        }
        is_due = true;
        let tick = next_tick(began, config.node_status_update_frequency);
        let _ = tokio::time::timeout_at(tick, health.changed()).await;
    }
}

impl Kubelet {
    /// Creates the node's object, or updates the existing one. Returns whether it was created.
    async fn register(&self) -> Result<bool, Error> {
        let boot_id = self.machine.boot_id();
        let own = node(&self.facts(&boot_id, &self.machine.machine_id(), &self.machine.images()));
        let nodes = self.client.api::<Node>();
        match nodes.create(&own).await {
            Err(error) if error.is_already_exists() => {}
            other => return other.map(|_| true),
        }
        let live = nodes.get("", self.node_name()).await?;
        let booted = live.status.and_then(|status| status.node_info).map(|info| info.boot_id);
        if booted.is_some_and(|booted| booted != boot_id) {
            let message = format!("Node {} has been rebooted, boot id: {boot_id}", self.node_name());
            self.warn("Rebooted", message);
        }
        let has = live.metadata.labels.unwrap_or_default();
        let wants = labels(self.machine.config());
        if wants.iter().any(|(name, value)| has.get(name) != Some(value)) {
            nodes.patch("", self.node_name(), None, json!({"metadata": {"labels": wants}})).await?;
        }
        Ok(false)
    }

    /// Writes the node's status with a new heartbeat time.
    async fn report_status(&self) -> Result<(), Error> {
        let nodes = Node::resource();
        let client = self.client.with_timeout(self.machine.config().node_status_update_frequency);
        let live = client.get(&nodes, "", self.node_name()).await?;
        let before = live.rest.get("status").cloned().unwrap_or_else(|| json!({}));
        let known: NodeStatus = Decode::from_value(&before).unwrap_or_default();
        let (boot_id, machine_id) = (self.machine.boot_id(), self.machine.machine_id());
        let own = status(&self.facts(&boot_id, &machine_id, &self.machine.images()), Some(&known));
        let Some(change) = status_patch::patch(&before, merge_status(&before, &own)) else { return Ok(()) };
        let patch = json!({"status": change});
        client.patch(&nodes, "", self.node_name(), Some("status"), PatchKind::Strategic, patch).await?;
        for (type_, _, _, problem) in PROBLEMS {
            let is_true = holds(&own, type_);
            if is_true != holds(&known, type_) {
                let normal =
                    CONDITIONS.iter().find(|normal| normal.0 == type_ && is_true == (type_ == "Ready"));
                let event = normal.map_or(problem, |normal| normal.3);
                self.event(event, format!("Node {} status is now: {event}", self.node_name()));
            }
        }
        Ok(())
    }

    fn facts<'a>(
        &'a self,
        boot_id: &'a str,
        machine_id: &'a str,
        images: &'a std::collections::BTreeMap<String, crate::machine::StoredImage>,
    ) -> Facts<'a> {
        let health = *self.health.borrow();
        Facts { config: self.machine.config(), boot_id, machine_id, images, health, now: self.now() }
    }

    fn event(&self, reason: &'static str, message: String) {
        self.events.event(self.node_reference(), EventType::Normal, reason, message);
    }

    pub(super) fn warn(&self, reason: &'static str, message: String) {
        self.events.event(self.node_reference(), EventType::Warning, reason, message);
    }

    /// References the node with its name as the uid, as upstream does, because the kubelet emits events before it knows
    /// the node's uid.
    fn node_reference(&self) -> ObjectReference {
        ObjectReference {
            kind: Some("Node".to_owned()),
            name: Some(self.node_name().to_owned()),
            uid: Some(self.node_name().to_owned()),
            ..ObjectReference::default()
        }
    }
}

fn holds(status: &NodeStatus, condition: &str) -> bool {
    status.conditions.iter().flatten().any(|own| own.type_ == condition && own.status == "True")
}

/// Returns the live status with the kubelet's fields replaced. Resources and conditions of other writers stay.
fn merge_status(live: &Value, own: &NodeStatus) -> Value {
    let mut merged = live.clone();
    let Value::Object(own) = own.to_value() else {
        return merged;
    };
    // An extended resource that someone has added to the capacity is allocatable, until it is removed.
    if let Some(allocatable) = merged.get_mut("allocatable").and_then(Value::as_object_mut) {
        let capacity = live["capacity"].as_object().into_iter().flatten();
        allocatable.retain(|name, _| !name.contains('/'));
        allocatable
            .extend(capacity.filter(|own| own.0.contains('/')).map(|own| (own.0.clone(), own.1.clone())));
    }
    for (field, value) in own {
        match (field.as_str(), value) {
            ("capacity" | "allocatable", Value::Object(amounts)) => {
                for (name, amount) in amounts {
                    merged[&field][&name] = amount;
                }
            }
            ("conditions", Value::Array(own)) => {
                let is_own = |other: &Value| own.iter().any(|condition| condition["type"] == other["type"]);
                let others = live["conditions"].as_array().cloned().unwrap_or_default();
                let others = others.into_iter().filter(|other| !is_own(other));
                merged[&field] = others.chain(own.iter().cloned()).collect();
            }
            (_, value) => merged[&field] = value,
        }
    }
    merged
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn conditions_and_resources_of_other_writers_stay() {
        let live = json!({
            "capacity": {"cpu": "1", "example.com/fpga": "2"}, "allocatable": {"example.com/gone": "1"},
            "conditions": [{"type": "NetworkUnavailable", "status": "False"}, {"type": "Ready", "status": "Unknown"}],
        });
        let own: NodeStatus = serde_json::from_value(json!({
            "capacity": {"cpu": "4"}, "conditions": [{"type": "Ready", "status": "True"}],
        }))
        .unwrap();
        let expected = json!({
            "capacity": {"cpu": "4", "example.com/fpga": "2"}, "allocatable": {"example.com/fpga": "2"},
            "conditions": [{"type": "NetworkUnavailable", "status": "False"}, {"type": "Ready", "status": "True"}],
        });
        assert_eq!(merge_status(&live, &own), expected);
    }
}
