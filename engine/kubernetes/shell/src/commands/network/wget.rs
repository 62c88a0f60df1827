//! `wget` with busybox's options and messages.

use std::time::Duration;

use bytes::Bytes;

use super::exchange::{HttpRequest, Url, UrlError, head, status_line};
use crate::call::{Call, CommandResult};
use crate::options::{OptionSpec, Options};
use crate::sockets::{ClientTls, Unreached};

const OPTIONS: &[OptionSpec] = &[
    ("O", "output-document", true),
    ("P", "directory-prefix", true),
    ("S", "server-response", false),
    ("T", "timeout", true),
    ("U", "user-agent", true),
    ("q", "quiet", false),
    ("", "header", true),
    ("", "no-check-certificate", false),
    ("", "post-data", true),
    ("", "spider", false),
];
/// Timeout of a connection in seconds.
const TIMEOUT: u64 = 900;

pub(crate) async fn run(call: &Call<'_>) -> CommandResult {
    let options = match Options::parse("wget", OPTIONS, call.arguments()) {
        Ok(options) => options,
        Err(error) => return call.print_error(super::busybox_message(&error)).await,
    };
    if options.operands.is_empty() {
        return call.fail(1, "Usage: wget [-qS] [-O FILE] [-P DIR] [-T SEC] [-U AGENT] URL...\n").await;
    }
    for text in &options.operands {
        let code = fetch(call, &options, text).await?;
        if code != 0 {
            return Ok(code);
        }
    }
    Ok(0)
}

async fn fetch(call: &Call<'_>, options: &Options, text: &str) -> CommandResult {
    let url = match Url::parse(text) {
        Ok(url) => url,
        Err(UrlError::Scheme(_)) => return call.print_error(format!("not an http or ftp url: {text}")).await,
        Err(UrlError::Port(port)) => return call.print_error(format!("bad port spec '{port}'")).await,
    };
    let context = call.context;
    if let Some(response) = context.download(text) {
        return receive(call, options, &url, response).await;
    }
    let Some(address) = context.addresses_of(&url.host).await.first().copied() else {
        return call
            .print_error(format!("bad address '{}'{}", url.host, context.note_on(Unreached::Name(&url.host))))
            .await;
    };
    if !options.has("q") {
        let line = format!("Connecting to {} ({address}:{})\n", url.host, url.port);
        call.io.stderr.write(line).await?;
    }
    let request = HttpRequest {
        user_agent: options.value("U").unwrap_or("Wget").to_owned(),
        headers: options.values("header").map(str::to_owned).collect(),
        body: options.value("post-data").map(Vec::from),
        tls: ClientTls { server_name: url.host.clone(), ..ClientTls::default() },
        ..HttpRequest::default()
    };
    let seconds = options.value("T").map_or(Ok(TIMEOUT), str::parse);
    let Ok(seconds) = seconds else {
        return call
            .print_error(format!("invalid number '{}'", options.value("T").unwrap_or_default()))
            .await;
    };
    let exchanged = context.exchange((address, url.port), &url, &request);
    let response = match tokio::time::timeout(Duration::from_secs(seconds), exchanged).await {
        Ok(Ok(response)) => response,
        Ok(Err(Some(error))) => {
            let note = context.note_on(Unreached::Address(address, url.port));
            return call
                .print_error(format!("can't connect to remote host ({address}): {error}{note}"))
                .await;
        }
        Ok(Err(None)) => return call.print_error("bad header line").await,
        Err(_) => return call.print_error("download timed out").await,
    };
    receive(call, options, &url, response).await
}

async fn receive(
    call: &Call<'_>,
    options: &Options,
    url: &Url,
    response: http::Response<Bytes>,
) -> CommandResult {
    if options.has("S") {
        let head = head(&response);
        let lines = head.lines().filter(|line| !line.is_empty());
        let shown: String = lines.map(|line| format!("  {line}\n")).collect();
        call.io.stderr.write(shown).await?;
    }
    if !response.status().is_success() {
        return call.print_error(format!("server returned error: {}", status_line(&response))).await;
    }
    if options.has("spider") {
        if !options.has("q") {
            call.io.stderr.write("remote file exists\n").await?;
        }
        return Ok(0);
    }
    save(call, options, url, response.into_body()).await
}

/// Writes the body to its file, or to stdout for `-O -`.
async fn save(call: &Call<'_>, options: &Options, url: &Url, body: Bytes) -> CommandResult {
    let is_quiet = options.has("q");
    let of_path = url.path.split('?').next().and_then(|path| path.rsplit('/').next()).unwrap_or_default();
    let of_path = if of_path.is_empty() { "index.html" } else { of_path };
    let given = options.value("O");
    let name = match (given, options.value("P")) {
        (Some(name), _) => name.to_owned(),
        (None, Some(directory)) => format!("{}/{of_path}", directory.trim_end_matches('/')),
        (None, None) => of_path.to_owned(),
    };
    let (begin, end) = match name.as_str() {
        "-" => ("writing to stdout".to_owned(), "written to stdout".to_owned()),
        name => (format!("saving to '{name}'"), format!("'{name}' saved")),
    };
    if name == "-" {
        if !is_quiet {
            call.io.stderr.write(format!("{begin}\n")).await?;
        }
        call.print(&body).await?;
    } else {
        let path = call.path(&name);
        if given.is_none() && call.files().node(&path).is_some() {
            return call.print_error(format!("can't open '{name}': File exists")).await;
        }
        if let Err(error) = call.files().write(&path, &body, false, call.now()) {
            return call.print_error(format!("can't open '{name}': {error}")).await;
        }
        if !is_quiet {
            call.io.stderr.write(format!("{begin}\n")).await?;
        }
    }
    if !is_quiet {
        let bar = "*".repeat(31);
        let progress = format!("{name:<20.20}  100% |{bar}| {:>5}  0:00:00 ETA\n", body.len());
        call.io.stderr.write(format!("{progress}{end}\n")).await?;
    }
    Ok(0)
}
