//! Tests of schedulers with the real etcd and API server, in virtual time. Nodes are objects without a kubelet.

mod preemption;
mod profiles;
mod test_cluster;

use std::time::Duration;

use labkit_scheduler::SchedulerConfig;
use labkit_sim::Payload;
use serde_json::json;

use crate::scheduler::test_cluster::TestCluster;

#[test]
fn a_pod_is_bound_and_the_decision_is_recorded() {
    test_cluster::run(1, |cluster: TestCluster| async move {
        cluster.node("n1", json!({})).await;
        cluster.node("n2", json!({"status": {"allocatable": {"cpu": "8", "memory": "16Gi"}}})).await;
        cluster.scheduler(0, cluster.without_leader_election());
        tokio::time::sleep(Duration::from_secs(1)).await;
        cluster.pod("web", json!({})).await;
        cluster.until_bound("web").await;
        let decision = cluster.decision("web").unwrap();
        assert_eq!(decision.chosen.as_deref(), Some("n2"), "the larger one stays the emptier one");
        let totals: Vec<(String, i64)> =
            decision.nodes.iter().map(|node| (node.node.clone(), node.total)).collect();
        assert_eq!(totals, [("n1".to_owned(), 397), ("n2".to_owned(), 398)]);
        let records = cluster.world.trace().records();
        let record = records.iter().find(|record| record.payload.kind() == "Schedule").unwrap();
        assert_eq!((&*record.from, &*record.to), ("scheduler/0", "scheduler/0"));
        let payload: &dyn Payload = &*record.payload;
        assert_eq!(payload.fields()["chosen"], "n2");
        assert_eq!(payload.fields()["scores"]["n1"]["plugins"][0]["plugin"], "TaintToleration");
        let cause = records.iter().find(|cause| Some(cause.id) == record.cause).unwrap();
        assert_eq!(cause.payload.kind(), "ADDED", "the pod's arrival caused it");
        assert_eq!(cluster.events("web").await, ["Scheduled: Successfully assigned default/web to n2"]);
    });
}

#[test]
fn without_nodes_the_retries_of_a_pod_back_off() {
    test_cluster::run(1, |cluster: TestCluster| async move {
        cluster.scheduler(0, cluster.without_leader_election());
        cluster.pod("web", json!({})).await;
        tokio::time::sleep(Duration::from_secs(30)).await;
        assert_eq!(cluster.events("web").await, ["FailedScheduling: no nodes available to schedule pods"]);
        let tries: Vec<u64> = cluster.records("Schedule").iter().map(|record| record.at.as_secs()).collect();
        let waits: Vec<u64> = tries.windows(2).map(|pair| pair[1] - pair[0]).collect();
        assert_eq!(waits[..4], [1, 2, 4, 8]);
        cluster.node("n1", json!({})).await;
        cluster.until_bound("web").await;
    });
}

#[test]
fn a_restarted_scheduler_catches_up_at_once() {
    test_cluster::run(1, |cluster: TestCluster| async move {
        cluster.node("n1", json!({})).await;
        let scheduler = cluster.scheduler(0, cluster.without_leader_election());
        scheduler.kill().await;
        cluster.pod("web", json!({})).await;
        tokio::time::sleep(Duration::from_secs(60)).await;
        assert_eq!(cluster.events("web").await, [""; 0]);
        cluster.scheduler(0, cluster.without_leader_election());
        tokio::time::sleep(Duration::from_secs(1)).await;
        assert_eq!(cluster.bound_to("web").await.as_deref(), Some("n1"));
    });
}

#[test]
fn a_burst_of_pods_is_distributed_before_the_bindings_finish() {
    test_cluster::run(1, |cluster: TestCluster| async move {
        for name in ["n1", "n2", "n3"] {
            cluster.node(name, json!({})).await;
        }
        for number in 0..6 {
            cluster
                .container(&format!("web{number}"), "nginx", json!({"resources": {"requests": {"cpu": "2"}}}))
                .await;
        }
        cluster.scheduler(0, cluster.without_leader_election());
        tokio::time::sleep(Duration::from_secs(1)).await;
        let mut per_node = std::collections::BTreeMap::new();
        for number in 0..6 {
            *per_node.entry(cluster.bound_to(&format!("web{number}")).await.unwrap()).or_insert(0) += 1;
        }
        assert_eq!(per_node.into_values().collect::<Vec<_>>(), [2, 2, 2]);
    });
}

