//! A container of a pod: its spec, its status, and its runs on the machine.

use labkit_api::json::Json;
use labkit_cluster::node::reasons::{ContainerRun, PodReasons};
use labkit_text::{Text, text};
use serde_json::Value;

use crate::Inquiry;
use crate::answer::{quote, some_of};
use crate::objects::Object;

#[derive(Clone, Copy)]
pub(super) struct Container<'a> {
    pub pod: &'a Object,
    pub name: &'a str,
    pub spec: &'a Value,
    pub status: &'a Value,
    pub role: Role,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Init,
    Sidecar,
    Main,
}

/// Returns the init containers, and then the others.
pub(super) fn containers_of(pod: &Object) -> impl Iterator<Item = Container<'_>> {
    let container = move |spec, statuses: &str, role| {
        let spec: &Value = spec;
        let status = pod["status"][statuses].items().iter().find(|status| status["name"] == spec["name"]);
        Container { pod, name: spec["name"].text(), spec, status: status.unwrap_or(&Value::Null), role }
    };
    let init = pod["spec"]["initContainers"].items().iter().map(move |spec| {
        let role = if spec["restartPolicy"] == "Always" { Role::Sidecar } else { Role::Init };
        container(spec, "initContainerStatuses", role)
    });
    let main = pod["spec"]["containers"].items().iter();
    init.chain(main.map(move |spec| container(spec, "containerStatuses", Role::Main)))
}

impl Container<'_> {
    pub fn is_running(&self) -> bool {
        self.status["state"]["running"].is_object()
    }

    pub fn is_ready(&self) -> bool {
        self.status["ready"] == true
    }

    pub fn started_at(&self) -> &Value {
        &self.status["state"]["running"]["startedAt"]
    }

    pub fn logs_command(&self) -> String {
        let id = &self.pod.id;
        let flag =
            if containers_of(self.pod).count() > 1 { format!(" -c {}", self.name) } else { String::new() };
        format!("kubectl logs {}{flag}{}", id.name, id.namespace_flag())
    }
}

impl Inquiry<'_> {
    pub(super) fn pod_reasons(&self, pod: &Object) -> PodReasons {
        let machine = self.cluster.machine(pod.node());
        machine.map(|machine| machine.pod_reasons(&pod.id.object_key())).unwrap_or_default()
    }

    /// Newest first.
    pub(super) fn runs(&self, container: Container<'_>) -> Vec<ContainerRun> {
        let Some(machine) = self.cluster.machine(container.pod.node()) else { return Vec::new() };
        machine.container_runs(&container.pod.id.object_key(), container.name)
    }

    /// Quotes the last line of a container's log, or of its previous run.
    pub(super) fn log_ends_with(&self, container: Container<'_>) -> Option<Text> {
        let runs = self.runs(container);
        let line = runs.iter().find_map(|run| run.log.lines().rfind(|line| !line.trim().is_empty()))?;
        Some(text!("Its log ends with: \"{line}\"", line = quote(line)))
    }

    /// Returns the TCP ports that are open in a pod.
    pub(super) fn open_ports(&self, pod: &Object) -> Vec<u16> {
        let running = containers_of(pod).filter(Container::is_running);
        let runs = running.filter_map(|container| self.runs(container).into_iter().next());
        runs.flat_map(|run| run.open_ports).collect()
    }

    /// Names the ports that are open in a pod, if there are any.
    pub(super) fn listens_on(&self, pod: &Object) -> Option<Text> {
        listens_on(&self.open_ports(pod))
    }
}

pub(super) fn listens_on(ports: &[u16]) -> Option<Text> {
    let ports = some_of(ports.iter().map(u16::to_string));
    (!ports.is_empty()).then(|| text!("The program listens on port {ports}."))
}
