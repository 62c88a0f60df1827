//! `kubectl rollout restart`, `pause` and `resume`, each of which changes one field.

use serde_json::{Value, json};

use super::{SUBCOMMAND, Workload, for_each};
use crate::command::shared::{FILES, OUTPUT, SELECTOR, field_manager};
use crate::command::{Command, Operands, run};
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::generate::typed;
use crate::output::Printer;
use crate::selection::Item;
use crate::server::PatchType;

const RESTARTED_AT: &str = "kubectl.kubernetes.io/restartedAt";

pub(super) static RESTART: Command = Command {
    name: "restart",
    summary: "Replace all Pods of a workload with a rolling update",
    flags: &[&[SELECTOR, field_manager("kubectl-rollout")], FILES, OUTPUT],
    run: run!(restart),
    ..SUBCOMMAND
};

pub(super) static PAUSE: Command = Command {
    name: "pause",
    summary: "Stop rolling out changes to a Deployment",
    operands: Operands::ObjectsOf(&["deployment"]),
    run: run!(pause),
    ..RESTART
};

pub(super) static RESUME: Command = Command {
    name: "resume",
    summary: "Continue the rollout of a paused Deployment",
    run: run!(resume),
    ..PAUSE
};

async fn restart(kubectl: &Kubectl) -> Result {
    change(kubectl, "restarted", |item| {
        let now = kubectl.host.now().strftime("%Y-%m-%dT%H:%M:%SZ").to_string();
        match Workload::of(item) {
            None => Err(refusal(item, "restarting is not supported")),
            _ if is_paused(item) => Err(refusal(item, "can't restart paused deployment (run rollout resume first)")),
            _ if item.object["spec"]["template"]["metadata"]["annotations"][RESTARTED_AT] == now => Err(error!(
                "failed to create patch for {}: if restart has already been triggered within the past second, please \
                 wait before attempting to trigger another",
                item.name
            )),
            _ => Ok(json!({"template": {"metadata": {"annotations": {RESTARTED_AT: now}}}})),
        }
    })
    .await
}

async fn pause(kubectl: &Kubectl) -> Result {
    change(kubectl, "paused", |item| match Workload::of(item) {
        _ if is_paused(item) => Err(refusal(item, "is already paused")),
        Some(Workload::Deployment) => Ok(json!({"paused": true})),
        _ => Err(refusal(item, "pausing is not supported")),
    })
    .await
}

async fn resume(kubectl: &Kubectl) -> Result {
    change(kubectl, "resumed", |item| match Workload::of(item) {
        _ if is_paused(item) => Ok(json!({"paused": null})),
        Some(Workload::Deployment) => Err(refusal(item, "is not paused")),
        _ => Err(refusal(item, "resuming is not supported")),
    })
    .await
}

fn is_paused(item: &Item) -> bool {
    Workload::of(item) == Some(Workload::Deployment) && item.object["spec"]["paused"] == true
}

fn refusal(item: &Item, reason: &str) -> Error {
    error!("error: {} {:?} {reason}", item.resource.qualified(), item.name)
}

/// Patches the `spec` of each selected object with the result of `spec_patch`.
async fn change(
    kubectl: &Kubectl,
    operation: &str,
    spec_patch: impl Fn(&Item) -> Result<Value> + Sync,
) -> Result {
    let (printer, spec_patch) = (&Printer::new(kubectl)?.typed(), &spec_patch);
    let change_one = |item: Item| async move {
        let request = kubectl.patch(item.path(), PatchType::Strategic, &json!({"spec": spec_patch(&item)?}));
        let object =
            request.write_options().json().await.map_err(|error| error!("failed to patch: {error}"))?;
        printer.print(&typed(&object)?, operation).await
    };
    for_each(kubectl, change_one).await
}
