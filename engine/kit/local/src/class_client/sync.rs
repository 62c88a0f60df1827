//! Exchanges a member's work, and the record for reviews, with the class server. Prints nothing.

use labkit_screen::Failure;

use crate::class_client::membership::Membership;
use crate::class_client::server::{Pulse, RecordReply};
use crate::class_client::work::Standings;
use crate::class_client::{claims, memberships};
use crate::storage::record;

/// Sends all work that is waiting. Stops at the first error, so labs with work of a newer release come last.
pub fn send_all(membership: &Membership, pulse: &Pulse) -> Result<Standings, Failure> {
    let mut labs = claims::claim_all(membership)?;
    labs.sort_by_cached_key(|work| work.saved.read().is_err());
    let mut standings = Standings::new();
    for work in &labs {
        standings.insert(work.saved.name.clone(), work.send(pulse)?);
    }
    exchange_record_quietly(membership);
    Ok(standings)
}

/// Exchanges the record without a screen. The next command that exchanges the record reports a refusal.
pub fn exchange_record_quietly(membership: &Membership) {
    let _ = try_exchange_record(membership);
}

/// Sends the record and merges the reply. Callers ignore an error: no grade depends on the record, and the next exchange
/// sends all of it again.
pub(crate) fn try_exchange_record(membership: &Membership) -> Result<RecordReply, Failure> {
    record::claim(&membership.course, &membership.id)?;
    let updated = record::update(&membership.course, &membership.student())?;
    let reply = membership.server.exchange_record(updated.record.to_text())?;
    if let RecordReply::Lines(lines) = &reply {
        record::merge(&membership.course, lines)?;
        if membership.is_record_refused {
            memberships::set_record_refused(&membership.course, false);
        }
    }
    Ok(reply)
}
