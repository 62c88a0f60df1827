//! Decides which volumes to attach and to detach, and what to report. Counterpart: `reconciler` and
//! `ActualStateOfWorld`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::api::core::v1::{AttachedVolume, Node, ObjectReference, PersistentVolume, Pod};
use labkit_api::{Object, ObjectKey};
use labkit_client::{EventType, Store, reference};
use serde_json::Value;
use tokio::time::Instant;

use super::desired::{Attachment, Desired, is_managed};
use crate::nodes::{is_out_of_service, is_ready};
use crate::objects::name;

/// Time that an attacher has before pods get a warning.
const ATTACH_TIMEOUT: Duration = Duration::from_secs(2 * 60);
/// Time after which a volume is detached from a node that is not ready, although it may still be mounted.
const UNMOUNT_TIMEOUT: Duration = Duration::from_secs(6 * 60);
const FAILED: &str = "FailedAttachVolume";

pub(super) struct Observed {
    pub attachments: Store<Object>,
    pub volumes: Store<PersistentVolume>,
    pub nodes: Store<Node>,
    /// Whether [`UNMOUNT_TIMEOUT`] applies.
    pub forces_detach: bool,
}

#[derive(Default)]
pub(super) struct Plan {
    /// New values of `status.volumesAttached`, by node.
    pub node_statuses: Vec<(String, Option<Vec<AttachedVolume>>)>,
    pub detach: Vec<Attachment>,
    pub attach: Vec<Attachment>,
    pub events: Vec<(ObjectReference, EventType, &'static str, String)>,
    pub next_timeout: Option<Duration>,
}

impl Plan {
    /// Whether the timeout has ended. If not, the controller reconciles again at its end.
    fn has_timed_out(&mut self, since: Instant, timeout: Duration) -> bool {
        let left = timeout.saturating_sub(since.elapsed());
        if !left.is_zero() {
            self.next_timeout = Some(self.next_timeout.map_or(left, |next| next.min(left)));
        }
        left.is_zero()
    }
}

/// What the controller remembers between reconciles. A new process reads the attachments, and its timeouts start again.
#[derive(Default)]
pub(super) struct State {
    /// The attachments that exist or have been requested, by name.
    known: BTreeMap<String, Known>,
    /// Names of the attachments that wait for another node, and whose pods have got an event about it.
    blocked: BTreeSet<String>,
}

struct Known {
    attachment: Attachment,
    /// The VolumeAttachment. It is absent until the cache has it.
    object: Option<Arc<Object>>,
    requested_at: Instant,
    unused_since: Option<Instant>,
    /// The outcome that the last event reported.
    reported: Option<Result<(), String>>,
}

impl State {
    pub fn plan(&mut self, desired: &Desired, observed: &Observed) -> Plan {
        self.observe(observed);
        let mut plan = Plan::default();
        self.add_desired(desired, &mut plan);
        let mut attached: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for (name, known) in &mut self.known {
            if known.object.as_ref().is_some_and(|object| object.metadata.is_being_deleted()) {
                continue;
            }
            if let Some((_, pods)) = desired.get(name) {
                known.keep(pods, &mut plan);
            } else if known.can_detach(observed, &mut plan) {
                plan.detach.push(known.attachment.clone());
                continue;
            }
            if known.is_attached() {
                attached.entry(&known.attachment.node).or_default().insert(&known.attachment.unique_name);
            }
        }
        for node in observed.nodes.list().iter().filter(|node| is_managed(node)) {
            let volume =
                |name: &&str| AttachedVolume { name: (*name).to_owned(), device_path: String::new() };
            let wanted =
                attached.get(name(&**node)).map(|names| names.iter().map(volume).collect::<Vec<_>>());
            let present = node.status.as_ref().and_then(|status| status.volumes_attached.as_deref());
            if wanted.as_deref().unwrap_or_default() != present.unwrap_or_default() {
                plan.node_statuses.push((name(&**node).to_owned(), wanted));
            }
        }
        plan
    }

    /// Forgets an attachment that the cache has never had. Returns whether there was one.
    pub fn forget_unseen(&mut self, name: &str) -> bool {
        self.known.get(name).is_some_and(|known| known.object.is_none()) && self.known.remove(name).is_some()
    }

    /// Updates the known attachments. An attachment without a volume, or with another name, is not the controller's.
    fn observe(&mut self, observed: &Observed) {
        self.known.retain(|name, known| {
            let object = observed.attachments.get(&ObjectKey::new("", name));
            let is_gone = known.object.is_some() && object.is_none();
            known.object = object;
            !is_gone
        });
        for object in observed.attachments.list() {
            let text = |path: &[&str]| object.str_at(path).unwrap_or_default();
            let volume = ObjectKey::new("", text(&["spec", "source", "persistentVolumeName"]));
            if !self.known.contains_key(&object.metadata.name)
                && let Some(volume) = observed.volumes.get(&volume)
                && let Some(attachment) = Attachment::new(volume, text(&["spec", "nodeName"]))
                && attachment.name == object.metadata.name
            {
                let mut known = Known::new(attachment, Some(object.clone()));
                known.reported = known.is_attached().then_some(Ok(()));
                self.known.insert(object.metadata.name.clone(), known);
            }
        }
    }

