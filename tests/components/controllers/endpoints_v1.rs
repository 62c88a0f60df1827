use std::time::Duration;

use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::{EndpointAddress, Endpoints, Pod, Service};
use serde_json::{Value, json};

use crate::controllers::test_cluster::{TestCluster, name, run};

fn service(spec: Value) -> Value {
    json!({"metadata": {"name": "web", "namespace": "default", "labels": {"team": "a"}}, "spec": spec})
}

/// Returns the ready addresses and the others.
async fn addresses(cluster: &TestCluster) -> Option<[Vec<EndpointAddress>; 2]> {
    let subsets = cluster.get::<Endpoints>("web").await?.subsets.unwrap_or_default();
    let all = |list: &dyn Fn(usize) -> Option<Vec<EndpointAddress>>| {
        (0..subsets.len()).filter_map(list).flatten().collect::<Vec<_>>()
    };
    Some([
        all(&|index| subsets[index].addresses.clone()),
        all(&|index| subsets[index].not_ready_addresses.clone()),
    ])
}

async fn wait_for_addresses(cluster: &TestCluster, ready: usize, not_ready: usize) {
    let what = format!("{ready} ready and {not_ready} other addresses");
    cluster
        .within(10, &what, async || {
            addresses(cluster).await.is_some_and(|lists| lists.map(|list| list.len()) == [ready, not_ready])
        })
        .await;
}

#[test]
fn endpoints_contain_the_ready_pods_of_a_service() {
    run(1, |cluster| async move {
        cluster.manager();
        cluster.nodes(2).await;
        let spec = json!({"selector": {"app": "web"}, "ports": [{"port": 80, "targetPort": 8080}]});
        cluster.create::<Service>(service(spec)).await;
        wait_for_addresses(&cluster, 0, 0).await;
        cluster.deployment("web", 2).await;
        cluster.available("web", 2).await;
        wait_for_addresses(&cluster, 2, 0).await;
        let endpoints: Endpoints = cluster.get("web").await.unwrap();
        let labels = endpoints.metadata.labels.as_ref().unwrap();
        assert_eq!(labels["endpoints.kubernetes.io/managed-by"], "endpoint-controller");
        assert_eq!((labels["team"].as_str(), labels.len()), ("a", 2));
        let annotations = endpoints.metadata.annotations.as_ref().unwrap();
        assert!(annotations.contains_key("endpoints.kubernetes.io/last-change-trigger-time"));
        let subset = &endpoints.subsets.as_ref().unwrap()[0];
        let port = &subset.ports.as_ref().unwrap()[0];
        assert_eq!((port.port, port.protocol.as_deref(), port.name.as_deref()), (8080, Some("TCP"), None));
        let address = &subset.addresses.as_ref().unwrap()[0];
        let pod: Pod =
            cluster.get(address.target_ref.as_ref().unwrap().name.as_ref().unwrap()).await.unwrap();
        assert_eq!(pod.status.unwrap().pod_ip.as_ref(), Some(&address.ip));
        assert_eq!(pod.spec.unwrap().node_name, address.node_name);

        let pod = name(&cluster.pods().await[0]);
        let ready = |status: &str| json!({"conditions": [{"type": "Ready", "status": status}]});
        cluster.patch_status::<Pod>(&pod, ready("False")).await;
        wait_for_addresses(&cluster, 1, 1).await;
        cluster.patch::<Service>("web", json!({"spec": {"publishNotReadyAddresses": true}})).await;
        wait_for_addresses(&cluster, 2, 0).await;
        cluster.patch::<Service>("web", json!({"spec": {"publishNotReadyAddresses": false}})).await;
        cluster.patch_status::<Pod>(&pod, ready("True")).await;
        wait_for_addresses(&cluster, 2, 0).await;
        cluster.patch::<Deployment>("web", json!({"spec": {"replicas": 0}})).await;
        wait_for_addresses(&cluster, 0, 0).await;
    });
}

#[test]
fn endpoints_exist_as_long_as_their_service() {
    run(2, |cluster| async move {
        // Endpoints whose service was deleted while no controller was running.
        let leftover = json!({"metadata": {"name": "old", "namespace": "default"}});
        cluster.create::<Endpoints>(leftover).await;
        cluster.manager();
        cluster.nodes(1).await;
        let headless = json!({"clusterIP": "None", "selector": {"app": "web"}});
        cluster.create::<Service>(service(headless)).await;
        wait_for_addresses(&cluster, 0, 0).await;
        let labels = cluster.get::<Endpoints>("web").await.unwrap().metadata.labels.unwrap();
        assert_eq!(labels["service.kubernetes.io/headless"], "");
        assert!(cluster.get::<Endpoints>("old").await.is_none());
        cluster.delete::<Endpoints>("web", None).await;
        wait_for_addresses(&cluster, 0, 0).await;
        cluster.delete::<Service>("web", None).await;
        cluster.until_gone::<Endpoints>(10, "web").await;
        assert!(cluster.get::<Endpoints>("kubernetes").await.is_some());
    });
}

#[test]
fn endpoints_of_a_service_without_a_selector_belong_to_the_user() {
    run(3, |cluster| async move {
        cluster.manager();
        cluster.create::<Service>(service(json!({"ports": [{"port": 80}]}))).await;
        let own = json!({"metadata": {"name": "web", "namespace": "default"},
            "subsets": [{"addresses": [{"ip": "192.0.2.1"}], "ports": [{"port": 80}]}]});
        let created: Endpoints = cluster.create(own).await;
        tokio::time::sleep(Duration::from_secs(10)).await;
        let now: Endpoints = cluster.get("web").await.unwrap();
        assert_eq!(now.metadata.resource_version, created.metadata.resource_version);
    });
}
