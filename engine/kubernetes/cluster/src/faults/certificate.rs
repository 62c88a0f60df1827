//! `expireCertificate`, `swapAuthority` and `wrongNames`: replace certificates of the control plane, and restart the
//! components that use them. Healing restores the files.

use super::{FaultError, Remedy};
use crate::cluster::Cluster;
use crate::control_plane::{SavedFile, expire, readers, restore, set_wrong_names, swap_authority};
use crate::process;
use crate::target::Target;

pub(super) async fn inject_expiry(cluster: &Cluster, name: &str) -> Result<(String, Remedy), FaultError> {
    inject(cluster, name, expire(&cluster.inner, name)).await
}

pub(super) async fn inject_swap(cluster: &Cluster, name: &str) -> Result<(String, Remedy), FaultError> {
    inject(cluster, name, swap_authority(&cluster.inner, name)).await
}

pub(super) async fn inject_wrong_names(
    cluster: &Cluster,
    name: &str,
) -> Result<(String, Remedy), FaultError> {
    inject(cluster, name, set_wrong_names(&cluster.inner, name)).await
}

async fn inject(
    cluster: &Cluster,
    name: &str,
    replaced: Result<Vec<SavedFile>, Vec<&'static str>>,
) -> Result<(String, Remedy), FaultError> {
    if cluster.spec().control_plane.is_none() {
        return Err(FaultError::NoCertificates);
    }
    let files = replaced
        .map_err(|known| FaultError::UnknownCertificate { name: name.to_owned(), known: known.join(", ") })?;
    let readers = readers(&cluster.inner, name);
    restart(cluster, &readers).await;
    Ok((name.to_owned(), Remedy::RestoreFiles { files, readers }))
}

pub(super) async fn heal(cluster: &Cluster, files: &[SavedFile], readers: &[Target]) {
    restore(&cluster.inner, files);
    restart(cluster, readers).await;
}

/// Ends the components. Their kubelets start them again.
async fn restart(cluster: &Cluster, targets: &[Target]) {
    for target in targets {
        if cluster.is_up(target) {
            process::end(cluster, target).await;
        }
    }
}
