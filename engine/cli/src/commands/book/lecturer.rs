//! Serves the lecturer's book to the holder of the token. A browser sends no token when it follows a link, so the book is
//! below a secret path, to which the start page leads.

use std::collections::BTreeMap;
use std::future::ready;
use std::path::PathBuf;

use warp::filters::BoxedFilter;
use warp::http::StatusCode;
use warp::path::Tail;
use warp::reply::{Response, with_header};
use warp::{Filter, Reply};

use crate::commands::access::Token;

/// Handles `/lecturer?token=TOKEN` and `/lecturer/KEY/PAGE`. Without a `folder`, everybody gets the students' book.
pub fn routes(token: Token, folder: Option<PathBuf>) -> BoxedFilter<(Response,)> {
    let key = token.key_for_reading();
    let start = if folder.is_some() { format!("/lecturer/{}/", key.0) } else { "/".to_owned() };
    let entrance =
        warp::path!("lecturer").and(warp::query()).and_then(move |query: BTreeMap<String, String>| {
            let given = query.get("token").map_or("", String::as_str);
            ready(token.require(given).map(|()| redirect(&start)))
        });
    // Lead to the students' page, because a page that is open during a restart has the key of the earlier run.
    let others = warp::path!("lecturer" / String / ..)
        .and(warp::path::tail())
        .map(|_, page: Tail| redirect(&format!("/{}", page.as_str().trim_start_matches(['/', '\\']))));
    let Some(folder) = folder else { return entrance.or(others).unify().boxed() };
    let with_key =
        warp::path!("lecturer" / String / ..).and_then(move |given: String| ready(key.require(&given)));
    let pages = with_key.untuple_one().and(labkit_class::site(folder));
    entrance.or(pages).unify().or(others).unify().boxed()
}

fn redirect(location: &str) -> Response {
    with_header(StatusCode::FOUND, "location", location).into_response()
}