    /// Adds the new attachments whose volumes no other node holds.
    fn add_desired(&mut self, desired: &Desired, plan: &mut Plan) {
        let was_blocked = std::mem::take(&mut self.blocked);
        for (name, (attachment, pods)) in desired {
            if self.known.contains_key(name) {
                continue;
            }
            let holder =
                self.known.values().find(|known| known.attachment.unique_name == attachment.unique_name);
            let Some(holder) = holder.filter(|_| attachment.is_exclusive()) else {
                self.known.insert(name.clone(), Known::new(attachment.clone(), None));
                continue;
            };
            self.blocked.insert(name.clone());
            if !was_blocked.contains(name) {
                let users = desired.get(&holder.attachment.name).map_or(&[][..], |(_, users)| users);
                plan.events.extend(pods.iter().map(|pod| {
                    let message = multi_attach_error(&attachment.volume, pod, users);
                    (reference(&**pod), EventType::Warning, FAILED, message)
                }));
            }
        }
    }
}

impl Known {
    fn new(attachment: Attachment, object: Option<Arc<Object>>) -> Known {
        Known { attachment, object, requested_at: Instant::now(), unused_since: None, reported: None }
    }

    fn is_attached(&self) -> bool {
        self.object
            .as_ref()
            .is_some_and(|object| object.at(&["status", "attached"]) == Some(&Value::Bool(true)))
    }

    /// Creates an attachment that pods need, and reports each new outcome in their events.
    fn keep(&mut self, pods: &[Arc<Pod>], plan: &mut Plan) {
        self.unused_since = None;
        if self.object.is_none() {
            plan.attach.push(self.attachment.clone());
        }
        let error =
            self.object.as_ref().and_then(|object| object.str_at(&["status", "attachError", "message"]));
        let outcome = match error {
            _ if self.is_attached() => Ok(()),
            Some(error) => Err(error.to_owned()),
            None if plan.has_timed_out(self.requested_at, ATTACH_TIMEOUT) => {
                let handle = self.attachment.unique_name.split_once('^').unwrap_or_default().1;
                let driver = &self.attachment.driver;
                Err(format!(
                    "timed out waiting for external-attacher of {driver} CSI driver to attach volume {handle}"
                ))
            }
            None => return,
        };
        if self.reported.as_ref() == Some(&outcome) {
            return;
        }
        let volume = name(&*self.attachment.volume);
        let (event_type, reason, message) = match &outcome {
            Ok(()) => {
                let message = format!("AttachVolume.Attach succeeded for volume {volume:?} ");
                (EventType::Normal, "SuccessfulAttachVolume", message)
            }
            Err(why) => (
                EventType::Warning,
                FAILED,
                format!("AttachVolume.Attach failed for volume {volume:?} : {why}"),
            ),
        };
        plan.events.extend(pods.iter().map(|pod| (reference(&**pod), event_type, reason, message.clone())));
        self.reported = Some(outcome);
    }

    /// Whether an attachment that no pod needs can be deleted now. Kubelets here do not report `volumesInUse`, so a
    /// volume also counts as mounted while its node is not ready.
    fn can_detach(&mut self, observed: &Observed, plan: &mut Plan) -> bool {
        let since = *self.unused_since.get_or_insert_with(Instant::now);
        match observed.nodes.get(&ObjectKey::new("", &self.attachment.node)) {
            _ if !self.is_attached() => true,
            Some(node) if is_out_of_service(&node) => true,
            Some(node) if is_ready(&node) => {
                let in_use = node.status.as_ref().and_then(|status| status.volumes_in_use.as_ref());
                !in_use.is_some_and(|in_use| in_use.contains(&self.attachment.unique_name))
            }
            _ => observed.forces_detach && plan.has_timed_out(since, UNMOUNT_TIMEOUT),
        }
    }
}

/// Returns the event for a pod whose volume `users` have on another node. Pods of other namespaces are not named.
fn multi_attach_error(volume: &PersistentVolume, pod: &Pod, users: &[Arc<Pod>]) -> String {
    let local = users.iter().filter(|user| user.metadata.namespace == pod.metadata.namespace);
    let local: Vec<&str> = local.map(|user| name(&**user)).collect();
    let others = format!("{} pod(s) in different namespaces", users.len() - local.len());
    let why = match local.len() {
        _ if users.is_empty() => {
            "exclusively attached to one node and can't be attached to another".to_owned()
        }
        0 => format!("used by {others}"),
        count if count == users.len() => format!("used by pod(s) {}", local.join(", ")),
        _ => format!("used by pod(s) {} and {others}", local.join(", ")),
    };
    format!("Multi-Attach error for volume {:?} Volume is already {why}", name(volume))
}
