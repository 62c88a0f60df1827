//! What labkit has looked at when it finds nothing wrong, so that the reader knows what remains.

use labkit_api::json::Json;
use labkit_text::{Text, text};

use super::container::{Container, containers_of};
use super::gateways::is_of_gateway_api;
use crate::Inquiry;
use crate::answer::Link;
use crate::objects::{Id, Object};

/// The most results of tried requests that an answer lists.
const ANSWERS_MAX: usize = 3;

impl Inquiry<'_> {
    /// Keeps the result of a request that labkit has tried for an object.
    pub(super) fn note_answer(&self, id: &Id, text: Text) {
        let answer = (id.key.clone(), text);
        let mut answers = self.answers.lock();
        if !answers.contains(&answer) {
            answers.push(answer);
        }
    }

    /// Returns the first link about an object that works.
    pub(crate) fn checked(&self, object: &Object) -> Link {
        let id = &object.id;
        let Some(scope) = scope_of(object) else {
            return id.link(text!("The {id} reports no problem. labkit has no further checks for its kind."));
        };
        let mut link = id.link(text!("labkit finds nothing wrong with the {id}.")).and(scope);
        let answers = self.answers.lock();
        for (_, answer) in answers.iter().filter(|(key, _)| *key == id.key).take(ANSWERS_MAX) {
            link = link.and(answer.clone());
        }
        link.and_maybe(self.evidence(object))
    }

    fn evidence(&self, object: &Object) -> Option<Text> {
        match object.id.kind.as_str() {
            "Pod" => self.log_ends_with(containers_of(object).filter(Container::is_running).last()?),
            "CronJob" => self.next_run(object),
            "Job" if !object.is("Complete") => Some(text!(
                "It has run for {age}, and has not finished.",
                age = self.since(&object["status"]["startTime"])
            )),
            _ => None,
        }
    }
}

/// Says what the walk examines for an object. It must change with the walk.
fn scope_of(object: &Object) -> Option<Text> {
    Some(match object.id.kind.as_str() {
        "Pod" if object["status"]["phase"] == "Succeeded" => {
            text!("All its containers have ended with code 0.")
        }
        "Pod" => text!(
            "It checked its node, containers and probes, and its recent connections and API requests, but not what its programs do."
        ),
        "Deployment" | "ReplicaSet" | "ReplicationController" | "StatefulSet" | "DaemonSet" => text!(
            "It checked that its pods exist and are ready, and their recent connections and API requests, but not what their programs do."
        ),
        "Job" if object.is("Complete") => text!("It is complete."),
        "Job" => text!("It checked its pods, but not what their programs do."),
        "CronJob" => text!("It checked its schedule and its latest Jobs."),
        "Service" if object["spec"]["type"] == "ExternalName" => return None,
        "Service" if object["spec"]["selector"].string_map().is_empty() => {
            text!("It has endpoints, which labkit has not tried.")
        }
        "Service" => {
            text!("It checked its pods and its endpoints, and tried its TCP ports from inside the cluster.")
        }
        "Ingress" => text!(
            "It checked its class, its controller and its backends, but not which host a client asks for."
        ),
        "Gateway" if is_of_gateway_api(object) => text!("It checked its class, its listeners and its proxy."),
        "HTTPRoute" if is_of_gateway_api(object) => {
            text!("It checked its Gateways and its backends, but not which host or path a client asks for.")
        }
        "PersistentVolumeClaim" => text!("It is bound to a volume."),
        "PersistentVolume" => text!("It is {phase}.", phase = object["status"]["phase"].text()),
        "Node" => {
            text!("It checked its machine, its kubelet, its conditions and its taints.")
        }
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
