//! Why an object is stuck: walks from it to whatever it waits for, until it reaches a setting, a missing object or a
//! component. Each function returns the links from its object to the cause, or `None` if it observes no failure.
//!
//! The components supply their reasons as types, and their own rules as functions. No message is parsed, and a log is only
//! ever quoted.

mod autoscalers;
mod budgets;
mod calls;
mod checked;
mod components;
mod container;
mod disputes;
mod ends;
mod files;
mod gateways;
mod ingresses;
mod jobs;
mod lapses;
mod logs;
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

use std::ops::Deref;

use futures::future::BoxFuture;
use labkit_objects::kinds::ApiService;
use labkit_objects::{Condition, Id, Object, OrEmpty};
use labkit_text::text;

use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, Origin, is_failure, quote, some_of};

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
    /// Returns the links from an object to its cause. A failure that no rule explains has only its symptom.
    pub(crate) async fn examine(&self, object: &Object) -> Option<Chain> {
        let links = self.examine_object(object).await;
        if !links.as_deref().is_some_and(is_failure)
            && let Some(dispute) = self.dispute(object)
        {
            return Some(dispute);
        }
        if links.is_none() && self.has_unfinished_rollout(object) {
            return Some(vec![self.rollout(object)]);
        }
        links
    }

    /// Examines an object by the rules of its kind. Each object is examined only once for a question.
    fn examine_object<'a>(&'a self, object: &'a Object) -> BoxFuture<'a, Option<Chain>> {
        Box::pin(async move {
            if !self.visit(object.id.key.clone()) {
                return None;
            }
            if object.is_terminating() {
                return Some(self.explain_terminating(object).await);
            }
            self.note_remarks(object);
            if let Some(warning) = self.warning(object) {
                self.notes.lock().add_doubt(warning);
            }
            match object.id.kind.as_str() {
                "Ingress" if let Some(ingress) = object.typed() => self.examine_ingress(ingress).await,
                "GatewayClass" if let Some(class) = object.typed() => self.examine_gateway_class(class).await,
                "Gateway" if let Some(gateway) = object.typed() => self.examine_gateway(gateway).await,
                "HTTPRoute" if let Some(route) = object.typed() => self.examine_http_route(route).await,
                "Service" if let Some(service) = object.typed() => self.examine_service(service, "/").await,
                "Deployment" if let Some(deployment) = object.typed() => {
                    self.examine_deployment(deployment).await
                }
                "ReplicaSet" | "ReplicationController" | "StatefulSet" => self.examine_replicas(object).await,
                "DaemonSet" if let Some(set) = object.typed() => self.examine_daemon_set(set).await,
                "CronJob" if let Some(cron_job) = object.typed() => self.examine_cron_job(cron_job).await,
                "Job" if let Some(job) = object.typed() => self.examine_job(job).await,
                "Pod" if let Some(pod) = object.typed() => self.pod_in_workload(pod).await,
                "PersistentVolumeClaim" if let Some(claim) = object.typed() => self.examine_claim(claim),
                "PersistentVolume" if let Some(volume) = object.typed() => storage::examine_volume(volume),
                "Node" if let Some(node) = object.typed() => self.examine_node(node).await,
                "HorizontalPodAutoscaler" if let Some(autoscaler) = object.typed() => {
                    self.examine_autoscaler(autoscaler).await
                }
                "PodDisruptionBudget" if let Some(budget) = object.typed() => {
                    self.examine_budget(budget).await
                }
                "APIService" if let Some(api) = object.typed() => self.examine_api_service(api).await,
                "ServiceAccount" => self.examine_account(object),
                "RoleBinding" | "ClusterRoleBinding" => self.missing_role(object),
                _ => bad_condition(object),
            }
        })
    }

    /// Returns the chain of the first object that fails, or else that of the first one that waits.
    async fn first_problem<K: Deref<Target = Object> + Sync>(&self, objects: &[&K]) -> Option<Chain> {
        let objects: Vec<&Object> = objects.iter().map(|object| &***object).collect();
        self.first_problem_of_any(&objects).await
    }

    async fn first_problem_of_any(&self, objects: &[&Object]) -> Option<Chain> {
        let mut waiting = None;
        for object in objects.iter().take(EXAMINED_MAX) {
            match self.examine_object(object).await {
                Some(chain) if is_failure(&chain) => return Some(chain),
                other => waiting = waiting.or(other),
            }
        }
        waiting
    }

    /// Examines an APIService that is not available, and the Service behind it.
    async fn examine_api_service(&self, api: &ApiService) -> Option<Chain> {
        let mut links = bad_condition(api)?;
        let Some(reference) = &api.spec().service else { return Some(links) };
        let id = self.objects.id("Service", reference.namespace.or_empty(), reference.name.or_empty());
        match self.objects.get(&id) {
            Some(service) => links.extend(self.examine_object(service).await.unwrap_or_default()),
            // The APIService may be what is left of something that was removed on purpose.
            None => links.push(self.missing_object(&id).open()),
        }
        Some(links)
    }

    /// Explains an object that etcd does not have, although the last write did not delete it.
    pub(crate) fn lost_object(&self, id: &Id) -> Option<Chain> {
        let is_deleted = self.changes.of(&id.key).next()?.after.is_none();
        if is_deleted {
            return None;
        }
        if self.store_is_down() || self.store_is_empty() {
            return self.control_plane_outage();
        }
        // An API server that has lost its data does not work either. This call marks that outage as reported, so that
        // the answer does not name it as a second cause.
        self.control_plane_outage();
        let text = text!(
            "etcd no longer has the {id}, although nobody deleted it. So etcd has started with other data: from a snapshot, or from another data directory."
        );
        let command = "sudo grep -e data-dir -e path: /etc/kubernetes/manifests/etcd.yaml";
        Some(vec![Link::new("etcd", text, command)])
    }

    /// Says that an object does not exist, and where one with its name does.
    fn missing_object(&self, id: &Id) -> Link {
        // A component keeps its reason until it tries again.
        if self.objects.get(id).is_some() {
            return id.link(text!("The {id} exists now, and the next attempt will find it.")).passing();
        }
        let others = self.objects.list_of_kind(&id.kind, "");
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
    fn blame_template(&self, link: Link, pod: &Object, fields: &[&'static str]) -> Link {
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

/// Finds a condition that says that an object of any kind does not work.
fn bad_condition(object: &Object) -> Option<Chain> {
    let condition = BAD_CONDITIONS
        .iter()
        .find_map(|(name, status)| object.condition(name).filter(|condition| condition.status == *status))?;
    Some(vec![condition_link(&object.id, condition).open()])
}

/// Quotes a condition.
fn condition_link(id: &Id, condition: &Condition) -> Link {
    let name = quote(&condition.name);
    let status = quote(&condition.status);
    let message = quote(if condition.message.is_empty() { &condition.reason } else { &condition.message });
    id.link(text!("The {id} has the condition {name}={status}: \"{message}\""))
}
