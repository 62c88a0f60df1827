//! Tests of jobs. Most of them have no nodes: the test reports the end of each container, as a kubelet would.

use std::time::Duration;

use k8s_openapi::api::batch::v1::{Job, JobCondition, JobStatus};
use k8s_openapi::api::core::v1::Pod;
use serde_json::{Value, json};

use crate::controllers::test_cluster::{TestCluster, name, run};

const FINALIZER: &str = "batch.kubernetes.io/job-tracking";
const INDEX: &str = "batch.kubernetes.io/job-completion-index";

pub fn job(name: &str, spec: Value) -> Value {
    let container = json!({"name": "c", "image": "busybox"});
    let template = json!({"spec": {"restartPolicy": "Never", "containers": [container]}});
    let mut job = json!({"metadata": {"name": name, "namespace": "default"}, "spec": {"template": template}});
    job["spec"].as_object_mut().unwrap().extend(spec.as_object().unwrap().clone());
    job
}

/// Reports that the pod's container has ended with this exit code.
pub async fn end(cluster: &TestCluster, pod: &Pod, exit_code: i32) {
    let now = labkit_api::Time(cluster.world.clock().now());
    let state = json!({"terminated": {"exitCode": exit_code, "finishedAt": now}});
    let container = json!({"name": "c", "image": "busybox", "imageID": "", "ready": false, "restartCount": 0, "state": state});
    let phase = if exit_code == 0 { "Succeeded" } else { "Failed" };
    cluster.patch_status::<Pod>(&name(pod), json!({"phase": phase, "containerStatuses": [container]})).await;
}

/// Starts a controller manager and creates a job.
async fn start(cluster: &TestCluster, spec: Value) {
    cluster.manager();
    cluster.create::<Job>(job("sum", spec)).await;
}

async fn status(cluster: &TestCluster) -> JobStatus {
    cluster.get::<Job>("sum").await.unwrap().status.unwrap_or_default()
}

/// Returns the pods that have not ended and are not being deleted.
async fn active_pods(cluster: &TestCluster) -> Vec<Pod> {
    let mut pods = cluster.pods().await;
    pods.retain(|pod| {
        let phase = pod.status.as_ref().and_then(|status| status.phase.as_deref());
        pod.metadata.deletion_timestamp.is_none() && !matches!(phase, Some("Succeeded" | "Failed"))
    });
    pods
}

/// Waits for this number of active pods, and for the status of the job. Returns the pods, sorted by index.
async fn pods(cluster: &TestCluster, count: usize) -> Vec<Pod> {
    let what = format!("{count} pods are active");
    cluster.within(60, &what, async || active_pods(cluster).await.len() == count).await;
    tokio::time::sleep(Duration::from_millis(500)).await;
    let mut pods = active_pods(cluster).await;
    pods.sort_by_key(index);
    pods
}

fn index(pod: &Pod) -> Option<i32> {
    annotation(pod, INDEX)?.parse().ok()
}

fn annotation<'a>(pod: &'a Pod, annotation: &str) -> Option<&'a str> {
    pod.metadata.annotations.as_ref()?.get(annotation).map(String::as_str)
}

fn condition(status: &JobStatus, condition_type: &str) -> Option<JobCondition> {
    status.conditions.iter().flatten().find(|condition| condition.type_ == condition_type).cloned()
}

/// Waits until the job has the condition. Returns its reason and message, and the job's status.
async fn finished(cluster: &TestCluster, condition_type: &str) -> (String, String, JobStatus) {
    let what = format!("the job is {condition_type}");
    cluster.within(90, &what, async || condition(&status(cluster).await, condition_type).is_some()).await;
    let status = status(cluster).await;
    let condition = condition(&status, condition_type).unwrap();
    (condition.reason.unwrap(), condition.message.unwrap(), status)
}

