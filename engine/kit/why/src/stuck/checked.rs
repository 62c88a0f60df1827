//! The first sentence about an object that does not fail: what labkit has checked, or why it cannot confirm that it works.

use labkit_cluster::health::STEADY_PERIOD;
use labkit_objects::gateway_api::{Gateway, HttpRoute};
use labkit_objects::kinds::{CronJob, PersistentVolume, Pod, Service};
use labkit_objects::{Object, OrEmpty};
use labkit_text::{Text, text};

use super::calls::Answer;
use super::container::describe_refusal;
use crate::Inquiry;
use crate::answer::{Link, Linked, quote};
use crate::health::{Health, working_since};

/// The most results of tried requests, and the most doubts, that an answer lists.
const NOTES_MAX: usize = 3;

impl Inquiry<'_> {
    /// Returns the first link about an object that works.
    pub(crate) fn describe_checks(&self, object: &Object) -> Link {
        let id = &object.id;
        let Some(scope) = scope_of(object) else {
            return id.link(text!("The {id} reports no problem. labkit has no further checks for its kind."));
        };
        let link =
            id.link(text!("labkit finds nothing wrong with the {id}.")).and_maybe(self.short_uptime(object));
        self.with_evidence_of(object, link.and(scope))
    }

    /// Sends a request to the open ports of a pod, or of one pod of a workload, and notes the errors.
    pub(crate) async fn try_ports(&self, object: &Object) {
        let pod = object
            .typed::<Pod>()
            .or_else(|| self.objects.pods_of(object).into_iter().find(|pod| pod.is("Ready")));
        // The ports of a node are not all the pod's.
        let Some(pod) = pod.filter(|pod| !pod.uses_host_network()) else { return };
        let id = &pod.id;
        for port in self.open_ports(pod).into_iter().take(NOTES_MAX) {
            let doubt = match self.http_get(pod, port, "/").await {
                Some(Answer::Refused) => describe_refusal(port, &[port]),
                // Many ports, such as those for metrics, have nothing at this path.
                Some(Answer::Response { code: 404, .. }) => None,
                Some(Answer::Silence { .. }) => {
                    Some(text!("The {id} does not answer a request on port {port}."))
                }
                Some(Answer::Response { code: code @ 400.., .. }) => {
                    Some(text!("The {id} answers a request for / with {code}."))
                }
                Some(Answer::Response { .. }) | None => None,
            };
            if let Some(doubt) = doubt {
                self.notes.lock().add_doubt(doubt);
            }
        }
    }

    /// Returns the first link about an object that does not fail, if there is a reason to doubt that it is healthy.
    pub(crate) fn doubtful_verdict(&self, object: &Object, has_gaps: bool) -> Option<Link> {
        let id = &object.id;
        // The next pod of its owner may be the one that is lost.
        if let Some(owner) = object.typed::<Pod>().and_then(|pod| self.objects.owner_of(pod))
            && owner.id.kind != "Job"
            && let Health::Recurring { last, .. } = self.health_of_replicas(owner)
        {
            self.note_loss(owner, last);
        }
        let doubts = self.notes.lock().doubts.clone();
        if doubts.is_empty() && !has_gaps {
            return None;
        }
        let link =
            id.link(text!("The {id} does not fail at this moment, but labkit cannot confirm that it works."));
        Some(self.with_evidence_of(object, doubts.into_iter().take(NOTES_MAX).fold(link, Link::and)))
    }

    /// Adds the results of the requests that labkit has tried, and the next run of a CronJob.
    fn with_evidence_of(&self, object: &Object, link: Link) -> Link {
        let answers = self.notes.lock().answers.clone();
        let answers = answers.into_iter().filter(|(id, _)| *id == object.id).map(|(_, answer)| answer);
        let next_run = object.typed::<CronJob>().and_then(|cron_job| self.next_run(cron_job));
        answers.take(NOTES_MAX).fold(link, Link::and).and_maybe(next_run)
    }

    /// Says so if a pod, or all pods of a workload, have worked for less than the period.
    fn short_uptime(&self, object: &Object) -> Option<Text> {
        let pods = object.typed::<Pod>().map_or_else(|| self.objects.pods_of(object), |pod| vec![pod]);
        let since = pods.into_iter().filter(|pod| pod.is("Ready")).filter_map(working_since).min();
        let age = self.since(since);
        self.is_within(STEADY_PERIOD, since).then(|| text!("It has worked for only {age} so far."))
    }
}

/// Says what the walk examines for an object. It must change with the walk.
fn scope_of(object: &Object) -> Option<Text> {
    Some(match object.id.kind.as_str() {
        "Pod" if object.typed::<Pod>()?.has_ended() => text!("All its containers have ended with code 0."),
        "Pod" => text!(
            "It checked its node, containers and probes, and its recent restarts, warnings, connections and API requests, but not what its programs do."
        ),
        "Deployment" | "ReplicaSet" | "ReplicationController" | "StatefulSet" | "DaemonSet" => text!(
            "It checked that its pods exist and stay ready, and their recent warnings, connections and API requests, but not what their programs do."
        ),
        "Job" if object.is("Complete") => text!("It is complete."),
        "CronJob" => text!("It checked its schedule and its latest Jobs."),
        "Service" if object.typed::<Service>()?.has_type("ExternalName") => text!(
            "It is another name for {name}, which labkit did not try.",
            name = quote(object.typed::<Service>()?.spec().external_name.or_empty())
        ),
        "Service" => {
            text!("It checked its pods and its endpoints, and tried its TCP ports from inside the cluster.")
        }
        "Ingress" => text!(
            "It checked its class, its controller and its backends, but not which host a client asks for."
        ),
        "Gateway" if object.typed::<Gateway>().is_some() => {
            text!("It checked its class, its listeners and its proxy.")
        }
        "HTTPRoute" if object.typed::<HttpRoute>().is_some() => {
            text!("It checked its Gateways and its backends, but not which host or path a client asks for.")
        }
        "PersistentVolumeClaim" => text!("It is bound to a volume."),
        "PersistentVolume" => {
            text!("It is {phase}.", phase = object.typed::<PersistentVolume>()?.status().phase.or_empty())
        }
        "Node" => text!("It checked its machine, its kubelet, its conditions and its taints."),
        "PodDisruptionBudget" => text!("It allows an eviction."),
        "ServiceAccount" => {
            text!("The API server has forbidden none of its requests that it would still forbid.")
        }
        "RoleBinding" | "ClusterRoleBinding" => {
            text!("Its role exists. labkit does not know what it is meant to allow.")
        }
        _ => return None,
    })
}
