//! OpenAPI v3: a document per group and version, with the operations and schemas of its kinds. Descriptions come from
//! k8s-openapi; merge keys for strategic merge patches are added. Counterpart: `k8s.io/kube-openapi/pkg/handler3`.
//!
//! Documents are generated for each request and not cached on the server. Clients cache them by their hash.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use bytes::Bytes;
use http::{HeaderMap, HeaderValue};
use labkit_api::patch::{PatchSchema, PatchStrategy};
use labkit_api::{GroupVersionKind, Verb};
use labkit_client::Response;
use labkit_kinds::groups::group_versions;
use labkit_kinds::kind::{Kind, Subresource};
use labkit_kinds::schemas;
use serde_json::{Map, Value, json};
use sha2::{Digest, Sha256};

use super::openapi_custom;
use super::openapi_operations::{self, Body, OPTIONS, Operation, ResponseBody};
use crate::codec::respond;
use crate::endpoints::query::Query;
use crate::extensions::served_kinds::ServedKinds;
use crate::storage::entry::to_json;

/// Prefix of references to schemas.
pub(crate) const SCHEMAS: &str = schemas::REFERENCE;
/// Prefix of the names of shared schemas.
const META: &str = "io.k8s.apimachinery.pkg.apis.meta.v1";

/// Index entries of the built-in groups: path and URL with the document's hash.
static ENTRIES: LazyLock<Vec<(String, Value)>> = LazyLock::new(|| {
    let built_in = ServedKinds::built_in();
    group_versions().iter().map(|(group, version)| entry(&built_in, group, version)).collect()
});

fn entry(served: &ServedKinds, group: &str, version: &str) -> (String, Value) {
    let path = path_of(group, version);
    let hash = base16ct::upper::encode_string(&Sha256::digest(document(served, group, version)));
    let entry = json!({"serverRelativeURL": format!("/openapi/v3/{path}?hash={hash}")});
    (path, entry)
}

/// Returns the index of documents.
fn index(served: &ServedKinds) -> Bytes {
    let mut paths: Map<String, Value> = ENTRIES.iter().cloned().collect();
    for (group, version) in served.group_versions() {
        let is_aggregated = served.aggregated_api(group, version).is_some();
        if served.has_custom(group, version) || (is_aggregated && has_document(served, group, version)) {
            paths.extend([entry(served, group, version)]);
        }
    }
    to_json(&json!({"paths": paths}))
}

pub(crate) fn serve(served: &ServedKinds, headers: &HeaderMap, rest: &[&str], query: &Query) -> Response {
    let body = match rest {
        [] => served.open_api_index.get_or_init(|| index(served)).clone(),
        ["api", version] if served.group_versions().contains(&("", *version)) => {
            document(served, "", version)
        }
        ["apis", group, version]
            if served.group_versions().contains(&(*group, *version))
                && has_document(served, group, version) =>
        {
            document(served, group, version)
        }
        _ => return respond::page_not_found(),
    };
    let mut response = respond::with_etag(headers, "application/json", body);
    if !query.get("hash").is_empty() {
        let forever = HeaderValue::from_static("public, immutable");
        response.headers_mut().insert(http::header::CACHE_CONTROL, forever);
    }
    response
}

pub(crate) fn path_of(group: &str, version: &str) -> String {
    if group.is_empty() { format!("api/{version}") } else { format!("apis/{group}/{version}") }
}

/// An aggregated API server may have no document.
fn has_document(served: &ServedKinds, group: &str, version: &str) -> bool {
    served.aggregated_api(group, version).is_none_or(|api| api.open_api.is_some())
}

fn document(served: &ServedKinds, group: &str, version: &str) -> Bytes {
    if let Some(document) = served.aggregated_api(group, version).and_then(|api| api.open_api.clone()) {
        return document;
    }
    let kinds = served.kinds_of(group, version);
    let schemas = schemas(&kinds);
    let names = schema_names_by_gvk(&schemas);
    let mut paths: Map<String, Value> = Map::new();
    for kind in &kinds {
        for operation in openapi_operations::operations_of(kind) {
            let path =
                paths.entry(operation.path.clone()).or_insert_with(|| path_item(kind, &operation.path));
            path[operation.method] = operation_value(&operation, kind, &names);
        }
    }
    to_json(&json!({
        "openapi": "3.0.0", "info": {"title": "Kubernetes", "version": labkit_api::KUBERNETES_VERSION}, "paths": paths,
        "components": {"schemas": schemas},
    }))
}

/// Maps group, version and kind, as JSON, to the name of the schema.
pub(crate) fn schema_names_by_gvk(schemas: &Map<String, Value>) -> BTreeMap<String, String> {
    let mut names = BTreeMap::new();
    for (name, schema) in schemas {
        for own in schema["x-kubernetes-group-version-kind"].as_array().into_iter().flatten() {
            names.insert(own.to_string(), name.clone());
        }
    }
    names
}

