//! Volumes as files in containers.

use std::time::Duration;

use serde_json::{Value, json};

use crate::node::test_cluster;

fn with_volume(volume: Value, mounts: Value) -> Value {
    json!({"volumes": [volume], "containers": [{"name": "c", "image": "nginx", "volumeMounts": mounts}]})
}

#[test]
fn a_config_map_is_mounted_and_updated() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.put("ConfigMap", "gauge", json!({"unit": "bar"})).await;
        let mounts = json!([
            {"name": "v", "mountPath": "/cfg"},
            {"name": "v", "mountPath": "/etc/unit", "subPath": "unit"},
        ]);
        cluster.pod("web", with_volume(json!({"name": "v", "configMap": {"name": "gauge"}}), mounts)).await;
        cluster.until_ready("web").await;
        assert_eq!(cluster.exec("web", &["cat", "/cfg/unit", "/etc/unit"]).await, "barbar");
        let refused = cluster.exec("web", &["sh", "-c", "echo x > /cfg/unit"]).await;
        assert!(refused.contains("Read-only file system"), "{refused}");
        let began = cluster.world.clock().elapsed();
        cluster.put("ConfigMap", "gauge", json!({"unit": "psi", "max": "7"})).await;
        cluster
            .until("the file changes", async |cluster| {
                cluster.exec("web", &["cat", "/cfg/unit"]).await == "psi"
            })
            .await;
        assert!(cluster.world.clock().elapsed() - began <= Duration::from_secs(61));
        assert_eq!(cluster.exec("web", &["ls", "/cfg"]).await, "max\nunit\n");
        assert!(cluster.exec("web", &["mount"]).await.contains("/dev/sda1 on /cfg type ext4 (ro,"));
        assert_eq!(cluster.exec("web", &["cat", "/etc/unit"]).await, "bar", "a subPath stays");
    });
}

#[test]
fn a_pod_without_its_secret_does_not_start() {
    test_cluster::run(1, 1, |cluster| async move {
        let volume = json!({"name": "keys", "secret": {"secretName": "door-keys", "defaultMode": 0o400}});
        cluster.pod("porter", with_volume(volume, json!([{"name": "keys", "mountPath": "/keys"}]))).await;
        let expected =
            "FailedMount: MountVolume.SetUp failed for volume \"keys\" : secret \"door-keys\" not found";
        cluster.until_event("porter", expected).await;
        tokio::time::sleep(Duration::from_secs(10)).await;
        let pod = cluster.get("porter").await;
        let state = &pod["status"]["containerStatuses"][0]["state"];
        assert_eq!(pod["status"]["phase"], "Pending");
        assert_eq!(state["waiting"]["reason"], "ContainerCreating");
        assert_eq!(cluster.records("RunPodSandbox").len(), 0);
        cluster.put("Secret", "door-keys", json!({"front": "1234"})).await;
        cluster.until_ready("porter").await;
        assert_eq!(cluster.exec("porter", &["cat", "/keys/front"]).await, "1234");
        assert!(cluster.exec("porter", &["ls", "-lL", "/keys"]).await.contains("\n-r--------"));
        assert!(cluster.exec("porter", &["mount"]).await.contains("tmpfs on /keys type tmpfs (ro,"));
    });
}

#[test]
fn the_containers_of_a_pod_share_an_empty_directory() {
    test_cluster::run(1, 1, |cluster| async move {
        let mounts = json!([{"name": "work", "mountPath": "/work"}]);
        let fill = json!({"name": "fill", "image": "busybox", "command": ["sh", "-c", "echo made > /work/it"], "volumeMounts": mounts});
        let mut spec = with_volume(json!({"name": "work", "emptyDir": {}}), mounts);
        spec["initContainers"] = json!([fill]);
        cluster.pod("web", spec).await;
        cluster.until_ready("web").await;
        assert_eq!(cluster.exec("web", &["cat", "/work/it"]).await, "made\n");
        cluster.exec("web", &["sh", "-c", "echo kept > /work/more; kill 1"]).await;
        cluster.until_restarted("web").await;
        cluster.until_ready("web").await;
        assert_eq!(cluster.exec("web", &["cat", "/work/more"]).await, "kept\n");
    });
}

#[test]
fn the_pods_own_fields_are_files() {
    test_cluster::run(1, 1, |cluster| async move {
        let items = json!([{"path": "name", "fieldRef": {"fieldPath": "metadata.name"}},
            {"path": "cpu", "resourceFieldRef": {"containerName": "c", "resource": "limits.cpu"}}]);
        let sources = json!([{"downwardAPI": {"items": items}}]);
        let volume = json!({"name": "v", "projected": {"sources": sources}});
        cluster.pod("web", with_volume(volume, json!([{"name": "v", "mountPath": "/pod"}]))).await;
        cluster.until_ready("web").await;
        assert_eq!(cluster.exec("web", &["cat", "/pod/name", "/pod/cpu"]).await, "web4");
    });
}

