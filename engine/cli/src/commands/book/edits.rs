//! Builds the served book again when a file of the course changes. Pages ask `/edits` whether to reload.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use labkit_local::course_files::{POLL_INTERVAL, Stamp};
use labkit_notation::diagnostic::render_plain;
use labkit_screen::Failure;
use labkit_text::Language;
use parking_lot::Mutex;
use serde::Serialize;
use warp::{Filter, Rejection, Reply};

use crate::commands::access::Token;

/// The state of the book that is served.
#[derive(Debug, Default)]
pub struct ServedBook {
    /// The number of builds after edits.
    pub number: u64,
    /// The names of the labs.
    pub labs: Vec<String>,
    /// Why the last build has failed, or which solutions it has left out.
    pub problem: Option<Failure>,
}

/// The reply to `GET /edits`. A page reloads when the edition changes.
#[derive(Serialize)]
struct BuildStatus {
    edition: u64,
    problem: Option<String>,
}

pub type SharedBook = Arc<Mutex<ServedBook>>;

/// Calls `build` after each change in a folder, until `has_ended`. `stamp` is from before the first build.
pub fn follow(folder: PathBuf, mut stamp: Stamp, has_ended: impl Fn() -> bool, mut build: impl FnMut()) {
    while !has_ended() {
        let now = Stamp::of(&folder);
        if now == stamp {
            std::thread::sleep(POLL_INTERVAL);
        } else {
            stamp = now;
            build();
        }
    }
}

/// Handles `GET /edits?lang=ko&token=TOKEN`. The problems quote files, which may be solutions.
pub fn route(
    token: Token,
    book: Option<SharedBook>,
) -> impl Filter<Extract = (impl Reply,), Error = Rejection> + Clone {
    warp::path!("edits").and(warp::get()).and(warp::query()).map(move |query: BTreeMap<String, String>| {
        let parameter = |name: &str| query.get(name).map_or("", String::as_str);
        let language = Language::of_tag(parameter("lang"));
        let describe = |failure: &Failure| match &failure.diagnostics[..] {
            [] => failure.message.in_language(language),
            problems => render_plain(problems, language),
        };
        let state = book.as_ref().map(|book| {
            let book = book.lock();
            let has_token = token.require(parameter("token")).is_ok();
            let problem = if has_token { book.problem.as_ref() } else { None };
            BuildStatus { edition: book.number, problem: problem.map(describe) }
        });
        warp::reply::json(&state)
    })
}
