//! Serves the files of a built book.

use std::path::PathBuf;

use warp::fs::File;
use warp::http::StatusCode;
use warp::path::FullPath;
use warp::reply::{Response, with_header};
use warp::{Filter, Rejection, Reply};

const INDEX: &str = "index.html";

/// Redirects the address of a folder to the one with a last slash, because its page has relative links.
pub fn site(folder: PathBuf) -> impl Filter<Extract = (Response,), Error = Rejection> + Clone {
    let query = warp::query::raw().map(|query: String| format!("?{query}")).or(warp::any().map(String::new));
    let request = warp::path::full().and(query.unify());
    request.and(warp::fs::dir(folder)).map(|path: FullPath, query: String, file: File| {
        let name = path.as_str().rsplit('/').next().unwrap_or_default();
        if name.is_empty() || name == INDEX || !file.path().ends_with(INDEX) {
            return file.into_response();
        }
        // A relative target cannot name another host, as the path `//en` would.
        with_header(StatusCode::FOUND, "location", format!("./{name}/{query}")).into_response()
    })
}
