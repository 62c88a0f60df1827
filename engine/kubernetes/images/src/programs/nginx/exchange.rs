//! Answers one request as the configuration says, and logs it.

use std::time::Duration;

use bytes::Bytes;
use http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode};
use labkit_shell::{Connection, FileError, Files, Message, Reply, absolute, response};

use super::directives::{pattern, port, returned};
use super::files::{ACCESS_LOG, PREFIX};
use super::syntax::Directive;
use super::{Nginx, expand_variables, open_failed};
use crate::file_server::listing;
use crate::web_server::{Request, log_date, target};

type Response = http::Response<Bytes>;

/// The format of `access_log` that needs no `log_format`.
const COMBINED: &str = r#"$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent""#;
/// Maximum number of internal redirects, as in nginx.
const REDIRECTS_MAX: usize = 10;
/// The default of `proxy_read_timeout`.
const PROXY_TIMEOUT: Duration = Duration::from_secs(60);
/// A header with one value for each nginx that has passed the request on. It ends a circle of proxies.
const HOPS: &str = "x-labkit-hop";
const HOPS_MAX: usize = 4;

pub(super) struct Exchange<'a> {
    nginx: &'a Nginx,
    request: &'a Request,
    connection: Connection<'a>,
    has_tls: bool,
    /// The blocks that apply, from the outermost to the innermost: main, `http`, `server`, locations.
    blocks: Vec<&'a Directive>,
    /// The decoded path, after internal redirects.
    uri: String,
    /// Status code and size of the response.
    sent: (u16, usize),
}

/// Returns the ports of a `server`, each with its `listen`.
pub(super) fn ports(server: &Directive) -> Vec<(u16, Option<&Directive>)> {
    let ports: Vec<_> = server.all("listen").filter_map(|own| Some((port(own)?, Some(own)))).collect();
    if ports.is_empty() { vec![(80, None)] } else { ports }
}

