use std::time::Duration;

use k8s_openapi::api::core::v1::{Node, NodeCondition, Pod};
use labkit_controllers::ControllerManagerConfig;
use serde_json::json;

use crate::controllers::test_cluster::{TestCluster, is_ready, name, run};

const UNREACHABLE: [&str; 2] =
    ["node.kubernetes.io/unreachable:NoExecute", "node.kubernetes.io/unreachable:NoSchedule"];

fn ready(node: &Node) -> NodeCondition {
    let conditions = node.status.as_ref().unwrap().conditions.clone().unwrap();
    conditions.into_iter().find(|condition| condition.type_ == "Ready").unwrap()
}

fn taints(node: &Node) -> Vec<String> {
    let taints = node.spec.as_ref().and_then(|spec| spec.taints.clone()).unwrap_or_default();
    assert!(taints.iter().all(|taint| taint.time_added.is_some()));
    let mut taints: Vec<String> =
        taints.into_iter().map(|taint| format!("{}:{}", taint.key, taint.effect)).collect();
    taints.sort();
    taints
}

async fn node(cluster: &TestCluster, name: &str) -> Node {
    cluster.get(name).await.unwrap()
}

async fn until_taints(cluster: &TestCluster, seconds: u64, name: &str, expected: &[&str]) {
    let what = format!("{name} has the taints {expected:?}");
    cluster.within(seconds, &what, async || taints(&node(cluster, name).await) == expected).await;
}

fn on<'a>(node: &'a str) -> impl Fn(&Pod) -> bool + 'a {
    move |pod| pod.spec.as_ref().unwrap().node_name.as_deref() == Some(node)
}

#[test]
fn a_dead_node_is_unknown_after_40_seconds_and_its_pods_are_evicted_after_5_minutes() {
    run(1, |cluster| async move {
        let kubelets = cluster.start_web(3, 3).await;
        assert_eq!(ready(&node(&cluster, "worker2").await).status, "True");
        // Shortly after a heartbeat at 20 s. The controller notices it at 25 s at the latest.
        tokio::time::sleep(Duration::from_secs(21) - cluster.world.clock().elapsed()).await;
        kubelets[1].kill().await;
        let victim = name(cluster.pods().await.iter().find(|pod| on("worker2")(pod)).unwrap());
        let died = cluster.world.clock().elapsed();
        let unknown = cluster
            .within(60, "worker2 is unknown", async || {
                ready(&node(&cluster, "worker2").await).status == "Unknown"
            })
            .await;
        let after = (unknown - died).as_secs_f64();
        assert!((39.0..=45.0).contains(&after), "unknown after {after} s");
        let condition = ready(&node(&cluster, "worker2").await);
        assert_eq!(condition.reason.as_deref(), Some("NodeStatusUnknown"));
        assert_eq!(condition.message.as_deref(), Some("Kubelet stopped posting node status."));
        tokio::time::sleep(Duration::from_millis(250)).await;
        assert_eq!(taints(&node(&cluster, "worker2").await), UNREACHABLE, "at the same look");
        assert!(!is_ready(&cluster.get::<Pod>(&victim).await.unwrap()));
        assert_eq!(
            cluster.messages("NodeNotReady").await,
            ["Node worker2 status is now: NodeNotReady", "Node is not ready"]
        );
        let evicted = cluster
            .within(400, "the pod is deleted", async || {
                cluster.get::<Pod>(&victim).await.unwrap().metadata.deletion_timestamp.is_some()
            })
            .await;
        let after = (evicted - unknown).as_secs_f64();
        assert!((299.5..=300.5).contains(&after), "evicted after {after} s");
        assert_eq!(
            cluster.messages("TaintManagerEviction").await,
            [format!("Marking for deletion Pod default/{victim}")]
        );
        let pod: Pod = cluster.get(&victim).await.unwrap();
        let conditions = pod.status.unwrap().conditions.unwrap();
        let target = conditions.iter().find(|condition| condition.type_ == "DisruptionTarget").unwrap();
        assert_eq!(target.reason.as_deref(), Some("DeletionByTaintManager"));
        cluster.until_ready_pods(10, 3).await;
        tokio::time::sleep(Duration::from_secs(120)).await;
        assert!(
            cluster.get::<Pod>(&victim).await.is_some(),
            "nobody confirms its end while the node is away"
        );
        cluster.kubelet(2).await;
        cluster.until_gone::<Pod>(30, &victim).await;
        until_taints(&cluster, 30, "worker2", &[]).await;
        assert_eq!(ready(&node(&cluster, "worker2").await).status, "True");
    });
}

