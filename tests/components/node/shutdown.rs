//! A machine that shuts down.

use std::time::Duration;

use serde_json::json;

use crate::node::test_cluster::{self, condition};

#[test]
fn ordinary_pods_end_before_critical_ones() {
    test_cluster::run(1, 1, |cluster| async move {
        let nginx = json!([{"name": "c", "image": "nginx"}]);
        cluster.container("slow", "busybox", json!({"command": ["sleep", "1d"]})).await;
        cluster
            .pod("critical", json!({"priorityClassName": "system-node-critical", "containers": nginx}))
            .await;
        cluster.until_ready("slow").await;
        cluster.until_ready("critical").await;
        let shutdown = cluster.machine("worker1").prepare_shutdown();
        tokio::time::sleep(Duration::from_secs(19)).await;
        let ready = condition(&cluster.node("worker1").await, "Ready");
        assert_eq!((&ready["status"], &ready["message"]), (&json!("False"), &json!("node is shutting down")));
        for name in ["slow", "critical"] {
            assert_eq!(cluster.get(name).await["status"]["phase"], "Running");
        }
        cluster.pod("late", json!({"nodeName": "worker1", "containers": nginx})).await;
        shutdown.await;
        for name in ["slow", "critical"] {
            let pod = cluster.get(name).await;
            assert_eq!(pod["status"]["phase"], "Failed");
            assert_eq!(pod["status"]["reason"], "Terminated");
            let message = "Pod was terminated in response to imminent node shutdown.";
            assert_eq!(condition(&pod, "DisruptionTarget")["message"], message);
        }
        assert_eq!(cluster.get("late").await["status"]["reason"], "NodeShutdown");
    });
}
