//! The fields that the kinds with a pod template share.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{PodSpec, PodTemplateSpec};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;

use crate::kinds::{CronJob, DaemonSet, Deployment, Job, ReplicaSet, ReplicationController, StatefulSet};
use crate::object::Object;

#[derive(Default)]
pub struct Workload<'a> {
    pub template: Option<&'a PodTemplateSpec>,
    pub selector: Option<&'a LabelSelector>,
    pub replicas: Option<i32>,
    pub min_ready_seconds: Option<i32>,
    pub ready_pods: Option<i32>,
    pub observed_generation: Option<i64>,
}

impl<'a> Workload<'a> {
    pub fn pod_spec(&self) -> Option<&'a PodSpec> {
        self.template?.spec.as_ref()
    }

    pub fn pod_labels(&self) -> Option<&'a BTreeMap<String, String>> {
        self.template?.metadata.as_ref()?.labels.as_ref()
    }
}

impl Object {
    /// Objects of other kinds have none of the fields.
    pub fn workload(&self) -> Workload<'_> {
        if let Some(deployment) = self.typed::<Deployment>() {
            Workload {
                template: Some(&deployment.spec().template),
                selector: Some(&deployment.spec().selector),
                replicas: deployment.spec().replicas,
                min_ready_seconds: deployment.spec().min_ready_seconds,
                ready_pods: deployment.status().ready_replicas,
                observed_generation: deployment.status().observed_generation,
            }
        } else if let Some(set) = self.typed::<ReplicaSet>() {
            Workload {
                template: set.spec().template.as_ref(),
                selector: Some(&set.spec().selector),
                replicas: set.spec().replicas,
                min_ready_seconds: set.spec().min_ready_seconds,
                ready_pods: set.status().ready_replicas,
                observed_generation: set.status().observed_generation,
            }
        } else if let Some(set) = self.typed::<StatefulSet>() {
            Workload {
                template: Some(&set.spec().template),
                selector: Some(&set.spec().selector),
                replicas: set.spec().replicas,
                min_ready_seconds: set.spec().min_ready_seconds,
                ready_pods: set.status().ready_replicas,
                observed_generation: set.status().observed_generation,
            }
        } else if let Some(set) = self.typed::<DaemonSet>() {
            Workload {
                template: Some(&set.spec().template),
                selector: Some(&set.spec().selector),
                replicas: None,
                min_ready_seconds: set.spec().min_ready_seconds,
                ready_pods: Some(set.status().number_ready),
                observed_generation: set.status().observed_generation,
            }
        } else if let Some(controller) = self.typed::<ReplicationController>() {
            Workload {
                template: controller.spec().template.as_ref(),
                selector: None,
                replicas: controller.spec().replicas,
                min_ready_seconds: controller.spec().min_ready_seconds,
                ready_pods: controller.status().ready_replicas,
                observed_generation: controller.status().observed_generation,
            }
        } else if let Some(job) = self.typed::<Job>() {
            Workload { template: Some(&job.spec().template), ..Workload::default() }
        } else if let Some(cron_job) = self.typed::<CronJob>() {
            let job = cron_job.spec().job_template.spec.as_ref();
            Workload { template: job.map(|job| &job.template), ..Workload::default() }
        } else {
            Workload::default()
        }
    }
}
