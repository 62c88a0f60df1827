//! `apply`: client-side apply as in kubectl, with a three-way merge of the last applied, the new and the live object.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use http::{Method, StatusCode};
use labkit_api::patch::apply_patch;
use labkit_api::{Object, Resource, Status};
use labkit_cluster::client::{Client, DeleteOptions, Error, PatchKind};
use labkit_notation::objects::{is_built_in, resource};
use labkit_run::StepResult;
use labkit_run::state::Run;
use labkit_text::Text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::manifest::{Manifest, kubectl_name};
use crate::step_verb::{RequestTarget, StepContext, StepVerb};

pub const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

/// The kinds that a controller completes before other objects can rely on them, and the time that it gets.
const PREPARED_KINDS: [&str; 3] = ["Namespace", "CustomResourceDefinition", "ResourceQuota"];
const PREPARATION_TIME: Duration = Duration::from_secs(1);

/// How long a forced apply waits for the old object to disappear: twice the default grace period of a pod.
const DELETION_SECONDS_MAX: u32 = 60;

/// Ends the line of output for a namespace that no manifest defines.
const CREATED_BY_LABKIT: &str = " created by labkit";

/// `apply: {file: web.yaml}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct Apply(pub Manifest);

/// What applying has done to an object.
#[derive(Clone, Copy)]
enum Action {
    Created,
    Configured,
    Unchanged,
    Replaced,
}

impl Action {
    /// The word that kubectl prints after the object's name.
    fn word(self) -> &'static str {
        match self {
            Action::Created => "created",
            Action::Configured => "configured",
            Action::Unchanged => "unchanged",
            Action::Replaced => "replaced",
        }
    }
}

impl StepVerb for Apply {
    fn is_portable(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, run: &'a Arc<Run>, step: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let client = step.client(run)?;
            let mut lines = Vec::new();
            for item in self.0.items()? {
                let (resource, object) =
                    item.resolve(&client).await.map_err(|error| self.with_place("", error))?;
                let namespace = &object.metadata.namespace;
                if self.0.create_namespace {
                    lines.extend(create_missing_namespace(&client, namespace).await);
                }
                let action = if self.0.force {
                    apply_by_force(&client, &resource, &object).await
                } else {
                    apply(&client, &resource, &object).await
                };
                let action = action
                    .map_err(|error| self.with_place(&refused_field(&error), error.to_string().into()))?;
                lines.push(format!("{} {}", kubectl_name(&resource, &object.metadata.name), action.word()));
            }
            Ok(lines.join("\n"))
        })
    }

    fn command(&self) -> String {
        self.0.command("apply")
    }

    fn request_target(&self) -> RequestTarget {
        RequestTarget::ApiServer
    }
}

impl Apply {
    /// Returns the namespace that labkit has created for a step, given the step's output.
    pub fn created_namespace(output: &str) -> Option<&str> {
        output.lines().find_map(|line| line.strip_prefix("namespace/")?.strip_suffix(CREATED_BY_LABKIT))
    }

    /// Prefixes an error with the file and the line of a field, if the object is from a folder of manifests.
    fn with_place(&self, field: &str, error: Text) -> Text {
        match &self.0.origin {
            Some(origin) => error.map(|error| format!("{}: {error}", origin.place(field))),
            None => error,
        }
    }
}

/// Returns the path of the field that the API server names. For an unknown field, only its message has that.
fn refused_field(error: &Error) -> String {
    let Some(status) = error.status() else { return String::new() };
    let of_cause =
        status.details.as_ref().and_then(|details| details.causes.first()).map(|cause| cause.field.as_str());
    let unknown = || status.message.split_once("unknown field \"")?.1.split('"').next();
    of_cause.or_else(unknown).unwrap_or_default().to_owned()
}

/// Creates a namespace unless it exists, and returns the line of output if it has. A refusal is not reported here, because
/// the API server then also refuses the object.
async fn create_missing_namespace(client: &Client, name: &str) -> Option<String> {
    // An object of the cluster's scope has none.
    if name.is_empty() {
        return None;
    }
    let namespaces = resource("Namespace", Some("v1")).expect("a built-in kind");
    let is_missing = client.get(&namespaces, "", name).await.is_err_and(|error| error.is_not_found());
    if !is_missing {
        return None;
    }
    let manifest = json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}});
    let namespace = Object::from_value(manifest).expect("a valid object");
    let is_created = client.create(&namespaces, &namespace).await.is_ok();
    tokio::time::sleep(PREPARATION_TIME).await;
    is_created.then(|| format!("namespace/{name}{CREATED_BY_LABKIT}"))
}

