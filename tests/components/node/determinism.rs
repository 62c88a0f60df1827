//! The same seed gives the same run, and an idle cluster sends few messages.

use std::time::Duration;

use serde_json::json;

use crate::node::test_cluster;

fn trace(seed: u64) -> Vec<String> {
    test_cluster::run(seed, 3, |cluster| async move {
        for name in ["a", "b", "c", "d"] {
            cluster.container(name, "nginx", json!({})).await;
        }
        cluster.container("crash", "busybox", json!({})).await;
        tokio::time::sleep(Duration::from_secs(20)).await;
        cluster.delete("b", None).await;
        cluster.kill_kubelet("worker1").await;
        tokio::time::sleep(Duration::from_secs(20)).await;
        cluster.start_kubelet("worker1");
        tokio::time::sleep(Duration::from_secs(100)).await;
        let records = cluster.world.trace().records();
        let text = |record: &labkit_sim::Record| {
            let payload = &record.payload;
            format!("{:?} {} {} {} {}", record.at, record.from, record.to, payload.kind(), payload.fields())
        };
        records.iter().map(text).collect()
    })
}

#[test]
fn the_same_seed_gives_the_same_trace() {
    let (first, second) = (trace(7), trace(7));
    let differ = first.iter().zip(&second).find(|(a, b)| a != b);
    assert_eq!(differ, None);
    assert_eq!(first.len(), second.len());
    assert_ne!(first, trace(8), "another seed gives another order of nodes");
}

#[test]
fn an_idle_node_sends_few_messages() {
    test_cluster::run(1, 3, |cluster| async move {
        tokio::time::sleep(Duration::from_secs(10)).await;
        let from = cluster.world.trace().last_id();
        tokio::time::sleep(Duration::from_secs(345)).await;
        let kubelets = cluster
            .world
            .trace()
            .since(from)
            .into_iter()
            .filter(|record| record.from.starts_with("kubelet/"));
        // 34 lease renewals and one status report (a read and a write) for each of 3 nodes.
        let sent = kubelets.count();
        assert!(sent <= 3 * 37, "{sent} messages");
    });
}
