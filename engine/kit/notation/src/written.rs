//! Recovers the manifest of a stored object. Its `managedFields` tell which fields a person has written, and which a
//! controller or admission has added.

use labkit_api::Object;
use labkit_api::json::{Json, controller_of};
use labkit_api::patch::{LAST_APPLIED, last_applied, merge_patch};
use serde_json::{Map, Value, json};

use crate::objects::{built_in_kind, is_built_in};
use crate::template::escaped;

/// The field managers of the cluster itself.
const COMPONENTS: [&str; 8] = [
    "cloud-controller-manager",
    "cluster",
    "kube-apiserver",
    "kube-controller-manager",
    "kube-proxy",
    "kube-scheduler",
    "kubeadm",
    "kubelet",
];

/// The duration of the tolerations that admission adds to each pod.
const DEFAULT_TOLERATION_SECONDS: i64 = 300;

/// Annotations that kubectl keeps for itself, or copies in an undo.
const BOOKKEEPING: [&str; 3] =
    [LAST_APPLIED, "deployment.kubernetes.io/revision", "kubectl.kubernetes.io/restartedAt"];

/// Returns the manifest from which a person could have created a stored object, or `None` if the cluster has created the
/// object or is deleting it.
pub fn written(stored: &Value) -> Option<Value> {
    let metadata = &stored["metadata"];
    if is_managed(stored) || metadata.get("deletionTimestamp").is_some() {
        return None;
    }
    let mut manifest = identity(stored);
    let owned = fields_of_persons(stored);
    if owned == json!({}) {
        return is_created_empty(stored).then_some(manifest);
    }
    merge_patch(&mut manifest, &owned_part(stored, &owned));
    // The defaults of a custom kind are in its definition. Until a second write, the applied manifest shows what they added.
    if !is_built_in(stored["apiVersion"].text())
        && metadata["generation"] == 1
        && let Some(spec) = last_applied(stored).and_then(|mut applied| applied.remove("spec"))
    {
        manifest["spec"] = spec;
    }
    remove_additions(&mut manifest);
    Some(manifest)
}

/// Whether a controller or a provisioner has created an object.
fn is_managed(stored: &Value) -> bool {
    controller_of(stored).is_some()
        || matches!(stored["kind"].text(), "Event" | "Lease")
        || stored["metadata"]["annotations"].get("pv.kubernetes.io/provisioned-by").is_some()
}

/// Returns the fields that managers other than the cluster's components own, in the format `FieldsV1`.
fn fields_of_persons(stored: &Value) -> Value {
    let mut owned = json!({});
    for entry in stored["metadata"]["managedFields"].items() {
        if !COMPONENTS.contains(&entry["manager"].text()) && entry["subresource"] != "status" {
            merge_patch(&mut owned, &entry["fieldsV1"]);
        }
    }
    owned
}

/// Whether a person has created an object with nothing but a name. Such an object has no managed fields.
fn is_created_empty(stored: &Value) -> bool {
    let may_be_empty = matches!(stored["kind"].text(), "ServiceAccount" | "ConfigMap");
    let is_of_system = stored.name() == "default" || stored.namespace().starts_with("kube-");
    may_be_empty && !is_of_system && stored["metadata"]["managedFields"].items().is_empty()
}

/// Removes what the API server and kubectl have added to fields that a person owns.
fn remove_additions(manifest: &mut Value) {
    if manifest["kind"] == "Namespace" {
        manifest["metadata"]["labels"].remove("kubernetes.io/metadata.name");
    }
    // The API server keeps this former name of the field equal to `serviceAccountName`.
    if let Some(spec) = pod_pointer(manifest).and_then(|pod| manifest.pointer_mut(&format!("{pod}/spec"))) {
        spec.remove("serviceAccount");
    }
    // The list has one owner, although admission has added to it.
    if let Some(Value::Array(tolerations)) = manifest.pointer_mut("/spec/tolerations") {
        tolerations.retain(|toleration| !is_default_toleration(toleration));
        if tolerations.is_empty() {
            manifest["spec"].remove("tolerations");
        }
    }
    for pointer in ["/metadata", "/spec/template/metadata"] {
        if let Some(metadata) = manifest.pointer_mut(pointer) {
            remove_bookkeeping(metadata);
        }
    }
}

/// An object with nothing but its kind and its name.
pub fn identity(object: &Value) -> Value {
    let mut metadata = json!({"name": object.name()});
    if !object.namespace().is_empty() {
        metadata["namespace"] = object.namespace().into();
    }
    json!({"apiVersion": object["apiVersion"], "kind": object["kind"], "metadata": metadata})
}

/// The JSON pointer of the pod, or of the template of the pods.
pub fn pod_pointer(object: &Value) -> Option<&'static str> {
    match object["kind"].text() {
        "Pod" => Some(""),
        "Deployment" | "StatefulSet" | "DaemonSet" | "ReplicaSet" | "Job" => Some("/spec/template"),
        "CronJob" => Some("/spec/jobTemplate/spec/template"),
        _ => None,
    }
}

