//! `apply`: client-side apply as in kubectl, with a three-way merge of the last applied, the new and the live object.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::patch::apply_patch;
use labkit_api::{Object, Resource};
use labkit_cluster::client::{Client, PatchKind};
use labkit_syntax::objects::is_built_in;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::manifest::{Manifest, kubectl_name};
use crate::run::state::Run;
use crate::run::verbs::{RequestTarget, StepContext, StepFailure, StepResult, StepVerb};

const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

/// `apply: {file: web.yaml}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct Apply(pub Manifest);

impl StepVerb for Apply {
    fn run<'a>(&'a self, run: &'a Arc<Run>, step: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let client = step.client(run)?;
            let mut printed = Vec::new();
            for item in self.0.items()? {
                let (resource, object) = item.resolve(&client).await?;
                let done = apply(&client, &resource, &object).await?;
                printed.push(format!("{} {done}", kubectl_name(&resource, &object.metadata.name)));
            }
            Ok(printed.join("\n"))
        })
    }

    fn command(&self) -> String {
        self.0.command("apply")
    }

    fn request_target(&self) -> RequestTarget {
        RequestTarget::ApiServer
    }
}

async fn apply(client: &Client, resource: &Resource, object: &Object) -> Result<&'static str, StepFailure> {
    let (namespace, name) = (&object.metadata.namespace, &object.metadata.name);
    let modified = with_last_applied(object.to_value());
    let live = match client.get(resource, namespace, name).await {
        Ok(live) => live.to_value(),
        Err(error) if error.is_not_found() => {
            let object = Object::from_value(modified).map_err(|error| error.to_string())?;
            client.create(resource, &object).await?;
            return Ok("created");
        }
        Err(error) => return Err(error.into()),
    };
    let last_applied = live["metadata"]["annotations"][LAST_APPLIED].as_str();
    let last_applied = last_applied.and_then(|text| serde_json::from_str(text).ok()).unwrap_or(Value::Null);
    let patch = apply_patch(&resource.gvk, &last_applied, &modified, &live);
    if patch.as_object().is_none_or(serde_json::Map::is_empty) {
        return Ok("unchanged");
    }
    // Clients do not know the merge keys of custom resources.
    let is_built_in = is_built_in(&resource.gvk.api_version());
    let kind = if is_built_in { PatchKind::Strategic } else { PatchKind::Merge };
    client.patch(resource, namespace, name, None, kind, patch).await?;
    Ok("configured")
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
