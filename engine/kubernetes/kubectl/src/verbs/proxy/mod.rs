//! `kubectl proxy`: passes plain HTTP requests to the API server, with the credentials of the kubeconfig.

mod http1;

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use futures::StreamExt;
use labkit_client::{Body, Pipe, Request, Response};
use percent_encoding::percent_decode_str;
use regex::Regex;

use crate::command::{Command, Flag, run};
use crate::context::Kubectl;
use crate::error::{Result, error};

pub(super) static COMMAND: Command = Command {
    name: "proxy",
    summary: "Serve the Kubernetes API on a local port, without TLS and credentials",
    examples: "kubectl proxy --port=8080",
    flags: &[&[
        Flag::string("accept-hosts", "Regular expressions for the host names that requests may have.")
            .default(r"^localhost$,^127\.0\.0\.1$,^\[::1\]$"),
        Flag::string("accept-paths", "Regular expressions for the paths that are served.").default("^.*"),
        Flag::string("address", "The IP address to listen on.").default("127.0.0.1"),
        Flag::bool("disable-filter", "Serve all requests, including those that web pages forge."),
        Flag::int("port", "The port to listen on, or 0 for any free port.").letter('p').default("8001"),
        Flag::string("reject-methods", "Regular expressions for the methods that are rejected.")
            .default("^$"),
        Flag::string("reject-paths", "Regular expressions for the paths that are rejected.")
            .default("^/api/.*/pods/.*/exec,^/api/.*/pods/.*/attach"),
        Flag::refused("unix-socket").letter('u'),
        Flag::refused("www").letter('w'),
        Flag::refused("www-prefix").letter('P'),
    ]],
    refused: &["api-prefix", "append-server-path", "keepalive"],
    run: run!(proxy),
    ..Command::DEFAULT
};

/// The flags that filter requests, and whether a request must match them. Their order is that of [`subjects`].
const FILTERS: [(&str, bool); 4] =
    [("accept-hosts", true), ("accept-paths", true), ("reject-paths", false), ("reject-methods", false)];

async fn proxy(kubectl: &Kubectl) -> Result {
    kubectl.expect_no_operands("unexpected arguments")?;
    let filters = filters(kubectl).await?;
    kubectl.connection()?;
    let address = match kubectl.flags.string("address") {
        "localhost" => Ipv4Addr::LOCALHOST.into(),
        text => text.parse::<IpAddr>().map_err(|_| error!("listen tcp: lookup {text}: no such host"))?,
    };
    let port = kubectl.flags.int("port");
    let port = u16::try_from(port).map_err(|_| error!("listen tcp: address {port}: invalid port"))?;
    let listener = kubectl.host.listen(address, port).map_err(|why| why.replacen("tcp4", "tcp", 1))?;
    kubectl.println(format!("Starting to serve on {}", SocketAddr::new(address, listener.port))).await;
    listener.connections.for_each_concurrent(None, |pipe| serve(kubectl, &filters, pipe)).await;
    Err(error!("cannot accept connections"))
}

async fn filters(kubectl: &Kubectl) -> Result<Vec<Vec<Regex>>> {
    if kubectl.flags.bool("disable-filter") {
        let warning = "Request filter disabled, your proxy is vulnerable to XSRF attacks, please be cautious";
        kubectl.log('W', "proxy.go", warning).await;
        return Ok(Vec::new());
    }
    let compile = |(flag, _): &(&str, bool)| {
        let patterns = kubectl.flags.string(flag).split(',');
        patterns
            .map(|text| labkit_go_regex::compile(text).map_err(|cause| error!("--{flag}: {cause}")))
            .collect()
    };
    FILTERS.iter().map(compile).collect()
}

/// Returns the texts that the [`FILTERS`] look at.
fn subjects(request: &Request) -> [String; 4] {
    let host = request.headers().get("host").and_then(|host| host.to_str().ok()).unwrap_or_default();
    let host =
        host.rsplit_once(':').filter(|(_, port)| port.parse::<u16>().is_ok()).map_or(host, |parts| parts.0);
    let path = percent_decode_str(request.uri().path()).decode_utf8_lossy().into_owned();
    [host.to_owned(), path.clone(), path, request.method().to_string()]
}

/// Answers one request, and closes the connection.
async fn serve(kubectl: &Kubectl, filters: &[Vec<Regex>], mut pipe: Pipe) {
    let passes = |request: &Request| {
        let mut all = filters.iter().zip(subjects(request)).zip(FILTERS);
        all.all(|((patterns, text), (_, must))| {
            patterns.iter().any(|pattern| pattern.is_match(&text)) == must
        })
    };
    let response = match http1::read_request(&mut pipe).await {
        Err(code) => plain(code, ""),
        Ok(request) if !passes(&request) => plain(403, "Forbidden\n"),
        Ok(request) if request.headers().contains_key("upgrade") => {
            plain(501, "labkit's built-in kubectl does not support upgraded connections through its proxy\n")
        }
        Ok(request) => match forward(kubectl, request).await {
            Ok(response) => response,
            Err(error) => {
                kubectl.log('E', "proxy_server.go", format!("Error while proxying request: {error}")).await;
                plain(500, "")
            }
        },
    };
    http1::write_response(pipe, response).await;
}

async fn forward(kubectl: &Kubectl, request: Request) -> Result<Response> {
    let (settings, (parts, body)) = (kubectl.settings()?, request.into_parts());
    let target = parts.uri.path_and_query().map_or("/", |target| target.as_str());
    let mut request =
        http::Request::builder().method(&parts.method).uri(format!("{}{target}", settings.path_prefix));
    for (name, value) in &parts.headers {
        request = request.header(name, value);
    }
    // A client's own token or impersonation takes precedence.
    for (name, value) in settings.headers.iter().filter(|(name, _)| !parts.headers.contains_key(*name)) {
        request = request.header(*name, value.as_bytes());
    }
    let request = request.body(body).map_err(|cause| error!("net/http: {cause}"))?;
    Ok(kubectl.connection()?.send(request).await?)
}

fn plain(code: u16, text: &'static str) -> Response {
    labkit_shell::response(code, "text/plain; charset=utf-8", text).map(Body::Full)
}
