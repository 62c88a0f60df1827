//! URLs, and the exchange of an HTTP request and its response.

use std::net::Ipv4Addr;

use crate::sockets::{ClientTls, ConnectError, HttpsError, Message, Reply};
use crate::streams::Sink;
use bytes::Bytes;

use crate::context::ProcessContext;

/// An HTTP URL.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Url {
    pub has_tls: bool,
    pub host: String,
    pub port: u16,
    /// Path with the query.
    pub path: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum UrlError {
    Scheme(String),
    Port(String),
}

/// An HTTP request without its headers `Host` and `Content-Length`.
#[derive(Default)]
pub(super) struct HttpRequest {
    /// `GET` by default.
    pub method: Option<String>,
    pub user_agent: String,
    /// Further headers as `Name: value`. They replace the others.
    pub headers: Vec<String>,
    pub body: Option<Vec<u8>>,
    pub tls: ClientTls,
    /// See [`Sockets::send_https`](crate::Sockets::send_https).
    pub progress: Option<Sink>,
}

impl Url {
    /// Parses a URL. The default scheme is `http`.
    pub fn parse(text: &str) -> Result<Url, UrlError> {
        let (scheme, rest) = text.split_once("://").unwrap_or(("http", text));
        let has_tls = match scheme.to_ascii_lowercase().as_str() {
            "http" => false,
            "https" => true,
            other => return Err(UrlError::Scheme(other.to_owned())),
        };
        let end = rest.find(['/', '?', '#']).unwrap_or(rest.len());
        let (authority, path) = rest.split_at(end);
        let path = path.split('#').next().unwrap_or_default();
        let authority = authority.rsplit('@').next().unwrap_or_default();
        let (host, port) = match authority.rsplit_once(':') {
            None => (authority, if has_tls { 443 } else { 80 }),
            Some((host, port)) => (host, port.parse().map_err(|_| UrlError::Port(port.to_owned()))?),
        };
        let slash = if path.starts_with('/') { "" } else { "/" };
        Ok(Url { has_tls, host: host.to_owned(), port, path: format!("{slash}{path}") })
    }

    fn authority(&self) -> String {
        if self.port == if self.has_tls { 443 } else { 80 } {
            self.host.clone()
        } else {
            format!("{}:{}", self.host, self.port)
        }
    }
}

impl HttpRequest {
    /// Returns `None` if the method, the path or a header is invalid.
    pub fn build(&self, url: &Url) -> Option<http::Request<Bytes>> {
        let default = if self.body.is_some() { "POST" } else { "GET" };
        let mut built = http::Request::builder()
            .method(self.method.as_deref().unwrap_or(default))
            .uri(&url.path)
            .body(Bytes::from(self.body.clone().unwrap_or_default()))
            .ok()?;
        let agent = format!("User-Agent: {}", self.user_agent);
        let mut own = vec![format!("Host: {}", url.authority()), agent];
        own.extend(self.body.iter().map(|_| "Content-Type: application/x-www-form-urlencoded".to_owned()));
        for header in own.iter().chain(&self.headers) {
            let (name, value) = header.split_once(':')?;
            let name = http::HeaderName::try_from(name.trim()).ok()?;
            built.headers_mut().insert(name, value.trim().try_into().ok()?);
        }
        Some(built)
    }
}

impl ProcessContext {
    /// Returns the response for a URL that is on the shelf.
    pub(super) fn download(&self, url: &str) -> Option<http::Response<Bytes>> {
        Some(crate::response(200, "text/plain; charset=utf-8", self.sockets.download(url)?))
    }

    /// Sends an HTTP request to this address and port. The error is the reason, or `None` if the request is
    /// invalid.
    pub(super) async fn exchange(
        &self,
        (address, port): (Ipv4Addr, u16),
        url: &Url,
        request: &HttpRequest,
    ) -> Result<http::Response<Bytes>, Option<HttpsError>> {
        let mut built = request.build(url).ok_or(None)?;
        let reply = if url.has_tls {
            self.sockets
                .send_https((address, port), request.tls.clone(), built, request.progress.clone())
                .await
        } else {
            if let Some(progress) = &request.progress {
                built.extensions_mut().insert(progress.clone());
            }
            let message = Message::Http { request: built, has_tls: false };
            self.sockets.send(address, port, message).await.map_err(HttpsError::Connect)
        };
        match reply {
            Ok(Reply::Http(response)) => Ok(response),
            Ok(_) => Err(Some(HttpsError::Connect(ConnectError::Reset))),
            Err(error) => Err(Some(error)),
        }
    }
}

/// Returns the status line and the headers of a response.
pub(super) fn head(response: &http::Response<Bytes>) -> String {
    let mut text = format!("{}\r\n", status_line(response));
    for (name, value) in response.headers() {
        text.push_str(&format!("{name}: {}\r\n", String::from_utf8_lossy(value.as_bytes())));
    }
    text + "\r\n"
}

/// `HTTP/1.1 404 Not Found`
pub(super) fn status_line(response: &http::Response<Bytes>) -> String {
    let status = response.status();
    format!("HTTP/1.1 {} {}", status.as_u16(), status.canonical_reason().unwrap_or_default())
        .trim_end()
        .to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls_have_defaults() {
        let parts = |text: &str| Url::parse(text).map(|url| (url.has_tls, url.host, url.port, url.path));
        let expected = |tls, host: &str, port, path: &str| Ok((tls, host.to_owned(), port, path.to_owned()));
        assert_eq!(parts("web"), expected(false, "web", 80, "/"));
        assert_eq!(parts("http://web:8080/a?b=c#d"), expected(false, "web", 8080, "/a?b=c"));
        assert_eq!(parts("https://kubernetes?x"), expected(true, "kubernetes", 443, "/?x"));
        assert_eq!(parts("ftp://web"), Err(UrlError::Scheme("ftp".to_owned())));
        assert_eq!(parts("web:http"), Err(UrlError::Port("http".to_owned())));
    }
}
