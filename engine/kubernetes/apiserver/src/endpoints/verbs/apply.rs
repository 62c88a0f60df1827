//! Server-side apply: merges the fields that a manager applies, or creates the object if it does not exist.
//! Counterpart: `applyPatcher` in `endpoints/handlers/patch.go`, `structuredmerge.go`.

use http::StatusCode;
use labkit_api::managed_fields;
use labkit_api::{GroupVersionKind, Object, Status};
use labkit_client::Response;
use labkit_kinds::kind::{Strategy, Subresource};
use labkit_kinds::validation::field;
use serde_json::Value;

use super::field_manager::FieldManager;
use super::read;
use crate::admission::plugin::Operation;
use crate::admission::validation::{AdmittedChange, AdmittedScaleChange, Validation};
use crate::codec::decode::{self, FieldValidation};
use crate::codec::strict_errors::yaml_error;
use crate::codec::{respond, strict_json};
use crate::endpoints::resource_request::ResourceRequest;
use crate::registry::scale;
use crate::registry::update::UpdateOptions;

pub(super) const CONTENT_TYPE: &str = "application/apply-patch+yaml";
/// Number of attempts when other clients create and delete the object meanwhile.
const ATTEMPTS: usize = 5;

pub(super) async fn apply(request: ResourceRequest) -> Result<Response, Status> {
    if request.query.get("fieldManager").is_empty() {
        let cause = field::required("fieldManager", "is required for apply patch");
        let options = GroupVersionKind::new("meta.k8s.io", "v1", "PatchOptions");
        return Err(Status::invalid(&options, "", vec![cause]));
    }
    let (kind, subresource) = (request.info.kind, request.info.subresource);
    let options = UpdateOptions { subresource, dry_run: request.query.dry_run("PatchOptions")? };
    let field_manager = FieldManager::of(&request, "PatchOptions")?;
    let force = request.query.is_true("force");
    let (config, warnings) = configuration(&request)?;
    if subresource == Some(Subresource::Scale) {
        return apply_scale(&request, options, &field_manager, &config).await;
    }
    let stored = kind.storage_kind();
    let merged = |live: &Object| {
        let applied = managed_fields::apply(live, &config, force, field_manager.writer());
        let mut object = applied.map_err(managed_fields::ApplyError::into_status)?;
        request.check_names(&mut object)?;
        let mut object = kind.strategy.to_storage_version(decode_again(&request, object)?);
        stored.strategy.set_defaults(&mut object);
        Ok(object)
    };
    let (namespace, name) = (&request.info.namespace, &request.info.name);
    let mut attempt = 1;
    loop {
        let change = AdmittedChange::new(&request, |live: &Object| {
            merged(&kind.strategy.to_served_version(live.clone()))
        });
        match request.registry().update(stored, namespace, name, options, change).await {
            Err(status) if status.is_not_found() && subresource.is_none() && attempt < ATTEMPTS => {}
            written => return read::written_response(&request, StatusCode::OK, &written?, &warnings),
        }
        let mut object = merged(&Object::new(&kind.gvk(), namespace, name))?;
        request.admit(Operation::Create, Some(&mut object), None).await?;
        if !object.metadata.uid.is_empty() {
            let why = format!(
                "uid mismatch: the provided object specified uid {}, and no existing object was found",
                object.metadata.uid
            );
            return Err(Status::conflict(&kind.resource(), name, &why));
        }
        let mut validation = Validation::new(&request, Operation::Create);
        match request.registry().create(stored, object, options.dry_run, &mut validation).await {
            Err(status) if status.is_already_exists() && attempt < ATTEMPTS => attempt += 1,
            created => return read::written_response(&request, StatusCode::CREATED, &created?, &warnings),
        }
    }
}

/// Normalizes the merged object as if it had been decoded from a request body; for example, quantities get their
/// canonical form.
fn decode_again(request: &ResourceRequest, object: Object) -> Result<Object, Status> {
    let mut value = object.into_value();
    request
        .info
        .kind
        .strategy
        .normalize(&request.info.kind.gvk(), &mut value)
        .map_err(Status::bad_request)?;
    Object::from_value(value).map_err(|error| Status::bad_request(error.to_string()))
}

