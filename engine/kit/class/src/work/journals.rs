//! Exchanges journals with a page or a terminal of release 0.1.0. Each journal is merged as an entry, so there is never a
//! conflict for the student to resolve.

use labkit_grader::class_work::{self, JOURNAL_COMPUTER};
use labkit_work::{Changes, Journal, Placement, RECORDS_MAX, Receipt, Release, Work, WorkError};

use super::outline::Outline;
use super::{Store, latest_version};
use crate::protocol::JournalStored;
use crate::refusal::Refusal;

impl Store<'_> {
    /// Merges a journal. `base` is the revision that its computer has last sent or fetched.
    pub fn receive_journal(
        &mut self,
        body: &[u8],
        base: Option<&str>,
        receipt: Receipt,
    ) -> Result<JournalStored, Refusal> {
        let mut open = self.open(body.len())?;
        let (journal, outline) = parse(body).map_err(|error| match Release::check_file(body) {
            Ok(()) => error,
            Err(newer) => WorkError::Newer(newer),
        })?;
        if outline.lab != self.lab {
            return Err(WorkError::OtherLab { found: outline.lab, expected: self.lab.to_owned() }.into());
        }
        let revision = outline.revision(&journal.files);
        let current = self.cache.summary.as_ref();
        let is_unchanged = current.is_some_and(|summary| summary.journal_revision == revision);
        // The work of another computer, unless the sender knows it.
        let unseen =
            current.filter(|summary| !is_unchanged && base != Some(summary.journal_revision.as_str()));
        let is_idle =
            base == Some(revision.as_str()) || (outline.is_untouched() && !journal.files.has_own_files());
        let work = &mut open.work;
        let changes = match unseen {
            // The times in a journal shift when it is resumed, which is no late work.
            None if is_unchanged && receipt.is_after_exam() => Changes::default(),
            None => class_work::import(work, journal, Placement::Latest, Some(receipt))?,
            Some(other) if !is_idle => import_beside(work, journal, &other.journal_revision, receipt)?,
            // A lab also saves while it is only open. That must not displace the work of another computer.
            Some(other) if outline.points(self.tasks) > other.points => {
                class_work::import(work, journal, Placement::Aside, Some(receipt))?
            }
            Some(_) => Changes::default(),
        };
        self.commit(&open, &changes)?;
        let is_late = self.cache.summary.as_ref().is_some_and(|summary| summary.is_late(receipt.due));
        Ok(JournalStored { revision, is_late })
    }

    /// Returns the revision and the journal of the latest version.
    pub fn journal(&mut self) -> Result<(String, String), Refusal> {
        let open = self.open(0)?;
        let summary = self.cache.summary.as_ref().ok_or_else(Refusal::not_found)?;
        let latest = latest_version(&open.work, self.is_exam).ok_or_else(Refusal::not_found)?;
        let journal: Journal = open.work.journal(latest)?;
        Ok((summary.journal_revision.clone(), journal.to_json()))
    }
}

fn parse(body: &[u8]) -> Result<(Journal, Outline), WorkError> {
    let journal: Journal = serde_json::from_slice(body)?;
    if journal.files.0.len() > RECORDS_MAX {
        return Err(WorkError::TooLarge);
    }
    let outline = serde_json::from_str(journal.snapshot.get())?;
    Ok((journal, outline))
}

/// Adds a journal whose sender does not know the revision `unseen`, and keeps the files that it would overwrite.
fn import_beside(
    work: &mut Work,
    journal: Journal,
    unseen: &str,
    receipt: Receipt,
) -> Result<Changes, WorkError> {
    let mut displaced = work.files_of(JOURNAL_COMPUTER);
    displaced.0.retain(|path, file| journal.files.0.get(path) != Some(file));
    // The oldest version of a file is the one that is renamed.
    let date = jiff::Timestamp::UNIX_EPOCH;
    let mut changes = work.replace_files_of(&format!("{JOURNAL_COMPUTER}-{unseen}"), &displaced, date);
    changes.extend(class_work::import(work, journal, Placement::Latest, Some(receipt))?);
    Ok(changes)
}
