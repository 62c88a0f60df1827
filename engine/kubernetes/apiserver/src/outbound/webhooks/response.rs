//! Reads the response of a webhook. Errors have the text of client-go's REST client (`NewGenericServerResponse`).

use serde_json::Value;

use super::WebhookResponse;
use crate::codec::strict_json;

/// Returns the JSON of a successful response.
pub(super) fn parse(response: &WebhookResponse) -> Result<Value, String> {
    let WebhookResponse { code, body } = response;
    if !(200..=206).contains(code) {
        return Err(error(*code, String::from_utf8_lossy(body).trim()));
    }
    let failed = |error: String| format!("couldn't get version/kind; json parse error: {error}");
    let (value, _) = strict_json::from_json(body).map_err(failed)?;
    let text = |name: &str| value.get(name).and_then(Value::as_str).unwrap_or_default();
    match (text("kind"), text("apiVersion")) {
        ("", _) => Err(format!("Object 'Kind' is missing in '{}'", String::from_utf8_lossy(body))),
        (_, "") => Err(format!("Object 'apiVersion' is missing in '{}'", String::from_utf8_lossy(body))),
        // The server answers with a Status if it is an API server.
        ("Status", "v1") if text("status") == "Failure" => Err(text("message").to_owned()),
        _ => Ok(value),
    }
}

/// Describes an HTTP error. Only messages of unexpected server errors contain the body.
fn error(code: u16, body: &str) -> String {
    let message = match code {
        400 => "the server rejected our request for an unknown reason",
        401 => "the server has asked for the client to provide credentials",
        403 => "unknown",
        404 => "the server could not find the requested resource",
        405 => "the server does not allow this method on the requested resource",
        409 => "the server reported a conflict",
        413 => "Request entity too large: limit is unknown",
        415 => "the body of the request was in an unknown format",
        429 => "the server has received too many requests and has asked us to try again later",
        503 => "the server is currently unable to handle the request",
        504 => {
            "the server was unable to return a response in the time allotted, but may still be processing the request"
        }
        500.. => {
            let shown = if body.is_empty() { "unknown" } else { body };
            return format!("an error on the server ({shown:?}) has prevented the request from succeeding");
        }
        _ => {
            return format!(
                "the server responded with the status code {code} but did not return more information"
            );
        }
    };
    message.to_owned()
}
