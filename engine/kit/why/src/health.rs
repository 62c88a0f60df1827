//! Observes whether pods work, and keep working, by the definition of [`labkit_cluster::health`]. It knows no causes.
//!
//! A pod that is ready at this moment may fail again and again. So its past counts: the statuses of its containers, the
//! pods that its owner has lost, and the log of writes.

use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::{ContainerStateTerminated, ContainerStatus};
use labkit_cluster::health::STEADY_PERIOD;
use labkit_objects::kinds::{DaemonSet, Event, Pod};
use labkit_objects::{Condition, Object, OrEmpty, date};

use crate::Inquiry;
use crate::changes::{Author, Change};
use crate::time::{between, lifetime};

/// A failure is over when a pod has outlasted the time between its failures by at least this much.
pub(crate) const MARGIN: Duration = Duration::from_secs(30);
/// The kubelet forgets the back-off of a container that has run this long.
const LOOP_MAX: Duration = Duration::from_mins(10);
/// The most writes that are searched for the lapses of a pod, or of the pods of an owner.
const WRITES_MAX: usize = 400;
/// The API server keeps this much of an owner's name in the names that it generates.
const GENERATED_PREFIX_MAX: usize = 58;

/// Whether a pod, or the pods of an owner, have worked over the last period.
pub(crate) enum Health<'a> {
    /// It has worked since its start, or for the whole period.
    Steady,
    /// It works again after this lapse, but not for the whole period yet.
    Recovering(Lapse<'a>),
    /// It works at this moment, but has failed `count` times, and has not outlasted the time between those failures.
    Recurring { last: Lapse<'a>, count: usize },
    /// It does not work at this moment.
    Down,
}

/// A moment at which a pod stopped working.
#[derive(Clone, Copy)]
pub(crate) struct Lapse<'a> {
    /// The pod as it was just afterwards.
    pub pod: &'a Pod,
    pub date: Timestamp,
    /// How long the pod had worked.
    pub after: Duration,
    /// The write, if the log has it.
    pub change: Option<&'a Change>,
}

