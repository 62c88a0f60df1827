//! Converts steps to dry runs, as `kubectl --dry-run=server` sends them.
//!
//! The conversion needs no cluster, so it only knows the paths of built-in kinds. A write that it cannot convert is
//! skipped. That is safe for a probe, which reports the checks that pass: with fewer requests, it can only find less.

use labkit_notation::objects::{namespace, resource};
use labkit_steps::{Manifest, Request, RequestMethod, RequestPatch, Step, documents};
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

/// Returns the API requests with which a step writes. There are none for a step that only reads, for a kubectl
/// command, and for a write that cannot be converted.
pub(super) fn writes(step: &Step) -> Vec<Request> {
    if let Some(create) = &step.create {
        return manifest_requests(&create.0, RequestMethod::Post);
    }
    if let Some(apply) = &step.apply {
        // Only a cluster could tell whether the object exists, so this assumes a new one.
        return manifest_requests(&apply.0, RequestMethod::Post);
    }
    if let Some(replace) = &step.replace {
        return manifest_requests(&replace.0, RequestMethod::Put);
    }
    single_write(step).into_iter().collect()
}

/// The object or the collection that a request addresses.
struct Target<'a> {
    kind: &'a str,
    api_version: Option<&'a str>,
    namespace: Option<&'a str>,
    /// `None` for the collection.
    name: Option<&'a str>,
}

impl Target<'_> {
    /// Returns the path in the API, or `None` for a kind that labkit cannot resolve.
    fn path(&self) -> Option<String> {
        let resource = resource(self.kind, self.api_version).ok()?;
        Some(resource.path(&namespace(&resource, self.namespace), self.name))
    }
}

/// Returns one request for each object of a manifest.
fn manifest_requests(manifest: &Manifest, method: RequestMethod) -> Vec<Request> {
    let Some(source) = &manifest.manifest else { return Vec::new() };
    // With a manifest that does not parse, the step itself writes nothing either.
    let Ok(objects) = documents(source) else { return Vec::new() };
    let request_for = |object: Value| {
        let metadata = &object["metadata"];
        let target = Target {
            kind: object["kind"].as_str()?,
            api_version: object["apiVersion"].as_str(),
            namespace: metadata["namespace"].as_str().or(manifest.namespace.as_deref()),
            // A new object is posted to its collection.
            name: if method == RequestMethod::Post { None } else { metadata["name"].as_str() },
        };
        let path = target.path()?;
        Some(Request { body: Some(object), ..plain_request(method, path) })
    };
    objects.into_iter().filter_map(request_for).collect()
}

/// Returns the request of a step that writes without a manifest.
fn single_write(step: &Step) -> Option<Request> {
    if let Some(patch) = &step.patch {
        let target = Target {
            kind: &patch.kind,
            api_version: patch.api_version.as_deref(),
            namespace: patch.namespace.as_deref(),
            name: Some(&patch.name),
        };
        let mut path = target.path()?;
        if let Some(subresource) = &patch.subresource {
            path += &format!("/{subresource}");
        }
        // The verb has two types of patches, of which the strategic one is the default.
        let is_strategic = patch.patch_type == Default::default();
        let patch_type = if is_strategic { RequestPatch::Strategic } else { RequestPatch::Merge };
        return Some(patch_request(path, patch_type, patch.patch.clone()));
    }
    if let Some(scale) = &step.scale {
        let target = Target {
            kind: &scale.kind,
            api_version: scale.api_version.as_deref(),
            namespace: scale.namespace.as_deref(),
            name: Some(&scale.name),
        };
        let body = json!({"spec": {"replicas": scale.replicas}});
        return Some(patch_request(target.path()? + "/scale", RequestPatch::Merge, body));
    }
    if let Some(delete) = &step.delete {
        // Selectors are left out, so a step without a name addresses its whole collection. That does no harm, because
        // callers only read this path or send a dry run to it.
        let target = Target {
            kind: &delete.kind,
            api_version: delete.api_version.as_deref(),
            namespace: delete.namespace.as_deref(),
            name: delete.name.as_deref(),
        };
        return Some(plain_request(RequestMethod::Delete, target.path()?));
    }
    step.request.clone().filter(|request| request.method != RequestMethod::Get)
}

/// Returns a request without a body.
pub(super) fn plain_request(method: RequestMethod, path: String) -> Request {
    Request { method, path, patch_type: None, body: None, user_agent: None }
}

fn patch_request(path: String, patch_type: RequestPatch, patch: Value) -> Request {
    Request { patch_type: Some(patch_type), body: Some(patch), ..plain_request(RequestMethod::Patch, path) }
}
