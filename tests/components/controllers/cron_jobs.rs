//! Tests of CronJobs. The simulation starts at 2026-01-01T00:00:00Z.

use std::time::Duration;

use k8s_openapi::api::batch::v1::{CronJob, CronJobStatus, Job};
use serde_json::{Value, json};

use crate::controllers::jobs::{end, job};
use crate::controllers::test_cluster::{TestCluster, name, run};

/// Minutes from 1970 until the start of the simulation. The names of jobs contain such numbers.
const START: i64 = 29_453_760;

async fn create(cluster: &TestCluster, spec: Value) {
    let template = json!({"spec": job("", json!({}))["spec"]});
    let mut cron_job =
        json!({"metadata": {"name": "tick", "namespace": "default"}, "spec": {"jobTemplate": template}});
    cron_job["spec"].as_object_mut().unwrap().extend(spec.as_object().unwrap().clone());
    cluster.create::<CronJob>(cron_job).await;
}

async fn status(cluster: &TestCluster) -> CronJobStatus {
    cluster.get::<CronJob>("tick").await.unwrap().status.unwrap_or_default()
}

/// Sleeps until this time since the start of the simulation.
async fn sleep_until(cluster: &TestCluster, minutes: u64, seconds: u64) {
    let at = Duration::from_secs(minutes * 60 + seconds);
    tokio::time::sleep(at - cluster.world.clock().elapsed()).await;
}

/// Returns the minutes of the jobs' names, since the start of the simulation.
async fn jobs(cluster: &TestCluster) -> Vec<i64> {
    let minutes = |job: &Job| name(job).strip_prefix("tick-").unwrap().parse::<i64>().unwrap() - START;
    cluster.list::<Job>().await.iter().map(minutes).collect()
}

/// Ends all pods that have not ended yet.
async fn end_pods(cluster: &TestCluster, exit_code: i32) {
    for pod in cluster.pods().await {
        if pod.status.as_ref().is_some_and(|status| status.phase.as_deref() == Some("Pending")) {
            end(cluster, &pod, exit_code).await;
        }
    }
}

#[test]
fn a_cron_job_creates_a_job_at_each_scheduled_time() {
    run(1, |cluster| async move {
        cluster.manager();
        create(&cluster, json!({"schedule": "*/2 * * * *"})).await;
        sleep_until(&cluster, 1, 59).await;
        assert_eq!(jobs(&cluster).await, [0; 0]);
        sleep_until(&cluster, 2, 2).await;
        assert_eq!(jobs(&cluster).await, [2]);
        let job = &cluster.list::<Job>().await[0];
        let annotations = job.metadata.annotations.as_ref().unwrap();
        assert_eq!(annotations["batch.kubernetes.io/cronjob-scheduled-timestamp"], "2026-01-01T00:02:00Z");
        assert_eq!(job.metadata.owner_references.as_ref().unwrap()[0].name, "tick");
        sleep_until(&cluster, 6, 2).await;
        assert_eq!(jobs(&cluster).await, [2, 4, 6], "the default policy allows concurrent jobs");
        assert_eq!(status(&cluster).await.active.unwrap().len(), 3);
        end_pods(&cluster, 0).await;
        sleep_until(&cluster, 6, 20).await;
        let status = status(&cluster).await;
        assert_eq!(
            (status.active, status.last_schedule_time.unwrap().0.to_string()),
            (None, "2026-01-01T00:06:00Z".to_owned())
        );
        assert!(status.last_successful_time.is_some());
        let created = cluster.messages("SuccessfulCreate").await;
        assert!(created.contains(&format!("Created job tick-{}", START + 2)), "{created:?}");
        let completed = format!("Saw completed job: tick-{}, condition: Complete", START + 4);
        assert!(cluster.messages("SawCompletedJob").await.contains(&completed));
        for reason in ["UnexpectedJob", "MissingJob", "FailedCreate"] {
            assert_eq!(cluster.messages(reason).await, [""; 0]);
        }
    });
}

#[test]
fn a_schedule_has_a_time_zone() {
    run(2, |cluster| async move {
        cluster.manager();
        create(&cluster, json!({"schedule": "5 9 * * *", "timeZone": "Asia/Seoul"})).await;
        sleep_until(&cluster, 4, 59).await;
        assert_eq!(jobs(&cluster).await, [0; 0]);
        sleep_until(&cluster, 5, 2).await;
        assert_eq!(jobs(&cluster).await, [5]);
        let annotations = cluster.list::<Job>().await[0].metadata.annotations.clone().unwrap();
        assert_eq!(
            annotations["batch.kubernetes.io/cronjob-scheduled-timestamp"],
            "2026-01-01T09:05:00+09:00"
        );
    });
}

