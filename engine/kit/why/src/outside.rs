//! Actions that etcd does not record: faults, commands on a node or in a container, and changes to a node's files.

use std::time::Duration;

use k8s_openapi::api::core::v1::ContainerStateTerminated;
use labkit_cluster::node::{Intervention, InterventionTarget};
use labkit_objects::{OrEmpty, date};
use labkit_text::text;

use crate::answer::{Link, Suspect, quote};
use crate::{Fault, Inquiry};

/// A command in a container that contains one of these words may have ended it.
const ENDING_WORDS: [&str; 4] = ["kill", "stop", "quit", "shutdown"];

/// The faults that can be taken back by starting their target again.
const OUTAGE_VERBS: [&str; 4] = ["powerOff", "shutDown", "kill", "stop"];

/// A command in a container explains an end that follows within so many seconds.
const EXEC_SECONDS_MAX: i64 = 5;

impl Inquiry<'_> {
    /// Returns the last fault or `systemctl stop` on one of the components that was in effect at a time.
    pub(crate) fn fault_on(&self, components: &[String], at: Duration) -> Option<Link> {
        let stops = components.iter().filter_map(|component| self.kubelet_stop(component, at));
        stops.chain(self.injected_fault(components, at)).max_by_key(|link| link.at_ms)
    }

    /// Returns the command that stopped a kubelet, unless another one had started it again by this time.
    fn kubelet_stop(&self, component: &str, at: Duration) -> Option<Link> {
        let node = component.strip_prefix("kubelet/")?;
        let mut all = self.cluster.machine(node)?.interventions().into_iter();
        let last = all
            .rfind(|action| matches!(action.target, InterventionTarget::Kubelet { .. }) && action.at <= at)?;
        if last.target != (InterventionTarget::Kubelet { is_stopped: true }) {
            return None;
        }
        let link = self.describe_intervention(component, node, &last)?;
        Some(Link { suspect: Some(Suspect::Outage { target: component.to_owned() }), ..link })
    }

    /// Returns the last fault on one of the components that was in effect at a time.
    fn injected_fault(&self, components: &[String], at: Duration) -> Option<Link> {
        let is_cause = |fault: &&Fault| {
            let is_in_effect = fault.at <= at && fault.healed.is_none_or(|healed| healed >= at);
            is_in_effect && components.iter().any(|component| names_component(&fault.target, component))
        };
        let Fault { verb, target, at, is_students, .. } = self.circumstances.faults.iter().rfind(is_cause)?;
        let who = if *is_students { text!("You") } else { text!("The lab") };
        let text = match verb.as_str() {
            "powerOff" => text!("{who} powered off {node}.", node = target.trim_start_matches("node/")),
            "kill" => text!("{who} killed {target}."),
            _ => text!("{who} injected the fault {verb} into {target}."),
        };
        let is_outage = OUTAGE_VERBS.contains(&verb.as_str());
        let suspect = is_outage.then(|| Suspect::Outage { target: target.clone() });
        Some(Link { suspect, ..Link::new(target, text, "").at(*at) })
    }

    /// Names the command that ended a container.
    pub(crate) fn ending_command(&self, node: &str, end: &ContainerStateTerminated) -> Option<Link> {
        self.describe_intervention(&format!("node/{node}"), node, &self.ending_intervention(node, end)?)
    }

    /// Finds the command on a node, or in a container, that has caused the end of that container.
    pub(crate) fn ending_intervention(
        &self,
        node: &str,
        end: &ContainerStateTerminated,
    ) -> Option<Intervention> {
        let finished = date(end.finished_at.as_ref());
        let is_cause = |action: &Intervention| match &action.target {
            InterventionTarget::Kubelet { .. } => false,
            InterventionTarget::Container(id) => id == container_id(end),
            InterventionTarget::Inside(id) => {
                let run_second = self.cluster.world().clock().date_at(action.at).as_second();
                id == container_id(end)
                    && ENDING_WORDS.iter().any(|word| action.command.contains(word))
                    && finished.is_some_and(|finished| finished.as_second() - run_second <= EXEC_SECONDS_MAX)
            }
        };
        self.cluster.machine(node)?.interventions().into_iter().rfind(is_cause)
    }

    /// Says who ran a command. Returns `None` if the student must not see it.
    fn describe_intervention(&self, subject: &str, node: &str, action: &Intervention) -> Option<Link> {
        let is_in = |ranges: &[std::ops::RangeInclusive<_>]| {
            ranges.iter().any(|records| records.contains(&(action.after + 1)))
        };
        let who = if is_in(&self.circumstances.preparations) { text!("The lab") } else { text!("You") };
        let command = quote(&action.command);
        let text = match action.target {
            InterventionTarget::Inside(_) => text!("{who} ran `{command}` in the container."),
            _ => text!("{who} ran `{command}` on {node}."),
        };
        (!is_in(&self.circumstances.hidden)).then(|| Link::new(subject, text, "").at(action.at))
    }

    /// Returns the last change to a file since the cluster started. A file does not tell who changed it, so a hidden
    /// preparation hides all changes.
    pub(crate) fn file_change(&self, node: &str, path: &str) -> Option<Link> {
        let modified = self.cluster.machine(node)?.file_modified(path)?;
        let age = self.cluster.world().clock().now().duration_since(modified);
        let at = self.now().checked_sub(age.try_into().ok()?)?;
        let link = Link::new(format!("node/{node}"), text!("The file {path} on {node} was changed."), "");
        (at > self.changes.started && self.circumstances.hidden.is_empty()).then(|| link.at(at))
    }
}

/// Whether the target of a fault, such as `etcd1 | etcd2, etcd3`, names a component with or without its kind.
fn names_component(target: &str, component: &str) -> bool {
    let mut words = target.split(|c: char| !c.is_ascii_alphanumeric() && !"/-.".contains(c));
    words.any(|word| component == word || component.rsplit('/').next() == Some(word))
}

/// Returns the runtime's id of a container that has ended.
pub(crate) fn container_id(end: &ContainerStateTerminated) -> &str {
    end.container_id.or_empty().trim_start_matches("containerd://")
}