#[test]
fn a_container_gets_a_token_that_is_renewed() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.put("ServiceAccount", "robot", Value::Null).await;
        cluster.put("ConfigMap", "kube-root-ca.crt", json!({"ca.crt": "the CA"})).await;
        let container = json!({"name": "c", "image": "busybox", "command": ["sleep", "infinity"]});
        cluster.pod("web", json!({"serviceAccountName": "robot", "containers": [container]})).await;
        cluster.until_ready("web").await;
        let pod = cluster.get("web").await;
        assert!(pod["spec"]["volumes"][0]["name"].as_str().unwrap().starts_with("kube-api-access-"));

        let read = "cd /var/run/secrets/kubernetes.io/serviceaccount; cat ca.crt namespace; echo; cat token";
        let token = async || {
            let printed = cluster.exec("web", &["sh", "-c", read]).await;
            printed.strip_prefix("the CAdefault\n").unwrap().to_owned()
        };
        let first = token().await;
        assert_eq!(first.split('.').count(), 3);
        tokio::time::sleep(Duration::from_secs(2800)).await;
        assert_eq!(token().await, first);
        tokio::time::sleep(Duration::from_secs(200)).await;
        assert_ne!(token().await, first, "it is renewed after four fifths of its lifetime");

        let without = json!({"serviceAccountName": "robot", "automountServiceAccountToken": false,
            "containers": [{"name": "c", "image": "nginx"}]});
        cluster.pod("without", without).await;
        assert_eq!(cluster.get("without").await["spec"]["volumes"], Value::Null);
    });
}

#[test]
fn an_image_is_mounted_read_only() {
    test_cluster::run(1, 1, |cluster| async move {
        let volume = json!({"name": "v", "image": {"reference": "quay.io/crio/artifact:v2"}});
        let mounts = json!([{"name": "v", "mountPath": "/all"}, {"name": "v", "mountPath": "/part", "subPath": "dir"}]);
        cluster.pod("web", with_volume(volume, mounts)).await;
        cluster.until_ready("web").await;
        assert_eq!(
            cluster.exec("web", &["cat", "/all/file", "/all/dir/file", "/part/file"]).await,
            "2\n1\n1\n"
        );
        let refused = cluster.exec("web", &["touch", "/all/new"]).await;
        assert!(refused.contains("Read-only file system"), "{refused}");
        assert_eq!(cluster.records("PullImage").len(), 2, "the container's image and the volume's");
    });
}

#[test]
fn a_container_waits_for_an_image_volume_that_cannot_be_mounted() {
    test_cluster::run(1, 1, |cluster| async move {
        for (name, image, sub_path, reason) in [
            ("typo", json!({"reference": "nginx:latst"}), "", "ImagePullBackOff"),
            ("never", json!({"reference": "alpine", "pullPolicy": "Never"}), "", "ErrImageNeverPull"),
            ("path", json!({"reference": "debian"}), "nowhere", "ImageVolumeMountFailed"),
        ] {
            let mounts = json!([{"name": "v", "mountPath": "/v", "subPath": sub_path}]);
            cluster.pod(name, with_volume(json!({"name": "v", "image": image}), mounts)).await;
            cluster.until_waiting(name, reason).await;
        }
        assert_eq!(cluster.records("CreateContainer").len(), 0);
    });
}

#[test]
fn an_ephemeral_volume_mounts_only_the_bound_claim_of_its_pod() {
    test_cluster::run(1, 1, |cluster| async move {
        let claim = json!({"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}});
        let volume = json!({"name": "v", "ephemeral": {"volumeClaimTemplate": {"spec": claim}}});
        let mut spec = with_volume(volume, json!([{"name": "v", "mountPath": "/v"}]));
        spec["nodeName"] = json!("worker1");
        cluster.pod("owner", spec.clone()).await;
        cluster.pod("other", spec).await;
        let uid = cluster.get("owner").await["metadata"]["uid"].clone();
        let owners =
            json!([{"apiVersion": "v1", "kind": "Pod", "name": "owner", "uid": uid, "controller": true}]);
        let claims = cluster.client.api::<k8s_openapi::api::core::v1::PersistentVolumeClaim>();
        for name in ["owner-v", "other-v"] {
            let metadata = json!({"name": name, "namespace": "default", "ownerReferences": owners});
            claims
                .create(&serde_json::from_value(json!({"metadata": metadata, "spec": claim})).unwrap())
                .await
                .unwrap();
        }
        cluster.until_event("owner", "FailedMount: Unable to attach or mount volumes").await;
        let volume = json!({"metadata": {"name": "disk"}, "spec": {"accessModes": ["ReadWriteOnce"],
            "capacity": {"storage": "1Gi"}, "nfs": {"server": "files", "path": "/"}}});
        let volumes = cluster.client.api::<k8s_openapi::api::core::v1::PersistentVolume>();
        volumes.create(&serde_json::from_value(volume).unwrap()).await.unwrap();
        claims.patch("default", "owner-v", None, json!({"spec": {"volumeName": "disk"}})).await.unwrap();
        cluster.until_ready("owner").await;
        cluster.exec("owner", &["sh", "-c", "echo kept > /v/file"]).await;
        let uid = claims.get("default", "owner-v").await.unwrap().metadata.uid.unwrap();
        let on_node = cluster.machine("worker1").read_file(&format!("/var/lib/kubelet/claims/{uid}/file"));
        assert_eq!(on_node.unwrap(), "kept\n");
        let events = cluster.events("other").await;
        assert!(events.iter().any(|event| event.ends_with("(pod is not owner)")), "{events:#?}");
    });
}