/// Like `kubectl apply --force`: an object that cannot be changed is deleted and created again. Unlike kubectl, it deletes
/// nothing for a manifest that could not be created either.
async fn apply_by_force(client: &Client, resource: &Resource, object: &Object) -> Result<Action, Error> {
    let can_be_created = match create_as_dry_run(client, resource, object).await? {
        None => true,
        // The manifest does not decode, for example because it has an unknown field.
        Some(status) if status.code == StatusCode::BAD_REQUEST => return Err(Error::Api(status.into())),
        // Any other refusal is no error yet: the manifest for an existing object may lack required fields.
        Some(status) => status.code == StatusCode::CONFLICT,
    };
    // An object with `generateName` cannot be applied.
    if object.metadata.name.is_empty() {
        client.create(resource, object).await?;
        return Ok(Action::Created);
    }
    let mut action = apply(client, resource, object).await;
    let status = action.as_ref().err().and_then(Error::status);
    let is_immutable = status.is_some_and(|status| status.code == StatusCode::UNPROCESSABLE_ENTITY);
    if can_be_created && is_immutable {
        let is_gone = delete_and_wait(client, resource, object).await?;
        if is_gone {
            action = apply(client, resource, object).await.map(|_| Action::Replaced);
        }
    }
    if PREPARED_KINDS.contains(&object.kind.as_str()) {
        tokio::time::sleep(PREPARATION_TIME).await;
    }
    action
}

/// Deletes an object. Returns whether it has disappeared within [`DELETION_SECONDS_MAX`].
async fn delete_and_wait(client: &Client, resource: &Resource, object: &Object) -> Result<bool, Error> {
    let metadata = &object.metadata;
    client.delete(resource, &metadata.namespace, &metadata.name, &DeleteOptions::default()).await?;
    for _ in 0..DELETION_SECONDS_MAX {
        if client.get(resource, &metadata.namespace, &metadata.name).await.is_err() {
            return Ok(true);
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    Ok(false)
}

/// Tries to create an object without storing it. Returns the API server's refusal, if there is one.
async fn create_as_dry_run(
    client: &Client,
    resource: &Resource,
    object: &Object,
) -> Result<Option<Status>, Error> {
    let target =
        format!("{}?dryRun=All&fieldValidation=Strict", resource.path(&object.metadata.namespace, None));
    let (code, body) = client.raw(Method::POST, &target, Some(object.to_value())).await?;
    Ok(if code < 300 { None } else { serde_json::from_slice(&body).ok() })
}

/// Creates an object, or patches it with a three-way merge.
async fn apply(client: &Client, resource: &Resource, object: &Object) -> Result<Action, Error> {
    let namespace = &object.metadata.namespace;
    let name = &object.metadata.name;
    let modified = with_last_applied(object.to_value());
    let live = match client.get(resource, namespace, name).await {
        Ok(live) => live.to_value(),
        Err(error) if error.is_not_found() => {
            let object = Object::from_value(modified).expect("only an annotation was added");
            client.create(resource, &object).await?;
            return Ok(Action::Created);
        }
        Err(error) => return Err(error),
    };
    let last_applied = live["metadata"]["annotations"][LAST_APPLIED].as_str();
    // An annotation that does not parse counts as missing, so the patch removes no field.
    let last_applied = last_applied.and_then(|text| serde_json::from_str(text).ok()).unwrap_or(Value::Null);
    let patch = apply_patch(&resource.gvk, &last_applied, &modified, &live);
    if patch.as_object().is_none_or(serde_json::Map::is_empty) {
        return Ok(Action::Unchanged);
    }
    // Clients do not know the merge keys of custom resources.
    let is_built_in = is_built_in(&resource.gvk.api_version());
    let kind = if is_built_in { PatchKind::Strategic } else { PatchKind::Merge };
    client.patch(resource, namespace, name, None, kind, patch).await?;
    Ok(Action::Configured)
}

/// Adds the `last-applied-configuration` annotation, in the same format as kubectl.
fn with_last_applied(mut object: Value) -> Value {
    if let Some(annotations) = object["metadata"]["annotations"].as_object_mut() {
        annotations.shift_remove(LAST_APPLIED);
    } else {
        object["metadata"]["annotations"] = json!({});
    }
    let mut sorted = object.clone();
    sorted.sort_all_objects();
    object["metadata"]["annotations"][LAST_APPLIED] = json!(format!("{sorted}\n"));
    object
}
