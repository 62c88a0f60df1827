//! Client-side apply: a three-way merge of the last applied configuration, the manifest and the live object.

use std::time::Duration;

use labkit_api::json::Json;
use labkit_api::patch::{LAST_APPLIED, apply_patch, last_applied, with_last_applied};
use labkit_api::protobuf::is_known;
use serde_json::{Map, Value, json};

use crate::context::{DryRun, Kubectl};
use crate::error::{Error, Result, error};
use crate::output::go_json;
use crate::selection::Item;
use crate::server::PatchType;
use crate::verbs::create::creation;
use crate::verbs::delete::Deletion;
use crate::verbs::patch::patch_locally;

/// How often a patch is computed again after a conflict.
const RETRIES_MAX: u32 = 5;
const RETRY_DELAY: Duration = Duration::from_secs(1);

/// Returns the object after the change, and the word for the change.
pub(super) async fn apply(
    kubectl: &Kubectl,
    deletion: &Deletion<'_>,
    item: &Item,
) -> Result<(Value, &'static str)> {
    let live = match item.fetch(kubectl).await {
        Ok(live) => live,
        Err(error) if error.is_not_found() => return Ok((create(kubectl, item).await?, "created")),
        Err(error) => return Err(when_retrieving(error, item)),
    };
    if live["metadata"]["annotations"][LAST_APPLIED].is_null() {
        let warning = format!(
            "Warning: resource {}/{} is missing the {LAST_APPLIED} annotation which is required by kubectl apply. \
             kubectl apply should only be used on resources created declaratively by either kubectl create \
             --save-config or kubectl apply. The missing annotation will be patched automatically.",
            item.resource.plural, item.name
        );
        kubectl.eprintln(warning).await;
    }
    let wanted = with_last_applied(&item.object);
    let (patch, result) = update(kubectl, item, &wanted, live.clone()).await;
    let (patch, result) = match result {
        Err(error) if kubectl.flags.bool("force") && (error.is("Conflict") || error.is("Invalid")) => {
            (&wanted, recreate(kubectl, deletion, item, &wanted, &live).await)
        }
        result => (&patch, result.map_err(|error| error.when("patching", &item.source))),
    };
    let action = || format!("applying patch:\n{}\nto:\n{}\nfor:", go_json(patch), identify(item));
    let object = result.map_err(|error| error.when(&action(), &item.source))?;
    Ok((object, if *patch == json!({}) { "unchanged" } else { "configured" }))
}

async fn create(kubectl: &Kubectl, item: &Item) -> Result<Value> {
    let mut object = with_last_applied(&item.object);
    remove_nulls(&mut object);
    if kubectl.dry_run() == DryRun::Client {
        return Ok(object);
    }
    creation(kubectl, item, &object).json().await.map_err(|error| error.when("creating", &item.source))
}

/// Returns the last patch, and its result.
async fn update(kubectl: &Kubectl, item: &Item, wanted: &Value, mut live: Value) -> (Value, Result<Value>) {
    let mut retries = 0;
    loop {
        let (kind, patch) = three_way_patch(item, wanted, &live);
        let result = match kubectl.dry_run() {
            _ if patch == json!({}) => Ok(live),
            DryRun::Client => patch_locally(live, kind, &patch),
            _ => kubectl.patch(item.path(), kind, &patch).write_options().json().await,
        };
        if retries == RETRIES_MAX || !result.as_ref().is_err_and(|error| error.is("Conflict")) {
            return (patch, result);
        }
        if retries > 0 {
            kubectl.host.sleep(RETRY_DELAY).await;
        }
        retries += 1;
        live = match kubectl.get(item.path()).json().await {
            Ok(live) => live,
            failed => return (patch, failed),
        };
    }
}

/// Deletes the object and creates the wanted one. If the server rejects it, the old object is restored.
async fn recreate(
    kubectl: &Kubectl,
    deletion: &Deletion<'_>,
    item: &Item,
    wanted: &Value,
    old: &Value,
) -> Result<Value> {
    deletion.send(item).await?;
    deletion.wait_for_name(item, kubectl.flags.duration("timeout")).await?;
    let created = creation(kubectl, item, wanted).json().await;
    if let Err(error) = &created
        && let Err(second) = creation(kubectl, item, old).json().await
    {
        return Err(error!(
            "An error occurred force-replacing the existing object with the newly provided one:\n\n{error}.\n\n\
             Additionally, an error occurred attempting to restore the original object:\n\n{second}"
        ));
    }
    created
}

/// Returns the patch that sets the fields of `wanted`, and deletes those that only the last applied configuration has.
pub(crate) fn three_way_patch(item: &Item, wanted: &Value, live: &Value) -> (PatchType, Value) {
    let (gvk, last) = (&item.resource.gvk, last_applied(live).unwrap_or_default());
    if is_known(gvk) {
        (PatchType::Strategic, apply_patch(gvk, &last, wanted, live))
    } else {
        (PatchType::Merge, three_way_merge_patch(&last, wanted, live))
    }
}

fn three_way_merge_patch(last: &Value, wanted: &Value, live: &Value) -> Value {
    let mut patch = Map::new();
    for (name, value) in wanted.entries() {
        let change = match (value, &live[name]) {
            (Value::Object(_), Value::Object(_)) => {
                Some(three_way_merge_patch(&last[name], value, &live[name]))
                    .filter(|inner| *inner != json!({}))
            }
            (Value::Null, _) => (last.get(name) != Some(value)).then_some(Value::Null),
            (value, current) => (value != current).then(|| value.clone()),
        };
        patch.extend(change.map(|change| (name.to_owned(), change)));
    }
    let removed = last.entries().into_iter().filter(|(name, _)| wanted.get(name).is_none());
    patch.extend(removed.map(|(name, _)| (name.to_owned(), Value::Null)));
    patch.sort_keys();
    Value::Object(patch)
}

fn remove_nulls(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|_, field| !field.is_null());
            fields.values_mut().for_each(remove_nulls);
        }
        Value::Array(items) => items.iter_mut().for_each(remove_nulls),
        _ => {}
    }
}

pub(super) fn when_retrieving(error: Error, item: &Item) -> Error {
    let action = format!("retrieving current configuration of:\n{}\nfrom server for:", identify(item));
    error.when(&action, &item.source)
}

fn identify(item: &Item) -> String {
    let (Item { name, namespace, .. }, gvk) = (item, &item.resource.gvk);
    let kind = format!("{}/{}, Kind={}", gvk.group, gvk.version, gvk.kind);
    format!(
        "Resource: {:?}, GroupVersionKind: {kind:?}\nName: {name:?}, Namespace: {namespace:?}",
        item.resource_text()
    )
}
