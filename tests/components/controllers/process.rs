use std::time::Duration;

use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::coordination::v1::Lease;
use labkit_controllers::ControllerManagerConfig;
use labkit_sim::seed::fnv1a;
use serde_json::json;

use crate::controllers::test_cluster::{TestCluster, run};

async fn lease(cluster: &TestCluster) -> Lease {
    cluster.client.api::<Lease>().get("kube-system", "kube-controller-manager").await.unwrap()
}

async fn until_the_standby_leads(cluster: &TestCluster) -> Duration {
    let holder = async || lease(cluster).await.spec.unwrap().holder_identity;
    cluster.within(30, "the standby leads", async || holder().await.as_deref() == Some("master1_uuid")).await
}

#[test]
fn a_standby_takes_over_without_duplicate_writes() {
    for seed in 0..8 {
        run(seed, |cluster| async move {
            let leader = cluster.manager_with(0, ControllerManagerConfig::default());
            tokio::time::sleep(Duration::from_secs(1)).await;
            cluster.manager_with(1, ControllerManagerConfig::default());
            cluster.nodes(1).await;
            cluster.deployment("web", 2).await;
            cluster.available("web", 2).await;
            tokio::time::sleep(Duration::from_secs(20)).await;
            let held = lease(&cluster).await.spec.unwrap();
            assert_eq!(held.holder_identity.as_deref(), Some("master0_uuid"));
            assert_eq!((held.lease_duration_seconds, held.lease_transitions), (Some(15), Some(0)));
            leader.kill().await;
            cluster.patch::<Deployment>("web", json!({"spec": {"replicas": 3}})).await;
            let died = cluster.world.clock().elapsed();
            let taken = until_the_standby_leads(&cluster).await;
            // 15 s after the last renewal that the standby saw, plus retry periods of 2 s to 4.4 s on both sides.
            let after = (taken - died).as_secs_f64();
            assert!((13.0..=23.8).contains(&after), "taken over after {after} s");
            assert_eq!(lease(&cluster).await.spec.unwrap().lease_transitions, Some(1));
            cluster.available("web", 3).await;
            assert_eq!(cluster.messages("SuccessfulCreate").await.len(), 3);
            let events = cluster.messages("LeaderElection").await;
            assert_eq!(events, ["master0_uuid became leader", "master1_uuid became leader"]);
        });
    }
}

#[test]
fn a_partitioned_leader_stops_and_rejoins_the_election() {
    run(1, |cluster| async move {
        cluster.manager_with(0, ControllerManagerConfig::default());
        cluster.nodes(1).await;
        tokio::time::sleep(Duration::from_secs(5)).await;
        cluster.manager_with(1, ControllerManagerConfig::default());
        let groups = vec![["controllerManager/0".to_owned()].into(), ["apiServer/0".to_owned()].into()];
        let cut = cluster.world.network().add(labkit_sim::Rule::Partition { groups });
        until_the_standby_leads(&cluster).await;
        cluster.world.network().remove(cut);
        cluster.deployment("web", 2).await;
        cluster.available("web", 2).await;
        tokio::time::sleep(Duration::from_secs(60)).await;
        assert_eq!(lease(&cluster).await.spec.unwrap().holder_identity.as_deref(), Some("master1_uuid"));
        assert_eq!(cluster.messages("SuccessfulCreate").await.len(), 2);
    });
}

#[test]
fn a_disabled_controller_does_not_run() {
    run(2, |cluster| async move {
        let flags = [("controllers".to_owned(), "*,-deployment-controller".to_owned())].into();
        cluster.manager_with(0, ControllerManagerConfig::from_flags(&flags).unwrap());
        cluster.nodes(1).await;
        cluster.deployment("web", 2).await;
        tokio::time::sleep(Duration::from_secs(60)).await;
        assert!(cluster.replica_sets().await.is_empty());
        assert!(!cluster.messages("RegisteredNode").await.is_empty());
    });
}

fn history(seed: u64) -> (usize, u64) {
    run(seed, |cluster| async move {
        let kubelets = cluster.start_web(3, 4).await;
        cluster.set_image::<Deployment>("web", "nginx:2").await;
        cluster.available("web", 4).await;
        kubelets[2].kill().await;
        tokio::time::sleep(Duration::from_secs(400)).await;
        let records = cluster.world.trace().records();
        let lines: Vec<String> = records
            .iter()
            .map(|record| {
                let (id, at, payload) = (record.id, record.at, &record.payload);
                format!(
                    "{id} {at:?} {} {} {:?} {} {}",
                    record.from,
                    record.to,
                    record.cause,
                    payload.kind(),
                    payload.fields()
                )
            })
            .collect();
        (lines.len(), fnv1a(lines.join("\n").as_bytes()))
    })
}

#[test]
fn the_same_seed_gives_the_same_trace() {
    let first = history(11);
    assert_eq!(history(11), first);
    assert_ne!(history(12), first);
}

#[test]
fn a_partitioned_manager_catches_up_after_it_reconnects() {
    run(3, |cluster| async move {
        cluster.manager_with(0, ControllerManagerConfig::default());
        cluster.nodes(1).await;
        cluster.deployment("web", 2).await;
        cluster.available("web", 2).await;
        let groups = vec![["controllerManager/0".to_owned()].into(), ["apiServer/0".to_owned()].into()];
        let cut = cluster.world.network().add(labkit_sim::Rule::Partition { groups });
        cluster.patch::<Deployment>("web", json!({"spec": {"replicas": 4}})).await;
        tokio::time::sleep(Duration::from_secs(120)).await;
        cluster.world.network().remove(cut);
        tokio::time::sleep(Duration::from_secs(60)).await;
        cluster.available("web", 4).await;
        assert!(
            cluster.messages("NodeNotReady").await.is_empty(),
            "it did not hear, but did not judge either"
        );
    });
}
