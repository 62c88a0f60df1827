//! `curl` with the options that read an HTTP service. Messages and exit codes are those of curl 8.

use std::time::Duration;

use bytes::Bytes;
use labkit_gaps::Gap;
use labkit_network::router::Handshake;
use tokio::time::Instant;

use super::curl_options::{self, CurlError};
use super::exchange::{HttpRequest, Url, UrlError, head};
use crate::call::{Call, CommandResult};
use crate::options::Options;
use crate::sockets::{ConnectError, HttpsError, Unreached};

/// The statuses that `--retry` takes for transient.
const TRANSIENT_STATUSES: [u16; 6] = [408, 429, 500, 502, 503, 504];

/// Without `--retry-delay`, the pause doubles from one second up to this.
const RETRY_PAUSE_MAX: Duration = Duration::from_secs(600);

pub(crate) async fn run(call: &Call<'_>) -> CommandResult {
    let options = match curl_options::parse(call).await {
        Ok(options) => options,
        Err(CurlError(code, why)) => {
            let help = "curl: try 'curl --help' for more information";
            return call.fail(code, format!("curl: {why}\n{help}\n")).await;
        }
    };
    if options.operands.is_empty() {
        let help = "curl: (2) no URL specified\ncurl: try 'curl --help' for more information\n";
        return call.fail(2, help).await;
    }
    let mut code = 0;
    for (index, target) in options.operands.iter().enumerate() {
        let remote_name =
            options.values("O").nth(index).and_then(|_| target.split('?').next()?.rsplit('/').next());
        let output = options.values("o").nth(index).or(remote_name);
        code = transfer(call, &options, target, output).await?;
    }
    Ok(code)
}

/// Requests one URL, and writes the response to a file or to stdout.
async fn transfer(call: &Call<'_>, options: &Options, target: &str, output: Option<&str>) -> CommandResult {
    let began = Instant::now();
    let response = match request_with_retries(call, options, target).await {
        Ok(response) => response,
        Err(CurlError(code, message)) => {
            if !options.has("s") || options.has("S") {
                call.io.stderr.write(format!("curl: ({code}) {message}\n")).await?;
            }
            write_out(call, options, None, began).await?;
            return Ok(code);
        }
    };
    let status = response.status();
    trace(call, options, head(&response).lines().map(|line| format!("< {line}\n")).collect()).await;
    if options.has("L") && status.is_redirection() {
        call.refuse(Gap::Difference(labkit_text::text!(
            "curl does not follow redirects; -i shows the new location"
        )))
        .await?;
    }
    if options.has("f") && (status.is_client_error() || status.is_server_error()) {
        if !options.has("s") || options.has("S") {
            let message = format!("curl: (22) The requested URL returned error: {}\n", status.as_u16());
            call.io.stderr.write(message).await?;
        }
        write_out(call, options, Some(&response), began).await?;
        return Ok(22);
    }
    let mut shown = Vec::new();
    if options.has("i") || options.has("I") {
        shown.extend_from_slice(head(&response).as_bytes());
    }
    if !options.has("I") {
        shown.extend_from_slice(response.body());
    }
    match output {
        None | Some("-") => call.print(shown).await?,
        Some("/dev/null") => {}
        Some(name) => {
            if let Err(error) = call.files().write(&call.path(name), &shown, false, call.now()) {
                let message = format!("curl: (23) Failed to open the file {name}: {error}\n");
                return call.fail(23, message).await;
            }
        }
    }
    write_out(call, options, Some(&response), began).await?;
    Ok(0)
}

async fn request_with_retries(
    call: &Call<'_>,
    options: &Options,
    target: &str,
) -> Result<http::Response<Bytes>, CurlError> {
    let delay = Duration::from_secs(whole_number(options, "retry-delay")?.into());
    let mut backoff = Duration::from_secs(1);
    for _ in 0..whole_number(options, "retry")? {
        let result = request(call, options, target).await;
        if !is_transient(&result, options) {
            return result;
        }
        tokio::time::sleep(if delay.is_zero() { backoff } else { delay }).await;
        backoff = RETRY_PAUSE_MAX.min(backoff * 2);
    }
    request(call, options, target).await
}

fn is_transient(result: &Result<http::Response<Bytes>, CurlError>, options: &Options) -> bool {
    let retries_all = options.has("retry-all-errors");
    match result {
        Ok(response) => {
            let status = response.status().as_u16();
            TRANSIENT_STATUSES.contains(&status) || (retries_all && options.has("f") && status >= 400)
        }
        Err(CurlError(6 | 28, _)) => true,
        Err(CurlError(7, _)) => retries_all || options.has("retry-connrefused"),
        Err(_) => retries_all,
    }
}

/// Returns 0 if the option is absent.
fn whole_number(options: &Options, name: &str) -> Result<u32, CurlError> {
    let invalid = |_| CurlError(2, format!("option --{name}: expected a proper numerical parameter"));
    options.value(name).map_or(Ok(0), |text| text.parse().map_err(invalid))
}