#[test]
fn a_forbidden_concurrent_job_starts_after_the_active_one() {
    run(3, |cluster| async move {
        cluster.manager();
        create(&cluster, json!({"schedule": "* * * * *", "concurrencyPolicy": "Forbid"})).await;
        sleep_until(&cluster, 3, 30).await;
        assert_eq!(jobs(&cluster).await, [1]);
        assert_eq!(
            cluster.messages("JobAlreadyActive").await,
            ["Not starting job because prior execution is running and concurrency policy is Forbid"]
        );
        end_pods(&cluster, 0).await;
        sleep_until(&cluster, 3, 45).await;
        assert_eq!(jobs(&cluster).await, [1, 3], "the last missed time is due");
    });
}

#[test]
fn a_new_job_can_replace_the_active_one() {
    run(4, |cluster| async move {
        cluster.manager();
        create(&cluster, json!({"schedule": "* * * * *", "concurrencyPolicy": "Replace"})).await;
        for minute in 1..=3 {
            sleep_until(&cluster, minute, 10).await;
            assert_eq!(jobs(&cluster).await, [minute as i64]);
            assert_eq!(status(&cluster).await.active.unwrap().len(), 1);
        }
        assert_eq!(cluster.pods().await.len(), 1);
        assert_eq!(cluster.messages("FailedDelete").await, [""; 0]);
    });
}

#[test]
fn only_the_newest_finished_jobs_are_kept() {
    run(5, |cluster| async move {
        cluster.manager();
        let limits =
            json!({"schedule": "* * * * *", "successfulJobsHistoryLimit": 2, "failedJobsHistoryLimit": 1});
        create(&cluster, limits).await;
        cluster
            .patch::<CronJob>("tick", json!({"spec": {"jobTemplate": {"spec": {"backoffLimit": 0}}}}))
            .await;
        for minute in 1..=6 {
            sleep_until(&cluster, minute, 10).await;
            end_pods(&cluster, i32::from(minute % 2 == 0)).await;
        }
        sleep_until(&cluster, 6, 30).await;
        assert_eq!(jobs(&cluster).await, [3, 5, 6]);
        assert_eq!(cluster.messages("FailedDelete").await, [""; 0]);
    });
}

#[test]
fn a_resumed_cron_job_catches_up_within_its_starting_deadline() {
    run(6, |cluster| async move {
        cluster.manager();
        let schedule = json!({"schedule": "*/4 * * * *", "suspend": true, "startingDeadlineSeconds": 60});
        create(&cluster, schedule).await;
        sleep_until(&cluster, 5, 30).await;
        cluster.patch::<CronJob>("tick", json!({"spec": {"suspend": false}})).await;
        sleep_until(&cluster, 5, 40).await;
        assert_eq!(jobs(&cluster).await, [0; 0], "the deadline has passed");
        cluster.patch::<CronJob>("tick", json!({"spec": {"startingDeadlineSeconds": null}})).await;
        sleep_until(&cluster, 5, 50).await;
        assert_eq!(jobs(&cluster).await, [4]);
        sleep_until(&cluster, 8, 2).await;
        assert_eq!(jobs(&cluster).await, [4, 8]);
    });
}

#[test]
fn a_job_with_the_name_of_a_missing_one_does_not_keep_that_one_active() {
    run(1, |cluster| async move {
        cluster.manager();
        create(&cluster, json!({"schedule": "* * * * *", "concurrencyPolicy": "Forbid"})).await;
        sleep_until(&cluster, 1, 2).await;
        end_pods(&cluster, 0).await;
        sleep_until(&cluster, 1, 20).await;
        let earlier =
            json!({"name": format!("tick-{}", START + 1), "namespace": "default", "uid": "deleted"});
        cluster.patch_status::<CronJob>("tick", json!({"active": [earlier]})).await;
        sleep_until(&cluster, 2, 2).await;
        assert_eq!(jobs(&cluster).await, [1, 2]);
        assert_eq!(cluster.messages("MissingJob").await.len(), 1);
    });
}
