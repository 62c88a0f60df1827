//! Commands, logs and connections in the pods of a real cluster.
//!
//! - `session`: runs one command. `probe`: the ephemeral container that brings a shell and curl into a pod.
//! - `connections`: sends the requests of `reach` from it.

mod connections;
mod probe;
mod session;

use std::sync::Arc;
use std::time::Duration;

use http::{Method, StatusCode};
use k8s_openapi::api::core::v1::{ContainerStatus, Pod};
use labkit_api::ObjectKey;
use labkit_api::selector::LabelSelector;
use labkit_cluster::node::PodContainer;
use labkit_cluster::{CommandOutput, PreviewError};
use labkit_run::cluster::ReadLogError;
use labkit_text::text;

use crate::api::{ApiServer, escaped, request};
use crate::error::ClusterError;
use crate::kinds::{folder_of, key_in};
use crate::mirror::Mirror;
use crate::outage::Outage;
use session::SessionError;

const DEFAULT_CONTAINER: &str = "kubectl.kubernetes.io/default-container";

/// The time in which a kubelet reports the end of a container.
const STATUS_DELAY: Duration = Duration::from_secs(5);

const LOG_LINES_MAX: u32 = 10_000;
const LOG_BYTES_MAX: u32 = 4 << 20;

pub(crate) struct Containers {
    pub api: ApiServer,
    pub mirror: Arc<Mirror>,
    pub outage: Outage,
    pub probe_image: String,
}

/// Distinguishes the runs of a container, across restarts and across pods with the same name.
#[derive(PartialEq, Eq)]
struct ContainerRun {
    pod_uid: Option<String>,
    restart_count: i32,
}

impl Containers {
    /// Returns one container of each scheduled pod with these labels: the named one, or else the pod's default.
    pub fn find(&self, namespace: &str, labels: &LabelSelector, name: Option<&str>) -> Vec<PodContainer> {
        let container = |pod: Pod| {
            let metadata = pod.metadata;
            if metadata.deletion_timestamp.is_some() || !labels.matches(&metadata.labels.unwrap_or_default())
            {
                return None;
            }
            let spec = pod.spec?;
            let annotated = metadata.annotations.as_ref().and_then(|all| all.get(DEFAULT_CONTAINER));
            let default = annotated.unwrap_or(&spec.containers.first()?.name);
            Some(PodContainer {
                pod: ObjectKey::new(namespace, &metadata.name?),
                name: name.unwrap_or(default).to_owned(),
                node: spec.node_name?,
            })
        };
        let pods = self.mirror.with_prefix(&key_in(&folder_of("", "pods"), Some(namespace), ""));
        pods.iter().filter_map(|pod| pod.decode()).filter_map(container).collect()
    }

    pub async fn log(&self, container: &PodContainer, previous: bool) -> Result<String, ReadLogError> {
        let target = format!(
            "{}/log?container={}&previous={previous}&tailLines={LOG_LINES_MAX}&limitBytes={LOG_BYTES_MAX}",
            path_of(&container.pod),
            escaped(&container.name)
        );
        match self.api.call(request(Method::GET, &target)).await {
            Ok(bytes) => Ok(String::from_utf8_lossy(&bytes).into_owned()),
            Err(ClusterError::Refused(status))
                if status.code < StatusCode::INTERNAL_SERVER_ERROR.as_u16() =>
            {
                Err(ReadLogError::Refused(status.message))
            }
            Err(error) => {
                self.outage.report(error);
                Err(ReadLogError::Outage)
            }
        }
    }

    /// Runs a command in a container. If its image lacks the program, the command runs in the probe beside it.
    pub async fn exec(
        &self,
        container: &PodContainer,
        command: &[String],
    ) -> Result<CommandOutput, PreviewError> {
        match self.exec_in(&container.pod, &container.name, command).await {
            Err(PreviewError::CannotStart(_)) => self.exec_in_probe(container, command).await,
            Ok(output) if may_not_have_started(&output) && self.lacks_program(container, command).await => {
                self.exec_in_probe(container, command).await
            }
            result => result,
        }
    }

