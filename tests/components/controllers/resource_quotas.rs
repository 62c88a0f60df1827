use std::collections::BTreeMap;
use std::time::Duration;

use k8s_openapi::api::core::v1::{ConfigMap, PersistentVolumeClaim, Pod, ResourceQuota, Service};
use serde_json::{Value, json};

use crate::controllers::test_cluster::{TestCluster, run};

async fn create_quota(cluster: &TestCluster, name: &str, spec: Value) {
    let quota = json!({"metadata": {"name": name, "namespace": "default"}, "spec": spec});
    cluster.create::<ResourceQuota>(quota).await;
}

async fn used(cluster: &TestCluster, name: &str) -> BTreeMap<String, String> {
    let status = cluster.get::<ResourceQuota>(name).await.unwrap().status.unwrap_or_default();
    status.used.unwrap_or_default().into_iter().map(|(name, amount)| (name, amount.0)).collect()
}

async fn wait_for_usage(cluster: &TestCluster, name: &str, expected: &[(&str, &str)]) {
    let expected: BTreeMap<String, String> =
        expected.iter().map(|(name, amount)| ((*name).to_owned(), (*amount).to_owned())).collect();
    let deadline = cluster.world.clock().elapsed() + Duration::from_secs(10);
    while used(cluster, name).await != expected {
        let now = cluster.world.clock().elapsed();
        assert!(now < deadline, "{name} has {:?}, not {expected:?}", used(cluster, name).await);
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

fn pod(name: &str, more: Value) -> Value {
    let resources = json!({"requests": {"cpu": "100m"}, "limits": {"memory": "64Mi"}});
    let mut pod = json!({
        "metadata": {"name": name, "namespace": "default"},
        "spec": {"containers": [{"name": "c", "image": "nginx:1", "resources": resources}]},
    });
    labkit_api::patch::merge_patch(&mut pod, &more);
    pod
}

#[test]
fn the_status_has_the_usage_of_all_limited_resources() {
    run(1, |cluster| async move {
        cluster.manager();
        let hard = json!({"pods": "5", "requests.cpu": "1", "limits.memory": "1Gi", "count/configmaps": "9",
            "services.nodeports": "2", "requests.storage": "10Gi", "count/deployments.apps": "3"});
        create_quota(&cluster, "all", json!({"hard": hard})).await;
        let status = |configmaps, deployments, cpu, memory, pods, storage, nodeports| {
            [
                ("count/configmaps", configmaps),
                ("count/deployments.apps", deployments),
                ("requests.cpu", cpu),
                ("limits.memory", memory),
                ("pods", pods),
                ("requests.storage", storage),
                ("services.nodeports", nodeports),
            ]
        };
        // Each namespace has the root certificate in a ConfigMap.
        wait_for_usage(&cluster, "all", &status("1", "0", "0", "0", "0", "0", "0")).await;
        let quota: ResourceQuota = cluster.get("all").await.unwrap();
        assert_eq!(quota.status.unwrap().hard, quota.spec.unwrap().hard);
        cluster.create::<Pod>(pod("a", json!({}))).await;
        cluster.create::<Pod>(pod("b", json!({}))).await;
        cluster.create::<ConfigMap>(json!({"metadata": {"name": "m", "namespace": "default"}})).await;
        let service = json!({"metadata": {"name": "s", "namespace": "default"},
            "spec": {"type": "NodePort", "ports": [{"port": 80}]}});
        cluster.create::<Service>(service).await;
        let claim = json!({"metadata": {"name": "c", "namespace": "default"},
            "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "2Gi"}}}});
        cluster.create::<PersistentVolumeClaim>(claim).await;
        wait_for_usage(&cluster, "all", &status("2", "0", "200m", "128Mi", "2", "2Gi", "1")).await;
        // A pod that has terminated uses nothing.
        cluster.patch_status::<Pod>("a", json!({"phase": "Succeeded"})).await;
        wait_for_usage(&cluster, "all", &status("2", "0", "100m", "64Mi", "1", "2Gi", "1")).await;
        cluster.delete::<Pod>("b", None).await;
        cluster.delete::<ConfigMap>("m", None).await;
        wait_for_usage(&cluster, "all", &status("1", "0", "0", "0", "0", "2Gi", "1")).await;
        cluster.patch::<ResourceQuota>("all", json!({"spec": {"hard": {"pods": "1"}}})).await;
        cluster
            .within(5, "the status has the new limit", async || {
                let status = cluster.get::<ResourceQuota>("all").await.unwrap().status.unwrap();
                status.hard.unwrap()["pods"].0 == "1"
            })
            .await;
    });
}

#[test]
fn a_quota_counts_the_pods_in_its_scopes() {
    run(2, |cluster| async move {
        cluster.manager();
        for scope in ["BestEffort", "NotBestEffort", "Terminating", "NotTerminating"] {
            let spec = json!({"hard": {"pods": "5"}, "scopes": [scope]});
            create_quota(&cluster, &scope.to_lowercase(), spec).await;
        }
        cluster.create::<Pod>(pod("burstable", json!({"spec": {"activeDeadlineSeconds": 60}}))).await;
        cluster.create::<Pod>(pod("other", json!({}))).await;
        let best_effort = json!({"spec": {"containers": [{"name": "c", "image": "nginx:1"}]}});
        cluster.create::<Pod>(pod("best-effort", best_effort)).await;
        wait_for_usage(&cluster, "besteffort", &[("pods", "1")]).await;
        wait_for_usage(&cluster, "notbesteffort", &[("pods", "2")]).await;
        wait_for_usage(&cluster, "terminating", &[("pods", "1")]).await;
        wait_for_usage(&cluster, "notterminating", &[("pods", "2")]).await;
    });
}

#[test]
fn a_custom_kind_counts_as_soon_as_it_is_served() {
    run(3, |cluster| async move {
        cluster.manager();
        create_quota(&cluster, "q", json!({"hard": {"pods": "5", "count/ships.example.com": "2"}})).await;
        wait_for_usage(&cluster, "q", &[("pods", "0")]).await;
        let schema = json!({"openAPIV3Schema": {"type": "object"}});
        let definition = json!({
            "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
            "metadata": {"name": "ships.example.com"},
            "spec": {"group": "example.com", "scope": "Namespaced", "names": {"plural": "ships", "kind": "Ship"},
                "versions": [{"name": "v1", "served": true, "storage": true, "schema": schema}]},
        });
        let definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
        let post =
            |path: &'static str, object: Value| cluster.client.raw(http::Method::POST, path, Some(object));
        assert_eq!(post(definitions, definition).await.unwrap().0, 201);
        tokio::time::sleep(Duration::from_secs(60)).await;
        let ship = json!({"apiVersion": "example.com/v1", "kind": "Ship", "metadata": {"name": "a"}});
        let ships = "/apis/example.com/v1/namespaces/default/ships";
        assert_eq!(post(ships, ship).await.unwrap().0, 201);
        wait_for_usage(&cluster, "q", &[("count/ships.example.com", "1"), ("pods", "0")]).await;
    });
}
