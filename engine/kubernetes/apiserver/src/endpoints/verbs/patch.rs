//! Patch: JSON, merge and strategic merge patches. Apply patches go to [`apply`].

use futures::future::BoxFuture;
use http::StatusCode;
use labkit_api::patch::{merge_patch, strategic_merge_patch};
use labkit_api::{GroupVersionKind, ManagedFields, Object, Status};
use labkit_client::Response;
use labkit_kinds::kind::{Kind, Subresource};
use labkit_kinds::validation::field;
use serde_json::Value;

use super::field_manager::FieldManager;
use super::{apply, json_patch, read, update};
use crate::admission::validation::AdmittedChange;
use crate::codec::decode::{self, FieldValidation};
use crate::codec::strict_errors;
use crate::codec::strict_json::{self, ParseReport};
use crate::endpoints::resource_request::ResourceRequest;
use crate::registry::update::UpdateOptions;

const JSON: &str = "application/json-patch+json";
const MERGE: &str = "application/merge-patch+json";
const STRATEGIC: &str = "application/strategic-merge-patch+json";

/// A decoded patch, with warnings from its decoding.
struct Patch {
    change: Change,
    report: ParseReport,
}

enum Change {
    Json(::json_patch::Patch),
    Merge(Value),
    Strategic(Value),
}

pub(super) fn patch(request: ResourceRequest) -> BoxFuture<'static, Result<Response, Status>> {
    Box::pin(async move {
        let (kind, subresource) = (request.info.kind, request.info.subresource);
        request.audit.set_request_patch(request.http.headers(), request.http.body());
        if decode::content_type(request.http.headers()) == apply::CONTENT_TYPE {
            return Box::pin(apply::apply(request)).await;
        }
        if request.query.has("force") {
            let cause = field::forbidden("force", "may not be specified for non-apply patch");
            let options = GroupVersionKind::new("meta.k8s.io", "v1", "PatchOptions");
            return Err(Status::invalid(&options, "", vec![cause]));
        }
        let options = UpdateOptions { subresource, dry_run: request.query.dry_run("PatchOptions")? };
        let validation = FieldValidation::parse(&request.query, "PatchOptions")?;
        let field_manager = FieldManager::of(&request, "PatchOptions")?;
        let patch = parse(&request, validation)?;
        let gvk = subresource.map_or_else(|| kind.gvk(), |subresource| subresource.gvk(kind));
        let mut warnings = Vec::new();
        if subresource == Some(Subresource::Scale) {
            return update::update_scale(&request, options, &field_manager, |scale| {
                apply_patch(&patch, kind, &gvk, || scale.clone(), validation).map(|(scale, _)| scale)
            })
            .await;
        }
        let change = |live: &Object| {
            let current = || kind.strategy.to_served_version(live.clone());
            let (mut object, warned) = apply_patch(&patch, kind, &gvk, current, validation)?;
            warnings = warned;
            request.check_names(&mut object)?;
            let mut object = kind.strategy.to_storage_version(object);
            kind.storage_kind().strategy.set_defaults(&mut object);
            field_manager.update_managed_fields(Some(live), &mut object);
            Ok(object)
        };
        let (namespace, name) = (&request.info.namespace, &request.info.name);
        let change = AdmittedChange::new(&request, change);
        let entry = request.registry().update(kind.storage_kind(), namespace, name, options, change).await?;
        read::written_response(&request, StatusCode::OK, &entry, &warnings)
    })
}

fn parse(request: &ResourceRequest, validation: FieldValidation) -> Result<Patch, Status> {
    decode::check_size(request.http.body())?;
    let content_type = decode::content_type(request.http.headers());
    let is_strategic = request.info.kind.supports_strategic_merge;
    if !matches!(content_type, JSON | MERGE) && (content_type != STRATEGIC || !is_strategic) {
        let all = [JSON, MERGE, STRATEGIC, apply::CONTENT_TYPE];
        let understood: Vec<&str> =
            all.into_iter().filter(|name| *name != STRATEGIC || is_strategic).collect();
        return Err(decode::unsupported_media_type(&understood));
    }
    // With field validation upstream reports errors of its first decoding pass, which have this prefix.
    let undecodable = |error: String| match validation {
        FieldValidation::Ignore => Status::bad_request(error),
        _ => Status::bad_request(format!("error decoding patch: {error}")),
    };
    let (patch, report) = strict_json::from_json(request.http.body()).map_err(undecodable)?;
    if content_type == JSON {
        let duplicates = match validation {
            FieldValidation::Ignore => Vec::new(),
            _ => json_patch::strict_errors(request.http.body(), &patch),
        };
        let change = Change::Json(json_patch::read(patch, undecodable)?);
        return Ok(Patch { change, report: ParseReport { duplicates, ..report } });
    }
    if !patch.is_object() && !patch.is_null() {
        let kind = labkit_api::protobuf::go_name(&patch);
        let error = format!("json: cannot unmarshal {kind} into Go value of type map[string]interface {{}}");
        return Err(undecodable(error));
    }
    let change = if content_type == MERGE { Change::Merge(patch) } else { Change::Strategic(patch) };
    Ok(Patch { change, report })
}

fn apply_patch(
    patch: &Patch,
    kind: &Kind,
    gvk: &GroupVersionKind,
    current: impl Fn() -> Object,
    validation: FieldValidation,
) -> Result<(Object, Vec<String>), Status> {
    let source = match kind.custom {
        Some(_) => strict_errors::Body::Custom,
        None => strict_errors::Body::Map,
    };
    let value = patched(patch, gvk, current())?;
    decode::convert_fields(value, &patch.report, gvk, kind.strategy, validation, source).or_else(|error| {
        // The message shows a strategic patch in Go's map syntax, and otherwise the patched object as JSON.
        let (shown, error) = match &patch.change {
            Change::Strategic(patch) => (labkit_api::canonical::go_text(patch), &error.converted),
            _ => (patched(patch, gvk, current())?.to_string(), &error.json),
        };
        let cause = field::invalid("patch", shown.as_str(), error);
        Err(Status::invalid(&GroupVersionKind::new("", "", ""), "", vec![cause]))
    })
}

fn patched(patch: &Patch, gvk: &GroupVersionKind, mut current: Object) -> Result<Value, Status> {
    // Merge patches can only replace managedFields as a whole. If the patch has none, `FieldManager` restores the
    // stored ones.
    if !matches!(patch.change, Change::Json(_)) {
        current.metadata.managed_fields = ManagedFields::default();
    }
    let mut value = current.into_value();
    match &patch.change {
        Change::Json(operations) => json_patch::apply(&mut value, operations)?,
        Change::Merge(patch) => merge_patch(&mut value, patch),
        Change::Strategic(patch) => strategic_merge_patch(gvk, &mut value, patch)?,
    }
    Ok(value)
}
