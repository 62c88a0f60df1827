//! `kubectl scale`: sets the number of replicas through the subresource `scale`.

use std::time::Duration;

use labkit_api::json::Json;
use serde_json::{Value, json};

use crate::command::shared::{ALL, DRY_RUN, FILES, OUTPUT, RECORD, SELECTOR};
use crate::command::{Command, Flag, Operands, run};
use crate::context::{DryRun, Kubectl};
use crate::error::{Error, Result, error};
use crate::output::Printer;
use crate::selection::Selection;
use crate::server::PatchType;

pub(super) const TYPES: &[&str] = &["deployments", "replicasets", "replicationcontrollers", "statefulsets"];
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// How often a request is repeated after a conflict.
const RETRIES_MAX: usize = 300;

pub(super) static COMMAND: Command = Command {
    name: "scale",
    summary: "Set the number of replicas of a workload",
    usage: "(-f FILENAME | TYPE NAME) --replicas=COUNT",
    examples: "kubectl scale deployment web --replicas=3",
    flags: &[
        &[
            Flag::int("current-replicas", "Scale only if this is the current number.").default("-1"),
            Flag::int("replicas", "The new number of replicas."),
            Flag::string("resource-version", "Scale only if this is the current resource version."),
            Flag::duration(
                "timeout",
                "Wait up to this long until the workload has the new number of replicas.",
            ),
        ],
        &[ALL, DRY_RUN, SELECTOR],
        FILES,
        &[RECORD],
        OUTPUT,
    ],
    operands: Operands::ObjectsOf(TYPES),
    run: run!(scale),
    ..Command::DEFAULT
};

async fn scale(kubectl: &Kubectl) -> Result {
    kubectl.require_flags(&["replicas"])?;
    let (flags, printer) = (&kubectl.flags, Printer::new(kubectl)?);
    let replicas = flags.int("replicas");
    if replicas < 0 {
        return Err(error!(
            "The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0"
        ));
    }
    if flags.int("current-replicas") < -1 {
        return Err(error!("The --current-replicas must specify an integer of -1 or greater"));
    }
    let (items, errors) =
        Selection::from_flags(kubectl, &kubectl.operands).resolve(kubectl).await?.partial().await;
    if items.len() > 1 && !flags.string("resource-version").is_empty() {
        return Err(error!("cannot use --resource-version with multiple resources"));
    }
    if items.is_empty() && errors.is_empty() {
        return Err(error!("no objects passed to scale"));
    }
    for mut item in items {
        let (path, timeout) = (format!("{}/scale", item.path()), flags.duration("timeout"));
        if kubectl.dry_run() != DryRun::Client {
            set_replicas(kubectl, &path, replicas).await?;
            kubectl.record_afterwards(&item).await?;
        }
        if kubectl.dry_run() == DryRun::None && !timeout.is_zero() {
            let waited = kubectl.within(timeout, wait(kubectl, &path, replicas)).await;
            waited.ok_or_else(|| error!("timed out waiting for {:?} to be synced", item.name))??;
        }
        // A custom resource can have its number of replicas in another field.
        if ["", "apps"].contains(&item.resource.gvk.group.as_str()) && item.object["spec"].is_object() {
            item.object["spec"]["replicas"] = json!(replicas);
        }
        printer.print(&item.object, "scaled").await?;
    }
    Error::all(errors)
}

async fn set_replicas(kubectl: &Kubectl, path: &str, replicas: i64) -> Result {
    for _ in 0..RETRIES_MAX {
        match try_to_set(kubectl, path, replicas).await {
            Err(error) if error.is("Conflict") => kubectl.host.sleep(POLL_INTERVAL).await,
            result => return result.map(drop),
        }
    }
    Err(error!("context deadline exceeded"))
}

/// Patches the scale. With a precondition, reads and replaces it, so that the server detects a concurrent change.
async fn try_to_set(kubectl: &Kubectl, path: &str, replicas: i64) -> Result<Value> {
    let (current, version) =
        (kubectl.flags.int("current-replicas"), kubectl.flags.string("resource-version"));
    if current == -1 && version.is_empty() {
        let patch = json!({"spec": {"replicas": replicas}});
        return kubectl.patch(path, PatchType::Merge, &patch).write_options().json().await;
    }
    let mut scale = kubectl.get(path).json().await?;
    let (actual, actual_version) =
        (scale["spec"]["replicas"].integer(), scale["metadata"]["resourceVersion"].text());
    if current != -1 && current != actual {
        return Err(error!("Expected replicas to be {current}, was {actual}"));
    }
    if !version.is_empty() && version != actual_version {
        return Err(error!("Expected resource version to be {version}, was {actual_version}"));
    }
    scale["spec"] = if replicas == 0 { json!({}) } else { json!({"replicas": replicas}) };
    kubectl.put(path, &scale).write_options().json().await
}

/// Waits until the status has the new number, or until another client sets a different one.
async fn wait(kubectl: &Kubectl, path: &str, replicas: i64) -> Result {
    loop {
        let scale = kubectl.get(path).json().await?;
        if scale["spec"]["replicas"].integer() != replicas
            || scale["status"]["replicas"].integer() == replicas
        {
            return Ok(());
        }
        kubectl.host.sleep(POLL_INTERVAL).await;
    }
}
