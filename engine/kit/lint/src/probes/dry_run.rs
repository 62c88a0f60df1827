//! Converts steps to dry runs, as `kubectl --dry-run=server` sends them.

use labkit_notation::objects::{namespace, resource};
use labkit_steps::{Request, RequestMethod, Step, documents};
use serde_json::{Value, json};

use crate::actions::only_waits;

/// A step's writes to objects of built-in kinds, as dry runs. Waits are kept, and all other steps are dropped.
pub(super) fn dry_runs(step: &Step) -> Vec<Step> {
    if only_waits(step) {
        return vec![step.clone()];
    }
    if step.effects.are_none() {
        return Vec::new();
    }
    if let Some(kubectl) = step.kubectl.as_ref().and_then(|kubectl| kubectl.with_flag("--dry-run=server")) {
        return vec![Step { kubectl: Some(kubectl), ..step.clone() }];
    }
    let dry_run = |mut request: Request| {
        request.path += if request.path.contains('?') { "&dryRun=All" } else { "?dryRun=All" };
        Step { request: Some(request), identity: step.identity.clone(), at: step.at, ..Step::default() }
    };
    writes(step).into_iter().map(dry_run).collect()
}

/// The requests that write what a step writes.
pub(super) fn writes(step: &Step) -> Vec<Request> {
    let path = |kind: &str, version: Option<&str>, place: Option<&str>, name: Option<&str>| {
        let resource = resource(kind, version).ok()?;
        Some(resource.path(&namespace(&resource, place), name))
    };
    let request = |method: &str, path: Option<String>, patch_type: Value, body: &Value| {
        serde_json::from_value(json!({"method": method, "path": path?, "type": patch_type, "body": body}))
            .ok()
    };
    let created = step.create.as_ref().map(|create| &create.0).or(step.apply.as_ref().map(|apply| &apply.0));
    if let Some(manifest) = created.or(step.replace.as_ref().map(|replace| &replace.0)) {
        let write = |object: Value| {
            let place = object["metadata"]["namespace"].as_str().or(manifest.namespace.as_deref());
            let name = object["metadata"]["name"].as_str().filter(|_| created.is_none());
            let path = path(object["kind"].as_str()?, object["apiVersion"].as_str(), place, name);
            request(if created.is_some() { "POST" } else { "PUT" }, path, Value::Null, &object)
        };
        let objects = manifest.manifest.iter().flat_map(|value| documents(value).unwrap_or_default());
        return objects.filter_map(write).collect();
    }
    let write = if let Some(patch) = &step.patch {
        let path =
            path(&patch.kind, patch.api_version.as_deref(), patch.namespace.as_deref(), Some(&patch.name));
        let subresource = patch.subresource.as_ref().map(|name| format!("/{name}")).unwrap_or_default();
        request("PATCH", path.map(|path| path + &subresource), json!(patch.patch_type), &patch.patch)
    } else if let Some(scale) = &step.scale {
        let path =
            path(&scale.kind, scale.api_version.as_deref(), scale.namespace.as_deref(), Some(&scale.name));
        request(
            "PATCH",
            path.map(|path| path + "/scale"),
            json!("merge"),
            &json!({"spec": {"replicas": scale.replicas}}),
        )
    } else if let Some(delete) = &step.delete {
        let path = path(
            &delete.kind,
            delete.api_version.as_deref(),
            delete.namespace.as_deref(),
            delete.name.as_deref(),
        );
        request("DELETE", path, Value::Null, &Value::Null)
    } else {
        step.request.clone().filter(|request| request.method != RequestMethod::Get)
    };
    write.into_iter().collect()
}
