//! What made a component write. Where no rule here applies, the answer says that labkit does not know.

use std::time::Duration;

use k8s_openapi::api::core::v1::{Taint, Toleration};
use labkit_api::json::{Json, controller_of};
use labkit_cluster::client::taints::tolerates;
use labkit_text::{Text, text};
use serde::Deserialize;
use serde_json::Value;

use crate::Inquiry;
use crate::answer::Chain;
use crate::changes::Change;
use crate::objects::Id;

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
    pub(crate) fn trigger(&self, component: &str, change: &Change, id: &Id) -> Option<Trigger<'_>> {
        let object = change.object();
        let alone = |reason| Some(Trigger::Other(reason, Vec::new()));
        let deletion_of = |other: &Id| self.earlier(change, other, Change::is_deletion);
        match component.split('/').next().unwrap_or_default() {
            "taint-eviction-controller" => self.taint_eviction(change),
            "node-lifecycle-controller" if id.kind == "Node" && is_silent(object) => {
                let fault = self.fault_on(&parts_of(&id.name), change.at);
                Some(Trigger::Other(
                    text!("Its kubelet had stopped sending heartbeats."),
                    Vec::from_iter(fault),
                ))
            }
            "node-lifecycle-controller" if change.sets("node.kubernetes.io/unschedulable") => {
                let cordon = self.earlier(change, id, |earlier| earlier.sets("spec.unschedulable"));
                Some(Trigger::Write(Text::default(), cordon?))
            }
            "pod-garbage-collector-controller" => {
                let node = self.objects.id("Node", "", object["spec"]["nodeName"].text());
                let last = self.earlier(change, &node, |_| true).filter(|last| last.after.is_none());
                Some(Trigger::Write(text!("Its node no longer existed."), last.and(deletion_of(&node))?))
            }
            "namespace-controller" => {
                let namespace = deletion_of(&self.objects.id("Namespace", "", &id.namespace));
                Some(Trigger::Write(text!("Its namespace was being deleted."), namespace?))
            }
            "garbage-collector-controller" => self.garbage_collection(change, id),
            "scheduler" => self.preemption(change),
            "horizontal-pod-autoscaler-controller" => alone(text!(
                "A HorizontalPodAutoscaler keeps the number within its limits, and in line with its metrics."
            )),
            "persistentvolume-binder-controller" if change.sets("claimRef") || change.sets("volumeName") => {
                alone(Text::default())
            }
            "ttl-after-finished-controller" => alone(text!("Its ttlSecondsAfterFinished had passed.")),
            "kubelet" if change.ends_in("Failed") || change.ends_in("Succeeded") => {
                let node = object["spec"]["nodeName"].text();
                let mut conditions = object["status"]["conditions"].items().iter();
                let deed = if conditions.any(|condition| condition["reason"] == "TerminationByKubelet") {
                    self.fault_on(&parts_of(node), change.at)
                } else {
                    failed_container(object).and_then(|(_, end)| self.ending_command(node, end))
                };
                Some(Trigger::Other(Text::default(), Vec::from_iter(deed)))
            }
            "kubelet" if object["metadata"]["annotations"]["kubernetes.io/config.mirror"].is_string() => {
                alone(text!("It mirrors a static pod, whose manifest is a file on the node."))
            }
            "kubelet"
            | "apiServer"
            | "serviceaccount-controller"
            | "root-ca-certificate-publisher-controller" => {
                if change.is_creation() {
                    alone(text!("It does that in every cluster."))
                } else {
                    None
                }
            }
            _ => self.reconciliation(change, id),
        }
    }

    /// An object goes when the last of its owners has gone.
    fn garbage_collection(&self, change: &Change, id: &Id) -> Option<Trigger<'_>> {
        let deletions = change.object()["metadata"]["ownerReferences"].items().iter().filter_map(|owner| {
            self.earlier(change, &self.owner_id(id, owner), |earlier| {
                earlier.is_deletion() && earlier.object()["metadata"]["uid"] == owner["uid"]
            })
        });
        let deletion = deletions.max_by_key(|deletion| deletion.at)?;
        let owner = deletion.object();
        let is_of_set = owner["kind"] == "StatefulSet"
            || controller_of(owner).is_some_and(|reference| reference["kind"] == "StatefulSet")
                && id.name.ends_with(owner.name());
        let reason = if id.kind == "PersistentVolumeClaim" && is_of_set {
            text!("The persistentVolumeClaimRetentionPolicy of its StatefulSet is Delete.")
        } else {
            text!("Its owner had been deleted.")
        };
        Some(Trigger::Write(reason, deletion))
    }

    /// The scheduler nominates the victim's node for the pod that needs it.
    fn preemption(&self, change: &Change) -> Option<Trigger<'_>> {
        if !change.is_deletion() {
            return None;
        }
        let victim = change.object();
        let nomination = self.changes.around(change, PROMPT).find(|write| {
            write.key.starts_with("/registry/pods/")
                && write.object()["status"]["nominatedNodeName"] == victim["spec"]["nodeName"]
                && write.object()["spec"]["priority"].as_i64() > victim["spec"]["priority"].as_i64()
        });
        let preemptor = self.objects.id_of(&nomination?.key)?;
        let creation = self.earlier(change, &preemptor, Change::is_creation)?;
        Some(Trigger::Write(text!("A pod with a higher priority needed its place."), creation))
    }

    fn taint_eviction(&self, change: &Change) -> Option<Trigger<'_>> {
        let node = self.objects.id("Node", "", change.object()["spec"]["nodeName"].text());
        let adds_taint =
            |node: &Change| node.fields().iter().any(|field| field.after.as_deref() == Some("NoExecute"));
        let tainted = self.earlier(change, &node, adds_taint)?;
        let mut taints = Vec::<Taint>::deserialize(&tainted.object()["spec"]["taints"]).ok()?;
        taints.retain(|taint| taint.effect == "NoExecute");
        let tolerations = tolerations_of(change.object());
        let toleration_of =
            |taint: &Taint| tolerations.iter().find(|toleration| tolerates(toleration, taint));
        let used: Option<Vec<&Toleration>> = taints.iter().map(toleration_of).collect();
        let reason =
            match used.into_iter().flatten().filter_map(|toleration| toleration.toleration_seconds).min() {
                None => text!("It does not tolerate a taint of its node."),
                Some(seconds) => {
                    text!("It had tolerated a taint of its node for {seconds} s, and that time was up.")
                }
            };
        Some(Trigger::Write(reason, tainted))
    }

    fn earlier(&self, change: &Change, id: &Id, is_wanted: impl Fn(&Change) -> bool) -> Option<&Change> {
        self.changes.before(change).find(|earlier| earlier.key == id.key && is_wanted(earlier))
    }

    pub(crate) fn owner_id(&self, owned: &Id, reference: &Value) -> Id {
        self.objects.id(reference["kind"].text(), &owned.namespace, reference["name"].text())
    }
}

fn tolerations_of(pod: &Value) -> Vec<Toleration> {
    Vec::deserialize(&pod["spec"]["tolerations"]).unwrap_or_default()
}

fn is_silent(node: &Value) -> bool {
    node["status"]["conditions"]
        .items()
        .iter()
        .any(|condition| condition["type"] == "Ready" && condition["status"] == "Unknown")
}

fn parts_of(node: &str) -> [String; 2] {
    ["node", "kubelet"].map(|part| format!("{part}/{node}"))
}

/// Returns the name and the state `terminated` of a pod's first container that has failed.
pub(crate) fn failed_container(pod: &Value) -> Option<(&str, &Value)> {
    let all = ["containerStatuses", "initContainerStatuses"]
        .into_iter()
        .flat_map(|list| pod["status"][list].items());
    all.map(|status| (status["name"].text(), &status["state"]["terminated"]))
        .find(|(_, end)| end["exitCode"].as_i64().is_some_and(|code| code != 0))
}
