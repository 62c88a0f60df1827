//! The fields that the kinds with a pod template share.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{PodSpec, PodTemplateSpec};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;

use crate::kinds::{
    CronJob, DaemonSet, Deployment, Job, Pod, ReplicaSet, ReplicationController, StatefulSet,
};
use crate::object::Object;
use crate::optional::OrEmpty;

/// With this strategy, a controller replaces no pod by itself.
const ON_DELETE: &str = "OnDelete";

#[derive(Default)]
pub struct Workload<'a> {
    pub template: Option<&'a PodTemplateSpec>,
    pub selector: Option<&'a LabelSelector>,
    pub replicas: Option<i32>,
    pub min_ready_seconds: Option<i32>,
    pub ready_pods: Option<i32>,
    pub observed_generation: Option<i64>,
}

/// How far a controller has brought its pods to the current template.
#[derive(Debug, Clone, Copy)]
pub struct Rollout {
    pub desired: i32,
    pub updated: i32,
    /// The number of pods that the strategy updates by itself.
    pub to_update: i32,
    /// Whether the controller has seen the last change of the spec.
    pub is_observed: bool,
    pub is_paused: bool,
}

impl Rollout {
    /// `pods` is the number of pods that have neither ended nor begun to be deleted.
    pub fn is_finished(&self, pods: usize) -> bool {
        self.is_observed && self.updated >= self.to_update && usize::try_from(self.desired) == Ok(pods)
    }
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
    /// Returns the spec of a pod, or that in the template of a workload.
    pub fn pod_spec(&self) -> Option<&PodSpec> {
        match self.typed::<Pod>() {
            Some(pod) => pod.resource.spec.as_ref(),
            None => self.workload().pod_spec(),
        }
    }

    /// Returns the labels of a pod, or those in the template of a workload.
    pub fn pod_labels(&self) -> Option<&BTreeMap<String, String>> {
        if self.id.kind == "Pod" { Some(self.labels()) } else { self.workload().pod_labels() }
    }

    /// Only a Deployment, a StatefulSet, a DaemonSet and a ReplicaSet have one.
    pub fn rollout(&self) -> Option<Rollout> {
        let is_observed = self.workload().observed_generation.unwrap_or(0) >= self.metadata.generation;
        let of_all_pods = |desired: i32, updated: Option<i32>| Rollout {
            desired,
            updated: updated.unwrap_or(0),
            to_update: desired,
            is_observed,
            is_paused: false,
        };
        if let Some(deployment) = self.typed::<Deployment>() {
            let rollout = of_all_pods(deployment.spec().replicas?, deployment.status().updated_replicas);
            Some(Rollout { is_paused: deployment.spec().paused == Some(true), ..rollout })
        } else if let Some(set) = self.typed::<StatefulSet>() {
            let mut rollout = of_all_pods(set.spec().replicas?, set.status().updated_replicas);
            let strategy = set.spec().update_strategy.clone().unwrap_or_default();
            if strategy.type_.or_empty() == ON_DELETE {
                rollout.to_update = 0;
            } else if let Some(partition) = strategy.rolling_update.and_then(|update| update.partition) {
                rollout.to_update -= partition;
            }
            Some(rollout)
        } else if let Some(set) = self.typed::<DaemonSet>() {
            let status = set.status();
            let mut rollout = of_all_pods(status.desired_number_scheduled, status.updated_number_scheduled);
            if set
                .spec()
                .update_strategy
                .as_ref()
                .is_some_and(|strategy| strategy.type_.or_empty() == ON_DELETE)
            {
                rollout.to_update = 0;
            }
            Some(rollout)
        } else {
            let set = self.typed::<ReplicaSet>()?;
            Some(of_all_pods(set.spec().replicas?, Some(set.status().replicas)))
        }
    }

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
