//! Guards the files of exams. A browser sends no token when it follows a link, so a cookie stands for it.

use std::sync::Arc;

use labkit_text::{Language, text};
use warp::http::header::{ACCEPT, COOKIE};
use warp::http::{HeaderMap, StatusCode};
use warp::path::Peek;
use warp::reply::{Response, with_header, with_status};
use warp::{Rejection, Reply};

use super::replies::{private, redirect, refuse};
use super::{header, language, on_thread, token};
use crate::refusal::Refusal;
use crate::room::Room;
use crate::secrets::pass;

const COOKIE_NAME: &str = "labkit-exam";

/// Answers a request for a file of an exam with a refusal or a redirect. If the file may be served, returns a
/// `Rejection`, with which warp goes on to the route that serves it.
pub(super) async fn guard(room: Arc<Room>, path: Peek, headers: HeaderMap) -> Result<Response, Rejection> {
    let (lab, file) = path.as_str().split_once('/').unwrap_or((path.as_str(), ""));
    let lab = lab.to_owned();
    let credential = token(&headers).or(exam_cookie(&headers)).unwrap_or_default().to_owned();
    if let Err(refusal) = on_thread(move || room.admit_to_exam(&lab, &credential)).await {
        let language = language(&headers);
        let is_page = header(&headers, ACCEPT).is_some_and(|kinds| kinds.starts_with("text/html"));
        return Ok(private(if is_page {
            page(refusal, path.as_str(), language)
        } else {
            refuse(refusal, language)
        }));
    }
    // The class has already downloaded the engine with the book.
    if file.starts_with("assets/engine/module-") && file.ends_with(".bin") {
        return Ok(redirect(format!("../../../../../{file}")));
    }
    Err(warp::reject::not_found())
}

fn exam_cookie(headers: &HeaderMap) -> Option<&str> {
    let lines = headers.get_all(COOKIE).into_iter().filter_map(|value| value.to_str().ok());
    let mut cookies = lines.flat_map(|line| line.split(';'));
    cookies.find_map(|cookie| cookie.trim().strip_prefix(COOKIE_NAME)?.strip_prefix('='))
}

/// Shows a refusal as a page.
///
/// A browser loses the cookie when it restarts. The page's script gets a new one with the student's link.
fn page(refusal: Refusal, path: &str, language: Language) -> Response {
    let root = "../".repeat(2 + path.matches('/').count());
    let (message, script) = if refusal.status == StatusCode::UNAUTHORIZED {
        let message = text!("To take the exam, first open your personal link in this browser.");
        (message, format!(r#"<script type="module" src="{root}assets/class/renew.js"></script>"#))
    } else {
        (refusal.message, String::new())
    };
    let html = format!(
        include_str!("exam.html"),
        language = language.code(),
        message = message.for_language(language),
        back = text!("Back to the class").for_language(language),
        root = root,
        script = script,
    );
    with_status(warp::reply::html(html), refusal.status).into_response()
}

/// Sets the cookie. An empty token withdraws it.
pub(super) fn with_pass(room: &Room, token: &str, response: Response) -> Response {
    let settings = room.settings();
    // The part after `SCHEME://HOST/`.
    let root = settings.url.splitn(4, '/').nth(3).unwrap_or_default();
    let secure = if settings.url.starts_with("https:") { "; Secure" } else { "" };
    let cookie =
        format!("{COOKIE_NAME}={}; Path=/{root}class/exam; HttpOnly; SameSite=Strict{secure}", pass(token));
    with_header(response, "set-cookie", cookie).into_response()
}
