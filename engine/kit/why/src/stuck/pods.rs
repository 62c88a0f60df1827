//! A pod on its way from the scheduler to its containers.

use std::time::Duration;

use labkit_api::Quantity;
use labkit_objects::kinds::Pod;
use labkit_objects::{Condition, ContainerRole, OrEmpty, date};
use labkit_text::{Text, text};

use super::condition_link;
use super::container::{Container, containers_of, limit_of};
use super::probes::time_to_start;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, chain, is_passing, quote};
use crate::health::{Health, MARGIN, has_exceeded_its_limit};

/// A kubelet that meets no obstacle takes less than this for each step of a pod's start.
const START_STEP: Duration = Duration::from_secs(3);

impl Inquiry<'_> {
    /// Examines a pod: its node, its health, and the requests that it has made or got.
    pub(super) async fn examine_pod(&self, pod: &Pod) -> Option<Chain> {
        if pod.phase() == "Succeeded" {
            return None;
        }
        if let Some(chain) = self.unattended_pod(pod) {
            return Some(chain);
        }
        match self.health_of(pod) {
            Health::Down => return Some(self.explain_down(pod).await),
            Health::Recurring { last, count } => return Some(self.explain_unsteady(pod, last, count).await),
            Health::Recovering(lapse) => self.note_lapse(pod, lapse),
            Health::Steady => {}
        }
        self.failed_requests(pod).await
    }

    /// Finds a pod whose status may be out of date.
    fn unattended_pod(&self, pod: &Pod) -> Option<Chain> {
        let id = &pod.id;
        let node = pod.node();
        if node.is_empty() || pod.has_ended() {
            return None;
        }
        let rest = self.silent_node(node)?;
        Some(chain(id.link(text!("The {id} is on {node}, whose kubelet does not look after it.")), rest))
    }

    /// Explains a pod that does not work at this moment.
    async fn explain_down(&self, pod: &Pod) -> Chain {
        if pod.has_ended() && !pod.status().message.or_empty().is_empty() {
            return self.ended_by_kubelet(pod);
        }
        if !pod.has_ended() {
            if pod.node().is_empty() {
                return self.explain_unscheduled(pod);
            }
            if let Some(chain) = self.setup_obstacle(pod) {
                return chain;
            }
        }
        self.examine_containers(pod).await.unwrap_or_else(|| vec![self.unready_pod(pod)])
    }

    /// Finds a request by a ready pod, to it or about it, that has failed and would fail again.
    async fn failed_requests(&self, pod: &Pod) -> Option<Chain> {
        let id = &pod.id;
        if let Some(rest) = self.unmet_needs(pod).await {
            let link = id.link(text!("The {id} is ready, but something that it needs does not work."));
            return Some(chain(link, rest));
        }
        if let Some(chain) = self.hidden_index(pod).await {
            return Some(chain);
        }
        self.refused_eviction(pod).await
    }

    /// Examines the containers of a pod in the order of their start.
    async fn examine_containers(&self, pod: &Pod) -> Option<Chain> {
        let mut passing = None;
        for container in containers_of(pod) {
            match self.examine_container(container).await {
                // A container that only waits for a timer must not hide one that is broken.
                Some(chain) if is_passing(&chain) => passing = passing.or(Some(chain)),
                Some(chain) => return Some(chain),
                None => {}
            }
        }
        passing
    }

    /// Examines a container that does not start, has failed, or is not ready.
    async fn examine_container(&self, container: Container<'_>) -> Option<Chain> {
        if let Some(chain) = self.start_obstacle(container) {
            return Some(chain);
        }
        if let Some(end) = self.failing_end(container) {
            return Some(self.explain_crashing(container, end).await);
        }
        if !container.is_running() || (container.is_ready() && container.role != ContainerRole::Init) {
            return None;
        }
        let Container { pod, name, .. } = container;
        let id = &pod.id;
        let age = self.since(container.started_at());
        let links = if container.role == ContainerRole::Init {
            let text = text!("The {id} waits for its init container {name}, which has run for {age}.");
            self.explain_program(container, text, &[]).await
        } else {
            self.explain_unready(container).await?
        };
        // Many programs need a moment before they are ready.
        let is_unexplained = links.get(1).is_some_and(|link| link.is_unexplained);
        if is_unexplained
            && container.restart_count() == 0
            && self.is_within(time_to_start(container), container.started_at())
        {
            let young = text!("The container has started only {age} ago, and may just need more time.");
            return Some(vec![links.into_iter().next()?.and(young).passing()]);
        }
        Some(links)
    }

    /// Explains a pod that the kubelet has rejected, evicted or ended at its deadline.
    pub(super) fn ended_by_kubelet(&self, pod: &Pod) -> Chain {
        let id = &pod.id;
        let message = quote(pod.status().message.or_empty());
        let link = id.link(text!("The {id} has failed: \"{message}\""));
        if has_exceeded_its_limit(pod) {
            let volumes = pod.spec().volumes.or_empty().iter();
            let sizes =
                volumes.filter_map(|volume| Some(volume.empty_dir.as_ref()?.size_limit.as_ref()?.0.as_str()));
            let limits =
                containers_of(pod).filter_map(|container| limit_of(container.spec, "ephemeral-storage"));
            let link = link.and_maybe(sizes.chain(limits).find_map(unit_of_bytes));
            return vec![self.blame_template(link, pod, &["sizeLimit", "limits"])];
        }
        if pod.status().reason.or_empty() == "DeadlineExceeded" {
            return vec![self.blame_template(link, pod, &["activeDeadlineSeconds"])];
        }
        chain(link, self.node_named(pod.node()).unwrap_or_default())
    }

    /// Explains a pod that does not work, although no container has a problem of its own.
    fn unready_pod(&self, pod: &Pod) -> Link {
        let id = &pod.id;
        let ready = pod.condition("Ready");
        if let Some(gated) = ready.filter(|ready| ready.reason == "ReadinessGatesNotReady") {
            return self.blame_template(condition_link(id, gated), pod, &["readinessGates"]);
        }
        if let Some(link) = self.lingering_container(pod) {
            return link;
        }
        if pod.has_ended() {
            return id.link(text!("The {id} has failed, and labkit does not know why.")).open();
        }
        if pod.is("Ready") {
            return id.link(text!("The {id} is reported as ready, but none of its containers runs.")).open();
        }
        let last_write = self.changes.of(&id.key).next().map(|change| change.at);
        if last_write.is_some_and(|at| self.now().saturating_sub(at) < START_STEP) {
            let node = pod.node();
            let seconds = START_STEP.as_secs();
            let text =
                text!("The {id} is starting. The kubelet of {node} takes its next step within {seconds} s.");
            return id.link(text).passing();
        }
        let age = self.since(ready.and_then(Condition::transition_date).or(pod.creation_date()));
        let link = id.link(text!("The {id} has not been ready for {age}, and labkit does not know why."));
        link.and_maybe(self.warning(pod)).open()
    }

    /// Finds a container that keeps running after another one has finished.
    fn lingering_container(&self, pod: &Pod) -> Option<Link> {
        let main = || containers_of(pod).filter(|container| container.role == ContainerRole::Main);
        let finished = main().find(|container| container.end().is_some_and(|end| end.exit_code == 0))?;
        let running = main().find(Container::is_running)?;
        let end = date(finished.end()?.finished_at.as_ref());
        let age = self.since(end);
        let text = text!(
            "The container {finished} of the {id} finished {age} ago, but {running} still runs, and a pod ends only when all its containers have. A helper that should end with the others belongs in initContainers, with restartPolicy Always.",
            finished = finished.name,
            running = running.name,
            id = pod.id
        );
        let link = self.blame_template(pod.id.link(text), pod, &["containers"]);
        Some(if self.is_within(MARGIN, end) { link.passing() } else { link })
    }
}

/// Explains an amount of bytes whose author has probably meant another unit.
pub(super) fn unit_of_bytes(written: &str) -> Option<Text> {
    if let Some(number) = written.strip_suffix('m') {
        return Some(text!(
            "The suffix m means a thousandth of a byte. {number} mebibytes are written {number}Mi."
        ));
    }
    let is_plain = written.bytes().all(|byte| byte.is_ascii_digit());
    let is_tiny = (1..1 << 20).contains(&Quantity::parse(written).ok()?.value());
    (is_plain && is_tiny)
        .then(|| text!("A number without a suffix counts bytes. Mebibytes have the suffix Mi."))
}
