//! The scale subresource: the replicas of a workload as an autoscaling/v1 Scale.

use jiff::Timestamp;
use labkit_api::managed_fields::ApplyError;
use labkit_api::selector::LabelSelector;
use labkit_api::{Object, Status, StatusCause};
use labkit_kinds::kind::{Kind, ScalePaths};
use labkit_kinds::validation::field;
use serde_json::{Value, json};

/// Converts a workload to a Scale for a read request. Fails if a custom resource has no value at `specReplicasPath`.
pub(crate) fn scale_for_read(kind: &Kind, workload: &Object) -> Result<Object, Status> {
    let lacks = |paths: &&ScalePaths| at(workload, &paths.spec_replicas).is_none();
    match kind.strategy.scale_paths().filter(lacks) {
        Some(paths) => {
            let path = paths.spec_replicas.join(".");
            Err(Status::internal(format!("the spec replicas field \".{path}\" does not exist")))
        }
        None => Ok(to_scale(kind, workload)),
    }
}

/// The error for a workload that does not exist. For built-in kinds it names the subresource. For
/// ReplicationControllers it names the group `autoscaling`, as upstream does.
pub(crate) fn not_found(kind: &Kind, name: &str) -> Status {
    let mut resource = kind.resource();
    if kind.strategy.scale_paths().is_none() {
        resource.plural += "/scale";
        if resource.gvk.group.is_empty() {
            resource.gvk.group = "autoscaling".to_owned();
        }
    }
    Status::not_found(&resource, name)
}

fn at<'a>(object: &'a Object, path: &[String]) -> Option<&'a Value> {
    object.at(&path.iter().map(String::as_str).collect::<Vec<&str>>())
}

/// Converts a workload to a Scale.
pub(crate) fn to_scale(kind: &Kind, workload: &Object) -> Object {
    match kind.strategy.scale_paths() {
        Some(paths) => of_custom(paths, workload),
        None => of_workload(workload),
    }
}

fn of_custom(paths: &ScalePaths, workload: &Object) -> Object {
    let number = |path: &[String]| at(workload, path).and_then(Value::as_i64).unwrap_or_default();
    let mut status = json!({"replicas": number(&paths.status_replicas)});
    let selector = paths.selector.as_ref().and_then(|path| at(workload, path)?.as_str());
    if let Some(selector) = selector.filter(|selector| !selector.is_empty()) {
        status["selector"] = json!(selector);
    }
    scale(workload, number(&paths.spec_replicas), status)
}

fn of_workload(workload: &Object) -> Object {
    let selector = workload.at(&["spec", "selector"]).map(|selector| match selector.as_object() {
        // The selector of a ReplicationController is a plain map of labels.
        Some(labels) if labels.values().all(Value::is_string) => {
            LabelSelector::from_value(&json!({"matchLabels": labels}))
        }
        _ => LabelSelector::from_value(selector),
    });
    let mut status = json!({"replicas": workload.i64_at(&["status", "replicas"]).unwrap_or_default()});
    if let Some(Ok(selector)) = selector {
        status["selector"] = json!(selector.to_string());
    }
    scale(workload, workload.i64_at(&["spec", "replicas"]).unwrap_or_default(), status)
}

fn scale(workload: &Object, replicas: i64, status: Value) -> Object {
    let meta = &workload.metadata;
    let value = json!({
        "apiVersion": "autoscaling/v1", "kind": "Scale",
        "metadata": {
            "name": meta.name, "namespace": meta.namespace, "uid": meta.uid,
            "resourceVersion": meta.resource_version, "creationTimestamp": meta.creation_timestamp,
        },
        "spec": {"replicas": replicas},
        "status": status,
    });
    Object::from_value(value).expect("made of valid metadata just above")
}

/// Converts a Scale to the Table that `kubectl get --subresource=scale` prints.
pub(crate) fn table(scale: &Object, now: Timestamp) -> Value {
    let column = |name: &str, kind: &str, format: &str| json!({"name": name, "type": kind, "format": format, "description": "", "priority": 0});
    let replicas = |part: &str| scale.i64_at(&[part, "replicas"]).unwrap_or_default();
    let cells = json!([
        scale.metadata.name,
        replicas("spec"),
        replicas("status"),
        labkit_kinds::table::age(scale, now)
    ]);
    json!({
        "kind": "Table", "apiVersion": "meta.k8s.io/v1",
        "metadata": {"resourceVersion": scale.metadata.resource_version},
        "columnDefinitions": [
            column("Name", "string", "name"), column("Desired", "integer", ""),
            column("Available", "integer", ""), column("Age", "string", ""),
        ],
        "rows": [{"cells": cells, "object": labkit_kinds::table::partial_object(scale)}],
    })
}

/// Converts an apply configuration of a Scale to one of the workload, with its replicas and identifying metadata.
pub(crate) fn workload_configuration(kind: &Kind, scale: &Value) -> Value {
    let mut value = json!({"apiVersion": kind.api_version(), "kind": kind.kind});
    if let Some(metadata) = scale.get("metadata").and_then(Value::as_object) {
        let of_object = ["name", "namespace", "uid", "resourceVersion"];
        value["metadata"] =
            metadata.iter().filter(|(name, _)| of_object.contains(&name.as_str())).map(owned).collect();
    }
    if let Some(replicas) = scale.pointer("/spec/replicas") {
        let mut place = &mut value;
        for part in spec_replicas(kind) {
            place = &mut place[part];
        }
        *place = replicas.clone();
    }
    value
}

fn owned((name, value): (&String, &Value)) -> (String, Value) {
    (name.clone(), value.clone())
}

/// Path of the replicas in objects of the kind.
fn spec_replicas(kind: &Kind) -> Vec<String> {
    match kind.strategy.scale_paths() {
        Some(paths) => paths.spec_replicas.clone(),
        None => vec!["spec".to_owned(), "replicas".to_owned()],
    }
}

/// Rewrites apply conflicts on the workload as conflicts on the Scale's `.spec.replicas`.
pub(crate) fn scale_conflicts(error: ApplyError) -> ApplyError {
    let ApplyError::Conflicts(mut conflicts) = error else { return error };
    for conflict in &mut conflicts {
        if let Some((manager, _)) = conflict.manager.split_once(" using ") {
            conflict.manager = format!("{manager} using autoscaling/v1");
        }
        conflict.field = ".spec.replicas".to_owned();
    }
    ApplyError::Conflicts(conflicts)
}

/// Returns the workload with the replicas of the Scale.
pub(crate) fn apply_scale(kind: &Kind, workload: &Object, scale: &Object) -> Result<Object, Status> {
    let replicas = scale.i64_at(&["spec", "replicas"]).unwrap_or_default();
    let errors: Vec<StatusCause> =
        field::validate_nonnegative_field("spec.replicas", Some(replicas)).into_iter().collect();
    if !errors.is_empty() {
        let gvk = labkit_api::GroupVersionKind::new("autoscaling", "v1", "Scale");
        return Err(Status::invalid(&gvk, &workload.metadata.name, errors));
    }
    let (asked, now) = (&scale.metadata.resource_version, &workload.metadata.resource_version);
    if !asked.is_empty() && asked != now {
        return Err(Status::modified(&kind.resource(), &workload.metadata.name));
    }
    let mut scaled = workload.clone();
    match kind.strategy.scale_paths() {
        Some(paths) => {
            let path: Vec<&str> = paths.spec_replicas.iter().map(String::as_str).collect();
            scaled.set_at(&path, Value::from(replicas));
        }
        None => scaled.set_at(&["spec", "replicas"], Value::from(replicas)),
    }
    Ok(scaled)
}
