//! Invariant: after any sequence of faults the cluster reaches the desired state.

use std::time::Duration;

use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::Pod;
use labkit_client::DeleteOptions;
use labkit_sim::{Component, Rng, Rule};
use rand::Rng as _;
use serde_json::json;

use crate::controllers::test_cluster::{TestCluster, image, is_ready, name, run, seeds};

const STEPS: usize = 25;

/// The desired state after the last step.
struct DesiredState {
    replicas: i32,
    version: u32,
}

async fn step(
    cluster: &TestCluster,
    rng: &mut Rng,
    managers: &mut [Component; 2],
    desired: &mut DesiredState,
) {
    match rng.gen_range(0..10) {
        0..=2 => {
            desired.replicas = rng.gen_range(0..8);
            cluster.patch::<Deployment>("web", json!({"spec": {"replicas": desired.replicas}})).await;
        }
        3..=4 => {
            desired.version = rng.gen_range(1..5);
            cluster.set_image::<Deployment>("web", &format!("nginx:{}", desired.version)).await;
        }
        5 => {
            if let Some(pod) = cluster.pods().await.first() {
                let (pods, options) = (cluster.client.api::<Pod>(), DeleteOptions::default());
                // The pod may be gone.
                let _ = pods.delete("default", &name(pod), &options).await;
            }
        }
        6 => {
            if let Some(pod) = cluster.pods().await.last() {
                cluster.patch::<Pod>(&name(pod), json!({"metadata": {"labels": {"app": "other"}}})).await;
            }
        }
        7 => {
            let index = rng.gen_range(0..2);
            managers[index].kill().await;
            managers[index] = cluster.manager_with(index as u8, Default::default());
        }
        8 => {
            let manager = format!("controllerManager/{}", rng.gen_range(0..2));
            let groups = vec![[manager].into(), ["apiServer/0".to_owned()].into()];
            let cut = cluster.world.network().add(Rule::Partition { groups });
            tokio::time::sleep(Duration::from_secs(rng.gen_range(1..60))).await;
            cluster.world.network().remove(cut);
        }
        _ => {
            let by = Duration::from_millis(rng.gen_range(1..3000));
            let slow = cluster.world.network().add(Rule::Delay {
                from: Some("apiServer/0".to_owned()),
                to: None,
                by,
            });
            tokio::time::sleep(Duration::from_secs(rng.gen_range(1..20))).await;
            cluster.world.network().remove(slow);
        }
    }
    tokio::time::sleep(Duration::from_millis(rng.gen_range(0..4000))).await;
}

async fn is_desired_state(cluster: &TestCluster, desired: &DesiredState) -> bool {
    let pods = cluster.pods().await;
    let (own, freed): (Vec<&Pod>, Vec<&Pod>) =
        pods.iter().partition(|pod| pod.metadata.owner_references.is_some());
    let version = format!("nginx:{}", desired.version);
    let label = |pod: &&&Pod| pod.metadata.labels.as_ref().is_none_or(|labels| labels["app"] != "other");
    own.len() == desired.replicas as usize
        && own.iter().all(|pod| is_ready(pod) && image(pod) == version)
        && freed.iter().filter(label).count() == 0
}

#[test]
fn the_desired_state_is_reached_despite_faults() {
    for seed in 0..seeds() {
        run(seed, |cluster| async move {
            let mut managers = [0, 1].map(|index| cluster.manager_with(index, Default::default()));
            cluster.nodes(3).await;
            cluster.deployment("web", 2).await;
            let mut rng = cluster.world.seed().stream("student");
            let mut desired = DesiredState { replicas: 2, version: 1 };
            for _ in 0..STEPS {
                step(&cluster, &mut rng, &mut managers, &mut desired).await;
            }
            let what = format!("seed {seed}: {} of version {}", desired.replicas, desired.version);
            cluster.within(240, &what, async || is_desired_state(&cluster, &desired).await).await;
            cluster.available("web", desired.replicas).await;
            cluster.delete::<Deployment>("web", Some("Foreground")).await;
            let what = format!("seed {seed}: nothing is left");
            cluster
                .within(240, &what, async || {
                    let pods = cluster.pods().await;
                    cluster.replica_sets().await.is_empty()
                        && pods.iter().all(|pod| pod.metadata.owner_references.is_none())
                })
                .await;
            assert!(cluster.get::<Deployment>("web").await.is_none());
        });
    }
}