    /// Tells a program that is missing from one that has ended with the same code, by starting it for nothing.
    async fn lacks_program(&self, container: &PodContainer, command: &[String]) -> bool {
        let harmless = Vec::from_iter(command.first().cloned().into_iter().chain(["--help".to_owned()]));
        let output = self.exec_in(&container.pod, &container.name, &harmless).await;
        output.is_ok_and(|output| may_not_have_started(&output))
    }

    /// Returns the value of an environment variable, or `None` if it is not set or the container does not run.
    pub async fn variable(&self, container: &PodContainer, name: &str) -> Option<String> {
        let output = self.exec(container, &["printenv".to_owned(), name.to_owned()]).await.ok()?;
        let value = output.stdout.strip_suffix('\n')?;
        (output.code == 0).then(|| value.to_owned())
    }

    async fn exec_in_probe(
        &self,
        container: &PodContainer,
        command: &[String],
    ) -> Result<CommandOutput, PreviewError> {
        let probe = self.probe_beside(container).await?;
        self.exec_in(&container.pod, &probe, command).await
    }

    /// Runs a command in exactly this container. A lost connection is tried once more, and then counts as an outage.
    async fn exec_in(
        &self,
        pod: &ObjectKey,
        container: &str,
        command: &[String],
    ) -> Result<CommandOutput, PreviewError> {
        let id = self.running_id(pod, container).ok_or(PreviewError::NotRunning)?;
        let mut is_second_attempt = false;
        loop {
            let why = match session::run(&self.api, &path_of(pod), container, command).await {
                Ok(output) => return Ok(output),
                Err(SessionError::CannotStart(why)) => return Err(PreviewError::CannotStart(why)),
                Err(SessionError::DoesNotEnd) => return Err(PreviewError::DoesNotEnd),
                Err(SessionError::NoConnection(why)) => why,
            };
            // The usual cause is a container that has just ended. If it still runs, the way to its node is broken.
            let has_ended = || (self.running_id(pod, container).as_ref() != Some(&id)).then_some(());
            if self.mirror.wait_for(STATUS_DELAY, has_ended).await.is_some() {
                return Err(PreviewError::NotRunning);
            }
            if is_second_attempt {
                let name = &pod.name;
                let problem = text!("labkit cannot run a command in the pod {name}: {why}");
                self.outage.report(ClusterError::Unhealthy(problem));
                return Err(PreviewError::NotRunning);
            }
            is_second_attempt = true;
        }
    }

    fn pod(&self, key: &ObjectKey) -> Option<Pod> {
        self.mirror.get(&key_in(&folder_of("", "pods"), Some(&key.namespace), &key.name))?.decode()
    }

    /// Identifies the current run of a container, if it is running.
    fn running_id(&self, pod: &ObjectKey, container: &str) -> Option<ContainerRun> {
        let pod = self.pod(pod)?;
        let status = statuses(&pod).find(|status| status.name == container && is_running(status))?;
        Some(ContainerRun { pod_uid: pod.metadata.uid.clone(), restart_count: status.restart_count })
    }
}

/// Docker reports a program that it cannot start as an exit with a shell's codes for that.
fn may_not_have_started(output: &CommandOutput) -> bool {
    matches!(output.code, 126 | 127)
}

/// Whether one of the pod's own containers is running.
pub(crate) fn has_running_container(pod: &Pod) -> bool {
    let Some(status) = &pod.status else { return false };
    status.init_container_statuses.iter().chain(&status.container_statuses).flatten().any(is_running)
}

fn statuses(pod: &Pod) -> impl Iterator<Item = &ContainerStatus> {
    let lists = pod.status.iter().flat_map(|status| {
        [&status.init_container_statuses, &status.container_statuses, &status.ephemeral_container_statuses]
    });
    lists.flatten().flatten()
}

fn is_running(status: &ContainerStatus) -> bool {
    status.state.as_ref().is_some_and(|state| state.running.is_some())
}

fn path_of(pod: &ObjectKey) -> String {
    format!("/api/v1/namespaces/{}/pods/{}", escaped(&pod.namespace), escaped(&pod.name))
}
