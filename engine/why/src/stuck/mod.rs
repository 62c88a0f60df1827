//! Why an object is stuck: walks from it to whatever it waits for, until it reaches a setting, a missing object or a
//! component. Each function returns the links from its object to the cause, or `None` if it finds nothing wrong.

mod budgets;
mod calls;
mod components;
mod containers;
mod ingresses;
mod jobs;
mod names;
mod permissions;
mod pods;
mod policies;
mod programs;
mod refusals;
mod remarks;
mod scheduling;
mod services;
mod storage;
mod workloads;

use futures::future::BoxFuture;
use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_text::{Text, text};

use crate::Inquiry;
use crate::answer::{Chain, Link, Origin, chain, quote, some_of};
use crate::objects::{Id, Object};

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
                "Service" => self.service(object, "/").await,
                "Deployment" => self.deployment(object).await,
                "ReplicaSet" | "ReplicationController" | "StatefulSet" => self.replicas(object).await,
                "DaemonSet" => self.daemon_set(object).await,
                "CronJob" => self.cron_job(object).await,
                "Job" => self.job(object).await,
                "Pod" => self.pod(object).await,
                "PersistentVolumeClaim" => self.claim(object),
                "PersistentVolume" => storage::volume(object),
                "Node" => self.node(object).or_else(|| scheduling::cordon(object)),
                "HorizontalPodAutoscaler" => self.autoscaling(object).await,
                "PodDisruptionBudget" => self.budget(object).await,
                "APIService" => self.api_service(object).await,
                _ => bad_condition(object),
            }
        })
    }

    /// Returns the chain of the first object that is stuck.
    async fn first_of(&self, objects: &[&Object]) -> Option<Chain> {
        /// Replicas are alike, so a few stand for all.
        const EXAMINED_MAX: usize = 20;
        for object in objects.iter().take(EXAMINED_MAX) {
            if let Some(chain) = self.object(object).await {
                return Some(chain);
            }
        }
        None
    }

    async fn api_service(&self, api: &Object) -> Option<Chain> {
        let (mut links, service) = (bad_condition(api)?, &api["spec"]["service"]);
        let id = self.objects.id("Service", service["namespace"].text(), service["name"].text());
        match self.objects.get(&id) {
            Some(service) => links.extend(self.object(service).await.unwrap_or_default()),
            // The APIService may be what is left of something that was removed on purpose.
            None => links.push(self.missing(&id).open()),
        }
        Some(links)
    }

    async fn terminating(&self, object: &Object) -> Chain {
        let (id, node) = (&object.id, object["spec"]["nodeName"].text());
        let deleted = |text| id.link(text).origin(Origin::Deletion { key: id.key.clone() });
        let finalizers = Vec::from_iter(object["metadata"]["finalizers"].items().iter().map(Json::text));
        let is_running = id.kind == "Pod" && !node.is_empty() && !object.has_ended();
        if is_running && let Some(silence) = self.node_named(node) {
            let link = deleted(text!(
                "The {id} is Terminating, because only the kubelet of {node} can confirm that it has stopped, and that kubelet is silent."
            ));
            // The history of an eviction leads to the node by itself.
            let is_evicted = object.condition("DisruptionTarget")["reason"] == "DeletionByTaintManager";
            let cause = silence.last().map(|link| link.subject.clone()).unwrap_or_default();
            return match is_evicted && self.behind(&link).last().is_some_and(|last| last.subject == cause) {
                true => {
                    vec![Link { subject: cause, ..link }.command(format!("kubectl describe node {node}"))]
                }
                false => chain(link, silence),
            };
        }
        if id.kind == "Namespace" || finalizers.contains(&"foregroundDeletion") {
            let (namespace, uid) =
                (if id.kind == "Namespace" { &id.name } else { &id.namespace }, &object["metadata"]["uid"]);
            let kinds = self.objects.kinds.iter().filter(|kind| kind.is_namespaced);
            let mut contents =
                Vec::from_iter(kinds.flat_map(|kind| self.objects.list(&kind.name, namespace)));
            let is_dependent = |own: &Object| {
                own["metadata"]["ownerReferences"].items().iter().any(|owner| owner["uid"] == *uid)
            };
            contents.retain(|own| own.is_terminating() && (id.kind == "Namespace" || is_dependent(own)));
            if let Some(waited_for) = contents.iter().find(|own| own.id != *id) {
                let link = deleted(text!(
                    "The {id} is Terminating, and waits until the {other} is gone.",
                    other = waited_for.id
                ));
                let circle = || {
                    vec![id.link(text!(
                        "The two wait for each other, because their owner references form a circle."
                    ))]
                };
                return chain(link, self.object(waited_for).await.unwrap_or_else(circle));
            }
            let controller =
                if id.kind == "Namespace" { "namespace-controller" } else { "garbage-collector-controller" };
            let failure = object["status"]["conditions"].items().iter().find(|own| own["status"] == "True");
            let mut apis = self.objects.list("APIService", "");
            apis.retain(|api| {
                let version = format!("{}/{}", api["spec"]["group"].text(), api["spec"]["version"].text());
                !api.is("Available") && failure.is_some_and(|own| own["message"].text().contains(&version))
            });
            let unavailable = self.first_of(&apis).await.unwrap_or_default();
            let failure = failure.map(|own| chain(says(id, own).open(), unavailable));
            let rest = self.controller(controller).or(failure).unwrap_or_default();
            return chain(deleted(text!("The {id} is Terminating.")), rest);
        }
        if let Some(user) = self.user_of_storage(object) {
            let link =
                deleted(text!("The {id} is Terminating. Its deletion waits as long as the {user} uses it."));
            return vec![Link { subject: user.reference(), ..link }];
        }
        match finalizers[..] {
            [] => vec![deleted(text!(
                "The {id} is Terminating. Its containers have until the end of the grace period to stop."
            ))],
            _ => vec![deleted(text!(
                "The {id} is Terminating, and stays until these finalizers are removed: {finalizers}.",
                finalizers = some_of(finalizers)
            ))],
        }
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
        Some(vec![Link::new(
            "etcd",
            text,
            "sudo grep -e data-dir -e path: /etc/kubernetes/manifests/etcd.yaml",
        )])
    }

    /// Says that an object does not exist, and where one with its name does.
    fn missing(&self, id: &Id) -> Link {
        let others = self.objects.list(&id.kind, "");
        let namesake = others.iter().find(|other| other.id.name == id.name && id.name != "default");
        let neighbors = some_of(
            others.iter().filter(|other| other.id.namespace == id.namespace).map(|other| &other.id.name),
        );
        let (namespace, kind) = (&id.namespace, id.kind.to_lowercase());
        let text = match namesake.map(|other| &other.id.namespace) {
            Some(other) => {
                text!("There is no {id} in the namespace {namespace}, but there is one in {other}.")
            }
            None if namespace.is_empty() => text!("There is no {id}."),
            None => text!("There is no {id} in the namespace {namespace}."),
        };
        let known = (namesake.is_none() && !neighbors.is_empty()).then(|| text!("These exist: {neighbors}."));
        let link = id.link(Text::joined([&text].into_iter().chain(&known), " "));
        link.command(format!("kubectl get {kind}{}", id.namespace_flag()))
            .origin(Origin::Deletion { key: id.key.clone() })
    }

    /// Ends a chain at a field of a pod, or of the workload from which the pod gets it. `field` is a word of its path.
    fn in_template(&self, link: Link, pod: &Object, field: &'static str) -> Chain {
        let (workload, is_open) = (&self.objects.workload_of(pod).id, link.is_open);
        let key = workload.key.clone();
        let origin = match is_open {
            true => Origin::Update { key, field: field.to_owned() },
            false => Origin::Write { key, field },
        };
        if *workload == pod.id {
            return vec![link.origin(origin)];
        }
        let source =
            workload.setting(field, text!("The pod gets its settings from the template of the {workload}."));
        vec![link, Link { is_open, origins: vec![origin], ..source }]
    }
}

fn bad_condition(object: &Object) -> Option<Chain> {
    let bad = BAD_CONDITIONS.iter().find(|(name, status)| object.condition(name)["status"] == *status)?;
    Some(vec![says(&object.id, object.condition(bad.0)).open()])
}

fn says(id: &Id, condition: &serde_json::Value) -> Link {
    let (name, status) = (quote(condition["type"].text()), quote(condition["status"].text()));
    let message =
        ["message", "reason"].map(|field| condition[field].text()).into_iter().find(|own| !own.is_empty());
    id.link(text!(
        "The {id} has the condition {name}={status}: \"{message}\"",
        message = quote(message.unwrap_or_default())
    ))
}
