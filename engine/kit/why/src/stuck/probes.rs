//! Probes that keep a container from being ready, or that kill it.

use std::time::Duration;

use k8s_openapi::api::core::v1::{ContainerStateTerminated, Probe};
use labkit_api::duration::human_duration;
use labkit_cluster::node::reasons::{ContainerRun, ProbeError, ProbeKind};
use labkit_text::{Text, text};

use super::calls::Answer;
use super::container::{Container, describe_refusal, listens_on};
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, chain, quote};
use crate::health::MARGIN;
use crate::time::lifetime;

/// The API's defaults for the fields of a probe.
const DEFAULT_PERIOD_SECONDS: i32 = 10;
const DEFAULT_FAILURE_THRESHOLD: i32 = 3;

/// A longer wait for the first probe is more likely a mistake than a plan.
const USUAL_DELAY_MAX: Duration = Duration::from_mins(2);

impl Inquiry<'_> {
    /// Explains a container that runs and is not ready.
    pub(super) async fn explain_unready(&self, container: Container<'_>) -> Option<Chain> {
        let Container { pod, name, .. } = container;
        let id = &pod.id;
        let kind =
            if container.status?.started == Some(true) { ProbeKind::Readiness } else { ProbeKind::Startup };
        let field = field_of(kind);
        let run = self.latest_run(container)?;
        let Some(error) = run.reasons.probes.get(&kind) else {
            return self.first_probe(container, kind).map(|link| vec![link]);
        };
        if let (ProbeError::Refused { port, .. }, Some(wait)) = (error, run.opens_in)
            && run.later_ports.contains(port)
        {
            let left = human_duration(wait);
            let text = text!(
                "The {id} is starting. The program of its container {name} opens port {port} in {left}."
            );
            return Some(vec![id.link(text).passing()]);
        }
        let message = quote(&error.to_string());
        let symptom =
            text!("The {id} is not ready, because the {field} of its container {name} fails: \"{message}\"");
        Some(self.explain_failing_probe(container, symptom, kind, error, &run).await)
    }

    /// Explains a probe that has not run yet.
    fn first_probe(&self, container: Container<'_>, kind: ProbeKind) -> Option<Link> {
        let Container { pod, name, .. } = container;
        let field = field_of(kind);
        let id = &pod.id;
        let probe = probe_of(container, kind)?;
        let seconds = probe.initial_delay_seconds.unwrap_or(0).unsigned_abs();
        let delay = Duration::from_secs(seconds.into());
        let age = self.age(container.started_at())?;
        if age >= delay {
            // A probe may need several successes, and the first one comes at some time within a period.
            let tries = probe.success_threshold.unwrap_or(1).unsigned_abs() + 1;
            let period = Duration::from_secs(
                probe.period_seconds.unwrap_or(DEFAULT_PERIOD_SECONDS).unsigned_abs().into(),
            );
            let text =
                text!("The {id} is not ready yet. It waits for the next {field} of its container {name}.");
            return (age < delay + period * tries).then(|| id.link(text).passing());
        }
        let left = human_duration(delay - age);
        let link = id.link(text!(
            "The {id} is not ready yet. The first {field} of its container {name} is due in {left}, because its initialDelaySeconds is {seconds}."
        ));
        Some(if delay > USUAL_DELAY_MAX { self.blame_template(link, pod, &[field]) } else { link.passing() })
    }

    /// Explains a container that the kubelet has killed because a probe failed.
    pub(super) async fn killed_by_probe(
        &self,
        container: Container<'_>,
        kind: ProbeKind,
        run: &ContainerRun,
        end: &ContainerStateTerminated,
    ) -> Chain {
        let Container { pod, name, .. } = container;
        let id = &pod.id;
        let field = field_of(kind);
        let error = run.reasons.probes.get(&kind).cloned().unwrap_or(ProbeError::Other(String::new()));
        let message = quote(&error.to_string());
        let symptom = text!(
            "The kubelet kills the container {name} of the {id}, because its {field} fails: \"{message}\""
        );
        let ProbeError::Refused { port, .. } = &error else {
            return self.explain_failing_probe(container, symptom, kind, &error, run).await;
        };
        let lifetime = lifetime(end).unwrap_or_default();
        let time_to_open = if run.later_ports.contains(port) { run.opens_in } else { None };
        let remark = match time_to_open {
            Some(wait) => text!(
                "The program needs {needed} to open port {port}, and the probe gives up before that.",
                needed = human_duration(lifetime + wait)
            ),
            None if run.open_ports.is_empty() && self.failing_dependency(pod, &[]).await.is_none() => text!(
                "Its program had not opened any port by then. If it only needs more time to start, the probe must wait longer, as with a startupProbe."
            ),
            None => return self.explain_failing_probe(container, symptom, kind, &error, run).await,
        };
        vec![self.blame_template(id.link(symptom).and(remark), pod, &[field])]
    }

    /// Decides whether a probe or the program is at fault. `symptom` quotes the error of the probe.
    async fn explain_failing_probe(
        &self,
        container: Container<'_>,
        symptom: Text,
        kind: ProbeKind,
        error: &ProbeError,
        run: &ContainerRun,
    ) -> Chain {
        let pod = container.pod;
        let link = pod.id.link(symptom.clone());
        if let Some(rest) = self.failing_dependency(pod, &[]).await {
            return chain(link, rest);
        }
        let field = field_of(kind);
        let probe = probe_of(container, kind);
        let path = probe.and_then(|probe| probe.http_get.as_ref()?.path.as_deref()).unwrap_or("/");
        let remark = match error {
            ProbeError::Refused { port, .. } if self.is_only_local(pod, *port).await => {
                let link = link.and_maybe(describe_refusal(*port, &[*port]));
                return vec![self.blame_template(link, pod, &["containers"])];
            }
            // The program has opened the port since the last probe.
            ProbeError::Refused { port, .. } if run.open_ports.contains(port) && !run.was_stopped => {
                return vec![link.and(text!("The port is open now.")).passing()];
            }
            ProbeError::Refused { .. } if !run.open_ports.is_empty() => listens_on(&run.open_ports),
            ProbeError::Status(400..500) => match self.hidden_index(pod).await {
                Some(rest) if path == "/" => return chain(link, rest),
                _ => Some(self.unserved_path(container, path, run).await),
            },
            ProbeError::CannotRun(_) => None,
            ProbeError::TimedOut(_) if !self.was_ready(&pod.id) => Some(text!(
                "Its timeoutSeconds is {seconds}.",
                seconds = probe.and_then(|probe| probe.timeout_seconds).unwrap_or(1)
            )),
            // The probe is answered, or nothing listens at all. Either way, the program decides.
            _ => return self.explain_program(container, symptom, &[]).await,
        };
        if kind == ProbeKind::Readiness && self.was_ready(&pod.id) {
            return self.explain_program(container, symptom, &[]).await;
        }
        vec![self.blame_template(link.and_maybe(remark), pod, &[field])]
    }

    /// Names the path of a probe that gets a client error, and says whether the program serves `/`.
    async fn unserved_path(&self, container: Container<'_>, path: &str, run: &ContainerRun) -> Text {
        let path = quote(path);
        if let Some(&port) = run.open_ports.first()
            && let Some(Answer::Response { code: code @ 200..400, .. }) =
                self.http_get(container.pod, port, "/").await
        {
            return text!("The probe asks for {path}. For /, the program answers with {code}.");
        }
        text!("The probe asks for {path}.")
    }
}

