use k8s_openapi::api::core::v1::{Endpoints, Service};
use k8s_openapi::api::discovery::v1::EndpointSlice;
use serde_json::json;

use crate::controllers::test_cluster::{TestCluster, run};

/// Returns the addresses of the mirrored slices of the service `db`.
async fn addresses(cluster: &TestCluster) -> Vec<String> {
    let slices = cluster.list::<EndpointSlice>().await.into_iter().filter(|slice| {
        let labels = slice.metadata.labels.clone().unwrap_or_default();
        labels.get("endpointslice.kubernetes.io/managed-by").map(String::as_str)
            == Some("endpointslicemirroring-controller.k8s.io")
            && labels["kubernetes.io/service-name"] == "db"
    });
    slices.flat_map(|slice| slice.endpoints).flatten().flat_map(|endpoint| endpoint.addresses).collect()
}

async fn wait_for(cluster: &TestCluster, expected: &[&str]) {
    let what = format!("the addresses are {expected:?}");
    cluster.within(20, &what, async || addresses(cluster).await == expected).await;
}

#[test]
fn endpoints_of_a_service_without_a_selector_are_mirrored() {
    run(1, |cluster| async move {
        cluster.manager();
        let metadata = json!({"name": "db", "namespace": "default"});
        cluster.create::<Service>(json!({"metadata": metadata, "spec": {"ports": [{"port": 5432}]}})).await;
        let subset = |ip: &str| json!([{"addresses": [{"ip": ip}], "ports": [{"port": 5432}]}]);
        cluster.create::<Endpoints>(json!({"metadata": metadata, "subsets": subset("192.0.2.1")})).await;
        wait_for(&cluster, &["192.0.2.1"]).await;
        cluster.patch::<Endpoints>("db", json!({"subsets": subset("192.0.2.2")})).await;
        wait_for(&cluster, &["192.0.2.2"]).await;
        let skip = json!({"metadata": {"labels": {"endpointslice.kubernetes.io/skip-mirror": "true"}}});
        cluster.patch::<Endpoints>("db", skip).await;
        wait_for(&cluster, &[]).await;
        let service = cluster.get::<Service>("db").await.unwrap();
        assert_eq!(service.spec.unwrap().selector, None);
    });
}
