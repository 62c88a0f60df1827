//! Containers that cannot start, that keep ending, or that are not ready.

use jiff::{SignedDuration, Timestamp};
use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_text::text;
use serde_json::Value;

use crate::Inquiry;
use crate::answer::{Chain, between, chain, quote};
use crate::objects::Object;
use crate::outside::container_id;

/// A container that has restarted more than once counts as crashing until it has run this long.
const STABLE_AFTER: SignedDuration = SignedDuration::from_secs(30);
/// The kubelet forgets the back-off of a container that has run this long.
const LOOP_MAX: SignedDuration = SignedDuration::from_mins(10);

/// A container of a pod.
#[derive(Clone, Copy)]
pub(super) struct Container<'a> {
    pub pod: &'a Object,
    pub name: &'a str,
    pub spec: &'a Value,
    pub status: &'a Value,
    is_init: bool,
}

/// Returns the init containers, and then the others.
pub(super) fn containers_of(pod: &Object) -> impl Iterator<Item = Container<'_>> {
    let lists = [("initContainers", "initContainerStatuses"), ("containers", "containerStatuses")];
    lists.into_iter().flat_map(move |(specs, statuses)| {
        pod["spec"][specs].items().iter().map(move |spec| {
            let status = pod["status"][statuses].items().iter().find(|status| status["name"] == spec["name"]);
            let is_init = specs.contains("init") && spec["restartPolicy"] != "Always";
            Container {
                pod,
                name: spec["name"].text(),
                spec,
                status: status.unwrap_or(&Value::Null),
                is_init,
            }
        })
    })
}

