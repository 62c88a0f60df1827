use std::time::Duration;

use k8s_openapi::api::core::v1::{ConfigMap, Pod};
use k8s_openapi::api::policy::v1::{PodDisruptionBudget, PodDisruptionBudgetStatus};
use serde_json::{Value, json};

use crate::controllers::test_cluster::{TestCluster, name, run};

async fn create_budget(cluster: &TestCluster, spec: Value) {
    let mut spec = spec;
    spec["selector"] = json!({"matchLabels": {"app": "web"}});
    let budget = json!({"metadata": {"name": "web", "namespace": "default"}, "spec": spec});
    cluster.create::<PodDisruptionBudget>(budget).await;
}

async fn status(cluster: &TestCluster) -> PodDisruptionBudgetStatus {
    cluster.get::<PodDisruptionBudget>("web").await.unwrap().status.unwrap_or_default()
}

/// Waits until the status has these numbers: healthy, desired, expected and allowed.
async fn wait_for_counts(cluster: &TestCluster, expected: [i32; 4]) {
    let what = format!("healthy, desired, expected and allowed are {expected:?}");
    cluster
        .within(30, &what, async || {
            let budget: PodDisruptionBudget = cluster.get("web").await.unwrap();
            let status = budget.status.unwrap_or_default();
            let counts = [
                status.current_healthy,
                status.desired_healthy,
                status.expected_pods,
                status.disruptions_allowed,
            ];
            counts == expected.map(Some) && status.observed_generation == budget.metadata.generation
        })
        .await;
}

async fn reason(cluster: &TestCluster) -> (String, String) {
    let condition = status(cluster).await.conditions.unwrap().remove(0);
    assert_eq!(condition.type_, "DisruptionAllowed");
    (condition.status, condition.reason)
}

#[test]
fn a_budget_counts_the_healthy_pods() {
    run(1, |cluster| async move {
        cluster.manager();
        cluster.nodes(2).await;
        create_budget(&cluster, json!({"minAvailable": 2})).await;
        cluster
            .within(5, "the budget has no pods", async || {
                cluster.messages("NoPods").await.contains(&"No matching pods found".to_owned())
            })
            .await;
        wait_for_counts(&cluster, [0, 2, 0, 0]).await;
        cluster.deployment("web", 3).await;
        wait_for_counts(&cluster, [3, 2, 3, 1]).await;
        assert_eq!(reason(&cluster).await, ("True".into(), "SufficientPods".into()));
        let pod = name(&cluster.pods().await[0]);
        cluster
            .patch_status::<Pod>(&pod, json!({"conditions": [{"type": "Ready", "status": "False"}]}))
            .await;
        wait_for_counts(&cluster, [2, 2, 3, 0]).await;
        assert_eq!(reason(&cluster).await, ("False".into(), "InsufficientPods".into()));
    });
}

#[test]
fn a_percentage_is_relative_to_the_replicas_of_the_deployment() {
    run(2, |cluster| async move {
        cluster.manager();
        cluster.nodes(2).await;
        cluster.deployment("web", 4).await;
        create_budget(&cluster, json!({"maxUnavailable": "50%"})).await;
        wait_for_counts(&cluster, [4, 2, 4, 2]).await;
        cluster.patch::<PodDisruptionBudget>("web", json!({"spec": {"maxUnavailable": 1}})).await;
        wait_for_counts(&cluster, [4, 3, 4, 1]).await;
        // The number of replicas that this owner wants is unknown.
        let owner: ConfigMap =
            cluster.create(json!({"metadata": {"name": "o", "namespace": "default"}})).await;
        let reference = json!({"apiVersion": "v1", "kind": "ConfigMap", "name": "o", "uid": owner.metadata.uid, "controller": true});
        let pod = json!({
            "metadata": {"name": "other", "namespace": "default", "labels": {"app": "web"}, "ownerReferences": [reference]},
            "spec": {"containers": [{"name": "c", "image": "nginx:1"}]},
        });
        cluster.create::<Pod>(pod).await;
        cluster
            .within(30, "the number of pods is unknown", async || reason(&cluster).await.1 == "SyncFailed")
            .await;
        let failed = status(&cluster).await;
        assert_eq!(failed.disruptions_allowed, Some(0));
        let message = "configmaps does not implement the scale subresource";
        assert_eq!(failed.conditions.unwrap()[0].message, message);
        let events = cluster.messages("CalculateExpectedPodCountFailed").await;
        assert_eq!(events[0], format!("Failed to calculate the number of expected pods: {message}"));
    });
}

#[test]
fn an_eviction_counts_at_once() {
    run(3, |cluster| async move {
        cluster.manager();
        cluster.nodes(2).await;
        cluster.deployment("web", 2).await;
        create_budget(&cluster, json!({"minAvailable": 1})).await;
        wait_for_counts(&cluster, [2, 1, 2, 1]).await;
        let evict = async |pod: &str| {
            let eviction = json!({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}});
            let path = format!("/api/v1/namespaces/default/pods/{pod}/eviction");
            cluster.client.raw(http::Method::POST, &path, Some(eviction)).await.unwrap().0
        };
        let pods: Vec<String> = cluster.pods().await.iter().map(name).collect();
        assert_eq!(evict(&pods[0]).await, 201);
        assert_eq!(evict(&pods[1]).await, 429);
        cluster
            .within(30, "the evicted pod is replaced", async || {
                cluster.get::<Pod>(&pods[0]).await.is_none() && cluster.ready_pods().await == 2
            })
            .await;
        wait_for_counts(&cluster, [2, 1, 2, 1]).await;
        assert_eq!(evict(&pods[1]).await, 201);
    });
}

#[test]
fn a_stale_disruption_target_is_reset_after_two_minutes() {
    run(4, |cluster| async move {
        cluster.start_web(1, 1).await;
        let pod = name(&cluster.pods().await[0]);
        let now = labkit_api::Time(cluster.world.clock().now());
        let condition = json!({"type": "DisruptionTarget", "status": "True", "reason": "PreemptionByScheduler",
            "lastTransitionTime": now});
        cluster.patch_status::<Pod>(&pod, json!({"conditions": [condition]})).await;
        let target = || async {
            let status = cluster.get::<Pod>(&pod).await.unwrap().status.unwrap();
            let mut conditions = status.conditions.unwrap();
            conditions.retain(|condition| condition.type_ == "DisruptionTarget");
            conditions.remove(0).status
        };
        tokio::time::sleep(Duration::from_secs(115)).await;
        assert_eq!(target().await, "True");
        cluster.within(10, "the condition is reset", async || target().await == "False").await;
    });
}
