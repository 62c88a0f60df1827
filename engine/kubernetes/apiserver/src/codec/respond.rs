//! HTTP responses with objects, lists, tables and errors.
//!
//! A large list is encoded while it is sent, so that the whole response is never in memory.

use std::sync::Arc;

use base16ct::HexDisplay;
use bytes::Bytes;
use http::{HeaderMap, HeaderValue, StatusCode};
use jiff::Timestamp;
use labkit_api::{ManagedFields, Object, Status, protobuf};
use labkit_client::{Body, Response};
use labkit_kinds::kind::Kind;
use labkit_kinds::table::{self, IncludeObject};
use serde::Serialize;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use super::negotiate::{Encoding, View};
use crate::registry::list::List;
use crate::storage::Entry;
use crate::storage::entry::to_json;

/// How objects are encoded for a client.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ObjectFormat {
    /// The requested kind. Objects are stored as [`Kind::storage_kind`] and converted if necessary.
    pub kind: &'static Kind,
    pub view: View,
    pub encoding: Encoding,
    pub include_object: IncludeObject,
    /// Whether to include `metadata.managedFields`.
    pub managed_fields: bool,
    pub now: Timestamp,
}

/// The object of a bookmark. Each watch of an idle cluster gets one every minute.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Bookmark<'a> {
    kind: &'a str,
    api_version: &'a str,
    metadata: BookmarkMetadata,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct BookmarkMetadata {
    pub resource_version: String,
    pub creation_timestamp: (),
    #[serde(skip_serializing_if = "Option::is_none")]
    pub annotations: Option<Value>,
}

impl ObjectFormat {
    /// Encodes an object as JSON or protobuf. Without conversion, the stored bytes are used.
    pub fn object(&self, entry: &Entry) -> Bytes {
        if self.encoding == Encoding::Protobuf {
            let (kind, api_version) = self.names();
            return protobuf::envelope(&api_version, &kind, &self.message(entry)).into();
        }
        match self.view {
            View::Object if self.kind.needs_conversion() => {
                let mut object = self.kind.strategy.to_served_version(Object::clone(&entry.object()));
                if !self.managed_fields {
                    object.metadata.managed_fields = ManagedFields::default();
                }
                to_json(&object)
            }
            View::Object => entry.json(self.managed_fields),
            View::Table => to_json(&self.table(&[entry], &entry.object().metadata.resource_version, true)),
            View::Partial => to_json(&table::partial_object(&entry.object())),
        }
    }

    /// Appends the object's JSON to `into`.
    fn write_json(&self, entry: &Entry, into: &mut Vec<u8>) {
        if self.is_shared() {
            entry.write_json(self.managed_fields, into);
        } else {
            into.extend_from_slice(&ObjectFormat { encoding: Encoding::Json, ..*self }.object(entry));
        }
    }

    /// Whether the JSON is the same for all clients, so that it can be shared.
    pub fn is_shared(&self) -> bool {
        self.view == View::Object && self.encoding == Encoding::Json && !self.kind.needs_conversion()
    }

    /// Kind and apiVersion of the encoded object.
    fn names(&self) -> (String, String) {
        match self.view {
            View::Partial => ("PartialObjectMetadata".to_owned(), "meta.k8s.io/v1".to_owned()),
            _ => (self.kind.kind.to_owned(), self.kind.api_version()),
        }
    }

    fn message(&self, entry: &Entry) -> Bytes {
        let known = "protobuf is offered for kinds that are known to it";
        match self.view {
            View::Partial => protobuf::partial(&entry.object().metadata).into(),
            _ if self.kind.needs_conversion() => {
                let object = self.kind.strategy.to_served_version(Object::clone(&entry.object()));
                protobuf::object(&self.kind.gvk(), &object).expect(known).into()
            }
            _ => entry.message(self.kind).expect(known),
        }
    }

    /// Encodes an object that has only metadata, for a bookmark.
    pub fn bookmark(&self, metadata: BookmarkMetadata) -> Bytes {
        if self.view == View::Table {
            let mut table = self.table(&[], "", false);
            table["metadata"] = json!(metadata);
            return to_json(&table);
        }
        let (kind, api_version) = self.names();
        let bare = Bookmark { kind: &kind, api_version: &api_version, metadata };
        if self.encoding != Encoding::Protobuf {
            return to_json(&bare);
        }
        let bare = Object::from_value(json!(bare)).expect("written just above");
        protobuf::envelope(&api_version, &kind, &protobuf::partial(&bare.metadata)).into()
    }

