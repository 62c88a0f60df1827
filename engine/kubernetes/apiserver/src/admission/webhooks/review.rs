//! AdmissionReviews: the request for a webhook, and what its response says. Counterparts:
//! `plugin/webhook/request/admissionreview.go`, `plugin/webhook/errors`.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use labkit_api::{GroupVersionKind, Object, Status, Verb};
use labkit_kinds::kind::{Kind, Subresource};
use serde_json::{Map, Value, json};

use crate::admission::plugin::{Attributes, Operation};
use crate::codec::decode;

/// The response of a webhook.
#[derive(Debug)]
pub(super) struct Verdict {
    /// Why the webhook refuses the request.
    pub refusal: Option<Status>,
    /// A JSON patch; `None` if the object stays as it is.
    pub patch: Option<Vec<u8>>,
    pub warnings: Vec<String>,
    /// Annotations for the audit event, by key without the webhook's name.
    pub audit_annotations: Vec<(String, String)>,
}

/// Returns `request` of an AdmissionReview. `kind` is the version that the webhook expects.
pub(in crate::admission) fn request(
    attributes: &Attributes<'_>,
    kind: &Kind,
    object: Option<&Object>,
    old: Option<&Object>,
) -> Result<Value, Status> {
    let request = attributes.request;
    let subresource = attributes.subresource;
    let gvk = |kind: &Kind| {
        let GroupVersionKind { group, version, kind } =
            subresource.map_or_else(|| kind.gvk(), |subresource| subresource.gvk(kind));
        json!({"group": group, "version": version, "kind": kind})
    };
    let gvr = |kind: &Kind| json!({"group": kind.group, "version": kind.version, "resource": kind.plural});
    let mut fields = Map::new();
    let mut set = |name: &str, value: Value| fields.insert(name.to_owned(), value);
    set("uid", json!(request.registry().uid()));
    set("kind", gvk(kind));
    set("resource", gvr(kind));
    if let Some(subresource) = subresource {
        set("subResource", json!(subresource.name()));
    }
    set("requestKind", gvk(request.info.kind));
    set("requestResource", gvr(request.info.kind));
    if let Some(subresource) = subresource {
        set("requestSubResource", json!(subresource.name()));
    }
    let name = match (request.info.name.as_str(), object) {
        ("", Some(object)) => &object.metadata.name,
        (name, _) => name,
    };
    for (field, value) in [("name", name), ("namespace", attributes.namespace())] {
        if !value.is_empty() {
            set(field, json!(value));
        }
    }
    set("operation", json!(attributes.operation.name()));
    set("userInfo", user_info(attributes));
    set("object", json!(object));
    set("oldObject", json!(old));
    let options = options(attributes)?;
    set("dryRun", json!(options["dryRun"].as_array().is_some_and(|values| !values.is_empty())));
    set("options", options);
    Ok(Value::Object(fields))
}

fn user_info(attributes: &Attributes<'_>) -> Value {
    let user = &attributes.request.user;
    let mut info = json!({"username": user.name});
    if !user.uid.is_empty() {
        info["uid"] = json!(user.uid);
    }
    if !user.groups.is_empty() {
        info["groups"] = json!(user.groups);
    }
    if !user.extra.is_empty() {
        info["extra"] = json!(user.extra);
    }
    info
}

