//! `kubectl apply view-last-applied` and `set-last-applied`.

use labkit_api::canonical::sorted;
use labkit_api::json::Json;
use labkit_api::patch::{LAST_APPLIED, last_applied};
use serde_json::json;

use super::client_side::when_retrieving;
use crate::command::shared::{ALL, DRY_RUN, FILES, OUTPUT, SELECTOR};
use crate::command::{Command, Flag, Operands, run};
use crate::context::{DryRun, Kubectl};
use crate::error::{Result, error};
use crate::manifest::parse_json;
use crate::output::{Printer, go_json, indented_json, yaml};
use crate::selection::Selection;
use crate::server::PatchType;

pub(super) static VIEW: Command = Command {
    name: "view-last-applied",
    summary: "Show the configuration that was last applied to an object",
    usage: "(-f FILENAME | TYPE NAME)",
    examples: "kubectl apply view-last-applied deployment web",
    flags: &[
        &[
            Flag::string("output", "The output format: json or yaml.").letter('o').default("yaml"),
            ALL,
            SELECTOR,
        ],
        FILES,
    ],
    operands: Operands::Objects,
    run: run!(view),
    ..Command::DEFAULT
};

pub(super) static SET: Command = Command {
    name: "set-last-applied",
    summary: "Record a manifest as the last applied configuration, without applying it",
    usage: "-f FILENAME",
    examples: "kubectl apply set-last-applied -f web.yaml",
    flags: &[
        &[Flag::bool("create-annotation", "Add the annotation if it is missing."), DRY_RUN],
        FILES,
        OUTPUT,
    ],
    run: run!(set),
    ..Command::DEFAULT
};

async fn view(kubectl: &Kubectl) -> Result {
    let mut selection = Selection { latest: true, ..Selection::from_flags(kubectl, &kubectl.operands) };
    selection.all |= kubectl.has_explicit_namespace();
    let mut text = String::new();
    for item in selection.resolve(kubectl).await?.all().await? {
        let Some(annotation) = item.object["metadata"]["annotations"][LAST_APPLIED].as_str() else {
            return Err(error!("no last-applied-configuration annotation found on resource: {}", item.name));
        };
        let configuration = parse_json(annotation)?;
        text += &match kubectl.flags.string("output") {
            "json" => indented_json(&configuration, 2) + "\n",
            "yaml" => yaml(&configuration),
            other => {
                let message =
                    format!("Unexpected -o output mode: {other}, the flag 'output' must be one of yaml|json");
                return Err(kubectl.usage_error(message));
            }
        };
    }
    kubectl.print(text).await;
    Ok(())
}

async fn set(kubectl: &Kubectl) -> Result {
    let printer = Printer::new(kubectl)?;
    let mut changes = Vec::new();
    for item in Selection::from_flags(kubectl, &[]).resolve(kubectl).await?.all().await? {
        let live = item.fetch(kubectl).await;
        let live =
            live.map_err(|error| if error.is_not_found() { error } else { when_retrieving(error, &item) })?;
        let name = live.name();
        if live["metadata"]["annotations"][LAST_APPLIED].is_null() && !kubectl.flags.bool("create-annotation")
        {
            return Err(error!(
                "no last-applied-configuration annotation found on resource: {name}, to create the annotation, run \
                 the command with --create-annotation"
            ));
        }
        if last_applied(&live).as_ref() == Some(&item.object) {
            kubectl.println(format!("set-last-applied {name}: no changes required.")).await;
        } else {
            changes.push((item, live));
        }
    }
    for (item, mut live) in changes {
        if kubectl.dry_run() != DryRun::Client {
            let patch =
                json!({"metadata": {"annotations": {LAST_APPLIED: go_json(&sorted(&item.object)) + "\n"}}});
            live = kubectl.patch(item.path(), PatchType::Merge, &patch).write_options().json().await?;
        }
        printer.print(&live, "configured").await?;
    }
    Ok(())
}