    /// Returns a Table of the objects. In a watch, only the first one has column definitions.
    pub fn table(&self, entries: &[&Entry], version: &str, with_columns: bool) -> Value {
        let kind = self.kind.storage_kind();
        let rows: Vec<Value> = entries
            .iter()
            .map(|entry| table::row(kind, &entry.object(), self.include_object, self.now))
            .collect();
        let columns = if with_columns { table::column_definitions(kind) } else { Value::Null };
        json!({
            "kind": "Table", "apiVersion": "meta.k8s.io/v1", "metadata": {"resourceVersion": version},
            "columnDefinitions": columns, "rows": rows,
        })
    }

    fn list(self, list: List) -> Body {
        let mut metadata = json!({"resourceVersion": list.revision.to_string()});
        if !list.continue_token.is_empty() {
            metadata["continue"] = json!(list.continue_token);
        }
        if let Some(remaining) = list.remaining {
            metadata["remainingItemCount"] = json!(remaining);
        }
        if self.view == View::Table {
            let entries: Vec<&Entry> = list.entries.iter().map(Arc::as_ref).collect();
            let mut table = self.table(&entries, "", true);
            table["metadata"] = metadata;
            return Body::Full(to_json(&table));
        }
        let (kind, api_version) = match self.view {
            View::Partial => ("PartialObjectMetadataList".to_owned(), "meta.k8s.io/v1".to_owned()),
            _ => (self.kind.list_kind(), self.kind.api_version()),
        };
        if self.encoding == Encoding::Protobuf {
            let messages: Vec<Bytes> = list.entries.iter().map(|entry| self.message(entry)).collect();
            let is_long = messages.iter().map(Bytes::len).sum::<usize>() > CHUNK_BYTES;
            let body = Body::Pieces(Box::new(protobuf::list(&api_version, &kind, &metadata, messages)));
            return if is_long { body } else { body.into_full() };
        }
        let head = format!(
            "{{\"kind\":\"{kind}\",\"apiVersion\":\"{api_version}\",\"metadata\":{metadata},\"items\":["
        );
        let length = list.entries.iter().map(|entry| entry.json_len_estimate()).sum::<usize>();
        let items = ListChunks {
            format: self,
            entries: list.entries.into_iter(),
            pending: Some(head.into_bytes()),
            is_first: true,
        };
        let body = Body::Pieces(Box::new(items));
        // The schema of a custom kind may be freed after the request's handler has returned.
        if length > CHUNK_BYTES && (self.kind.custom.is_none() || self.is_shared()) {
            body
        } else {
            body.into_full()
        }
    }
}

/// Size of the chunks in which a list is encoded.
const CHUNK_BYTES: usize = 128 * 1024;

/// Encodes a list as JSON in chunks.
struct ListChunks {
    format: ObjectFormat,
    entries: std::vec::IntoIter<Arc<Entry>>,
    /// Start of the next chunk. `None` after the last one.
    pending: Option<Vec<u8>>,
    is_first: bool,
}

impl Iterator for ListChunks {
    type Item = Bytes;

    fn next(&mut self) -> Option<Bytes> {
        let mut piece = self.pending.take()?;
        for entry in &mut self.entries {
            if !std::mem::take(&mut self.is_first) {
                piece.push(b',');
            }
            self.format.write_json(&entry, &mut piece);
            if piece.len() >= CHUNK_BYTES {
                self.pending = Some(Vec::with_capacity(CHUNK_BYTES + CHUNK_BYTES / 8));
                return Some(piece.into());
            }
        }
        piece.extend_from_slice(b"]}\n");
        Some(piece.into())
    }
}

/// Returns a response with a body in JSON or protobuf. JSON is converted to YAML if requested.
fn encoded(encoding: Encoding, code: StatusCode, body: Bytes) -> Response {
    let body = if encoding == Encoding::Yaml { to_yaml(&body) } else { body };
    full_response(code, encoding.media_type(), body)
}

/// Converts JSON to YAML with sorted keys, as upstream does.
fn to_yaml(json: &[u8]) -> Bytes {
    let mut value: Value = serde_json::from_slice(json).expect("it was JSON just above");
    value.sort_all_objects();
    serde_yaml::to_string(&value).expect("JSON is YAML").into()
}

/// Returns a response with a complete body.
pub(crate) fn full_response(code: StatusCode, content_type: &str, body: Bytes) -> Response {
    let response = http::Response::builder().status(code).header(http::header::CONTENT_TYPE, content_type);
    response.body(Body::Full(body)).expect("the header is valid")
}

