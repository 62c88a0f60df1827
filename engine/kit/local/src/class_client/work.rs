//! Sends the work in one lab to the class server, and merges the server's. These files are next to the work:
//!
//! - `sent.json`: what the server has acknowledged. Without it, everything is sent again, which does no harm.
//! - `class.lock`: held during an exchange.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;

use labkit_screen::{Failure, cannot_write};
use labkit_sim::seed::fnv1a;
use labkit_text::text;
use labkit_work::{Changes, Work};
use serde::{Deserialize, Serialize};

use super::server::{ExamState, Pulse, Receipt};
use super::standing::Standing;
use crate::class_client::membership::Membership;
use crate::storage::files::lock;
use crate::storage::{Loaded, SavedWork};

const SENT: &str = "sent";

/// Whether the server has the work, by the name of each lab's folder. A running lab can save again at any moment, so a
/// command reports the result of its own exchange instead of reading the work again.
pub type Standings = BTreeMap<String, Standing>;

/// The work in one lab of a class.
pub struct LabWork<'a> {
    pub membership: &'a Membership,
    pub is_exam: bool,
    pub saved: SavedWork,
}

/// What the server has acknowledged or refused, as `sent.json` stores it.
#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Sent {
    /// The server's revision at the last exchange, and the digests of the lines that it has.
    revision: Option<String>,
    lines: BTreeSet<u64>,
    /// The key of the server's latest entry.
    latest: Option<String>,
    is_late: bool,
    refusal: Option<Refusal>,
}

/// The server's refusal of the work. It applies until the work changes.
#[derive(Serialize, Deserialize)]
struct Refusal {
    reason: String,
    /// The digest of all lines at that time.
    work: u64,
}

impl LabWork<'_> {
    /// Returns the standing of each lab as of the last exchange, without asking the server.
    pub fn standings(labs: &[LabWork<'_>]) -> Standings {
        labs.iter().map(|work| (work.saved.name.clone(), work.standing())).collect()
    }

    /// Returns whether the server has the work as of the last exchange, without asking it.
    pub fn standing(&self) -> Standing {
        let Ok(loaded) = self.saved.read() else { return Standing::Waiting };
        self.sent().standing(&lines_to_share(&loaded))
    }

    /// Whether the class has the lab in the same mode.
    pub fn belongs(&self, pulse: &Pulse) -> bool {
        match pulse.exam(&self.saved.lab) {
            Some(exam) => self.is_exam && exam.state != ExamState::Scheduled,
            None => !self.is_exam,
        }
    }

    /// Sends the lines that the server lacks.
    pub fn send(&self, pulse: &Pulse) -> Result<Standing, Failure> {
        if !self.belongs(pulse) {
            return Ok(Standing::Nothing);
        }
        let _lock = self.lock()?;
        let lines = lines_to_share(&self.saved.migrate()?);
        let revision = pulse.records.get(&self.saved.lab);
        let mut sent = self.sent();
        let is_due = !sent.unsent(&lines).is_empty() || sent.revision.as_ref() != revision;
        if is_due && sent.refusal_of(&lines).is_none() {
            let delivered = self.deliver(&mut sent, &lines);
            self.saved.store_value(SENT, &sent);
            delivered?;
        }
        Ok(sent.standing(&lines))
    }

    /// Sends the new lines, or all if the server asks for them, and notes its answer in `sent`.
    fn deliver(&self, sent: &mut Sent, lines: &Changes) -> Result<(), Failure> {
        let server = &self.membership.server;
        let mut receipt = server.store(&self.saved.lab, &sent.unsent(lines), sent.revision.as_deref())?;
        if matches!(&receipt, Receipt::Stored(stored) if stored.needs_all) {
            *sent = Sent::default();
            receipt = server.store(&self.saved.lab, lines, None)?;
        }
        match receipt {
            Receipt::Stored(stored) => {
                *sent = Sent {
                    revision: stored.revision,
                    lines: lines.lines().map(digest).collect(),
                    latest: stored.latest,
                    is_late: stored.is_late,
                    refusal: None,
                };
            }
            Receipt::Refused(reason) => {
                sent.refusal = Some(Refusal { reason, work: digest(&lines.to_text()) })
            }
        }
        Ok(())
    }

    /// Returns the server's work in this mode.
    pub fn fetch(&self) -> Result<Work, Failure> {
        let _lock = self.lock()?;
        let mut work = Work::new(&self.saved.lab);
        let merged = work.merge_lines(&self.membership.server.fetch(&self.saved.lab)?);
        let merged =
            merged.map_err(|error| Failure::failed(error.message(self.membership.server.url.clone())))?;
        if merged.damaged + merged.orphans > 0 {
            return Err(Failure::failed(text!("the work from the class server has arrived damaged"))
                .next(text!("check your network, then try again")));
        }
        let work = work.part(self.is_exam).shareable();
        let mut sent = self.sent();
        if sent.revision.is_some() {
            sent.lines.extend(work.lines().lines().map(digest));
            self.saved.store_value(SENT, &sent);
        }
        Ok(work)
    }

    /// Merges the server's work into that of a lab that does not run. Returns whether the student has left off on another
    /// computer.
    pub(crate) fn merge_fetched(&self, fetched: &Work) -> Result<bool, Failure> {
        let mut loaded = self.saved.migrate()?;
        let before = loaded.work.latest().map(|latest| latest.entry);
        loaded.work.merge(fetched).map_err(|error| self.saved.failure(&error))?;
        let has_moved = loaded.work.latest().map(|latest| latest.entry) != before;
        if has_moved {
            loaded.set_end(None);
        }
        self.saved.store(&loaded.work)?;
        Ok(has_moved)
    }

    fn sent(&self) -> Sent {
        self.saved.load_value(SENT).unwrap_or_default()
    }

    fn lock(&self) -> Result<File, Failure> {
        let file = self.saved.folder.join("class.lock");
        lock(&file).map_err(|error| cannot_write(&file, &error))
    }
}