#[test]
fn a_node_that_recovers_in_time_keeps_its_pods() {
    run(2, |cluster| async move {
        let kubelets = cluster.start_web(2, 2).await;
        kubelets[1].kill().await;
        let victim = name(cluster.pods().await.iter().find(|pod| on("worker2")(pod)).unwrap());
        until_taints(&cluster, 60, "worker2", &UNREACHABLE).await;
        tokio::time::sleep(Duration::from_secs(200)).await;
        cluster.kubelet(2).await;
        until_taints(&cluster, 30, "worker2", &[]).await;
        tokio::time::sleep(Duration::from_secs(300)).await;
        assert!(cluster.get::<Pod>(&victim).await.unwrap().metadata.deletion_timestamp.is_none());
        assert_eq!(
            cluster.messages("TaintManagerEviction").await,
            [format!("Cancelling deletion of Pod default/{victim}")]
        );
    });
}

#[test]
fn no_pod_is_evicted_when_every_node_is_unreachable() {
    run(3, |cluster| async move {
        let kubelets = cluster.start_web(3, 3).await;
        for kubelet in &kubelets {
            kubelet.kill().await;
        }
        tokio::time::sleep(Duration::from_secs(600)).await;
        for index in 1..=3 {
            let node = node(&cluster, &format!("worker{index}")).await;
            assert_eq!(ready(&node).status, "Unknown");
            assert_eq!(taints(&node), ["node.kubernetes.io/unreachable:NoSchedule"]);
        }
        assert!(cluster.pods().await.iter().all(|pod| pod.metadata.deletion_timestamp.is_none()));
    });
}

#[test]
fn a_manual_no_execute_taint_evicts_pods_at_once() {
    run(4, |cluster| async move {
        cluster.start_web(2, 2).await;
        let taint = json!({"spec": {"taints": [{"key": "maintenance", "effect": "NoExecute"}]}});
        cluster.patch::<Node>("worker1", taint).await;
        cluster
            .within(10, "all pods are on worker2", async || {
                let pods = cluster.pods().await;
                pods.len() == 2 && pods.iter().all(|pod| on("worker2")(pod) && is_ready(pod))
            })
            .await;
    });
}

#[test]
fn a_new_node_has_an_event_and_a_cordon_becomes_a_taint() {
    run(5, |cluster| async move {
        cluster.manager();
        cluster.nodes(1).await;
        cluster
            .within(10, "worker1 is registered", async || {
                !cluster.messages("RegisteredNode").await.is_empty()
            })
            .await;
        assert_eq!(
            cluster.messages("RegisteredNode").await,
            ["Node worker1 event: Registered Node worker1 in Controller"]
        );
        cluster.patch::<Node>("worker1", json!({"spec": {"unschedulable": true}})).await;
        until_taints(&cluster, 5, "worker1", &["node.kubernetes.io/unschedulable:NoSchedule"]).await;
        cluster.patch::<Node>("worker1", json!({"spec": {"unschedulable": false}})).await;
        until_taints(&cluster, 5, "worker1", &[]).await;
    });
}

#[test]
fn each_node_gets_a_part_of_the_clusters_pod_range() {
    run(7, |cluster| async move {
        let config = ControllerManagerConfig {
            allocate_node_cidrs: true,
            cluster_cidr: "10.244.0.0/23".parse().ok(),
            ..Default::default()
        };
        cluster.manager_with(0, config);
        let range = async |name: &str| node(&cluster, name).await.spec.and_then(|spec| spec.pod_cidr);
        for (name, expected) in [("a", "10.244.0.0/24"), ("b", "10.244.1.0/24")] {
            cluster.create::<Node>(json!({"metadata": {"name": name}})).await;
            tokio::time::sleep(Duration::from_secs(1)).await;
            assert_eq!(range(name).await.as_deref(), Some(expected));
        }
        cluster.create::<Node>(json!({"metadata": {"name": "c"}})).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        assert_eq!(range("c").await, None);
        assert_eq!(cluster.messages("CIDRNotAvailable").await[0], "Node c status is now: CIDRNotAvailable");
        cluster.delete::<Node>("a", None).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        assert_eq!(range("c").await.as_deref(), Some("10.244.0.0/24"));
    });
}
