//! What the pulse and the wall need to know about a student's work. Its size does not depend on that of the work.

use std::collections::BTreeSet;
use std::fmt;

use jiff::Timestamp;
use labkit_checks::{Check, Task};
use labkit_work::{Cause, EntryId, Journal, Receipt, Work, WorkError};
use ring::digest::{Context, SHA256};

use super::latest_version;
use super::outline::{Effort, Outline};

/// Maximum number of wrong answers that the wall gets from one student, and of their characters.
const WRONG_ANSWERS_MAX: usize = 50;
const ANSWER_LENGTH_MAX: usize = 120;

#[derive(Debug)]
pub(crate) struct Summary {
    pub revision: Revision,
    /// The receipt of the latest entry.
    pub receipt: Receipt,
    /// When the first entry arrived.
    pub began: Timestamp,
    /// The most points that the student's computers have claimed.
    pub points: u32,
    pub attempts: usize,
    /// The index of the current task, and that of its first check that does not pass.
    pub task: usize,
    pub open_check: Option<usize>,
    /// Whether each task that has ended was done.
    pub done: Vec<bool>,
    /// When the student last began an attempt or a task, or passed a check for the first time in the attempt.
    pub progressed: Timestamp,
    pub hints: u32,
    pub wrong_answers: Vec<GivenAnswer>,
}

/// A student's answer to the question with this ID.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct GivenAnswer {
    pub question: String,
    pub answer: String,
}

/// A digest of all versions and files.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Revision(u64);

impl Summary {
    /// Summarizes a student's work in a lab. Returns `None` for work without entries.
    pub fn of(work: &Work, is_exam: bool, tasks: &[Task]) -> Result<Option<Summary>, WorkError> {
        let Some((latest, revision)) = latest_version(work, is_exam).zip(Revision::of(work)) else {
            return Ok(None);
        };
        let Journal::<Outline> { header, snapshot, .. } = work.journal(latest)?;
        // A journal that the instructor has copied into the folder has no receipt.
        let receipt = first_receipt(work, latest.entry).unwrap_or(Receipt { received: header.at, due: None });
        let progress = work.receipt(last_progress(work, latest.entry, tasks)?).unwrap_or(receipt);
        let mut done: Vec<bool> =
            snapshot.ends.iter().flatten().take(tasks.len()).map(|end| end.done).collect();
        let task = snapshot.task().min(tasks.len().saturating_sub(1));
        let open_task = if done.len() <= task { tasks.get(task) } else { None };
        let is_open = |check: &Check| !check.withheld && !snapshot.passed.contains(&check.id);
        let open_check = open_task.and_then(|task| task.checks.iter().position(is_open));
        // The student's lab never ends a last task with hidden checks.
        let has_withheld = open_task.is_some_and(|task| task.checks.iter().any(|check| check.withheld));
        if has_withheld && open_check.is_none() && task + 1 == tasks.len() {
            done.push(true);
        }
        Ok(Some(Summary {
            revision,
            receipt,
            began: work.entries().filter_map(|(id, _)| work.receipt(id)).fold(receipt, Ord::min).received,
            points: points_reached(work, tasks)?,
            attempts: work.history().len(),
            task,
            open_check,
            done,
            progressed: progress.received,
            hints: snapshot.effort.hints.values().copied().fold(0, u32::saturating_add),
            wrong_answers: wrong_answers(&snapshot.effort),
        }))
    }

    /// Whether the latest entry arrived after an exam, even with today's end. Extra time may have been given since.
    pub fn is_late(&self, due: Option<Timestamp>) -> bool {
        self.receipt.is_after_exam() && due.is_none_or(|due| self.receipt.received > due)
    }
}

impl Revision {
    /// Computes the digest of a student's work. Returns `None` for work without entries.
    pub fn of(work: &Work) -> Option<Revision> {
        work.entries().next()?;
        let mut digest = Context::new(&SHA256);
        for version in work.entries().filter_map(|(id, _)| work.last_version(id)) {
            digest.update(version.entry.to_string().as_bytes());
            digest.update(&version.at_ms.to_be_bytes());
        }
        digest.update(&serde_json::to_vec(&work.files()).expect("files are plain data"));
        let start = *digest.finish().as_ref().first_chunk().expect("SHA-256 has 32 bytes");
        Some(Revision(u64::from_be_bytes(start)))
    }
}

impl fmt::Display for Revision {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:016x}", self.0)
    }
}

/// Returns when an entry first arrived. Two imports of one journal can be different entries, so the earlier receipt
/// counts for both.
fn first_receipt(work: &Work, id: EntryId) -> Option<Receipt> {
    let entry = work.entry(id)?;
    if entry.cause != Cause::Import {
        return work.receipt(id);
    }
    let copies = work.entries().filter(|(_, copy)| copy.state_digest == entry.state_digest);
    copies.filter_map(|(id, _)| work.receipt(id)).min()
}

/// Returns the most points in any entry. An imported journal claims only the tasks that have ended, so the points of its
/// current task are added.
fn points_reached(work: &Work, tasks: &[Task]) -> Result<u32, WorkError> {
    let mut most = work.points_reached();
    for (_, entry) in work.entries().filter(|(_, entry)| entry.cause == Cause::Import) {
        let Some(task) = tasks.get(entry.tasks.saturating_sub(1)) else { continue };
        let passed = entry.moment.passed_checks()?;
        let unfinished =
            task.checks.iter().filter(|check| passed.contains(&check.id)).map(|check| check.points).sum();
        most = most.max(entry.moment.points.saturating_add(unfinished));
    }
    Ok(most)
}

/// Finds the last entry with progress on the way to `latest`. A check that fails and passes again is no progress.
fn last_progress(work: &Work, latest: EntryId, tasks: &[Task]) -> Result<EntryId, WorkError> {
    let path: Vec<_> = work.ancestry(latest).collect();
    let mut last = latest;
    let mut furthest = None;
    let mut passed = BTreeSet::new();
    for (id, entry) in path.into_iter().rev() {
        let position = Some((entry.tasks, entry.moment.points));
        if position > furthest || matches!(entry.cause, Cause::ResetTask(_) | Cause::Restore) {
            furthest = position;
            last = id;
        }
        let passing = entry.moment.passed_checks()?;
        for check in tasks.iter().flat_map(|task| &task.checks) {
            if passing.contains(&check.id) && passed.insert(&check.id) {
                last = id;
            }
        }
    }
    Ok(last)
}

/// Returns a student's wrong answers, limited in number and in length.
fn wrong_answers(effort: &Effort) -> Vec<GivenAnswer> {
    let shorten = |text: &str| text.chars().take(ANSWER_LENGTH_MAX).collect::<String>();
    let answers = effort.tries.iter().flat_map(|(question, tries)| {
        tries
            .wrong
            .iter()
            .map(move |answer| GivenAnswer { question: shorten(question), answer: shorten(answer) })
    });
    answers.take(WRONG_ANSWERS_MAX).collect()
}