impl Sent {
    fn unsent(&self, lines: &Changes) -> Changes {
        let mut unsent = lines.clone();
        unsent.0.retain(|_, line| line.as_ref().is_some_and(|line| !self.lines.contains(&digest(line))));
        unsent
    }

    fn refusal_of(&self, lines: &Changes) -> Option<&Refusal> {
        self.refusal.as_ref().filter(|refusal| refusal.work == digest(&lines.to_text()))
    }

    fn standing(&self, lines: &Changes) -> Standing {
        if let Some(refusal) = self.refusal_of(lines) {
            Standing::Refused(refusal.reason.clone())
        } else if lines.is_empty() {
            Standing::Nothing
        } else if !self.unsent(lines).is_empty() {
            Standing::Waiting
        } else if self.latest.as_ref().is_some_and(|latest| !lines.0.contains_key(latest)) {
            Standing::Behind
        } else if self.is_late {
            Standing::Late
        } else {
            Standing::Saved
        }
    }
}

/// A lab that was only opened has no lines, so that it does not count as submitted.
fn lines_to_share(loaded: &Loaded) -> Changes {
    if loaded.is_empty() { Changes::default() } else { loaded.work.shareable().lines() }
}

fn digest(text: &str) -> u64 {
    fnv1a(text.as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(records: &[(&str, &str)]) -> Changes {
        Changes(records.iter().map(|&(key, line)| (key.to_owned(), Some(line.to_owned()))).collect())
    }

    #[test]
    fn only_new_and_replaced_lines_are_sent() {
        let before = lines(&[("entry/1", "start"), ("tail/1", "5 s")]);
        let sent = Sent { lines: before.lines().map(digest).collect(), ..Sent::default() };
        assert_eq!(sent.standing(&before), Standing::Saved);
        let after = lines(&[("entry/1", "start"), ("entry/2", "put"), ("tail/1", "9 s")]);
        assert_eq!(sent.unsent(&after).to_text(), "put\n9 s\n");
        assert_eq!(sent.standing(&after), Standing::Waiting);
    }
}
