//! Converts a client's request from the trace to an etcdctl command line, so that a user can repeat it.

use bytes::Bytes;
use labkit_sim::Record;

use crate::admin::{AlarmRequest, AuthRequest, MemberChange};
use crate::api::{DeleteRangeRequest, PutRequest, Request};
use crate::payload::{Message, lease_id};

/// Returns the request in a record, if the trace kept its body (see [`labkit_sim::Trace::keep_bodies`]).
pub fn request_of(record: &Record) -> Option<&Request> {
    let Message::Request { body, .. } = record.payload_as()? else { return None };
    body.as_deref()
}

/// Whether the request changes the store or its cluster.
pub fn is_change(request: &Request) -> bool {
    match request {
        Request::Range(_)
        | Request::LeaseTimeToLive { .. }
        | Request::LeaseLeases
        | Request::Status
        | Request::MemberList { .. }
        | Request::HashKv { .. }
        | Request::Snapshot
        | Request::Alarm(AlarmRequest::List { .. }) => false,
        Request::Auth(request) => !matches!(
            request,
            AuthRequest::Status
                | AuthRequest::Authenticate { .. }
                | AuthRequest::UserGet { .. }
                | AuthRequest::UserList
                | AuthRequest::RoleGet { .. }
                | AuthRequest::RoleList
        ),
        _ => true,
    }
}

/// Returns the arguments of `etcdctl` for a request to a member, if the request is a common change.
pub fn etcdctl_args(request: &Request, member: &str) -> Option<Vec<String>> {
    let owned = |words: &[&str]| words.iter().map(|word| (*word).to_owned()).collect::<Vec<String>>();
    Some(match request {
        Request::Put(put) => put_words(put)?,
        Request::DeleteRange(delete) => delete_words(delete)?,
        Request::Compact { revision } => owned(&["compaction", &revision.to_string()]),
        // The response contains the id of the lease.
        Request::LeaseGrant { ttl, .. } => owned(&["lease", "grant", &ttl.to_string()]),
        Request::LeaseRevoke { id } => owned(&["lease", "revoke", &lease_id(*id)]),
        Request::LeaseKeepAlive { id } => owned(&["lease", "keep-alive", "--once", &lease_id(*id)]),
        Request::Member(MemberChange::Remove { id }) => owned(&["member", "remove", &format!("{id:x}")]),
        Request::Member(MemberChange::Promote { id }) => owned(&["member", "promote", &format!("{id:x}")]),
        Request::MoveLeader { target } => {
            owned(&["move-leader", &format!("{target:x}"), &format!("--endpoints={member}")])
        }
        Request::Defragment => owned(&["defrag", &format!("--endpoints={member}")]),
        Request::Alarm(AlarmRequest::Disarm { .. }) => owned(&["alarm", "disarm"]),
        _ => return None,
    })
}

fn put_words(put: &PutRequest) -> Option<Vec<String>> {
    let mut words = vec!["put".to_owned()];
    if put.lease != 0 {
        words.push(format!("--lease={}", lease_id(put.lease)));
    }
    words.extend(put.ignore_value.then(|| "--ignore-value".to_owned()));
    words.extend(put.ignore_lease.then(|| "--ignore-lease".to_owned()));
    words.extend(["--".to_owned(), text(&put.key)?]);
    if !put.ignore_value {
        words.push(text(&put.value)?);
    }
    Some(words)
}

fn delete_words(delete: &DeleteRangeRequest) -> Option<Vec<String>> {
    let mut words = vec!["del".to_owned()];
    // The range end `\0` cannot be an argument.
    if delete.range_end == "\0" {
        words.push("--from-key".to_owned());
        words.extend(["--".to_owned(), if delete.key == "\0" { String::new() } else { text(&delete.key)? }]);
        return Some(words);
    }
    words.extend(["--".to_owned(), text(&delete.key)?]);
    if !delete.range_end.is_empty() {
        words.push(text(&delete.range_end)?);
    }
    Some(words)
}

/// Returns the text of bytes that can be an argument.
fn text(bytes: &Bytes) -> Option<String> {
    std::str::from_utf8(bytes).ok().filter(|text| !text.contains('\0')).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(request: Request, expected: &str) {
        assert_eq!(etcdctl_args(&request, "etcd2").map(|words| words.join(" ")).as_deref(), Some(expected));
    }

    #[test]
    fn requests_are_converted_to_etcdctl_commands() {
        let put = PutRequest { lease: 0x1a, ..PutRequest::new("a", "b c") };
        check(Request::Put(put), "put --lease=000000000000001a -- a b c");
        check(Request::DeleteRange(DeleteRangeRequest::prefix("seq/")), "del -- seq/ seq0");
        check(Request::DeleteRange(DeleteRangeRequest::prefix("")), "del --from-key -- ");
        check(Request::Defragment, "defrag --endpoints=etcd2");
        let binary = Request::Put(PutRequest::new("a", vec![0xff]));
        assert_eq!(etcdctl_args(&binary, "etcd2"), None);
    }
}
