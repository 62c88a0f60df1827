//! Finds the failures of a cluster that the lab's solution may not meet, because it needs less room or other images, or runs on
//! another node. They are told by the state of objects, and never by the words of a message.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::core::v1::{ContainerStatus, Event, Node, Pod};
use labkit_api::{Quantity, pod_amounts};
use labkit_cluster::spec::NodesSpec;
use labkit_text::{Text, text};
use serde_json::json;

use crate::kinds::folder_of;
use crate::mirror::Mirror;

/// Thousandths of each resource, by its name.
type Amounts = BTreeMap<String, i128>;

/// The pods and the Events of a run.
pub(crate) struct Workloads {
    pub pods: Vec<Pod>,
    pub events: Vec<Event>,
}

/// Names a node that is not ready, or that lacks memory, disk space or process IDs.
pub(crate) fn problem_of_nodes(mirror: &Mirror) -> Option<Text> {
    let problem = |node: Node| {
        let name = node.metadata.name?;
        let conditions = node.status?.conditions?;
        let failed = conditions.into_iter().find(|condition| match condition.type_.as_str() {
            "Ready" => condition.status != "True",
            other => other.ends_with("Pressure") && condition.status == "True",
        })?;
        Some(text!(
            "the node {name} has the condition {kind}={status}",
            kind = failed.type_,
            status = failed.status
        ))
    };
    mirror.with_prefix(&folder_of("", "nodes")).iter().filter_map(|node| node.decode()).find_map(problem)
}

/// Returns what each node has left of its resources.
pub(crate) fn free_room(mirror: &Mirror) -> Vec<Amounts> {
    let mut by_node = BTreeMap::new();
    for node in mirror.with_prefix(&folder_of("", "nodes")).iter().filter_map(|node| node.decode::<Node>()) {
        let allocatable = node.status.and_then(|status| status.allocatable).unwrap_or_default();
        let room = allocatable.into_iter().map(|(resource, amount)| (resource, milli(&amount.0)));
        by_node.insert(node.metadata.name.unwrap_or_default(), Amounts::from_iter(room));
    }
    for pod in mirror.with_prefix(&folder_of("", "pods")).iter().filter_map(|pod| pod.decode::<Pod>()) {
        let phase = pod.status.as_ref().and_then(|status| status.phase.as_deref());
        let room = node_of(&pod).filter(|_| !matches!(phase, Some("Succeeded" | "Failed")));
        if let Some(room) = room.and_then(|node| by_node.get_mut(node)) {
            for (resource, amount) in requests_of(&pod) {
                room.entry(resource).and_modify(|free| *free -= amount);
            }
        }
    }
    by_node.into_values().collect()
}

fn node_of(pod: &Pod) -> Option<&String> {
    pod.spec.as_ref()?.node_name.as_ref()
}

/// The requests of a pod, and its place among those that a node can have.
fn requests_of(pod: &Pod) -> Amounts {
    let requests = pod_amounts::of_pod(&json!(pod.spec), "requests").into_iter();
    requests
        .map(|(resource, amount)| (resource, amount.milli()))
        .chain([("pods".to_owned(), milli("1"))])
        .collect()
}

fn milli(amount: &str) -> i128 {
    Quantity::parse(amount).map_or(0, |amount| amount.milli())
}

impl Workloads {
    /// Describes a failure of the run's pods for which the cluster is to blame. `nodes` are those that the lab has in
    /// the simulation.
    pub fn problem_of_cluster(&self, nodes: &NodesSpec, free_room: &[Amounts]) -> Option<Text> {
        let unfinished_pull = self.current_pull().map(|message| text!("this has not ended: {message}"));
        unfinished_pull.or_else(|| self.lack_of_room(nodes, free_room)).or_else(|| self.failed_sandbox())
    }

    /// Returns what the nodes say about the images that they cannot pull. Only a person can tell a wrong name from a registry
    /// that has failed.
    pub fn failed_pulls(&self) -> BTreeSet<String> {
        let of_pods = self.pods.iter().filter_map(|pod| pod.status.as_ref());
        let containers = of_pods
            .flat_map(|status| status.init_container_statuses.iter().chain(&status.container_statuses));
        let failure = |container: &ContainerStatus| {
            let waiting = container.state.as_ref()?.waiting.as_ref()?;
            let has_failed = matches!(waiting.reason.as_deref()?, "ErrImagePull" | "ImagePullBackOff");
            has_failed.then(|| waiting.message.clone().unwrap_or_else(|| container.image.clone()))
        };
        containers.flatten().filter_map(failure).collect()
    }

