//! Redirects the links that people type, and those whose `#` a mail filter has escaped.

use warp::path::Tail;
use warp::reply::Response;
use warp::{Filter, Rejection};

use super::replies::redirect;
use crate::code;

pub(super) fn redirects() -> impl Filter<Extract = (Response,), Error = Rejection> + Clone {
    warp::get().and(warp::path::tail()).and_then(|path: Tail| async move {
        fragment(path.as_str())
            .map(|fragment| redirect(format!("./#{fragment}")))
            .ok_or_else(warp::reject::not_found)
    })
}

/// Any text in the form of a code is redirected, so the redirect does not tell whether it is the right one.
fn fragment(path: &str) -> Option<String> {
    if let Some(code) = code::parse(path) {
        return Some(format!("join={code}"));
    }
    let link =
        path.trim_start_matches("index.html").strip_prefix("%23")?.replace("%3D", "=").replace("%3d", "=");
    let (role, token) = link.split_once('=')?;
    let is_link = ["join", "staff"].contains(&role) && token.bytes().all(|byte| byte.is_ascii_alphanumeric());
    is_link.then_some(link)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_codes_and_links_are_redirected() {
        assert_eq!(fragment("kx74mp").unwrap(), "join=KX7-4MP");
        assert_eq!(fragment("%23join%3Dab12").unwrap(), "join=ab12");
        assert_eq!(["en/x.html", "%23join=a//b", "%23other=a"].map(fragment), [None, None, None]);
    }
}
