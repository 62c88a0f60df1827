use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::discovery::v1::EndpointSlice;
use serde_json::json;

use crate::controllers::test_cluster::{TestCluster, run};

async fn slices(cluster: &TestCluster) -> Vec<EndpointSlice> {
    let slices: Vec<EndpointSlice> = cluster.list().await;
    let of_web =
        |slice: &EndpointSlice| {
            slice.metadata.labels.as_ref().is_some_and(|labels| {
                labels.get("kubernetes.io/service-name").is_some_and(|name| name == "web")
            })
        };
    slices.into_iter().filter(of_web).collect()
}

async fn ready(cluster: &TestCluster) -> usize {
    let slices = slices(cluster).await;
    let endpoints = slices.iter().flat_map(|slice| slice.endpoints.iter().flatten());
    endpoints.filter(|endpoint| endpoint.conditions.as_ref().unwrap().ready == Some(true)).count()
}

#[test]
fn endpoint_slices_contain_the_ready_pods() {
    run(1, |cluster| async move {
        cluster.manager();
        cluster.nodes(2).await;
        let service = json!({
            "metadata": {"name": "web", "namespace": "default"},
            "spec": {"selector": {"app": "web"}, "ports": [{"port": 80, "targetPort": 8080}]},
        });
        cluster.create::<Service>(service).await;
        cluster.within(5, "there is an empty slice", async || slices(&cluster).await.len() == 1).await;
        cluster.deployment("web", 3).await;
        cluster.available("web", 3).await;
        cluster.within(5, "three endpoints", async || ready(&cluster).await == 3).await;
        let found = slices(&cluster).await;
        assert_eq!(found.len(), 1);
        let port = &found[0].ports.as_ref().unwrap()[0];
        assert_eq!(
            (port.port, port.protocol.as_deref(), port.name.as_deref()),
            (Some(8080), Some("TCP"), Some(""))
        );
        let endpoint = &found[0].endpoints.as_ref().unwrap()[0];
        assert!(endpoint.addresses[0].starts_with("10.244."));
        assert_eq!(endpoint.target_ref.as_ref().unwrap().kind.as_deref(), Some("Pod"));
        assert!(endpoint.node_name.as_deref().unwrap().starts_with("worker"));
        cluster.patch::<Deployment>("web", json!({"spec": {"replicas": 1}})).await;
        cluster
            .within(10, "one endpoint", async || {
                let slices = slices(&cluster).await;
                ready(&cluster).await == 1 && slices[0].endpoints.iter().flatten().count() == 1
            })
            .await;
        cluster.delete::<Service>("web", None).await;
        cluster.within(10, "no slice is left", async || slices(&cluster).await.is_empty()).await;
    });
}
