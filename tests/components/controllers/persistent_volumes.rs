use std::time::Duration;

use k8s_openapi::api::core::v1::{PersistentVolume, PersistentVolumeClaim, Pod};
use k8s_openapi::api::storage::v1::StorageClass;
use labkit_controllers::ControllerManagerConfig;
use serde_json::{Value, json};

use crate::controllers::test_cluster::{TestCluster, run};

pub async fn create_volume(cluster: &TestCluster, name: &str, spec: Value) {
    let mut volume = json!({
        "metadata": {"name": name},
        "spec": {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "2Gi"}, "storageClassName": "hand",
            "hostPath": {"path": "/srv/data"}},
    });
    labkit_api::patch::merge_patch(&mut volume["spec"], &spec);
    cluster.create::<PersistentVolume>(volume).await;
}

pub async fn create_claim(cluster: &TestCluster, name: &str, spec: Value) {
    let mut claim = json!({
        "metadata": {"name": name, "namespace": "default"},
        "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}},
            "storageClassName": "hand"},
    });
    labkit_api::patch::merge_patch(&mut claim["spec"], &spec);
    cluster.create::<PersistentVolumeClaim>(claim).await;
}

pub async fn create_class(cluster: &TestCluster, name: &str, provisioner: &str, more: Value) {
    let mut class = json!({"metadata": {"name": name}, "provisioner": provisioner});
    labkit_api::patch::merge_patch(&mut class, &more);
    cluster.create::<StorageClass>(class).await;
}

async fn volume_phase(cluster: &TestCluster, name: &str) -> String {
    let volume = cluster.get::<PersistentVolume>(name).await;
    volume.and_then(|volume| volume.status?.phase).unwrap_or_else(|| "gone".to_owned())
}

async fn claim_phase(cluster: &TestCluster, name: &str) -> String {
    let claim = cluster.get::<PersistentVolumeClaim>(name).await;
    claim.and_then(|claim| claim.status?.phase).unwrap_or_else(|| "gone".to_owned())
}

async fn wait_for_volume(cluster: &TestCluster, name: &str, phase: &str) {
    let what = format!("the volume {name} is {phase}");
    cluster.within(30, &what, async || volume_phase(cluster, name).await == phase).await;
}

pub async fn wait_for_claim(cluster: &TestCluster, name: &str, phase: &str) {
    let what = format!("the claim {name} is {phase}");
    cluster.within(30, &what, async || claim_phase(cluster, name).await == phase).await;
}

pub async fn wait_for_event(cluster: &TestCluster, reason: &str, message: &str) {
    let what = format!("there is an event {reason}: {message}");
    let has_event = || async { cluster.messages(reason).await.iter().any(|event| event.contains(message)) };
    cluster.within(30, &what, has_event).await;
}

#[test]
fn a_claim_is_bound_to_the_smallest_volume_that_fits() {
    run(1, |cluster| async move {
        cluster.manager();
        create_volume(&cluster, "large", json!({"capacity": {"storage": "5Gi"}})).await;
        create_volume(&cluster, "fits", json!({})).await;
        create_volume(&cluster, "small", json!({"capacity": {"storage": "512Mi"}})).await;
        for name in ["large", "fits", "small"] {
            wait_for_volume(&cluster, name, "Available").await;
        }
        create_claim(&cluster, "mine", json!({})).await;
        wait_for_claim(&cluster, "mine", "Bound").await;
        wait_for_volume(&cluster, "fits", "Bound").await;
        let claim: PersistentVolumeClaim = cluster.get("mine").await.unwrap();
        let volume: PersistentVolume = cluster.get("fits").await.unwrap();
        assert_eq!(claim.spec.as_ref().unwrap().volume_name.as_deref(), Some("fits"));
        let status = claim.status.as_ref().unwrap();
        assert_eq!(status.capacity.as_ref().unwrap()["storage"].0, "2Gi");
        assert_eq!(status.access_modes, Some(vec!["ReadWriteOnce".to_owned()]));
        assert_eq!(volume.spec.unwrap().claim_ref.unwrap().uid, claim.metadata.uid);
        let annotations = claim.metadata.annotations.unwrap();
        assert_eq!(annotations["pv.kubernetes.io/bind-completed"], "yes");
        assert_eq!(annotations["pv.kubernetes.io/bound-by-controller"], "yes");
        assert_eq!(volume_phase(&cluster, "large").await, "Available");
    });
}

#[test]
fn a_pending_claim_finds_a_later_volume_at_the_next_resync() {
    run(2, |cluster| async move {
        cluster.manager();
        create_claim(&cluster, "first", json!({"storageClassName": ""})).await;
        create_claim(&cluster, "second", json!({"storageClassName": ""})).await;
        let message = "no persistent volumes available for this claim and no storage class is set";
        wait_for_event(&cluster, "FailedBinding", message).await;
        create_volume(&cluster, "v", json!({"storageClassName": null})).await;
        wait_for_claim(&cluster, "first", "Bound").await;
        assert_eq!(claim_phase(&cluster, "second").await, "Pending");
    });
}

