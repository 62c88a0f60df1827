//! Finds the failures of a cluster that can cost a student points: a lost or a full node, and a registry that does not serve.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{Event, Node, Pod};
use labkit_api::{Quantity, pod_amounts};
use labkit_cluster::spec::NodesSpec;
use labkit_text::{Text, text};
use serde_json::json;

use crate::kinds::folder_of;
use crate::mirror::Mirror;

/// What container runtimes say if a registry has no such image for them. Any other failure of a pull
/// counts as the cluster's.
const MISSING_IMAGE: [&str; 5] = ["not found", "manifest unknown", "denied", "unauthorized", "403 forbidden"];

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

impl Workloads {
    /// Describes a failure of the run's pods for which the cluster is to blame. `nodes` are those that the lab has in
    /// the simulation.
    pub fn problem_of_cluster(&self, nodes: &NodesSpec) -> Option<Text> {
        self.failed_pull().or_else(|| self.lack_of_room(nodes)).or_else(|| self.failed_sandbox())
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

    /// Describes an image that exists, but whose download has failed or not ended.
    fn failed_pull(&self) -> Option<Text> {
        let failures = self.events.iter().filter(|event| has_reason(event, "Failed"));
        let mut messages = failures.filter_map(|event| event.message.as_deref());
        let failure = messages.find(|message| {
            let lowercase = message.to_lowercase();
            message.starts_with("Failed to pull image")
                && !MISSING_IMAGE.iter().any(|words| lowercase.contains(words))
        });
        let unfinished = || self.current_pull().map(|message| text!("this has not ended: {message}"));
        failure.map(Text::plain).or_else(unfinished)
    }

    /// Describes a pod that fits no node. Pods that would not fit on the lab's own nodes either are the student's
    /// mistake.
    fn lack_of_room(&self, nodes: &NodesSpec) -> Option<Text> {
        let lacks_room = |pod: &Pod| {
            let conditions = pod.status.as_ref()?.conditions.as_ref()?;
            let message =
                conditions.iter().find(|condition| condition.type_ == "PodScheduled")?.message.as_ref()?;
            let is_full = message.contains("Insufficient") || message.contains("Too many pods");
            is_full.then(|| {
                text!(
                    "the pod {name} has no room: {message}",
                    name = pod.metadata.name.as_deref().unwrap_or_default()
                )
            })
        };
        let shortage = self.pods.iter().find_map(lacks_room)?;
        self.would_fit(nodes).then_some(shortage)
    }

    /// Whether the requests of all pods fit the simulated nodes, both one by one and in total.
    fn would_fit(&self, nodes: &NodesSpec) -> bool {
        let milli = |amount: &str| Quantity::parse(amount).map_or(0, |amount| amount.milli());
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
        assert_eq!(workloads.problem_of_cluster(&NodesSpec::default()).is_some(), is_of_cluster);
    }

    #[test]
    fn only_a_missing_image_is_the_students_mistake() {
        let failed =
            |why: &str| format!("Failed to pull image \"nginx:1\": failed to resolve reference: {why}");
        check(json!({}), &[("Failed", &failed("429 Too Many Requests"))], true);
        check(json!({}), &[("Failed", &failed("dial tcp 10.0.0.1:5000: i/o timeout"))], true);
        check(
            json!({}),
            &[("Pulling", ""), ("Failed", &failed("docker.io/library/nginx:1: not found"))],
            false,
        );
        check(json!({}), &[("Failed", &failed("dial tcp: lookup registry.example: no such host"))], true);
        check(json!({}), &[("Pulling", "Pulling image \"nginx\"")], true);
        check(json!({}), &[("Pulling", ""), ("Pulled", "")], false);
    }

    #[test]
    fn a_node_is_full_only_for_a_pod_that_fits_on_the_nodes_of_the_lab() {
        let waiting = |cpu: &str| {
            let message = "0/2 nodes are available: 2 Insufficient cpu.";
            json!({
                "spec": {"containers": [{"name": "web", "resources": {"requests": {"cpu": cpu}}}]},
                "status": {"conditions": [{"type": "PodScheduled", "status": "False", "message": message}]},
            })
        };
        check(waiting("500m"), &[], true);
        check(waiting("500"), &[], false);
    }
}
