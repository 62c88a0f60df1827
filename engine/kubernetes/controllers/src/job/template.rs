//! Builds the pods of a job. Counterpart: the part of `manageJob` that changes the template, and `indexed_job_utils.go`.

use std::collections::BTreeMap;

use k8s_openapi::api::batch::v1::Job;
use k8s_openapi::api::core::v1::{Container, EnvVar, EnvVarSource, ObjectFieldSelector, Pod, PodSpec};

use super::failure_policy::{Failure, failure};
use super::{COMPLETION_INDEX, FINALIZER};
use crate::objects::name;
use crate::pod_control::pod_from_template;

const INDEX_VARIABLE: &str = "JOB_COMPLETION_INDEX";
/// Annotations with the number of earlier failures of the pod's index, and of those that the failure policy ignored.
const FAILURE_COUNT: &str = "batch.kubernetes.io/job-index-failure-count";
const IGNORED_FAILURE_COUNT: &str = "batch.kubernetes.io/job-index-ignored-failure-count";

/// Maximum length of `metadata.generateName` that is not truncated.
const GENERATE_NAME_MAX: usize = 58;

/// Returns a new pod of the job. `index` is its completion index, if the job is Indexed, and `replaced` the failed pod
/// that had the index before.
pub(super) fn pod(job: &Job, index: Option<i32>, replaced: Option<&Pod>) -> Pod {
    let spec = job.spec.clone().unwrap_or_default();
    let mut pod = pod_from_template(job, spec.template);
    let finalizers = pod.metadata.finalizers.get_or_insert_default();
    if !finalizers.iter().any(|finalizer| finalizer == FINALIZER) {
        finalizers.push(FINALIZER.to_owned());
    }
    let Some(index) = index else { return pod };
    let annotations = pod.metadata.annotations.get_or_insert_default();
    annotations.insert(COMPLETION_INDEX.to_owned(), index.to_string());
    if spec.backoff_limit_per_index.is_some() {
        let is_ignored =
            replaced.is_some_and(|pod| failure(spec.pod_failure_policy.as_ref(), pod) == Failure::Ignore);
        let count = |of: fn(&Pod) -> i32| replaced.map_or(0, of);
        let failures = count(failure_count) + i32::from(replaced.is_some() && !is_ignored);
        let ignored = count(ignored_failure_count) + i32::from(is_ignored);
        annotations.insert(FAILURE_COUNT.to_owned(), failures.to_string());
        if ignored > 0 {
            annotations.insert(IGNORED_FAILURE_COUNT.to_owned(), ignored.to_string());
        }
    }
    let labels = pod.metadata.labels.get_or_insert_default();
    labels.insert(COMPLETION_INDEX.to_owned(), index.to_string());
    pod.metadata.generate_name = Some(generate_name(name(job), index));
    let spec = pod.spec.get_or_insert_default();
    spec.hostname = Some(format!("{}-{index}", name(job)));
    add_index_variable(spec);
    pod
}

fn generate_name(job: &str, index: i32) -> String {
    let suffix = format!("-{index}-");
    let length = job.floor_char_boundary(GENERATE_NAME_MAX.saturating_sub(suffix.len()));
    format!("{}{suffix}", &job[..length])
}

/// Adds the variable with the completion index to all containers that do not define it.
fn add_index_variable(spec: &mut PodSpec) {
    let path = ObjectFieldSelector {
        field_path: format!("metadata.labels['{COMPLETION_INDEX}']"),
        ..Default::default()
    };
    let variable = EnvVar {
        name: INDEX_VARIABLE.to_owned(),
        value_from: Some(EnvVarSource { field_ref: Some(path), ..Default::default() }),
        ..Default::default()
    };
    let add = |container: &mut Container| {
        let variables = container.env.get_or_insert_default();
        if !variables.iter().any(|present| present.name == INDEX_VARIABLE) {
            variables.push(variable.clone());
        }
    };
    spec.init_containers.iter_mut().flatten().for_each(add);
    spec.containers.iter_mut().for_each(add);
}

/// Returns the number of failures of the pod's index before this pod.
pub(super) fn failure_count(pod: &Pod) -> i32 {
    annotated_count(pod.metadata.annotations.as_ref(), FAILURE_COUNT)
}

/// Returns the number of failures before this pod that the failure policy ignored.
pub(super) fn ignored_failure_count(pod: &Pod) -> i32 {
    annotated_count(pod.metadata.annotations.as_ref(), IGNORED_FAILURE_COUNT)
}

fn annotated_count(annotations: Option<&BTreeMap<String, String>>, annotation: &str) -> i32 {
    let count = annotations.and_then(|annotations| annotations.get(annotation)?.parse().ok());
    count.filter(|count| *count >= 0).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_job_name_is_truncated_before_the_index() {
        assert_eq!(generate_name("sum", 7), "sum-7-");
        assert_eq!(generate_name(&"a".repeat(63), 12), format!("{}-12-", "a".repeat(54)));
    }
}