/// Returns a response with plain text.
pub(crate) fn text(code: StatusCode, text: &str) -> Response {
    let mut response =
        full_response(code, "text/plain; charset=utf-8", Bytes::copy_from_slice(text.as_bytes()));
    response.headers_mut().insert(http::header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    response
}

pub(crate) fn entry(format: &ObjectFormat, code: StatusCode, entry: &Entry) -> Response {
    encoded(format.encoding, code, format.object(entry))
}

pub(crate) fn list(format: &ObjectFormat, list: List) -> Response {
    let encoding = format.encoding;
    match format.list(list) {
        body if encoding != Encoding::Yaml => {
            let response =
                http::Response::builder().header(http::header::CONTENT_TYPE, encoding.media_type());
            response.body(body).expect("the header is valid")
        }
        body => match body.into_full() {
            Body::Full(json) => encoded(encoding, StatusCode::OK, json),
            body => unreachable!("it was put together: {body:?}"),
        },
    }
}

/// Returns a response with an object that is not stored, such as a Scale.
pub(crate) fn object(encoding: Encoding, code: StatusCode, object: &Object) -> Response {
    let message = match encoding {
        Encoding::Protobuf => protobuf::object(&object.gvk(), object),
        Encoding::Json | Encoding::Yaml => None,
    };
    match message {
        Some(message) => {
            encoded(encoding, code, protobuf::envelope(&object.api_version, &object.kind, &message).into())
        }
        None if encoding == Encoding::Protobuf => encoded(Encoding::Json, code, to_json(object)),
        None => encoded(encoding, code, to_json(object)),
    }
}

/// Returns a response with any JSON value.
pub(crate) fn value(code: StatusCode, value: &impl Serialize) -> Response {
    full_response(code, "application/json", to_json(value))
}

/// Returns a response with JSON that is always indented.
pub(crate) fn indented(value: &Value) -> Response {
    full_response(StatusCode::OK, "application/json", format!("{value:#}").into())
}

/// Returns a response with a Status and its code.
pub(crate) fn status(encoding: Encoding, status: &Status) -> Response {
    let code = StatusCode::from_u16(status.code).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    let body = status_body(encoding, status);
    let mut response = encoded(encoding, code, body);
    if let Some(seconds) = status.details.as_ref().and_then(|details| details.retry_after_seconds) {
        response.headers_mut().insert(http::header::RETRY_AFTER, seconds.into());
    }
    response
}

/// Encodes a Status as JSON or protobuf.
pub(crate) fn status_body(encoding: Encoding, status: &Status) -> Bytes {
    match encoding {
        Encoding::Protobuf => protobuf::envelope("v1", "Status", &protobuf::status(status)).into(),
        Encoding::Json | Encoding::Yaml => to_json(status),
    }
}

/// Returns a response with an ETag, or 304 if the client has the current body.
pub(crate) fn with_etag(headers: &HeaderMap, content_type: &str, body: Bytes) -> Response {
    let etag = format!("\"{:X}\"", HexDisplay(&Sha256::digest(&body)));
    let etag = HeaderValue::from_str(&etag).expect("quotes and hexadecimal digits");
    not_modified(headers, content_type, &etag).unwrap_or_else(|| {
        let mut response = full_response(StatusCode::OK, content_type, body);
        response.headers_mut().insert(http::header::ETAG, etag);
        response
    })
}

/// Returns 304 if the client sent this ETag in `If-None-Match`.
pub(crate) fn not_modified(headers: &HeaderMap, content_type: &str, etag: &HeaderValue) -> Option<Response> {
    headers.get(http::header::IF_NONE_MATCH).filter(|known| *known == etag)?;
    let mut response = full_response(StatusCode::NOT_MODIFIED, content_type, Bytes::new());
    response.headers_mut().insert(http::header::ETAG, etag.clone());
    Some(response)
}

/// Returns upstream's response for a path without a handler.
pub(crate) fn page_not_found() -> Response {
    full_response(
        StatusCode::NOT_FOUND,
        "text/plain; charset=utf-8",
        Bytes::from_static(b"404 page not found\n"),
    )
}

/// Maximum length of all warnings together, and of each one if they exceed it.
const WARNINGS_MAX: usize = 4096;
const WARNING_MAX: usize = 256;

/// Adds warning headers, which kubectl prints. Counterpart: `endpoints/filters/warning.go`.
pub(crate) fn add_warnings(mut response: Response, warnings: &[String]) -> Response {
    let is_long = warnings.iter().map(String::len).sum::<usize>() > WARNINGS_MAX;
    let mut total = 0;
    for warning in warnings {
        let length = if is_long { WARNING_MAX } else { WARNINGS_MAX };
        let text: String = warning.chars().take(length).filter(|letter| !letter.is_control()).collect();
        total += text.len();
        if total > WARNINGS_MAX {
            break;
        }
        let escaped = text.replace('\\', "\\\\").replace('"', "\\\"");
        if let Ok(value) = format!("299 - \"{escaped}\"").parse() {
            response.headers_mut().append(http::header::WARNING, value);
        }
    }
    response
}
