//! Checks that a CSI volume is attached to the node before a pod uses it. Counterpart:
//! `VerifyControllerAttachedVolume`.

use std::time::Duration;

use k8s_openapi::api::core::v1::{Node, PersistentVolume, PersistentVolumeClaim, Volume};
use labkit_api::{GroupVersionKind, ObjectKey, Resource, Scope};
use labkit_client::{Client, Error};
use serde_json::Value;

/// Interval at which a pod checks a volume that is not attached.
pub(super) const RETRY: Duration = Duration::from_secs(5);

/// Whether the pod must wait for the volume. It does not wait here for objects that are missing or forbidden.
pub(super) async fn is_pending(client: &Client, node: &str, pod: &ObjectKey, volume: &Volume) -> bool {
    let claim = match (&volume.persistent_volume_claim, &volume.ephemeral) {
        (Some(source), _) => source.claim_name.clone(),
        (None, Some(_)) => format!("{}-{}", pod.name, volume.name),
        (None, None) => return false,
    };
    let found = Box::pin(lacks_attachment(client, node, &pod.namespace, &claim)).await;
    found.unwrap_or_else(|error| !error.status().is_some_and(|status| matches!(status.code, 403 | 404)))
}

async fn lacks_attachment(client: &Client, node: &str, namespace: &str, claim: &str) -> Result<bool, Error> {
    let claim = client.api::<PersistentVolumeClaim>().get(namespace, claim).await?;
    let volume = claim.spec.and_then(|spec| spec.volume_name).filter(|name| !name.is_empty());
    let Some(volume) = volume else { return Ok(false) };
    let volume = client.api::<PersistentVolume>().get("", &volume).await?;
    let Some(csi) = volume.spec.and_then(|spec| spec.csi) else { return Ok(false) };
    let driver = client.get(&csi_drivers(), "", &csi.driver).await?;
    if driver.at(&["spec", "attachRequired"]) == Some(&Value::Bool(false)) {
        return Ok(false);
    }
    let attached =
        client.api::<Node>().get("", node).await?.status.and_then(|status| status.volumes_attached);
    let name = format!("kubernetes.io/csi/{}^{}", csi.driver, csi.volume_handle);
    Ok(!attached.into_iter().flatten().any(|volume| volume.name == name))
}

pub(super) fn csi_drivers() -> Resource {
    let gvk = GroupVersionKind::new("storage.k8s.io", "v1", "CSIDriver");
    Resource { gvk, plural: "csidrivers".to_owned(), scope: Scope::Cluster }
}
