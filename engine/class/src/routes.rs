//! The routes below `class/`, their guards and their limits. A body is read only after its token is known to be valid.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::{Buf, BufMut};
use futures::{Stream, StreamExt};
use labkit_lab::{Language, text};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use warp::filters::BoxedFilter;
use warp::http::header::{ACCEPT_LANGUAGE, AUTHORIZATION, CONTENT_LENGTH, COOKIE};
use warp::http::{HeaderMap, HeaderName, Method, StatusCode};
use warp::path::{Peek, Tail};
use warp::reply::{Response, with_header, with_status};
use warp::{Filter, Rejection, Reply};

use crate::refusal::Refusal;
use crate::room::{Caller, Room, pass};
use crate::site::site;
use crate::students::WorkQuery;

/// Maximum size of a body, in bytes.
const BODY_MAX: u32 = 4 << 20;
/// Bodies above this size share a budget, so that they can neither fill the memory nor delay usual ones.
const BODY_USUAL: u32 = 64 << 10;
const LARGE_BODIES_MAX: usize = 2 * BODY_MAX as usize;
const BODY_TIMEOUT: Duration = Duration::from_secs(30);
const COOKIE_NAME: &str = "labkit-exam";

struct Request {
    method: Method,
    path: Tail,
    query: Query,
    headers: HeaderMap,
}

#[derive(Deserialize)]
struct Query {
    lab: Option<String>,
    base: Option<String>,
    #[serde(default)]
    replace: bool,
}

pub(crate) fn routes(room: Arc<Room>) -> BoxedFilter<(Response,)> {
    let (book, exam_books) = (site(room.folder.book()), site(room.folder.exams()));
    let (room, budget) =
        (warp::any().map(move || Arc::clone(&room)), Arc::new(Semaphore::new(LARGE_BODIES_MAX)));
    let guard = room.clone().and(warp::path::peek()).and(warp::header::headers_cloned()).and_then(guard_exam);
    // The guard answers unless the files may be served.
    let exams = warp::path!("class" / "exam" / ..).and(guard.or(exam_books.map(private)).unify());
    let request =
        warp::method().and(warp::path::tail()).and(warp::query()).and(warp::header::headers_cloned());
    let request = request.map(|method, path, query, headers| Request { method, path, query, headers });
    let api = warp::path("class").and(room).and(request).and(warp::body::stream()).then(
        move |room, request: Request, body| {
            let (budget, language) = (Arc::clone(&budget), language(&request.headers));
            async move {
                private(
                    answer(room, request, body, budget)
                        .await
                        .unwrap_or_else(|refusal| refuse(refusal, language)),
                )
            }
        },
    );
    // A browser must not mix the scripts of this book with those of an earlier one.
    let book = book.map(|file| with_header(file, "cache-control", "no-cache").into_response());
    exams.or(book).unify().or(api).unify().boxed()
}

async fn guard_exam(room: Arc<Room>, path: Peek, headers: HeaderMap) -> Result<Response, Rejection> {
    let (lab, file) = path.as_str().split_once('/').unwrap_or((path.as_str(), ""));
    let cookies = headers
        .get_all(COOKIE)
        .into_iter()
        .filter_map(|value| value.to_str().ok())
        .flat_map(|value| value.split(';'));
    let cookie =
        cookies.filter_map(|cookie| cookie.trim().strip_prefix(COOKIE_NAME)?.strip_prefix('=')).next();
    if let Err(refusal) = room.admit_to_exam(lab, token(&headers).or(cookie).unwrap_or_default()) {
        return Ok(private(refuse(refusal, language(&headers))));
    }
    // The class has already downloaded the engine with the book.
    if file.starts_with("assets/engine/module-") && file.ends_with(".bin") {
        return Ok(
            with_header(StatusCode::FOUND, "location", format!("../../../../../{file}")).into_response()
        );
    }
    Err(warp::reject::not_found())
}

async fn answer(
    room: Arc<Room>,
    request: Request,
    body: impl Stream<Item = Result<impl Buf, warp::Error>>,
    budget: Arc<Semaphore>,
) -> Result<Response, Refusal> {
    let (own, token) =
        (Arc::clone(&room), token(&request.headers).ok_or_else(Refusal::dead_link)?.to_owned());
    let caller = on_thread(move || own.caller(&token)).await?;
    let size = header(&request.headers, CONTENT_LENGTH).and_then(|size| size.parse().ok());
    let read = tokio::time::timeout(BODY_TIMEOUT, read(body, size, budget)).await;
    let (body, permit) = read.map_err(|_| {
        Refusal::new(StatusCode::REQUEST_TIMEOUT, text!("The request took too long to arrive."))
    })??;
    on_thread(move || {
        let _until_done = permit;
        dispatch(&room, &caller, request, &body)
    })
    .await
}

/// Runs work that waits for the disk or for a lock.
async fn on_thread<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Refusal> + Send + 'static,
) -> Result<T, Refusal> {
    let panicked =
        |_| Refusal::new(StatusCode::INTERNAL_SERVER_ERROR, text!("labkit panicked; the details are above"));
    tokio::task::spawn_blocking(work).await.map_err(panicked)?
}

