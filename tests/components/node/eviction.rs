//! Eviction from a node that runs out of memory or disk space, and of pods that exceed their storage.

use std::time::Duration;

use serde_json::{Value, json};

use crate::node::test_cluster::{self, condition};

#[test]
fn a_greedy_pod_is_evicted() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.start("calm", "nginx", json!({})).await;
        let arguments = json!(["--vm", "1", "--vm-bytes", "7800M"]);
        cluster
            .container("greedy", "polinux/stress", json!({"command": ["stress"], "args": arguments}))
            .await;
        let pod = cluster.until_phase("greedy", "Failed").await;
        let message = "The node was low on resource: memory. Threshold quantity: 100Mi, available: 36Mi. Container c was \
                       using 7800Mi, request is 0, has larger consumption of memory. ";
        assert_eq!(pod["status"]["reason"], "Evicted");
        assert_eq!(pod["status"]["message"], message);
        assert_eq!(condition(&pod, "DisruptionTarget")["reason"], "TerminationByKubelet");
        assert!(cluster.events("greedy").await.contains(&format!("Evicted: {message}")));
        tokio::time::sleep(Duration::from_secs(20)).await;
        let pressure = async || condition(&cluster.node("worker1").await, "MemoryPressure");
        assert_eq!(pressure().await["reason"], "KubeletHasInsufficientMemory");
        assert_eq!(cluster.get("calm").await["status"]["phase"], "Running");
        tokio::time::sleep(Duration::from_secs(320)).await;
        assert_eq!(pressure().await["status"], "False", "the pressure has ended five minutes ago");
        cluster.expect_event("worker1", "NodeHasInsufficientMemory").await;
    });
}

/// Returns a container that writes this number of KiB to a file.
fn writer(name: &str, path: &str, kibibytes: usize, resources: Value) -> Value {
    let script = format!("dd if=/dev/zero of={path} bs=1k count={kibibytes} status=none; echo $?; sleep 1d");
    let mounts = json!([{"name": "v", "mountPath": "/v"}]);
    json!({"name": name, "image": "busybox", "command": ["sh", "-c", script], "resources": resources, "volumeMounts": mounts})
}

fn with_empty_dir(containers: Value, empty_dir: Value) -> Value {
    json!({"containers": containers, "volumes": [{"name": "v", "emptyDir": empty_dir}]})
}

#[test]
fn a_pod_that_exceeds_a_storage_limit_is_evicted() {
    test_cluster::run(1, 1, |cluster| async move {
        let limit = |amount: &str| json!({"limits": {"ephemeral-storage": amount}});
        let cases = [
            (
                json!([writer("c", "/v/f", 200, json!({}))]),
                json!({"sizeLimit": "100Ki"}),
                "Usage of EmptyDir volume \"v\" exceeds the limit \"100Ki\". ",
            ),
            (
                json!([writer("c", "/v/f", 200, limit("100Ki"))]),
                json!({}),
                "Pod ephemeral local storage usage exceeds the total limit of containers 100Ki. ",
            ),
            (
                json!([writer("c", "/tmp/f", 200, limit("100Ki")), writer("d", "/tmp/f", 1, limit("1Mi"))]),
                json!({}),
                "Container c exceeded its local ephemeral storage limit \"100Ki\". ",
            ),
        ];
        let modest = json!([writer("c", "/v/f", 50, limit("100Ki"))]);
        cluster.pod("modest", with_empty_dir(modest, json!({"sizeLimit": "100Ki"}))).await;
        for (number, (containers, empty_dir, message)) in cases.into_iter().enumerate() {
            let name = format!("pod{number}");
            cluster.pod(&name, with_empty_dir(containers, empty_dir)).await;
            let pod = cluster.until_phase(&name, "Failed").await;
            assert_eq!(pod["status"]["reason"], "Evicted");
            assert_eq!(pod["status"]["message"], message);
            assert_eq!(condition(&pod, "DisruptionTarget"), Value::Null);
        }
        tokio::time::sleep(Duration::from_secs(60)).await;
        assert_eq!(cluster.get("modest").await["status"]["phase"], "Running");
        cluster.exec("modest", &["cp", "/v/f", "/tmp/copy"]).await;
        cluster.until_phase("modest", "Failed").await;
        assert_eq!(condition(&cluster.node("worker1").await, "DiskPressure")["status"], "False");
    });
}

#[test]
fn writes_beyond_the_size_of_a_volume_in_memory_fail() {
    test_cluster::run(1, 1, |cluster| async move {
        let empty_dir = json!({"medium": "Memory", "sizeLimit": "100Ki"});
        cluster.pod("web", with_empty_dir(json!([writer("c", "/v/f", 200, json!({}))]), empty_dir)).await;
        tokio::time::sleep(Duration::from_secs(60)).await;
        assert_eq!(cluster.log("web"), "dd: error writing '/v/f': No space left on device\n1\n");
        assert_eq!(cluster.get("web").await["status"]["phase"], "Running");
    });
}

#[test]
fn a_full_disk_evicts_pods_in_order_and_rejects_new_ones() {
    test_cluster::run(1, 1, |cluster| async move {
        let pod = |kibibytes, resources| {
            with_empty_dir(json!([writer("c", "/v/f", kibibytes, resources)]), json!({}))
        };
        cluster.pod("within", pod(300, json!({"requests": {"ephemeral-storage": "1Mi"}}))).await;
        cluster.pod("small", pod(100, json!({}))).await;
        cluster.pod("large", pod(200, json!({}))).await;
        let mut critical = pod(400, json!({}));
        critical["priorityClassName"] = json!("system-node-critical");
        cluster.pod("critical", critical).await;
        tokio::time::sleep(Duration::from_secs(60)).await;
        cluster.machine("worker1").set_disk_full(true);
        let large = cluster.until_phase("large", "Failed").await;
        let message = large["status"]["message"].as_str().unwrap();
        let start =
            "The node was low on resource: ephemeral-storage. Threshold quantity: 10Gi, available: 5Gi. ";
        assert!(message.starts_with(start), "{message}");
        assert_eq!(condition(&large, "DisruptionTarget")["reason"], "TerminationByKubelet");
        for (next, later) in [("small", "within"), ("within", "critical")] {
            assert_eq!(cluster.get(next).await["status"]["phase"], "Running");
            cluster.until_phase(next, "Failed").await;
            assert_eq!(cluster.get(later).await["status"]["phase"], "Running");
        }
        let pressure = async || condition(&cluster.node("worker1").await, "DiskPressure");
        assert_eq!(pressure().await["reason"], "KubeletHasDiskPressure");
        cluster.pod("new", json!({"nodeName": "worker1"})).await;
        let new = cluster.until_phase("new", "Failed").await;
        assert_eq!(new["status"]["message"], "Pod was rejected: The node had condition: [DiskPressure]. ");
        tokio::time::sleep(Duration::from_secs(60)).await;
        cluster.machine("worker1").set_disk_full(false);
        tokio::time::sleep(Duration::from_secs(280)).await;
        assert_eq!(pressure().await["status"], "True");
        tokio::time::sleep(Duration::from_secs(30)).await;
        assert_eq!(pressure().await["status"], "False");
        assert_eq!(cluster.get("critical").await["status"]["phase"], "Running");
        let events = cluster.events("worker1").await;
        for expected in
            ["NodeHasDiskPressure", "EvictionThresholdMet: Attempting to reclaim ephemeral-storage"]
        {
            assert!(events.iter().any(|event| event.starts_with(expected)), "{events:#?}");
        }
    });
}
