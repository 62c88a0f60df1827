//! Deployments, and the workloads that keep a number of pods running.

use k8s_openapi::api::apps::v1::DaemonSet;
use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_cluster::controllers::{Exclusion, exclusion, max_unavailable};
use labkit_text::text;
use serde_json::Value;

use super::refusals::controller_of_kind;
use crate::Inquiry;
use crate::answer::{Chain, Link, Version, chain};
use crate::objects::{Id, Object, as_selector};

impl Inquiry<'_> {
    pub(super) async fn deployment(&self, deployment: &Object) -> Option<Chain> {
        let id = &deployment.id;
        if let Some(chain) = self.unobserved(deployment).or_else(|| scaled_to_zero(deployment)) {
            return Some(chain);
        }
        let is_paused = deployment["spec"]["paused"] == true;
        let sets = self.objects.owned("ReplicaSet", deployment);
        let (current, earlier): (Vec<&Object>, Vec<&Object>) =
            sets.iter().partition(|set| has_template(set, deployment.template()));
        let Some(current) = current.first() else {
            if is_paused {
                return Some(vec![id.setting(
                    "paused",
                    text!("The {id} is paused, so its pods do not get the current template."),
                )]);
            }
            let link = id.link(text!("The {id} has no ReplicaSet for its current template."));
            return Some(chain(link, self.creation(deployment).await));
        };
        let old_pods: Vec<&Object> = earlier.iter().flat_map(|set| self.objects.owned("Pod", set)).collect();
        let updated = current["spec"]["replicas"].as_i64()?;
        if updated > 0
            && let Some(mut links) = self.object(current).await
        {
            links.extend(self.deadlock(deployment, current, &old_pods));
            return Some(links);
        }
        let wanted = deployment["spec"]["replicas"].as_i64()?;
        if updated >= wanted {
            return None;
        }
        let link = id.link(text!("The rollout of the {id} has updated {updated} of {wanted} pods."));
        if is_paused {
            return Some(vec![link, id.setting("paused", text!("The rollout is paused."))]);
        }
        // With the strategy Recreate, it waits for the old pods to go.
        let leaving: Vec<&Object> = old_pods.into_iter().filter(|pod| pod.is_terminating()).collect();
        if let Some(rest) = self.first_of(&leaving).await.or_else(|| self.controller("deployment-controller"))
        {
            return Some(chain(link, rest));
        }
        Some(vec![match deployment["spec"]["minReadySeconds"].as_i64() {
            Some(seconds @ 1..) => link
                .and(text!(
                    "It goes on when the new pods have been ready for {seconds} s, its minReadySeconds."
                ))
                .passing(),
            _ => link.open(),
        }])
    }

    /// Finds a rollout whose new pod needs the place of an old one, which stays until the new one is ready.
    fn deadlock(&self, deployment: &Object, current: &Object, old_pods: &[&Object]) -> Option<Link> {
        let id = &deployment.id;
        let mut staying = old_pods.to_vec();
        staying.retain(|pod| !pod.is_terminating() && !pod.has_ended());
        let new_pods = self.objects.owned("Pod", current);
        let is_displaced = |pod: &&Object| {
            if pod.node().is_empty() {
                return self.is_displaced_by(pod, &staying);
            }
            let holder = self.holder_elsewhere(pod).filter(|_| !pod.is("Ready"));
            holder.is_some_and(|(_, holder)| staying.iter().any(|old| old.id == holder.id))
        };
        if !new_pods.iter().any(is_displaced) {
            return None;
        }
        let unavailable = max_unavailable(&deployment.typed()?);
        let text = text!(
            "The pod in its way is an old pod of the {id}. The rollout removes no more of them before a new pod is ready, because its maxUnavailable comes to {unavailable}. So each waits for the other."
        );
        Some(id.setting("template", text))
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
        let is_stateful = set.id.kind == "StatefulSet";
        let mut pods = self.objects.owned("Pod", set);
        // Only a StatefulSet waits until a pod is gone before it replaces it.
        pods.retain(|pod| is_stateful || !(pod.is_terminating() || pod.has_ended()));
        pods.sort_by_key(|pod| pod.is("Ready") && !pod.is_terminating());
        let wanted = usize::try_from(set["spec"]["replicas"].as_u64()?).ok()?;
        let lacking = wanted.saturating_sub(pods.len());
        if lacking > 0
            && let Some(rest) = self.refused_creation(set).await
        {
            return Some(chain(uncreated(id, lacking), rest));
        }
        if let Some(chain) = self.first_of(&pods).await {
            return Some(chain);
        }
        if lacking > 0 {
            return Some(chain(uncreated(id, lacking), self.creation(set).await));
        }
        let old = pods.iter().filter(|pod| is_outdated(pod, set)).count();
        held_update(set, old, wanted).or_else(|| self.unobserved(set))
    }

    /// Explains a pod as a part of its workload, whose template may have changed since the pod was created.
    pub(super) async fn member(&self, pod: &Object) -> Option<Chain> {
        let mut links = self.pod(pod).await?;
        let workload = self.objects.workload_of(pod);
        let id = &workload.id;
        if is_outdated(pod, workload) && !pod.is("Ready") {
            links.truncate(1);
            links.push(pod.id.link(text!(
                "That pod has an older template. The {id} does not replace a pod that is not ready, so it stays until somebody deletes it."
            )));
        } else if *id != pod.id
            && let Some(last) = links.last_mut()
        {
            last.template.get_or_insert_with(|| Version { key: id.key.clone(), at: self.created(pod) });
        }
        Some(links)
    }

    pub(super) async fn daemon_set(&self, set: &Object) -> Option<Chain> {
        let id = &set.id;
        let mut pods = self.objects.owned("Pod", set);
        pods.sort_by_key(|pod| pod.is("Ready"));
        if let Some(chain) = self.first_of(&pods).await.or_else(|| self.unobserved(set)) {
            return Some(chain);
        }
        let wanted = usize::try_from(set["status"]["desiredNumberScheduled"].as_u64()?).ok()?;
        if wanted == 0 {
            let link = id.link(text!("The {id} has no pods, because no node suits them."));
            return Some(chain(link, self.excluded_node(set)));
        }
        if pods.len() >= wanted {
            return None;
        }
        Some(chain(uncreated(id, wanted - pods.len()), self.creation(set).await))
    }

    /// Explains a node that gets no pod of a DaemonSet.
    pub(super) fn excluded_node(&self, set: &Object) -> Option<Link> {
        let id = &set.id;
        let typed: DaemonSet = set.typed()?;
        let nodes = self.objects.list("Node", "");
        let excluded =
            nodes.iter().filter_map(|node| Some((&node.id.name, exclusion(&typed, &node.typed()?)?)));
        let (node, why) = excluded.min_by_key(|(_, why)| *why == Exclusion::NotSelected)?;
        let labels = as_selector(&set.template()["spec"]["nodeSelector"].string_map());
        Some(match why {
            Exclusion::Taint { taint } => id.setting(
                "tolerations",
                text!("The {id} runs no pod on {node}, because it does not tolerate the taint {taint}."),
            ),
            Exclusion::NotSelected if labels.is_empty() => id.setting(
                "template",
                text!("The {id} runs no pod on {node}, because its template asks for other nodes."),
            ),
            Exclusion::NotSelected => id.setting(
                "nodeSelector",
                text!("The {id} runs no pod on {node}, because it asks for nodes with the labels {labels}."),
            ),
        })
    }

    /// Explains why a controller has not seen the latest change of an object.
    fn unobserved(&self, object: &Object) -> Option<Chain> {
        let id = &object.id;
        if object["status"]["observedGeneration"].as_i64() >= object["metadata"]["generation"].as_i64() {
            return None;
        }
        let rest = self.controller(&controller_of_kind(object))?;
        Some(chain(id.link(text!("No controller has acted on the latest version of the {id}.")), rest))
    }
}

