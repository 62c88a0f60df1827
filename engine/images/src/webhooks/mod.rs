//! The webhooks that the subcommands `webhook` and `crd-conversion-webhook` of agnhost serve. Pure. Counterparts:
//! `test/images/agnhost/{webhook,crd-conversion-webhook}`.

mod admission;
mod conversion;

use std::time::Duration;

use serde_json::{Value, json};

use crate::catalogue::OtherPaths;

/// How a webhook answers a review.
#[derive(Debug, Clone, PartialEq)]
pub enum Answer {
    After(Duration, Value),
    Never,
}

/// Answers a review that was sent to this path. Returns `None` for other paths and services.
pub fn answer(service: OtherPaths, path: &str, body: &[u8]) -> Option<Result<Answer, String>> {
    let review = match service {
        OtherPaths::AdmissionWebhooks => admission::webhook_at(path)?,
        OtherPaths::ConversionWebhook if path == "/crdconvert" => conversion::review,
        _ => return None,
    };
    let asked: Value = match serde_json::from_slice(body) {
        Ok(asked) => asked,
        Err(error) => return Some(Err(format!("Request could not be decoded: {error}\n"))),
    };
    let (request, uid) = (&asked["request"], &asked["request"]["uid"]);
    Some(Ok(match review(request) {
        Answer::After(delay, mut response) => {
            response["uid"] = uid.clone();
            let (kind, version) = (&asked["kind"], &asked["apiVersion"]);
            Answer::After(delay, json!({"kind": kind, "apiVersion": version, "response": response}))
        }
        Answer::Never => Answer::Never,
    }))
}
