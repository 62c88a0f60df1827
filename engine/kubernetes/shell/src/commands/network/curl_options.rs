//! The options of `curl`, and the files that they name.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;

use super::exchange::Url;
use crate::call::Call;
use crate::commands::text::content;
use crate::options::{OptionError, OptionSpec, Options};
use crate::sockets::ClientTls;

const OPTIONS: &[OptionSpec] = &[
    ("4", "ipv4", false),
    ("A", "user-agent", true),
    ("E", "cert", true),
    ("H", "header", true),
    ("I", "head", false),
    ("K", "config", true),
    ("L", "location", false),
    ("N", "no-buffer", false),
    ("O", "remote-name", false),
    ("S", "show-error", false),
    ("X", "request", true),
    ("d", "data", true),
    ("f", "fail", false),
    ("g", "globoff", false),
    ("i", "include", false),
    ("k", "insecure", false),
    ("m", "max-time", true),
    ("o", "output", true),
    ("q", "disable", false),
    ("s", "silent", false),
    ("u", "user", true),
    ("v", "verbose", false),
    ("w", "write-out", true),
    ("", "cacert", true),
    ("", "connect-timeout", true),
    ("", "connect-to", true),
    ("", "data-binary", true),
    // A container has only one interface.
    ("", "interface", true),
    ("", "key", true),
    // No request uses a proxy.
    ("", "noproxy", true),
    ("", "resolve", true),
    ("", "retry", true),
    ("", "retry-all-errors", false),
    ("", "retry-connrefused", false),
    ("", "retry-delay", true),
];

/// An error of curl: its exit code and message.
pub(super) struct CurlError(pub i32, pub String);

/// Parses the options in the files of `--config`, followed by those of the command line.
pub(super) async fn parse(call: &Call<'_>) -> Result<Options, CurlError> {
    let parse = |words: &[String]| {
        Options::parse("curl", OPTIONS, words).map_err(|error| match error {
            OptionError::Unknown(option) => CurlError(2, format!("option {option}: is unknown")),
            OptionError::ValueMissing(option) => CurlError(2, format!("option {option}: requires parameter")),
        })
    };
    let mut words = Vec::new();
    for name in Vec::from_iter(parse(call.arguments())?.values("K").map(str::to_owned)) {
        let text = read(call, &name).await;
        let text = text.ok_or_else(|| CurlError(26, format!("cannot read config from '{name}'")))?;
        words.extend(text.lines().flat_map(config_words));
    }
    words.extend_from_slice(call.arguments());
    let options = parse(&words)?;
    let is_invalid = |rule: &&str| rule.split(':').count() != 3;
    if let Some(rule) = options.values("resolve").find(is_invalid) {
        return Err(CurlError(49, format!("(49) Could not parse CURLOPT_RESOLVE entry '{rule}'")));
    }
    Ok(options)
}

/// Converts a line such as `cacert = ca.crt` or `-H "Accept: */*"` to arguments.
fn config_words(line: &str) -> Vec<String> {
    let line = line.trim();
    if line.is_empty() || line.starts_with('#') {
        return Vec::new();
    }
    let is_separator = |character: char| character.is_whitespace() || "=:".contains(character);
    let (name, value) = line.split_once(is_separator).unwrap_or((line, ""));
    let value = value.trim_start_matches(is_separator);
    let value = match value.strip_prefix('"').and_then(|value| value.strip_suffix('"')) {
        Some(quoted) => Some(quoted.replace("\\\"", "\"")),
        None => value.split_whitespace().next().map(str::to_owned),
    };
    let option = if name.starts_with('-') { name.to_owned() } else { format!("--{name}") };
    (option != "--url").then_some(option).into_iter().chain(value).collect()
}

/// Returns the body of the request. `-d @FILE` removes the line breaks of the file, and `--data-binary` keeps them.
pub(super) async fn body(call: &Call<'_>, options: &Options) -> Result<Option<Vec<u8>>, CurlError> {
    let mut parts = Vec::new();
    for option in ["d", "data-binary"] {
        for value in Vec::from_iter(options.values(option)) {
            let Some(name) = value.strip_prefix('@') else {
                parts.push(value.as_bytes().to_vec());
                continue;
            };
            let read = content(call, name).await;
            let mut bytes = read.map_err(|_| CurlError(26, format!("Failed to open {name}")))?;
            bytes.retain(|byte| option != "d" || !b"\r\n".contains(byte));
            parts.push(bytes);
        }
    }
    Ok((!parts.is_empty()).then(|| parts.join(&b'&')))
}

pub(super) async fn tls(call: &Call<'_>, options: &Options, url: &Url) -> Result<ClientTls, CurlError> {
    let mut tls = ClientTls { server_name: url.host.clone(), ..ClientTls::default() };
    if url.has_tls && !options.has("k") {
        let unknown = "SSL certificate problem: unable to get local issuer certificate";
        let name = options.value("cacert").ok_or_else(|| CurlError(60, unknown.to_owned()))?;
        let missing = || CurlError(77, format!("error setting certificate file: {name}"));
        tls.authorities = Some(read(call, name).await.ok_or_else(missing)?);
    }
    if let Some(name) = options.value("E").filter(|_| url.has_tls) {
        let missing = || CurlError(58, format!("could not load PEM client certificate from {name}"));
        let certificate = read(call, name).await.ok_or_else(missing)?;
        let name = options.value("key").unwrap_or(name);
        let key = read(call, name).await.filter(|key| key.contains("PRIVATE KEY-----"));
        let key =
            key.ok_or_else(|| CurlError(58, format!("unable to set private key file: '{name}' type PEM")))?;
        tls.identity = Some((certificate, key));
    }
    Ok(tls)
}

/// Returns the host and the port to connect to, after `--connect-to HOST:PORT:HOST:PORT`, whose parts may be empty, and
/// `--resolve HOST:PORT:ADDRESS`.
pub(super) fn destination(options: &Options, url: &Url) -> (String, u16) {
    let redirected = options.values("connect-to").find_map(|rule| {
        let [host, port, to_host, to_port] = rule.split(':').collect::<Vec<&str>>()[..] else { return None };
        let applies =
            (host.is_empty() || host == url.host) && (port.is_empty() || port.parse() == Ok(url.port));
        let to_host = if to_host.is_empty() { url.host.as_str() } else { to_host };
        applies.then(|| (to_host.to_owned(), to_port.parse().unwrap_or(url.port)))
    });
    let (host, port) = redirected.unwrap_or_else(|| (url.host.clone(), url.port));
    let resolved = options.values("resolve").find_map(|rule| rule.strip_prefix(&format!("{host}:{port}:")));
    (resolved.map_or(host, str::to_owned), port)
}

/// Returns the headers of `-u` and `-H`.
pub(super) fn headers(options: &Options) -> Vec<String> {
    let user =
        options.value("u").map(|user| format!("Authorization: Basic {}", BASE64_STANDARD.encode(user)));
    user.into_iter().chain(options.values("H").map(str::to_owned)).collect()
}

async fn read(call: &Call<'_>, name: &str) -> Option<String> {
    content(call, name).await.ok().map(|bytes| String::from_utf8_lossy(&bytes).into_owned())
}