#[test]
fn a_job_runs_until_it_has_its_completions() {
    run(1, |cluster| async move {
        start(&cluster, json!({"completions": 3, "parallelism": 2})).await;
        let first = pods(&cluster, 2).await;
        assert_eq!(first[0].metadata.finalizers, Some(vec![FINALIZER.to_owned()]));
        end(&cluster, &first[0], 0).await;
        end(&cluster, &first[1], 0).await;
        let last = pods(&cluster, 1).await;
        assert_eq!(status(&cluster).await.succeeded, Some(2));
        end(&cluster, &last[0], 0).await;
        let (reason, message, status) = finished(&cluster, "Complete").await;
        assert_eq!(
            (reason.as_str(), message.as_str()),
            ("CompletionsReached", "Reached expected number of succeeded pods")
        );
        let conditions: Vec<String> =
            status.conditions.into_iter().flatten().map(|condition| condition.type_).collect();
        assert_eq!(conditions, ["SuccessCriteriaMet", "Complete"]);
        let counts = (status.active, status.ready, status.terminating, status.succeeded, status.failed);
        assert_eq!(counts, (None, Some(0), Some(0), Some(3), None));
        assert!(status.start_time < status.completion_time);
        let finalizers = cluster.pods().await.into_iter().flat_map(|pod| pod.metadata.finalizers);
        assert_eq!(finalizers.flatten().count(), 0, "all pods are counted");
        tokio::time::sleep(Duration::from_secs(5)).await;
        assert_eq!(cluster.messages("SuccessfulCreate").await.len(), 3);
        assert_eq!(cluster.messages("Completed").await, ["Job completed"]);
    });
}

#[test]
fn a_job_without_completions_ends_after_a_success() {
    run(2, |cluster| async move {
        start(&cluster, json!({"parallelism": 2})).await;
        let pods = pods(&cluster, 2).await;
        end(&cluster, &pods[0], 0).await;
        tokio::time::sleep(Duration::from_secs(30)).await;
        assert_eq!((cluster.pods().await.len(), condition(&status(&cluster).await, "Complete")), (2, None));
        end(&cluster, &pods[1], 0).await;
        assert_eq!(finished(&cluster, "Complete").await.2.succeeded, Some(2));
    });
}

#[test]
fn failed_pods_are_replaced_after_a_growing_back_off() {
    run(3, |cluster| async move {
        start(&cluster, json!({"backoffLimit": 2})).await;
        for expected_wait in [10, 20] {
            let pod = &pods(&cluster, 1).await[0];
            let failed_at = cluster.world.clock().elapsed();
            end(&cluster, pod, 1).await;
            pods(&cluster, 1).await;
            let waited = (cluster.world.clock().elapsed() - failed_at).as_secs_f64();
            assert!((waited - f64::from(expected_wait)).abs() < 1.5, "{waited} s instead of {expected_wait}");
        }
        end(&cluster, &pods(&cluster, 1).await[0], 1).await;
        let (reason, message, status) = finished(&cluster, "Failed").await;
        assert_eq!(reason, "BackoffLimitExceeded");
        assert_eq!(message, "Job has reached the specified backoff limit");
        assert!(condition(&status, "FailureTarget").is_some());
        assert_eq!((status.failed, status.completion_time), (Some(3), None));
        tokio::time::sleep(Duration::from_secs(60)).await;
        assert_eq!(cluster.pods().await.len(), 3);
        assert_eq!(cluster.messages("BackoffLimitExceeded").await, [message]);
    });
}

#[test]
fn a_job_fails_at_its_deadline() {
    run(4, |cluster| async move {
        cluster.nodes(1).await;
        start(&cluster, json!({"parallelism": 2, "completions": 2, "activeDeadlineSeconds": 20})).await;
        tokio::time::sleep(Duration::from_secs(15)).await;
        let running = status(&cluster).await;
        assert_eq!((running.active, running.ready, running.failed), (Some(2), Some(2), None));
        let (reason, _, status) = finished(&cluster, "Failed").await;
        assert_eq!(reason, "DeadlineExceeded");
        assert_eq!((status.active, status.ready, status.failed), (None, Some(0), Some(2)));
        assert!(cluster.pods().await.is_empty());
        assert_eq!(cluster.messages("SuccessfulDelete").await.len(), 2);
    });
}

