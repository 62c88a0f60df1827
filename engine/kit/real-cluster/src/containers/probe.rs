//! The ephemeral container from which labkit looks at a pod, because a student's image may have neither a shell nor curl.
//! It has the pod's network, and the user, the variables and the volumes of the container beside which it runs.

use std::time::Duration;

use k8s_openapi::api::core::v1::{Container, EphemeralContainer, Pod, PodSpec, SecurityContext};
use labkit_api::ObjectKey;
use labkit_cluster::PreviewError;
use labkit_cluster::node::PodContainer;
use labkit_text::text;
use serde_json::json;

use super::{Containers, is_running, path_of, statuses};
use crate::api::STRATEGIC_PATCH;
use crate::error::ClusterError;

/// Includes the download of the image.
const START_MAX: Duration = Duration::from_secs(120);

/// The first process of a container ignores SIGTERM by default, and would delay the deletion of the pod.
const IDLE: &str = "trap exit TERM; sleep 2000000 & wait";

const NOBODY: i64 = 65534;

impl Containers {
    /// Returns the name of the running probe of a container, and adds one if there is none.
    pub(super) async fn probe_beside(&self, container: &PodContainer) -> Result<String, PreviewError> {
        let key = &container.pod;
        self.running_id(key, &container.name).ok_or(PreviewError::NotRunning)?;
        let pod = self.pod(key).ok_or(PreviewError::NotRunning)?;
        let probe = probe_of(&pod, &container.name, &self.probe_image).ok_or(PreviewError::NotRunning)?;
        let name = probe.name.clone();
        if !statuses(&pod).any(|status| status.name == name) {
            let patch = json!({"spec": {"ephemeralContainers": [probe]}});
            let path = format!("{}/ephemeralcontainers", path_of(key));
            match self.api.patch(&path, STRATEGIC_PATCH, &patch).await {
                Ok(_) => {}
                Err(error) if error.has_code(http::StatusCode::NOT_FOUND) => {
                    return Err(PreviewError::NotRunning);
                }
                Err(error) => return Err(self.fail(error)),
            }
        }
        self.await_probe(key, &pod, &name).await?;
        Ok(name)
    }

    /// Waits until the probe with this name runs. Fails if the pod ends or is replaced before that.
    async fn await_probe(&self, key: &ObjectKey, pod: &Pod, name: &str) -> Result<(), PreviewError> {
        let outcome = || {
            let current = self.pod(key).filter(|current| current.metadata.uid == pod.metadata.uid);
            let Some(current) = current.filter(is_alive) else { return Some(Err(PreviewError::NotRunning)) };
            let has_started = statuses(&current).any(|status| status.name == name && is_running(status));
            has_started.then_some(Ok(()))
        };
        if let Some(result) = self.mirror.wait_for(START_MAX, outcome).await {
            return result;
        }
        let image = &self.probe_image;
        let problem = text!(
            "the image {image}, from which labkit tests connections, does not start; to choose another one, use labkit claim --probe-image"
        );
        Err(self.fail(ClusterError::Unhealthy(problem)))
    }

    /// Reports an outage of the cluster, and returns the error for the check that has met it.
    fn fail(&self, error: ClusterError) -> PreviewError {
        self.outage.report(error);
        PreviewError::NotRunning
    }
}

fn is_alive(pod: &Pod) -> bool {
    let phase = pod.status.as_ref().and_then(|status| status.phase.as_deref());
    pod.metadata.deletion_timestamp.is_none() && !matches!(phase, Some("Succeeded" | "Failed"))
}

/// Returns the probe for a container of a pod. Its name is that of the existing probe, unless that has ended.
fn probe_of(pod: &Pod, container: &str, image: &str) -> Option<EphemeralContainer> {
    let spec = pod.spec.as_ref()?;
    let mut containers = spec.containers.iter().chain(spec.init_containers.iter().flatten()).enumerate();
    let (index, original) = containers.find(|(_, candidate)| candidate.name == container)?;
    // An ephemeral container never restarts, and cannot be removed.
    let has_ended = |name: &String| {
        let status = statuses(pod).find(|status| status.name == *name);
        status.and_then(|status| status.state.as_ref()).is_some_and(|state| state.terminated.is_some())
    };
    let name = (1..).map(|number| format!("labkit-probe-{index}-{number}")).find(|name| !has_ended(name))?;
    // An ephemeral container cannot mount a part of a volume.
    let mounts = original.volume_mounts.iter().flatten();
    let whole_volumes = mounts.filter(|mount| mount.sub_path.is_none() && mount.sub_path_expr.is_none());
    Some(EphemeralContainer {
        name,
        image: Some(image.to_owned()),
        image_pull_policy: Some("IfNotPresent".to_owned()),
        command: Some(["/bin/sh", "-c", IDLE].map(str::to_owned).into()),
        env: original.env.clone(),
        env_from: original.env_from.clone(),
        volume_mounts: Some(whole_volumes.cloned().collect()),
        security_context: Some(security_of(original, spec)),
        ..EphemeralContainer::default()
    })
}

/// The probe meets the same Pod Security level as the original. With `runAsNonRoot`, its user has to be a number.
fn security_of(original: &Container, spec: &PodSpec) -> SecurityContext {
    let mut context = original.security_context.clone().unwrap_or_default();
    let of_pod = spec.security_context.as_ref().and_then(|context| context.run_as_user);
    context.run_as_user = Some(context.run_as_user.or(of_pod).unwrap_or(NOBODY));
    context
}
