//! `kubectl exec`: runs a command in a container.

use labkit_api::pod_phase::PodPhase;
use serde_json::Value;

use crate::command::{Command, Flag, Operands, run};
use crate::containers::{self, CONTAINER, Output, STREAMS, Session, pod_running_timeout};
use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::selection::Selection;

pub(super) static COMMAND: Command = Command {
    name: "exec",
    summary: "Run a command in a container",
    usage: "(POD | TYPE/NAME) [-c CONTAINER] -- COMMAND [ARGUMENT...]",
    examples: "kubectl exec web -- cat /etc/hosts\nkubectl exec -it deployment/web -- sh",
    flags: &[
        &[CONTAINER, pod_running_timeout("1m0s")],
        &[Flag::slice("filename", "A file with the manifest of the Pod or workload.").letter('f')],
        STREAMS,
    ],
    operands: Operands::Names("pods"),
    run: run!(exec),
    ..Command::DEFAULT
};

async fn exec(kubectl: &Kubectl) -> Result {
    let files = kubectl.flags.strings("filename");
    let (names, command) = kubectl.operands.split_at(kubectl.dash.unwrap_or(kubectl.operands.len()));
    if names.len() > usize::from(files.is_empty()) {
        let message = "exec [POD] [COMMAND] is not supported anymore. Use exec [POD] -- [COMMAND] instead";
        return Err(kubectl.usage_error(message));
    }
    containers::timeout(kubectl).map_err(|error| kubectl.usage_error(error))?;
    if names.is_empty() && files.is_empty() {
        return Err(error!("pod, type/name or --filename must be specified"));
    }
    if command.is_empty() {
        return Err(error!("you must specify at least one command for the container"));
    }
    let object =
        containers::only_object(kubectl, Selection { files, ..Selection::named("pods", names) }).await?;
    let pod = containers::pod_of(kubectl, &object).await?;
    let container = running_container(kubectl, &pod)?;
    if !kubectl.flags.bool("quiet") {
        kubectl.eprint(containers::default_notice(&pod, kubectl.flags.string("container"))).await;
    }
    let session =
        Session::new(&pod, container, command).with_own_input(kubectl, kubectl.flags.bool("tty")).await;
    session.run(kubectl, Output::Printed).await
}

/// Returns the container that `-c` selects, unless its Pod has ended.
pub(super) fn running_container<'a>(kubectl: &Kubectl, pod: &'a Value) -> Result<&'a Value> {
    if pod.has_ended() {
        let phase = pod.phase();
        return Err(error!("cannot exec into a container in a completed pod; current phase is {phase}"));
    }
    containers::container(pod, kubectl.flags.string("container"))
}
