//! What made a component write. Where no rule here applies, the answer says that labkit does not know.

use std::time::Duration;

use k8s_openapi::api::core::v1::{Taint, Toleration};
use labkit_api::OwnerReference;
use labkit_cluster::client::taints::tolerates;
use labkit_objects::kinds::{Node, Pod};
use labkit_objects::{Id, OrEmpty};
use labkit_text::{Text, text};

use crate::Inquiry;
use crate::answer::Chain;
use crate::changes::Change;

/// A component that waits for nothing reacts within this time.
pub(crate) const PROMPT: Duration = Duration::from_secs(2);

/// What made a component write.
pub(crate) enum Trigger<'a> {
    /// The reason, and the earlier write.
    Write(Text, &'a Change),
    /// The reason, and the links that lead further back.
    Other(Text, Chain),
}

impl Inquiry<'_> {
    /// Finds what made a component write, by the rules of that component.
    pub(crate) fn trigger(&self, component: &str, change: &Change, id: &Id) -> Option<Trigger<'_>> {
        let object = change.object();
        let without_cause = |reason| Some(Trigger::Other(reason, Vec::new()));
        let deletion_of = |other: &Id| self.earlier(change, other, Change::is_deletion);
        match component.split('/').next().unwrap_or_default() {
            "taint-eviction-controller" => self.taint_eviction(change),
            "node-lifecycle-controller" if object.typed().is_some_and(Node::is_silent) => {
                let fault = self.fault_on(&components_of_node(&id.name), change.at);
                Some(Trigger::Other(
                    text!("Its kubelet had stopped sending heartbeats."),
                    fault.into_iter().collect(),
                ))
            }
            "node-lifecycle-controller" if change.sets("node.kubernetes.io/unschedulable") => {
                let cordon = self.earlier(change, id, |earlier| earlier.sets("spec.unschedulable"));
                Some(Trigger::Write(Text::default(), cordon?))
            }
            "pod-garbage-collector-controller" => {
                let node = self.objects.id("Node", "", change.pod()?.node());
                let last = self.earlier(change, &node, |_| true).filter(|last| last.after.is_none());
                Some(Trigger::Write(text!("Its node no longer existed."), last.and(deletion_of(&node))?))
            }
            "namespace-controller" => {
                let namespace = deletion_of(&self.objects.id("Namespace", "", &id.namespace));
                Some(Trigger::Write(text!("Its namespace was being deleted."), namespace?))
            }
            "garbage-collector-controller" => self.garbage_collection(change, id),
            "scheduler" => self.preemption(change),
            "horizontal-pod-autoscaler-controller" => without_cause(text!(
                "A HorizontalPodAutoscaler keeps the number within its limits, and in line with its metrics."
            )),
            "persistentvolume-binder-controller" if change.sets("claimRef") || change.sets("volumeName") => {
                without_cause(Text::default())
            }
            "ttl-after-finished-controller" => {
                without_cause(text!("Its ttlSecondsAfterFinished had passed."))
            }
            "kubelet" if change.ends_in("Failed") || change.ends_in("Succeeded") => {
                let pod = change.pod()?;
                let node = pod.node();
                let action = if pod.has_reason("DisruptionTarget", "TerminationByKubelet") {
                    self.fault_on(&components_of_node(node), change.at)
                } else {
                    pod.failed_container().and_then(|(_, end)| self.ending_command(node, end))
                };
                Some(Trigger::Other(Text::default(), action.into_iter().collect()))
            }
            "kubelet" if object.annotation("kubernetes.io/config.mirror").is_some() => {
                without_cause(text!("It mirrors a static pod, whose manifest is a file on the node."))
            }
            "kubelet"
            | "apiServer"
            | "serviceaccount-controller"
            | "root-ca-certificate-publisher-controller" => {
                if change.is_creation() {
                    without_cause(text!("It does that in every cluster."))
                } else {
                    None
                }
            }
            _ => self.reconciliation(change, id),
        }
    }

    /// Finds the deletion of the owner. An object goes when the last of its owners has gone.
    fn garbage_collection(&self, change: &Change, id: &Id) -> Option<Trigger<'_>> {
        let deletions = change.object().metadata.owner_references.iter().filter_map(|owner| {
            self.earlier(change, &self.owner_id(id, owner), |earlier| {
                earlier.is_deletion() && earlier.object().uid() == owner.uid
            })
        });
        let deletion = deletions.max_by_key(|deletion| deletion.at)?;
        let owner = deletion.object();
        let is_pod_of_set =
            owner.metadata.controller().is_some_and(|reference| reference.kind == "StatefulSet");
        let is_of_set =
            owner.id.kind == "StatefulSet" || (is_pod_of_set && id.name.ends_with(&owner.id.name));
        let reason = if id.kind == "PersistentVolumeClaim" && is_of_set {
            text!("The persistentVolumeClaimRetentionPolicy of its StatefulSet is Delete.")
        } else {
            text!("Its owner had been deleted.")
        };
        Some(Trigger::Write(reason, deletion))
    }

    /// Finds the pod for which the scheduler has deleted another one. The scheduler nominates the victim's node for
    /// the pod that needs it.
    fn preemption(&self, change: &Change) -> Option<Trigger<'_>> {
        if !change.is_deletion() {
            return None;
        }
        let victim = change.pod()?;
        let is_preemptor = |pod: &Pod| {
            pod.status().nominated_node_name.or_empty() == victim.node()
                && pod.spec().priority > victim.spec().priority
        };
        let nomination =
            self.changes.around(change, PROMPT).find(|write| write.pod().is_some_and(is_preemptor));
        let preemptor = self.objects.id_of(&nomination?.key)?;
        let creation = self.earlier(change, &preemptor, Change::is_creation)?;
        Some(Trigger::Write(text!("A pod with a higher priority needed its place."), creation))
    }

    /// Finds the taint for which a pod was evicted.
    fn taint_eviction(&self, change: &Change) -> Option<Trigger<'_>> {
        let pod = change.pod()?;
        let node = self.objects.id("Node", "", pod.node());
        let adds_taint =
            |node: &Change| node.fields().iter().any(|field| field.after.as_deref() == Some("NoExecute"));
        let tainted = self.earlier(change, &node, adds_taint)?;
        let mut taints = tainted.object().typed::<Node>()?.taints().to_vec();
        taints.retain(|taint| taint.effect == "NoExecute");
        let tolerations = pod.spec().tolerations.or_empty();
        let toleration_of =
            |taint: &Taint| tolerations.iter().find(|toleration| tolerates(toleration, taint));
        let used: Option<Vec<&Toleration>> = taints.iter().map(toleration_of).collect();
        let seconds = used.into_iter().flatten().filter_map(|toleration| toleration.toleration_seconds).min();
        let reason = match seconds {
            None => text!("It does not tolerate a taint of its node."),
            Some(seconds) => {
                text!("It had tolerated a taint of its node for {seconds} s, and that time was up.")
            }
        };
        Some(Trigger::Write(reason, tainted))
    }

    /// Returns the last write to an object before `change` that `is_wanted` accepts.
    fn earlier(&self, change: &Change, id: &Id, is_wanted: impl Fn(&Change) -> bool) -> Option<&Change> {
        self.changes.before(change).find(|earlier| earlier.key == id.key && is_wanted(earlier))
    }

    pub(crate) fn owner_id(&self, owned: &Id, reference: &OwnerReference) -> Id {
        self.objects.id(&reference.kind, &owned.namespace, &reference.name)
    }
}

fn components_of_node(node: &str) -> [String; 2] {
    ["node", "kubelet"].map(|part| format!("{part}/{node}"))
}
