//! OpenAPI v2: one document for all kinds, in JSON or in gnostic's protobuf, for clients that do not support v3.
//! Counterpart: `k8s.io/kube-openapi/pkg/handler`, `pkg/builder`.
//!
//! The document is converted from v3 on each request and not cached. Like upstream, it omits what v2 cannot express:
//! `allOf`, `anyOf`, `oneOf`, `not`, and the structure of nullable fields.

mod wire;

use std::collections::BTreeMap;

use bytes::Bytes;
use http::{HeaderMap, StatusCode};
use labkit_client::Response;
use labkit_kinds::kind::Kind;
use serde_json::{Map, Value, json};

use super::openapi_operations::{self, Body, OPTIONS, Operation, ResponseBody};
use super::openapi_v3::{
    SCHEMAS, gvk_value, path_parameters, request_schema_name, response_schema_name, schema_names_by_gvk,
    schemas,
};
use crate::codec::{negotiate, respond};
use crate::extensions::served_kinds::ServedKinds;
use crate::storage::entry::to_json;

const JSON: &str = "application/json";
/// Media types of protobuf: the old form, which clients accept, and the one in responses.
const PROTOBUF_OLD: &str = "application/com.github.proto-openapi.spec.v2@v1.0+protobuf";
const PROTOBUF: &str = "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";
const DEFINITIONS: &str = "#/definitions/";
const PARAMETERS: &str = "#/parameters/";

pub(crate) fn serve(served: &ServedKinds, headers: &HeaderMap) -> Response {
    let [json_tag, protobuf_tag] = &served.open_api_tags;
    let (content_type, tag) = match negotiate::preferred_media_type(headers, &[JSON, PROTOBUF_OLD, PROTOBUF])
    {
        Some(JSON) => (JSON, json_tag),
        Some(_) => (PROTOBUF, protobuf_tag),
        None => {
            return respond::full_response(
                StatusCode::NOT_ACCEPTABLE,
                "text/plain; charset=utf-8",
                Bytes::new(),
            );
        }
    };
    // A client with the current document gets 304 before the document is generated.
    if let Some(response) = tag.get().and_then(|tag| respond::not_modified(headers, content_type, tag)) {
        return response;
    }
    let document = document(served);
    let body = if content_type == JSON { to_json(&document) } else { wire::encode(&document).into() };
    let response = respond::with_etag(headers, content_type, body);
    tag.get_or_init(|| response.headers()[http::header::ETAG].clone());
    response
}

fn document(served: &ServedKinds) -> Value {
    let group_versions = served.group_versions().iter();
    let kinds: Vec<&'static Kind> =
        group_versions.flat_map(|(group, version)| served.kinds_of(group, version)).collect();
    let mut definitions: Map<String, Value> = schemas(&kinds);
    definitions.values_mut().for_each(|schema| convert(schema, true));
    definitions.sort_keys();
    let names = schema_names_by_gvk(&definitions);
    let mut paths = Map::new();
    for kind in kinds {
        add_paths(&mut paths, kind, &names);
    }
    paths.sort_keys();
    let option = |(name, kind, what): &(&str, &str, &str)| {
        let option =
            json!({"uniqueItems": true, "type": kind, "description": what, "name": name, "in": "query"});
        ((*name).to_owned(), option)
    };
    let options: Map<String, Value> = OPTIONS.iter().map(option).collect();
    let token = json!({
        "description": "Bearer Token authentication", "type": "apiKey", "name": "authorization", "in": "header",
    });
    json!({
        "swagger": "2.0", "info": {"title": "Kubernetes", "version": labkit_api::KUBERNETES_VERSION}, "paths": paths,
        "definitions": definitions, "parameters": options, "securityDefinitions": {"BearerToken": token},
        "security": [{"BearerToken": []}],
    })
}

