use std::time::Duration;

use k8s_openapi::api::core::v1::Pod;
use serde_json::json;

use crate::controllers::test_cluster::{TestCluster, name, run};

async fn wait_for_ready_pods(cluster: &TestCluster, pods: usize) {
    let what = format!("{pods} pods are ready and no others are left");
    cluster
        .within(30, &what, async || {
            cluster.ready_pods().await == pods
                && cluster.pods().await.iter().filter(|pod| owner(pod).is_some()).count() == pods
        })
        .await;
}

fn owner(pod: &Pod) -> Option<String> {
    pod.metadata.owner_references.as_ref()?.first().map(|owner| owner.name.clone())
}

#[test]
fn a_deleted_pod_is_replaced() {
    run(1, |cluster| async move {
        cluster.start_web(2, 3).await;
        let victim = name(&cluster.pods().await[0]);
        cluster.delete::<Pod>(&victim, None).await;
        cluster.until_gone::<Pod>(30, &victim).await;
        wait_for_ready_pods(&cluster, 3).await;
        assert_eq!(cluster.messages("SuccessfulCreate").await.len(), 4);
    });
}

#[test]
fn a_pod_that_no_longer_matches_is_released_and_replaced() {
    run(2, |cluster| async move {
        cluster.start_web(2, 2).await;
        let freed = name(&cluster.pods().await[0]);
        cluster.patch::<Pod>(&freed, json!({"metadata": {"labels": {"app": "debug"}}})).await;
        cluster.until_ready_pods(30, 3).await;
        assert_eq!(owner(&cluster.get::<Pod>(&freed).await.unwrap()), None);
        cluster.patch::<Pod>(&freed, json!({"metadata": {"labels": {"app": "web"}}})).await;
        cluster.until_count::<Pod>(30, 2).await;
        assert!(cluster.pods().await.iter().all(|pod| owner(pod).is_some()));
    });
}

#[test]
fn an_orphan_that_matches_is_adopted() {
    run(3, |cluster| async move {
        cluster.manager();
        cluster.nodes(1).await;
        let set = json!({
            "metadata": {"name": "web", "namespace": "default"},
            "spec": {"replicas": 2, "selector": {"matchLabels": {"app": "web"}}, "template": {
                "metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "c", "image": "nginx:1"}]}}},
        });
        let pod = json!({
            "metadata": {"name": "bare", "namespace": "default", "labels": {"app": "web"}},
            "spec": {"containers": [{"name": "c", "image": "nginx:1"}]},
        });
        cluster.create::<Pod>(pod).await;
        cluster.create::<k8s_openapi::api::apps::v1::ReplicaSet>(set).await;
        wait_for_ready_pods(&cluster, 2).await;
        assert_eq!(owner(&cluster.get::<Pod>("bare").await.unwrap()).as_deref(), Some("web"));
        assert_eq!(cluster.messages("SuccessfulCreate").await.len(), 1);
    });
}

#[test]
fn a_delayed_watch_causes_no_duplicate_pods() {
    run(4, |cluster| async move {
        cluster.manager();
        cluster.nodes(2).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        let slow = cluster.delay_manager(Duration::from_secs(5));
        cluster.deployment("web", 5).await;
        tokio::time::sleep(Duration::from_secs(120)).await;
        cluster.world.network().remove(slow);
        wait_for_ready_pods(&cluster, 5).await;
        assert_eq!(cluster.messages("SuccessfulCreate").await.len(), 5);
        assert_eq!(cluster.messages("SuccessfulDelete").await.len(), 0);
    });
}
