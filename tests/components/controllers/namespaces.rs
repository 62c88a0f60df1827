use std::time::Duration;

use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::{ConfigMap, Namespace, Pod, ServiceAccount};
use labkit_client::DeleteOptions;
use serde_json::json;

use crate::controllers::test_cluster::{deployment, run};

fn condition(namespace: &Namespace, type_: &str) -> String {
    let conditions =
        namespace.status.as_ref().and_then(|status| status.conditions.clone()).unwrap_or_default();
    conditions
        .into_iter()
        .find(|condition| condition.type_ == type_)
        .and_then(|found| found.message)
        .unwrap_or_default()
}

#[test]
fn a_namespace_is_deleted_with_its_content() {
    run(1, |cluster| async move {
        cluster.manager();
        cluster.nodes(2).await;
        cluster.create::<Namespace>(json!({"metadata": {"name": "shop"}})).await;
        let mut web = deployment("web", 2);
        web["metadata"]["namespace"] = json!("shop");
        cluster.create::<Deployment>(web).await;
        cluster.create::<ConfigMap>(json!({"metadata": {"name": "config", "namespace": "shop"}})).await;
        cluster.within(30, "two pods run", async || cluster.list_in::<Pod>("shop").await.len() == 2).await;
        assert_eq!(
            cluster.list_in::<ServiceAccount>("shop").await[0].metadata.name.as_deref(),
            Some("default")
        );
        let started = cluster.world.clock().elapsed();
        cluster.delete::<Namespace>("shop", None).await;
        assert_eq!(
            cluster.get::<Namespace>("shop").await.unwrap().status.unwrap().phase.as_deref(),
            Some("Terminating")
        );
        let gone = cluster.until_gone::<Namespace>(60, "shop").await;
        assert!(gone - started >= Duration::from_secs(5));
        assert!(cluster.list_in::<Pod>("shop").await.is_empty());
        assert!(cluster.list_in::<ConfigMap>("shop").await.is_empty());
        assert!(cluster.list_in::<ServiceAccount>("shop").await.is_empty());
    });
}

#[test]
fn a_finalizer_blocks_the_deletion_and_the_status_reports_it() {
    run(2, |cluster| async move {
        cluster.manager();
        cluster.create::<Namespace>(json!({"metadata": {"name": "shop"}})).await;
        let held =
            json!({"metadata": {"name": "held", "namespace": "shop", "finalizers": ["example.com/hold"]}});
        cluster.create::<ConfigMap>(held).await;
        cluster.delete::<Namespace>("shop", None).await;
        tokio::time::sleep(Duration::from_secs(120)).await;
        let shop: Namespace = cluster.get("shop").await.unwrap();
        assert_eq!(
            condition(&shop, "NamespaceContentRemaining"),
            "Some resources are remaining: configmaps. has 1 resource instances"
        );
        assert_eq!(
            condition(&shop, "NamespaceFinalizersRemaining"),
            "Some content in the namespace has finalizers remaining: example.com/hold in 1 resource instances"
        );
        let free = json!({"metadata": {"finalizers": null}});
        cluster.client.api::<ConfigMap>().patch("shop", "held", None, free).await.unwrap();
        cluster.until_gone::<Namespace>(30, "shop").await;
    });
}

#[test]
fn other_objects_stay_until_all_pods_are_deleted() {
    run(3, |cluster| async move {
        cluster.manager();
        cluster.create::<Namespace>(json!({"metadata": {"name": "shop"}})).await;
        let containers = json!([{"name": "c", "image": "nginx"}]);
        let pod = json!({"metadata": {"name": "held", "namespace": "shop", "finalizers": ["example.com/hold"]}, "spec": {"containers": containers}});
        cluster.create::<Pod>(pod).await;
        cluster.create::<ConfigMap>(json!({"metadata": {"name": "config", "namespace": "shop"}})).await;
        cluster.delete::<Namespace>("shop", None).await;
        tokio::time::sleep(Duration::from_secs(60)).await;
        assert!(cluster.client.api::<ConfigMap>().get("shop", "config").await.is_ok());
        let free = json!({"metadata": {"finalizers": null}});
        cluster.client.api::<Pod>().patch("shop", "held", None, free).await.unwrap();
        cluster.until_gone::<Namespace>(60, "shop").await;
    });
}

#[test]
fn an_unavailable_api_group_blocks_the_deletion_and_the_status_reports_it() {
    run(4, |cluster| async move {
        cluster.manager();
        cluster.create::<Namespace>(json!({"metadata": {"name": "shop"}})).await;
        let resource = labkit_api::Resource {
            gvk: labkit_api::GroupVersionKind::new("apiregistration.k8s.io", "v1", "APIService"),
            plural: "apiservices".to_owned(),
            scope: labkit_api::Scope::Cluster,
        };
        let service = json!({
            "apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": {"name": "v1.example.com"},
            "spec": {
                "group": "example.com", "version": "v1", "groupPriorityMinimum": 100, "versionPriority": 100,
                "insecureSkipTLSVerify": true, "service": {"namespace": "default", "name": "absent"},
            },
        });
        let service = labkit_api::Object::from_value(service).unwrap();
        cluster.client.create(&resource, &service).await.unwrap();
        tokio::time::sleep(Duration::from_secs(5)).await;
        cluster.delete::<Namespace>("shop", None).await;
        tokio::time::sleep(Duration::from_secs(60)).await;
        let shop: Namespace = cluster.get("shop").await.unwrap();
        assert_eq!(
            condition(&shop, "NamespaceDeletionDiscoveryFailure"),
            "Discovery failed for some groups, 1 failing: unable to retrieve the complete list of server APIs: \
             example.com/v1: stale GroupVersion discovery: example.com/v1"
        );
        cluster.client.delete(&resource, "", "v1.example.com", &DeleteOptions::default()).await.unwrap();
        cluster.until_gone::<Namespace>(120, "shop").await;
    });
}

#[test]
fn the_default_service_account_is_recreated() {
    run(3, |cluster| async move {
        cluster.manager();
        let account = || async { cluster.get::<ServiceAccount>("default").await };
        cluster.within(5, "there is one", async || account().await.is_some()).await;
        let first = account().await.unwrap().metadata.uid;
        cluster.delete::<ServiceAccount>("default", None).await;
        cluster
            .within(5, "there is another", async || {
                account().await.is_some_and(|account| account.metadata.uid != first)
            })
            .await;
    });
}
