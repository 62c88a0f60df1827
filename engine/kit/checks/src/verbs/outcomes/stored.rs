//! A pod from etcd, both decoded and as the JSON that patterns and findings need.

use std::collections::BTreeMap;
use std::sync::Arc;

use k8s_openapi::api::core::v1::{Pod, PodSpec, PodStatus};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use labkit_cluster::client::Decode;
use serde_json::Value;

pub(super) struct StoredPod {
    pub json: Arc<Value>,
    pub metadata: ObjectMeta,
    pub spec: PodSpec,
    pub status: PodStatus,
    /// The variables that a check asks for, with their values in the running containers.
    pub variables: BTreeMap<String, Vec<String>>,
}

impl StoredPod {
    /// Decodes a pod. One that is encrypted in etcd cannot be decoded, and gets empty fields.
    pub fn of(json: &Arc<Value>) -> StoredPod {
        let Pod { metadata, spec, status } = Pod::from_value(json).unwrap_or_default();
        StoredPod {
            json: json.clone(),
            metadata,
            spec: spec.unwrap_or_default(),
            status: status.unwrap_or_default(),
            variables: BTreeMap::new(),
        }
    }

    pub fn is_in_phase(&self, phase: &str) -> bool {
        self.status.phase.as_deref() == Some(phase)
    }

    pub fn is_terminating(&self) -> bool {
        self.metadata.deletion_timestamp.is_some()
    }

    /// Whether the pod has neither ended nor begun to be deleted.
    pub fn is_active(&self) -> bool {
        !self.is_terminating() && !self.is_in_phase("Succeeded") && !self.is_in_phase("Failed")
    }
}