impl Inquiry<'_> {
    /// Observes whether a pod works, and whether it has kept working.
    pub(crate) fn health_of<'a>(&'a self, pod: &'a Pod) -> Health<'a> {
        if pod.phase() == "Succeeded" {
            return Health::Steady;
        }
        let works = pod.is("Ready") && self.cluster.runs_pod_on(pod.node(), &pod.id.object_key());
        if !works || pod.container_statuses().any(|status| self.is_crashing(pod, status)) {
            return Health::Down;
        }
        let lapses = self.lapses_of(pod);
        let Some(last) = lapses.last().copied().or_else(|| last_restart(pod)) else { return Health::Steady };
        let has_worked = self.age(working_since(pod)).unwrap_or_default();
        let is_deliberate = restart_since(pod, last.date).is_some_and(|(_, end)| self.is_imposed(pod, end));
        if !is_deliberate && interval(&lapses).is_some_and(|interval| has_worked < outlasting(interval)) {
            Health::Recurring { last, count: lapses.len() }
        } else if has_worked < STEADY_PERIOD {
            Health::Recovering(last)
        } else {
            Health::Steady
        }
    }

    /// Whether a container that runs has failed before, and has not yet shown that it runs any longer this time.
    pub(crate) fn is_crashing(&self, pod: &Pod, status: &ContainerStatus) -> bool {
        let (Some(age), Some(end)) = (self.age(running_since(status)), last_end(status)) else {
            return false;
        };
        if status.ready && self.is_imposed(pod, end) {
            return false;
        }
        let has_looped = status.restart_count > 1;
        if age < MARGIN {
            return has_looped || !status.ready;
        }
        // A probe takes its time to kill a container, and takes as long each time.
        has_looped && lifetime(end).is_some_and(|lifetime| lifetime < LOOP_MAX && age < lifetime + MARGIN)
    }

    /// Whether a command or the loss of its node has ended a container, which is no reason to expect another end.
    fn is_imposed(&self, pod: &Pod, end: &ContainerStateTerminated) -> bool {
        has_vanished(end) || self.ending_intervention(pod.node(), end).is_some()
    }

    /// Returns when the kubelet has reported that a ready pod was no longer ready, or was restarted. Oldest first.
    fn lapses_of(&self, pod: &Pod) -> Vec<Lapse<'_>> {
        let writes = self.changes.of(&pod.id.key).take_while(|change| change.is_update()).take(WRITES_MAX);
        let restarts = |pod: &Pod| pod.container_statuses().map(|status| status.restart_count).sum::<i32>();
        let mut lapses = Vec::new();
        for change in writes.filter(|change| change.author.is_kubelet()) {
            let Some(before) = change.earlier_object().filter(|before| before.is("Ready")) else { continue };
            let (Some(before), Some(after)) = (before.typed::<Pod>(), change.pod()) else { continue };
            if !after.is("Ready") || restarts(after) > restarts(before) {
                lapses.push(self.lapse(after, change, working_since(before)));
            }
        }
        lapses.reverse();
        lapses
    }

    /// Observes whether an owner keeps its pods. It is never [`Health::Down`], because the present pods do not count.
    pub(crate) fn health_of_replicas<'a>(&'a self, owner: &Object) -> Health<'a> {
        let losses = self.losses_of(owner);
        let Some(last) = losses.last().copied() else { return Health::Steady };
        let age = self.age(Some(last.date)).unwrap_or_default();
        // Pods that fail together, as with their node, are one failure. Dates in objects have whole seconds.
        let has_lost_replacement =
            last.pod.creation_date().is_some_and(|created| losses[0].date.as_second() <= created.as_second())
                && losses.len() > 1;
        let recurs = has_lost_replacement && interval(&losses).is_some_and(|time| age < outlasting(time));
        // Its replacement has the same limits and the same program.
        let will_recur = has_exceeded_its_limit(last.pod) && age < outlasting(last.after);
        if recurs || will_recur {
            Health::Recurring { last, count: losses.len() }
        } else if age < STEADY_PERIOD {
            Health::Recovering(last)
        } else {
            Health::Steady
        }
    }

    /// Returns the pods with the present template that have failed, or that the cluster has removed. Oldest first.
    fn losses_of(&self, owner: &Object) -> Vec<Lapse<'_>> {
        let id = &owner.id;
        let stem = id.name.get(..GENERATED_PREFIX_MAX).unwrap_or(&id.name);
        let prefix = self.objects.id("Pod", &id.namespace, stem).key;
        let update = self.changes.of(&id.key).take(WRITES_MAX).find(|change| change.sets("spec.template"));
        let updated = update.map(|change| self.cluster.world().clock().date_at(change.at).as_second());
        let mut losses: Vec<Lapse<'_>> = Vec::new();
        for change in self.changes.all().filter(|change| change.key.starts_with(&prefix)).take(WRITES_MAX) {
            if change.object().is_controlled_by(owner.uid())
                && is_loss(change)
                && let Some(pod) = change.pod()
            {
                losses.push(self.lapse(pod, change, pod.creation_date()));
            }
        }
        // A failed pod stays until it is collected, and may be older than the log.
        for pod in self.objects.owned::<Pod>(owner) {
            if pod.phase() == "Failed"
                && !pod.is_terminating()
                && let Some(date) = pod.conditions.iter().filter_map(Condition::transition_date).max()
            {
                let after = between(pod.creation_date(), Some(date)).unwrap_or_default();
                losses.push(Lapse { pod, date, after, change: None });
            }
        }
        losses.retain(|loss| loss.pod.creation_date().map(Timestamp::as_second) >= updated);
        losses.sort_by_key(|loss| loss.pod.uid());
        losses.dedup_by_key(|loss| loss.pod.uid());
        losses.sort_by_key(|loss| loss.date);
        losses
    }

    fn lapse<'a>(&self, pod: &'a Pod, change: &'a Change, since: Option<Timestamp>) -> Lapse<'a> {
        let date = self.cluster.world().clock().date_at(change.at);
        Lapse { pod, date, after: between(since, Some(date)).unwrap_or_default(), change: Some(change) }
    }

    /// Whether a workload lacks pods, has too many, or has some with an older template.
    pub(crate) fn has_unfinished_rollout(&self, workload: &Object) -> bool {
        let Some(rollout) = workload.rollout() else { return false };
        let pods = self.objects.pods_of(workload);
        let active = pods.iter().filter(|pod| pod.is_active()).count();
        // A DaemonSet keeps its pod on a node that was tainted later, but no longer counts it.
        let uncounted = workload.typed::<DaemonSet>().map_or(0, |set| set.status().number_misscheduled);
        !rollout.is_finished(active.saturating_sub(uncounted.unsigned_abs() as usize))
    }

    /// Returns a warning of the period that is newer than the object, and so is about its present state.
    pub(crate) fn recent_warning(&self, object: &Object) -> Option<&Event> {
        self.objects.event(object, |event| {
            event.is_warning()
                && event.revision > object.revision
                && self.is_within(STEADY_PERIOD, event.last_date())
        })
    }
}

