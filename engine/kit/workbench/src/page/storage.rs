//! The page as the storage of a lab: it sends the work with `start`, and gets the changed records with `saved`.

use std::sync::Arc;

use async_trait::async_trait;
use labkit_course::page::QuizId;
use labkit_live::{BestScore, Host, LiveOptions, Machine};
use labkit_practice::record::{Event, Fact};
use labkit_screen::Failure;
use labkit_sim::watch;
use labkit_text::{Text, text};
use labkit_work::{Changes, RawSnapshot, Work, WorkError};

use super::messages::{Outbox, Start, ToPage};
use super::stateless::WorkSummary;

/// The work in a page's `start`.
pub(super) struct PageWork {
    pub work: Work,
    /// The number of records that could not be read.
    pub lost: usize,
    /// The records that the page does not have, because it has sent a journal.
    pub converted: Changes,
}

impl PageWork {
    pub fn of(start: &Start, lab: &str) -> Result<PageWork, Failure> {
        let parsed = match PageWork::parse(start.work.as_deref().unwrap_or_default(), lab) {
            // The page keeps the lines that it has, so a new attempt loses none of them.
            Err(WorkError::Malformed(_)) if start.starts_over => PageWork::parse("", lab),
            parsed => parsed,
        };
        parsed.map_err(|error| Failure::of_work(text!("the saved work"), error))
    }

    fn parse(text: &str, lab: &str) -> Result<PageWork, WorkError> {
        let mut work = Work::new(lab);
        let merged = work.merge_lines(text.as_bytes())?;
        if merged.damaged == 0 || !merged.changes.is_empty() {
            return Ok(PageWork {
                work,
                lost: merged.damaged + merged.orphans,
                converted: Changes::default(),
            });
        }
        let file = Work::parse(text.as_bytes())?;
        let converted = work.merge(&file.work)?;
        Ok(PageWork { work, lost: file.lost, converted })
    }

    /// Whether the work is from the playground of release 0.1.0, which recorded no requests.
    pub fn has_only_files(&self) -> bool {
        let latest = self.work.latest().and_then(|latest| self.work.entry(latest.entry));
        latest.is_some_and(|entry| entry.tasks == 0)
    }

    /// Returns the seed of the cluster's keys. Work that was converted from a journal has it under another computer.
    pub fn secret(&self, computer: &str) -> Option<u64> {
        let recorded = self.work.computer(computer).and_then(|computer| computer.secret);
        recorded.or_else(|| self.work.journal::<RawSnapshot>(self.work.latest()?).ok()?.header.secret)
    }
}

#[derive(Clone)]
pub(super) struct PageStorage {
    pub options: LiveOptions,
    pub machine: Arc<dyn Machine>,
    pub outbox: Outbox,
    /// Counts the messages.
    pub saves: watch::Sender<u64>,
}

impl PageStorage {
    pub fn send(&self, changes: Changes) {
        let summary = self.options.with_work(WorkSummary::of);
        self.outbox.send(&ToPage::Saved { changes: changes.0, summary });
        self.saves.send_modify(|saves| *saves += 1);
    }
}

#[async_trait]
impl Host for PageStorage {
    fn machine(&self) -> &dyn Machine {
        &*self.machine
    }

    async fn store(&self, changes: Changes) -> Result<(), Text> {
        self.send(changes);
        Ok(())
    }

    fn record_prediction(&self, quiz: QuizId, is_right: bool) -> Result<(), Text> {
        let at = self.machine.calendar()();
        let event = Event { at, fact: Fact::Prediction { quiz, is_right, reviews: None } };
        self.outbox.send(&ToPage::Recorded { line: event.to_line() });
        Ok(())
    }

    /// The page takes the points from the summary.
    fn record_score(&self, _: BestScore) -> Result<(), Text> {
        Ok(())
    }
}