    /// Returns the message about an image that a node is downloading.
    pub fn current_pull(&self) -> Option<&str> {
        let is_over = |pull: &Event| {
            let is_end = |event: &&Event| has_reason(event, "Pulled") || has_reason(event, "Failed");
            let subject = &pull.involved_object;
            self.events.iter().filter(is_end).any(|end| {
                end.involved_object.uid == subject.uid && end.involved_object.field_path == subject.field_path
            })
        };
        let mut pulls = self.events.iter().filter(|event| has_reason(event, "Pulling"));
        pulls.find(|pull| self.pod_of(pull).is_some() && !is_over(pull))?.message.as_deref()
    }

    /// Describes a pod that fits no node. Pods that would not fit on the lab's own nodes either are the student's
    /// mistake.
    fn lack_of_room(&self, nodes: &NodesSpec, free_room: &[Amounts]) -> Option<Text> {
        let fits = |pod: &Pod, room: &Amounts| {
            requests_of(pod)
                .iter()
                .all(|(resource, amount)| room.get(resource).is_none_or(|free| amount <= free))
        };
        let mut waiting = self.pods.iter().filter(|pod| node_of(pod).is_none());
        let name =
            waiting.find(|pod| !free_room.iter().any(|room| fits(pod, room)))?.metadata.name.as_deref();
        self.would_fit(nodes)
            .then(|| text!("no node has room for the pod {name}", name = name.unwrap_or_default()))
    }

    /// Whether the requests of all pods fit the simulated nodes, both one by one and in total.
    fn would_fit(&self, nodes: &NodesSpec) -> bool {
        let capacity = BTreeMap::from([("cpu", milli(&nodes.cpu)), ("memory", milli(&nodes.memory))]);
        let mut totals: BTreeMap<String, i128> = BTreeMap::new();
        for pod in &self.pods {
            for (resource, amount) in pod_amounts::of_pod(&json!(pod.spec), "requests") {
                let Some(&of_node) = capacity.get(resource.as_str()) else { continue };
                let total = totals.entry(resource).or_default();
                *total += amount.milli();
                if amount.milli() > of_node || *total > of_node * i128::from(nodes.count) {
                    return false;
                }
            }
        }
        true
    }

    /// Describes a pod that has no address, because its sandbox could not be created.
    fn failed_sandbox(&self) -> Option<Text> {
        let is_pending = |pod: &Pod| pod.status.as_ref().is_some_and(|status| status.pod_ip.is_none());
        let mut failures = self.events.iter().filter(|event| has_reason(event, "FailedCreatePodSandBox"));
        failures.find(|event| self.pod_of(event).is_some_and(is_pending))?.message.as_deref().map(Text::plain)
    }

    fn pod_of(&self, event: &Event) -> Option<&Pod> {
        self.pods.iter().find(|pod| pod.metadata.uid == event.involved_object.uid)
    }
}

fn has_reason(event: &Event, reason: &str) -> bool {
    event.reason.as_deref() == Some(reason)
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;

    #[track_caller]
    fn check(pod: Value, events: &[(&str, &str)], is_of_cluster: bool) {
        let mut pod: Pod = serde_json::from_value(pod).unwrap();
        pod.metadata.uid = Some("1".to_owned());
        let event = |(reason, message): &(&str, &str)| {
            let event =
                json!({"metadata": {}, "involvedObject": {"uid": "1"}, "reason": reason, "message": message});
            serde_json::from_value(event).unwrap()
        };
        let workloads = Workloads { pods: vec![pod], events: events.iter().map(event).collect() };
        let free_room = [Amounts::from([("cpu".to_owned(), 400)])];
        assert_eq!(workloads.problem_of_cluster(&NodesSpec::default(), &free_room).is_some(), is_of_cluster);
    }

    #[test]
    fn a_download_that_has_not_ended_is_the_clusters_failure() {
        check(json!({}), &[("Pulling", "Pulling image \"nginx\"")], true);
        check(json!({}), &[("Pulling", ""), ("Pulled", "")], false);
    }

    #[test]
    fn a_node_is_full_only_for_a_pod_that_fits_on_the_nodes_of_the_lab() {
        let waiting = |cpu: &str| json!({"spec": {"containers": [{"name": "web", "resources": {"requests": {"cpu": cpu}}}]}});
        check(waiting("300m"), &[], false);
        check(waiting("500m"), &[], true);
        check(waiting("500"), &[], false);
    }
}
