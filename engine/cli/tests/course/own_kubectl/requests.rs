//! Formats the requests of kubectl as text that does not depend on their encoding.

use labkit_api::canonical::sorted;
use labkit_api::protobuf;
use labkit_cluster::client::{FullRequest, HttpRequest};
use labkit_sim::Record;
use serde_json::Value;

/// Returns one line for each request: the method, the path, the sorted query, the impersonated user and the body.
pub fn as_text(records: &[Record]) -> Vec<String> {
    let records = records.iter().filter(|record| &*record.from == "kubectl");
    let requests = records.filter_map(|record| record.payload_as::<HttpRequest>());
    requests.filter(|request| is_compared(request)).map(line).collect()
}

fn is_compared(request: &HttpRequest) -> bool {
    let path = request.target.split('?').next().unwrap_or_default();
    match path.split('/').skip(1).collect::<Vec<_>>().as_slice() {
        ["version"] | ["openapi", ..] | ["api" | "apis"] | ["api" | "apis", _] | ["apis", _, _] => false,
        // After a WebSocket has been refused, the real kubectl tries SPDY.
        [.., "pods", _, "attach" | "exec" | "portforward"] => request.method == "GET",
        _ => true,
    }
}

fn line(request: &HttpRequest) -> String {
    let (path, query) = request.target.split_once('?').unwrap_or((&request.target, ""));
    let mut query: Vec<String> = query.split_terminator('&').map(parameter).collect();
    query.retain(|parameter| !parameter.starts_with("timeoutSeconds="));
    query.sort_by_key(|parameter| parameter.split('=').next().map(str::to_owned));
    let mut parts = vec![request.method.to_string(), path.to_owned(), query.join("&")];
    if let Some(full) = &request.full_request {
        parts.extend(full.impersonation.iter().map(|(name, value)| format!("{name}={value}")));
        parts[3..].sort();
        parts.push(body(full));
    }
    parts.retain(|part| !part.is_empty());
    parts.join(" ")
}

/// The real kubectl writes the terms of a field selector in random order.
fn parameter(text: &str) -> String {
    let Some(selector) = text.strip_prefix("fieldSelector=") else { return text.to_owned() };
    let mut terms: Vec<&str> = selector.split("%2C").collect();
    terms.sort_unstable();
    format!("fieldSelector={}", terms.join("%2C"))
}

fn body(request: &FullRequest) -> String {
    let decoded = match protobuf::is_envelope(&request.body) {
        true => protobuf::decode(&request.body).ok(),
        false => serde_json::from_slice(&request.body).ok(),
    };
    match decoded {
        None => String::from_utf8_lossy(&request.body).into_owned(),
        Some(patch) if request.content_type.contains("patch") => {
            format!("{} {}", request.content_type, sorted(&patch))
        }
        Some(mut object) => {
            // The path determines the kind, and protobuf cannot tell an empty field from a missing one.
            object
                .as_object_mut()
                .into_iter()
                .for_each(|fields| fields.retain(|name, _| name != "apiVersion" && name != "kind"));
            remove_empty_fields(&mut object);
            sorted(&object).to_string()
        }
    }
}

fn remove_empty_fields(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(remove_empty_fields),
        Value::Object(fields) => {
            fields.values_mut().for_each(remove_empty_fields);
            fields.retain(|_, field| {
                !["null", "\"\"", "[]", "{}", "0", "false"].contains(&field.to_string().as_str())
            });
        }
        _ => {}
    }
}