fn is_default_toleration(toleration: &Value) -> bool {
    toleration["key"].text().starts_with("node.kubernetes.io/")
        && toleration["tolerationSeconds"] == DEFAULT_TOLERATION_SECONDS
}

fn remove_bookkeeping(metadata: &mut Value) {
    if let Some(annotations) = metadata.get_mut("annotations") {
        for name in BOOKKEEPING {
            annotations.remove(name);
        }
    }
    if let Value::Object(fields) = metadata {
        fields.retain(|_, field| !field.is_null() && *field != json!({}));
    }
}

/// Returns the part of a value that `owned` selects. That is in the format `FieldsV1`, where an empty set selects all.
fn owned_part(value: &Value, owned: &Value) -> Value {
    let members = owned.entries();
    match value {
        _ if members.is_empty() => value.clone(),
        Value::Object(fields) => {
            let mut part = Map::new();
            for (key, field) in fields {
                if let Some(owned) = owned.get(format!("f:{key}")) {
                    part.insert(key.clone(), owned_part(field, owned));
                }
            }
            Value::Object(part)
        }
        Value::Array(items) => {
            let mut part = Vec::new();
            for item in items {
                if let Some((_, owned)) = members.iter().find(|(member, _)| is_member(item, member)) {
                    part.push(owned_part(item, owned));
                }
            }
            Value::Array(part)
        }
        _ => value.clone(),
    }
}

/// Whether a member of a `FieldsV1` set refers to an item: `k:` is followed by its keys, and `v:` by its value.
fn is_member(item: &Value, member: &str) -> bool {
    let Some((form, json)) = member.split_once(':') else { return false };
    let Ok(wanted) = serde_json::from_str::<Value>(json) else { return false };
    if form == "k" {
        wanted.entries().iter().all(|(key, value)| item[*key] == **value)
    } else {
        *item == wanted
    }
}

/// Leaves out the fields that the API server would fill in again.
pub fn without_defaults(manifest: &Value) -> Value {
    let Some(whole) = with_defaults(manifest) else { return manifest.clone() };
    let mut fields = Vec::new();
    collect_fields(manifest, "", &mut fields);
    // Students write these two although they have a default, and can get them wrong.
    fields.retain(|field| field.key != "emptyDir" && field.key != "targetPort");
    // A Job gets its default `completions` only once it has no `parallelism`.
    fields.sort_by_key(|field| field.key == "completions");
    let mut shortest = manifest.clone();
    for field in fields {
        let mut shorter = shortest.clone();
        let removed = shorter.pointer_mut(&field.parent).and_then(|parent| parent.remove(&field.key));
        if removed.is_some() && with_defaults(&shorter).as_ref() == Some(&whole) {
            shortest = shorter;
        }
    }
    shortest
}

/// Names the kind of a manifest as kubectl does: `deployment.apps`.
pub fn resource_name(manifest: &Value) -> String {
    let group = manifest["apiVersion"].text().split_once('/').map_or("", |(group, _)| group);
    format!("{}.{group}", manifest["kind"].text().to_lowercase())
}

/// Fills in the API server's defaults. Returns `None` for a custom kind, or if the manifest is no object.
pub fn with_defaults(manifest: &Value) -> Option<Value> {
    let kind = built_in_kind(&resource_name(manifest))?;
    let mut object = Object::from_value(manifest.clone()).ok()?;
    kind.strategy.set_defaults(&mut object);
    Some(without_blanks(object.into_value()))
}

fn without_blanks(value: Value) -> Value {
    match value {
        Value::Array(items) => items.into_iter().map(without_blanks).collect(),
        Value::Object(fields) => {
            let is_blank = |key: &str, field: &Value| {
                field.is_null() || (*field == json!({}) && ["resources", "securityContext"].contains(&key))
            };
            let kept = fields.into_iter().filter(|(key, field)| !is_blank(key, field));
            Value::Object(kept.map(|(key, field)| (key, without_blanks(field))).collect())
        }
        scalar => scalar,
    }
}

/// The place of a field in a manifest.
struct FieldPlace {
    /// The JSON pointer of its mapping.
    parent: String,
    key: String,
}

/// Collects the fields that may have a default. A parent comes before its fields.
fn collect_fields(value: &Value, pointer: &str, fields: &mut Vec<FieldPlace>) {
    for (key, field) in value.entries() {
        if !pointer.is_empty() || !["apiVersion", "kind", "metadata", "data"].contains(&key) {
            fields.push(FieldPlace { parent: pointer.to_owned(), key: key.to_owned() });
            collect_fields(field, &format!("{pointer}/{}", escaped(key)), fields);
        }
    }
    for (index, item) in value.items().iter().enumerate() {
        collect_fields(item, &format!("{pointer}/{index}"), fields);
    }
}