#[test]
fn each_pod_of_an_indexed_job_has_its_own_index() {
    run(5, |cluster| async move {
        start(&cluster, json!({"completions": 3, "parallelism": 3, "completionMode": "Indexed"})).await;
        let first = pods(&cluster, 3).await;
        let spec = first[1].spec.as_ref().unwrap();
        assert!(name(&first[1]).starts_with("sum-1-"));
        assert_eq!(spec.hostname.as_deref(), Some("sum-1"));
        assert_eq!(first[1].metadata.labels.as_ref().unwrap()[INDEX], "1");
        let variable = &spec.containers[0].env.as_ref().unwrap()[0];
        let source = variable.value_from.as_ref().unwrap().field_ref.as_ref().unwrap();
        assert_eq!(variable.name, "JOB_COMPLETION_INDEX");
        assert_eq!(source.field_path, format!("metadata.labels['{INDEX}']"));
        end(&cluster, &first[0], 0).await;
        end(&cluster, &first[2], 0).await;
        end(&cluster, &first[1], 1).await;
        let retry = pods(&cluster, 1).await;
        assert_eq!(index(&retry[0]), Some(1));
        assert_eq!(status(&cluster).await.completed_indexes.as_deref(), Some("0,2"));
        end(&cluster, &retry[0], 0).await;
        let (_, _, status) = finished(&cluster, "Complete").await;
        assert_eq!((status.completed_indexes.as_deref(), status.succeeded), (Some("0-2"), Some(3)));
        assert_eq!((status.failed, status.failed_indexes), (Some(1), None));
    });
}

#[test]
fn an_index_fails_after_its_own_retries() {
    run(6, |cluster| async move {
        let spec = json!({"completions": 2, "parallelism": 2, "completionMode": "Indexed", "backoffLimitPerIndex": 1});
        start(&cluster, spec).await;
        let first = pods(&cluster, 2).await;
        end(&cluster, &first[1], 1).await;
        tokio::time::sleep(Duration::from_secs(5)).await;
        let failed = cluster.get::<Pod>(&name(&first[1])).await.unwrap();
        assert!(failed.metadata.finalizers.is_some(), "it waits for its replacement");
        let retry = pods(&cluster, 2).await;
        assert_eq!(annotation(&retry[1], "batch.kubernetes.io/job-index-failure-count"), Some("1"));
        end(&cluster, &retry[1], 1).await;
        tokio::time::sleep(Duration::from_secs(30)).await;
        let going = status(&cluster).await;
        assert_eq!((going.active, going.failed_indexes.as_deref()), (Some(1), Some("1")));
        end(&cluster, &first[0], 0).await;
        let (reason, _, status) = finished(&cluster, "Failed").await;
        assert_eq!((reason.as_str(), status.completed_indexes.as_deref()), ("FailedIndexes", Some("0")));
        assert_eq!(status.failed, Some(2));
    });
}

#[test]
fn a_job_ends_when_too_many_indexes_have_failed() {
    run(7, |cluster| async move {
        let spec = json!({"completions": 4, "parallelism": 4, "completionMode": "Indexed",
            "backoffLimitPerIndex": 0, "maxFailedIndexes": 1});
        start(&cluster, spec).await;
        let first = pods(&cluster, 4).await;
        end(&cluster, &first[0], 1).await;
        end(&cluster, &first[3], 1).await;
        let (reason, _, status) = finished(&cluster, "Failed").await;
        assert_eq!(reason, "MaxFailedIndexesExceeded");
        assert_eq!(status.failed_indexes.as_deref(), Some("0,3"));
        assert!(active_pods(&cluster).await.is_empty());
    });
}

