//! Observes whether the data of a pod would survive the pod.

use std::path::Path;
use std::sync::LazyLock;

use k8s_openapi::api::core::v1::Container;
use labkit_cluster::PreviewHost;
use labkit_cluster::node::{Catalogue, ImageName, PodContainer};
use labkit_objects::kinds::Pod;
use labkit_run::state::Run;

use super::containers::{containers_and_sidecars, mounts};

static CATALOGUE: LazyLock<Catalogue> = LazyLock::new(Catalogue::builtin);

/// Whether a running container keeps data in the volume of a claim.
pub(super) async fn is_persistent(pod: &Pod, run: &Run) -> bool {
    let Some(node) = &pod.spec().node_name else { return false };
    for container in containers_and_sidecars(pod.spec()) {
        let running =
            PodContainer { pod: pod.id.object_key(), name: container.name.clone(), node: node.clone() };
        let claims =
            mounts(container, pod.spec()).filter(|(_, volume)| volume.persistent_volume_claim.is_some());
        for path in claims.map(|(path, _)| path).collect::<Vec<_>>() {
            let database = database_directory(container, &running, run).await;
            if database.is_some_and(|directory| Path::new(&directory).starts_with(path))
                || has_file(&running, path, run).await
            {
                return true;
            }
        }
    }
    false
}

/// The simulated databases write no files, so the directory of the real one counts. A variable of the image can move it.
async fn database_directory(container: &Container, running: &PodContainer, run: &Run) -> Option<String> {
    let image = CATALOGUE.find(&ImageName::parse(container.image.as_deref()?).ok()?);
    let directory = image.unwritten_directory()?;
    match image.environment.iter().find(|(_, value)| *value == directory) {
        Some((name, _)) => run.cluster.variable(running, name).await,
        None => Some(directory.to_owned()),
    }
}

async fn has_file(running: &PodContainer, directory: &str, run: &Run) -> bool {
    let command = ["find", directory, "-type", "f"].map(str::to_owned).to_vec();
    let found = run.cluster.exec(&PreviewHost::Container(running.clone()), command).await;
    found.is_ok_and(|(output, _)| !output.stdout.is_empty())
}
