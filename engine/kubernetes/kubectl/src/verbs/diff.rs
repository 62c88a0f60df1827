//! `kubectl diff`: compares live objects with the results of a dry run of `apply`. The output is that of `diff -u -N`.

use std::collections::BTreeMap;

use labkit_api::json::Json;
use labkit_api::patch::{LAST_APPLIED, with_last_applied};
use serde_json::{Value, json};
use similar::TextDiff;

use super::apply::client_side::three_way_patch;
use super::apply::{MERGING, manifests, server_side, warn_if_deleting};
use super::create::creation;
use crate::command::shared::FILES;
use crate::command::{Command, Flag, run};
use crate::context::Kubectl;
use crate::error::{Error, Result};
use crate::output::{remove_managed_fields, yaml};
use crate::selection::Item;

/// How often an object that changes during the dry run is read again.
const ATTEMPTS_MAX: usize = 4;

pub(super) static COMMAND: Command = Command {
    name: "diff",
    summary: "Show the changes that apply would make. The exit code is 1 for changes and 2 for an error",
    usage: "-f FILENAME",
    examples: "kubectl diff -f web.yaml",
    flags: &[
        &[
            Flag::bool("show-managed-fields", "Also compare managedFields."),
            Flag::bool("show-secrets", "Show the values in Secrets."),
        ],
        MERGING,
        FILES,
    ],
    refused: &["concurrency", "prune", "prune-allowlist"],
    run: run!(diff),
    ..Command::DEFAULT
};

async fn diff(kubectl: &Kubectl) -> Result {
    if kubectl.host.variable("KUBECTL_EXTERNAL_DIFF").is_some_and(|program| !program.is_empty()) {
        kubectl
            .warn("labkit's built-in kubectl does not support KUBECTL_EXTERNAL_DIFF, and uses its own diff")
            .await;
    }
    let text = differences(kubectl).await.map_err(|error| Error::Exit { text: error.report(), code: 2 })?;
    kubectl.print(&text).await;
    if text.is_empty() { Ok(()) } else { Err(Error::exit(1)) }
}

async fn differences(kubectl: &Kubectl) -> Result<String> {
    let time = kubectl.host.now().strftime("%Y-%m-%d %H:%M:%S%.9f +0000").to_string();
    let mut objects = manifests(kubectl).await?;
    let mut files = BTreeMap::new();
    while let Some(item) = objects.next().await {
        let item = item?;
        let (mut live, mut merged) = live_and_merged(kubectl, &item).await?;
        warn_if_deleting(kubectl, &live).await;
        if !kubectl.flags.bool("show-managed-fields") {
            remove_managed_fields(&mut live);
            remove_managed_fields(&mut merged);
        }
        let is_masked = item.kind() == "Secret" && !kubectl.flags.bool("show-secrets");
        if is_masked {
            (live, merged) = (masked(&live, &merged, "before"), masked(&merged, &live, "after"));
        }
        let version = item.resource.gvk.api_version().replace('/', ".");
        let name = format!("{version}.{}.{}.{}", item.kind(), item.namespace, item.name);
        // kubectl shows a missing Secret as `null`, and other missing objects as empty files.
        let (old, new) =
            (if live.is_null() && !is_masked { String::new() } else { yaml(&live) }, yaml(&merged));
        if old != new {
            let hunks = TextDiff::from_lines(&old, &new).unified_diff().to_string();
            let header = format!("--- LIVE/{name}\t{time}\n+++ MERGED/{name}\t{time}");
            files.insert(name.clone(), format!("diff -u -N LIVE/{name} MERGED/{name}\n{header}\n{hunks}"));
        }
    }
    Ok(files.into_values().collect())
}

/// Returns the live object, which is null if it does not exist, and the object after applying the manifest.
async fn live_and_merged(kubectl: &Kubectl, item: &Item) -> Result<(Value, Value)> {
    let mut attempt = 1;
    loop {
        let live = match item.fetch(kubectl).await {
            Err(error) if error.is_not_found() => Value::Null,
            live => live?,
        };
        let is_last = attempt == ATTEMPTS_MAX;
        match dry_run(kubectl, item, &live, !is_last).await {
            // A conflict of server-side apply is one between managers, so it would occur again.
            Err(error) if error.is("Conflict") && !is_last && !kubectl.flags.bool("server-side") => {
                attempt += 1
            }
            merged => return Ok((live, merged?)),
        }
    }
}

/// With `is_pinned`, the request fails if the object is no longer `live`.
async fn dry_run(kubectl: &Kubectl, item: &Item, live: &Value, is_pinned: bool) -> Result<Value> {
    let request = if kubectl.flags.bool("server-side") {
        server_side::request(kubectl, item)?
    } else if live.is_null() {
        creation(kubectl, item, &item.object)
    } else {
        // The annotation would repeat every difference.
        let mut wanted = with_last_applied(&item.object);
        wanted["metadata"]["annotations"].remove(LAST_APPLIED);
        let (kind, mut patch) = three_way_patch(item, &wanted, live);
        if patch == json!({}) {
            return Ok(live.clone());
        }
        if is_pinned {
            patch["metadata"]["resourceVersion"] = live["metadata"]["resourceVersion"].clone();
        }
        kubectl.patch(item.path(), kind, &patch).write_options()
    };
    request.param("dryRun", "All").json().await
}

/// Replaces the values of a Secret with asterisks. Those that differ in `other` are marked with `side`.
fn masked(secret: &Value, other: &Value, side: &str) -> Value {
    let mut masked = secret.clone();
    for (key, value) in secret["data"].entries() {
        let is_changed = other["data"].get(key).is_some_and(|other| other != value);
        masked["data"][key] = if is_changed { format!("*** ({side})").into() } else { "***".into() };
    }
    masked
}
