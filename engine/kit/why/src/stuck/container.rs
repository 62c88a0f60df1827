//! A container of a pod: its spec, its status, and its runs on the machine.

use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::{self, ContainerStateTerminated, ContainerStatus, VolumeMount};
use labkit_cluster::node::reasons::{ContainerRun, PodReasons};
use labkit_objects::kinds::Pod;
use labkit_objects::{ContainerRole, OrEmpty, containers_in};
use labkit_text::{Text, text};

use crate::Inquiry;
use crate::answer::{quote, some_of};
use crate::health::{last_end, running_since};

#[derive(Clone, Copy)]
pub(super) struct Container<'a> {
    pub pod: &'a Pod,
    pub name: &'a str,
    pub spec: &'a v1::Container,
    pub status: Option<&'a ContainerStatus>,
    pub role: ContainerRole,
}

/// Returns the init containers, and then the others.
pub(super) fn containers_of(pod: &Pod) -> impl Iterator<Item = Container<'_>> {
    containers_in(pod.spec()).map(|(spec, role)| Container {
        pod,
        name: &spec.name,
        spec,
        status: pod.status_of(spec),
        role,
    })
}

/// Returns a limit as it is written.
pub(super) fn limit_of<'a>(spec: &'a v1::Container, resource: &str) -> Option<&'a str> {
    Some(&spec.resources.as_ref()?.limits.or_empty().get(resource)?.0)
}

impl<'a> Container<'a> {
    pub fn is_running(&self) -> bool {
        self.started_at().is_some()
    }

    pub fn is_ready(&self) -> bool {
        self.status.is_some_and(|status| status.ready)
    }

    pub fn started_at(&self) -> Option<Timestamp> {
        running_since(self.status?)
    }

    /// Returns its present state, if that is `terminated`.
    pub fn end(&self) -> Option<&'a ContainerStateTerminated> {
        self.status?.state.as_ref()?.terminated.as_ref()
    }

    /// Returns the end of its previous run.
    pub fn last_end(&self) -> Option<&'a ContainerStateTerminated> {
        last_end(self.status?)
    }

    pub fn restart_count(&self) -> u32 {
        self.status.map_or(0, |status| status.restart_count.unsigned_abs())
    }

    pub fn mounts(&self) -> &'a [VolumeMount] {
        self.spec.volume_mounts.or_empty()
    }

    pub fn logs_command(&self) -> String {
        let id = &self.pod.id;
        let flag =
            if containers_of(self.pod).count() > 1 { format!(" -c {}", self.name) } else { String::new() };
        format!("kubectl logs {}{flag}{}", id.name, id.namespace_flag())
    }
}

impl Inquiry<'_> {
    pub(super) fn pod_reasons(&self, pod: &Pod) -> PodReasons {
        let machine = self.cluster.machine(pod.node());
        machine.map(|machine| machine.pod_reasons(&pod.id.object_key())).unwrap_or_default()
    }

    /// Newest first.
    pub(super) fn runs(&self, container: Container<'_>) -> Vec<ContainerRun> {
        let Some(machine) = self.cluster.machine(container.pod.node()) else { return Vec::new() };
        machine.container_runs(&container.pod.id.object_key(), container.name)
    }

    pub(super) fn latest_run(&self, container: Container<'_>) -> Option<ContainerRun> {
        self.runs(container).into_iter().next()
    }

    /// Returns the run that shows the present state of a container: the one that failed last, unless it has recovered.
    pub(super) fn relevant_run(&self, container: Container<'_>) -> Option<ContainerRun> {
        let failed = self.failing_end(container).and_then(|end| self.run_of(container, end));
        failed.or_else(|| self.latest_run(container))
    }

    /// Quotes the last line of a container's log.
    pub(super) fn log_ends_with(&self, container: Container<'_>) -> Option<Text> {
        let run = self.relevant_run(container)?;
        let line = run.log.lines().rfind(|line| !line.trim().is_empty())?;
        Some(text!("Its log ends with: \"{line}\"", line = quote(line)))
    }

    /// Returns the TCP ports that are open in a pod.
    pub(super) fn open_ports(&self, pod: &Pod) -> Vec<u16> {
        let running = containers_of(pod).filter(Container::is_running);
        running.filter_map(|container| self.latest_run(container)).flat_map(|run| run.open_ports).collect()
    }

    /// Returns how long a program that is still starting takes to open a port.
    pub(super) fn time_to_open(&self, pod: &Pod, port: u16) -> Option<Duration> {
        let running = containers_of(pod).filter(Container::is_running);
        running
            .filter_map(|container| self.latest_run(container))
            .find(|run| run.later_ports.contains(&port))?
            .opens_in
    }

    /// Returns the container that listens on a port, or else the last one.
    pub(super) fn server_of<'a>(&self, pod: &'a Pod, port: u16) -> Option<Container<'a>> {
        let serves = |container: &Container<'_>| {
            self.latest_run(*container).is_some_and(|run| run.open_ports.contains(&port))
        };
        containers_of(pod).find(serves).or_else(|| containers_of(pod).last())
    }
}

/// Names the open ports, if there are any.
pub(super) fn listens_on(ports: &[u16]) -> Option<Text> {
    let ports = some_of(ports.iter().map(u16::to_string));
    (!ports.is_empty()).then(|| text!("The program listens on port {ports}."))
}

/// Says what a program listens on, after a connection to the address of its pod was refused.
pub(super) fn describe_refusal(port: u16, open_ports: &[u16]) -> Option<Text> {
    if open_ports.contains(&port) {
        return Some(text!(
            "The program listens on port {port}, but not on the address of its pod. A server on 127.0.0.1 can be reached only from inside the pod."
        ));
    }
    listens_on(open_ports)
}
