use k8s_openapi::api::core::v1::{Event, Pod, ReplicationController, ResourceQuota};
use serde_json::{Value, json};

use crate::controllers::test_cluster::{TestCluster, name, run};

fn controller(replicas: i32) -> Value {
    json!({
        "metadata": {"name": "web", "namespace": "default"},
        "spec": {"replicas": replicas, "selector": {"app": "web"}, "template": {
            "metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "c", "image": "nginx:1"}]}}},
    })
}

fn is_owned(pod: &Pod) -> bool {
    pod.metadata.owner_references.iter().flatten().any(|owner| {
        owner.kind == "ReplicationController" && owner.api_version == "v1" && owner.controller == Some(true)
    })
}

async fn wait_for_replicas(cluster: &TestCluster, replicas: i32) {
    let what = format!("the status has {replicas} available replicas");
    cluster
        .within(30, &what, async || {
            let web: ReplicationController = cluster.get("web").await.unwrap();
            let status = web.status.unwrap_or_default();
            let counts = [status.fully_labeled_replicas, status.ready_replicas, status.available_replicas];
            status.replicas == replicas
                && counts.iter().all(|count| count.unwrap_or_default() == replicas)
                && status.observed_generation == web.metadata.generation
        })
        .await;
}

#[test]
fn a_replication_controller_replaces_a_deleted_pod() {
    run(1, |cluster| async move {
        cluster.manager();
        cluster.nodes(2).await;
        cluster.create::<ReplicationController>(controller(2)).await;
        wait_for_replicas(&cluster, 2).await;
        assert!(cluster.pods().await.iter().all(is_owned));
        let deleted = name(&cluster.pods().await[0]);
        cluster.delete::<Pod>(&deleted, None).await;
        cluster
            .within(30, "two other pods are ready", async || {
                cluster.ready_pods().await == 2 && cluster.get::<Pod>(&deleted).await.is_none()
            })
            .await;
        cluster.patch::<ReplicationController>("web", json!({"spec": {"replicas": 1}})).await;
        wait_for_replicas(&cluster, 1).await;
        let created = cluster.messages("SuccessfulCreate").await;
        assert_eq!(created.len(), 3);
        assert!(created.iter().all(|message| message.starts_with("Created pod: web-")), "{created:?}");
        assert_eq!(cluster.messages("SuccessfulDelete").await.len(), 1);
        let events: Vec<Event> = cluster.list().await;
        let of_web = events.iter().find(|event| event.reason.as_deref() == Some("SuccessfulCreate")).unwrap();
        let source = of_web.source.as_ref().and_then(|source| source.component.as_deref());
        assert_eq!(source, Some("replication-controller"));
        cluster.delete::<ReplicationController>("web", Some("Background")).await;
        cluster.until_count::<Pod>(30, 0).await;
    });
}

#[test]
fn a_replication_controller_adopts_and_releases_pods() {
    run(2, |cluster| async move {
        cluster.manager();
        cluster.nodes(1).await;
        let pod = json!({
            "metadata": {"name": "bare", "namespace": "default", "labels": {"app": "web"}},
            "spec": {"containers": [{"name": "c", "image": "nginx:1"}]},
        });
        cluster.create::<Pod>(pod).await;
        cluster.create::<ReplicationController>(controller(1)).await;
        wait_for_replicas(&cluster, 1).await;
        assert!(is_owned(&cluster.get::<Pod>("bare").await.unwrap()));
        assert!(cluster.messages("SuccessfulCreate").await.is_empty());
        cluster.patch::<Pod>("bare", json!({"metadata": {"labels": {"app": "debug"}}})).await;
        cluster
            .within(30, "the pod is released and replaced", async || {
                cluster.ready_pods().await == 2 && !is_owned(&cluster.get::<Pod>("bare").await.unwrap())
            })
            .await;
        wait_for_replicas(&cluster, 1).await;
    });
}

#[test]
fn a_quota_causes_a_failure_condition_until_it_allows_the_pods() {
    run(3, |cluster| async move {
        cluster.manager();
        cluster.nodes(1).await;
        let quota =
            json!({"metadata": {"name": "q", "namespace": "default"}, "spec": {"hard": {"pods": "1"}}});
        cluster.create::<ResourceQuota>(quota).await;
        cluster.create::<ReplicationController>(controller(2)).await;
        let failure = || async {
            let web: ReplicationController = cluster.get("web").await.unwrap();
            let conditions = web.status.and_then(|status| status.conditions).unwrap_or_default();
            conditions.into_iter().find(|condition| condition.type_ == "ReplicaFailure")
        };
        cluster.within(30, "there is a failure", async || failure().await.is_some()).await;
        let condition = failure().await.unwrap();
        assert_eq!((condition.status.as_str(), condition.reason.as_deref()), ("True", Some("FailedCreate")));
        assert!(condition.message.unwrap().contains("exceeded quota: q, requested: pods=1"));
        cluster.patch::<ReplicationController>("web", json!({"spec": {"replicas": 1}})).await;
        cluster.within(30, "the failure is gone", async || failure().await.is_none()).await;
        wait_for_replicas(&cluster, 1).await;
    });
}
