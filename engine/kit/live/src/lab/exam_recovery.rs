//! Finds the attempt at an exam when a host's record of it is missing or damaged.
//!
//! Invariant: damage never begins an attempt. One whose start is unknown has ended.

use jiff::{SignedDuration, Timestamp};
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_text::{Text, text};
use labkit_work::{EntryId, Work};

use super::LiveOptions;
use crate::session::Session;
use crate::session::snapshot::Snapshot;

impl LiveOptions {
    /// Returns the latest attempt that the work has recorded, in any version of the exam.
    pub fn recorded_attempt(&self) -> Option<ExamAttempt> {
        self.with_work(|work| latest_attempt(work, |_| true))
    }

    /// Like [`LiveOptions::recorded_attempt`], for this version only. Another handout of the same name can be a make-up.
    pub fn recorded_attempt_at_this_version(&self) -> Option<ExamAttempt> {
        let digest = self.lab.digest();
        self.with_work(|work| {
            let digests = work.field::<u64>("digest").ok()?;
            latest_attempt(work, |entry| digests.at(entry) == Some(&digest))
        })
    }

    /// Like [`LiveOptions::limit_time`], for an exam that has begun, and whose work or attempt was found damaged. `known` is
    /// the latest attempt that could be read. It continues even if its time is up. Also returns advice for the student if
    /// there is none.
    pub fn limit_time_after_damage(
        &self,
        session: &Session,
        restored: Option<&Snapshot>,
        known: Option<ExamAttempt>,
        calendar: fn() -> Timestamp,
    ) -> (Option<ExamAttempt>, Option<Text>) {
        // A class server, a practice exam and restored work each have their own record of the time.
        let has_other_record = self.is_in_class
            || session.lab().practice_attempt().is_some()
            || restored.is_some_and(|snapshot| snapshot.exam.is_some());
        if has_other_record || !session.mode().has_time_limit() {
            return (LiveOptions::limit_time(session, restored, known, calendar), None);
        }
        let advice = known.is_none().then(|| {
            text!(
                "the saved start of this exam is damaged, so its time counts as up. Run labkit submit to submit the work that can be read, and tell your instructor. If you are allowed a second attempt, run labkit reset"
            )
        });
        let attempt = known.unwrap_or_else(|| ended_attempt(session.lab().minutes, calendar()));
        session.limit_time(attempt, calendar);
        (Some(attempt), advice)
    }
}

/// Returns the attempt with the highest number among the entries that count, as its last entry has it.
fn latest_attempt(work: &Work, counts: impl Fn(EntryId) -> bool) -> Option<ExamAttempt> {
    let attempts = work.field::<Option<ExamAttempt>>("exam").ok()?;
    let entries = work.entries().filter(|(id, _)| counts(*id));
    let dated = entries.filter_map(|(id, entry)| Some(((*attempts.at(id)?)?, entry.moment.date)));
    let (latest, _) = dated.max_by_key(|(attempt, date)| (attempt.attempt, *date))?;
    Some(latest)
}

/// Returns a first attempt whose time has just run out.
fn ended_attempt(minutes: u32, now: Timestamp) -> ExamAttempt {
    let started = now.checked_sub(SignedDuration::from_mins(minutes.into())).unwrap_or(Timestamp::UNIX_EPOCH);
    ExamAttempt::current(None, minutes, started)
}
