//! The exchanges that commands make on the side. A failure is a warning, because the work is safe on this computer.

use labkit_course::Mode;
use labkit_screen::{Failure, Screen};
use labkit_text::text;

use crate::class_client::membership::Membership;
use crate::class_client::server::RecordReply;
use crate::class_client::standing::Standing;
use crate::class_client::sync::{send_all, try_exchange_record};
use crate::class_client::work::{LabWork, Standings};
use crate::class_client::{claims, memberships};
use crate::storage::{CourseKey, SavedWork};

/// Merges this computer's record of misses and reviews with the server's. Warns once if the server refuses it.
pub fn exchange_record(screen: &Screen, membership: &Membership) {
    let Ok(RecordReply::Refused { reason }) = try_exchange_record(membership) else { return };
    let was_warned = memberships::set_record_refused(&membership.course, true);
    if !was_warned {
        screen.warn(text!(
            "the class server has refused your record for reviews, so it stays on this computer. Your work and your points are not affected. The reason: {reason}"
        ));
    }
}

/// Before a lab starts: merges the server's work in this lab, and sends the work that is left in any. Without the server,
/// the lab starts with the work on this computer.
pub fn catch_up(screen: &Screen, membership: &Membership, mode: Mode, saved: &SavedWork) {
    let work = LabWork { membership, is_exam: mode == Mode::Exam, saved: saved.clone() };
    if let Err(Failure { message, .. }) = exchange_before_start(screen, &work) {
        screen.warn(text!("starting with the work on this computer: {message}"));
    }
}

fn exchange_before_start(screen: &Screen, work: &LabWork<'_>) -> Result<(), Failure> {
    let lab = &work.saved.lab;
    let pulse = work.membership.server.pulse(None, None)?;
    if pulse.records.contains_key(lab) && work.belongs(&pulse) {
        let has_moved = work.merge_fetched(&work.fetch()?)?;
        if has_moved {
            // This goes to stderr, because stdout may be JSON.
            screen.print_error(text!("Fetched your work from the class server."));
        }
    }
    if let Some(warning) = work.send(&pulse)?.warning(lab) {
        screen.warn(warning);
    }
    send_all(work.membership, &pulse)?;
    Ok(())
}

/// Sends what is left in a course, and warns if that fails. Returns `None` if the course has no class, or if the
/// membership or the work cannot be read.
pub fn send_rest(screen: &Screen, course: &CourseKey) -> Option<Standings> {
    let warn = |failure: &Failure| warn_of_unsent_work(screen, failure);
    let Ok(Some(membership)) = memberships::find(course).inspect_err(warn) else { return None };
    let labs = claims::claim_all(&membership).inspect_err(warn).ok()?;
    let standings = LabWork::standings(&labs);
    if standings.values().all(|standing| *standing != Standing::Waiting) {
        exchange_record(screen, &membership);
        return Some(standings);
    }
    let sent = membership.server.pulse(None, None).and_then(|pulse| send_all(&membership, &pulse));
    Some(sent.unwrap_or_else(|failure| {
        warn(&failure);
        LabWork::standings(&labs)
    }))
}

fn warn_of_unsent_work(screen: &Screen, failure: &Failure) {
    let message = failure.message.clone();
    screen.warn(text!(
        "some work has not reached the class server; to send it later, run labkit join: {message}"
    ));
}
