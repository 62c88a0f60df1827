//! Tells from the answer to a request whether the request has changed the store or its cluster.

use std::sync::Arc;

use labkit_sim::{Effects, Record};

use crate::api::{Answer, Response, ResponseOp, TxnResponse};
use crate::error::EtcdError;
use crate::payload::Message;

/// What a request has done.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Change {
    /// It was a read, was refused, or found nothing to change.
    None,
    /// It is a write without a result, which can still be committed when the cluster has a quorum again.
    Possible,
    Made,
}

impl Change {
    /// Returns what the response in a record says of its request.
    pub fn of_response(record: &Record) -> Change {
        match record.payload_as() {
            Some(Message::Response { change, .. }) => *change,
            _ => Change::None,
        }
    }

    pub(crate) fn of_write(answer: &Answer) -> Change {
        let is_made = match answer {
            Err(
                EtcdError::TimedOut
                | EtcdError::TimedOutDueToLeaderFailure
                | EtcdError::ConnectionLost
                | EtcdError::DeadlineExceeded,
            ) => return Change::Possible,
            Err(_) => false,
            Ok(Response::DeleteRange(response)) => response.deleted > 0,
            Ok(Response::Txn(response)) => has_written(response),
            Ok(Response::LeaseKeepAlive(response)) => response.ttl != 0,
            Ok(Response::Alarm(response)) => !response.alarms.is_empty(),
            Ok(_) => true,
        };
        if is_made { Change::Made } else { Change::None }
    }
}

fn has_written(txn: &TxnResponse) -> bool {
    txn.responses.iter().any(|operation| match operation {
        ResponseOp::Range(_) => false,
        ResponseOp::Put(_) => true,
        ResponseOp::DeleteRange(response) => response.deleted > 0,
        ResponseOp::Txn(nested) => has_written(nested),
    })
}

/// A write that has been sent. It counts as an effect of the current command unless its answer says otherwise,
/// so also if the client stops waiting.
pub(crate) struct PendingWrite(Option<Arc<Effects>>);

impl PendingWrite {
    pub fn begin() -> PendingWrite {
        PendingWrite(Effects::current())
    }

    pub fn finish(mut self, answer: &Answer) {
        if Change::of_write(answer) == Change::None {
            self.0 = None;
        }
    }
}

impl Drop for PendingWrite {
    fn drop(&mut self) {
        if let Some(effects) = &self.0 {
            effects.note_change();
        }
    }
}
