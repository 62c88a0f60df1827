//! Everything besides the work that decides which version counts. A report stores its terms, so that other terms lead to a
//! new choice.

use jiff::Timestamp;
use labkit_course::policy::LatePenalty;
use labkit_gradebook::penalty::{days_late, deadline, penalty_percent};
use labkit_work::{Candidate, EntryId, Receipt};
use serde::{Deserialize, Serialize};

/// Late work keeps at most this share, so that equal work that was on time is preferred even if there is no penalty.
const LATE_SHARE_MAX: f64 = 1.0 - 1e-9;

/// The terms of one student in one lab. The times are set only for the work in the folder of a class: all versions in an
/// uploaded file have the same time.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Terms {
    /// The lab's deadline in the policy.
    pub due: Option<Timestamp>,
    /// The `due` of an override.
    pub extension: Option<Timestamp>,
    /// The `submitted` of an override. It replaces each time of receipt, unless it is the time of a separate file.
    pub submitted: Option<Timestamp>,
    pub late: LatePenalty,
    /// The end of an exam, including the extra time that the student has now.
    pub exam_end: Option<Timestamp>,
    /// The beginning and the end of each of the student's sittings. Empty in reports of 0.3.0 and earlier.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub sittings: Vec<(Timestamp, Timestamp)>,
    pub accepted: Option<EntryId>,
    /// The id of the question about submissions of unknown order.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rivals: Option<String>,
    /// The index of the submission that counts, if the upload has several.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub alternative: Option<usize>,
    /// The digest of a separately submitted file, which competes with the work.
    pub upload_digest: Option<String>,
}

impl Terms {
    /// Whether work gets the result that it has got under `earlier` terms. `last_arrival` is the time of its last version.
    /// Another deadline or penalty changes nothing for work that is on time under both.
    pub(crate) fn give_same_result(&self, earlier: &Terms, last_arrival: Option<Timestamp>) -> bool {
        let is_on_time = |terms: &Terms| last_arrival.is_some_and(|time| terms.days_late_at(time) == 0);
        let Terms { due, extension, late, .. } = *earlier;
        self == earlier
            || (is_on_time(self)
                && is_on_time(earlier)
                && Terms { due, extension, late, ..self.clone() } == *earlier)
    }

    /// The time of the last version. An exam has none, and neither has work that competes with a separate file, because
    /// other times matter there.
    pub(crate) fn last_arrival(&self, candidates: &[Candidate]) -> Option<Timestamp> {
        if self.is_exam(candidates) || self.upload_digest.is_some() {
            return None;
        }
        candidates.iter().filter_map(|candidate| self.time(candidate)).max()
    }

    /// Whether the work is graded as an exam. The deadlines on the class server's receipts tell, if there are any;
    /// otherwise the latest version does.
    pub(crate) fn is_exam(&self, candidates: &[Candidate]) -> bool {
        if candidates.iter().all(|candidate| candidate.receipt.is_none()) {
            return candidates.last().is_some_and(|latest| latest.is_exam);
        }
        candidates.iter().any(|candidate| self.end_of_exam(candidate).is_some())
            || candidates.iter().all(|candidate| candidate.is_exam)
    }

    /// Whether the instructor has accepted this version.
    pub(crate) fn accepts(&self, candidate: &Candidate) -> bool {
        self.accepted == Some(candidate.version.entry)
    }

    /// Returns the end of the exam that applies to a version, if any. Work that was in time when it arrived stays so,
    /// even if the exam is shortened afterwards. A sitting does nothing for work that arrived before it began.
    pub(crate) fn end_of_exam(&self, candidate: &Candidate) -> Option<Timestamp> {
        let Receipt { due, received, .. } = candidate.receipt?;
        let begun = self.sittings.iter().filter(|(opens, _)| *opens <= received);
        let end = if self.sittings.is_empty() { self.exam_end } else { begun.map(|(_, end)| *end).max() };
        // The class keeps the times of an exam whose lab has become a practice lab.
        if due.is_some() || candidate.is_exam { due.max(end).or(self.exam_end) } else { None }
    }

    /// Whether a version has arrived after the end of the exam, and after any extension.
    pub(crate) fn is_after_exam(&self, candidate: &Candidate) -> bool {
        let Some((time, end)) = self.time(candidate).zip(self.end_of_exam(candidate)) else { return false };
        let is_extended = self.extension.is_some_and(|due| days_late(due, time, LatePenalty::default()) == 0);
        time > end && !is_extended
    }

    /// The share of its points that a version keeps.
    pub(crate) fn share(&self, candidate: &Candidate, is_exam: bool) -> f64 {
        let share = 1.0 - self.penalty_percent(candidate, is_exam) / 100.0;
        if !is_exam && self.days_late(candidate) > 0 { share.min(LATE_SHARE_MAX) } else { share }
    }

    /// The penalty for a version. Late work for an exam loses everything, and an accepted version nothing.
    pub(crate) fn penalty_percent(&self, candidate: &Candidate, is_exam: bool) -> f64 {
        if self.accepts(candidate) {
            return 0.0;
        }
        if is_exam {
            return if self.is_after_exam(candidate) { 100.0 } else { 0.0 };
        }
        penalty_percent(self.days_late(candidate), self.late)
    }

    fn days_late(&self, candidate: &Candidate) -> u32 {
        self.time(candidate).map_or(0, |time| self.days_late_at(time))
    }

    fn days_late_at(&self, time: Timestamp) -> u32 {
        deadline([self.due, self.extension]).map_or(0, |due| days_late(due, time, self.late))
    }

    /// The time at which a version counts as submitted.
    pub(crate) fn time(&self, candidate: &Candidate) -> Option<Timestamp> {
        let submitted = if self.upload_digest.is_none() { self.submitted } else { None };
        submitted.or(candidate.receipt.map(|receipt| receipt.received))
    }
}