/// Returns the schema name of an operation's response; `None` for plain text.
pub(crate) fn response_schema_name(
    operation: &Operation,
    kind: &Kind,
    names: &BTreeMap<String, String>,
) -> Option<String> {
    let known = |name: &str| Some(format!("{META}.{name}"));
    match operation.response {
        ResponseBody::Object => names.get(&gvk_value(&operation.gvk).to_string()).cloned(),
        ResponseBody::List => {
            let gvk = GroupVersionKind { kind: kind.list_kind(), ..operation.gvk.clone() };
            names.get(&gvk_value(&gvk).to_string()).cloned()
        }
        ResponseBody::Status => known("Status"),
        ResponseBody::Event => known("WatchEvent"),
        ResponseBody::Text => None,
    }
}

/// Returns the schema name of an operation's request body.
pub(crate) fn request_schema_name(operation: &Operation, names: &BTreeMap<String, String>) -> Option<String> {
    match operation.body {
        Body::None => None,
        Body::Object => names.get(&gvk_value(&operation.gvk).to_string()).cloned(),
        Body::DeleteOptions => Some(format!("{META}.DeleteOptions")),
        Body::Patch(_) => Some(format!("{META}.Patch")),
    }
}

/// Returns the parameters in a path, with their descriptions.
pub(crate) fn path_parameters(kind: &Kind, path: &str) -> Vec<(&'static str, String)> {
    let scope = "object name and auth scope, such as for teams and projects".to_owned();
    let all = [
        ("name", format!("name of the {}", kind.kind)),
        ("namespace", scope),
        ("path", "path to the resource".to_owned()),
    ];
    all.into_iter().filter(|(name, _)| path.contains(&format!("{{{name}}}"))).collect()
}

fn path_item(kind: &Kind, path: &str) -> Value {
    let one = |(name, what): (&str, String)| {
        let schema = json!({"type": "string", "uniqueItems": true});
        json!({"name": name, "in": "path", "description": what, "required": true, "schema": schema})
    };
    let parameters: Vec<Value> = path_parameters(kind, path).into_iter().map(one).collect();
    if parameters.is_empty() { json!({}) } else { json!({"parameters": parameters}) }
}

fn operation_value(operation: &Operation, kind: &Kind, names: &BTreeMap<String, String>) -> Value {
    let content = |types: &[&str], name: Option<String>| -> Value {
        let schema = match name {
            Some(name) => json!({"schema": {"$ref": format!("{SCHEMAS}{name}")}}),
            None => json!({"schema": {"type": "string"}}),
        };
        types.iter().map(|name| ((*name).to_owned(), schema.clone())).collect()
    };
    let options = OPTIONS.iter().filter(|(name, ..)| operation.options.contains(name));
    let parameters = options.map(
        |(name, kind, _)| json!({"name": name, "in": "query", "schema": {"type": kind, "uniqueItems": true}}),
    );
    let produced: &[&str] = match operation.response {
        ResponseBody::Text => &["*/*"],
        _ if kind.custom.is_some() => &["application/json", "application/yaml"],
        _ => &["application/json", "application/yaml", "application/vnd.kubernetes.protobuf"],
    };
    let answer = json!({"description": "OK", "content": content(produced, response_schema_name(operation, kind, names))});
    let mut described = json!({
        "operationId": operation.id,
        "parameters": parameters.collect::<Vec<Value>>(),
        "responses": {"200": answer, "401": {"description": "Unauthorized"}},
        "x-kubernetes-action": operation.action,
        "x-kubernetes-group-version-kind": gvk_value(&operation.gvk),
    });
    if let Some(name) = request_schema_name(operation, names) {
        let types = if let Body::Patch(types) = operation.body { types } else { &["*/*"] };
        let is_needed = operation.body != Body::DeleteOptions;
        described["requestBody"] = json!({"content": content(types, Some(name)), "required": is_needed});
    }
    described
}

pub(crate) fn gvk_value(gvk: &GroupVersionKind) -> Value {
    json!({"group": gvk.group, "version": gvk.version, "kind": gvk.kind})
}

pub(crate) fn gvk(kind: &Kind) -> Value {
    gvk_value(&kind.gvk())
}

