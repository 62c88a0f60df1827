use std::time::Duration;

use k8s_openapi::api::apps::v1::{Deployment, ReplicaSet};
use k8s_openapi::api::core::v1::{ConfigMap, Node, Pod, Secret};
use serde_json::{Value, json};

use crate::controllers::test_cluster::{name, run};

#[test]
fn background_deletion_deletes_the_owner_before_its_dependents() {
    run(1, |cluster| async move {
        cluster.start_web(2, 2).await;
        cluster.delete::<Deployment>("web", None).await;
        assert!(cluster.get::<Deployment>("web").await.is_none());
        cluster
            .within(30, "all is gone", async || {
                cluster.replica_sets().await.is_empty() && cluster.pods().await.is_empty()
            })
            .await;
    });
}

#[test]
fn foreground_deletion_deletes_the_owner_last() {
    run(2, |cluster| async move {
        cluster.start_web(2, 2).await;
        cluster.delete::<Deployment>("web", Some("Foreground")).await;
        let web: Deployment = cluster.get("web").await.unwrap();
        assert_eq!(web.metadata.finalizers, Some(vec!["foregroundDeletion".to_owned()]));
        cluster
            .within(30, "the deployment is gone", async || {
                let gone = cluster.get::<Deployment>("web").await.is_none();
                assert!(!gone || cluster.replica_sets().await.is_empty(), "its replica set goes before it");
                gone
            })
            .await;
        assert!(cluster.pods().await.is_empty());
    });
}

#[test]
fn orphan_deletion_keeps_the_dependents() {
    run(3, |cluster| async move {
        cluster.start_web(2, 2).await;
        cluster.delete::<Deployment>("web", Some("Orphan")).await;
        cluster.until_gone::<Deployment>(30, "web").await;
        tokio::time::sleep(Duration::from_secs(30)).await;
        let sets = cluster.replica_sets().await;
        assert_eq!(sets.len(), 1);
        assert_eq!(sets[0].metadata.owner_references.clone().unwrap_or_default(), []);
        assert_eq!(cluster.ready_pods().await, 2);
    });
}

fn owned_by(kind: &str, owner: &str, uid: &str) -> Value {
    json!({"apiVersion": "v1", "kind": kind, "name": owner, "uid": uid})
}

#[test]
fn an_object_with_a_missing_owner_is_deleted() {
    run(4, |cluster| async move {
        cluster.manager();
        tokio::time::sleep(Duration::from_secs(1)).await;
        let owners = [owned_by("ConfigMap", "nobody", "00000000-0000-0000-0000-000000000000")];
        let secret = json!({"metadata": {"name": "lost", "namespace": "default", "ownerReferences": owners}});
        cluster.create::<Secret>(secret).await;
        cluster.until_gone::<Secret>(10, "lost").await;
    });
}

#[test]
fn an_object_stays_while_one_of_its_owners_exists() {
    run(5, |cluster| async move {
        cluster.manager();
        tokio::time::sleep(Duration::from_secs(1)).await;
        let owner = |name: &str| json!({"metadata": {"name": name, "namespace": "default"}});
        let (a, b) =
            (cluster.create::<ConfigMap>(owner("a")).await, cluster.create::<ConfigMap>(owner("b")).await);
        let uid = |owner: &ConfigMap| owner.metadata.uid.clone().unwrap();
        let owners = [owned_by("ConfigMap", "a", &uid(&a)), owned_by("ConfigMap", "b", &uid(&b))];
        let secret =
            json!({"metadata": {"name": "shared", "namespace": "default", "ownerReferences": owners}});
        cluster.create::<Secret>(secret).await;
        cluster.delete::<ConfigMap>("a", None).await;
        cluster
            .within(10, "one owner is left", async || {
                cluster.get::<Secret>("shared").await.unwrap().metadata.owner_references.unwrap().len() == 1
            })
            .await;
        cluster.delete::<ConfigMap>("b", None).await;
        cluster.until_gone::<Secret>(10, "shared").await;
    });
}

/// Kinds that nothing else in a cluster owns are collected, too.
#[test]
fn a_role_is_deleted_with_the_role_that_owns_it() {
    run(8, |cluster| async move {
        cluster.manager();
        tokio::time::sleep(Duration::from_secs(1)).await;
        let role = |name: &str, owners: Value| {
            let metadata = json!({"name": name, "namespace": "default", "ownerReferences": owners});
            json!({"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role", "metadata": metadata})
        };
        let roles = "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles";
        let create = async |role: Value| {
            let (code, body) = cluster.client.raw(http::Method::POST, roles, Some(role)).await.unwrap();
            assert_eq!(code, 201);
            serde_json::from_slice::<Value>(&body).unwrap()["metadata"]["uid"].as_str().unwrap().to_owned()
        };
        let owner = create(role("owner", json!([]))).await;
        let api_version = "rbac.authorization.k8s.io/v1";
        let reference = json!([{"apiVersion": api_version, "kind": "Role", "name": "owner", "uid": owner}]);
        create(role("owned", reference)).await;
        let path = format!("{roles}/owner");
        cluster.client.raw(http::Method::DELETE, &path, None).await.unwrap();
        cluster
            .within(10, "the owned role is gone", async || {
                let path = format!("{roles}/owned");
                cluster.client.raw(http::Method::GET, &path, None).await.unwrap().0 == 404
            })
            .await;
    });
}

#[test]
fn an_owner_in_another_namespace_is_ignored_with_an_event() {
    run(6, |cluster| async move {
        cluster.manager();
        tokio::time::sleep(Duration::from_secs(1)).await;
        let far = json!({"metadata": {"name": "far", "namespace": "kube-system"}});
        let far: ConfigMap = cluster.create(far).await;
        let owners = [owned_by("ConfigMap", "far", far.metadata.uid.as_deref().unwrap())];
        let secret = json!({"metadata": {"name": "lost", "namespace": "default", "ownerReferences": owners}});
        cluster.create::<Secret>(secret).await;
        cluster.until_gone::<Secret>(10, "lost").await;
        let events = cluster.messages("OwnerRefInvalidNamespace").await;
        assert!(events[0].ends_with("does not exist in namespace \"default\""), "{events:?}");
    });
}

#[test]
fn pods_of_a_deleted_node_are_deleted_after_the_quarantine() {
    run(7, |cluster| async move {
        let kubelets = cluster.start_web(2, 2).await;
        kubelets[1].kill().await;
        let on_it: Vec<Pod> = cluster
            .pods()
            .await
            .into_iter()
            .filter(|pod| pod.spec.as_ref().unwrap().node_name.as_deref() == Some("worker2"))
            .collect();
        let deleted_at = cluster.world.clock().elapsed();
        cluster.delete::<Node>("worker2", None).await;
        let gone_at = cluster.until_gone::<Pod>(90, &name(&on_it[0])).await;
        let after = (gone_at - deleted_at).as_secs();
        assert!((40..=61).contains(&after), "after {after} s");
        cluster.available("web", 2).await;
        assert!(cluster.replica_sets().await.len() == 1 && cluster.get::<ReplicaSet>("web").await.is_none());
    });
}