#[test]
fn a_released_volume_is_retained_or_deleted() {
    run(3, |cluster| async move {
        cluster.manager();
        for (name, policy, path) in
            [("kept", "Retain", "/srv/a"), ("deleted", "Delete", "/tmp/a"), ("failed", "Delete", "/srv/b")]
        {
            let policy = json!({"persistentVolumeReclaimPolicy": policy, "hostPath": {"path": path}});
            create_volume(&cluster, name, policy).await;
        }
        for claim in ["kept", "deleted", "failed"] {
            create_claim(&cluster, claim, json!({"volumeName": claim})).await;
            wait_for_claim(&cluster, claim, "Bound").await;
            cluster.delete::<PersistentVolumeClaim>(claim, None).await;
            wait_for_claim(&cluster, claim, "gone").await;
        }
        wait_for_volume(&cluster, "kept", "Released").await;
        wait_for_volume(&cluster, "deleted", "gone").await;
        wait_for_volume(&cluster, "failed", "Failed").await;
        let message = "host_path deleter only supports /tmp/.+ but received provided /srv/b";
        wait_for_event(&cluster, "VolumeFailedDelete", message).await;
        // A new claim of the same name does not get the old data, until the administrator clears the reference.
        create_claim(&cluster, "kept", json!({})).await;
        tokio::time::sleep(Duration::from_secs(20)).await;
        assert_eq!(claim_phase(&cluster, "kept").await, "Pending");
        cluster.patch::<PersistentVolume>("kept", json!({"spec": {"claimRef": null}})).await;
        wait_for_claim(&cluster, "kept", "Bound").await;
    });
}

#[test]
fn a_claim_is_lost_with_its_volume() {
    run(4, |cluster| async move {
        cluster.manager();
        create_volume(&cluster, "v", json!({})).await;
        create_claim(&cluster, "mine", json!({})).await;
        wait_for_claim(&cluster, "mine", "Bound").await;
        cluster.delete::<PersistentVolume>("v", None).await;
        tokio::time::sleep(Duration::from_secs(5)).await;
        assert_eq!(volume_phase(&cluster, "v").await, "Bound", "the finalizer protects a bound volume");
        cluster.patch::<PersistentVolume>("v", json!({"metadata": {"finalizers": null}})).await;
        wait_for_claim(&cluster, "mine", "Lost").await;
        let message = "Bound claim has lost its PersistentVolume. Data on the volume is lost!";
        wait_for_event(&cluster, "ClaimLost", message).await;
    });
}

#[test]
fn a_named_volume_has_to_fit() {
    run(5, |cluster| async move {
        cluster.manager();
        create_volume(&cluster, "v", json!({})).await;
        create_claim(
            &cluster,
            "large",
            json!({"volumeName": "v", "resources": {"requests": {"storage": "9Gi"}}}),
        )
        .await;
        let message = "Cannot bind to requested volume \"v\": requested PV is too small";
        wait_for_event(&cluster, "VolumeMismatch", message).await;
        create_claim(&cluster, "fits", json!({"volumeName": "v"})).await;
        wait_for_claim(&cluster, "fits", "Bound").await;
        wait_for_event(&cluster, "FailedBinding", "volume \"v\" already bound to a different claim.").await;
        assert_eq!(claim_phase(&cluster, "large").await, "Pending");
    });
}

