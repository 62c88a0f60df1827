//! Deployments, and the workloads that keep a number of pods running.

use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_text::text;
use serde_json::Value;

use crate::Inquiry;
use crate::answer::{Chain, Link, chain, quote};
use crate::objects::{Id, Object, as_selector};

impl Inquiry<'_> {
    pub(super) async fn deployment(&self, deployment: &Object) -> Option<Chain> {
        let id = &deployment.id;
        if let Some(chain) = self.unobserved(deployment).or_else(|| scaled_to_zero(deployment)) {
            return Some(chain);
        }
        let sets = self.objects.owned("ReplicaSet", deployment);
        let Some(current) = sets.iter().find(|set| has_template(set, &deployment["spec"]["template"])) else {
            if deployment["spec"]["paused"] == true {
                let text = text!("The {id} is paused, so its pods do not get the current template.");
                return Some(vec![id.setting("paused", text)]);
            }
            let link = id.link(text!("The {id} has no ReplicaSet for its current template."));
            return Some(chain(link, self.creation(deployment).await));
        };
        if current["spec"]["replicas"].as_i64() > Some(0)
            && let Some(chain) = self.object(current).await
        {
            return Some(chain);
        }
        let (updated, wanted) =
            (current["spec"]["replicas"].as_i64()?, deployment["spec"]["replicas"].as_i64()?);
        if updated >= wanted {
            return None;
        }
        let link = id.link(text!("The rollout of the {id} has updated {updated} of {wanted} pods."));
        if deployment["spec"]["paused"] == true {
            return Some(vec![link, id.setting("paused", text!("The rollout is paused."))]);
        }
        // With the strategy Recreate, it waits for the old pods to go.
        let mut old = Vec::from_iter(sets.iter().flat_map(|set| self.objects.owned("Pod", set)));
        old.retain(|pod| pod.is_terminating());
        let rest = self.first_of(&old).await.or_else(|| self.controller("deployment-controller"));
        Some(chain(link, rest.unwrap_or_default()))
    }

    /// A ReplicaSet, a ReplicationController or a StatefulSet.
    pub(super) async fn replicas(&self, set: &Object) -> Option<Chain> {
        // The user manages the Deployment, not its ReplicaSet.
        let id = &self.objects.workload_of(set).id;
        if *id == set.id
            && let Some(chain) = scaled_to_zero(set)
        {
            return Some(chain);
        }
        let (is_stateful, wanted) = (set.id.kind == "StatefulSet", set["spec"]["replicas"].as_i64()?);
        let mut pods = self.objects.owned("Pod", set);
        // Only a StatefulSet waits until a pod is gone before it replaces it.
        pods.retain(|pod| is_stateful || !(pod.is_terminating() || pod.has_ended()));
        pods.sort_by_key(|pod| pod.is("Ready") && !pod.is_terminating());
        let revision = set["status"]["updateRevision"].text();
        let is_old = |pod: &Object| {
            is_stateful && pod["metadata"]["labels"]["controller-revision-hash"].text() != revision
        };
        if let Some(mut found) = self.first_of(&pods).await {
            if pods.first().is_some_and(|pod| is_old(pod) && !pod.is("Ready") && !pod.is_terminating()) {
                found.retain(|link| link.subject != id.reference() && !link.is_open);
                let text = text!(
                    "That pod has an older template. The {id} does not replace a pod that is not ready, so it stays until somebody deletes it."
                );
                found.push(pods[0].id.link(text));
            }
            return Some(found);
        }
        if (pods.len() as i64) < wanted {
            return Some(chain(uncreated(id, wanted - pods.len() as i64), self.creation(set).await));
        }
        let old = pods.iter().filter(|pod| is_old(pod)).count();
        let strategy = &set["spec"]["updateStrategy"];
        let reason = match strategy["rollingUpdate"]["partition"].as_i64() {
            _ if old == 0 => return self.unobserved(set),
            Some(partition @ 1..) => {
                text!("Its partition is {partition}, so pods with a lower number are not updated.")
            }
            _ if strategy["type"] == "OnDelete" => {
                text!("Its strategy is OnDelete, so a pod is updated only when somebody deletes it.")
            }
            _ => return self.unobserved(set),
        };
        let link = id.link(text!("{old} of the {wanted} pods of the {id} have an older template."));
        Some(vec![link, id.setting("updateStrategy", reason)])
    }

    pub(super) async fn daemon_set(&self, set: &Object) -> Option<Chain> {
        let (id, mut pods) = (&set.id, self.objects.owned("Pod", set));
        pods.sort_by_key(|pod| pod.is("Ready"));
        if let Some(chain) = self.first_of(&pods).await.or_else(|| self.unobserved(set)) {
            return Some(chain);
        }
        let (selector, wanted) = (
            set["spec"]["template"]["spec"]["nodeSelector"].string_map(),
            set["status"]["desiredNumberScheduled"].as_i64(),
        );
        match wanted.unwrap_or_default() {
            0 if selector.is_empty() => {
                Some(vec![id.setting("template", text!("The {id} has no pods, because no node suits them."))])
            }
            0 => {
                let text = text!(
                    "The {id} has no pods, because no node has the labels {labels}.",
                    labels = as_selector(&selector)
                );
                Some(vec![id.setting("nodeSelector", text)])
            }
            wanted if (pods.len() as i64) < wanted => {
                Some(chain(uncreated(id, wanted - pods.len() as i64), self.creation(set).await))
            }
            _ => None,
        }
    }

    /// Explains why an owner's controller has not created an object.
    pub(super) async fn creation(&self, owner: &Object) -> Chain {
        let controller = controller_of_kind(owner);
        if let Some(chain) = self.controller(&controller) {
            return chain;
        }
        let condition =
            Some(owner.condition("ReplicaFailure")["message"].text()).filter(|own| !own.is_empty());
        let Some(message) =
            condition.or_else(|| self.objects.event(owner, |reason, _| reason == "FailedCreate"))
        else {
            let text = text!("The {controller} runs and has reported no error. Ask again in a moment.");
            return vec![owner.id.link(text).open()];
        };
        let reason = message.split_once("is forbidden: ").map_or(message, |(_, reason)| reason);
        let link =
            owner.id.link(text!("The API server refuses the creation: \"{reason}\"", reason = quote(reason)));
        self.refusal(link, message, owner).await
    }

    /// Explains why a controller has not seen the latest change of an object.
    pub(super) fn unobserved(&self, object: &Object) -> Option<Chain> {
        let id = &object.id;
        if object["status"]["observedGeneration"].as_i64() >= object["metadata"]["generation"].as_i64() {
            return None;
        }
        let rest = self.controller(&controller_of_kind(object))?;
        Some(chain(id.link(text!("No controller has acted on the latest version of the {id}.")), rest))
    }
}

fn uncreated(id: &Id, missing: i64) -> Link {
    let count = missing.unsigned_abs();
    id.link(text!(
        "The {id} needs {count} new pod, which has not been created."
            | "The {id} needs {count} new pods, which have not been created."
    ))
}

fn controller_of_kind(object: &Object) -> String {
    format!("{}-controller", object.id.kind.to_lowercase())
}

fn scaled_to_zero(workload: &Object) -> Option<Chain> {
    let id = &workload.id;
    (workload["spec"]["replicas"].as_i64()? == 0)
        .then(|| vec![id.setting("replicas", text!("The {id} is scaled to 0 replicas."))])
}

/// A ReplicaSet has the template of its Deployment, with one more label.
fn has_template(set: &Object, template: &Value) -> bool {
    let mut own = set["spec"]["template"].clone();
    if let Some(labels) = own.pointer_mut("/metadata/labels").and_then(Value::as_object_mut) {
        labels.shift_remove("pod-template-hash");
    }
    own == *template
}
