//! Server-side apply. After earlier client-side applies, it moves their fields to the new manager, so that a field that
//! is removed from the manifest is still deleted. Counterpart: `csaupgrade` in client-go.

use labkit_api::json::Json;
use labkit_api::patch::{LAST_APPLIED, merge_patch};
use serde_json::{Value, json};

use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::selection::Item;
use crate::server::{PatchType, Request};

const DEFAULT_MANAGER: &str = "kubectl";
const ATTEMPTS_MAX: usize = 5;
const CONFLICT_ADVICE: &str = "\
Please review the fields above--they currently have other managers. Here
are the ways you can resolve this warning:
* If you intend to manage all of these fields, please re-run the apply
  command with the `--force-conflicts` flag.
* If you do not intend to manage all of the fields, please edit your
  manifest to remove references to the fields that should keep their
  current managers.
* You may co-own fields by updating your manifest to match the existing
  value; in this case, you'll become the manager if the other manager(s)
  stop managing the field (remove it from their configuration).
See https://kubernetes.io/docs/reference/using-api/server-side-apply/#conflicts";

pub(super) async fn apply(kubectl: &Kubectl, item: &Item) -> Result<Value> {
    let applied = request(kubectl, item)?.json().await;
    let mut object = applied
        .map_err(|error| if error.is("Conflict") { error!("{error}\n{CONFLICT_ADVICE}") } else { error })?;
    let (failure, error) = if let Err(error) = keep_annotation(kubectl, item, &mut object).await {
        (format!("failed to migrate {LAST_APPLIED} for Server-Side Apply"), error)
    } else if let Err(error) = take_over_fields(kubectl, item, &mut object).await {
        ("server rejected managed fields migration to Server-Side Apply".to_owned(), error)
    } else {
        return Ok(object);
    };
    kubectl
        .warn(format!("{failure}. This is non-fatal and will be retried next time you apply. Error: {error}"))
        .await;
    Ok(object)
}

/// Returns the request that applies the manifest.
pub(crate) fn request<'a>(kubectl: &'a Kubectl, item: &Item) -> Result<Request<'a>> {
    let request = patch(kubectl, item.checked_path()?, PatchType::Apply, &item.object);
    Ok(request.param("force", kubectl.flags.bool("force-conflicts")))
}

fn patch<'a>(kubectl: &'a Kubectl, path: String, kind: PatchType, body: &Value) -> Request<'a> {
    kubectl.patch(path, kind, body).write_options().param("fieldManager", manager(kubectl))
}

fn manager(kubectl: &Kubectl) -> &str {
    if kubectl.flags.is_set("field-manager") {
        kubectl.flags.string("field-manager")
    } else {
        DEFAULT_MANAGER
    }
}

/// Returns the managers that own the annotation of client-side apply through an `Apply` or an `Update`.
fn annotation_owners<'a>(object: &'a Value, operation: &str) -> Vec<&'a Value> {
    let field = format!("f:{LAST_APPLIED}");
    let owns = |entry: &&Value| {
        entry["operation"] == operation
            && entry["fieldsV1"]["f:metadata"]["f:annotations"][&field].is_object()
    };
    object["metadata"]["managedFields"].items().iter().filter(owns).map(|entry| &entry["manager"]).collect()
}

/// Gives the annotation a manager of its own. Otherwise the next apply would delete it.
async fn keep_annotation(kubectl: &Kubectl, item: &Item, object: &mut Value) -> Result {
    let annotation = &object["metadata"]["annotations"][LAST_APPLIED];
    if manager(kubectl) != DEFAULT_MANAGER
        || annotation.is_null()
        || !annotation_owners(object, "Apply").is_empty()
    {
        return Ok(());
    }
    let mut metadata = json!({"annotations": {LAST_APPLIED: annotation}, "name": item.name});
    if !item.namespace.is_empty() {
        metadata["namespace"] = item.namespace.as_str().into();
    }
    let body = json!({"apiVersion": object["apiVersion"], "kind": object["kind"], "metadata": metadata});
    let request = patch(kubectl, item.path(), PatchType::Apply, &body);
    *object = request.param("fieldManager", "kubectl-last-applied").json().await?;
    Ok(())
}

/// Takes over the fields of client-side apply, and applies the manifest again to delete those that it does not have.
async fn take_over_fields(kubectl: &Kubectl, item: &Item, object: &mut Value) -> Result {
    for attempt in 1.. {
        let Some(entries) = migrated_entries(object, manager(kubectl)) else { return Ok(()) };
        let operations = json!([
            {"op": "replace", "path": "/metadata/managedFields", "value": entries},
            {"op": "replace", "path": "/metadata/resourceVersion", "value": object["metadata"]["resourceVersion"]},
        ]);
        match patch(kubectl, item.path(), PatchType::Json, &operations).json().await {
            Err(error) if error.is("Conflict") && attempt < ATTEMPTS_MAX => {
                *object = item.fetch(kubectl).await?
            }
            Err(error) => return Err(error),
            Ok(_) => break,
        }
    }
    *object = request(kubectl, item)?.json().await?;
    Ok(())
}

/// Returns `managedFields` with the entries of client-side apply merged into that of `manager`, if there are any.
fn migrated_entries(object: &Value, manager: &str) -> Option<Vec<Value>> {
    let old_managers = annotation_owners(object, "Update");
    let is =
        |entry: &Value, operation: &str| entry["operation"] == operation && entry["subresource"].is_null();
    let entries = object["metadata"]["managedFields"].items().iter().cloned();
    let (old, mut kept): (Vec<Value>, Vec<Value>) =
        entries.partition(|entry| is(entry, "Update") && old_managers.contains(&&entry["manager"]));
    let own = kept.iter_mut().find(|entry| is(entry, "Apply") && entry["manager"] == manager)?;
    for entry in &old {
        if entry["apiVersion"] == own["apiVersion"] {
            merge_patch(&mut own["fieldsV1"], &entry["fieldsV1"]);
        }
    }
    (!old.is_empty()).then_some(kept)
}