/// Applies a Scale: its replicas and their managers are stored on the workload. Counterpart: `scalehandler.go`.
async fn apply_scale(
    request: &ResourceRequest,
    options: UpdateOptions,
    field_manager: &FieldManager,
    config: &Value,
) -> Result<Response, Status> {
    let (kind, force) = (request.info.kind, request.query.is_true("force"));
    let options = UpdateOptions { subresource: None, ..options };
    let change = |workload: &Object| {
        let config = scale::workload_configuration(kind, config);
        let applied = managed_fields::apply(workload, &config, force, field_manager.writer());
        let mut object = applied.map_err(|error| scale::scale_conflicts(error).into_status())?;
        request.check_names(&mut object)?;
        scale::apply_scale(kind, &object, &scale::to_scale(kind, &object))
    };
    let change = AdmittedScaleChange::new(request, change);
    let entry =
        request.registry().update(kind, &request.info.namespace, &request.info.name, options, change).await?;
    Ok(respond::object(request.encoding(), StatusCode::OK, &scale::to_scale(kind, &entry.object())))
}

/// Decodes the applied configuration and returns it with warnings. Fields that are not in the schema are errors.
fn configuration(request: &ResourceRequest) -> Result<(Value, Vec<String>), Status> {
    decode::check_size(request.http.body())?;
    let validation = FieldValidation::parse(&request.query, "PatchOptions")?;
    let undecodable =
        |error: &dyn std::fmt::Display| Status::bad_request(format!("error decoding YAML: {error}"));
    let (config, report) =
        strict_json::from_yaml(request.http.body()).map_err(|error| undecodable(&error))?;
    let duplicates = report.duplicates;
    if !config.is_object() {
        return Err(undecodable(&"json: cannot unmarshal the document into an object"));
    }
    if validation == FieldValidation::Strict && !duplicates.is_empty() {
        return Err(Status::bad_request(format!(
            "error strict decoding YAML: error converting YAML to JSON: {}",
            yaml_error(&duplicates)
        )));
    }
    let gvk = match request.info.subresource {
        Some(Subresource::Scale) => Subresource::Scale.gvk(request.info.kind),
        _ => request.info.kind.gvk(),
    };
    let version = config.get("apiVersion").and_then(Value::as_str).unwrap_or_default();
    if version != gvk.api_version() {
        let message = format!(
            "Incorrect version specified in apply patch. Specified patch version: {version}, expected: {}",
            gvk.api_version()
        );
        return Err(Status::bad_request(message));
    }
    let named = config.get("kind").and_then(Value::as_str).unwrap_or_default();
    if named != gvk.kind {
        let message = format!("{named} in version {:?} cannot be handled as a {}", gvk.version, gvk.kind);
        return Err(Status::bad_request(message));
    }
    if config.get("metadata").is_some_and(|metadata| metadata.get("managedFields").is_some()) {
        return Err(Status::bad_request("metadata.managedFields must be nil"));
    }
    check_declared(request, &gvk, &config)?;
    let warnings = if validation == FieldValidation::Ignore { Vec::new() } else { duplicates };
    Ok((config, warnings))
}

/// Returns 500 for fields that are not in the schema, as upstream does.
fn check_declared(request: &ResourceRequest, gvk: &GroupVersionKind, config: &Value) -> Result<(), Status> {
    check_fields(request.info.kind.strategy, gvk, config).map_err(|why| {
        let (namespace, name) = (&request.info.namespace, &request.info.name);
        let what = format!("{namespace}/{name}; {}/{}, Kind={}", gvk.group, gvk.version, gvk.kind);
        Status::failure(500, "", format!("failed to create typed patch object ({what}): {why}"))
    })
}

/// Checks that the schema has all fields of a configuration.
pub(crate) fn check_fields(
    strategy: &dyn Strategy,
    gvk: &GroupVersionKind,
    config: &Value,
) -> Result<(), String> {
    let unknown = strategy.normalize(gvk, &mut config.clone()).map_err(|error| error.json)?;
    let path = |unknown: &String| {
        let path = unknown.trim_start_matches("unknown field ").trim_matches('"');
        let path = managed_fields::path_text(gvk, strategy.field_schema(), config, path);
        format!("{path}: field not declared in schema")
    };
    match unknown.iter().map(path).collect::<Vec<String>>().as_slice() {
        [] => Ok(()),
        [one] => Err(one.clone()),
        many => Err(format!("errors:\n  {}", many.join("\n  "))),
    }
}