async fn request(
    call: &Call<'_>,
    options: &Options,
    target: &str,
) -> Result<http::Response<Bytes>, CurlError> {
    let url = Url::parse(target).map_err(|error| match error {
        UrlError::Scheme(scheme) => CurlError(1, format!("Protocol \"{scheme}\" not supported")),
        UrlError::Port(_) => {
            CurlError(3, "URL rejected: Port number was not a decimal number between 0 and 65535".to_owned())
        }
    })?;
    if url.host.is_empty() {
        return Err(CurlError(3, "URL rejected: No host part in the URL".to_owned()));
    }
    if let Some(response) = call.context.download(target) {
        return Ok(response);
    }
    let (context, (host, port)) = (call.context, curl_options::destination(options, &url));
    let (began, limit) = (Instant::now(), time_limit(options)?);
    let timed_out =
        |what: &str| CurlError(28, format!("{what} timed out after {} milliseconds", millis(began)));
    let resolved = tokio::time::timeout(limit, context.addresses_of(&host)).await;
    let resolved = resolved.map_err(|_| timed_out("Resolving"))?;
    let address = *resolved.first().ok_or_else(|| {
        CurlError(6, format!("Could not resolve host: {host}{}", context.note_on(Unreached::Name(&host))))
    })?;
    let prints_only_body = !["I", "O", "f", "i", "o"].iter().any(|option| options.has(option));
    let method = options.value("X").or(options.has("I").then_some("HEAD"));
    let request = HttpRequest {
        method: method.map(str::to_owned),
        user_agent: options.value("A").unwrap_or("curl/8.14.1").to_owned(),
        headers: curl_options::headers(options),
        body: curl_options::body(call, options).await?,
        tls: curl_options::tls(call, options, &url).await?,
        progress: prints_only_body.then(|| call.io.stdout.clone()),
    };
    trace(call, options, format!("*   Trying {address}:{port}...\n")).await;
    let exchanged = context.exchange((address, port), &url, &request);
    let exchanged = tokio::time::timeout(limit.saturating_sub(began.elapsed()), exchanged).await;
    if let (Ok(Ok(response)), Some(sent)) = (&exchanged, request.build(&url)) {
        let mut text = format!("* Connected to {host} ({address}) port {port}\n");
        if let Some(Handshake::Done(subject)) = response.extensions().get() {
            text.push_str(&format!("* Server certificate:\n*  subject: {subject}\n"));
        }
        text.push_str(&format!("> {} {} HTTP/1.1\n", sent.method(), url.path));
        let headers =
            sent.headers().iter().map(|(name, value)| (name, String::from_utf8_lossy(value.as_bytes())));
        text.extend(headers.map(|(name, value)| format!("> {name}: {value}\n")));
        trace(call, options, text + "> \n").await;
    }
    let note = || context.note_on(Unreached::Address(address, port));
    exchanged.map_err(|_| timed_out("Connection"))?.map_err(|error| match error {
        Some(HttpsError::Connect(ConnectError::Reset)) if url.has_tls => CurlError(
            35,
            "TLS connect error: error:0A0000C6:SSL routines::packet length too long".to_owned() + &note(),
        ),
        Some(HttpsError::Connect(ConnectError::Reset)) => {
            CurlError(56, "Recv failure: Connection reset by peer".to_owned())
        }
        Some(error @ (HttpsError::ServerCertificate(_) | HttpsError::Untrusted(_))) => {
            CurlError(60, error.to_string())
        }
        Some(error @ HttpsError::UnknownName) => CurlError(35, error.to_string()),
        Some(error @ HttpsError::ClientCertificate(_)) => CurlError(58, error.to_string()),
        Some(HttpsError::Connect(error)) => {
            let code = if error == ConnectError::TimedOut { 28 } else { 7 };
            let took = millis(began);
            let why = "Could not connect to server";
            CurlError(
                code,
                format!("Failed to connect to {host} port {port} after {took} ms: {why}{}", note()),
            )
        }
        None => CurlError(3, "URL rejected: Malformed input to a URL function".to_owned()),
    })
}

/// Prints the lines of `--verbose`.
async fn trace(call: &Call<'_>, options: &Options, text: String) {
    if options.has("v") {
        // A closed stderr does not end the transfer.
        let _ = call.io.stderr.write(text).await;
    }
}

/// Returns the shorter of `--max-time` and `--connect-timeout`. Both limit the same time here, because an open
/// connection transfers its data instantly.
fn time_limit(options: &Options) -> Result<Duration, CurlError> {
    let mut limit = Duration::MAX;
    for name in ["m", "connect-timeout"] {
        if let Some(text) = options.value(name) {
            let seconds =
                text.parse::<f64>().ok().and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
            let option = if name == "m" { "-m" } else { "--connect-timeout" };
            let invalid = || CurlError(2, format!("option {option}: expected a proper numerical parameter"));
            // Zero means no limit.
            let given = seconds.ok_or_else(invalid)?;
            limit = if given.is_zero() { limit } else { limit.min(given) };
        }
    }
    Ok(limit)
}

fn millis(began: Instant) -> u128 {
    began.elapsed().as_millis()
}

/// Prints the text of `--write-out`.
async fn write_out(
    call: &Call<'_>,
    options: &Options,
    response: Option<&http::Response<Bytes>>,
    began: Instant,
) -> Result<(), crate::streams::StreamError> {
    let Some(format) = options.value("w") else { return Ok(()) };
    let code = response.map_or(0, |response| response.status().as_u16());
    let size = response.map_or(0, |response| response.body().len());
    let text = format
        .replace("%{http_code}", &format!("{code:03}"))
        .replace("%{response_code}", &format!("{code:03}"))
        .replace("%{size_download}", &size.to_string())
        .replace("%{time_total}", &format!("{:.6}", began.elapsed().as_secs_f64()))
        .replace("\\n", "\n")
        .replace("\\t", "\t");
    if let Some((name, _)) = text.split_once("%{").and_then(|(_, rest)| rest.split_once('}')) {
        call.refuse(Gap::feature(format!("curl --write-out %{{{name}}}"))).await?;
    }
    call.print(text).await
}
