//! The forms of responses.

use bytes::Bytes;
use labkit_text::Language;
use serde::Serialize;
use warp::Reply;
use warp::http::StatusCode;
use warp::reply::{Response, with_header, with_status};

use crate::protocol::Refused;
use crate::refusal::Refusal;

pub(super) fn json(reply: &impl Serialize) -> Response {
    warp::reply::json(reply).into_response()
}

pub(super) fn typed(body: impl Into<Bytes>, kind: &'static str) -> Response {
    with_header(Response::new(body.into().into()), "content-type", kind).into_response()
}

/// Keeps proxies from giving one person's response to another.
pub(super) fn private(response: Response) -> Response {
    let response = with_header(response, "cache-control", "private, no-cache");
    with_header(response, "x-content-type-options", "nosniff").into_response()
}

/// A browser adds no token by itself, so another site can do nothing with this unless it has one.
pub(super) fn for_any_origin(response: Response) -> Response {
    let response = with_header(response, "access-control-allow-origin", "*");
    with_header(response, "access-control-allow-headers", "authorization, content-type").into_response()
}

pub(super) fn refuse(Refusal { status, message }: Refusal, language: Language) -> Response {
    let body = json(&Refused { error: message.in_language(language) });
    let response = with_status(body, status).into_response();
    if status == StatusCode::TOO_MANY_REQUESTS {
        with_header(response, "retry-after", "2").into_response()
    } else {
        response
    }
}

/// `target` is relative, because a proxy may have removed a part of the path.
pub(super) fn redirect(target: String) -> Response {
    with_header(StatusCode::FOUND, "location", target).into_response()
}