/// The options of the request, such as CreateOptions. `null` for connections.
fn options(attributes: &Attributes<'_>) -> Result<Value, Status> {
    let (request, is_patch) = (attributes.request, attributes.request.info.verb == Verb::Patch);
    let (kind, names) = match attributes.operation {
        Operation::Create => ("CreateOptions", &["fieldManager", "fieldValidation"][..]),
        Operation::Update if is_patch => ("PatchOptions", &["fieldManager", "fieldValidation"][..]),
        Operation::Update => ("UpdateOptions", &["fieldManager", "fieldValidation"][..]),
        Operation::Delete => ("DeleteOptions", &["propagationPolicy"][..]),
        Operation::Connect => return Ok(Value::Null),
    };
    let mut options = json!({"kind": kind, "apiVersion": "meta.k8s.io/v1"});
    let given = names.iter().filter(|name| request.query.has(name));
    given.for_each(|name| options[*name] = json!(request.query.get(name)));
    if is_patch && request.query.has("force") {
        options["force"] = json!(request.query.is_true("force"));
    }
    if request.query.has("dryRun") {
        options["dryRun"] = json!(request.query.all("dryRun"));
    }
    // The body of an eviction is not DeleteOptions.
    if attributes.operation == Operation::Delete && attributes.subresource != Some(Subresource::Eviction) {
        let body = decode::delete_options(request.http.headers(), request.http.body())?;
        let own = body.as_object().into_iter().flatten();
        let own = own.filter(|(name, _)| !matches!(name.as_str(), "kind" | "apiVersion"));
        own.for_each(|(name, value)| options[name] = value.clone());
    }
    Ok(options)
}

/// Reads the response to a review of this version and uid. Version `v1beta1` is not checked, as upstream.
pub(super) fn verdict(
    review: &Value,
    version: &str,
    uid: &Value,
    webhook: &str,
    is_mutating: bool,
) -> Result<Verdict, String> {
    let response = &review["response"];
    if response.is_null() {
        return Err("webhook response was absent".to_owned());
    }
    let is_v1 = version == "v1";
    let text = |name: &str| response[name].as_str().unwrap_or_default();
    if is_v1 {
        if response["uid"] != *uid {
            return Err(format!("expected response.uid={uid}, got {:?}", text("uid")));
        }
        let named = |name: &str| review[name].as_str().unwrap_or_default();
        let found = format!("{}, Kind={}", named("apiVersion"), named("kind"));
        let expected = "admission.k8s.io/v1, Kind=AdmissionReview";
        if found != expected {
            return Err(format!("expected webhook response of {expected}, got {found}"));
        }
    }
    let (patch, patch_type) = (text("patch"), response.get("patchType").filter(|value| !value.is_null()));
    match (is_v1, is_mutating, patch, patch_type) {
        (true, true, "", Some(_)) => {
            return Err("webhook returned response.patchType but not response.patch".to_owned());
        }
        (true, true, "", None) | (false, ..) => {}
        (true, true, _, None) => {
            return Err("webhook returned response.patch but not response.patchType".to_owned());
        }
        (true, true, _, Some(kind)) if kind != "JSONPatch" => {
            return Err(format!("unsupported patch type {kind}"));
        }
        (true, true, ..) => {}
        (true, false, "", None) => {}
        (true, false, "", Some(_)) => {
            return Err("validating webhook may not return response.patchType".to_owned());
        }
        (true, false, ..) => return Err("validating webhook may not return response.patch".to_owned()),
    }
    let patch = Some(patch).filter(|patch| is_mutating && !patch.is_empty());
    let patch = patch.map(|patch| BASE64_STANDARD.decode(patch).map_err(|error| error.to_string()));
    let warnings = response["warnings"].as_array().into_iter().flatten();
    let annotations = response["auditAnnotations"].as_object().into_iter().flatten();
    let annotations = annotations.filter_map(|(key, value)| Some((key.clone(), value.as_str()?.to_owned())));
    Ok(Verdict {
        refusal: (response["allowed"] != true).then(|| refusal(webhook, &response["status"])),
        patch: patch.transpose()?,
        warnings: warnings.filter_map(|warning| warning.as_str().map(str::to_owned)).collect(),
        audit_annotations: annotations.collect(),
    })
}

/// Returns the error for a request that a webhook refuses.
fn refusal(webhook: &str, given: &Value) -> Status {
    let mut status: Status =
        serde_json::from_value(given.clone()).unwrap_or_else(|_| Status::failure(0, "", ""));
    status.code = status.code.max(400);
    "Failure".clone_into(&mut status.status);
    let denied = format!("admission webhook {webhook:?} denied the request");
    status.message = match (status.message.as_str(), status.reason.as_str()) {
        ("", "") => format!("{denied} without explanation"),
        ("", why) | (why, _) => format!("{denied}: {why}"),
    };
    status
}
