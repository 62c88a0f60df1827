//! Pods that work at this moment, but not all the time, and owners that keep losing their pods.

use labkit_objects::kinds::Pod;
use labkit_objects::{Object, OrEmpty};
use labkit_text::{Text, text};

use super::container::containers_of;
use super::starts::quote_event;
use crate::Inquiry;
use crate::answer::{Chain, Linked, chain, quote};
use crate::health::{Health, Lapse, restart_since, working_since};

impl Inquiry<'_> {
    /// Explains a pod that is ready, but keeps failing.
    pub(super) async fn explain_unsteady(&self, pod: &Pod, last: Lapse<'_>, count: usize) -> Chain {
        let id = &pod.id;
        let age = self.since(Some(last.date));
        let link = id
            .link(text!("The {id} is ready now, but it has stopped working {count} times, last {age} ago."));
        if let Some((status, end)) = restart_since(pod, last.date)
            && let Some(container) = containers_of(pod).find(|container| container.name == status.name)
        {
            return chain(link, self.explain_end(container, end).await);
        }
        let unready = last.pod.container_statuses().find(|status| !status.ready);
        let container = containers_of(pod).find(|container| {
            container.spec.readiness_probe.is_some()
                && unready.is_some_and(|status| status.name == container.name)
        });
        let Some(container) = container else {
            return vec![link.and(text!("labkit knows no cause.")).open()];
        };
        let name = container.name;
        let event = self.objects.event(pod, |event| event.reason() == "Unhealthy");
        let probe = id.link(text!("The readinessProbe of its container {name} fails from time to time."));
        let symptom = probe.and_maybe(event.map(quote_event)).text;
        chain(link, self.explain_program(container, symptom, &[]).await)
    }

    /// Explains an owner whose pods work only for a while.
    pub(super) fn lost_pods(&self, owner: &Object) -> Option<Chain> {
        let id = &self.objects.workload_of(owner).id;
        let (last, count) = match self.health_of_replicas(owner) {
            Health::Recurring { last, count } => (last, count),
            Health::Recovering(last) => {
                self.note_loss(owner, last);
                return None;
            }
            Health::Steady | Health::Down => return None,
        };
        let age = self.since(Some(last.date));
        let link = id.link(text!(
            "The {id} has lost {count} pod, {age} ago."
                | "The {id} has lost {count} pods, the last one {age} ago."
        ));
        let link = link.command(format!("kubectl get pods{}", id.namespace_flag()));
        Some(match last.change.filter(|change| change.is_deletion()) {
            Some(deletion) => chain(link.open(), self.back_from(deletion, "")),
            None if last.pod.status().message.is_some() => chain(link, self.ended_by_kubelet(last.pod)),
            None => vec![link.and(text!("labkit knows no cause.")).open()],
        })
    }

    /// Notes that a pod has not worked for the whole period.
    pub(super) fn note_lapse(&self, pod: &Pod, lapse: Lapse<'_>) {
        let id = &pod.id;
        let age = self.since(working_since(pod));
        let doubt = match restart_since(pod, lapse.date) {
            Some((status, end)) => text!(
                "The container {name} of the {id} was restarted after it ended with code {code} ({reason}), and has worked for only {age} since.",
                name = status.name,
                code = end.exit_code,
                reason = quote(end.reason.or_empty())
            ),
            None => text!("The {id} had stopped being ready, and has been ready again for only {age}."),
        };
        let mut notes = self.notes.lock();
        notes.has_lapse = true;
        notes.add_doubt(doubt);
    }

    pub(super) fn note_loss(&self, owner: &Object, loss: Lapse<'_>) {
        let id = &self.objects.workload_of(owner).id;
        let age = self.since(Some(loss.date));
        let disruption = loss.pod.condition("DisruptionTarget").map(|condition| &condition.message);
        let message = quote(loss.pod.status().message.as_ref().or(disruption).map_or("", String::as_str));
        let doubt = text!("The {id} lost the {pod} {age} ago: \"{message}\"", pod = loss.pod.id);
        let mut notes = self.notes.lock();
        notes.has_lapse = true;
        notes.add_doubt(doubt);
    }

    /// Quotes a warning about the present state of an object.
    pub(super) fn warning(&self, object: &Object) -> Option<Text> {
        let event = self.recent_warning(object)?;
        Some(text!(
            "The {id} got a warning {age} ago: \"{message}\"",
            id = object.id,
            age = self.since(event.last_date()),
            message = quote(event.message())
        ))
    }
}
