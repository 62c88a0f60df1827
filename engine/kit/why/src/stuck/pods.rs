//! A pod on its way from the scheduler to its containers.

use std::time::Duration;

use labkit_api::Quantity;
use labkit_api::json::Json;
use labkit_text::{Text, text};
use serde_json::Value;

use super::container::{Container, Role, containers_of};
use super::says;
use crate::Inquiry;
use crate::answer::{Chain, Link, chain, quote};
use crate::objects::Object;

/// A kubelet that meets no obstacle takes less than this for each step of a pod's start.
const START_STEP: Duration = Duration::from_secs(3);

impl Inquiry<'_> {
    pub(super) async fn pod(&self, pod: &Object) -> Option<Chain> {
        let id = &pod.id;
        let node = pod.node();
        match pod["status"]["phase"].text() {
            "Succeeded" => return None,
            "Failed" if !pod["status"]["message"].text().is_empty() => {
                return Some(self.ended_by_kubelet(pod));
            }
            "Failed" => return self.containers(pod).await,
            _ if node.is_empty() => return Some(self.unscheduled(pod)),
            _ => {}
        }
        if let Some(rest) = self.silent_node(node) {
            return Some(chain(
                id.link(text!("The {id} is on {node}, whose kubelet does not look after it.")),
                rest,
            ));
        }
        if let Some(chain) = self.setup(pod) {
            return Some(chain);
        }
        if let Some(chain) = self.containers(pod).await {
            return Some(chain);
        }
        if !pod.is("Ready") {
            return Some(vec![self.unready_pod(pod)]);
        }
        if let Some(rest) = self.dependencies(pod, &[]).await {
            return Some(chain(
                id.link(text!("The {id} is ready, but something that it needs does not work.")),
                rest,
            ));
        }
        if let Some(chain) = self.hidden_index(pod).await {
            return Some(chain);
        }
        self.refused_eviction(pod).await
    }

    async fn containers(&self, pod: &Object) -> Option<Chain> {
        let mut passing = None;
        for container in containers_of(pod) {
            match self.container(container).await {
                // A container that only waits for a timer must not hide one that is broken.
                Some(chain) if chain.last().is_some_and(|last| last.is_passing) => {
                    passing = passing.or(Some(chain))
                }
                Some(chain) => return Some(chain),
                None => {}
            }
        }
        passing
    }

    async fn container(&self, container: Container<'_>) -> Option<Chain> {
        if let Some(chain) = self.start_obstacle(container) {
            return Some(chain);
        }
        if let Some(end) = self.failing_end(container) {
            return Some(self.ended(container, end).await);
        }
        if !container.is_running() {
            return None;
        }
        if container.role == Role::Init {
            let Container { pod, name, .. } = container;
            let age = self.since(container.started_at());
            let text =
                text!("The {id} waits for its init container {name}, which has run for {age}.", id = pod.id);
            return Some(self.program(container, text, &[]).await);
        }
        if container.is_ready() { None } else { self.unready(container).await }
    }

    /// Explains a pod that the kubelet has rejected, evicted or ended at its deadline.
    fn ended_by_kubelet(&self, pod: &Object) -> Chain {
        let id = &pod.id;
        let message = quote(pod["status"]["message"].text());
        let link = id.link(text!("The {id} has failed: \"{message}\""));
        match pod["status"]["reason"].text() {
            _ if pod.is("DisruptionTarget") => chain(link, self.node_named(pod.node()).unwrap_or_default()),
            "Evicted" if pod["status"]["containerStatuses"].is_array() => {
                let sizes =
                    pod["spec"]["volumes"].items().iter().map(|volume| &volume["emptyDir"]["sizeLimit"]);
                let limits = containers_of(pod)
                    .map(|container| &container.spec["resources"]["limits"]["ephemeral-storage"]);
                let link = link.and_maybe(sizes.chain(limits).find_map(unit_of_bytes));
                vec![self.in_template(link, pod, &["sizeLimit", "limits"])]
            }
            "DeadlineExceeded" => vec![self.in_template(link, pod, &["activeDeadlineSeconds"])],
            _ => chain(link, self.node_named(pod.node()).unwrap_or_default()),
        }
    }

    /// Explains a pod that is not ready, although no container has a problem of its own.
    fn unready_pod(&self, pod: &Object) -> Link {
        let id = &pod.id;
        let ready = pod.condition("Ready");
        if ready["reason"] == "ReadinessGatesNotReady" {
            return self.in_template(says(id, ready), pod, &["readinessGates"]);
        }
        if let Some(link) = self.lingering_container(pod) {
            return link;
        }
        let last_write = self.changes.of(&id.key).next().map(|change| change.at);
        if last_write.is_some_and(|at| self.now().saturating_sub(at) < START_STEP) {
            let node = pod.node();
            let seconds = START_STEP.as_secs();
            let text =
                text!("The {id} is starting. The kubelet of {node} takes its next step within {seconds} s.");
            return id.link(text).passing();
        }
        let since = if ready.is_object() {
            &ready["lastTransitionTime"]
        } else {
            &pod["metadata"]["creationTimestamp"]
        };
        let age = self.since(since);
        id.link(text!("The {id} has not been ready for {age}, and labkit does not know why.")).open()
    }

    /// Finds a container that keeps running after another one has finished.
    fn lingering_container(&self, pod: &Object) -> Option<Link> {
        let main = || containers_of(pod).filter(|container| container.role == Role::Main);
        let finished = main().find(|container| container.status["state"]["terminated"]["exitCode"] == 0)?;
        let running = main().find(Container::is_running)?;
        let age = self.since(&finished.status["state"]["terminated"]["finishedAt"]);
        let text = text!(
            "The container {finished} of the {id} finished {age} ago, but {running} still runs, and a pod ends only when all its containers have. A helper that should end with the others belongs in initContainers, with restartPolicy Always.",
            finished = finished.name,
            running = running.name,
            id = pod.id
        );
        Some(self.in_template(pod.id.link(text), pod, &["containers"]))
    }
}

/// Explains an amount of bytes whose author has probably meant another unit.
pub(super) fn unit_of_bytes(amount: &Value) -> Option<Text> {
    let written = amount.as_str()?;
    if let Some(number) = written.strip_suffix('m') {
        return Some(text!(
            "The suffix m means a thousandth of a byte. {number} mebibytes are written {number}Mi."
        ));
    }
    let is_plain = written.bytes().all(|byte| byte.is_ascii_digit());
    let is_tiny = Quantity::parse(written).ok()?.value() < 1 << 20;
    (is_plain && is_tiny)
        .then(|| text!("A number without a suffix counts bytes. Mebibytes have the suffix Mi."))
}
