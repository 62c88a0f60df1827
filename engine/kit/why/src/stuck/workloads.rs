//! Deployments, and the workloads that keep a number of pods running.

use std::time::Duration;

use k8s_openapi::api::core::v1::PodTemplateSpec;
use labkit_cluster::controllers::{Exclusion, exclusion, max_unavailable};
use labkit_objects::kinds::{DaemonSet, Deployment, Node, Pod, ReplicaSet, StatefulSet};
use labkit_objects::{Id, Object, OrEmpty, as_selector};
use labkit_text::text;

use super::refusals::controller_of_kind;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, Version, chain, is_failure, some_of};
use crate::health::working_since;

/// A controller that waits for nothing takes its next step within this time.
const NEXT_STEP: Duration = Duration::from_secs(5);

impl Inquiry<'_> {
    /// Examines the current ReplicaSet of a Deployment, and the progress of its rollout.
    pub(super) async fn examine_deployment(&self, deployment: &Deployment) -> Option<Chain> {
        let id = &deployment.id;
        if let Some(chain) = self.unobserved_change(deployment).or_else(|| scaled_to_zero(deployment)) {
            return Some(chain);
        }
        let is_paused = deployment.spec().paused == Some(true);
        let sets = self.objects.owned::<ReplicaSet>(deployment);
        let (current, earlier): (Vec<&ReplicaSet>, Vec<&ReplicaSet>) =
            sets.iter().partition(|set| has_template(set, &deployment.spec().template));
        let Some(current) = current.first() else {
            if is_paused {
                let text = text!("The {id} is paused, so its pods do not get the current template.");
                return Some(vec![id.setting("paused", text)]);
            }
            let link = id.link(text!("The {id} has no ReplicaSet for its current template."));
            return Some(chain(link, self.explain_creation(deployment).await));
        };
        let old_pods: Vec<&Pod> = earlier.iter().flat_map(|set| self.objects.owned::<Pod>(set)).collect();
        let updated = current.spec().replicas?;
        if updated > 0
            && let Some(mut links) = self.examine_object(current).await
        {
            links.extend(self.deadlock(deployment, current, &old_pods));
            return Some(links);
        }
        let wanted = deployment.spec().replicas?;
        if updated >= wanted {
            return None;
        }
        let link = id.link(text!("The rollout of the {id} has updated {updated} of {wanted} pods."));
        if is_paused {
            return Some(vec![link, self.rollout(deployment)]);
        }
        // With the strategy Recreate, it waits for the old pods to go.
        let leaving: Vec<&Pod> = old_pods.into_iter().filter(|pod| pod.is_terminating()).collect();
        if let Some(rest) =
            self.first_problem(&leaving).await.or_else(|| self.controller_outage("deployment-controller"))
        {
            return Some(chain(link, rest));
        }
        Some(vec![link, self.rollout(deployment)])
    }

    /// Describes an unfinished rollout whose pods have no problem.
    pub(super) fn rollout(&self, workload: &Object) -> Link {
        let id = &workload.id;
        if workload.typed::<Deployment>().is_some_and(|deployment| deployment.spec().paused == Some(true)) {
            return id.setting("paused", text!("The rollout is paused."));
        }
        self.progress(workload).unwrap_or_else(|| {
            let link = id.link(text!("The rollout of the {id} does not go on, and labkit knows no cause."));
            link.and_maybe(self.warning(workload)).open()
        })
    }

    /// Finds a workload whose controller has taken a step so recently that the next one is not due yet.
    pub(super) fn progress(&self, owner: &Object) -> Option<Link> {
        let workload = self.objects.workload_of(owner);
        let id = &workload.id;
        let seconds = workload.workload().min_ready_seconds.unwrap_or(0).unsigned_abs();
        let wait = NEXT_STEP + Duration::from_secs(seconds.into());
        let pods = self.objects.pods_of(workload);
        let has_new_pod =
            pods.iter().any(|pod| self.is_within(wait, working_since(pod).or(pod.creation_date())));
        let last_write = self.changes.of(&id.key).next();
        if !has_new_pod && last_write.is_none_or(|write| self.now().saturating_sub(write.at) >= NEXT_STEP) {
            return None;
        }
        let link = id.link(text!("The controller of the {id} is still at work."));
        let delay =
            text!("It goes on when the new pods have been ready for {seconds} s, its minReadySeconds.");
        Some(link.and_maybe((seconds > 0).then_some(delay)).passing())
    }

    /// Finds a rollout whose new pod needs the place of an old one that works, and that stays until the new one is ready.
    fn deadlock(&self, deployment: &Deployment, current: &ReplicaSet, old_pods: &[&Pod]) -> Option<Link> {
        let id = &deployment.id;
        let mut staying = old_pods.to_vec();
        staying.retain(|pod| pod.is_active() && pod.is("Ready"));
        let is_displaced = |pod: &Pod| {
            if pod.node().is_empty() {
                return self.is_displaced_by(pod, &staying);
            }
            self.holder_elsewhere(pod)
                .is_some_and(|(_, holder)| staying.iter().any(|old| old.id == holder.id))
        };
        if !self.objects.owned::<Pod>(current).into_iter().any(is_displaced) {
            return None;
        }
        let unavailable = max_unavailable(&deployment.resource);
        let text = text!(
            "The pod in its way is an old pod of the {id}. The rollout removes no more of them before a new pod is ready, because its maxUnavailable comes to {unavailable}. So each waits for the other."
        );
        Some(id.setting("template", text))
    }

    /// Examines the pods of a ReplicaSet, a ReplicationController or a StatefulSet.
    pub(super) async fn examine_replicas(&self, set: &Object) -> Option<Chain> {
        // The user manages the Deployment, not its ReplicaSet.
        let id = &self.objects.workload_of(set).id;
        if *id == set.id
            && let Some(chain) = scaled_to_zero(set)
        {
            return Some(chain);
        }
        let stateful = set.typed::<StatefulSet>();
        let mut pods = self.objects.owned::<Pod>(set);
        // Only a StatefulSet waits until a pod is gone before it replaces it.
        pods.retain(|pod| stateful.is_some() || pod.is_active());
        let wanted = usize::try_from(set.workload().replicas?).ok()?;
        let lacking = wanted.saturating_sub(pods.len());
        if lacking > 0
            && let Some(rest) = self.refused_creation(set).await
        {
            return Some(chain(uncreated(id, lacking), rest));
        }
        if let Some(chain) = self.pods_of_owner(set, &pods).await {
            return Some(chain);
        }
        if lacking > 0 {
            return Some(chain(uncreated(id, lacking), self.explain_creation(set).await));
        }
        stateful.and_then(|set| held_update(set, &pods, wanted)).or_else(|| self.unobserved_change(set))
    }

    /// Explains the present pods of an owner, or else those that it has lost.
    async fn pods_of_owner(&self, owner: &Object, pods: &[&Pod]) -> Option<Chain> {
        let mut pods = pods.to_vec();
        // Only a few are examined, so the suspicious ones come first.
        pods.sort_by_key(|pod| {
            (pod.is("Ready") && !pod.is_terminating(), std::cmp::Reverse(working_since(pod)))
        });
        let present = self.first_problem(&pods).await;
        if present.as_deref().is_some_and(is_failure) {
            return present;
        }
        self.lost_pods(owner).or(present)
    }

    /// Explains a pod as a part of its workload, whose template may have changed since the pod was created.
    pub(super) async fn pod_in_workload(&self, pod: &Pod) -> Option<Chain> {
        let mut links = self.examine_pod(pod).await?;
        let workload = self.objects.workload_of(pod);
        let id = &workload.id;
        let is_outdated = workload.typed().is_some_and(|set| is_outdated(pod, set) && !holds_updates(set));
        if is_outdated && !pod.is("Ready") && is_failure(&links) {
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

    /// Examines the pods of a DaemonSet, and the nodes that lack one.
    pub(super) async fn examine_daemon_set(&self, set: &DaemonSet) -> Option<Chain> {
        let id = &set.id;
        let pods = self.objects.owned::<Pod>(set);
        if let Some(chain) = self.pods_of_owner(set, &pods).await.or_else(|| self.unobserved_change(set)) {
            return Some(chain);
        }
        let wanted = usize::try_from(set.status().desired_number_scheduled).ok()?;
        if wanted == 0 {
            let link = id.link(text!("The {id} has no pods, because no node suits them."));
            return Some(chain(link, self.excluded_node(set)));
        }
        if pods.len() >= wanted {
            return None;
        }
        Some(chain(uncreated(id, wanted - pods.len()), self.explain_creation(set).await))
    }

    /// Explains the nodes that get no pod of a DaemonSet for the same reason.
    pub(super) fn excluded_node(&self, set: &DaemonSet) -> Option<Link> {
        let id = &set.id;
        let nodes = self.objects.list::<Node>("");
        let exclusion_of = |node: &Node| exclusion(&set.resource, &node.resource);
        let exclusions = nodes.iter().filter_map(|node| exclusion_of(node));
        let reason = exclusions.min_by_key(|reason| *reason == Exclusion::NotSelected)?;
        let alike = nodes.iter().filter(|node| exclusion_of(node).as_ref() == Some(&reason));
        let node = some_of(alike.map(|node| &node.id.name));
        let labels = as_selector(set.workload().pod_spec()?.node_selector.or_empty());
        Some(match reason {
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
    fn unobserved_change(&self, object: &Object) -> Option<Chain> {
        let id = &object.id;
        if object.workload().observed_generation >= Some(object.metadata.generation) {
            return None;
        }
        let rest = self.controller_outage(&controller_of_kind(object))?;
        Some(chain(id.link(text!("No controller has acted on the latest version of the {id}.")), rest))
    }
}

/// Whether a pod of a StatefulSet has an older template.
fn is_outdated(pod: &Pod, set: &StatefulSet) -> bool {
    pod.label("controller-revision-hash") != set.status().update_revision.as_deref()
}

fn partition_of(set: &StatefulSet) -> i32 {
    let update = set.spec().update_strategy.as_ref().and_then(|strategy| strategy.rolling_update.as_ref());
    update.and_then(|update| update.partition).unwrap_or(0)
}

/// Whether the strategy of a StatefulSet leaves some pods with their template.
fn holds_updates(set: &StatefulSet) -> bool {
    let strategy = set.spec().update_strategy.as_ref();
    partition_of(set) > 0 || strategy.is_some_and(|strategy| strategy.type_.or_empty() == "OnDelete")
}

/// Explains the pods of a StatefulSet that keep an older template.
fn held_update(set: &StatefulSet, pods: &[&Pod], wanted: usize) -> Option<Chain> {
    let id = &set.id;
    let old = pods.iter().filter(|pod| is_outdated(pod, set)).count();
    if old == 0 || !holds_updates(set) {
        return None;
    }
    let reason = match partition_of(set) {
        0 => text!("Its strategy is OnDelete, so a pod is updated only when somebody deletes it."),
        partition => text!("Its partition is {partition}, so pods with a lower number are not updated."),
    };
    let link = id.link(text!("{old} of the {wanted} pods of the {id} have an older template."));
    Some(vec![link.intended(), id.setting("updateStrategy", reason).intended()])
}

fn uncreated(id: &Id, count: usize) -> Link {
    id.link(text!(
        "The {id} needs {count} new pod, which has not been created."
            | "The {id} needs {count} new pods, which have not been created."
    ))
}

fn scaled_to_zero(workload: &Object) -> Option<Chain> {
    let id = &workload.id;
    if workload.workload().replicas != Some(0) {
        return None;
    }
    Some(vec![id.setting("replicas", text!("The {id} is scaled to 0 replicas.")).intended()])
}

/// A ReplicaSet has the template of its Deployment, with one more label.
fn has_template(set: &ReplicaSet, template: &PodTemplateSpec) -> bool {
    let without_hash = |template: &PodTemplateSpec| {
        let mut template = template.clone();
        template.metadata.get_or_insert_default().labels.get_or_insert_default().remove("pod-template-hash");
        template
    };
    set.spec().template.as_ref().map(without_hash) == Some(without_hash(template))
}