async fn read(
    body: impl Stream<Item = Result<impl Buf, warp::Error>>,
    size: Option<u64>,
    budget: Arc<Semaphore>,
) -> Result<(Vec<u8>, Option<OwnedSemaphorePermit>), Refusal> {
    let too_large = || {
        Refusal::new(
            StatusCode::PAYLOAD_TOO_LARGE,
            text!(
                "The work exceeds the class server's limit of 4 MiB. Export it, and give the file to your instructor."
            ),
        )
    };
    let size = size
        .map_or(Some(BODY_MAX), |size| u32::try_from(size).ok())
        .filter(|size| *size <= BODY_MAX)
        .ok_or_else(too_large)?;
    let (mut body, mut bytes, mut permit) = (pin!(body), Vec::new(), None);
    while let Some(chunk) = body.next().await {
        bytes.put(chunk.map_err(|_| Refusal::invalid(text!("The request is incomplete.")))?);
        if bytes.len() > size as usize {
            return Err(too_large());
        }
        if bytes.len() > BODY_USUAL as usize && permit.is_none() {
            permit = Some(Arc::clone(&budget).try_acquire_many_owned(size).map_err(|_| Refusal::busy())?);
        }
    }
    Ok((bytes, permit))
}

fn dispatch(room: &Room, caller: &Caller, request: Request, body: &[u8]) -> Result<Response, Refusal> {
    let Request { method, path, query, headers } = request;
    let (path, token): (Vec<&str>, _) =
        (path.as_str().split('/').collect(), token(&headers).unwrap_or_default());
    let plain = |value: Value| warp::reply::json(&value).into_response();
    let journal = |(revision, journal): (String, Vec<u8>)| {
        with_header(typed(journal, "application/json"), "x-revision", revision).into_response()
    };
    Ok(match (caller, method.as_str(), &path[..]) {
        (Caller::Guest, "POST", ["join"]) => plain(room.join(parse(body)?)?),
        (Caller::Student(desk), "POST", ["join"]) => {
            with_pass(room, token, plain(room.welcome(&desk.lock().seat)))
        }
        (Caller::Student(desk), "POST", ["pulse"]) => {
            with_pass(room, token, plain(room.pulse(&mut desk.lock(), parse(body)?)))
        }
        (Caller::Student(desk), "PUT", ["work", lab]) => {
            let query = WorkQuery { base: query.base, replace: query.replace };
            plain(room.store_work(&mut desk.lock(), lab, &query, body)?)
        }
        (Caller::Student(desk), "GET", ["work", lab]) => journal(room.fetch_work(&desk.lock(), lab)?),
        (Caller::Staff, "GET", ["staff", "wall"]) => {
            with_pass(room, token, plain(room.wall(query.lab.as_deref())?))
        }
        (Caller::Staff, "GET", ["staff", "work", key, lab]) => {
            journal(room.fetch_work(&room.desk_of(room.seat(key)?)?.lock(), lab)?)
        }
        (Caller::Staff, "GET", ["staff", "gradebook.csv"]) => {
            typed(room.gradebook(language(&headers))?, "text/csv; charset=utf-8")
        }
        (Caller::Staff, "GET", ["staff", "qr.svg"]) => typed(room.qr_code()?.into_bytes(), "image/svg+xml"),
        // The next user of a lecture hall's computer must not be able to read the exams.
        (Caller::Staff, "POST", ["staff", "leave"]) => with_pass(room, "", plain(json!({}))),
        (Caller::Staff, "POST", ["staff", order]) => {
            plain(room.execute(serde_json::from_value(json!({*order: parse::<Value>(body)?}))?)?)
        }
        _ => return Err(Refusal::new(StatusCode::FORBIDDEN, text!("This link does not allow that."))),
    })
}

fn parse<T: DeserializeOwned + Default>(body: &[u8]) -> Result<T, Refusal> {
    Ok(if body.is_empty() { T::default() } else { serde_json::from_slice(body)? })
}

fn typed(body: Vec<u8>, kind: &'static str) -> Response {
    with_header(body, "content-type", kind).into_response()
}

/// Sets the cookie for the pages of exams, because a browser sends no token when it follows a link.
fn with_pass(room: &Room, token: &str, response: Response) -> Response {
    let url = room.settings().url;
    let root = url.splitn(4, '/').nth(3).unwrap_or_default();
    let secure = if url.starts_with("https:") { "; Secure" } else { "" };
    let cookie =
        format!("{COOKIE_NAME}={}; Path=/{root}class/exam; HttpOnly; SameSite=Strict{secure}", pass(token));
    with_header(response, "set-cookie", cookie).into_response()
}

/// Keeps proxies from giving one person's response to another.
fn private(response: Response) -> Response {
    let response = with_header(response, "cache-control", "private, no-cache");
    with_header(response, "x-content-type-options", "nosniff").into_response()
}

fn refuse(Refusal { status, message, revision }: Refusal, language: Language) -> Response {
    let body = warp::reply::json(&json!({"error": message.for_language(language), "revision": revision}));
    let response = with_status(body, status).into_response();
    if status == StatusCode::TOO_MANY_REQUESTS {
        with_header(response, "retry-after", "2").into_response()
    } else {
        response
    }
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
