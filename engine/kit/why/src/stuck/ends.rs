//! Containers that have ended, or that keep ending.

use std::time::Duration;

use labkit_api::Quantity;
use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_cluster::node::reasons::{ContainerRun, StopReason};
use labkit_text::text;
use serde_json::Value;

use super::container::{Container, Role, containers_of};
use super::pods::unit_of_bytes;
use crate::Inquiry;
use crate::answer::{Chain, Link, chain, quote};
use crate::objects::Object;
use crate::outside::container_id;
use crate::time::between;

/// A container that has restarted more than once counts as crashing until it has outlived its last run by this time.
const STABLE_AFTER: Duration = Duration::from_secs(30);
/// The kubelet forgets the back-off of a container that has run this long.
const LOOP_MAX: Duration = Duration::from_mins(10);

impl Inquiry<'_> {
    /// Returns the state `terminated` of a container that has failed, unless it has recovered since.
    pub(super) fn failing_end<'a>(&self, container: Container<'a>) -> Option<&'a Value> {
        let Container { pod, status, role, .. } = container;
        let last = &status["lastState"]["terminated"];
        let end = match status["state"].get("terminated") {
            Some(end) => end,
            None if last.is_object() && self.is_unstable(container, last) => last,
            None => return None,
        };
        let may_end = role == Role::Init || pod["spec"]["restartPolicy"] != "Always";
        // The kubelet stops a sidecar when the other containers have ended.
        let is_expected = (end["exitCode"] == 0 && may_end) || (role == Role::Sidecar && pod.has_ended());
        (!is_expected).then_some(end)
    }

    fn is_unstable(&self, container: Container<'_>, last: &Value) -> bool {
        let Some(age) = self.age(container.started_at()) else { return true };
        let has_looped = container.status["restartCount"].as_i64() > Some(1);
        if age < STABLE_AFTER {
            return has_looped || !container.is_ready();
        }
        // A probe takes its time to kill a container, and takes as long each time.
        let lifetime = between(&last["startedAt"], &last["finishedAt"]).unwrap_or(LOOP_MAX);
        has_looped && lifetime < LOOP_MAX && age < lifetime + STABLE_AFTER
    }

    pub(super) async fn ended(&self, container: Container<'_>, end: &Value) -> Chain {
        let Container { pod, name, .. } = container;
        let id = &pod.id;
        if let Some(command) = self.ending_command(pod.node(), end) {
            return vec![id.link(text!("The container {name} of the {id} was stopped.")), command];
        }
        if let Some(chain) = self.killed(container, end).await {
            return chain;
        }
        if let Some(why) = self.run_of(container, end).and_then(|run| run.reasons.exec_error) {
            let message = quote(&why);
            let link = id.link(text!("The container {name} of the {id} cannot start: \"{message}\""));
            return match self.plain_file(container) {
                Some(cause) => vec![link, cause],
                None => vec![self.in_template(link, pod, &["command", "args"])],
            };
        }
        let code = &end["exitCode"];
        if *code == 0 && self.dependencies(pod, &[]).await.is_none() {
            let text = text!(
                "The container {name} of the {id} ends successfully, but the restart policy Always starts it again and again. It needs a program that keeps running."
            );
            let link = id.link(text).and_maybe(self.log_ends_with(container));
            return vec![self.in_template(link, pod, &["command", "args", "image"])];
        }
        self.program(container, text!("The container {name} of the {id} exits with code {code}."), &[]).await
    }

    /// Explains the last restart in a pod that works again.
    pub(crate) async fn restart(&self, pod: &Object) -> Option<Chain> {
        let container =
            containers_of(pod).find(|container| container.status["restartCount"].as_i64() > Some(0))?;
        let name = container.name;
        let end = &container.status["lastState"]["terminated"];
        let count = container.status["restartCount"].as_u64()?;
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
        if end["reason"] == "Unknown" || end["reason"] == "ContainerStatusUnknown" {
            return Some(chain(link, self.vanished(pod)));
        }
        if let Some(rest) = self.killed(container, end).await {
            return Some(chain(link, rest));
        }
        let code = end["exitCode"].as_i64()?;
        let text = text!(
            "The container had ended with code {code}. labkit does not know why, but its log may tell."
        );
        Some(vec![link, pod.id.link(text).command(format!("{} --previous", container.logs_command()))])
    }

    fn vanished(&self, pod: &Object) -> Chain {
        let faults = self.circumstances.faults.iter().rev();
        let mut outages = faults.filter(|fault| ["powerOff", "shutDown"].contains(&fault.verb.as_str()));
        match outages.find_map(|fault| self.fault_on(&[format!("node/{}", pod.node())], fault.at)) {
            Some(fault) => vec![pod.id.link(text!("The container had ended together with its node.")), fault],
            None => vec![pod.id.link(text!("The container had disappeared, and labkit does not know why."))],
        }
    }

    /// Explains an end that the container did not choose.
    async fn killed(&self, container: Container<'_>, end: &Value) -> Option<Chain> {
        let Container { pod, name, .. } = container;
        let id = &pod.id;
        let run = self.run_of(container, end);
        if end["reason"] == "OOMKilled" {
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
                Some(vec![self.in_template(id.link(text), pod, &["postStart"])])
            }
            None if run.was_stopped => {
                Some(vec![id.link(text!("The container {name} of the {id} was stopped.")).open()])
            }
            None => None,
        }
    }

    fn out_of_memory(&self, container: Container<'_>, run: Option<&ContainerRun>) -> Chain {
        let Container { pod, name, spec, .. } = container;
        let id = &pod.id;
        let amount = &spec["resources"]["limits"]["memory"];
        let Ok(limit) = Quantity::from_value(amount) else {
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
            None => vec![self.in_template(link, pod, &["memory"])],
        }
    }

    /// Finds the LimitRange that has given a container its memory limit.
    fn default_limit(&self, container: Container<'_>, limit: &Value) -> Option<Link> {
        let pod = container.pod;
        pod["metadata"]["annotations"].get("kubernetes.io/limit-ranger")?;
        let mut templates = self.objects.workload_of(pod).template()["spec"]["containers"].items().iter();
        if templates
            .any(|spec| spec["name"] == container.name && spec["resources"]["limits"]["memory"] == *limit)
        {
            return None;
        }
        let has_default = |range: &&Object| {
            range["spec"]["limits"].items().iter().any(|limits| limits["default"]["memory"] == *limit)
        };
        let id = &self.objects.list("LimitRange", &pod.id.namespace).into_iter().find(has_default)?.id;
        Some(id.setting("limits", text!("The {id} sets this limit.")))
    }

    fn run_of(&self, container: Container<'_>, end: &Value) -> Option<ContainerRun> {
        self.runs(container).into_iter().find(|run| run.id == container_id(end))
    }
}
