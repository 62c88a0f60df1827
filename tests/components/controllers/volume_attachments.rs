//! Tests of the attach-detach controller. The tests act as the attacher of the CSI driver.

use std::time::Duration;

use k8s_openapi::api::core::v1::{Node, Pod};
use labkit_api::{GroupVersionKind, Object, Resource, Scope};
use labkit_client::{DeleteOptions, ListParams, PatchKind};
use labkit_sim::Component;
use serde_json::{Value, json};

use crate::controllers::persistent_volumes::{create_claim, create_volume, wait_for_claim};
use crate::controllers::test_cluster::{TestCluster, name, run};

const DRIVER: &str = "disk.example.com";
const VOLUME: &str = "kubernetes.io/csi/disk.example.com^disk-1";

fn storage(kind: &str) -> Resource {
    let gvk = GroupVersionKind::new("storage.k8s.io", "v1", kind);
    Resource { gvk, plural: format!("{}s", kind.to_lowercase()), scope: Scope::Cluster }
}

async fn create(cluster: &TestCluster, kind: &str, name: &str, spec: Value) {
    let object =
        json!({"apiVersion": "storage.k8s.io/v1", "kind": kind, "metadata": {"name": name}, "spec": spec});
    cluster.client.create(&storage(kind), &Object::from_value(object).unwrap()).await.unwrap();
}

async fn sleep(seconds: u64) {
    tokio::time::sleep(Duration::from_secs(seconds)).await;
}

/// Creates two nodes, a bound claim, and the pod `a` that uses it on worker1. Returns the kubelet of that node.
async fn start(cluster: &TestCluster, access_mode: &str, driver: Option<Value>) -> Component {
    let kubelet = cluster.kubelet(1).await;
    cluster.kubelet(2).await;
    if let Some(driver) = driver {
        create(cluster, "CSIDriver", DRIVER, driver).await;
    }
    let csi = json!({"driver": DRIVER, "volumeHandle": "disk-1"});
    create_volume(cluster, "v", json!({"hostPath": null, "csi": csi, "accessModes": [access_mode]})).await;
    create_claim(cluster, "data", json!({"accessModes": [access_mode]})).await;
    wait_for_claim(cluster, "data", "Bound").await;
    create_pod(cluster, "a", "worker1").await;
    kubelet
}

async fn create_pod(cluster: &TestCluster, name: &str, node: &str) {
    let spec = json!({"nodeName": node, "containers": [{"name": "c", "image": "nginx:1"}],
        "volumes": [{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}]});
    cluster.create::<Pod>(json!({"metadata": {"name": name, "namespace": "default"}, "spec": spec})).await;
    sleep(2).await;
    let container = json!({"name": "c", "image": "nginx:1", "imageID": "", "ready": true, "restartCount": 0, "state": {"running": {}}});
    cluster.patch_status::<Pod>(name, json!({"containerStatuses": [container]})).await;
}

async fn attachments(cluster: &TestCluster) -> Vec<Object> {
    cluster.client.list(&storage("VolumeAttachment"), &ListParams::default()).await.unwrap().items
}

/// Returns the nodes of all attachments.
async fn nodes(cluster: &TestCluster) -> Vec<String> {
    let node = |attachment: &Object| attachment.str_at(&["spec", "nodeName"]).unwrap().to_owned();
    attachments(cluster).await.iter().map(node).collect()
}

async fn patch_all(cluster: &TestCluster, subresource: Option<&str>, patch: Value) {
    for attachment in attachments(cluster).await {
        let (resource, name) = (storage("VolumeAttachment"), attachment.metadata.name);
        cluster
            .client
            .patch(&resource, "", &name, subresource, PatchKind::Merge, patch.clone())
            .await
            .unwrap();
    }
    sleep(1).await;
}

async fn attach(cluster: &TestCluster) {
    patch_all(cluster, Some("status"), json!({"status": {"attached": true, "attachError": null}})).await;
}

/// Returns the nodes whose status lists the volume.
async fn listing_nodes(cluster: &TestCluster) -> Vec<String> {
    let lists = |node: &&Node| {
        let mut volumes = node.status.iter().flat_map(|status| status.volumes_attached.iter().flatten());
        volumes.any(|volume| volume.name == VOLUME)
    };
    cluster.list_in::<Node>("").await.iter().filter(lists).map(name).collect()
}