/// Converts a schema from v3 to v2.
fn convert(schema: &mut Value, is_root: bool) {
    let Some(fields) = schema.as_object_mut() else { return };
    if let Some(Value::Array(all)) = fields.get("allOf")
        && let [only] = all.as_slice()
        && let Some(target) = only.get("$ref").cloned()
    {
        fields.insert("$ref".to_owned(), target);
    }
    if let Some(Value::String(target)) = fields.get_mut("$ref") {
        *target = target.replace(SCHEMAS, DEFINITIONS);
        fields.retain(|name, _| matches!(name.as_str(), "$ref" | "description") || name.starts_with("x-"));
        return;
    }
    let is_int_or_string = fields.get("format").is_some_and(|format| format == "int-or-string");
    for name in ["allOf", "anyOf", "oneOf", "not"] {
        fields.shift_remove(name);
    }
    if is_int_or_string {
        fields.insert("type".to_owned(), json!("string"));
    }
    let is_open = fields.get("x-kubernetes-preserve-unknown-fields") == Some(&Value::Bool(true));
    if is_open && is_root {
        // With `properties`, kubectl would reject unknown fields.
        fields.retain(|name, _| matches!(name.as_str(), "type" | "x-kubernetes-group-version-kind"));
        return;
    }
    let is_nullable = fields.shift_remove("nullable") == Some(Value::Bool(true));
    if is_nullable || is_open {
        fields.retain(|name, _| !matches!(name.as_str(), "items" | "properties"));
    }
    let is_of = |kind: &str| fields.get("type").is_some_and(|own| own == kind);
    if is_nullable || is_open && is_of("object") || is_of("array") && !fields.contains_key("items") {
        fields.shift_remove("type");
    }
    let may_be_null = |property: &Value| property.get("nullable") == Some(&Value::Bool(true));
    let nullable: Vec<String> = fields
        .get("properties")
        .and_then(Value::as_object)
        .into_iter()
        .flatten()
        .filter(|(_, property)| may_be_null(property))
        .map(|(name, _)| name.clone())
        .collect();
    if let Some(required) =
        fields.get_mut("required").and_then(Value::as_array_mut).filter(|_| !nullable.is_empty())
    {
        required.retain(|name| !nullable.iter().any(|nullable| name == nullable));
        if required.is_empty() {
            fields.shift_remove("required");
        }
    }
    if let Some(Value::Object(properties)) = fields.get_mut("properties") {
        properties.values_mut().for_each(|inner| convert(inner, false));
    }
    for name in ["items", "additionalProperties"] {
        if let Some(inner) = fields.get_mut(name) {
            convert(inner, false);
        }
    }
}

fn add_paths(paths: &mut Map<String, Value>, kind: &Kind, names: &BTreeMap<String, String>) {
    for operation in openapi_operations::operations_of(kind) {
        let path = paths.entry(operation.path.clone()).or_insert_with(|| {
            let place = |(name, what): (&str, String)| {
                json!({
                    "uniqueItems": true, "type": "string", "description": what, "name": name, "in": "path", "required": true,
                })
            };
            let places: Vec<Value> = path_parameters(kind, &operation.path).into_iter().map(place).collect();
            if places.is_empty() { json!({}) } else { json!({"parameters": places}) }
        });
        path[operation.method] = operation_value(&operation, kind, names);
    }
}

fn operation_value(operation: &Operation, kind: &Kind, names: &BTreeMap<String, String>) -> Value {
    let reference = |name: String| json!({"$ref": format!("{DEFINITIONS}{name}")});
    let option = |name: &&str| json!({"$ref": format!("{PARAMETERS}{name}")});
    let mut parameters: Vec<Value> = operation.options.iter().map(option).collect();
    if let Some(name) = request_schema_name(operation, names) {
        let mut body = json!({"name": "body", "in": "body", "schema": reference(name)});
        if operation.body != Body::DeleteOptions {
            body["required"] = json!(true);
        }
        parameters.push(body);
    }
    let schema =
        response_schema_name(operation, kind, names).map_or_else(|| json!({"type": "string"}), reference);
    let consumes = if let Body::Patch(types) = operation.body { types } else { &["*/*"] };
    let produces: &[&str] = if operation.response == ResponseBody::Text {
        &["*/*"]
    } else {
        &["application/json", "application/yaml"]
    };
    json!({
        "consumes": consumes, "produces": produces, "schemes": ["https"],
        "operationId": operation.id, "parameters": parameters,
        "responses": {"200": {"description": "OK", "schema": schema}, "401": {"description": "Unauthorized"}},
        "x-kubernetes-action": operation.action, "x-kubernetes-group-version-kind": gvk_value(&operation.gvk),
    })
}
