//! Converts steps to dry runs, as `kubectl --dry-run=server` sends them.

use labkit_notation::objects::{namespace, resource};
use labkit_steps::{Manifest, Request, RequestMethod, Step, documents};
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
    if let Some(create) = &step.create {
        return manifest_requests(&create.0, RequestMethod::Post);
    }
    if let Some(apply) = &step.apply {
        return manifest_requests(&apply.0, RequestMethod::Post);
    }
    if let Some(replace) = &step.replace {
        return manifest_requests(&replace.0, RequestMethod::Put);
    }
    single_write(step).into_iter().collect()
}

/// One request for each object of a manifest.
fn manifest_requests(manifest: &Manifest, method: RequestMethod) -> Vec<Request> {
    let request_for = |object: Value| {
        let metadata = &object["metadata"];
        let namespace = metadata["namespace"].as_str().or(manifest.namespace.as_deref());
        // A new object is posted to its collection.
        let name = if method == RequestMethod::Post { None } else { metadata["name"].as_str() };
        let path = path_of(object["kind"].as_str()?, object["apiVersion"].as_str(), namespace, name)?;
        request(json!({"method": method, "path": path, "body": object}))
    };
    let objects = manifest.manifest.iter().flat_map(|value| documents(value).unwrap_or_default());
    objects.filter_map(request_for).collect()
}

/// The request of a step that writes without a manifest.
fn single_write(step: &Step) -> Option<Request> {
    if let Some(patch) = &step.patch {
        let mut path = path_of(
            &patch.kind,
            patch.api_version.as_deref(),
            patch.namespace.as_deref(),
            Some(&patch.name),
        )?;
        if let Some(subresource) = &patch.subresource {
            path += &format!("/{subresource}");
        }
        return request(
            json!({"method": "PATCH", "path": path, "type": patch.patch_type, "body": patch.patch}),
        );
    }
    if let Some(scale) = &step.scale {
        let path = path_of(
            &scale.kind,
            scale.api_version.as_deref(),
            scale.namespace.as_deref(),
            Some(&scale.name),
        )?;
        let body = json!({"spec": {"replicas": scale.replicas}});
        return request(json!({"method": "PATCH", "path": path + "/scale", "type": "merge", "body": body}));
    }
    if let Some(delete) = &step.delete {
        let path = path_of(
            &delete.kind,
            delete.api_version.as_deref(),
            delete.namespace.as_deref(),
            delete.name.as_deref(),
        )?;
        return request(json!({"method": "DELETE", "path": path}));
    }
    step.request.clone().filter(|request| request.method != RequestMethod::Get)
}

/// Returns `None` for a kind that labkit cannot resolve.
fn path_of(
    kind: &str,
    api_version: Option<&str>,
    stated_namespace: Option<&str>,
    name: Option<&str>,
) -> Option<String> {
    let resource = resource(kind, api_version).ok()?;
    Some(resource.path(&namespace(&resource, stated_namespace), name))
}

fn request(fields: Value) -> Option<Request> {
    serde_json::from_value(fields).ok()
}
