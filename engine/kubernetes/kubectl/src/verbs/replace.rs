//! `kubectl replace`.

use std::time::Duration;

use http::Method;
use labkit_api::json::Json;
use serde_json::Value;

use super::create::{creation, with_current_config};
use super::delete::{DELETION, Deletion};
use crate::command::shared::{DRY_RUN, FILES, OUTPUT, RECORD, SUBRESOURCE, VALIDATE, field_manager};
use crate::command::{Command, Flag, run};
use crate::context::{DryRun, Kubectl};
use crate::error::{Error, Result};
use crate::generate::SAVE_CONFIG;
use crate::output::Printer;
use crate::selection::{Item, Selection};

/// How long `--force` waits for a deletion without `--timeout`.
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(300);

pub(super) static COMMAND: Command = Command {
    name: "replace",
    summary: "Replace objects with their manifests",
    usage: "-f FILENAME",
    examples: "kubectl replace -f web.yaml\nkubectl replace --force -f pod.yaml",
    flags: &[
        &[
            Flag::bool("force", "Delete the objects and create them again."),
            Flag::string("raw", "Send the file to this path with a PUT request."),
            Flag::bool("wait", "Has no effect, because --force always waits for the deletion."),
        ],
        &[DRY_RUN, SAVE_CONFIG, SUBRESOURCE, VALIDATE, field_manager("kubectl-replace")],
        DELETION,
        FILES,
        &[RECORD],
        OUTPUT,
    ],
    run: run!(replace),
    ..Command::DEFAULT
};

async fn replace(kubectl: &Kubectl) -> Result {
    let printer = Printer::new(kubectl)?;
    let deletion = Deletion::from_flags(kubectl).await?;
    check_flags(kubectl)?;
    if !kubectl.flags.string("raw").is_empty() {
        return super::raw::send(kubectl, Method::PUT).await;
    }
    let objects = Selection::from_flags(kubectl, &[]).resolve(kubectl).await?;
    if kubectl.flags.bool("force") {
        return recreate(kubectl, &printer, deletion, &objects.all().await?).await;
    }
    let printer = &printer;
    let replace_one = |item: Item| async move {
        let object = update(kubectl, &item).await.map_err(|error| error.when("replacing", &item.source))?;
        printer.print(&object, "replaced").await
    };
    objects.for_each(replace_one).await
}

fn check_flags(kubectl: &Kubectl) -> Result {
    let flags = &kubectl.flags;
    let message = match flags.bool("force") {
        _ if !kubectl.has_manifests() => "must specify one of -f and -k",
        false if flags.int("grace-period") >= 0 => "--grace-period must have --force specified",
        false if !flags.duration("timeout").is_zero() => "--timeout must have --force specified",
        true if kubectl.dry_run() != DryRun::None => "--dry-run can not be used when --force is set",
        true if flags.is_set("subresource") => return Err(Error::unsupported("--force with --subresource")),
        _ => return Ok(()),
    };
    Err(message.into())
}

async fn update(kubectl: &Kubectl, item: &Item) -> Result<Value> {
    let path = item.checked_path()?;
    let mut object = with_current_config(kubectl, &item.object);
    if kubectl.dry_run() == DryRun::Client {
        return Ok(object);
    }
    // Without a resource version, the manifest replaces the current state. If this request fails, so does the next.
    if object["metadata"]["resourceVersion"].text().is_empty()
        && let Ok(live) = kubectl.get(&path).json().await
    {
        object["metadata"]["resourceVersion"] = live["metadata"]["resourceVersion"].clone();
    }
    kubectl.put(path, &object).write_options().json().await
}

async fn recreate(
    kubectl: &Kubectl,
    printer: &Printer<'_>,
    mut deletion: Deletion<'_>,
    items: &[Item],
) -> Result {
    if items.is_empty() {
        return Err("no objects passed to replace".into());
    }
    // An old and a new Pod must not run at the same time.
    if deletion.grace_period == 0 {
        deletion.grace_period = 1;
    }
    let mut errors = Vec::new();
    for item in items {
        errors.extend(deletion.run(item).await.err().filter(|error| !error.is_not_found()));
    }
    Error::all(errors)?;
    let timeout = Some(kubectl.flags.duration("timeout")).filter(|timeout| !timeout.is_zero());
    for item in items {
        deletion.wait_for_name(item, timeout.unwrap_or(DEFAULT_TIMEOUT)).await?;
    }
    let mut errors = Vec::new();
    for item in items {
        match creation(kubectl, item, &with_current_config(kubectl, &item.object)).json().await {
            Ok(object) => printer.print(&object, "replaced").await?,
            Err(error) => errors.push(error),
        }
    }
    Error::all(errors)
}
