//! Changes of a running pod's resources.

use k8s_openapi::api::core::v1::Pod;
use labkit_client::{Encode, Informer, ListParams};
use serde_json::{Value, json};

use crate::node::test_cluster::{self, TestCluster, condition};

fn resources(cpu: &str, memory: &str) -> Value {
    json!({"requests": {"cpu": cpu, "memory": memory}, "limits": {"cpu": cpu, "memory": memory}})
}

async fn resize(cluster: &TestCluster, pod: &str, resources: Value) {
    let patch = json!({"spec": {"containers": [{"name": "c", "resources": resources}]}});
    cluster.client.api::<Pod>().patch("default", pod, Some("resize"), patch).await.unwrap();
}

/// Waits until the container runs with this CPU limit.
async fn until_cpu(cluster: &TestCluster, pod: &str, cpu: &str) -> Value {
    let limit = |pod: &Value| pod["status"]["containerStatuses"][0]["resources"]["limits"]["cpu"].clone();
    cluster
        .until(&format!("{pod} has {cpu} CPUs"), async |cluster| limit(&cluster.get(pod).await) == cpu)
        .await;
    cluster.get(pod).await
}

#[test]
fn a_container_gets_more_cpu_without_a_restart() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.start("web", "nginx", json!({"resources": resources("1", "1Gi")})).await;
        let quota = async || cluster.exec("web", &["cat", "/sys/fs/cgroup/cpu.max"]).await;
        assert_eq!(quota().await, "100000 100000\n");
        resize(&cluster, "web", resources("2", "1Gi")).await;
        let pod = until_cpu(&cluster, "web", "2").await;
        assert_eq!(pod["status"]["containerStatuses"][0]["restartCount"], 0);
        assert_eq!(pod["status"]["containerStatuses"][0]["allocatedResources"]["cpu"], "2");
        assert_eq!(quota().await, "200000 100000\n");
        cluster.expect_event("web", "ResizeCompleted").await;
    });
}

#[test]
fn a_resize_is_in_progress_until_the_status_has_the_new_resources() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.start("web", "nginx", json!({"resources": resources("1", "1Gi")})).await;
        let pods = Informer::<Pod>::start(&cluster.client, ListParams::default());
        pods.synced().await;
        let mut changes = pods.subscribe();
        resize(&cluster, "web", resources("2", "1Gi")).await;
        until_cpu(&cluster, "web", "2").await;
        cluster.world.settle().await;
        let mut is_complete = false;
        while let Ok(change) = changes.try_recv() {
            let status = &change.new.unwrap().to_value()["status"];
            is_complete =
                status["observedGeneration"] == 2 && !status.to_string().contains("PodResizeInProgress");
            assert!(
                !is_complete || status["containerStatuses"][0]["resources"]["limits"]["cpu"] == "2",
                "{status}"
            );
        }
        assert!(is_complete);
    });
}

#[test]
fn a_container_restarts_for_a_resize_if_its_policy_says_so() {
    test_cluster::run(1, 1, |cluster| async move {
        let policy = json!([{"resourceName": "memory", "restartPolicy": "RestartContainer"}]);
        cluster
            .start("web", "nginx", json!({"resources": resources("1", "1Gi"), "resizePolicy": policy}))
            .await;
        resize(&cluster, "web", resources("1", "2Gi")).await;
        cluster.until_restarted("web").await;
        cluster.until_ready("web").await;
        assert_eq!(cluster.exec("web", &["cat", "/sys/fs/cgroup/memory.max"]).await, "2147483648\n");
    });
}

#[test]
fn a_resize_that_the_node_has_no_room_for_waits() {
    test_cluster::run(1, 1, |cluster| async move {
        let cpus = cluster.node("worker1").await["status"]["allocatable"]["cpu"].clone();
        let cpus: i64 = cpus.as_str().unwrap().parse().unwrap();
        for pod in ["one", "two"] {
            cluster.start(pod, "nginx", json!({"resources": resources("1", "1Gi")})).await;
        }
        resize(&cluster, "one", resources(&(cpus + 1).to_string(), "1Gi")).await;
        let reason =
            async |pod: &str| condition(&cluster.get(pod).await, "PodResizePending")["reason"].clone();
        cluster.until("the resize is refused", async |_| reason("one").await == "Infeasible").await;
        resize(&cluster, "one", resources(&cpus.to_string(), "1Gi")).await;
        cluster.until("the resize waits", async |_| reason("one").await == "Deferred").await;
        assert_eq!(cluster.container_status("one").await["resources"]["limits"]["cpu"], "1");
        cluster.delete("two", Some(0)).await;
        until_cpu(&cluster, "one", &cpus.to_string()).await;
        cluster.until("no resize is pending", async |_| reason("one").await.is_null()).await;
    });
}
