//! Tests of pods with persistent volumes. The tests act as the attach-detach controller.

use std::time::Duration;

use k8s_openapi::api::core::v1::Node;
use labkit_api::{GroupVersionKind, Object, Resource, Scope};
use serde_json::{Value, json};

use crate::node::test_cluster::{TestCluster, run};

async fn create(cluster: &TestCluster, api_version: &str, kind: &str, name: &str, spec: Value) {
    let is_claim = kind == "PersistentVolumeClaim";
    let (scope, namespace) = if is_claim { (Scope::Namespaced, "default") } else { (Scope::Cluster, "") };
    let gvk = GroupVersionKind::parse(api_version, kind);
    let resource = Resource { gvk, plural: format!("{}s", kind.to_lowercase()), scope };
    let metadata = json!({"name": name, "namespace": namespace});
    let object = json!({"apiVersion": api_version, "kind": kind, "metadata": metadata, "spec": spec});
    cluster.client.create(&resource, &Object::from_value(object).unwrap()).await.unwrap();
}

/// Creates a pod with a volume of the driver that has the same name.
async fn create_pod(cluster: &TestCluster, name: &str) {
    let (modes, size) = (["ReadWriteOnce"], json!({"storage": "1Gi"}));
    let volume =
        json!({"accessModes": modes, "capacity": size, "csi": {"driver": name, "volumeHandle": "disk"}});
    create(cluster, "v1", "PersistentVolume", name, volume).await;
    let claim = json!({"accessModes": modes, "resources": {"requests": size}, "volumeName": name});
    create(cluster, "v1", "PersistentVolumeClaim", name, claim).await;
    let spec = json!({"nodeName": "worker1", "containers": [{"name": "c", "image": "nginx"}],
        "volumes": [{"name": "v", "persistentVolumeClaim": {"claimName": name}}]});
    cluster.pod(name, spec).await;
}

#[test]
fn a_claim_on_a_host_path_volume_mounts_the_directory_of_the_node() {
    run(1, 1, |cluster| async move {
        let (modes, size) = (["ReadWriteOnce"], json!({"storage": "1Gi"}));
        let volume = json!({"accessModes": modes, "capacity": size, "hostPath": {"path": "/mnt/data"}});
        create(&cluster, "v1", "PersistentVolume", "data", volume).await;
        let claim = json!({"accessModes": modes, "resources": {"requests": size}, "volumeName": "data"});
        create(&cluster, "v1", "PersistentVolumeClaim", "data", claim).await;
        let container =
            json!({"name": "c", "image": "nginx", "volumeMounts": [{"name": "v", "mountPath": "/v"}]});
        let volumes = json!([{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}]);
        cluster
            .pod("web", json!({"nodeName": "worker1", "containers": [container], "volumes": volumes}))
            .await;
        cluster.until_ready("web").await;
        cluster.exec("web", &["sh", "-c", "echo kept > /v/file"]).await;
        assert_eq!(cluster.machine("worker1").read_file("/mnt/data/file").unwrap(), "kept\n");
    });
}

#[test]
fn a_pod_waits_for_the_path_of_a_local_volume() {
    run(1, 1, |cluster| async move {
        let (modes, size) = (["ReadWriteOnce"], json!({"storage": "1Gi"}));
        let term = json!({"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]});
        let volume = json!({"accessModes": modes, "capacity": size, "local": {"path": "/mnt/ssd"},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}});
        create(&cluster, "v1", "PersistentVolume", "v", volume).await;
        let claim = json!({"accessModes": modes, "resources": {"requests": size}, "volumeName": "v"});
        create(&cluster, "v1", "PersistentVolumeClaim", "data", claim).await;
        let volumes = json!([{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}]);
        cluster.pod("db", json!({"nodeName": "worker1", "volumes": volumes})).await;
        let error = "FailedMount: MountVolume.NewMounter initialization failed for volume \"v\" : path \"/mnt/ssd\" does not exist";
        cluster.until_event("db", error).await;
        cluster.on_node("mkdir -p /mnt/ssd").await;
        cluster.until_ready("db").await;
    });
}

#[test]
fn a_pod_waits_for_its_volume_if_the_driver_requires_attaching() {
    run(1, 1, |cluster| async move {
        for (driver, is_required) in [("block", true), ("file", false)] {
            create(
                &cluster,
                "storage.k8s.io/v1",
                "CSIDriver",
                driver,
                json!({"attachRequired": is_required}),
            )
            .await;
        }
        for name in ["block", "file", "unknown"] {
            create_pod(&cluster, name).await;
        }
        cluster.until_ready("file").await;
        cluster.until_event("file", "Simulated: labkit: the volume driver file does not run here").await;
        let error = "FailedMount: MountVolume.MountDevice failed for volume \"unknown\" : kubernetes.io/csi: attacher.MountDevice \
                     failed to create newCsiDriverClient: driver name unknown not found in the list of registered CSI drivers";
        cluster.until_event("unknown", error).await;
        tokio::time::sleep(Duration::from_secs(60)).await;
        cluster.until_waiting("block", "ContainerCreating").await;
        let volume = json!({"name": "kubernetes.io/csi/block^disk", "devicePath": ""});
        let status = json!({"status": {"volumesAttached": [volume]}});
        cluster.client.api::<Node>().patch("", "worker1", Some("status"), status).await.unwrap();
        cluster.until_ready("block").await;
    });
}

#[test]
fn fs_group_changes_a_disk_unless_the_policy_trusts_its_root() {
    run(1, 1, |cluster| async move {
        let (modes, size) = (["ReadWriteOnce"], json!({"storage": "1Gi"}));
        let term = json!({"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]});
        let volume = json!({"accessModes": modes, "capacity": size, "local": {"path": "/mnt/ssd"},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}});
        create(&cluster, "v1", "PersistentVolume", "v", volume).await;
        let claim = json!({"accessModes": modes, "resources": {"requests": size}, "volumeName": "v"});
        create(&cluster, "v1", "PersistentVolumeClaim", "data", claim).await;
        let container =
            json!({"name": "c", "image": "nginx", "volumeMounts": [{"name": "v", "mountPath": "/v"}]});
        let volumes = json!([{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}]);
        for (name, policy, expected) in [
            ("a", "OnRootMismatch", "660 5:7\n"),
            ("b", "OnRootMismatch", "600 5:6\n"),
            ("c", "Always", "660 5:7\n"),
        ] {
            cluster.on_node("mkdir -p /mnt/ssd; cd /mnt/ssd; touch f; chown 5:6 f; chmod 600 f").await;
            let context = json!({"fsGroup": 7, "fsGroupChangePolicy": policy});
            let spec = json!({"nodeName": "worker1", "securityContext": context, "containers": [container], "volumes": volumes});
            cluster.pod(name, spec).await;
            cluster.until_ready(name).await;
            assert_eq!(cluster.exec(name, &["stat", "-c", "%a %u:%g", "/v/f"]).await, expected, "{name}");
        }
    });
}
