//! Converts requests to etcd to steps.

use labkit_cluster::etcd::{Change, Request, etcdctl_args, is_change, request_of};
use labkit_reports::report::StepOutcome;
use labkit_run::state::Run;
use labkit_sim::Record;
use labkit_steps::{EtcdRequest, Etcdctl, Step};
use serde_json::Value;

/// The fields of a response in the trace that a step depends on.
struct Response<'a> {
    error: Option<&'a str>,
    /// The seconds that a lease has left.
    ttl: Option<i64>,
    /// The id of a lease.
    id: Option<&'a str>,
    /// Whether the comparisons of a transaction held.
    succeeded: Option<bool>,
    /// The same for its nested transactions, such as `true,false`.
    nested: Option<&'a str>,
}

impl Response<'_> {
    /// Each kind of response has other fields, and some use the same name for another type.
    fn of(fields: &Value) -> Response<'_> {
        Response {
            error: fields["error"].as_str(),
            ttl: fields["ttl"].as_i64(),
            id: fields["id"].as_str(),
            succeeded: fields["succeeded"].as_bool(),
            nested: fields["nested"].as_str(),
        }
    }
}

/// Converts a request to a step if it may have changed something, or if it `is_needed` for a check. `response` has the
/// fields of the response.
pub(super) fn step_of(
    run: &Run,
    record: &Record,
    response: &Value,
    change: Change,
    is_needed: bool,
) -> Option<Step> {
    let member = &*record.to;
    let Some(request) = request_of(record) else {
        let watch = EtcdRequest::watch(&record.payload.fields(), member);
        return is_needed.then(|| Step { etcd_request: Some(watch), ..Step::default() });
    };
    let response = Response::of(response);
    let error = response.error;
    let has_expired = matches!(request, Request::LeaseKeepAlive { .. }) && response.ttl == Some(0);
    // A write that found nothing to change is still an entry of the Raft log.
    let is_accepted_write = is_change(request) && !has_expired && error.is_none();
    if change == Change::None && !is_accepted_write && !is_needed {
        return None;
    }
    let has_outcome = change != Change::Possible && !has_expired;
    let outcome = has_outcome.then(|| StepOutcome::of_success(error.is_none()));
    let is_for_member = matches!(request, Request::MoveLeader { .. } | Request::Defragment);
    let members = if is_for_member {
        Vec::new()
    } else if error.is_some() || change == Change::Possible || !is_change(request) {
        vec![member.to_owned()]
    } else {
        members_for_change(run, member, is_needed)
    };
    let Some(mut words) = etcdctl_args(request, member) else {
        let mut request = EtcdRequest::of(request, members, response.succeeded);
        if let Some(results) = response.nested {
            request.nested = results.split(',').map(|result| result == "true").collect();
        }
        return Some(Step { etcd_request: Some(request), outcome, ..Step::default() });
    };
    let end_of_flags = words.iter().position(|word| word == "--").unwrap_or(words.len());
    words.splice(end_of_flags..end_of_flags, replay_flags(request, &response, &members));
    let line = words.iter().map(|word| quoted(word)).collect::<Vec<_>>().join(" ");
    Some(Step { etcdctl: Some(Etcdctl(line)), outcome, ..Step::default() })
}

/// Returns the flags with which etcdctl reaches the same members in a replay, and gets the same lease.
fn replay_flags(request: &Request, response: &Response<'_>, members: &[String]) -> Vec<String> {
    let mut flags = Vec::new();
    if !members.is_empty() {
        flags.push(format!("--endpoints={}", members.join(",")));
    }
    if let (Request::LeaseGrant { .. }, Some(id)) = (request, response.id) {
        // Keep the lease id, because later commands refer to it.
        flags.push(format!("--id={id}"));
    }
    flags
}

/// Converts a change whose outcome is not known yet.
pub(super) fn step_without_response(run: &Run, record: &Record) -> Option<Step> {
    step_of(run, record, &Value::Null, Change::Possible, false)
}

/// Returns the members to try for a change that `member` accepted, beginning with that one. The list is empty if the
/// default order has the same effect.
fn members_for_change(run: &Run, member: &str, is_needed: bool) -> Vec<String> {
    let mut members: Vec<String> =
        run.simulation().etcd().members().into_iter().map(|member| member.name).collect();
    let member_matters = is_needed || run.holds_messages() || !run.fault_reports().is_empty();
    if !member_matters || members.first().is_some_and(|first| first == member) {
        return Vec::new();
    }
    members.sort_by_key(|name| name != member);
    members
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
            assert_eq!(
                labkit_notation::shell_words::split(&format!("put -- {}", quoted(word))).unwrap()[2],
                word
            );
        }
    }
}
