//! Tests that the messages of a released version are understood, and are still written byte for byte as it wrote them.

use labkit_live::protocol::{Reply, Request, TypedRequest, parse_result};

/// Requests to a lab of the commit 2718534, each followed by its last reply. Never regenerate this file.
const RELEASED: &str = include_str!("../../testdata/protocol-0.1.0-2718534.jsonl");

/// Parses a result as the request's type of reply, and encodes it again.
macro_rules! through_its_type {
    ($request:expr, $result:expr, $($name:ident)*) => {
        match $request {
            $(Request::$name(it) => it.reply(parse_result($result).unwrap()),)*
            // Only the page reads frames.
            Request::Frames(_) => $result,
            other => panic!("{other:?} is not listed"),
        }
    };
}

#[test]
fn released_requests_and_replies_keep_their_bytes() {
    for pair in RELEASED.lines().collect::<Vec<_>>().chunks(2) {
        let request: Request = serde_json::from_str(pair[0]).unwrap();
        assert_eq!(serde_json::to_string(&request).unwrap(), pair[0]);
        let reply = match serde_json::from_str(pair[1]).unwrap() {
            Reply::Done(result) => Reply::Done(through_its_type!(request, result,
                Status Check CheckOnChange Task Hint Next Answer Submit Fault Faults Heal StopComponent StartComponent
                Clock Pause Resume Step Raft ExplainSchedule ExplainPacket ExplainApiCall RecordedRequests
                ControlPlaneNodes Timeline Past Objects ListFiles ReadFile WriteFile Snapshot Export Restore Import
                Reset ResetTask Stop
            )),
            failed => failed,
        };
        assert_eq!(serde_json::to_string(&reply).unwrap(), pair[1], "{}", pair[0]);
    }
}

#[test]
fn released_requests_for_streams_keep_their_bytes() {
    for line in [
        r#"{"verb":"node","node":"master","command":["ps"],"tty":false}"#,
        r#"{"verb":"page","language":"ko","notes":[{"en":"yes","ko":"예"}]}"#,
    ] {
        assert_eq!(serde_json::to_string(&serde_json::from_str::<Request>(line).unwrap()).unwrap(), line);
    }
}

#[test]
fn an_unknown_verb_or_field_is_rejected() {
    for line in [r#"{"verb":"explode"}"#, r#"{"verb":"check","twice":true}"#] {
        assert!(serde_json::from_str::<Request>(line).is_err(), "{line}");
    }
}
