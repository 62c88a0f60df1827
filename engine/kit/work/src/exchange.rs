//! Converts between work and journals. An export is a journal with one more field, `history`.

use std::collections::BTreeMap;

use serde::de::{self, DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Serialize};

use crate::cursor::{Draft, Link};
use crate::entry::{Cause, EntryId, Receipt, Version, digest};
use crate::error::WorkError;
use crate::home::{HomeFiles, HomeView, KUBECONFIG};
use crate::journal::{Journal, JournalHeader, RawSnapshot};
use crate::limits::FILE_BYTES_MAX;
use crate::record::{Changes, Record};
use crate::release::Release;
use crate::state::{Json, State};
use crate::work::{Work, parse_lines};

/// The order of an entry that never becomes the latest. Those of all others are not negative.
const ORDER_ASIDE: i64 = -1;

const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();

/// The content of a file.
#[derive(Debug)]
pub struct Parsed {
    pub work: Work,
    /// The version that was exported. For a file of lines, this is the latest one.
    pub version: Version,
    /// The number of lines that were damaged, or depend on a damaged one.
    pub lost: usize,
}

/// Where an imported journal comes from.
#[derive(Debug, Clone, Copy)]
pub struct Origin<'a> {
    /// The journal's files replace those that have come from this computer before.
    pub computer: &'a str,
    pub placement: Placement,
    pub receipt: Option<Receipt>,
}

/// Whether an imported journal becomes the latest version.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Placement {
    /// The student continues with the journal.
    Latest,
    /// The journal can count, but the student stays at the latest entry.
    Aside,
}

#[derive(Serialize)]
struct Export {
    #[serde(flatten)]
    journal: Journal,
    history: String,
}

/// The fields that tell the formats apart.
#[derive(Deserialize)]
struct Envelope {
    snapshot: Option<IgnoredAny>,
    #[serde(default)]
    history: String,
}

/// The part of a check's result that gives an imported journal its points.
#[derive(Deserialize)]
struct Check {
    points: u32,
}

impl Work {
    /// Reads a file that somebody has passed on: an export, a journal, a snapshot or lines. Its receipts are ignored.
    pub fn parse(file: &[u8]) -> Result<Parsed, WorkError> {
        if file.len() > FILE_BYTES_MAX {
            return Err(WorkError::TooLarge);
        }
        let file = file.strip_prefix(BYTE_ORDER_MARK).unwrap_or(file);
        Release::check_file(file).map_err(WorkError::Newer)?;
        let parsed = match serde_json::from_slice::<Envelope>(file) {
            Ok(Envelope { snapshot: Some(_), history }) => {
                Work::parse_journal(&serde_json::from_slice(file)?, &history)?
            }
            Ok(_) => {
                let snapshot = serde_json::from_slice(file)?;
                let journal =
                    Journal { header: JournalHeader::default(), snapshot, files: HomeFiles::default() };
                Work::parse_journal(&journal, "")?
            }
            Err(error) => Work::parse_history(file, None)?.ok_or(error)?,
        };
        parsed.work.check_limits()?;
        Ok(parsed)
    }

    /// Reads a file of lines. Returns `None` if it has no entry. `lab` is used if the line that names the lab is
    /// damaged.
    fn parse_history(lines: &[u8], lab: Option<&str>) -> Result<Option<Parsed>, WorkError> {
        let (mut records, damaged) = parse_lines(lines);
        let mut work = lab.map(Work::new);
        for record in &mut records {
            match record {
                Record::About(about) => work = Some(Work::new(&about.lab)),
                Record::Entry(entry) => entry.receipt = None,
                _ => {}
            }
        }
        let Some(mut work) = work else { return Ok(None) };
        let lost = damaged + work.merge_records(records)?.orphans;
        Ok(work.latest().map(|version| Parsed { work, version, lost }))
    }

    /// Reads a journal, and adds it to the lines of its history.
    fn parse_journal(journal: &Journal, history: &str) -> Result<Parsed, WorkError> {
        let draft = Draft::of(journal, 0)?;
        let lab: String = draft.state.require("lab")?;
        let (mut work, lost) = match Work::parse_history(history.as_bytes(), Some(&lab))? {
            Some(Parsed { work, lost, .. }) => (work, lost),
            None => (Work::new(&lab), history.lines().count()),
        };
        // Files from different exports must not replace each other.
        let computer = format!("{:016x}", digest(&(&journal.files, journal.header.secret)));
        let origin = Origin { computer: &computer, placement: Placement::Latest, receipt: None };
        let (entry, _) = work.import(journal, origin)?;
        work.named_by_file.clone_from(&journal.header.student);
        Ok(Parsed { work, version: Version { entry, at_ms: draft.moment.at_ms }, lost })
    }

