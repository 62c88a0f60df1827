//! Decides whether a lab that starts continues its saved work, and explains the decision to the student.

use labkit_course::LabFolder;
use labkit_screen::Failure;
use labkit_text::{Text, text};

use crate::storage::real_time;
use crate::storage::saved::Loaded;
use crate::storage::saved::summary::Summary;
use crate::storage::unfinished::describe_end;

/// Which saved work a command continues.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Continues {
    Nothing,
    Unfinished,
    Any,
}

/// The state from which a lab starts.
#[derive(Debug, Clone)]
pub enum Origin {
    Beginning,
    /// Anything that `labkit restore` accepts.
    Snapshot(String),
    Attempt(Summary),
}

/// Continues an attempt. Also returns the message for the student.
pub fn resume(lab: &LabFolder, attempt: Summary) -> (Origin, Option<Text>) {
    let end = describe_end(lab.name(), &attempt);
    let message = text!("{end}. Resuming where you left off. To start over, run labkit reset.");
    (Origin::Attempt(attempt), Some(message))
}

/// Returns the latest attempt that fits the lab, whose files may have been changed, and changed back.
pub fn last_attempt(lab: &LabFolder, loaded: &Loaded) -> Result<Summary, Failure> {
    if let Some(attempt) = loaded.attempts().find(|attempt| loaded.fits(attempt, lab)) {
        return Ok(attempt);
    }
    let name = lab.name();
    let message = match loaded.attempts().next() {
        Some(attempt) => {
            text!("{end}, and its files have changed since then", end = describe_end(name, &attempt))
        }
        None => text!("there is no saved work to resume for {name}"),
    };
    Err(Failure::usage(message).next(format!("labkit start {name} --fresh")))
}

/// Continues an interrupted lab, unless its work does not fit its tasks any more. A prompt would block scripts, and the
/// student can still start over with `labkit reset`.
pub fn continue_unfinished(lab: &LabFolder, loaded: &Loaded) -> (Origin, Option<Text>) {
    let unfinished = loaded.latest().filter(Summary::is_unfinished);
    let Some(attempt) = unfinished.or_else(|| loaded.attempts().next()) else {
        return (Origin::Beginning, None);
    };
    let end = describe_end(lab.name(), &attempt);
    let message = if !loaded.has_progress(&attempt) {
        text!("{end}. There was no progress to save, so the lab starts from the beginning.")
    } else if !loaded.fits(&attempt, lab) {
        text!(
            "{end}. Tasks have been removed or reordered since then, so the lab starts from the beginning. Your earlier work stays in labkit history; to continue it, put the old files back."
        )
    } else if attempt.is_unfinished() || loaded.is_in_open_exam(&attempt, real_time::date()) {
        return resume(lab, attempt);
    } else {
        text!(
            "{end}. Starting from the beginning. To continue the earlier session, run labkit restore previous"
        )
    };
    (Origin::Beginning, Some(message))
}