/// Returns the kinds of the subresources' request and response bodies.
fn subresource_bodies(kinds: &[&'static Kind]) -> Vec<GroupVersionKind> {
    let with_body = [Subresource::Scale, Subresource::Binding, Subresource::Eviction, Subresource::Token];
    let body = |subresource: Subresource| {
        let kind = kinds.iter().find(|kind| kind.subresources.contains(&subresource))?;
        Some(subresource.gvk(kind))
    };
    with_body.into_iter().filter_map(body).collect()
}

/// Returns the schema of a list whose items have the schema `name`.
fn list_schema(kind: &Kind, name: &str) -> Value {
    let list = GroupVersionKind { kind: kind.list_kind(), ..kind.gvk() };
    json!({
        "description": format!("{} is a list of {}", list.kind, kind.kind),
        "type": "object",
        "required": ["items"],
        "properties": {
            "apiVersion": {"type": "string"},
            "items": {
                "description": format!("List of {}", kind.plural),
                "type": "array",
                "items": {"$ref": format!("{SCHEMAS}{name}")},
            },
            "kind": {"type": "string"},
            "metadata": {"$ref": format!("{SCHEMAS}{META}.ListMeta")},
        },
        "x-kubernetes-group-version-kind": [gvk_value(&list)],
    })
}

/// Returns the schemas of the kinds and of all types that they refer to.
pub(crate) fn schemas(kinds: &[&'static Kind]) -> Map<String, Value> {
    let mut schemas = Map::new();
    let bodies = subresource_bodies(kinds);
    for gvk in &bodies {
        schemas::add(&mut schemas, schemas::name_of(gvk));
    }
    for name in ["DeleteOptions", "ListMeta", "Patch", "Status", "WatchEvent"] {
        schemas::add(&mut schemas, &format!("{META}.{name}"));
    }
    let (custom_kinds, built_in): (Vec<&Kind>, Vec<&Kind>) =
        kinds.iter().copied().partition(|kind| kind.custom.is_some());
    for kind in &built_in {
        schemas::add(&mut schemas, schemas::name_of(&kind.gvk()));
    }
    if !custom_kinds.is_empty() {
        schemas::add(&mut schemas, &format!("{META}.ObjectMeta"));
    }
    for schema in schemas.values_mut() {
        if let Some(required) = schema.get_mut("required").and_then(Value::as_array_mut) {
            // k8s-openapi marks `metadata` as required; the API does not require it.
            required.retain(|name| name != "metadata");
            if required.is_empty() {
                schema.as_object_mut().expect("it has a field").shift_remove("required");
            }
        }
    }
    let mut seen = BTreeSet::new();
    for gvk in bodies {
        schemas[schemas::name_of(&gvk)]["x-kubernetes-group-version-kind"] = json!([gvk_value(&gvk)]);
    }
    for kind in built_in {
        let name = schemas::name_of(&kind.gvk());
        schemas[name]["x-kubernetes-group-version-kind"] = json!([gvk(kind)]);
        add_merge_keys(&mut schemas, name, PatchSchema::of(&kind.gvk()), &mut seen);
        if kind.verbs().contains(&Verb::List) {
            schemas.insert(format!("{name}List"), list_schema(kind, name));
        }
    }
    for kind in custom_kinds {
        let Some((name, schema)) = openapi_custom::components(kind) else { continue };
        let list = name.trim_end_matches(kind.kind).to_owned() + &kind.list_kind();
        schemas.insert(list, list_schema(kind, &name));
        schemas.insert(name, schema);
    }
    for (name, schema) in &mut schemas {
        if name.ends_with(".IntOrString") {
            schema["format"] = json!("int-or-string");
            schema["oneOf"] = json!([{"type": "integer"}, {"type": "string"}]);
        }
    }
    schemas
}

/// Adds the merge keys of lists to a schema and to the schemas of its fields.
fn add_merge_keys(
    schemas: &mut Map<String, Value>,
    name: &str,
    patch: PatchSchema,
    seen: &mut BTreeSet<(String, Option<&'static str>)>,
) {
    if !seen.insert((name.to_owned(), patch.name())) {
        return;
    }
    let Some(properties) =
        schemas.get_mut(name).and_then(|schema| schema.get_mut("properties")?.as_object_mut())
    else {
        return;
    };
    let mut inner = Vec::new();
    for (field, property) in properties.iter_mut() {
        let (below, strategy) = patch.field(field);
        annotate(property, strategy);
        let item = if property.get("items").is_some() { &property["items"] } else { &*property };
        inner.extend(reference(item).map(|name| (name, below)));
    }
    for (name, below) in inner {
        add_merge_keys(schemas, &name, below, seen);
    }
}

fn annotate(property: &mut Value, strategy: PatchStrategy) {
    if let Some(key) = strategy.merge_key() {
        property["x-kubernetes-patch-merge-key"] = json!(key);
    }
    let words = [
        (strategy.merges_lists(), "merge"),
        (strategy.retains_keys(), "retainKeys"),
        (strategy.replaces(), "replace"),
    ];
    let words: Vec<&str> = words.into_iter().filter_map(|(applies, word)| applies.then_some(word)).collect();
    if !words.is_empty() {
        property["x-kubernetes-patch-strategy"] = json!(words.join(","));
    }
}

/// Returns the name of the schema that a field refers to, directly or through `allOf`.
fn reference(place: &Value) -> Option<String> {
    let target = place.get("$ref").or_else(|| place.get("allOf")?.get(0)?.get("$ref"))?;
    Some(target.as_str()?.strip_prefix(SCHEMAS)?.to_owned())
}
