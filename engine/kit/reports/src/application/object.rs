//! The objects of a graph, each with the fields that the graph needs of its kind.

use std::collections::BTreeMap;

use labkit_api::json::text;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;

use crate::metadata::{Metadata, parse_or_empty};
use crate::pod::{Pod, Source};

pub(super) struct Object {
    pub kind: String,
    pub metadata: Metadata,
    pub body: Body,
}

pub(super) enum Body {
    Pod(Box<Pod>),
    /// A workload that creates pods or jobs.
    Controller(Box<Controller>),
    Service(ServiceSpec),
    Ingress(IngressSpec),
    Claim(Claim),
    /// A ConfigMap or a Secret.
    Data(Data),
    Other,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Controller {
    pub spec: ControllerSpec,
    pub status: ControllerStatus,
}

/// Each kind has only some of these fields.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct ControllerSpec {
    pub replicas: Option<i64>,
    pub completions: Option<i64>,
    pub schedule: String,
    template: Pod,
    job_template: Option<Box<Controller>>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct ControllerStatus {
    pub ready_replicas: i64,
    pub number_ready: i64,
    pub desired_number_scheduled: Option<i64>,
    pub succeeded: i64,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct ServiceSpec {
    #[serde(rename = "type")]
    pub service_type: String,
    #[serde(rename = "clusterIP")]
    pub cluster_ip: String,
    pub external_name: String,
    pub selector: BTreeMap<String, String>,
    pub ports: Vec<ServicePort>,
    pub publish_not_ready_addresses: bool,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct ServicePort {
    pub name: String,
    pub port: i64,
    /// A number, a name, or null.
    pub target_port: Value,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct IngressSpec {
    pub ingress_class_name: String,
    pub default_backend: IngressBackend,
    pub rules: Vec<IngressRule>,
    /// The Secrets with the certificates.
    pub tls: Vec<Source>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct IngressRule {
    pub host: String,
    pub http: HttpRule,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct HttpRule {
    pub paths: Vec<HttpPath>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct HttpPath {
    pub path: Option<String>,
    pub backend: IngressBackend,
}

#[derive(Default, Deserialize)]
pub(super) struct IngressBackend {
    pub service: Option<ServiceBackend>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct ServiceBackend {
    pub name: String,
    pub port: BackendPort,
}

/// It has either a name or a number.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct BackendPort {
    pub name: String,
    pub number: i64,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Claim {
    pub spec: ClaimSpec,
    pub status: ClaimStatus,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct ClaimSpec {
    pub resources: ClaimResources,
    pub storage_class_name: String,
    pub volume_name: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct ClaimResources {
    /// A quantity is a string or a number.
    pub requests: BTreeMap<String, Value>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct ClaimStatus {
    pub phase: String,
}

/// The values are never read, so the graph cannot reveal them.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Data {
    data: BTreeMap<String, IgnoredAny>,
    binary_data: BTreeMap<String, IgnoredAny>,
}

impl Object {
    pub fn parse(json: &Value) -> Object {
        let kind = text(json, "kind");
        let body = match kind {
            "Pod" => Body::Pod(Box::new(parse_or_empty(json))),
            "Service" => Body::Service(parse_or_empty(&json["spec"])),
            "Ingress" => Body::Ingress(parse_or_empty(&json["spec"])),
            "PersistentVolumeClaim" => Body::Claim(parse_or_empty(json)),
            "ConfigMap" | "Secret" => Body::Data(parse_or_empty(json)),
            kind if is_workload(kind) => Body::Controller(Box::new(parse_or_empty(json))),
            _ => Body::Other,
        };
        Object { kind: kind.to_owned(), metadata: parse_or_empty(&json["metadata"]), body }
    }

    /// Returns the id of the object's card.
    pub fn id(&self) -> String {
        card_id(self.namespace(), &self.kind, self.name())
    }

    pub fn namespace(&self) -> &str {
        &self.metadata.namespace
    }

    pub fn name(&self) -> &str {
        &self.metadata.name
    }

    /// Returns the template of a workload's pods. A pod is its own template.
    pub fn template(&self) -> Option<&Pod> {
        match &self.body {
            Body::Pod(pod) => Some(pod),
            Body::Controller(controller) => Some(controller.template()),
            _ => None,
        }
    }
}

impl Controller {
    pub fn template(&self) -> &Pod {
        match &self.spec.job_template {
            Some(job) => &job.spec.template,
            None => &self.spec.template,
        }
    }
}

impl ServiceSpec {
    pub fn is_external_name(&self) -> bool {
        self.service_type == "ExternalName"
    }
}

impl Data {
    pub fn keys(&self) -> impl Iterator<Item = &str> {
        self.data.keys().chain(self.binary_data.keys()).map(String::as_str)
    }
}

pub(super) fn card_id(namespace: &str, kind: &str, name: &str) -> String {
    format!("{namespace}/{kind}/{name}")
}

pub(super) fn is_workload(kind: &str) -> bool {
    ["CronJob", "DaemonSet", "Deployment", "Job", "Pod", "ReplicaSet", "ReplicationController", "StatefulSet"]
        .contains(&kind)
}
