//! The built-in kinds whose fields the kit reads, each with its type of k8s-openapi.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use jiff::Timestamp;
use k8s_openapi::Resource;
use k8s_openapi::api::admissionregistration::v1 as admission;
use k8s_openapi::api::apps::v1 as apps;
use k8s_openapi::api::autoscaling::v2 as autoscaling;
use k8s_openapi::api::batch::v1 as batch;
use k8s_openapi::api::coordination::v1 as coordination;
use k8s_openapi::api::core::v1 as core;
use k8s_openapi::api::discovery::v1 as discovery;
use k8s_openapi::api::networking::v1 as networking;
use k8s_openapi::api::node::v1 as node;
use k8s_openapi::api::policy::v1 as policy;
use k8s_openapi::api::rbac::v1 as rbac;
use k8s_openapi::api::storage::v1 as storage;
use k8s_openapi::kube_aggregator::pkg::apis::apiregistration::v1 as aggregator;
use labkit_cluster::client::Decode;
use serde::de::DeserializeOwned;

use crate::object::{Kind, Object, Typed};
use crate::optional::{OrEmpty, date};

/// Uses the parser that the client has compiled already.
fn with_client<R: Decode>(json: &[u8]) -> Option<R> {
    R::decode(json).ok()
}

pub(crate) fn with_serde<R: DeserializeOwned>(json: &[u8]) -> Option<R> {
    serde_json::from_slice(json).ok()
}

/// Declares each kind, with methods that return a part such as `spec`, which is empty if the object lacks it.
macro_rules! kinds {
    ($parse:ident: $($name:ident = $resource:ty { $($part:ident: $type:ty),* })*) => {$(
        pub type $name = Typed<$resource>;

        impl Kind for $name {
            const GROUP: &'static str = <$resource>::GROUP;
            const NAME: &'static str = <$resource>::KIND;

            fn decode(object: &Object) -> Option<$name> {
                Typed::parse(object, $parse)
            }
        }

        $(impl $name {
            pub fn $part(&self) -> &$type {
                static EMPTY: LazyLock<$type> = LazyLock::new(Default::default);
                Option::<&$type>::from(&self.resource.$part).unwrap_or(&EMPTY)
            }
        })*
    )*};
}

kinds! { with_client:
    Autoscaler = autoscaling::HorizontalPodAutoscaler { spec: autoscaling::HorizontalPodAutoscalerSpec }
    Budget = policy::PodDisruptionBudget {
        spec: policy::PodDisruptionBudgetSpec, status: policy::PodDisruptionBudgetStatus
    }
    Claim = core::PersistentVolumeClaim {
        spec: core::PersistentVolumeClaimSpec, status: core::PersistentVolumeClaimStatus
    }
    ClusterRole = rbac::ClusterRole {}
    ConfigMap = core::ConfigMap {}
    CronJob = batch::CronJob { spec: batch::CronJobSpec, status: batch::CronJobStatus }
    DaemonSet = apps::DaemonSet { spec: apps::DaemonSetSpec, status: apps::DaemonSetStatus }
    Deployment = apps::Deployment { spec: apps::DeploymentSpec, status: apps::DeploymentStatus }
    EndpointSlice = discovery::EndpointSlice {}
    Event = core::Event {}
    Job = batch::Job { spec: batch::JobSpec, status: batch::JobStatus }
    Lease = coordination::Lease { spec: coordination::LeaseSpec }
    NetworkPolicy = networking::NetworkPolicy { spec: networking::NetworkPolicySpec }
    Node = core::Node { spec: core::NodeSpec, status: core::NodeStatus }
    PersistentVolume = core::PersistentVolume {
        spec: core::PersistentVolumeSpec, status: core::PersistentVolumeStatus
    }
    Pod = core::Pod { spec: core::PodSpec, status: core::PodStatus }
    ReplicaSet = apps::ReplicaSet { spec: apps::ReplicaSetSpec, status: apps::ReplicaSetStatus }
    ReplicationController = core::ReplicationController {
        spec: core::ReplicationControllerSpec, status: core::ReplicationControllerStatus
    }
    ResourceQuota = core::ResourceQuota { status: core::ResourceQuotaStatus }
    Secret = core::Secret {}
    Service = core::Service { spec: core::ServiceSpec, status: core::ServiceStatus }
    ServiceAccount = core::ServiceAccount {}
    StatefulSet = apps::StatefulSet { spec: apps::StatefulSetSpec, status: apps::StatefulSetStatus }
    StorageClass = storage::StorageClass {}
}

kinds! { with_serde:
    ApiService = aggregator::APIService { spec: aggregator::APIServiceSpec }
    ClusterRoleBinding = rbac::ClusterRoleBinding {}
    Ingress = networking::Ingress { spec: networking::IngressSpec, status: networking::IngressStatus }
    LimitRange = core::LimitRange { spec: core::LimitRangeSpec }
    MutatingWebhooks = admission::MutatingWebhookConfiguration {}
    Role = rbac::Role {}
    RoleBinding = rbac::RoleBinding {}
    RuntimeClass = node::RuntimeClass {}
    ValidatingWebhooks = admission::ValidatingWebhookConfiguration {}
}

