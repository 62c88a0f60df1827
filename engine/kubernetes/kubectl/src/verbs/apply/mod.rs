//! `kubectl apply`.
//!
//! - `client_side`: merges a manifest with the last applied configuration and the live object.
//! - `server_side`: lets the server merge. `last_applied`: the subcommands for the annotation.

pub(super) mod client_side;
mod last_applied;
pub(super) mod server_side;

use labkit_api::canonical::sorted;
use labkit_api::json::Json;
use serde_json::{Value, json};

use super::delete::{DELETION, Deletion};
use crate::command::shared::{
    DRY_RUN, FILES, OUTPUT, RECORD, SELECTOR, SUBRESOURCE, VALIDATE, field_manager,
};
use crate::command::{Command, Flag, run};
use crate::context::{DryRun, Kubectl};
use crate::error::{Error, Result, error};
use crate::output::Printer;
use crate::selection::{Item, Objects, Selection};

/// The flags that `diff` has too.
pub(super) const MERGING: &[Flag] = &[
    Flag::bool(
        "server-side",
        "Let the server merge the manifest. The default field manager is then kubectl.",
    ),
    Flag::bool("force-conflicts", "With --server-side, take over the fields of other managers."),
    field_manager("kubectl-client-side-apply"),
    SELECTOR,
];

pub(super) static COMMAND: Command = Command {
    name: "apply",
    summary: "Create or update objects so that they match their manifests",
    usage: "-f FILENAME",
    examples: "kubectl apply -f web.yaml\nkubectl apply --server-side -f manifests/",
    flags: &[
        &[
            Flag::bool("force", "If the server rejects a change, delete the object and create it again."),
            Flag::bool("overwrite", "Overwrite changes to the live object. Cannot be turned off.")
                .default("true"),
            Flag::bool("wait", "Has no effect, as in kubectl without --prune."),
        ],
        &[DRY_RUN, SUBRESOURCE, VALIDATE],
        MERGING,
        DELETION,
        FILES,
        &[RECORD],
        OUTPUT,
    ],
    refused: &["all", "applyset", "openapi-patch", "prune", "prune-allowlist"],
    subcommands: &[&last_applied::SET, &last_applied::VIEW],
    refused_subcommands: &["edit-last-applied"],
    run: run!(apply),
    ..Command::DEFAULT
};

async fn apply(kubectl: &Kubectl) -> Result {
    let deletion = Deletion::from_flags(kubectl).await?;
    check_flags(kubectl)?;
    let printer = Printer::new(kubectl)?.typed();
    let (mut items, mut errors) = manifests(kubectl).await?.partial().await;
    if items.is_empty() && errors.is_empty() {
        return Err("no objects passed to apply".into());
    }
    let mut applied = Vec::new();
    for item in &mut items {
        kubectl.record(&mut item.object);
        match apply_one(kubectl, &deletion, item).await {
            Ok((object, _)) if printer.prints_objects() => applied.push(sorted(&object)),
            Ok((object, operation)) => printer.print(&object, operation).await?,
            Err(error) => errors.push(error),
        }
    }
    Error::all(errors)?;
    match applied.as_slice() {
        [] => Ok(()),
        [object] => printer.print(object, "").await,
        _ => {
            printer
                .print(&json!({"kind": "List", "apiVersion": "v1", "metadata": {}, "items": applied}), "")
                .await
        }
    }
}

/// Returns the object after the change, and the word for the change.
async fn apply_one(kubectl: &Kubectl, deletion: &Deletion<'_>, item: &Item) -> Result<(Value, &'static str)> {
    let prefix = item.object["metadata"]["generateName"].text();
    if item.name.is_empty() && !prefix.is_empty() {
        return Err(error!("from {prefix}: cannot use generate name with apply"));
    }
    let (object, operation) = if kubectl.flags.bool("server-side") {
        (server_side::apply(kubectl, item).await?, "serverside-applied")
    } else {
        client_side::apply(kubectl, deletion, item).await?
    };
    warn_if_deleting(kubectl, &object).await;
    Ok((object, operation))
}

fn check_flags(kubectl: &Kubectl) -> Result {
    let (is_server_side, is_forced) = (kubectl.flags.bool("server-side"), kubectl.flags.bool("force"));
    let message = match kubectl.dry_run() {
        DryRun::Client if is_server_side => {
            "--dry-run=client doesn't work with --server-side (did you mean --dry-run=server instead?)"
        }
        _ if is_server_side && is_forced => "--force cannot be used with --server-side",
        DryRun::Server if is_forced => "--dry-run=server cannot be used with --force",
        _ if !is_server_side && !kubectl.flags.string("subresource").is_empty() => {
            "--subresource can only be specified for --server-side"
        }
        _ if !kubectl.flags.bool("overwrite") => return Err(Error::unsupported("--overwrite=false")),
        _ => return Ok(()),
    };
    Err(message.into())
}

/// Checks the command line of `apply` or `diff`, and reads its files.
pub(super) async fn manifests(kubectl: &Kubectl) -> Result<Objects<'_>> {
    let flags = &kubectl.flags;
    kubectl.expect_no_operands("Unexpected args")?;
    if !kubectl.has_manifests() {
        return Err("must specify one of -f and -k".into());
    }
    if flags.bool("force-conflicts") && !flags.bool("server-side") {
        return Err("--force-conflicts only works with --server-side".into());
    }
    Selection::from_flags(kubectl, &[]).resolve(kubectl).await
}

pub(super) async fn warn_if_deleting(kubectl: &Kubectl, object: &Value) {
    if !object["metadata"]["deletionTimestamp"].is_null() {
        let name = object.name();
        kubectl.warn(format!("Detected changes to resource {name} which is currently being deleted.")).await;
    }
}
