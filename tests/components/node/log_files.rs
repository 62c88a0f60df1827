//! The logs of containers as files of their node.

use serde_json::json;

use crate::node::test_cluster;

#[test]
fn logs_are_files_until_their_pod_is_removed() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.start("early", "nginx", json!({})).await;
        let uid = cluster.get("early").await["metadata"]["uid"].as_str().unwrap().to_owned();
        let line =
            cluster.on_node(&format!("cut -d ' ' -f 2- /var/log/pods/default_early_{uid}/c/0.log")).await;
        assert!(line.starts_with("stdout F /docker-entrypoint.sh: "), "{line}");

        let container = json!({
            "name": "c", "image": "busybox", "command": ["sh", "-c", "echo one; sleep 60; echo two; sleep 1d"],
            "volumeMounts": [{"name": "logs", "mountPath": "/var/log"}],
        });
        let volumes = json!([{"name": "logs", "hostPath": {"path": "/var/log"}}]);
        cluster.pod("agent", json!({"containers": [container], "volumes": volumes})).await;
        cluster.until("it has two lines", async |cluster| cluster.log("agent") == "one\ntwo\n").await;
        let script = "cat /var/log/containers/agent_default_c-*.log | cut -d ' ' -f 4";
        assert_eq!(cluster.exec("agent", &["sh", "-c", script]).await, "one\ntwo\n");

        cluster.delete("early", None).await;
        cluster
            .until("one pod is left", async |cluster| {
                cluster.on_node("ls /var/log/pods").await.lines().count() == 1
            })
            .await;
    });
}
