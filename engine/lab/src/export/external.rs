//! Finds requests of external clients in the trace, to the API server and to etcd, and converts them to steps that
//! repeat them. A request is exported once it has been answered. The trace keeps the whole body of such requests.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use labkit_cluster::client::{HttpRequest, HttpResponse};
use labkit_cluster::etcd;
use labkit_sim::{Record, RecordId};
use serde_json::Value;

use super::Recorder;
use super::requests::{self, ApiRequest};
use crate::checks::RequestsCheck;
use crate::clients::ETCDCTL;
use crate::run::Run;
use crate::steps::{Etcdctl, Step};

/// How long to wait for a response. A write without a response was not acknowledged, so it is not exported. etcd
/// members answer even if the client has disconnected.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(60);

/// A request that is waiting for its response.
struct Pending {
    at: Duration,
    sent: ExternalRequest,
}

enum ExternalRequest {
    Api(ApiRequest),
    /// Arguments for `etcdctl`. `None` if no command line has the same effect.
    Etcd {
        kind: String,
        words: Option<Vec<String>>,
    },
}

/// Records the requests of external clients after the trace record `seen`, until the lab ends. `checks` are the checks
/// of the lab that count requests.
pub(super) async fn follow(
    run: Arc<Run>,
    checks: Vec<RequestsCheck>,
    recorder: Recorder,
    mut seen: RecordId,
) {
    let trace = run.cluster.world().trace().clone();
    let mut pending: BTreeMap<RecordId, Pending> = BTreeMap::new();
    loop {
        trace.after(seen).await;
        for record in trace.since(seen) {
            seen = record.id;
            if let Some(sent) = external_request(&checks, &record) {
                match sent {
                    ExternalRequest::Api(sent) if sent.is_read() && sent.counts(&checks, 200) => {
                        record_request(
                            &checks,
                            &recorder,
                            record.at,
                            record.id,
                            ExternalRequest::Api(sent),
                            &Outcome::Http { code: 200 },
                        );
                    }
                    sent => drop(pending.insert(record.id, Pending { at: record.at, sent })),
                }
                continue;
            }
            let Some(cause) = record.cause.filter(|cause| pending.contains_key(cause)) else { continue };
            let Some(outcome) = outcome(&record) else { continue };
            let Some(Pending { at, sent }) = pending.remove(&cause) else { continue };
            record_request(&checks, &recorder, at, cause, sent, &outcome);
        }
        let now = run.now();
        pending.retain(|_, request| now.saturating_sub(request.at) < RESPONSE_TIMEOUT);
    }
}

fn record_request(
    checks: &[RequestsCheck],
    recorder: &Recorder,
    at: Duration,
    id: RecordId,
    sent: ExternalRequest,
    outcome: &Outcome,
) {
    match step_of(checks, sent, outcome) {
        // The request directly follows this record in the trace.
        Ok(Some(step)) => recorder.record_step(at, id - 1, step),
        Ok(None) => {}
        Err(what) => recorder.record_unsupported(what),
    }
}

/// Returns a request from an external client if it may be relevant. The trace keeps whole requests only for external
/// clients.
fn external_request(checks: &[RequestsCheck], record: &Record) -> Option<ExternalRequest> {
    if let Some(request) = record.payload_as::<HttpRequest>() {
        return ApiRequest::of(checks, request).map(ExternalRequest::Api);
    }
    etcd::is_change(record).then(|| ExternalRequest::Etcd {
        kind: record.payload.kind().to_owned(),
        words: etcd::etcdctl_args(record),
    })
}

/// The response to a request.
enum Outcome {
    Http { code: u16 },
    Etcd { fields: Value },
}

fn outcome(record: &Record) -> Option<Outcome> {
    if let Some(response) = record.payload_as::<HttpResponse>() {
        return Some(Outcome::Http { code: response.code });
    }
    let is_answer = record.payload.kind().ends_with("Response") && &*record.to == ETCDCTL;
    is_answer.then(|| Outcome::Etcd { fields: record.payload.fields() })
}

/// Converts a request to a step. `Err` describes an action that cannot be expressed as a step.
fn step_of(
    checks: &[RequestsCheck],
    sent: ExternalRequest,
    outcome: &Outcome,
) -> Result<Option<Step>, String> {
    match (sent, outcome) {
        (ExternalRequest::Api(sent), Outcome::Http { code }) => requests::step_of(checks, sent, *code),
        (ExternalRequest::Etcd { kind, words }, Outcome::Etcd { fields }) => {
            if fields.get("error").is_some() {
                return Ok(None);
            }
            let mut words = words.ok_or_else(|| format!("etcdctl {}", command_name(&kind)))?;
            if kind == "LeaseGrant" {
                // Keep the lease id, because later commands refer to it.
                words.extend(fields["id"].as_str().map(|id| format!("--id={id}")));
            }
            let line = words.iter().map(|word| quoted(word)).collect::<Vec<_>>().join(" ");
            Ok(Some(Step { etcdctl: Some(Etcdctl(line)), ..Step::default() }))
        }
        _ => Ok(None),
    }
}

/// Converts `UserAdd` to `user add`.
fn command_name(kind: &str) -> String {
    let mut words = String::new();
    for letter in kind.chars() {
        if letter.is_uppercase() && !words.is_empty() {
            words.push(' ');
        }
        words.extend(letter.to_lowercase());
    }
    words
}

/// Quotes a word for `shell_words::split`.
fn quoted(word: &str) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || "/_.:=,+@%-".contains(c);
    if !word.is_empty() && word.chars().all(plain) {
        word.to_owned()
    } else {
        format!("\"{}\"", word.replace('\\', "\\\\").replace('"', "\\\""))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quoting_and_splitting_words_round_trips() {
        for word in ["a", "", "a b", r#"say "hi" \n"#, "리더", "${n}"] {
            assert_eq!(crate::shell_words::split(&format!("put -- {}", quoted(word))).unwrap()[2], word);
        }
    }

    #[test]
    fn request_kinds_are_converted_to_etcdctl_commands() {
        assert_eq!([command_name("UserAdd"), command_name("Txn")], ["user add", "txn"]);
    }
}
