//! Rewrites the links of an HTML page that passes the proxy, so that a browser stays behind it. Counterpart:
//! `k8s.io/apimachinery/pkg/util/proxy/transport.go`.

use std::sync::LazyLock;

use bytes::Bytes;
use http::header::CONTENT_TYPE;
use labkit_client::{Body, Response};
use regex::bytes::{Captures, Regex};

/// Matches an attribute with a path on the same server. A value that begins with `//` refers to another server.
static LINK: LazyLock<Regex> = LazyLock::new(|| {
    let names = "action|background|cite|data|formaction|href|icon|longdesc|manifest|poster|src|usemap";
    Regex::new(&format!(
        r#"(?-u)(<[A-Za-z][^<>]*?[ \t\r\n](?:{names})[ ]*=[ ]*["'])(/(?:[^/"'][^"']*)?)(["'])"#
    ))
    .expect("the pattern is valid")
});

/// Puts `prefix`, the path of the proxy, in front of the links of a page. Other responses stay as they are.
pub(super) fn rewrite(response: Response, prefix: &str) -> Response {
    let is_html = |value: &http::HeaderValue| value.as_bytes().starts_with(b"text/html");
    if !response.headers().get(CONTENT_TYPE).is_some_and(is_html) {
        return response;
    }
    let (parts, body) = response.into_parts();
    let body = match body.into_full() {
        Body::Full(page) => Body::Full(with_prefix(&page, prefix)),
        body => body,
    };
    Response::from_parts(parts, body)
}

fn with_prefix(page: &[u8], prefix: &str) -> Bytes {
    let replaced = LINK
        .replace_all(page, |link: &Captures<'_>| [&link[1], prefix.as_bytes(), &link[2], &link[3]].concat());
    Bytes::from(replaced.into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(page: &str, expected: &str) {
        assert_eq!(with_prefix(page.as_bytes(), "/proxy"), expected.as_bytes());
    }

    #[test]
    fn only_paths_on_the_same_server_change() {
        check("<a href=\"/x\">test</a>", "<a href=\"/proxy/x\">test</a>");
        check("<img alt='a' src='/'><a href=\"b\">", "<img alt='a' src='/proxy/'><a href=\"b\">");
        check("<a href=\"//cdn/x\"> <a href=\"http://a/\">", "<a href=\"//cdn/x\"> <a href=\"http://a/\">");
        check("<p>href=\"/x\"</p>", "<p>href=\"/x\"</p>");
    }
}
