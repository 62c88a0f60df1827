//! `kubectl rollout`, for Deployments, DaemonSets and StatefulSets.
//!
//! - `status`, `history`, `undo`: one subcommand each. `change`: `restart`, `pause` and `resume`.
//! - `revisions`: the earlier Pod templates of a workload.

mod change;
mod history;
mod revisions;
mod status;
mod undo;

use crate::command::{Command, Operands};
use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::selection::{Item, Objects, Selection};

pub(super) static COMMAND: Command = Command {
    name: "rollout",
    summary: "Follow, restart or undo the rollout of a Deployment, DaemonSet or StatefulSet",
    subcommands: &[
        &history::COMMAND,
        &change::PAUSE,
        &change::RESTART,
        &change::RESUME,
        &status::COMMAND,
        &undo::COMMAND,
    ],
    ..Command::DEFAULT
};

/// The fields that the subcommands have in common.
const SUBCOMMAND: Command = Command {
    usage: "(TYPE [NAME] | TYPE/NAME | -f FILENAME)",
    operands: Operands::ObjectsOf(&["daemonset", "deployment", "statefulset"]),
    ..Command::DEFAULT
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Workload {
    DaemonSet,
    Deployment,
    StatefulSet,
}

impl Workload {
    fn of(item: &Item) -> Option<Workload> {
        match item.group_kind().as_str() {
            "DaemonSet.apps" => Some(Workload::DaemonSet),
            "Deployment.apps" => Some(Workload::Deployment),
            "StatefulSet.apps" => Some(Workload::StatefulSet),
            _ => None,
        }
    }
}

async fn select(kubectl: &Kubectl) -> Result<Objects<'_>> {
    let revision = kubectl.flags.int("revision");
    if kubectl.operands.is_empty() && !kubectl.has_manifests() {
        return Err("required resource not specified".into());
    }
    if revision < 0 {
        return Err(error!("revision must be a positive integer: {revision}"));
    }
    Selection { all: true, latest: true, ..Selection::from_flags(kubectl, &kubectl.operands) }
        .resolve(kubectl)
        .await
}

/// Runs an action for each selected object, and says so if there is none.
async fn for_each<F: Future<Output = Result>>(kubectl: &Kubectl, action: impl FnMut(Item) -> F) -> Result {
    if select(kubectl).await?.visit(action).await? { Ok(()) } else { kubectl.report_no_resources(true).await }
}
