//! Pods that are bound to a node without the scheduler.

use std::time::Duration;

use serde_json::{Value, json};

use crate::node::test_cluster;

fn bound(cpu: &str, selector: Value) -> Value {
    let container = json!({"name": "c", "image": "nginx", "resources": {"requests": {"cpu": cpu}}});
    json!({"nodeName": "worker1", "nodeSelector": selector, "containers": [container]})
}

#[test]
fn a_pod_that_does_not_fit_its_node_fails() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.pod("first", bound("3", json!({}))).await;
        cluster.until_ready("first").await;
        cluster.pod("second", bound("2", json!({}))).await;
        let pod = cluster.until_phase("second", "Failed").await;
        let message = "Node didn't have enough resource: cpu, requested: 2000, used: 3000, capacity: 4000";
        assert_eq!(pod["status"]["reason"], "OutOfcpu");
        assert_eq!(pod["status"]["message"], format!("Pod was rejected: {message}"));
        assert!(cluster.events("second").await.contains(&format!("OutOfcpu: {message}")));

        cluster.delete("first", None).await;
        cluster.until_gone("first").await;
        cluster.pod("third", bound("2", json!({}))).await;
        cluster.until_ready("third").await;
        cluster.delete("second", None).await;
        cluster.until_gone("second").await;
        assert_eq!(cluster.records("StartContainer").len(), 2);
    });
}

#[test]
fn the_live_labels_of_the_node_decide_about_its_affinity() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.pod("early", bound("1", json!({"disk": "ssd"}))).await;
        let pod = cluster.until_phase("early", "Failed").await;
        assert_eq!(pod["status"]["reason"], "NodeAffinity");
        cluster.patch_node("worker1", json!({"metadata": {"labels": {"disk": "ssd"}}})).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        cluster.pod("late", bound("1", json!({"disk": "ssd"}))).await;
        cluster.until_ready("late").await;
    });
}

#[test]
fn a_pod_must_tolerate_the_no_execute_taints_of_its_node() {
    test_cluster::run(1, 1, |cluster| async move {
        let taints = json!([{"key": "a", "effect": "NoExecute"}, {"key": "b", "effect": "NoSchedule"}]);
        cluster.patch_node("worker1", json!({"spec": {"taints": taints}})).await;
        let mut spec = bound("1", json!({}));
        cluster.pod("plain", spec.clone()).await;
        assert_eq!(cluster.until_phase("plain", "Failed").await["status"]["reason"], "TaintToleration");
        spec["tolerations"] = json!([{"key": "a", "operator": "Exists"}]);
        cluster.pod("tolerant", spec).await;
        cluster.until_ready("tolerant").await;
    });
}