#[test]
fn a_volume_follows_its_pods_from_node_to_node() {
    run(1, |cluster| async move {
        cluster.manager();
        start(&cluster, "ReadWriteOnce", Some(json!({}))).await;
        // `printf disk-1disk.example.comworker1 | sha256sum`
        assert_eq!(
            attachments(&cluster).await[0].metadata.name,
            "csi-5b79190da6e6a6a333a14b0a402e84e3aaefe270848dcc135d2c84034c51a1ee"
        );
        assert_eq!(listing_nodes(&cluster).await, [""; 0]);
        patch_all(&cluster, None, json!({"metadata": {"finalizers": ["example.com/attacher"]}})).await;
        attach(&cluster).await;
        assert_eq!(listing_nodes(&cluster).await, ["worker1"]);
        assert_eq!(
            cluster.messages("SuccessfulAttachVolume").await,
            ["AttachVolume.Attach succeeded for volume \"v\" "]
        );
        create_pod(&cluster, "b", "worker2").await;
        let multi_attach = "Multi-Attach error for volume \"v\" Volume is already used by pod(s) a";
        assert_eq!(cluster.messages("FailedAttachVolume").await, [multi_attach]);
        cluster.delete::<Pod>("a", None).await;
        sleep(5).await;
        assert_eq!(listing_nodes(&cluster).await, [""; 0]);
        assert_eq!(nodes(&cluster).await, ["worker1"], "the attacher has not detached the volume yet");
        patch_all(&cluster, None, json!({"metadata": {"finalizers": null}})).await;
        attach(&cluster).await;
        assert_eq!(nodes(&cluster).await, ["worker2"]);
        assert_eq!(listing_nodes(&cluster).await, ["worker2"]);
    });
}

#[test]
fn a_shared_volume_is_attached_to_several_nodes() {
    run(2, |cluster| async move {
        cluster.manager();
        start(&cluster, "ReadWriteMany", Some(json!({}))).await;
        create_pod(&cluster, "b", "worker2").await;
        attach(&cluster).await;
        assert_eq!(listing_nodes(&cluster).await, ["worker1", "worker2"]);
    });
}

#[test]
fn a_pod_gets_an_event_if_the_attacher_is_silent_or_fails() {
    run(3, |cluster| async move {
        cluster.manager();
        start(&cluster, "ReadWriteOnce", Some(json!({}))).await;
        sleep(120).await;
        patch_all(&cluster, Some("status"), json!({"status": {"attachError": {"message": "no such disk"}}}))
            .await;
        let timeout =
            format!("timed out waiting for external-attacher of {DRIVER} CSI driver to attach volume disk-1");
        let expected = [&timeout, "no such disk"]
            .map(|why| format!("AttachVolume.Attach failed for volume \"v\" : {why}"));
        assert_eq!(cluster.messages("FailedAttachVolume").await, expected);
    });
}

#[test]
fn nothing_is_attached_unless_a_driver_requires_it() {
    for driver in [None, Some(json!({"attachRequired": false}))] {
        run(4, |cluster| async move {
            cluster.manager();
            start(&cluster, "ReadWriteOnce", driver).await;
            assert_eq!(nodes(&cluster).await, [""; 0]);
        });
    }
}

#[test]
fn a_new_manager_detaches_only_its_own_unused_attachments() {
    run(5, |cluster| async move {
        let manager = cluster.manager();
        start(&cluster, "ReadWriteMany", Some(json!({}))).await;
        create_pod(&cluster, "b", "worker2").await;
        attach(&cluster).await;
        manager.kill().await;
        cluster.delete::<Pod>("a", None).await;
        let spec = json!({"attacher": DRIVER, "nodeName": "other", "source": {"persistentVolumeName": "v"}});
        create(&cluster, "VolumeAttachment", "made-by-hand", spec).await;
        cluster.manager();
        sleep(30).await;
        assert_eq!(nodes(&cluster).await, ["worker2", "other"]);
        assert_eq!(listing_nodes(&cluster).await, ["worker2"]);
    });
}

/// Attaches the volume to worker1, which then fails. The pod `b` waits for the volume on worker2.
async fn fail_node(cluster: &TestCluster) {
    cluster.manager();
    let kubelet = start(cluster, "ReadWriteOnce", Some(json!({}))).await;
    attach(cluster).await;
    kubelet.kill().await;
    create_pod(cluster, "b", "worker2").await;
    sleep(900).await;
    assert!(cluster.get::<Pod>("a").await.unwrap().metadata.deletion_timestamp.is_some());
    assert_eq!(nodes(cluster).await, ["worker1"], "an evicted pod may still run");
}

#[test]
fn a_failed_node_loses_its_volume_six_minutes_after_its_pod_is_gone() {
    run(6, |cluster| async move {
        fail_node(&cluster).await;
        let options = DeleteOptions { grace_period_seconds: Some(0), ..DeleteOptions::default() };
        cluster.client.api::<Pod>().delete("default", "a", &options).await.unwrap();
        sleep(359).await;
        assert_eq!(nodes(&cluster).await, ["worker1"]);
        sleep(2).await;
        assert_eq!(nodes(&cluster).await, ["worker2"]);
    });
}

#[test]
fn a_node_that_is_out_of_service_loses_its_pods_and_volumes() {
    run(7, |cluster| async move {
        fail_node(&cluster).await;
        let taint = json!({"key": "node.kubernetes.io/out-of-service", "value": "nodeshutdown", "effect": "NoExecute"});
        cluster.patch::<Node>("worker1", json!({"spec": {"taints": [taint]}})).await;
        sleep(21).await;
        assert!(cluster.get::<Pod>("a").await.is_none());
        assert_eq!(nodes(&cluster).await, ["worker2"]);
    });
}