/// Returns how long a container may take to become ready before that is a symptom.
pub(super) fn time_to_start(container: Container<'_>) -> Duration {
    let has_started = container.status.is_some_and(|status| status.started == Some(true));
    let Some(probe) = &container.spec.startup_probe else { return MARGIN };
    let tries = probe
        .period_seconds
        .unwrap_or(DEFAULT_PERIOD_SECONDS)
        .saturating_mul(probe.failure_threshold.unwrap_or(DEFAULT_FAILURE_THRESHOLD));
    let seconds = tries.saturating_add(probe.initial_delay_seconds.unwrap_or(0)).unsigned_abs();
    if has_started { MARGIN } else { Duration::from_secs(seconds.into()).clamp(MARGIN, USUAL_DELAY_MAX) }
}

fn probe_of(container: Container<'_>, kind: ProbeKind) -> Option<&Probe> {
    match kind {
        ProbeKind::Startup => container.spec.startup_probe.as_ref(),
        ProbeKind::Readiness => container.spec.readiness_probe.as_ref(),
        ProbeKind::Liveness => container.spec.liveness_probe.as_ref(),
    }
}

fn field_of(kind: ProbeKind) -> &'static str {
    match kind {
        ProbeKind::Startup => "startupProbe",
        ProbeKind::Readiness => "readinessProbe",
        ProbeKind::Liveness => "livenessProbe",
    }
}
