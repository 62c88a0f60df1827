//! Turns a recorded request into the step that a person would have written.

use labkit_api::json::Json;
use labkit_api::patch::{last_applied, merge_patch};
use labkit_notation::objects::built_in_kind;
use labkit_steps::{Request, RequestMethod, RequestPatch, Step};
use serde_json::{Value, json};

use crate::effect::{kubectl_name, without_defaults};

/// The fields of an object's metadata that the API server maintains.
const MAINTAINED: [&str; 5] = ["creationTimestamp", "generation", "managedFields", "resourceVersion", "uid"];

/// The object that a request is for.
struct Target<'a> {
    /// Its kind, namespace and name. The name is empty in a request for a collection.
    object: Value,
    subresource: Option<&'a str>,
}

/// Converts a `request` step to `apply`, `patch` or a kubectl command. Any other step is returned as it is.
pub fn readable(step: &Step) -> Step {
    if let Some(request) = &step.request
        && let Some(verb) = verb_for(request)
        && let Ok(shorter) = serde_json::from_value::<Step>(verb)
    {
        return Step { task: step.task.clone(), identity: step.identity.clone(), ..shorter };
    }
    step.clone()
}

/// The manifest of a request that `kubectl apply` has sent, on the client's side or on the server's.
fn applied_manifest(request: &Request, body: &Value) -> Option<Value> {
    if request.method != RequestMethod::Put
        && let Some(manifest) = last_applied(body)
    {
        return Some(manifest);
    }
    (request.patch_type == Some(RequestPatch::Apply)).then(|| body.clone())
}

/// Returns the step for a request as it is written in a file, or `None` if there is no shorter form.
fn verb_for(request: &Request) -> Option<Value> {
    let body = request.body.as_ref().unwrap_or(&Value::Null);
    if let Some(manifest) = applied_manifest(request, body) {
        return Some(json!({"apply": {"manifest": tidied(manifest)}}));
    }
    let Target { object, subresource } = target(&request.path)?;
    let name = kubectl_name(&object);
    let is_named = !object.name().is_empty();
    Some(match (request.method, subresource) {
        (RequestMethod::Post, None) if !body.name().is_empty() => {
            let mut manifest = body.clone();
            manifest["metadata"]["namespace"] = object["metadata"]["namespace"].clone();
            json!({"apply": {"manifest": without_defaults(&tidied(manifest))}})
        }
        (RequestMethod::Put, None) => {
            json!({"replace": {"manifest": without_defaults(&tidied(body.clone()))}})
        }
        (RequestMethod::Put | RequestMethod::Patch, Some("scale")) => {
            json!({"kubectl": format!("scale {name} --replicas={}", body["spec"]["replicas"].as_u64()?)})
        }
        (RequestMethod::Patch, None) if body.is_object() => {
            let mut patch =
                json!({"kind": object["kind"], "name": object.name(), "patch": without_orders(body)});
            if !matches!(object.namespace(), "" | "default") {
                patch["namespace"] = object.namespace().into();
            }
            if request.patch_type? == RequestPatch::Merge {
                patch["type"] = json!("merge");
            }
            json!({"patch": patch})
        }
        (RequestMethod::Delete, None) if is_named && body["propagationPolicy"] != "Orphan" => {
            json!({"kubectl": format!("delete {name}")})
        }
        _ => return None,
    })
}

/// Parses a path of the API, if it is that of a built-in kind.
fn target(path: &str) -> Option<Target<'_>> {
    let words: Vec<_> = path.split('?').next()?.split('/').skip(1).collect();
    let (group, version, rest) = match &words[..] {
        ["api", version, rest @ ..] => ("", (*version).to_owned(), rest),
        ["apis", group, version, rest @ ..] => (*group, format!("{group}/{version}"), rest),
        _ => return None,
    };
    let (namespace, rest) = match rest {
        ["namespaces", namespace, rest @ ..] if !rest.is_empty() => (Some(*namespace), rest),
        rest => (None, rest),
    };
    let kind = built_in_kind(&format!("{}.{group}", rest.first()?))?.kind;
    let metadata = json!({"name": rest.get(1), "namespace": namespace});
    Some(Target {
        object: json!({"apiVersion": version, "kind": kind, "metadata": metadata}),
        subresource: rest.get(2).copied(),
    })
}

/// Removes what a person would not write, and puts the fields into their usual order.
fn tidied(mut manifest: Value) -> Value {
    manifest.remove("status");
    let mut metadata = manifest.remove("metadata").unwrap_or_default();
    for field in MAINTAINED {
        metadata.remove(field);
    }
    if let Value::Object(fields) = &mut metadata {
        fields.retain(|key, field| {
            !field.is_null() && *field != json!({}) && (key != "namespace" || field != "default")
        });
    }
    let mut tidied = json!({
        "apiVersion": manifest["apiVersion"],
        "kind": manifest["kind"],
        "metadata": {"name": metadata["name"]},
    });
    merge_patch(&mut tidied["metadata"], &metadata);
    for (key, field) in manifest.entries() {
        tidied[key] = field.clone();
    }
    tidied
}

/// Removes the directives that only keep the order of a list.
fn without_orders(patch: &Value) -> Value {
    match patch {
        Value::Array(items) => items.iter().map(without_orders).collect(),
        Value::Object(fields) => {
            let kept = fields.iter().filter(|(key, _)| !key.starts_with("$setElementOrder/"));
            Value::Object(kept.map(|(key, field)| (key.clone(), without_orders(field))).collect())
        }
        scalar => scalar.clone(),
    }
}