/// Whether a pod of a StatefulSet has an older template.
fn is_outdated(pod: &Object, set: &Object) -> bool {
    set.id.kind == "StatefulSet"
        && pod["metadata"]["labels"]["controller-revision-hash"] != set["status"]["updateRevision"]
}

/// Explains the pods of a StatefulSet that keep an older template.
fn held_update(set: &Object, old: usize, wanted: usize) -> Option<Chain> {
    let id = &set.id;
    let strategy = &set["spec"]["updateStrategy"];
    let reason = match strategy["rollingUpdate"]["partition"].as_i64() {
        _ if old == 0 => return None,
        Some(partition @ 1..) => {
            text!("Its partition is {partition}, so pods with a lower number are not updated.")
        }
        _ if strategy["type"] == "OnDelete" => {
            text!("Its strategy is OnDelete, so a pod is updated only when somebody deletes it.")
        }
        _ => return None,
    };
    let link = id.link(text!("{old} of the {wanted} pods of the {id} have an older template."));
    Some(vec![link, id.setting("updateStrategy", reason)])
}

fn uncreated(id: &Id, count: usize) -> Link {
    id.link(text!(
        "The {id} needs {count} new pod, which has not been created."
            | "The {id} needs {count} new pods, which have not been created."
    ))
}

fn scaled_to_zero(workload: &Object) -> Option<Chain> {
    let id = &workload.id;
    (workload["spec"]["replicas"] == 0)
        .then(|| vec![id.setting("replicas", text!("The {id} is scaled to 0 replicas."))])
}

/// A ReplicaSet has the template of its Deployment, with one more label.
fn has_template(set: &Object, template: &Value) -> bool {
    let mut without_hash = set.template().clone();
    if let Some(labels) = without_hash.pointer_mut("/metadata/labels").and_then(Value::as_object_mut) {
        labels.shift_remove("pod-template-hash");
    }
    without_hash == *template
}
