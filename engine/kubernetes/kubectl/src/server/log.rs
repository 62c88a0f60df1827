//! The lines that `-v` prints for requests. Counterpart: `transport/round_trippers.go` in client-go.
//!
//! Level 6 shows URLs, 7 the headers of requests, 8 the headers of responses and the start of bodies, and 9 curl commands.

use http::{HeaderMap, Method, StatusCode};
use jiff::Timestamp;
use labkit_client::Request;

use crate::context::Kubectl;

const FILE: &str = "round_trippers.go";

pub(super) async fn request(kubectl: &Kubectl, request: &Request, url: &str) {
    body(kubectl, "Request Body", request.body()).await;
    let method = request.method();
    let text = match kubectl.flags.int("v") {
        ..7 => return,
        7 | 8 => format!("verb=\"{method}\" url={url:?} headers={}", value(&header_lines(request.headers()))),
        9.. => {
            let headers = header_lines(request.headers());
            let headers: String = headers.lines().map(|line| format!(" -H {line:?}")).collect();
            format!("curlCommand={}", value(&format!("curl -v -X{method} {headers} '{url}'\n")))
        }
    };
    kubectl.log('I', FILE, format!("\"Request\" {text}")).await;
}

/// `head` is `None` if there was no response.
pub(super) async fn response(
    kubectl: &Kubectl,
    method: &Method,
    url: &str,
    head: Option<(StatusCode, HeaderMap)>,
    started: Timestamp,
) {
    let level = kubectl.flags.int("v");
    if level < 6 {
        return;
    }
    let (status, headers) = head.map(|(status, headers)| (status.to_string(), headers)).unwrap_or_default();
    let target =
        if matches!(level, 7 | 8) { String::new() } else { format!(" verb=\"{method}\" url={url:?}") };
    let headers =
        if level < 8 { String::new() } else { format!(" headers={}", value(&header_lines(&headers))) };
    let milliseconds = kubectl.host.now().duration_since(started).as_millis();
    let text = format!("\"Response\"{target} status={status:?}{headers} milliseconds={milliseconds}");
    kubectl.log('I', FILE, text).await;
}

pub(super) async fn body(kubectl: &Kubectl, title: &str, body: &[u8]) {
    let length_max = match kubectl.flags.int("v") {
        ..8 => return,
        8 => 1024,
        9 => 10240,
        10.. => usize::MAX,
    };
    let (shown, rest) = body.split_at(body.len().min(length_max));
    let note = if rest.is_empty() { String::new() } else { format!(" [truncated {} chars]", rest.len()) };
    let text = format!("{}{note}", String::from_utf8_lossy(shown));
    kubectl.log('I', "helper.go", format!("{title:?} body={}", value(&text))).await;
}

/// Formats a value as klog does: in quotes, or on indented lines between `<` and `>`.
fn value(text: &str) -> String {
    if !text.contains('\n') {
        return format!("{text:?}");
    }
    format!("<\n{} >", text.lines().map(|line| format!("\t{line}\n")).collect::<String>())
}

fn header_lines(headers: &HeaderMap) -> String {
    let capitalize =
        |part: &str| part.get(..1).unwrap_or_default().to_uppercase() + part.get(1..).unwrap_or_default();
    let lines = headers.iter().map(|(name, value)| {
        let value = if name == "authorization" {
            "Bearer <masked>".into()
        } else {
            String::from_utf8_lossy(value.as_bytes())
        };
        format!("{}: {value}\n", name.as_str().split_inclusive('-').map(capitalize).collect::<String>())
    });
    let mut lines: Vec<String> = lines.collect();
    lines.sort();
    lines.concat()
}
