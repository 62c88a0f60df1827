//! `kubectl cordon` and `kubectl uncordon`.

use serde_json::json;

use crate::command::shared::{DRY_RUN, SELECTOR};
use crate::command::{Command, Operands, run};
use crate::context::{DryRun, Kubectl};
use crate::error::{Result, error};
use crate::output::dry_run_suffix;
use crate::selection::{Item, Selection};
use crate::server::PatchType;

pub(super) static COMMAND: Command = Command {
    name: "cordon",
    summary: "Mark a node as unschedulable",
    usage: "NODE",
    flags: &[&[DRY_RUN, SELECTOR]],
    operands: Operands::Names("nodes"),
    run: run!(cordon),
    ..Command::DEFAULT
};

pub(super) static UNCORDON: Command =
    Command { name: "uncordon", summary: "Mark a node as schedulable", run: run!(uncordon), ..COMMAND };

async fn cordon(kubectl: &Kubectl) -> Result {
    set_unschedulable(kubectl, &nodes(kubectl).await?, true).await;
    Ok(())
}

async fn uncordon(kubectl: &Kubectl) -> Result {
    set_unschedulable(kubectl, &nodes(kubectl).await?, false).await;
    Ok(())
}

/// Returns the nodes that the operands or `--selector` select.
pub(super) async fn nodes(kubectl: &Kubectl) -> Result<Vec<Item>> {
    let flags = &kubectl.flags;
    let selection = match (kubectl.operands.is_empty(), flags.string("selector").is_empty()) {
        (true, true) => {
            let verb = kubectl.path.trim_start_matches("kubectl ");
            return Err(kubectl.usage_error(format!("USAGE: {verb} NODE [flags]")));
        }
        (false, false) => {
            return Err(kubectl.usage_error("error: cannot specify both a node name and a --selector option"));
        }
        (false, true) => Selection::named("nodes", &kubectl.operands),
        (true, false) => Selection {
            chunk_size: if flags.declares("chunk-size") { flags.int("chunk-size") } else { 500 },
            ..Selection::from_flags(kubectl, &["nodes".to_owned()])
        },
    };
    let (mut objects, mut nodes) = (selection.resolve(kubectl).await?, Vec::new());
    while let Some(node) = objects.next().await {
        let node = node?;
        if node.resource.qualified() != "nodes" {
            return Err(error!("expected resource of type node, got {:?}", node.resource_text()));
        }
        nodes.push(node);
    }
    Ok(nodes)
}

/// As in kubectl, a node that cannot be changed is reported but does not affect the exit code.
pub(super) async fn set_unschedulable(kubectl: &Kubectl, nodes: &[Item], is_wanted: bool) {
    let verb = if is_wanted { "cordon" } else { "uncordon" };
    let patch = json!({"spec": {"unschedulable": is_wanted.then_some(true)}});
    for node in nodes {
        let is_done = (node.object["spec"]["unschedulable"] == true) == is_wanted;
        if !is_done
            && kubectl.dry_run() != DryRun::Client
            && let Err(error) =
                kubectl.patch(node.path(), PatchType::Strategic, &patch).write_options().json().await
        {
            kubectl.eprintln(format!("error: unable to {verb} node {:?}: {error}", node.name)).await;
            continue;
        }
        let already = if is_done { "already " } else { "" };
        kubectl
            .println(format!("node/{} {already}{verb}ed{}", node.name, dry_run_suffix(kubectl.dry_run())))
            .await;
    }
}
