//! Reads responses: their bodies, errors and warnings.

use bytes::Bytes;
use futures::StreamExt;
use futures::stream::{self, BoxStream};
use http::response::Parts;
use http::{HeaderMap, Method};
use labkit_api::Status;
use labkit_api::json::Json;
use labkit_client::{Body, Response};
use serde_json::Value;

use crate::error::{Result, error};
use crate::manifest::parse_json;

/// How much of a body that is not a `Status` appears in an error.
const ERROR_TEXT_MAX: usize = 2048;

pub(crate) fn chunks(body: Body) -> BoxStream<'static, Bytes> {
    match body {
        Body::Full(bytes) => stream::iter([bytes]).boxed(),
        Body::Pieces(pieces) => stream::iter(pieces).boxed(),
        Body::Stream(chunks) => chunks.map(Bytes::from).boxed(),
        Body::Upgraded(_) => stream::empty().boxed(),
    }
}

pub(super) async fn collect(body: Body) -> Bytes {
    chunks(body).collect::<Vec<Bytes>>().await.concat().into()
}

pub(super) fn parse(body: &[u8]) -> Result<Value> {
    let parsed = parse_json(&String::from_utf8_lossy(body));
    parsed.map_err(|cause| error!("couldn't get version/kind; json parse error: {cause}"))
}

/// Gives the items of a list such as `PodList` their `kind` and `apiVersion`, unless they have them.
pub(super) fn set_kind_of_items(list: &mut Value) {
    let (version, kind) =
        (list["apiVersion"].clone(), list["kind"].text().trim_end_matches("List").to_owned());
    let items = list.get_mut("items").and_then(Value::as_array_mut).into_iter().flatten();
    for fields in items.filter_map(Value::as_object_mut).filter(|fields| !fields.contains_key("kind")) {
        fields.shift_insert(0, "apiVersion".to_owned(), version.clone());
        fields.shift_insert(0, "kind".to_owned(), kind.as_str().into());
    }
}

pub(crate) fn into_items(mut list: Value) -> Vec<Value> {
    set_kind_of_items(&mut list);
    if let Some(Value::Array(items)) = list.remove("items") { items } else { Vec::new() }
}

/// Returns the texts of the headers `Warning: 299 - "TEXT"`.
pub(super) fn warnings(headers: &HeaderMap) -> Vec<String> {
    let values = headers.get_all("warning").into_iter();
    let quoted = values.filter_map(|value| value.as_bytes().strip_prefix(b"299 - "));
    quoted.filter_map(|text| serde_json::from_slice(text).ok()).collect()
}

/// Returns the seconds after which the server asks for the same request again.
pub(super) fn retry_after(response: &Response) -> Option<u64> {
    let is_temporary = response.status() == 429 || response.status().is_server_error();
    response.headers().get("retry-after").filter(|_| is_temporary)?.to_str().ok()?.parse().ok()
}

/// Returns the `Status` in an error response, or else the one that client-go derives from its code.
pub(super) fn failure(method: &Method, response: &Parts, body: &[u8]) -> Status {
    if let Some(status) =
        serde_json::from_slice::<Status>(body).ok().filter(|status| status.status == "Failure")
    {
        return status;
    }
    let is_text =
        response.headers.get("content-type").is_none_or(|kind| kind.as_bytes().starts_with(b"text/"));
    let text = String::from_utf8_lossy(&body[..body.len().min(ERROR_TEXT_MAX)]);
    let text = if is_text { text.trim() } else { "unknown" };
    let code = response.status.as_u16();
    let other = match code {
        500.. => format!("an error on the server ({text:?}) has prevented the request from succeeding"),
        _ => format!("the server responded with the status code {code} but did not return more information"),
    };
    let (reason, message) = match code {
        400 => ("BadRequest", "the server rejected our request for an unknown reason"),
        401 => ("Unauthorized", "the server has asked for the client to provide credentials"),
        403 => ("Forbidden", text),
        404 => ("NotFound", "the server could not find the requested resource"),
        405 => ("MethodNotAllowed", "the server does not allow this method on the requested resource"),
        409 if method == Method::POST => ("AlreadyExists", "the server reported a conflict"),
        409 => ("Conflict", "the server reported a conflict"),
        429 => (
            "TooManyRequests",
            "the server has received too many requests and has asked us to try again later",
        ),
        503 => ("ServiceUnavailable", "the server is currently unable to handle the request"),
        500.. => ("InternalError", other.as_str()),
        _ => ("", other.as_str()),
    };
    Status::failure(code, reason, message)
}