impl<'a> Exchange<'a> {
    pub fn new(
        nginx: &'a Nginx,
        request: &'a Request,
        connection: Connection<'a>,
        has_tls: bool,
    ) -> Exchange<'a> {
        let path = percent_encoding::percent_decode_str(request.uri().path()).decode_utf8_lossy();
        Exchange {
            nginx,
            request,
            connection,
            has_tls,
            blocks: Vec::new(),
            uri: normalized(&path),
            sent: (0, 0),
        }
    }

    /// Returns `None` if no server has the port.
    pub async fn answer(mut self, main: &'a Directive) -> Option<Response> {
        let http = main.all("http").next()?;
        self.blocks = vec![main, http, self.server(http)?];
        let mut response = self.route().await;
        self.sent = (response.status().as_u16(), response.body().len());
        set_header(response.headers_mut(), "server", &self.signature());
        for header in self.inherited("add_header").filter(|own| self.sent.0 < 400 || own.has("always")) {
            set_header(response.headers_mut(), header.argument(0), &self.expand(header.argument(1), ""));
        }
        self.log_access(http);
        Some(response)
    }

    /// Chooses the server by the port and the header `Host`.
    fn server(&self, http: &'a Directive) -> Option<&'a Directive> {
        let (host, wanted) = (self.host(), self.connection.port);
        let listens = |server: &Directive, is_wanted: fn(Option<&Directive>) -> bool| {
            ports(server).into_iter().any(|(port, listen)| port == wanted && is_wanted(listen))
        };
        let servers = || http.all("server").filter(|server| listens(server, |_| true));
        let named = |matches: &dyn Fn(&str) -> bool| {
            servers()
                .find(|own| own.all("server_name").flat_map(|own| &own.arguments).any(|name| matches(name)))
        };
        named(&|name| name.eq_ignore_ascii_case(&host))
            .or_else(|| named(&|name| name.strip_prefix('*').is_some_and(|end| host.ends_with(end))))
            .or_else(|| {
                servers().find(|own| listens(own, |own| own.is_some_and(|own| own.has("default_server"))))
            })
            .or_else(|| servers().next())
    }

    async fn route(&mut self) -> Response {
        let mut named = None;
        for _ in 0..=REDIRECTS_MAX {
            self.blocks.truncate(3);
            let mut innermost = self.blocks[2];
            while innermost.all("return").next().is_none()
                && let Some(inner) = named.take().or_else(|| location(innermost, &self.uri))
            {
                self.blocks.push(inner);
                innermost = inner;
            }
            if let Some((code, text)) = innermost.all("return").next().and_then(returned) {
                return self.returning(code, &self.expand(text, ""));
            }
            if let Some([tried @ .., last]) = innermost.all("try_files").next().map(|own| &own.arguments[..])
            {
                let has_kind = |own: &String| {
                    let uri = normalized(&self.expand(own.trim_end_matches('/'), ""));
                    (self.files().is_directory(&self.path_of(&uri)) == Some(own.ends_with('/')))
                        .then_some(uri)
                };
                if let Some(found) = tried.iter().find_map(has_kind) {
                    self.uri = found;
                } else if let Some(code) = last.strip_prefix('=').and_then(|code| code.parse().ok()) {
                    return self.error_page(code);
                } else {
                    named = self.blocks[2]
                        .all("location")
                        .find(|own| own.argument(0) == last && last.starts_with('@'));
                    if named.is_none() {
                        self.uri = normalized(self.expand(last, "").split('?').next().unwrap_or_default());
                    }
                    continue;
                }
            }
            return match innermost.all("proxy_pass").next() {
                Some(address) => self.proxy(innermost, &self.expand(address.argument(0), "")).await,
                None => self.file(),
            };
        }
        self.fail(
            500,
            &format!("rewrite or internal redirection cycle while internally redirecting to {:?}", self.uri),
        )
    }

    fn returning(&self, code: u16, text: &str) -> Response {
        if matches!(code, 301 | 302 | 303 | 307 | 308) {
            let mut response = self.error_page(code);
            set_header(response.headers_mut(), "location", text);
            response
        } else if text.is_empty() && code >= 400 {
            self.error_page(code)
        } else {
            self.content(code, &self.uri, text.as_bytes().to_vec())
        }
    }

    fn file(&self) -> Response {
        let (files, mut path) = (self.files(), self.path_of(&self.uri));
        if files.is_directory(&path) == Some(true) {
            if !self.uri.ends_with('/') {
                return self.returning(301, &format!("{}/", self.request.uri().path()));
            }
            let mut names: Vec<&str> =
                self.inherited("index").flat_map(|own| &own.arguments).map(String::as_str).collect();
            names.extend(names.is_empty().then_some("index.html"));
            match names
                .iter()
                .map(|name| absolute(&path, name))
                .find(|own| files.is_directory(own) == Some(false))
            {
                Some(index) => path = index,
                None if self.setting("autoindex") == Some("on") => {
                    return response(200, "text/html", listing(files, &path));
                }
                None => return self.fail(403, &format!("directory index of \"{path}/\" is forbidden")),
            }
        }
        match files.read(&path) {
            Ok(_) if ![Method::GET, Method::HEAD].contains(self.request.method()) => self.error_page(405),
            Ok(content) => self.content(200, &path, content),
            Err(why @ (FileError::NotFound | FileError::NotADirectory)) => {
                self.fail(404, &open_failed(&path, &why))
            }
            Err(why) => self.fail(403, &open_failed(&path, &why)),
        }
    }

    /// Passes the request on to `address`, such as `http://backend:8080/api/`.
    async fn proxy(&self, location: &Directive, address: &str) -> Response {
        let (scheme, rest) = address.split_once("://").unwrap_or(("http", address));
        let (authority, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        let group = self.blocks[1].all("upstream").find(|own| own.argument(0) == authority);
        let server = group.and_then(|own| own.all("server").next()).map_or(authority, |own| own.argument(0));
        let (host, port) =
            server.split_once(':').unwrap_or((server, if scheme == "https" { "443" } else { "80" }));
        let context = self.connection.context;
        let (Some(ip), Ok(port)) = (context.addresses_of(host).await.first().copied(), port.parse::<u16>())
        else {
            return self.fail(502, &format!("host not found in upstream \"{server}\""));
        };
        let mut request = self.request.clone();
        // A path in the address replaces the prefix of the location.
        let prefix = location.arguments.last().filter(|_| !path.is_empty()).map_or("", String::as_str);
        let rest = target(self.request).strip_prefix(prefix).unwrap_or_default();
        let has_variable = location.all("proxy_pass").any(|own| own.argument(0).contains('$'));
        let uri = if has_variable && !path.is_empty() { path.to_owned() } else { format!("{path}{rest}") };
        *request.uri_mut() = uri.parse().unwrap_or_default();
        set_header(request.headers_mut(), "host", authority);
        for header in self.inherited("proxy_set_header") {
            set_header(request.headers_mut(), header.argument(0), &self.expand(header.argument(1), ""));
        }
        request.headers_mut().append(HOPS, HeaderValue::from_static("nginx"));
        if request.headers().get_all(HOPS).iter().count() > HOPS_MAX {
            return self.fail(502, &format!("labkit: a request can pass at most {HOPS_MAX} proxies"));
        }
        let sent = context.sockets.send(ip, port, Message::Http { request, has_tls: scheme == "https" });
        match tokio::time::timeout(PROXY_TIMEOUT, sent).await {
            Ok(Ok(Reply::Http(response))) => response,
            Ok(Ok(_)) => self.fail(502, "upstream sent no valid HTTP/1.0 header"),
            Ok(Err(why)) => {
                self.fail(502, &format!("connect() failed ({why}) while connecting to upstream {ip}:{port}"))
            }
            Err(_) => self.fail(504, &format!("upstream timed out while connecting to upstream {ip}:{port}")),
        }
    }

    fn files(&self) -> &'a Files {
        &self.connection.context.files
    }

    /// Returns the file for a normalized URI.
    fn path_of(&self, uri: &str) -> String {
        let aliased = self.blocks.iter().rev().find_map(|block| {
            let rest = uri.strip_prefix(block.arguments.last()?.as_str()).unwrap_or_default();
            Some(format!("{}{rest}", block.all("alias").next()?.argument(0)))
        });
        absolute(
            PREFIX,
            &aliased.unwrap_or_else(|| format!("{}{uri}", self.setting("root").unwrap_or("html"))),
        )
    }

    /// Returns the directives with this name of the innermost block that has any.
    fn inherited(&self, name: &'static str) -> impl Iterator<Item = &'a Directive> + use<'a> {
        let block = self.blocks.iter().rev().copied().find(|block| block.all(name).next().is_some());
        block.into_iter().flat_map(move |block| block.all(name))
    }

    fn setting(&self, name: &'static str) -> Option<&'a str> {
        self.inherited(name).next().map(|own| own.argument(0))
    }

    /// Returns a response whose content type follows from the extension of `path`.
    fn content(&self, code: u16, path: &str, body: Vec<u8>) -> Response {
        let extension = path.rsplit_once('.').map_or("", |(_, extension)| extension);
        let listed = self.inherited("types").flat_map(|own| &own.block).find(|own| own.has(extension));
        let kind = listed.map(|own| own.name.as_str()).or((extension == "html").then_some("text/html"));
        let mut response = response(code, "text/plain", body);
        if let Some(kind) = kind.or_else(|| self.setting("default_type")) {
            set_header(response.headers_mut(), "content-type", kind);
        }
        response
    }

    fn signature(&self) -> String {
        let is_hidden = self.setting("server_tokens") == Some("off");
        if is_hidden { "nginx".to_owned() } else { format!("nginx/{}", self.nginx.version) }
    }

    fn error_page(&self, code: u16) -> Response {
        let reason = StatusCode::from_u16(code).ok().and_then(|status| status.canonical_reason());
        let title = format!("{code} {}", reason.unwrap_or_default());
        let body = format!(
            "<html>\n<head><title>{title}</title></head>\n<body>\n<center><h1>{title}</h1></center>\n\
             <hr><center>{}</center>\n</body>\n</html>\n",
            self.signature()
        );
        response(code, "text/html", body)
    }

    fn fail(&self, code: u16, why: &str) -> Response {
        let about = self.expand(r#"client: $remote_addr, request: "$request", host: "$http_host""#, "");
        self.nginx.log_error(
            self.connection.context,
            self.setting("error_log"),
            "error",
            &format!("{why}, {about}"),
        );
        self.error_page(code)
    }

    fn log_access(&self, http: &Directive) {
        let mut logs: Vec<_> =
            self.inherited("access_log").map(|own| (own.argument(0), own.argument(1))).collect();
        logs.extend(logs.is_empty().then_some((ACCESS_LOG, "")));
        for (path, name) in logs.into_iter().filter(|(path, _)| *path != "off") {
            let format = http.all("log_format").find(|own| own.argument(0) == name).map_or(
                COMBINED.to_owned(),
                |own| {
                    own.arguments[1..]
                        .iter()
                        .filter(|part| !part.starts_with("escape="))
                        .map(String::as_str)
                        .collect()
                },
            );
            self.nginx.write_log(self.connection.context, path, self.expand(&format, "-"));
        }
    }

    fn header(&self, name: &str) -> String {
        self.request.headers().get(name).and_then(|value| value.to_str().ok()).unwrap_or_default().to_owned()
    }

    fn host(&self) -> String {
        self.header("host").split(':').next().unwrap_or_default().to_lowercase()
    }

    /// Replaces `$name` and `${name}` by their value, or by `empty`. Unknown variables stay.
    fn expand(&self, text: &str, empty: &str) -> String {
        expand_variables(text, |name| {
            self.variable(name).map(|own| if own.is_empty() { empty.to_owned() } else { own })
        })
    }

    fn variable(&self, name: &str) -> Option<String> {
        let (request, context) = (self.request, self.connection.context);
        let client = || self.connection.client.map(|client| client.to_string()).unwrap_or_default();
        Some(match name {
            "args" | "query_string" => request.uri().query().unwrap_or_default().to_owned(),
            "body_bytes_sent" => self.sent.1.to_string(),
            "host" => self.host(),
            "hostname" => context.host_name().to_owned(),
            "nginx_version" => self.nginx.version.clone(),
            "proxy_add_x_forwarded_for" => match self.header("x-forwarded-for").as_str() {
                "" => client(),
                before => format!("{before}, {}", client()),
            },
            "remote_addr" => client(),
            "remote_user" => String::new(),
            "request" => format!("{} {} {:?}", request.method(), target(request), request.version()),
            "request_method" => request.method().to_string(),
            "request_uri" => target(request).to_owned(),
            "scheme" => (if self.has_tls { "https" } else { "http" }).to_owned(),
            "server_addr" => self.nginx.address.map(|address| address.to_string()).unwrap_or_default(),
            "server_name" => self.setting("server_name").unwrap_or_default().to_owned(),
            "server_port" => self.connection.port.to_string(),
            "status" => self.sent.0.to_string(),
            "time_local" => log_date(context.now()),
            "uri" => self.uri.clone(),
            _ => self.header(&name.strip_prefix("http_")?.replace('_', "-")),
        })
    }
}

/// Chooses an exact match, else the longest prefix if it has `^~`, else the first pattern, else the longest prefix.
fn location<'a>(block: &'a Directive, uri: &str) -> Option<&'a Directive> {
    let prefix = |own: &'a Directive| own.argument(usize::from(own.argument(0) == "^~"));
    let prefixes = block.all("location").filter(|own| uri.starts_with(prefix(own)));
    let longest = prefixes.max_by_key(|own| prefix(own).len());
    let exact = block.all("location").find(|own| own.arguments.concat().strip_prefix('=') == Some(uri));
    let matches = |own: &&Directive| pattern(own).is_some_and(|pattern| pattern.is_match(uri.as_bytes()));
    exact.or(longest.filter(|own| own.has("^~"))).or_else(|| block.all("location").find(matches)).or(longest)
}

/// Removes `.` and `..`, so that a path cannot leave the root. A slash at the end stays.
fn normalized(path: &str) -> String {
    let mut normal = absolute("/", path);
    if path.ends_with('/') && normal != "/" {
        normal.push('/');
    }
    normal
}

/// An empty or invalid value sets nothing.
fn set_header(headers: &mut HeaderMap, name: &str, value: &str) {
    if let (Ok(name), Ok(value)) = (HeaderName::try_from(name), HeaderValue::try_from(value))
        && !value.is_empty()
    {
        headers.insert(name, value);
    }
}
