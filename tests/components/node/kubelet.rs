//! Stopped kubelets, and machines that lose power.

use std::collections::BTreeSet;
use std::time::Duration;

use labkit_sim::Rule;
use serde_json::{Value, json};

use crate::node::test_cluster::{self, condition};

fn renewals(cluster: &test_cluster::TestCluster) -> usize {
    let puts = cluster.records("PUT");
    puts.iter()
        .filter(|record| test_cluster::field(record, "target").to_string().contains("kube-node-lease"))
        .count()
}

#[test]
fn containers_survive_a_restart_of_the_kubelet() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.start("web", "nginx", json!({})).await;
        cluster.kill_kubelet("worker1").await;
        let before = (renewals(&cluster), cluster.get("web").await["status"].clone());
        cluster.container("later", "nginx", json!({})).await;
        tokio::time::sleep(Duration::from_secs(120)).await;
        assert_eq!(renewals(&cluster), before.0, "the lease is not renewed");
        let ip = before.1["podIP"].as_str().unwrap().parse().unwrap();
        assert!(
            cluster.machine("worker1").http_get(ip, 80, "/").await.is_some(),
            "the container still serves"
        );
        assert_eq!(cluster.get("later").await["status"]["containerStatuses"], Value::Null);
        cluster.start_kubelet("worker1");
        cluster.until_ready("later").await;
        tokio::time::sleep(Duration::from_secs(30)).await;
        assert_eq!(cluster.get("web").await["status"], before.1, "nothing changed for the pod that ran on");
        assert!(renewals(&cluster) > before.0);
    });
}

#[test]
fn a_pod_deleted_while_the_kubelet_is_stopped_disappears_after_its_restart() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.start("web", "nginx", json!({})).await;
        cluster.kill_kubelet("worker1").await;
        cluster.delete("web", None).await;
        tokio::time::sleep(Duration::from_secs(60)).await;
        assert!(cluster.get("web").await["metadata"]["deletionTimestamp"].is_string());
        cluster.start_kubelet("worker1");
        cluster.until_gone("web").await;
        assert_eq!(cluster.records("ContainerDied").len(), 1);
    });
}

#[test]
fn a_pod_force_deleted_while_the_kubelet_is_stopped_ends_after_its_restart() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.start("web", "nginx", json!({})).await;
        cluster.kill_kubelet("worker1").await;
        cluster.delete("web", Some(0)).await;
        cluster.start_kubelet("worker1");
        cluster.until_records("ContainerDied", 1).await;
    });
}

#[test]
fn pods_restart_after_a_loss_of_power() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.start("web", "nginx", json!({})).await;
        cluster.kill_kubelet("worker1").await;
        cluster.machine("worker1").power_off().await;
        let before = renewals(&cluster);
        let ip = cluster.get("web").await["status"]["podIP"].as_str().unwrap().parse().unwrap();
        assert_eq!(cluster.machine("worker1").http_get(ip, 80, "/").await, None);
        tokio::time::sleep(Duration::from_secs(60)).await;
        assert_eq!(renewals(&cluster), before);
        assert_eq!(
            condition(&cluster.get("web").await, "Ready")["status"],
            "True",
            "nothing has updated the API"
        );
        cluster.machine("worker1").power_on();
        cluster.start_kubelet("worker1");
        cluster.until_restarted("web").await;
        cluster.until_ready("web").await;
        let container = &cluster.container_status("web").await;
        assert_eq!(container["lastState"]["terminated"]["exitCode"], 255);
        cluster.expect_event("web", "SandboxChanged: Pod sandbox changed").await;
        cluster.expect_event("worker1", "Rebooted: Node worker1 has been rebooted").await;
    });
}

#[test]
fn a_kubelet_catches_up_after_a_network_partition() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.start("web", "nginx", json!({})).await;
        let groups = ["kubelet/worker1", "apiServer/0"].map(|name| BTreeSet::from([name.to_owned()]));
        let cut = cluster.world.network().add(Rule::Partition { groups: groups.to_vec() });
        cluster.container("later", "nginx", json!({})).await;
        cluster.delete("web", None).await;
        tokio::time::sleep(Duration::from_secs(120)).await;
        assert!(cluster.get("web").await["metadata"]["deletionTimestamp"].is_string());
        assert_eq!(cluster.records("ContainerDied").len(), 0, "the containers do not notice");
        cluster.world.network().remove(cut);
        let healed = cluster.world.clock().elapsed();
        cluster.until_ready("later").await;
        cluster.until_gone("web").await;
        assert!(cluster.world.clock().elapsed() - healed < Duration::from_secs(60));
    });
}
