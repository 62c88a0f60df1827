use std::collections::BTreeMap;
use std::time::Duration;

use k8s_openapi::api::core::v1::{ConfigMap, Secret};
use labkit_controllers::ControllerManagerConfig;
use serde_json::json;
use tokio::time::sleep;

use crate::controllers::test_cluster::{TestCluster, name, run};

/// The signature of `clusters: []` with the token `abcdef.0123456789abcdef`, computed with Python's `hmac`.
const SIGNATURE: &str =
    "eyJhbGciOiJIUzI1NiIsImtpZCI6ImFiY2RlZiJ9..MeH_iDsiCRz6cFM8PtB6XwPm0y7iSVJIq2s7jQviAHY";

async fn start(cluster: &TestCluster, controllers: &str) {
    let flags = [("controllers".to_owned(), controllers.to_owned())].into();
    cluster.manager_with(0, ControllerManagerConfig::from_flags(&flags).unwrap());
    for (id, may_sign, expiration) in
        [("abcdef", "true", "2026-01-01T00:10:00Z"), ("nosign", "false", ""), ("nodate", "true", "tomorrow")]
    {
        let data = json!({"token-id": id, "token-secret": "0123456789abcdef",
            "usage-bootstrap-signing": may_sign, "expiration": expiration});
        let metadata = json!({"name": format!("bootstrap-token-{id}"), "namespace": "kube-system"});
        let token =
            json!({"metadata": metadata, "type": "bootstrap.kubernetes.io/token", "stringData": data});
        cluster.create::<Secret>(token).await;
    }
    let metadata = json!({"name": "cluster-info", "namespace": "kube-public"});
    cluster.create::<ConfigMap>(json!({"metadata": metadata, "data": {"kubeconfig": "clusters: []"}})).await;
}

async fn signatures(cluster: &TestCluster) -> BTreeMap<String, String> {
    let cluster_info = cluster.client.api::<ConfigMap>().get("kube-public", "cluster-info").await.unwrap();
    cluster_info.data.unwrap().into_iter().filter(|(key, _)| key != "kubeconfig").collect()
}

async fn tokens(cluster: &TestCluster) -> Vec<String> {
    cluster.list_in::<Secret>("kube-system").await.iter().map(name).collect()
}

#[test]
fn a_token_signs_cluster_info_until_it_expires() {
    run(1, |cluster| async move {
        start(&cluster, "*,bootstrap-signer-controller,tokencleaner").await;
        sleep(Duration::from_secs(590)).await;
        assert_eq!(tokens(&cluster).await, ["bootstrap-token-abcdef", "bootstrap-token-nosign"]);
        let signature = ("jws-kubeconfig-abcdef".to_owned(), SIGNATURE.to_owned());
        assert_eq!(signatures(&cluster).await, [signature].into());
        sleep(Duration::from_secs(11)).await;
        assert_eq!(tokens(&cluster).await, ["bootstrap-token-nosign"]);
        assert_eq!(signatures(&cluster).await, [].into());
    });
}

#[test]
fn the_controllers_for_bootstrap_tokens_are_off_by_default() {
    run(2, |cluster| async move {
        start(&cluster, "*").await;
        sleep(Duration::from_secs(60)).await;
        assert_eq!((tokens(&cluster).await.len(), signatures(&cluster).await.len()), (3, 0));
    });
}
