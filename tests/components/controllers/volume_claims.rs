//! Tests of the claims of ephemeral volumes, and of the expansion of claims.

use std::time::Duration;

use k8s_openapi::api::core::v1::{PersistentVolume, PersistentVolumeClaim, Pod};
use labkit_controllers::ControllerManagerConfig;
use serde_json::json;
use tokio::time::sleep;

use crate::controllers::persistent_volumes::{
    create_claim, create_class, create_volume, wait_for_claim, wait_for_event,
};
use crate::controllers::test_cluster::{TestCluster, run};

async fn create_pod(cluster: &TestCluster) -> Pod {
    let spec = json!({"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}});
    let template = json!({"metadata": {"labels": {"use": "scratch"}}, "spec": spec});
    let pod = json!({
        "metadata": {"name": "my-pod", "namespace": "default"},
        "spec": {"containers": [{"name": "c", "image": "nginx:1"}],
            "volumes": [{"name": "my-data", "ephemeral": {"volumeClaimTemplate": template}}]},
    });
    cluster.create(pod).await
}

#[test]
fn an_ephemeral_volume_has_a_claim_as_long_as_its_pod_exists() {
    run(1, |cluster| async move {
        cluster.manager();
        let pod = create_pod(&cluster).await;
        wait_for_claim(&cluster, "my-pod-my-data", "Pending").await;
        let claim: PersistentVolumeClaim = cluster.get("my-pod-my-data").await.unwrap();
        assert_eq!(claim.metadata.labels.unwrap()["use"], "scratch");
        assert_eq!(Some(&claim.metadata.owner_references.unwrap()[0].uid), pod.metadata.uid.as_ref());
        cluster.delete::<Pod>("my-pod", None).await;
        wait_for_claim(&cluster, "my-pod-my-data", "gone").await;
    });
}

#[test]
fn a_pod_does_not_take_over_a_claim_with_the_name_of_its_own() {
    run(2, |cluster| async move {
        cluster.manager();
        create_claim(&cluster, "my-pod-my-data", json!({})).await;
        create_pod(&cluster).await;
        let message = "ephemeral volume my-data: PVC default/my-pod-my-data was not created for pod default/my-pod \
                       (pod is not owner)";
        wait_for_event(&cluster, "FailedBinding", message).await;
        sleep(Duration::from_secs(100)).await;
        cluster.delete::<PersistentVolumeClaim>("my-pod-my-data", None).await;
        sleep(Duration::from_secs(1)).await;
        let claim: PersistentVolumeClaim = cluster.get("my-pod-my-data").await.unwrap();
        assert_eq!(claim.metadata.owner_references.unwrap()[0].name, "my-pod");
    });
}

/// Requests 5Gi for a claim. Returns the capacities of the claim and of its volume, a minute later.
async fn expand(cluster: &TestCluster, name: &str) -> [String; 2] {
    wait_for_claim(cluster, name, "Bound").await;
    let patch = json!({"spec": {"resources": {"requests": {"storage": "5Gi"}}}});
    cluster.patch::<PersistentVolumeClaim>(name, patch).await;
    sleep(Duration::from_secs(60)).await;
    let claim: PersistentVolumeClaim = cluster.get(name).await.unwrap();
    let volume: PersistentVolume = cluster.get(&claim.spec.unwrap().volume_name.unwrap()).await.unwrap();
    [claim.status.unwrap().capacity, volume.spec.unwrap().capacity]
        .map(|capacity| capacity.unwrap()["storage"].0.clone())
}

#[test]
fn a_provisioned_volume_grows_and_others_wait_for_their_resizer() {
    run(3, |cluster| async move {
        cluster.manager_with(
            0,
            ControllerManagerConfig { enable_hostpath_provisioner: true, ..Default::default() },
        );
        create_class(&cluster, "host", "kubernetes.io/host-path", json!({"allowVolumeExpansion": true}))
            .await;
        create_class(&cluster, "hand", "example.com/disk", json!({"allowVolumeExpansion": true})).await;
        create_volume(&cluster, "v", json!({})).await;
        create_claim(&cluster, "own", json!({"storageClassName": "host"})).await;
        create_claim(&cluster, "external", json!({})).await;
        assert_eq!(expand(&cluster, "own").await, ["5Gi", "5Gi"]);
        assert_eq!(
            cluster.messages("VolumeResizeSuccessful").await,
            ["ExpandVolume succeeded for volume default/own"]
        );
        assert_eq!(expand(&cluster, "external").await, ["2Gi", "2Gi"]);
        assert_eq!(
            cluster.messages("ExternalExpanding").await,
            ["waiting for an external controller to expand this PVC"]
        );
    });
}