#[test]
fn the_failure_policy_ignores_disruptions_and_fails_the_job_early() {
    run(8, |cluster| async move {
        let disruption = json!({"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget"}]});
        let bug = json!({"action": "FailJob", "onExitCodes": {"operator": "In", "values": [42]}});
        let policy = json!({"rules": [disruption, bug]});
        start(&cluster, json!({"backoffLimit": 0, "podFailurePolicy": policy})).await;
        let disrupted = &pods(&cluster, 1).await[0];
        let target =
            json!({"type": "DisruptionTarget", "status": "True", "reason": "DeletionByTaintManager"});
        cluster.patch_status::<Pod>(&name(disrupted), json!({"conditions": [target]})).await;
        end(&cluster, disrupted, 42).await;
        let retry = &pods(&cluster, 1).await[0];
        assert_eq!(status(&cluster).await.failed, None);
        end(&cluster, retry, 42).await;
        let (reason, message, status) = finished(&cluster, "Failed").await;
        assert_eq!((reason.as_str(), status.failed), ("PodFailurePolicy", Some(1)));
        let container = format!("Container c for pod default/{} failed with exit code 42", name(retry));
        assert_eq!(message, format!("{container} matching FailJob rule at index 1"));
    });
}

#[test]
fn the_replacement_policy_decides_when_a_terminating_pod_is_replaced() {
    run(9, |cluster| async move {
        start(&cluster, json!({"podReplacementPolicy": "Failed"})).await;
        let pod = &pods(&cluster, 1).await[0];
        // A finalizer keeps the pod while it terminates.
        let patch = json!({"metadata": {"finalizers": ["example.com/slow"]}});
        cluster.patch::<Pod>(&name(pod), patch).await;
        cluster.delete::<Pod>(&name(pod), None).await;
        tokio::time::sleep(Duration::from_secs(20)).await;
        let waiting = status(&cluster).await;
        assert_eq!((waiting.terminating, waiting.active, waiting.failed), (Some(1), None, None));
        assert_eq!(cluster.pods().await.len(), 1);
        cluster.patch::<Job>("sum", json!({"spec": {"podReplacementPolicy": "TerminatingOrFailed"}})).await;
        pods(&cluster, 1).await;
        assert_eq!(cluster.pods().await.len(), 2);
        assert_eq!(status(&cluster).await.failed, Some(1));
    });
}

#[test]
fn the_success_policy_ends_a_job_early() {
    run(10, |cluster| async move {
        let policy = json!({"rules": [{"succeededIndexes": "1-2", "succeededCount": 1}]});
        let spec =
            json!({"completions": 3, "parallelism": 3, "completionMode": "Indexed", "successPolicy": policy});
        start(&cluster, spec).await;
        let first = pods(&cluster, 3).await;
        end(&cluster, &first[0], 0).await;
        tokio::time::sleep(Duration::from_secs(10)).await;
        assert_eq!(condition(&status(&cluster).await, "SuccessCriteriaMet"), None);
        end(&cluster, &first[2], 0).await;
        let (reason, message, status) = finished(&cluster, "Complete").await;
        assert_eq!((reason.as_str(), message.as_str()), ("SuccessPolicy", "Matched rules at index 0"));
        assert_eq!((status.completed_indexes.as_deref(), status.failed), (Some("0,2"), None));
        assert!(active_pods(&cluster).await.is_empty());
    });
}

#[test]
fn a_suspended_job_has_no_pods() {
    run(11, |cluster| async move {
        start(&cluster, json!({"activeDeadlineSeconds": 60})).await;
        pods(&cluster, 1).await;
        cluster.patch::<Job>("sum", json!({"spec": {"suspend": true}})).await;
        pods(&cluster, 0).await;
        tokio::time::sleep(Duration::from_secs(100)).await;
        let suspended = status(&cluster).await;
        assert_eq!(condition(&suspended, "Suspended").unwrap().status, "True");
        assert_eq!((suspended.start_time, suspended.active, suspended.failed), (None, None, None));
        cluster.patch::<Job>("sum", json!({"spec": {"suspend": false}})).await;
        let pod = &pods(&cluster, 1).await[0];
        let resumed = status(&cluster).await;
        assert_eq!(condition(&resumed, "Suspended").unwrap().reason.as_deref(), Some("JobResumed"));
        assert!(resumed.start_time.is_some());
        end(&cluster, pod, 0).await;
        finished(&cluster, "Complete").await;
        assert_eq!(cluster.messages("Suspended").await, ["Job suspended"]);
        assert_eq!(cluster.messages("Resumed").await, ["Job resumed"]);
    });
}

