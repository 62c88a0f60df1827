//! Runs the hooks of a release for one event, such as `pre-install`. Counterpart: `pkg/action/hooks.go`.

use labkit_api::json::Json;
use labkit_kubectl::client::ServedApis;
use serde_json::{Value, json};

use super::objects::{self, Object};
use super::readiness;
use crate::context::Helm;
use crate::error::Result;
use crate::release::Release;

/// Runs the hooks one by one, by weight and name, and records their results in the release.
pub(crate) async fn run(helm: &Helm, release: &mut Release, event: &str, apis: &ServedApis) -> Result {
    if helm.flags.is_on("no-hooks") {
        return Ok(());
    }
    let mut hooks: Vec<(usize, Value)> = release.hooks().iter().cloned().enumerate().collect();
    hooks.retain(|(_, hook)| hook["events"].items().iter().any(|own| own == event));
    hooks.sort_by_key(|(_, hook)| (hook["weight"].integer(), hook["name"].text().to_owned()));
    let mut succeeded = Vec::new();
    let mut result = Ok(());
    for (at, hook) in &hooks {
        let objects = objects::build(hook["manifest"].text(), release.namespace(), apis)?;
        if hook["delete_policies"].items().is_empty() || has_policy(hook, "before-hook-creation") {
            delete(helm, &objects).await?;
        }
        let started = helm.host.now();
        result = execute(helm, &objects).await;
        release.0["hooks"][at]["last_run"] = json!({
            "started_at": started.to_string(),
            "completed_at": helm.host.now().to_string(),
            "phase": if result.is_ok() { "Succeeded" } else { "Failed" },
        });
        if result.is_err() {
            if has_policy(hook, "hook-failed") {
                delete(helm, &objects).await?;
            }
            break;
        }
        if has_policy(hook, "hook-succeeded") {
            succeeded.extend(objects);
        }
    }
    delete(helm, &succeeded).await?;
    result.map_err(|cause| cause.during(format!("failed {event}")))
}

fn has_policy(hook: &Value, policy: &str) -> bool {
    hook["delete_policies"].items().iter().any(|own| own == policy)
}

async fn execute(helm: &Helm, objects: &[Object]) -> Result {
    for object in objects {
        object.apply(helm).await?;
    }
    readiness::wait_until_complete(helm, objects).await
}

async fn delete(helm: &Helm, objects: &[Object]) -> Result {
    // Deleting a definition would delete all of its objects.
    let objects: Vec<Object> =
        objects.iter().filter(|object| object.kind() != "CustomResourceDefinition").cloned().collect();
    for object in &objects {
        helm.client.delete(&object.path()).await?;
    }
    readiness::wait_until_deleted(helm, &objects).await
}
