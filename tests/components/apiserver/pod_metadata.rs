//! Metadata and status of pods: generations and topology labels.

use super::*;

#[test]
fn a_pods_generation_counts_the_changes_of_its_spec() {
    run_test(|cluster| async move {
        assert_eq!(cluster.post(PODS, pod("a")).await["metadata"]["generation"], 1);
        let path = format!("{PODS}/a");
        let labelled = cluster.patch(&path, json!({"metadata": {"labels": {"x": "y"}}})).await;
        assert_eq!(labelled["metadata"]["generation"], 1);
        let changed = cluster.patch(&path, json!({"spec": {"activeDeadlineSeconds": 60}})).await;
        assert_eq!(changed["metadata"]["generation"], 2);
    });
}

#[test]
fn an_older_client_does_not_clear_observed_generation() {
    run_test(|cluster| async move {
        cluster.post(PODS, pod("a")).await;
        let status = format!("{PODS}/a/status");
        let seen = json!([{"type": "Ready", "status": "False", "observedGeneration": 1}]);
        cluster.patch(&status, json!({"status": {"observedGeneration": 1, "conditions": seen}})).await;
        let mut pod = cluster.get(&format!("{PODS}/a")).await;
        pod["status"] = json!({"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]});
        let (code, pod) = cluster.json("PUT", &status, pod).await;
        assert_eq!((code, &pod["status"]["observedGeneration"]), (200, &json!(1)));
        assert_eq!(pod["status"]["conditions"][0]["observedGeneration"], 1);
    });
}

#[test]
fn a_pod_that_is_bound_gets_the_zone_of_its_node() {
    run_test(|cluster| async move {
        let labels =
            json!({"topology.kubernetes.io/zone": "a", "topology.kubernetes.io/region": "r", "disk": "ssd"});
        cluster.post("/api/v1/nodes", json!({"metadata": {"name": "worker1", "labels": labels}})).await;
        cluster.post(PODS, pod("a")).await;
        let binding = json!({"target": {"kind": "Node", "name": "worker1"}});
        assert_eq!(cluster.json("POST", &format!("{PODS}/a/binding"), binding).await.0, 201);
        let zone =
            json!({"app": "a", "topology.kubernetes.io/zone": "a", "topology.kubernetes.io/region": "r"});
        assert_eq!(cluster.get(&format!("{PODS}/a")).await["metadata"]["labels"], zone);
        let mut placed = pod("b");
        placed["metadata"]["labels"]["app"] = json!("a");
        placed["spec"]["nodeName"] = json!("worker1");
        assert_eq!(cluster.post(PODS, placed).await["metadata"]["labels"], zone);
    });
}
