//! `kubectl drain`. `plan` decides which Pods must leave a node, and `eviction` removes them.

mod eviction;
mod plan;

use labkit_api::LabelSelector;
use labkit_api::json::Json;

use self::plan::Plan;
use super::cordon::{nodes, set_unschedulable};
use crate::command::shared::{CHUNK_SIZE, DRY_RUN, SELECTOR};
use crate::command::{Command, Flag, Operands, run};
use crate::context::{DryRun, Kubectl};
use crate::error::{Error, Result};
use crate::output::dry_run_suffix;

pub(super) static COMMAND: Command = Command {
    name: "drain",
    summary: "Cordon a node and evict its Pods",
    usage: "NODE",
    examples: "kubectl drain worker1 --ignore-daemonsets",
    flags: &[
        &[
            Flag::bool("delete-emptydir-data", "Also evict Pods with emptyDir volumes, whose data is lost."),
            Flag::bool("disable-eviction", "Delete the Pods instead, which ignores PodDisruptionBudgets."),
            Flag::bool("force", "Also evict Pods that no controller will replace."),
            Flag::int(
                "grace-period",
                "The seconds that a Pod gets to terminate. -1 uses the Pod's own setting.",
            )
            .default("-1"),
            Flag::bool("ignore-daemonsets", "Leave the Pods of DaemonSets on the node."),
            Flag::string("pod-selector", "Evict only the Pods with these labels."),
            Flag::int("skip-wait-for-delete-timeout", "Ignore Pods that are overdue for this many seconds."),
            Flag::duration("timeout", "How long to wait for the Pods of a node."),
        ],
        &[CHUNK_SIZE, DRY_RUN, SELECTOR],
    ],
    operands: Operands::Names("nodes"),
    run: run!(drain),
    ..Command::DEFAULT
};

async fn drain(kubectl: &Kubectl) -> Result {
    let selector = LabelSelector::parse(kubectl.flags.string("pod-selector"));
    let selector = selector.map_err(|_| "--pod-selector=<pod_selector> must be a valid label selector")?;
    let nodes = nodes(kubectl).await?;
    set_unschedulable(kubectl, &nodes, true).await;
    let (mut pending, mut errors) = (String::new(), Vec::new());
    for name in nodes.iter().map(|node| &node.name) {
        let Err(error) = drain_node(kubectl, name, &selector).await else {
            kubectl.println(format!("node/{name} drained{}", dry_run_suffix(kubectl.dry_run()))).await;
            continue;
        };
        kubectl
            .eprintln(format!(
                "error: unable to drain node {name:?} due to error: {error}, continuing command..."
            ))
            .await;
        pending += &format!(" {name}\n");
        errors.push(error);
    }
    if errors.is_empty() {
        return Ok(());
    }
    kubectl.eprint(format!("There are pending nodes to be drained:\n{pending}")).await;
    // `Error::all` would flatten the errors, but kubectl prints one line per node.
    Err(if errors.len() == 1 { errors.swap_remove(0) } else { Error::Many(errors) })
}

async fn drain_node(kubectl: &Kubectl, node: &str, selector: &LabelSelector) -> Result {
    let plan = Plan::new(kubectl, node, selector).await?;
    plan.check()?;
    if let Some(warning) = plan.warning() {
        kubectl.eprintln(format!("Warning: {warning}")).await;
    }
    if kubectl.dry_run() == DryRun::Client {
        for pod in &plan.pods {
            kubectl.println(format!("evicting pod {}/{} (dry run)", pod.namespace(), pod.name())).await;
        }
        return Ok(());
    }
    let Err(error) = eviction::remove(kubectl, &plan.pods).await else { return Ok(()) };
    let remaining = Plan::new(kubectl, node, selector).await;
    let names: String =
        remaining.iter().flat_map(|plan| &plan.pods).map(|pod| format!("pod/{}\n", pod.name())).collect();
    if !names.is_empty() {
        kubectl
            .eprint(format!(
                "There are pending pods in node {node:?} when an error occurred: {error}\n{names}"
            ))
            .await;
    }
    if let Err(error) = remaining.and_then(|plan| plan.check()) {
        kubectl
            .eprint(format!("Following errors occurred while getting the list of pods to delete:\n{error}"))
            .await;
    }
    Err(error)
}