    /// Adds a journal, and returns its entry. Import the oldest journal first. Importing it again changes nothing.
    pub fn import(&mut self, journal: &Journal, origin: Origin<'_>) -> Result<(EntryId, Changes), WorkError> {
        let mut draft = Draft::of(journal, 0)?;
        self.check_lab(&draft.state.require::<String>("lab")?)?;
        if !draft.state.has("steps") {
            return Err(WorkError::Malformed(de::Error::missing_field("steps")));
        }
        draft.moment.points = points_of_ended_tasks(&draft.state)?;
        let mut changes = Changes::default();
        let id = match self.find_imported(&draft, origin) {
            Some(id) => id,
            None => {
                let id = self.add_imported(draft, origin, &mut changes)?;
                self.save_computer(origin.computer, &journal.header, &mut changes);
                id
            }
        };
        let files_of_origin = || self.file_versions().filter(|version| version.computer == origin.computer);
        // An old journal must not undo the changes that its computer has made to the files since.
        let is_newer = || files_of_origin().all(|version| version.changed < journal.header.at);
        if journal.files != self.files() && is_newer() {
            let mut view = HomeView::of(files_of_origin());
            changes.extend(self.save_files(&mut view, origin.computer, &journal.files, journal.header.at));
        }
        self.finish(&mut changes);
        Ok((id, changes))
    }

    /// Finds an entry that the draft was made from, or that an earlier import has made from it.
    fn find_imported(&self, draft: &Draft<'_>, origin: Origin<'_>) -> Option<EntryId> {
        let state_digest = digest(&draft.state);
        // An entry with the same state stands for the draft only if it has the same receipt, or else is not older.
        let is_up_to_date = |id: EntryId| match origin.receipt {
            Some(receipt) => self.receipt(id) == Some(receipt) && self.covers(id, draft),
            None => self.last_moment(id).is_some_and(|last| last.date >= draft.moment.date),
        };
        let equal =
            self.entries().filter(|(id, entry)| entry.state_digest == state_digest && is_up_to_date(*id));
        // Entries that began no later than the draft come first, and among them the most recent one.
        let (id, _) =
            equal.max_by_key(|(_, entry)| (entry.moment.date <= draft.moment.date, entry.recency()))?;
        Some(id)
    }

    /// Adds the entry of a journal, or only advances the latest entry if that has the same state.
    fn add_imported(
        &mut self,
        draft: Draft<'_>,
        origin: Origin<'_>,
        changes: &mut Changes,
    ) -> Result<EntryId, WorkError> {
        let mut parent = None;
        if let Some((id, latest)) = self.entries().max_by_key(|(_, entry)| entry.recency()) {
            let state = self.state(id)?;
            // A journal that arrived before the latest entry needs an entry of its own, to keep its earlier receipt.
            let arrived_earlier = origin
                .receipt
                .zip(self.receipt(id))
                .is_some_and(|(of_journal, of_entry)| of_journal < of_entry);
            if state == draft.state && self.covers(id, &draft) && !arrived_earlier {
                if origin.receipt.is_none_or(|receipt| !self.is_closed(id, receipt)) {
                    self.save_tail(id, draft.moment, changes);
                }
                return Ok(id);
            }
            let is_continued = draft.state.continues(&state) && latest.moment.at_ms <= draft.moment.at_ms;
            if is_continued && origin.placement == Placement::Latest {
                parent = Some((id, state));
            }
        }
        let order = match origin.placement {
            Placement::Latest => self.next_order(&draft),
            Placement::Aside => ORDER_ASIDE,
        };
        let parent = parent.as_ref().map(|(id, state)| (*id, state));
        let link = Link { parent, cause: Cause::Import, left: None, order, receipt: origin.receipt };
        Ok(self.add_entry(&draft, link, changes))
    }

    /// Rebuilds a version, with today's files and the secret of the cluster's keys. Its time can be any time of the lab.
    pub fn journal<S: DeserializeOwned>(&self, version: Version) -> Result<Journal<S>, WorkError> {
        let id = version.entry;
        let (entry, last) = self.entry(id).zip(self.last_moment(id)).ok_or(WorkError::UnknownEntry(id))?;
        let moment = if version.at_ms < last.at_ms { &entry.moment } else { last };
        let mut state = self.state(id)?;
        self.check_lab(&state.require::<String>("lab")?)?;
        state.insert("atMs", Json::of(&version.at_ms))?;
        if let Some(passed) = &moment.passed {
            state.insert("passed", passed.clone())?;
        }
        let secrets = self.computers().filter_map(|computer| Some((computer.changed, computer.secret?)));
        let header = JournalHeader {
            at: moment.date,
            grading_digest: entry.grading_digest,
            lab_argument: self.lab().to_owned(),
            student: self.student().map(str::to_owned),
            end: None,
            secret: secrets.max().map(|(_, secret)| secret),
        };
        Ok(Journal { header, snapshot: Json::of(&state).parse()?, files: self.files() })
    }

    /// Rebuilds a version without the kubeconfig and the computer's secret, so that the student may pass it on.
    pub fn shareable_journal(&self, version: Version) -> Result<Journal, WorkError> {
        let mut journal = self.journal::<RawSnapshot>(version)?;
        journal.header.secret = None;
        journal.files.0.remove(KUBECONFIG);
        Ok(journal)
    }

    /// Returns a file with a version and the whole history. `student` is the ID for work that has none.
    pub fn export(&self, version: Version, student: Option<&str>) -> Result<String, WorkError> {
        let mut journal = self.shareable_journal(version)?;
        journal.header.student = journal.header.student.or(student.map(str::to_owned));
        Ok(serde_json::to_string(&Export { journal, history: self.shareable().lines().to_text() })?)
    }
}

fn points_of_ended_tasks(state: &State) -> Result<u32, WorkError> {
    let done: BTreeMap<String, Vec<Check>> = state.require("done")?;
    Ok(done.values().flatten().fold(0, |sum, check| check.points.saturating_add(sum)))
}
