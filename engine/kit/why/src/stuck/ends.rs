//! Containers that have ended, or that keep ending.

use k8s_openapi::api::core::v1::ContainerStateTerminated;
use labkit_api::Quantity;
use labkit_cluster::node::reasons::{ContainerRun, StopReason};
use labkit_objects::kinds::{LimitRange, Pod};
use labkit_objects::{ContainerRole, OrEmpty};
use labkit_text::text;

use super::container::{Container, containers_of, limit_of};
use super::pods::unit_of_bytes;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, chain, quote, quote_end};
use crate::health::has_vanished;
use crate::outside::container_id;

impl Inquiry<'_> {
    /// Returns the end of a container that has failed, unless it has recovered since.
    pub(super) fn failing_end<'a>(&self, container: Container<'a>) -> Option<&'a ContainerStateTerminated> {
        let Container { pod, status, role, .. } = container;
        if container.is_running() && !self.is_crashing(pod, status?) {
            return None;
        }
        let end = container.end().or(container.last_end())?;
        let may_end = role == ContainerRole::Init || pod.spec().restart_policy.or_empty() != "Always";
        // The kubelet stops a sidecar when the other containers have ended.
        let is_expected =
            (end.exit_code == 0 && may_end) || (role == ContainerRole::Sidecar && pod.has_ended());
        (!is_expected).then_some(end)
    }

    /// Explains a container that has failed, and says so if it runs at this moment.
    pub(super) async fn explain_crashing(
        &self,
        container: Container<'_>,
        end: &ContainerStateTerminated,
    ) -> Chain {
        let mut links = self.explain_end(container, end).await;
        if container.is_running() && !links.is_empty() {
            let count = container.restart_count();
            let age = self.since(container.started_at());
            let first = links.remove(0).and(text!(
                "It has been restarted {count} time, and has run for {age} since."
                    | "It has been restarted {count} times, and has run for {age} since."
            ));
            links.insert(0, first);
        }
        links
    }

    /// Explains the end of a container: a command, the kubelet, a failed start, or its own exit.
    pub(super) async fn explain_end(
        &self,
        container: Container<'_>,
        end: &ContainerStateTerminated,
    ) -> Chain {
        let Container { pod, name, .. } = container;
        let id = &pod.id;
        if let Some(command) = self.ending_command(pod.node(), end) {
            return vec![id.link(text!("The container {name} of the {id} was stopped.")), command];
        }
        if let Some(chain) = self.explain_kill(container, end).await {
            return chain;
        }
        if let Some(why) = self.run_of(container, end).and_then(|run| run.reasons.exec_error) {
            let message = quote_end(&why);
            let link = id.link(text!("The container {name} of the {id} cannot start: \"{message}\""));
            return match self.plain_file(container) {
                Some(cause) => vec![link, cause],
                None => vec![self.blame_template(link, pod, &["command", "args", "volumeMounts"])],
            };
        }
        if matches!(end.reason.or_empty(), "StartError" | "ContainerCannotRun") {
            let message = quote_end(end.message.or_empty());
            let link = id.link(text!("The container {name} of the {id} cannot start: \"{message}\""));
            return vec![self.blame_template(link, pod, &["containers", "volumes"])];
        }
        let code = end.exit_code;
        if code == 0 && self.failing_dependency(pod, &[]).await.is_none() {
            let text = text!(
                "The container {name} of the {id} ends successfully, but the restart policy Always starts it again and again. It needs a program that keeps running."
            );
            let link = id.link(text).and_maybe(self.log_ends_with(container));
            return vec![self.blame_template(link, pod, &["command", "args", "image"])];
        }
        self.explain_program(
            container,
            text!("The container {name} of the {id} exits with code {code}."),
            &[],
        )
        .await
    }

    /// Explains the last restart in a pod that works again.
    pub(crate) async fn restart(&self, pod: &Pod) -> Option<Chain> {
        let container = containers_of(pod).find(|container| container.restart_count() > 0)?;
        let name = container.name;
        let end = container.last_end()?;
        let count = container.restart_count();
        let mut link = pod.id.link(text!(
            "The kubelet has restarted its container {name} {count} time."
                | "The kubelet has restarted its container {name} {count} times."
        ));
        let mut changes = self.changes.of(&pod.id.key);
        let change =
            changes.find(|change| change.fields().iter().any(|field| field.path.ends_with("restartCount")));
        if let Some(change) = change.filter(|change| !self.is_hidden(change)) {
            link = link.at(change.at);
        }
        if let Some(command) = self.ending_command(pod.node(), end) {
            return Some(vec![link, command]);
        }
        if has_vanished(end) {
            return Some(chain(link, self.explain_vanished(pod)));
        }
        if let Some(rest) = self.explain_kill(container, end).await {
            return Some(chain(link, rest));
        }
        let code = end.exit_code;
        let text = text!(
            "The container had ended with code {code}. labkit does not know why, but its log may tell."
        );
        Some(vec![link, pod.id.link(text).command(format!("{} --previous", container.logs_command()))])
    }

    /// Explains a container that its runtime has lost, by an outage of its node if there was one.
    fn explain_vanished(&self, pod: &Pod) -> Chain {
        let faults = self.circumstances.faults.iter().rev();
        let mut outages = faults.filter(|fault| ["powerOff", "shutDown"].contains(&fault.verb.as_str()));
        match outages.find_map(|fault| self.fault_on(&[format!("node/{}", pod.node())], fault.at)) {
            Some(fault) => vec![pod.id.link(text!("The container had ended together with its node.")), fault],
            None => vec![pod.id.link(text!("The container had disappeared, and labkit does not know why."))],
        }
    }

    /// Explains an end that the container did not choose.
    async fn explain_kill(&self, container: Container<'_>, end: &ContainerStateTerminated) -> Option<Chain> {
        let Container { pod, name, .. } = container;
        let id = &pod.id;
        let run = self.run_of(container, end);
        if end.reason.or_empty() == "OOMKilled" {
            return Some(self.out_of_memory(container, run.as_ref()));
        }
        let run = run?;
        match &run.reasons.stop {
            Some(StopReason::Probe(kind)) => Some(self.killed_by_probe(container, *kind, &run, end).await),
            Some(StopReason::Hook(why)) => {
                let message = quote(why);
                let text = text!(
                    "The kubelet stops the container {name} of the {id}, because its postStart hook fails: \"{message}\""
                );
                Some(vec![self.blame_template(id.link(text), pod, &["postStart"])])
            }
            None if run.was_stopped => {
                Some(vec![id.link(text!("The container {name} of the {id} was stopped.")).open()])
            }
            None => None,
        }
    }

    /// Explains a container that was killed for its memory, and finds the source of its limit.
    fn out_of_memory(&self, container: Container<'_>, run: Option<&ContainerRun>) -> Chain {
        let Container { pod, name, spec, .. } = container;
        let id = &pod.id;
        let amount = limit_of(spec, "memory").unwrap_or_default();
        let Ok(limit) = Quantity::parse(amount) else {
            return vec![
                id.link(text!("The container {name} of the {id} was killed for lack of memory.")).open(),
            ];
        };
        let link = id.link(text!(
            "The container {name} of the {id} was killed, because it needs more memory than its limit of {limit}."
        ));
        let needed = run.map(|run| run.memory_bytes).filter(|bytes| *bytes > limit.value());
        let needed = needed.map(|bytes| text!("Its program uses {amount}Mi.", amount = bytes >> 20));
        let link = link.and_maybe(unit_of_bytes(amount).or(needed));
        match self.default_limit(container, amount) {
            Some(range) => vec![link, range],
            None => vec![self.blame_template(link, pod, &["memory"])],
        }
    }

    /// Finds the LimitRange that has given a container its memory limit.
    fn default_limit(&self, container: Container<'_>, limit: &str) -> Option<Link> {
        let pod = container.pod;
        pod.annotation("kubernetes.io/limit-ranger")?;
        let template = self.objects.workload_of(pod).workload().pod_spec();
        let mut specs = template.into_iter().flat_map(|template| &template.containers);
        if specs.any(|spec| spec.name == container.name && limit_of(spec, "memory") == Some(limit)) {
            return None;
        }
        let has_default = |range: &&LimitRange| {
            let mut defaults =
                range.spec().limits.iter().filter_map(|item| item.default.or_empty().get("memory"));
            defaults.any(|default| default.0 == limit)
        };
        let id = &self.objects.list::<LimitRange>(&pod.id.namespace).into_iter().find(has_default)?.id;
        Some(id.setting("limits", text!("The {id} sets this limit.")))
    }

    /// Returns the run of a container that had this end.
    pub(super) fn run_of(
        &self,
        container: Container<'_>,
        end: &ContainerStateTerminated,
    ) -> Option<ContainerRun> {
        self.runs(container).into_iter().find(|run| run.id == container_id(end))
    }
}