#[test]
fn a_pod_bound_by_another_scheduler_is_not_retried() {
    test_cluster::run(1, |cluster: TestCluster| async move {
        cluster.node("n1", json!({})).await;
        cluster.scheduler(0, cluster.without_leader_election());
        cluster.scheduler(1, cluster.without_leader_election());
        cluster.pod("web", json!({})).await;
        tokio::time::sleep(Duration::from_secs(60)).await;
        assert_eq!(cluster.bound_to("web").await.as_deref(), Some("n1"));
        assert_eq!(
            cluster.records("201 Created").iter().filter(|record| test_cluster::is_binding(record)).count(),
            1
        );
        assert_eq!(
            cluster.records("409 Conflict").iter().filter(|record| test_cluster::is_binding(record)).count(),
            1
        );
        assert_eq!(cluster.records("Schedule").len(), 2, "neither tries again");
    });
}

#[test]
fn only_the_leader_schedules_and_a_standby_takes_over() {
    test_cluster::run(1, |cluster: TestCluster| async move {
        cluster.node("n1", json!({})).await;
        let config =
            |identity: &str| SchedulerConfig { identity: identity.to_owned(), ..SchedulerConfig::default() };
        let first = cluster.scheduler(0, config("master1_a"));
        tokio::time::sleep(Duration::from_secs(1)).await;
        cluster.scheduler(1, config("master2_b"));
        cluster.container("a", "nginx", json!({})).await;
        cluster.until_bound("a").await;
        assert_eq!(cluster.leader().await, "master1_a");
        first.kill().await;
        let killed = cluster.world.clock().elapsed();
        cluster.container("b", "nginx", json!({})).await;
        cluster.until_bound("b").await;
        assert_eq!(cluster.leader().await, "master2_b");
        let took = (cluster.world.clock().elapsed() - killed).as_secs();
        assert!((10..=20).contains(&took), "{took} s");
        let from: Vec<String> =
            cluster.records("Schedule").iter().map(|record| record.from.to_string()).collect();
        assert_eq!(from, ["scheduler/0", "scheduler/1"]);
    });
}

#[test]
fn a_leader_that_cannot_renew_its_lease_stops_at_the_deadline() {
    test_cluster::run(1, |cluster: TestCluster| async move {
        cluster.node("n1", json!({})).await;
        cluster.scheduler(0, SchedulerConfig::default());
        tokio::time::sleep(Duration::from_millis(4500)).await;
        // The scheduler still receives watch events, but its requests are lost.
        let from = Some("scheduler/0".to_owned());
        cluster.world.network().add(labkit_sim::Rule::Drop { from, to: None, probability: 1.0 });
        for number in 0..20 {
            cluster.container(&format!("web-{number}"), "nginx", json!({})).await;
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
        // The last renewal was at 4 s. A retry period of 2 s and the deadline of 10 s follow.
        assert_eq!(cluster.records("Schedule").last().unwrap().at.as_secs(), 15);
    });
}

#[test]
fn work_in_the_background_ends_with_the_lease() {
    test_cluster::run(1, |cluster: TestCluster| async move {
        cluster.scheduler(0, SchedulerConfig::default());
        tokio::time::sleep(Duration::from_millis(4500)).await;
        let from = Some("scheduler/0".to_owned());
        cluster.world.network().add(labkit_sim::Rule::Delay { from, to: None, by: Duration::from_secs(20) });
        // There is no node. The scheduler writes an event, and would then patch the pod's status.
        cluster.pod("web", json!({})).await;
        tokio::time::sleep(Duration::from_secs(60)).await;
        let sent =
            |method| cluster.records(method).iter().filter(|record| &*record.from == "scheduler/0").count();
        assert!(!cluster.records("Schedule").is_empty());
        assert_eq!(sent("PATCH"), 0);
    });
}
