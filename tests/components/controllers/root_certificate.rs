use std::time::Duration;

use k8s_openapi::api::core::v1::{ConfigMap, Namespace};
use labkit_controllers::ControllerManagerConfig;
use serde_json::{Value, json};

use crate::controllers::test_cluster::{TestCluster, run};

const NAME: &str = "kube-root-ca.crt";
const SECOND: Duration = Duration::from_secs(1);

fn start_manager(cluster: &TestCluster) {
    let config = ControllerManagerConfig { root_ca_pem: "the CA".to_owned(), ..Default::default() };
    cluster.manager_with(0, config);
}

/// Waits until the ConfigMap of the namespace contains exactly the certificate.
async fn until_published(cluster: &TestCluster, namespace: &str) -> ConfigMap {
    let config_maps = cluster.client.api::<ConfigMap>();
    let expected = Some([("ca.crt".to_owned(), "the CA".to_owned())].into());
    cluster
        .within(5, &format!("{namespace} has the certificate"), async || {
            config_maps.get(namespace, NAME).await.is_ok_and(|config_map| config_map.data == expected)
        })
        .await;
    config_maps.get(namespace, NAME).await.unwrap()
}

#[test]
fn every_namespace_has_the_root_certificate() {
    run(1, |cluster| async move {
        start_manager(&cluster);
        for namespace in ["default", "kube-system", "kube-public", "kube-node-lease"] {
            until_published(&cluster, namespace).await;
        }
        cluster.create::<Namespace>(json!({"metadata": {"name": "shop"}})).await;
        let published = until_published(&cluster, "shop").await;
        let description = &published.metadata.annotations.unwrap()["kubernetes.io/description"];
        assert!(description.starts_with("Contains a CA bundle"), "{description}");
    });
}

#[test]
fn a_changed_or_deleted_root_certificate_is_restored() {
    run(2, |cluster| async move {
        start_manager(&cluster);
        let first = until_published(&cluster, "default").await;
        cluster.patch::<ConfigMap>(NAME, json!({"data": {"ca.crt": "another", "more": "data"}})).await;
        let restored = until_published(&cluster, "default").await;
        assert_eq!(restored.metadata.uid, first.metadata.uid);
        cluster.delete::<ConfigMap>(NAME, None).await;
        assert_ne!(until_published(&cluster, "default").await.metadata.uid, first.metadata.uid);

        let described =
            |text: Value| json!({"metadata": {"annotations": {"kubernetes.io/description": text}}});
        cluster.patch::<ConfigMap>(NAME, described(json!("our own"))).await;
        tokio::time::sleep(SECOND).await;
        let kept = cluster.get::<ConfigMap>(NAME).await.unwrap().metadata.annotations.unwrap();
        assert_eq!(kept["kubernetes.io/description"], "our own");
        cluster.patch::<ConfigMap>(NAME, described(Value::Null)).await;
        tokio::time::sleep(SECOND).await;
        let restored = cluster.get::<ConfigMap>(NAME).await.unwrap().metadata.annotations.unwrap();
        assert!(restored["kubernetes.io/description"].starts_with("Contains"));
    });
}