/// Returns the time that a pod works between its failures, if they follow each other quickly or regularly.
fn interval(lapses: &[Lapse<'_>]) -> Option<Duration> {
    let [.., previous, last] = lapses else { return None };
    let shorter = last.after.min(previous.after);
    let longer = last.after.max(previous.after);
    if longer <= STEADY_PERIOD || longer <= 2 * shorter {
        return Some(longer);
    }
    (last.after <= STEADY_PERIOD).then_some(last.after)
}

/// Returns how long a pod must work to show that it no longer fails at an interval.
pub(crate) fn outlasting(interval: Duration) -> Duration {
    interval + MARGIN.max(interval / 2)
}

/// Whether a write takes a pod from its owner, although neither the owner nor a user has asked for that.
fn is_loss(change: &Change) -> bool {
    let pod = change.object();
    if change.is_deletion() {
        let has_failed = change.pod().is_some_and(Pod::has_ended);
        return pod.is("DisruptionTarget") && !has_failed && !matches!(change.author, Author::User { .. });
    }
    !pod.is_terminating() && change.ends_in("Failed")
}

/// Whether the kubelet has evicted a pod for its own use of storage. A shortage on the node sets a condition.
pub(crate) fn has_exceeded_its_limit(pod: &Pod) -> bool {
    pod.status().reason.or_empty() == "Evicted"
        && !pod.is("DisruptionTarget")
        && pod.status().container_statuses.is_some()
}

/// Whether the runtime has lost a container, as in a reboot.
pub(crate) fn has_vanished(end: &ContainerStateTerminated) -> bool {
    matches!(end.reason.or_empty(), "Unknown" | "ContainerStatusUnknown")
}

pub(crate) fn running_since(status: &ContainerStatus) -> Option<Timestamp> {
    date(status.state.as_ref()?.running.as_ref()?.started_at.as_ref())
}

pub(crate) fn last_end(status: &ContainerStatus) -> Option<&ContainerStateTerminated> {
    status.last_state.as_ref()?.terminated.as_ref()
}

/// Returns since when a ready pod has been ready without a restart.
pub(crate) fn working_since(pod: &Pod) -> Option<Timestamp> {
    let ready = pod.condition("Ready").and_then(Condition::transition_date);
    pod.container_statuses().filter_map(running_since).chain(ready).max()
}

/// Returns a container that has been restarted since a date, with the end of its previous run.
pub(crate) fn restart_since(
    pod: &Pod,
    date: Timestamp,
) -> Option<(&ContainerStatus, &ContainerStateTerminated)> {
    pod.container_statuses().find_map(|status| {
        let end = last_end(status)?;
        // The kubelet reports a start a moment later, and the status has whole seconds.
        (running_since(status)?.as_second() + 2 >= date.as_second()).then_some((status, end))
    })
}

/// Returns the last restart that the status of a pod shows, for a pod whose lapses are not in the log.
fn last_restart(pod: &Pod) -> Option<Lapse<'_>> {
    let running = pod.container_statuses().filter(|status| running_since(status).is_some());
    let end = running.filter_map(last_end).max_by_key(|end| date(end.finished_at.as_ref()))?;
    let date = date(end.finished_at.as_ref())?;
    Some(Lapse { pod, date, after: lifetime(end).unwrap_or_default(), change: None })
}
