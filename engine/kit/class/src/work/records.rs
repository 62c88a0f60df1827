//! Exchanges records with a page or a terminal.

use labkit_grader::class_work;
use labkit_text::text;
use labkit_work::{Changes, FileError, RECORDS_MAX, Receipt, WorkError, WorkFile};

use super::{OpenWork, Store, part_in_mode};
use crate::protocol::Acknowledgement;
use crate::refusal::Refusal;

impl Store<'_> {
    /// Merges the lines that are new since the revision `base`. Without `base`, they are all that the sender has.
    pub fn receive_records(
        &mut self,
        lines: &[u8],
        base: Option<&str>,
        receipt: Receipt,
    ) -> Result<Acknowledgement, Refusal> {
        if lines.iter().filter(|byte| **byte == b'\n').count() > RECORDS_MAX {
            return Err(WorkError::TooLarge.into());
        }
        let mut open = self.open(lines.len())?;
        let is_known = |base: &str| self.cache.revisions.iter().rev().any(|known| known.to_string() == base);
        let has_base = base.is_none_or(is_known);
        let mut merged = open.work.receive(lines, receipt)?;
        if base.is_none() {
            merged.changes.extend(self.recover_orphans(&mut open)?);
        }
        self.commit(&open, &merged.changes)?;

        let needs_all = base.is_some() && (!has_base || merged.orphans > 0);
        let lost = merged.damaged + merged.orphans;
        if lost > 0 && !needs_all {
            return Err(Refusal::invalid(text!(
                "Part of the work is damaged (unreadable records: {lost}). The class server has stored the rest."
            )));
        }
        let summary = self.cache.summary.as_ref();
        Ok(Acknowledgement {
            revision: summary.map(|summary| summary.revision.to_string()),
            needs_all,
            latest: part_in_mode(&open.work, self.is_exam)
                .latest()
                .and_then(|latest| open.work.key_of(latest.entry)),
            is_late: summary.is_some_and(|summary| summary.is_late(receipt.due)),
        })
    }

    /// Reads the damaged file of the work again, for the entries that could not be placed.
    ///
    /// A damaged line hides the entries that continue it. Once it has been sent again, they get their first receipts back.
    fn recover_orphans(&self, open: &mut OpenWork) -> Result<Changes, Refusal> {
        let file = class_work::work_file(&self.folder, self.lab);
        let damaged = if open.needs_rewrite { file } else { WorkFile { path: file.damaged_path() } };
        match damaged.read_into(&mut open.work) {
            Ok(merged) => Ok(merged.changes),
            Err(FileError::Read(error)) => Err(error.into()),
            Err(FileError::Content(error)) => Err(error.into()),
        }
    }

    /// Returns all records of the work as lines, without their receipts.
    pub fn records(&mut self) -> Result<String, Refusal> {
        let open = self.open(0)?;
        let part = part_in_mode(&open.work, self.is_exam);
        Ok(if part.latest().is_some() { part.lines_without_receipts().to_text() } else { String::new() })
    }
}
