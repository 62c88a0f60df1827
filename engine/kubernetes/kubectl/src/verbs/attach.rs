//! `kubectl attach`: connects to the first process of a container.

use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use serde_json::Value;

use super::logs;
use crate::command::{Command, Operands, run};
use crate::containers::{self, CONTAINER, Output, STREAMS, Session, pod_running_timeout};
use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::selection::Selection;

pub(super) static COMMAND: Command = Command {
    name: "attach",
    summary: "Connect to the main process of a container",
    usage: "(POD | TYPE/NAME) [-c CONTAINER]",
    examples: "kubectl attach -it shell",
    flags: &[&[CONTAINER, pod_running_timeout("1m0s")], STREAMS],
    refused: &["detach-keys"],
    operands: Operands::Names("pods"),
    run: run!(attach),
    ..Command::DEFAULT
};

const NOTICE: &str = "All commands and output from this session will be recorded in container logs, including \
    credentials and sensitive information passed through the command prompt.\n\
    If you don't see a command prompt, try pressing enter.";

async fn attach(kubectl: &Kubectl) -> Result {
    containers::timeout(kubectl).map_err(|error| kubectl.usage_error(error))?;
    let selection = match kubectl.operands.as_slice() {
        [] => return Err(error!("at least 1 argument is required for attach")),
        [_] => Selection::named("pods", &kubectl.operands),
        [type_name, _] => Selection::named(type_name, &kubectl.operands[1..]),
        all => {
            let (count, all) = (all.len(), all.join(" "));
            return Err(error!(
                "expected POD, TYPE/NAME, or TYPE NAME, (at most 2 arguments) saw {count}: [{all}]"
            ));
        }
    };
    let pod = containers::pod_of(kubectl, &containers::only_object(kubectl, selection).await?).await?;
    if pod.has_ended() {
        let phase = pod.phase();
        return Err(error!("cannot attach a container in a completed pod; current phase is {phase}"));
    }
    attach_to(kubectl, &pod, kubectl.flags.string("container")).await
}

/// Attaches to a container that `run` or `debug` has created. If it has already ended, prints its log instead, without
/// the first `printed` bytes.
pub(super) async fn attach_or_print_log(
    kubectl: &Kubectl,
    pod: &Value,
    name: &str,
    printed: usize,
) -> Result {
    let Err(error) = attach_to(kubectl, pod, name).await else { return Ok(()) };
    let warning = format!("warning: couldn't attach to pod/{}, falling back to streaming logs", pod.name());
    kubectl.eprintln(format!("{warning}: {error}")).await;
    let log = logs::read(kubectl, pod, name).await?;
    kubectl.print(log.get(printed..).unwrap_or(&log)).await;
    Ok(())
}

async fn attach_to(kubectl: &Kubectl, pod: &Value, name: &str) -> Result {
    let container = containers::container(pod, name)
        .map_err(|error| error.prefixed("cannot attach to the container: "))?;
    let (is_quiet, has_tty) = (kubectl.flags.bool("quiet"), container["tty"] == true);
    let session = Session::new(pod, container, &[]);
    if !is_quiet {
        kubectl.eprint(containers::default_notice(pod, name)).await;
    }
    if !is_quiet && !has_tty && kubectl.flags.bool("tty") {
        let name = session.container;
        kubectl.eprintln(format!("error: Unable to use a TTY - container {name} did not allocate one")).await;
    }
    let session = session.with_own_input(kubectl, has_tty).await;
    if !is_quiet {
        kubectl.eprintln(NOTICE).await;
    }
    session.run(kubectl, Output::Printed).await?;
    if !is_quiet && session.has_tty {
        kubectl.println(how_to_resume(pod, session.container)).await;
    }
    Ok(())
}

fn how_to_resume(pod: &Value, name: &str) -> String {
    let command = format!("kubectl attach {} -c {name} -n {} -i -t", pod.name(), pod.namespace());
    if pod["spec"]["ephemeralContainers"].items().iter().any(|container| container["name"] == name) {
        format!(
            "Session ended, the ephemeral container will not be restarted but may be reattached using '{command}' if \
             it is still running"
        )
    } else {
        format!("Session ended, resume using '{command}' command")
    }
}