#[test]
fn an_event_says_that_the_default_class_bypassed_a_volume() {
    run(6, |cluster| async move {
        let config = ControllerManagerConfig { enable_hostpath_provisioner: true, ..Default::default() };
        cluster.manager_with(0, config);
        let is_default =
            json!({"metadata": {"annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}});
        create_class(&cluster, "host", "kubernetes.io/host-path", is_default).await;
        create_claim(&cluster, "first", json!({"storageClassName": null})).await;
        wait_for_claim(&cluster, "first", "Bound").await;
        create_volume(&cluster, "manual", json!({"storageClassName": null})).await;
        wait_for_volume(&cluster, "manual", "Available").await;
        let too_large = json!({"storageClassName": null, "resources": {"requests": {"storage": "3Gi"}}});
        create_claim(&cluster, "large", too_large).await;
        wait_for_claim(&cluster, "large", "Bound").await;
        assert!(cluster.messages("Simulated").await.is_empty());
        create_claim(&cluster, "second", json!({"storageClassName": null})).await;
        wait_for_event(&cluster, "Simulated", "the volume manual was not considered").await;
        create_claim(&cluster, "third", json!({"storageClassName": ""})).await;
        wait_for_volume(&cluster, "manual", "Bound").await;
    });
}

#[test]
fn a_storage_class_decides_who_creates_the_volume() {
    run(6, |cluster| async move {
        let config = ControllerManagerConfig { enable_hostpath_provisioner: true, ..Default::default() };
        cluster.manager_with(0, config);
        let is_default =
            json!({"metadata": {"annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}});
        create_class(&cluster, "host", "kubernetes.io/host-path", is_default).await;
        create_class(&cluster, "other", "example.com/disk", json!({})).await;
        create_class(&cluster, "none", "kubernetes.io/no-provisioner", json!({})).await;
        let late = json!({"volumeBindingMode": "WaitForFirstConsumer"});
        create_class(&cluster, "late", "example.com/disk", late).await;
        create_claim(&cluster, "unclassified", json!({"storageClassName": null})).await;
        wait_for_claim(&cluster, "unclassified", "Bound").await;
        let claim: PersistentVolumeClaim = cluster.get("unclassified").await.unwrap();
        let spec = claim.spec.unwrap();
        let volume = spec.volume_name.unwrap();
        assert_eq!(spec.storage_class_name.as_deref(), Some("host"));
        assert_eq!(volume, format!("pvc-{}", claim.metadata.uid.unwrap()));
        let message = format!("Successfully provisioned volume {volume} using kubernetes.io/host-path");
        wait_for_event(&cluster, "ProvisioningSucceeded", &message).await;
        let finalizers = cluster.get::<PersistentVolume>(&volume).await.unwrap().metadata.finalizers.unwrap();
        assert!(finalizers.contains(&"kubernetes.io/pv-controller".to_owned()), "{finalizers:?}");
        cluster.delete::<PersistentVolumeClaim>("unclassified", None).await;
        wait_for_volume(&cluster, &volume, "gone").await;

        create_claim(&cluster, "external", json!({"storageClassName": "other"})).await;
        let message =
            "Waiting for a volume to be created either by the external provisioner 'example.com/disk'";
        wait_for_event(&cluster, "ExternalProvisioning", message).await;
        let claim: PersistentVolumeClaim = cluster.get("external").await.unwrap();
        let annotations = claim.metadata.annotations.unwrap();
        assert_eq!(annotations["volume.kubernetes.io/storage-provisioner"], "example.com/disk");
        create_claim(&cluster, "by-hand", json!({"storageClassName": "none"})).await;
        let message = "no volume plugin matched name: kubernetes.io/no-provisioner";
        wait_for_event(&cluster, "ProvisioningFailed", message).await;
        create_claim(&cluster, "unknown", json!({"storageClassName": "missing"})).await;
        wait_for_event(&cluster, "ProvisioningFailed", "storageclass.storage.k8s.io \"missing\" not found")
            .await;
        create_claim(&cluster, "waits", json!({"storageClassName": "late"})).await;
        let message = "waiting for first consumer to be created before binding";
        wait_for_event(&cluster, "WaitForFirstConsumer", message).await;
        cluster
            .pod("p", json!({"volumes": [{"name": "v", "persistentVolumeClaim": {"claimName": "waits"}}]}))
            .await;
        wait_for_event(&cluster, "WaitForPodScheduled", "waiting for pod p to be scheduled").await;
        for claim in ["external", "by-hand", "unknown", "waits"] {
            assert_eq!(claim_phase(&cluster, claim).await, "Pending", "{claim}");
        }
    });
}

#[test]
fn a_deleted_claim_exists_until_its_pod_is_gone() {
    run(7, |cluster| async move {
        cluster.manager();
        cluster.nodes(1).await;
        create_volume(&cluster, "v", json!({})).await;
        create_claim(&cluster, "mine", json!({})).await;
        wait_for_claim(&cluster, "mine", "Bound").await;
        cluster
            .pod("p", json!({"volumes": [{"name": "v", "persistentVolumeClaim": {"claimName": "mine"}}]}))
            .await;
        cluster.until_ready_pods(30, 1).await;
        cluster.delete::<PersistentVolumeClaim>("mine", None).await;
        cluster.delete::<PersistentVolume>("v", None).await;
        tokio::time::sleep(Duration::from_secs(20)).await;
        let claim: PersistentVolumeClaim = cluster.get("mine").await.unwrap();
        assert_eq!(claim.metadata.finalizers, Some(vec!["kubernetes.io/pvc-protection".to_owned()]));
        assert!(claim.metadata.deletion_timestamp.is_some());
        let volume: PersistentVolume = cluster.get("v").await.unwrap();
        assert_eq!(volume.metadata.finalizers, Some(vec!["kubernetes.io/pv-protection".to_owned()]));
        cluster.delete::<Pod>("p", None).await;
        wait_for_claim(&cluster, "mine", "gone").await;
        wait_for_volume(&cluster, "v", "gone").await;
    });
}
