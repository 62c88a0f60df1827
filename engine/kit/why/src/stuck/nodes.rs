//! Nodes, and their kubelets.

use labkit_cluster::Target;
use labkit_objects::kinds::{Node, Pod};
use labkit_sim::ComponentState;
use labkit_text::text;

use super::components::REPEATED;
use super::condition_link;
use super::logs::last_error;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, Origin, chain, quote};

impl Inquiry<'_> {
    /// Answers a question about a node. One that is cordoned may be in the middle of a drain.
    pub(super) async fn examine_node(&self, node: &Node) -> Option<Chain> {
        if let Some(chain) = self.unusable_node(node) {
            return Some(chain);
        }
        let mut links = cordon(node)?;
        let mut pods = self.objects.list::<Pod>("");
        pods.retain(|pod| pod.node() == node.id.name && !pod.is_terminating());
        for pod in pods {
            if let Some(rest) = self.refused_eviction(pod).await {
                links.extend(rest);
                break;
            }
        }
        Some(links)
    }

    /// Examines the node with this name, which may not exist.
    pub(super) fn node_named(&self, name: &str) -> Option<Chain> {
        let id = self.objects.id("Node", "", name);
        match self.objects.get_typed(&id) {
            Some(node) => self.unusable_node(node),
            None => Some(vec![self.missing_object(&id)]),
        }
    }

    /// Explains a node that is missing, or whose kubelet is silent.
    pub(super) fn absent_node(&self, name: &str) -> Option<Chain> {
        let id = self.objects.id("Node", "", name);
        match self.objects.get(&id) {
            Some(_) => self.silent_node(name),
            None => Some(vec![self.missing_object(&id)]),
        }
    }

    /// Explains why a node takes no pods, unless it is only cordoned.
    pub(super) fn unusable_node(&self, node: &Node) -> Option<Chain> {
        let name = &node.id.name;
        if let Some(chain) = self.silent_node(name) {
            return Some(chain);
        }
        let mut conditions = node.conditions.iter();
        // `Ready` should be true, and all other conditions, such as `DiskPressure`, false.
        let bad = conditions.find(|condition| (condition.name == "Ready") != condition.is_true())?;
        Some(chain(
            condition_link(&node.id, bad).origin(faults_of(name)),
            self.plugin_outage(name).unwrap_or_default(),
        ))
    }

    /// Explains why the kubelet of a node does nothing.
    pub(super) fn silent_node(&self, node: &str) -> Option<Chain> {
        let host = Target::Node(node.to_owned());
        let kubelet = Target::Kubelet(node.to_owned());
        let Some(machine) = self.cluster.machine(node) else {
            return Some(vec![Link::new(
                host,
                text!("No machine has the name {node}."),
                "kubectl get nodes",
            )]);
        };
        if self.state_of(&host) == ComponentState::Killed {
            let link =
                Link::new(host, text!("The machine {node} is off."), format!("kubectl describe node {node}"));
            return Some(vec![link.origin(faults_of(node))]);
        }
        let is_silent = self.objects.find("", node).is_some_and(Node::is_silent);
        let link = |text| {
            Link::new(&kubelet, text, format!("ssh {node} journalctl -u kubelet")).origin(faults_of(node))
        };
        let files =
            machine.kubelet_files().into_iter().map(|path| Origin::File { node: node.to_owned(), path });
        let cause = match self.state_of(&kubelet) {
            ComponentState::Paused => link(text!("The kubelet of {node} is paused.")),
            ComponentState::Killed => link(text!("The kubelet of {node} is not running.")),
            ComponentState::Running if let Some(why) = machine.kubelet_failure() => {
                link(text!("The kubelet of {node} cannot start: \"{why}\"", why = quote(&why))).origins(files)
            }
            ComponentState::Running if self.is_cut_off(&kubelet) => {
                link(text!("The kubelet of {node} cannot reach the API server."))
            }
            ComponentState::Running if is_silent => {
                let logged = last_error(&machine.kubelet_journal(), Some(self.date() - REPEATED));
                link(text!("The kubelet of {node} sends no heartbeats.")).and_maybe(logged).origins(files)
            }
            ComponentState::Running => return None,
        };
        Some(vec![cause])
    }

    /// Returns the state of a component. One that was never started counts as killed.
    pub(super) fn state_of(&self, target: &Target) -> ComponentState {
        self.cluster
            .world()
            .find(&target.component())
            .map_or(ComponentState::Killed, |component| component.state())
    }
}

fn faults_of(node: &str) -> Origin {
    Origin::Fault { components: vec![format!("node/{node}"), format!("kubelet/{node}")] }
}

/// Finds a node that is cordoned.
pub(super) fn cordon(node: &Node) -> Option<Chain> {
    let id = &node.id;
    if !node.is_cordoned() {
        return None;
    }
    let link = id.setting("unschedulable", text!("The {id} is cordoned, so it takes no new pods."));
    Some(vec![link.command("kubectl get nodes".to_owned()).intended()])
}