impl Inquiry<'_> {
    pub(super) async fn containers(&self, pod: &Object) -> Option<Chain> {
        for container in containers_of(pod) {
            if let Some(chain) = self.container(container).await {
                return Some(chain);
            }
        }
        None
    }

    /// Explains the last restart in a pod that works again.
    pub(crate) fn restart(&self, pod: &Object) -> Option<Chain> {
        let container = containers_of(pod).find(|own| own.status["restartCount"].as_i64() > Some(0))?;
        let (name, end) = (container.name, &container.status["lastState"]["terminated"]);
        let (count, node) = (container.status["restartCount"].as_u64()?, pod["spec"]["nodeName"].text());
        let restarted = text!(
            "The kubelet has restarted its container {name} {count} time."
                | "The kubelet has restarted its container {name} {count} times."
        );
        let is_restart = |change: &&crate::changes::Change| {
            change.fields().iter().any(|field| field.path.ends_with("restartCount"))
        };
        let change = self.changes.of(&pod.id.key).find(is_restart).filter(|change| !self.is_hidden(change));
        let link = pod.id.link(restarted);
        let link = change.map_or(link.clone(), |change| link.at(change.at));
        if let Some(command) = self.ending_command(node, end) {
            return Some(vec![link, command]);
        }
        if end["reason"] == "Unknown" || end["reason"] == "ContainerStatusUnknown" {
            let mut faults = self
                .circumstances
                .faults
                .iter()
                .rev()
                .filter(|fault| ["powerOff", "shutDown"].contains(&&*fault.verb));
            let fault = faults.find_map(|fault| self.fault_on(&[format!("node/{node}")], fault.at));
            let text = match fault {
                Some(_) => text!("The container had ended together with its node."),
                None => text!("The container had disappeared, and labkit does not know why."),
            };
            return Some(chain(link, chain(pod.id.link(text), fault)));
        }
        let (code, command) = (end["exitCode"].as_i64()?, format!("{} --previous", container.logs_command()));
        let text = text!(
            "The container had ended with code {code}. labkit does not know why, but its log may tell."
        );
        let exited = || vec![pod.id.link(text).command(command)];
        Some(chain(link, self.killed(container, end).unwrap_or_else(exited)))
    }

    async fn container(&self, container: Container<'_>) -> Option<Chain> {
        let Container { pod, name, status, .. } = container;
        let (id, state) = (&pod.id, &status["state"]);
        let message = quote(state["waiting"]["message"].text());
        match state["waiting"]["reason"].text() {
            "ErrImagePull" | "ImagePullBackOff" | "InvalidImageName" | "ErrImageNeverPull" => {
                return Some(self.image(container));
            }
            "CreateContainerConfigError" | "CreateContainerError" | "RunContainerError" => {
                let link = id.link(text!("The container {name} of the {id} cannot start: \"{message}\""));
                let field = if message.contains("runAs") { "securityContext" } else { "containers" };
                return Some(match self.missing_source(pod, &message) {
                    Some(rest) => chain(link, rest),
                    None => self.in_template(link, pod, field),
                });
            }
            _ => {}
        }
        let (now, last) = (self.cluster.world().clock().now(), &status["lastState"]["terminated"]);
        let started = state["running"]["startedAt"].text().parse::<Timestamp>().ok();
        let is_young = started.is_some_and(|started| now.duration_since(started) < STABLE_AFTER);
        let restarts = status["restartCount"].as_i64().unwrap_or_default();
        // A probe takes its time to kill a container that starts slowly, and takes as long each time.
        let time = |field: &str| last[field].text().parse::<Timestamp>().ok();
        let lifetime =
            time("finishedAt").zip(time("startedAt")).map(|(end, start)| end.duration_since(start));
        let is_next = started.zip(lifetime).is_some_and(|(started, lifetime)| {
            lifetime < LOOP_MAX && now.duration_since(started) < lifetime + STABLE_AFTER
        });
        let is_looping = is_next && status["ready"] != true && container.spec["livenessProbe"].is_object();
        let is_unstable = started.is_none()
            || (is_young && (restarts > 1 || status["ready"] != true))
            || (is_looping && restarts > 1);
        let may_end = container.is_init || pod["spec"]["restartPolicy"] != "Always";
        match state.get("terminated").or(Some(last).filter(|last| last.is_object() && is_unstable)) {
            Some(end) if end["exitCode"] == 0 && may_end => None,
            // The kubelet stops a sidecar when the other containers have ended.
            Some(_) if pod.has_ended() && container.spec["restartPolicy"] == "Always" => None,
            Some(end) => Some(self.ended(container, end).await),
            None if started.is_none() || (status["ready"] == true && !container.is_init) => None,
            None => self.unready(container).await,
        }
    }

    fn image(&self, Container { pod, spec, status, .. }: Container<'_>) -> Chain {
        let (id, image) = (&pod.id, spec["image"].text());
        let failure = self.objects.event(pod, |_, message| message.starts_with("Failed to pull"));
        let message = failure.unwrap_or(status["state"]["waiting"]["message"].text());
        // The message repeats the image in each of its parts.
        let reason = message.rsplit_once("\": ").map_or(message, |(_, reason)| reason);
        let link =
            id.link(text!("The {id} cannot pull its image {image}: \"{reason}\"", reason = quote(reason)));
        let secrets = pod["spec"]["imagePullSecrets"].items().iter();
        let mut secrets =
            secrets.map(|secret| self.objects.id("Secret", &id.namespace, secret["name"].text()));
        match secrets.find(|secret| self.objects.get(secret).is_none() && !message.contains("not found")) {
            Some(secret) => vec![link, self.missing(&secret)],
            None => self.in_template(link, pod, "image"),
        }
    }

    async fn ended(&self, container: Container<'_>, end: &Value) -> Chain {
        let Container { pod, name, .. } = container;
        let (id, code) = (&pod.id, end["exitCode"].as_i64().unwrap_or_default());
        if let Some(command) = self.ending_command(pod["spec"]["nodeName"].text(), end) {
            return vec![id.link(text!("The container {name} of the {id} was stopped.")), command];
        }
        if let Some(mut chain) = self.killed(container, end) {
            // A probe can fail because of something that it calls.
            if end["reason"] != "OOMKilled"
                && let Some(rest) = self.dependencies(pod, &[]).await
            {
                chain.splice(1.., rest);
            }
            return chain;
        }
        if end["reason"] == "StartError" || end["reason"] == "ContainerCannotRun" {
            let message = end["message"].text();
            let message =
                quote(message.split_once("container process: ").map_or(message, |(_, reason)| reason));
            let link = id.link(text!("The container {name} of the {id} cannot start: \"{message}\""));
            return self.in_template(link, pod, "command");
        }
        if code == 0 && self.dependencies(pod, &[]).await.is_none() {
            let text = text!(
                "The container {name} of the {id} ends successfully, but the restart policy Always starts it again and again. It needs a program that keeps running."
            );
            return self.in_template(id.link(text), pod, "containers");
        }
        self.program(container, text!("The container {name} of the {id} exits with code {code}."), &[]).await
    }

    /// Explains an end that the container did not choose.
    fn killed(&self, container: Container<'_>, end: &Value) -> Option<Chain> {
        let Container { pod, name, spec, .. } = container;
        let id = &pod.id;
        if end["reason"] == "OOMKilled" {
            let limit = spec["resources"]["limits"]["memory"].text();
            let link = id.link(text!("The container {name} of the {id} was killed, because it needs more memory than its limit of {limit}."));
            let is_default =
                pod["metadata"]["annotations"]["kubernetes.io/limit-ranger"].text().contains("limit for");
            return Some(
                match self.objects.list("LimitRange", &id.namespace).first().filter(|_| is_default) {
                    Some(range) => vec![
                        link,
                        range.id.setting("limits", text!("The {id} sets this limit.", id = range.id)),
                    ],
                    None => self.in_template(link, pod, "memory"),
                },
            );
        }
        let machine = self.cluster.machine(pod["spec"]["nodeName"].text());
        let is_stopped = machine.and_then(|machine| machine.has_stopped(container_id(end)));
        if is_stopped == Some(false) {
            return None;
        }
        let killing = self.objects.event(pod, |reason, message| {
            reason == "Killing"
                && (message.contains(&format!(" {name} ")) || message == "FailedPostStartHook")
        });
        let Some(killing) = killing.filter(|killing| killing.contains(" failed ")) else {
            let stopped = |reason: &str| {
                id.link(text!(
                    "The kubelet stopped the container {name} of the {id}: \"{reason}\"",
                    reason = quote(reason)
                ))
            };
            return match killing {
                Some(reason @ "FailedPostStartHook") => {
                    Some(self.in_template(stopped(reason), pod, "lifecycle"))
                }
                Some(reason) => Some(vec![stopped(reason).open()]),
                None => is_stopped
                    .map(|_| vec![id.link(text!("The container {name} of the {id} was stopped.")).open()]),
            };
        };
        let is_liveness = between(killing, " failed ", ' ')? == "liveness";
        let (field, prefix) =
            if is_liveness { ("livenessProbe", "Liveness") } else { ("startupProbe", "Startup") };
        let message =
            quote(self.objects.event(pod, |_, message| message.starts_with(prefix)).unwrap_or(killing));
        let link = id.link(text!(
            "The kubelet kills the container {name} of the {id}, because its {field} fails: \"{message}\""
        ));
        Some(self.in_template(link, pod, field))
    }

    async fn unready(&self, container: Container<'_>) -> Option<Chain> {
        let Container { pod, name, is_init, .. } = container;
        let id = &pod.id;
        if is_init {
            let text = text!("The {id} waits for its init container {name}, which has not finished.");
            return Some(self.program(container, text, &[]).await);
        }
        let (field, prefix) = if container.status["started"] == true {
            ("readinessProbe", "Readiness")
        } else {
            ("startupProbe", "Startup")
        };
        let message = quote(
            self.objects
                .event(pod, |reason, message| reason == "Unhealthy" && message.starts_with(prefix))?,
        );
        let text =
            text!("The {id} is not ready, because the {field} of its container {name} fails: \"{message}\"");
        if let Some(rest) = self.dependencies(pod, &[]).await {
            return Some(chain(id.link(text), rest));
        }
        // The probe reaches the program, which reports a problem of its own.
        if message.contains("statuscode: 5") || container.spec[field]["exec"].is_object() {
            return Some(self.program(container, text, &[]).await);
        }
        if field == "readinessProbe" && self.was_ready(id) {
            let unknown =
                text!("The probe has passed before, and labkit does not know what has changed since.");
            return Some(vec![id.link(text), id.link(unknown).command(container.logs_command()).open()]);
        }
        Some(self.in_template(id.link(text), pod, field))
    }
}

impl Container<'_> {
    pub fn logs_command(&self) -> String {
        let id = &self.pod.id;
        let container =
            if containers_of(self.pod).count() > 1 { format!(" -c {}", self.name) } else { String::new() };
        format!("kubectl logs {}{container}{}", id.name, id.namespace_flag())
    }
}
