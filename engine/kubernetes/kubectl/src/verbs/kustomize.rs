//! `kubectl kustomize`.

use crate::command::{Command, Flag, run};
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::selection::overlay;

pub(super) static COMMAND: Command = Command {
    name: "kustomize",
    summary: "Print the objects that a kustomization builds",
    usage: "[DIRECTORY]",
    examples: "kubectl kustomize overlays/prod",
    flags: &[&[Flag::string("output", "Write to this file instead of the standard output.").letter('o')]],
    refused: &[
        "as-current-user",
        "enable-alpha-plugins",
        "enable-helm",
        "env",
        "helm-api-versions",
        "helm-command",
        "helm-debug",
        "helm-kube-version",
        "load-restrictor",
        "mount",
        "network",
        "network-name",
        "reorder",
    ],
    run: run!(kustomize),
    ..Command::DEFAULT
};

async fn kustomize(kubectl: &Kubectl) -> Result {
    let directory = match kubectl.operands.as_slice() {
        [] => ".",
        [directory] => directory,
        _ => return Err(error!("specify one path to kustomization.yaml")),
    };
    let text = overlay::build(kubectl, directory).await?;
    match kubectl.flags.string("output") {
        "" => kubectl.print(text).await,
        path if kubectl.host.metadata(path).is_ok_and(|info| info.is_directory) => {
            return Err(Error::unsupported("a directory as the output of kubectl kustomize"));
        }
        path => kubectl
            .host
            .write(path, text.as_bytes(), 0o644)
            .map_err(|cause| Error::file("open", path, &cause))?,
    }
    Ok(())
}
