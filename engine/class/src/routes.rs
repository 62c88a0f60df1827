//! The routes below `class/` and their guards. A body is read only after its token is known to be valid.

use std::sync::Arc;

use bytes::{Buf, Bytes};
use futures::Stream;
use jiff::Timestamp;
use labkit_lab::{Language, text};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use warp::filters::BoxedFilter;
use warp::http::header::{ACCEPT_LANGUAGE, AUTHORIZATION, CONTENT_LENGTH, COOKIE};
use warp::http::{HeaderMap, HeaderName, Method, StatusCode};
use warp::path::{Peek, Tail};
use warp::reply::{Response, with_header, with_status};
use warp::{Filter, Rejection, Reply};

use crate::body::{Body, REQUEST_BYTES_MAX};
use crate::protocol::{Done, Refused};
use crate::refusal::Refusal;
use crate::room::{Caller, Desk, Room, pass};
use crate::site::site;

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
}

pub(crate) fn routes(room: Arc<Room>) -> BoxedFilter<(Response,)> {
    let book = site(room.folder.book());
    let exam_books = site(room.folder.exams());
    let room = warp::any().map(move || Arc::clone(&room));
    let guard = room.clone().and(warp::path::peek()).and(warp::header::headers_cloned()).and_then(guard_exam);
    // The guard answers unless the files may be served.
    let exams = warp::path!("class" / "exam" / ..).and(guard.or(exam_books.map(private)).unify());
    let request =
        warp::method().and(warp::path::tail()).and(warp::query()).and(warp::header::headers_cloned());
    let request = request.map(|method, path, query, headers| Request { method, path, query, headers });
    let api = warp::path("class").and(room).and(request).and(warp::body::stream()).then(
        |room, request: Request, chunks| async move {
            let language = language(&request.headers);
            private(answer(room, request, chunks).await.unwrap_or_else(|refusal| refuse(refusal, language)))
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
    chunks: impl Stream<Item = Result<impl Buf, warp::Error>>,
) -> Result<Response, Refusal> {
    let token = token(&request.headers).ok_or_else(Refusal::dead_link)?.to_owned();
    let shared_room = Arc::clone(&room);
    let arrived = Timestamp::now();
    let caller = on_thread(move || shared_room.caller(&token)).await?;
    // The wait for the student's earlier requests must not make this one late.
    let waited = Timestamp::now().duration_since(arrived);
    let length = header(&request.headers, CONTENT_LENGTH).and_then(|length| length.parse().ok());
    let has_records = request.path.as_str().starts_with("records/");
    let bytes_max = if has_records { labkit_work::BYTES_MAX } else { REQUEST_BYTES_MAX };
    let body = Body::read(chunks, length, bytes_max).await?;
    let received = Timestamp::now() - waited;
    on_thread(move || match caller {
        Caller::Guest => answer_guest(&room, &request, body.as_ref()),
        Caller::Student(desk) => answer_student(&room, &mut desk.lock(), &request, body.as_ref(), received),
        Caller::Staff => answer_staff(&room, &request, body.as_ref()),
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

fn answer_guest(room: &Room, request: &Request, body: &[u8]) -> Result<Response, Refusal> {
    match (request.method.as_str(), request.path.as_str()) {
        ("POST", "join") => Ok(json(&room.join(parse(body)?)?)),
        _ => Err(Refusal::not_allowed()),
    }
}

fn answer_student(
    room: &Room,
    desk: &mut Desk,
    request: &Request,
    body: &[u8],
    received: Timestamp,
) -> Result<Response, Refusal> {
    let path: Vec<&str> = request.path.as_str().split('/').collect();
    let token = token(&request.headers).ok_or_else(Refusal::dead_link)?;
    let base = request.query.base.as_deref();
    Ok(match (request.method.as_str(), &path[..]) {
        ("POST", ["join"]) => with_pass(room, token, json(&room.welcome(&desk.seat))),
        ("POST", ["pulse"]) => with_pass(room, token, json(&room.pulse(desk, parse(body)?))),
        ("POST", ["records", lab]) => {
            let lab = room.lab(lab)?;
            let receipt = room.admit_work(desk, lab, received)?;
            json(&room.store(desk, lab).receive_records(body, base, receipt)?)
        }
        ("GET", ["records", lab]) => {
            typed(Body::reply(room.store(desk, room.lab(lab)?).records()?)?, "application/jsonl")
        }
        ("PUT", ["work", lab]) => {
            let lab = room.lab(lab)?;
            let receipt = room.admit_work(desk, lab, received)?;
            json(&room.store(desk, lab).receive_journal(body, base, receipt)?)
        }
        ("GET", ["work", lab]) => latest_journal(room, desk, lab)?,
        _ => return Err(Refusal::not_allowed()),
    })
}

fn answer_staff(room: &Room, request: &Request, body: &[u8]) -> Result<Response, Refusal> {
    let path = request.path.as_str().strip_prefix("staff/").ok_or_else(Refusal::not_allowed)?;
    let path: Vec<&str> = path.split('/').collect();
    let token = token(&request.headers).ok_or_else(Refusal::dead_link)?;
    Ok(match (request.method.as_str(), &path[..]) {
        ("GET", ["wall"]) => with_pass(room, token, json(&room.wall(request.query.lab.as_deref())?)),
        ("GET", ["work", key, lab]) => latest_journal(room, &mut room.desk_of(room.seat(key)?).lock(), lab)?,
        ("GET", ["gradebook.csv"]) => {
            typed(room.gradebook(language(&request.headers))?.into(), "text/csv; charset=utf-8")
        }
        ("GET", ["qr.svg"]) => typed(room.qr_code()?.into(), "image/svg+xml"),
        ("POST", ["announce"]) => json(&room.announce(&parse(body)?)?),
        ("POST", ["hand"]) => json(&room.lower_hand(&parse(body)?)?),
        ("POST", ["exam"]) => json(&room.schedule_exam(&parse(body)?)?),
        ("POST", ["extra"]) => json(&room.give_extra_time(&parse(body)?)?),
        ("POST", ["link"]) => json(&room.link(&parse(body)?)?),
        ("POST", ["revoke"]) => json(&room.revoke(&parse(body)?)?),
        // The next user of a lecture hall's computer must not be able to read the exams.
        ("POST", ["leave"]) => with_pass(room, "", json(&Done {})),
        _ => return Err(Refusal::not_allowed()),
    })
}

fn latest_journal(room: &Room, desk: &mut Desk, lab: &str) -> Result<Response, Refusal> {
    let (revision, journal) = room.store(desk, room.lab(lab)?).journal()?;
    let response = typed(Body::reply(journal)?, "application/json");
    Ok(with_header(response, "x-revision", revision).into_response())
}

fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, Refusal> {
    Ok(serde_json::from_slice(if body.is_empty() { b"{}" } else { body })?)
}

fn json(reply: &impl Serialize) -> Response {
    warp::reply::json(reply).into_response()
}

fn typed(body: Bytes, kind: &'static str) -> Response {
    with_header(Response::new(body.into()), "content-type", kind).into_response()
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

fn refuse(Refusal { status, message }: Refusal, language: Language) -> Response {
    let body = json(&Refused { error: message.for_language(language).to_owned() });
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
