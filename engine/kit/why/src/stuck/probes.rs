//! Probes that keep a container from being ready, or that kill it.

use std::time::Duration;

use labkit_api::duration::human_duration;
use labkit_api::json::Json;
use labkit_cluster::node::reasons::{ContainerRun, ProbeError, ProbeKind};
use labkit_text::{Text, text};
use serde_json::Value;

use super::calls::Answer;
use super::container::{Container, listens_on};
use crate::Inquiry;
use crate::answer::{Chain, Link, chain, quote};
use crate::time::between;

/// A longer wait for the first probe is more likely a mistake than a plan.
const USUAL_DELAY_MAX: Duration = Duration::from_mins(2);

impl Inquiry<'_> {
    /// Explains a container that runs and is not ready.
    pub(super) async fn unready(&self, container: Container<'_>) -> Option<Chain> {
        let Container { pod, name, .. } = container;
        let id = &pod.id;
        let kind =
            if container.status["started"] == true { ProbeKind::Readiness } else { ProbeKind::Startup };
        let field = field_of(kind);
        let run = self.runs(container).into_iter().next()?;
        let Some(error) = run.reasons.probes.get(&kind) else {
            return self.first_probe(container, field).map(|link| vec![link]);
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
        Some(self.failing_probe(container, symptom, (field, error), &run).await)
    }

    /// Explains a probe that has not run yet.
    fn first_probe(&self, container: Container<'_>, field: &'static str) -> Option<Link> {
        let Container { pod, name, spec, .. } = container;
        let id = &pod.id;
        let seconds = spec[field]["initialDelaySeconds"].as_u64()?;
        let delay = Duration::from_secs(seconds);
        let left = human_duration(delay.checked_sub(self.age(container.started_at())?)?);
        let link = id.link(text!(
            "The {id} is not ready yet. The first {field} of its container {name} is due in {left}, because its initialDelaySeconds is {seconds}."
        ));
        Some(if delay > USUAL_DELAY_MAX { self.in_template(link, pod, &[field]) } else { link.passing() })
    }

    pub(super) async fn killed_by_probe(
        &self,
        container: Container<'_>,
        kind: ProbeKind,
        run: &ContainerRun,
        end: &Value,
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
            return self.failing_probe(container, symptom, (field, &error), run).await;
        };
        let lifetime = between(&end["startedAt"], &end["finishedAt"]).unwrap_or_default();
        let remark = match run.opens_in.filter(|_| run.later_ports.contains(port)) {
            Some(wait) => text!(
                "The program needs {needed} to open port {port}, and the probe gives up before that.",
                needed = human_duration(lifetime + wait)
            ),
            None if run.open_ports.is_empty() && self.dependencies(pod, &[]).await.is_none() => text!(
                "Its program had not opened any port by then. If it only needs more time to start, the probe must wait longer, as with a startupProbe."
            ),
            None => return self.failing_probe(container, symptom, (field, &error), run).await,
        };
        vec![self.in_template(id.link(symptom).and(remark), pod, &[field])]
    }

    /// Continues after `symptom`, which quotes the error of a probe.
    async fn failing_probe(
        &self,
        container: Container<'_>,
        symptom: Text,
        (field, error): (&'static str, &ProbeError),
        run: &ContainerRun,
    ) -> Chain {
        let pod = container.pod;
        let link = pod.id.link(symptom.clone());
        if let Some(rest) = self.dependencies(pod, &[]).await {
            return chain(link, rest);
        }
        let probe = &container.spec[field];
        let remark = match error {
            ProbeError::Refused { .. } if !run.open_ports.is_empty() => listens_on(&run.open_ports),
            ProbeError::Status(400..500) => match self.hidden_index(pod).await {
                Some(rest) if probe["httpGet"]["path"] == "/" => return chain(link, rest),
                _ => Some(self.unserved_path(container, probe, run).await),
            },
            ProbeError::CannotRun(_) => None,
            ProbeError::TimedOut(_) if !self.was_ready(&pod.id) => {
                Some(text!("Its timeoutSeconds is {seconds}.", seconds = probe["timeoutSeconds"]))
            }
            // The probe is answered, or nothing listens at all. Either way, the program decides.
            _ => return self.program(container, symptom, &[]).await,
        };
        if field == field_of(ProbeKind::Readiness) && self.was_ready(&pod.id) {
            return self.program(container, symptom, &[]).await;
        }
        vec![self.in_template(link.and_maybe(remark), pod, &[field])]
    }

    async fn unserved_path(&self, container: Container<'_>, probe: &Value, run: &ContainerRun) -> Text {
        let path = quote(probe["httpGet"]["path"].text());
        for port in run.open_ports.iter().take(1) {
            if let Some(Answer::Response { code: code @ 200..400, .. }) =
                self.get(container.pod, *port, "/").await
            {
                return text!("The probe asks for {path}. For /, the program answers with {code}.");
            }
        }
        text!("The probe asks for {path}.")
    }
}

fn field_of(kind: ProbeKind) -> &'static str {
    match kind {
        ProbeKind::Startup => "startupProbe",
        ProbeKind::Readiness => "readinessProbe",
        ProbeKind::Liveness => "livenessProbe",
    }
}
