//! Why an object is stuck: walks from it to whatever it waits for, until it reaches a setting, a missing object or a
//! component. Each function returns the links from its object to the cause, or `None` if it finds nothing wrong.
//!
//! The components supply their reasons as types, and their own rules as functions. No message is parsed, and a log is only
//! ever quoted.

mod autoscalers;
mod budgets;
mod calls;
mod checked;
mod components;
mod container;
mod ends;
mod files;
mod gateways;
mod ingresses;
mod jobs;
mod names;
mod nodes;
mod permissions;
mod pods;
mod policies;
mod probes;
mod programs;
mod refusals;
mod rejections;
mod remarks;
mod scheduling;
mod services;
mod starts;
mod storage;
mod terminating;
mod variables;
mod workloads;

use futures::future::BoxFuture;
use labkit_api::json::Json;
use labkit_text::text;
use serde_json::Value;

use self::gateways::is_of_gateway_api;
use crate::Inquiry;
use crate::answer::{Chain, Link, Origin, quote, some_of};
use crate::objects::{Id, Object};

/// Replicas are alike, so a few stand for all.
const EXAMINED_MAX: usize = 20;

/// Conditions that say that an object of any kind does not work, with their status in that case.
const BAD_CONDITIONS: [(&str, &str); 7] = [
    ("Ready", "False"),
    ("Available", "False"),
    ("Established", "False"),
    ("AbleToScale", "False"),
    ("ScalingActive", "False"),
    ("Denied", "True"),
    ("Failed", "True"),
];

impl Inquiry<'_> {
    pub(crate) fn object<'a>(&'a self, object: &'a Object) -> BoxFuture<'a, Option<Chain>> {
        Box::pin(async move {
            if !self.visit(object.id.key.clone()) {
                return None;
            }
            if object.is_terminating() {
                return Some(self.terminating(object).await);
            }
            self.note_surprises(object);
            match object.id.kind.as_str() {
                "Ingress" => self.ingress(object).await,
                "GatewayClass" if is_of_gateway_api(object) => self.gateway_class(object).await,
                "Gateway" if is_of_gateway_api(object) => self.gateway(object).await,
                "HTTPRoute" if is_of_gateway_api(object) => self.http_route(object).await,
                "Service" => self.service(object, "/").await,
                "Deployment" => self.deployment(object).await,
                "ReplicaSet" | "ReplicationController" | "StatefulSet" => self.replicas(object).await,
                "DaemonSet" => self.daemon_set(object).await,
                "CronJob" => self.cron_job(object).await,
                "Job" => self.job(object).await,
                "Pod" => self.member(object).await,
                "PersistentVolumeClaim" => self.claim(object),
                "PersistentVolume" => storage::volume(object),
                "Node" => self.node_itself(object).await,
                "HorizontalPodAutoscaler" => self.autoscaler(object).await,
                "PodDisruptionBudget" => self.budget(object).await,
                "APIService" => self.api_service(object).await,
                "ServiceAccount" => self.account(object),
                "RoleBinding" | "ClusterRoleBinding" => self.missing_role(object),
                _ => bad_condition(object),
            }
        })
    }

    /// Returns the chain of the first object that is stuck.
    async fn first_of(&self, objects: &[&Object]) -> Option<Chain> {
        for object in objects.iter().take(EXAMINED_MAX) {
            if let Some(chain) = self.object(object).await {
                return Some(chain);
            }
        }
        None
    }

    async fn api_service(&self, api: &Object) -> Option<Chain> {
        let mut links = bad_condition(api)?;
        let reference = &api["spec"]["service"];
        let id = self.objects.id("Service", reference["namespace"].text(), reference["name"].text());
        match self.objects.get(&id) {
            Some(service) => links.extend(self.object(service).await.unwrap_or_default()),
            // The APIService may be what is left of something that was removed on purpose.
            None => links.push(self.missing(&id).open()),
        }
        Some(links)
    }

    /// Explains an object that etcd does not have, although the last write did not delete it.
    pub(crate) fn lost(&self, id: &Id) -> Option<Chain> {
        self.changes.of(&id.key).next()?.after.as_ref()?;
        if self.store_is_down() {
            return self.control_plane();
        }
        // An API server that has lost its data does not work either.
        self.control_plane();
        let text = text!(
            "etcd no longer has the {id}, although nobody deleted it. So etcd has started with other data: from a snapshot, or from another data directory."
        );
        let command = "sudo grep -e data-dir -e path: /etc/kubernetes/manifests/etcd.yaml";
        Some(vec![Link::new("etcd", text, command)])
    }

    /// Says that an object does not exist, and where one with its name does.
    fn missing(&self, id: &Id) -> Link {
        let others = self.objects.list(&id.kind, "");
        let namespace = &id.namespace;
        let namesake = others.iter().find(|other| other.id.name == id.name && id.name != "default");
        let link = match namesake.map(|other| &other.id.namespace) {
            Some(other) => {
                id.link(text!("There is no {id} in the namespace {namespace}, but there is one in {other}."))
            }
            None if namespace.is_empty() => id.link(text!("There is no {id}.")),
            None => id.link(text!("There is no {id} in the namespace {namespace}.")),
        };
        let neighbors = others.iter().filter(|other| other.id.namespace == *namespace);
        let neighbors = some_of(neighbors.map(|other| &other.id.name));
        let link = if namesake.is_none() && !neighbors.is_empty() {
            link.and(text!("These exist: {neighbors}."))
        } else {
            link
        };
        link.command(format!("kubectl get {}{}", id.kind.to_lowercase(), id.namespace_flag()))
            .origin(Origin::Deletion { key: id.key.clone() })
    }

    /// Blames fields of a pod, which belong to its workload if it has one.
    fn in_template(&self, link: Link, pod: &Object, fields: &[&'static str]) -> Link {
        let workload = &self.objects.workload_of(pod).id;
        let origin = |field: &&'static str| {
            let key = workload.key.clone();
            if link.is_open {
                Origin::Update { key, field: (*field).to_owned() }
            } else {
                Origin::Write { key, field }
            }
        };
        let origins: Vec<Origin> = fields.iter().map(origin).collect();
        Link { subject: workload.reference(), ..link }.origins(origins)
    }
}

fn bad_condition(object: &Object) -> Option<Chain> {
    let (name, _) =
        BAD_CONDITIONS.iter().find(|(name, status)| object.condition(name)["status"] == *status)?;
    Some(vec![says(&object.id, object.condition(name)).open()])
}

/// Quotes a condition.
fn says(id: &Id, condition: &Value) -> Link {
    let name = quote(condition["type"].text());
    let status = quote(condition["status"].text());
    let message = match condition["message"].text() {
        "" => quote(condition["reason"].text()),
        message => quote(message),
    };
    id.link(text!("The {id} has the condition {name}={status}: \"{message}\""))
}
