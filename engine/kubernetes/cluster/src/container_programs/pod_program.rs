//! What the programs in ordinary pods have in common.

use std::sync::Arc;

use labkit_client::Client;
use labkit_node::ContainerInfo;
use labkit_shell::{Call, CommandResult, Program};

/// The container of a program.
pub(super) struct InPod {
    pub container: ContainerInfo,
    /// The client of the pod's service account.
    pub client: Client,
}

/// A program, or what it prints about its flags.
pub(super) type Created = Result<Arc<dyn Program>, String>;

/// Ends a server with an error in its log.
pub(super) fn fail(call: &Call<'_>, why: &str) -> CommandResult {
    call.context.log(format!("Error: {why}"));
    Ok(1)
}

/// Returns the name of a container's process in the trace.
pub(super) fn process_name(container: &ContainerInfo) -> String {
    format!("pod/{}/{}/{}", container.pod.namespace, container.pod.name, container.name)
}
