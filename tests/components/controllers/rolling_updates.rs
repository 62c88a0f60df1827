//! Invariant: a rolling update never leaves fewer pods available than `maxUnavailable` allows, however old the status of
//! the replica sets is that the controller sees.

use std::time::Duration;

use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::Pod;
use labkit_client::{Informer, ListParams};
use rand::Rng as _;
use serde_json::json;

use crate::controllers::test_cluster::{deployment, is_ready, run, seeds};

#[test]
fn enough_pods_stay_available_while_watch_events_are_late() {
    for seed in 0..seeds() {
        run(seed, |cluster| async move {
            let mut rng = cluster.world.seed().stream("test");
            cluster.manager();
            cluster.nodes(3).await;
            let (replicas, surge) = (rng.gen_range(2..7), rng.gen_range(0..3));
            let unavailable = rng.gen_range(i32::from(surge == 0)..3);
            let mut web = deployment("web", replicas);
            web["spec"]["strategy"] =
                json!({"rollingUpdate": {"maxSurge": surge, "maxUnavailable": unavailable}});
            cluster.create::<Deployment>(web).await;
            cluster.available("web", replicas).await;
            let pods = Informer::<Pod>::start(&cluster.client, ListParams::default());
            let (mut changes, store) = (pods.subscribe(), pods.store());
            pods.synced().await;
            let watched = labkit_sim::spawn(async move {
                let mut least = replicas;
                while let Ok(Some(_)) = tokio::time::timeout(Duration::from_secs(60), changes.recv()).await {
                    let ready = store.list().iter().filter(|pod| is_ready(pod)).count() as i32;
                    least = least.min(ready);
                }
                least
            });
            let slow = cluster.delay_manager(Duration::from_millis(rng.gen_range(1..3000)));
            for version in 2..4 {
                cluster.set_image::<Deployment>("web", &format!("nginx:{version}")).await;
                tokio::time::sleep(Duration::from_secs(rng.gen_range(2..30))).await;
            }
            let what = format!("seed {seed}: the update is complete");
            cluster
                .within(600, &what, async || {
                    let status = cluster.get::<Deployment>("web").await.unwrap().status.unwrap_or_default();
                    status.updated_replicas == Some(replicas) && status.replicas == Some(replicas)
                })
                .await;
            cluster.world.network().remove(slow);
            let least = watched.await.unwrap();
            assert!(
                least >= replicas - unavailable,
                "seed {seed}: {least} of {replicas} pods, although only {unavailable} may be unavailable"
            );
        });
    }
}
