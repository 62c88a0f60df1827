//! HTTP. A body is read only after its token is known to be valid.
//!
//! - `api`: the routes below `class/`, by who calls them. `exams`: guards the files of exams.
//! - `entrance`: links that were typed or mangled. `replies`: the forms of responses. `proxy`: the client's address.

mod api;
mod entrance;
mod exams;
mod proxy;
mod replies;

use std::net::SocketAddr;
use std::sync::Arc;

use bytes::Buf;
use futures::Stream;
use jiff::Timestamp;
use labkit_grader::desk::page as desk;
use labkit_text::{Language, text};
use serde::Deserialize;
use warp::filters::BoxedFilter;
use warp::http::header::{ACCEPT_LANGUAGE, AUTHORIZATION, CONTENT_LENGTH};
use warp::http::{HeaderMap, HeaderName, Method, StatusCode};
use warp::path::Tail;
use warp::reply::{Response, with_header};
use warp::{Filter, Reply};

use crate::body::{Body, REQUEST_BYTES_MAX};
use crate::protocol::Identity;
use crate::refusal::Refusal;
use crate::room::Room;
use crate::site::site;
use replies::{for_any_origin, json, private, refuse, typed};

struct Request {
    method: Method,
    path: Tail,
    query: Query,
    headers: HeaderMap,
    peer: Option<SocketAddr>,
}

/// The query parameters of all routes. Each route reads only its own.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Query {
    lab: Option<String>,
    base: Option<String>,
    name: String,
    index: usize,
    preview: bool,
}

pub(crate) fn routes(room: Arc<Room>) -> BoxedFilter<(Response,)> {
    let book = site(room.folder.site().join("book"));
    let exam_books = site(room.folder.site().join("exams"));
    let room = warp::any().map(move || Arc::clone(&room));
    let guard =
        room.clone().and(warp::path::peek()).and(warp::header::headers_cloned()).and_then(exams::guard);
    // The guard answers unless the files may be served.
    let exams = warp::path!("class" / "exam" / ..).and(guard.or(exam_books.map(private)).unify());
    let request =
        warp::method().and(warp::path::tail()).and(warp::query()).and(warp::header::headers_cloned());
    let request = request.and(warp::ext::optional()).map(|method, path, query, headers, peer| Request {
        method,
        path,
        query,
        headers,
        peer,
    });
    let api = warp::path("class").and(room).and(request).and(warp::body::stream()).then(respond);
    // A browser must not mix the scripts of this book with those of an earlier one.
    let book = book.map(|file| with_header(file, "cache-control", "no-cache").into_response());
    exams.or(book).unify().or(api).unify().or(entrance::redirects()).unify().boxed()
}

/// Answers a request below `class/`, and adds the headers for caches and for other origins.
async fn respond(
    room: Arc<Room>,
    request: Request,
    chunks: impl Stream<Item = Result<impl Buf, warp::Error>>,
) -> Response {
    let language = language(&request.headers);
    // After a move, a page at the former address sends its work here.
    let is_cross_origin =
        request.path.as_str() == "identity" || request.path.as_str().starts_with("records/");
    let response = match (&request.method, request.path.as_str()) {
        (&Method::OPTIONS, _) if is_cross_origin => StatusCode::NO_CONTENT.into_response(),
        (&Method::GET, "identity") => json(&Identity { class: room.settings().id.clone() }),
        // A frame sends no token. It stays empty until the wall gives it a page.
        (&Method::GET, "desk/") => {
            let frame = typed(desk::FRAME, "text/html; charset=utf-8");
            with_header(frame, "content-security-policy", desk::SECURITY_POLICY).into_response()
        }
        (&Method::GET, "desk/desk.css") => typed(desk::STYLE, "text/css"),
        (&Method::GET, "desk/desk.js") => typed(desk::SCRIPT, "text/javascript"),
        _ => {
            let answered = answer_with_token(Arc::clone(&room), request, chunks).await;
            answered
                .inspect_err(|refusal| room.report_refusal(refusal))
                .unwrap_or_else(|refusal| refuse(refusal, language))
        }
    };
    private(if is_cross_origin { for_any_origin(response) } else { response })
}

/// Identifies the caller, and only then reads the body and runs the route.
async fn answer_with_token(
    room: Arc<Room>,
    request: Request,
    chunks: impl Stream<Item = Result<impl Buf, warp::Error>>,
) -> Result<Response, Refusal> {
    let token = token(&request.headers).ok_or_else(Refusal::dead_link)?.to_owned();
    let shared_room = Arc::clone(&room);
    let address = request.peer.map(|peer| proxy::client_address(peer.ip(), &request.headers));
    let arrived = Timestamp::now();
    let caller = on_thread(move || shared_room.caller(&token, address)).await?;
    // The wait for the student's earlier requests must not make this one late.
    let waited = Timestamp::now().duration_since(arrived);
    let length = header(&request.headers, CONTENT_LENGTH).and_then(|length| length.parse().ok());
    let has_records = request.path.as_str().starts_with("records/");
    let bytes_max = if has_records { labkit_work::BYTES_MAX } else { REQUEST_BYTES_MAX };
    let body = Body::read(chunks, length, bytes_max).await?;
    let received = Timestamp::now() - waited;
    on_thread(move || api::answer(&room, caller, &request, body.as_ref(), received)).await
}

/// Runs work that waits for the disk or for a lock.
async fn on_thread<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Refusal> + Send + 'static,
) -> Result<T, Refusal> {
    let panicked =
        |_| Refusal::new(StatusCode::INTERNAL_SERVER_ERROR, text!("labkit panicked; the details are above"));
    tokio::task::spawn_blocking(work).await.map_err(panicked)?
}

fn header(headers: &HeaderMap, name: HeaderName) -> Option<&str> {
    headers.get(name)?.to_str().ok()
}

fn token(headers: &HeaderMap) -> Option<&str> {
    header(headers, AUTHORIZATION)?.strip_prefix("Bearer ")
}

fn language(headers: &HeaderMap) -> Language {
    let tag = header(headers, ACCEPT_LANGUAGE).and_then(|tags| tags.split([',', ';']).next());
    Language::of_tag(tag.unwrap_or("en")).closest(Language::built_in()).unwrap_or(Language::En)
}