#[test]
fn matching_orphans_are_adopted_and_other_pods_released() {
    run(12, |cluster| async move {
        let container = json!({"name": "c", "image": "busybox"});
        let pod_spec = json!({"restartPolicy": "Never", "containers": [container]});
        let labels = json!({"app": "sum"});
        cluster
            .create::<Pod>(json!({"metadata": {"name": "bare", "namespace": "default", "labels": labels}, "spec": pod_spec}))
            .await;
        let template = json!({"metadata": {"labels": labels}, "spec": pod_spec});
        let selector = json!({"matchLabels": labels});
        start(&cluster, json!({"manualSelector": true, "selector": selector, "template": template})).await;
        let owner = |pod: &Pod| Some(pod.metadata.owner_references.as_ref()?.first()?.name.clone());
        cluster
            .within(10, "the pod is adopted", async || {
                owner(&cluster.get::<Pod>("bare").await.unwrap()).is_some()
            })
            .await;
        tokio::time::sleep(Duration::from_secs(5)).await;
        let adopted = cluster.get::<Pod>("bare").await.unwrap();
        assert_eq!(adopted.metadata.finalizers, Some(vec![FINALIZER.to_owned()]));
        assert_eq!(cluster.pods().await.len(), 1);
        cluster.patch::<Pod>("bare", json!({"metadata": {"labels": {"app": "debug"}}})).await;
        pods(&cluster, 2).await;
        let released = cluster.get::<Pod>("bare").await.unwrap();
        assert_eq!((owner(&released), released.metadata.finalizers), (None, None));
    });
}

#[test]
fn the_pods_of_a_deleted_job_are_deleted() {
    run(13, |cluster| async move {
        cluster.nodes(1).await;
        start(&cluster, json!({"parallelism": 3})).await;
        end(&cluster, &pods(&cluster, 3).await[0], 1).await;
        cluster.delete::<Job>("sum", Some("Background")).await;
        cluster.until_count::<Pod>(30, 0).await;
    });
}

#[test]
fn a_job_with_another_manager_is_left_alone() {
    run(14, |cluster| async move {
        start(&cluster, json!({"managedBy": "example.com/queue"})).await;
        tokio::time::sleep(Duration::from_secs(10)).await;
        assert_eq!((cluster.pods().await.len(), status(&cluster).await), (0, JobStatus::default()));
    });
}

#[test]
fn pods_are_counted_exactly_with_a_delayed_watch() {
    run(15, |cluster| async move {
        cluster.manager();
        tokio::time::sleep(Duration::from_secs(1)).await;
        cluster.delay_manager(Duration::from_secs(3));
        cluster.create::<Job>(job("sum", json!({"completions": 6, "parallelism": 3}))).await;
        while condition(&status(&cluster).await, "Complete").is_none() {
            tokio::time::sleep(Duration::from_secs(1)).await;
            if let Some(pod) = active_pods(&cluster).await.first() {
                end(&cluster, pod, 0).await;
            }
            assert!(cluster.world.clock().elapsed() < Duration::from_secs(600));
        }
        assert_eq!(status(&cluster).await.succeeded, Some(6));
        assert_eq!(cluster.pods().await.len(), 6);
    });
}

#[test]
fn a_finished_job_is_deleted_after_its_ttl() {
    run(16, |cluster| async move {
        start(&cluster, json!({"ttlSecondsAfterFinished": 30})).await;
        end(&cluster, &pods(&cluster, 1).await[0], 0).await;
        finished(&cluster, "Complete").await;
        tokio::time::sleep(Duration::from_secs(27)).await;
        assert!(cluster.get::<Job>("sum").await.is_some());
        cluster
            .within(10, "the job and its pod are gone", async || {
                cluster.get::<Job>("sum").await.is_none() && cluster.pods().await.is_empty()
            })
            .await;
    });
}