impl Service {
    pub fn selector(&self) -> &BTreeMap<String, String> {
        self.spec().selector.or_empty()
    }

    /// Whether the Service has a selector that matches these labels.
    pub fn selects(&self, labels: &BTreeMap<String, String>) -> bool {
        let selector = self.selector();
        !selector.is_empty() && selector.iter().all(|(key, value)| labels.get(key) == Some(value))
    }

    /// Whether a pod is among the Service's endpoints once it is ready.
    pub fn has_pod(&self, pod: &Pod) -> bool {
        !self.has_type("ExternalName") && pod.id.namespace == self.id.namespace && self.selects(pod.labels())
    }

    pub fn ports(&self) -> &[core::ServicePort] {
        self.spec().ports.or_empty()
    }

    pub fn cluster_ip(&self) -> &str {
        self.spec().cluster_ip.or_empty()
    }

    pub fn is_headless(&self) -> bool {
        self.cluster_ip() == "None"
    }

    pub fn has_type(&self, name: &str) -> bool {
        self.spec().type_.or_empty() == name
    }
}

impl Node {
    pub fn taints(&self) -> &[core::Taint] {
        self.spec().taints.or_empty()
    }

    pub fn is_cordoned(&self) -> bool {
        self.spec().unschedulable == Some(true)
    }

    /// Whether the node lifecycle controller misses its heartbeats.
    pub fn is_silent(&self) -> bool {
        self.condition("Ready").is_some_and(|ready| ready.status == "Unknown")
    }
}

impl Job {
    pub fn has_ended(&self) -> bool {
        self.is("Complete") || self.is("Failed")
    }
}

impl Event {
    pub fn reason(&self) -> &str {
        self.resource.reason.or_empty()
    }

    pub fn message(&self) -> &str {
        self.resource.message.or_empty()
    }

    pub fn is_warning(&self) -> bool {
        self.resource.type_.or_empty() == "Warning"
    }

    pub fn last_date(&self) -> Option<Timestamp> {
        date(self.resource.last_timestamp.as_ref()).or(self.creation_date())
    }
}

impl Ingress {
    pub fn rules(&self) -> &[networking::IngressRule] {
        self.spec().rules.or_empty()
    }

    pub fn paths(&self) -> impl Iterator<Item = &networking::HTTPIngressPath> {
        self.rules().iter().flat_map(|rule| &rule.http).flat_map(|http| &http.paths)
    }
}

impl Object {
    /// Returns the entries of a ConfigMap or a Secret. Those of a Secret must not be shown.
    pub fn data(&self) -> BTreeMap<&str, &[u8]> {
        let mut data = BTreeMap::new();
        let mut binary = None;
        if let Some(map) = self.typed::<ConfigMap>() {
            let texts = map.resource.data.or_empty();
            data.extend(texts.iter().map(|(key, value)| (key.as_str(), value.as_bytes())));
            binary = map.resource.binary_data.as_ref();
        } else if let Some(secret) = self.typed::<Secret>() {
            binary = secret.resource.data.as_ref();
        }
        data.extend(binary.into_iter().flatten().map(|(key, value)| (key.as_str(), value.0.as_slice())));
        data
    }

    /// Returns the role and the subjects of a RoleBinding or a ClusterRoleBinding.
    pub fn binding(&self) -> Option<(&rbac::RoleRef, &[rbac::Subject])> {
        if let Some(binding) = self.typed::<RoleBinding>() {
            return Some((&binding.resource.role_ref, binding.resource.subjects.or_empty()));
        }
        let binding = self.typed::<ClusterRoleBinding>()?;
        Some((&binding.resource.role_ref, binding.resource.subjects.or_empty()))
    }

    /// Returns the subjects of a binding. Other objects have none.
    pub fn subjects(&self) -> &[rbac::Subject] {
        self.binding().map_or(&[], |(_, subjects)| subjects)
    }

    /// Returns the rules of a Role or a ClusterRole. Other objects have none.
    pub fn policy_rules(&self) -> &[rbac::PolicyRule] {
        if let Some(role) = self.typed::<Role>() {
            return role.resource.rules.or_empty();
        }
        self.typed::<ClusterRole>().map_or(&[], |role| role.resource.rules.or_empty())
    }

    /// Returns the address of a webhook in a configuration of either kind.
    pub fn webhook_client(&self, name: &str) -> Option<&admission::WebhookClientConfig> {
        if let Some(configuration) = self.typed::<MutatingWebhooks>() {
            let mut webhooks = configuration.resource.webhooks.or_empty().iter();
            return Some(&webhooks.find(|webhook| webhook.name == name)?.client_config);
        }
        let mut webhooks = self.typed::<ValidatingWebhooks>()?.resource.webhooks.or_empty().iter();
        Some(&webhooks.find(|webhook| webhook.name == name)?.client_config)
    }
}
