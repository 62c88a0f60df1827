//! Deletion of pods.

use std::time::Duration;

use labkit_sim::Rule;
use serde_json::{Value, json};

use crate::node::test_cluster::{self, field};

#[test]
fn a_deleted_pod_disappears_after_its_containers_have_stopped() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.start("web", "nginx", json!({})).await;
        cluster.delete("web", None).await;
        let asked = cluster.world.clock().elapsed();
        tokio::time::sleep(Duration::from_millis(300)).await;
        assert!(cluster.get("web").await["metadata"]["deletionTimestamp"].is_string());
        cluster.until_gone("web").await;
        assert!(cluster.world.clock().elapsed() - asked < Duration::from_secs(1), "nginx heeds SIGTERM");
        assert_eq!(cluster.events("web").await.last().unwrap(), "Killing: Stopping container c");
        let deletes = cluster.records("DELETE");
        let from: Vec<&str> = deletes.iter().map(|record| &*record.from).collect();
        assert_eq!(from, ["kubectl", "kubelet/worker1"]);
        tokio::time::sleep(Duration::from_secs(1)).await;
        assert_eq!(cluster.records("RemovePodSandbox").len(), 1);
    });
}

#[test]
fn a_container_that_ignores_sigterm_is_killed_after_the_grace_period() {
    test_cluster::run(1, 1, |cluster| async move {
        let spec = |seconds: i64| {
            let container = json!({"name": "c", "image": "busybox", "command": ["sleep", "infinity"]});
            json!({"terminationGracePeriodSeconds": seconds, "containers": [container]})
        };
        cluster.pod("slow", spec(10)).await;
        cluster.pod("hurried", spec(600)).await;
        cluster.until_ready("slow").await;
        cluster.until_ready("hurried").await;
        let asked = cluster.world.clock().elapsed();
        cluster.delete("slow", None).await;
        cluster.delete("hurried", None).await;
        cluster.until_gone("slow").await;
        assert_eq!((cluster.world.clock().elapsed() - asked).as_secs(), 10);
        let died = cluster.records("ContainerDied");
        assert_eq!(field(&died[0], "exitCode"), 137);
        assert!(cluster.get("hurried").await["metadata"]["deletionTimestamp"].is_string());
        cluster.delete("hurried", Some(15)).await;
        cluster.until_gone("hurried").await;
        assert_eq!(
            (cluster.world.clock().elapsed() - asked).as_secs(),
            15,
            "a second delete shortens the wait"
        );
    });
}

#[test]
fn a_force_deleted_pod_disappears_at_once_and_its_containers_stop() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.start("web", "nginx", json!({})).await;
        cluster.delete("web", Some(0)).await;
        assert_eq!(cluster.get("web").await, Value::Null);
        cluster.until_records("ContainerDied", 1).await;
    });
}

#[test]
fn a_late_reply_about_a_deleted_pod_does_not_drop_the_status_of_its_successor() {
    test_cluster::run(1, 1, |cluster| async move {
        let to = Some("apiServer/0".to_owned());
        let (from, by) = (Some("kubelet/worker1".to_owned()), Duration::from_secs(5));
        let slow_requests =
            cluster.world.network().add(Rule::Delay { from: from.clone(), to: to.clone(), by });
        cluster.container("web", "nginx", json!({})).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        cluster.world.network().remove(slow_requests);
        cluster.delete("web", Some(0)).await;
        // The kubelet's first read of the pod is still on its way. Its reply, a 404, takes 30 seconds.
        tokio::time::sleep(Duration::from_secs(3)).await;
        let by = Duration::from_secs(30);
        let slow_replies = cluster.world.network().add(Rule::Delay { from: to, to: from, by });
        tokio::time::sleep(Duration::from_secs(2)).await;
        cluster.world.network().remove(slow_replies);
        cluster.container("web", "nginx", json!({})).await;
        tokio::time::sleep(Duration::from_secs(45)).await;
        assert_eq!(cluster.get("web").await["status"]["phase"], "Running");
    });
}

#[test]
fn a_pod_deleted_while_its_image_is_pulled_never_starts() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.container("web", "nginx", json!({})).await;
        cluster.until_records("PullImage", 1).await;
        cluster.delete("web", None).await;
        cluster.until_gone("web").await;
        assert!(cluster.records("StartContainer").is_empty());
    });
}

#[test]
fn a_pod_that_never_started_is_forgotten_after_its_deletion() {
    test_cluster::run(1, 1, |cluster| async move {
        let unknown = cluster.log("web");
        cluster.container("web", "nginx", json!({})).await;
        cluster.delete("web", Some(0)).await;
        tokio::time::sleep(Duration::from_secs(10)).await;
        assert_eq!(cluster.log("web"), unknown);
    });
}
