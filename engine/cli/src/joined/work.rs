//! Sends the journals of one lab to the class server, and fetches the server's. These files are next to the journals:
//!
//! - `class.json`: what the server has acknowledged.
//! - `sending.json`: a journal whose receipt has not arrived. It is sent again before any other. Otherwise a lost receipt
//!   would make this computer's next journal conflict with its own.
//! - `fetched.json`: the journal that was last fetched. `class.lock`: held during an exchange.

use std::fs::{self, File};

use jiff::Timestamp;
use labkit_lab::{LabFolder, Text, text};
use labkit_live::journal::{Journal, Work};
use labkit_live::protocol::requests;
use labkit_live::{Failure, Screen};
use labkit_sim::seed::fnv1a;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::Membership;
use super::server::{ExamState, Pulse, Receipt};
use crate::control::ask;
use crate::files::{cannot_write, check_release, write_atomically};
use crate::journal::Journals;
use crate::state::{State, lock};

const RECORD: &str = "class";
const SENDING: &str = "sending";

/// The work in one lab of a class.
pub struct LabWork<'a> {
    pub class: &'a Membership,
    pub lab: String,
    pub is_exam: bool,
    pub journals: Journals,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Record {
    student: String,
    /// The revision that this computer continues, and the [`content`] of its journal.
    revision: Option<String>,
    content: u64,
    /// The journals that need not be sent, by the times at which they were written.
    settled: Vec<Timestamp>,
    has_conflict: bool,
    /// Whether the student has chosen this computer's work in a conflict.
    replaces: bool,
    is_late: bool,
    refusal: Option<String>,
}

/// How the work on this computer relates to the server's.
#[derive(Debug, PartialEq)]
pub enum Standing {
    /// There is no work, or it is practice in a lab that the class has as an exam, or the reverse.
    Nothing,
    Saved,
    Waiting,
    /// The server has newer work, and this computer has none that the server lacks.
    Behind,
    Conflict,
    Late,
    Refused(String),
}

impl Standing {
    /// Returns the name for scripts, and a description.
    pub fn describe(&self, lab: &str) -> (&'static str, Text) {
        match self {
            Standing::Nothing => ("none", text!("not sent to the class server")),
            Standing::Saved => ("saved", text!("saved on the class server")),
            Standing::Waiting => ("waiting", text!("waiting to be sent to the class server")),
            Standing::Behind => (
                "behind",
                text!(
                    "the class server has newer work from another computer. To continue with it, run labkit join --keep-server {lab}"
                ),
            ),
            Standing::Conflict => (
                "conflict",
                text!(
                    "also changed on another computer. Both versions are kept, but new work is not sent until you choose one: labkit join --keep-local {lab} or labkit join --keep-server {lab}"
                ),
            ),
            Standing::Late => (
                "late",
                text!(
                    "your latest work arrived after the exam had closed; the last work that arrived in time counts"
                ),
            ),
            Standing::Refused(reason) => {
                ("refused", text!("the class server has refused the work: {reason}"))
            }
        }
    }

    /// Returns a line about the lab if the student has to act.
    pub fn warning(&self, lab: &str) -> Option<Text> {
        let is_fine = matches!(self, Standing::Nothing | Standing::Saved | Standing::Waiting);
        // A drill belongs to the class only if the course lists it.
        let is_drill = matches!(self, Standing::Refused(_)) && labkit_lab::drills::number_of(lab).is_some();
        (!is_fine && !is_drill).then(|| self.line(lab))
    }

    pub fn line(&self, lab: &str) -> Text {
        Text::joined(&[Text::plain(lab), self.describe(lab).1], ": ")
    }
}

impl LabWork<'_> {
    pub fn standing(&self, pulse: Option<&Pulse>) -> Standing {
        let (record, versions) = (self.record(), self.journals.versions());
        let latest = pulse.and_then(|pulse| pulse.work.get(&self.lab));
        let is_waiting = versions.iter().any(|version| !record.settled.contains(&version.header.at));
        match record.refusal {
            _ if pulse.is_some_and(|pulse| !self.belongs(pulse)) => Standing::Nothing,
            _ if record.has_conflict => Standing::Conflict,
            _ if is_waiting => Standing::Waiting,
            _ if latest.is_some() && latest != record.revision.as_ref() => Standing::Behind,
            Some(reason) => Standing::Refused(reason),
            None if record.is_late => Standing::Late,
            None if record.revision.is_some() => Standing::Saved,
            None => Standing::Nothing,
        }
    }

    /// Sends the journals that the server lacks, the oldest first: a reset while offline must not hide better work.
    pub fn send(&self, pulse: &Pulse) -> Result<(), Failure> {
        if !self.belongs(pulse) {
            return Ok(());
        }
        let (_lock, mut record) = (self.lock()?, self.record());
        let (latest, versions) = (pulse.work.get(&self.lab), self.journals.versions());
        if latest.is_none() && record.revision.is_some() {
            // The class has moved to a new folder.
            (record.settled, record.has_conflict) = (Vec::new(), false);
        }
        let is_behind = latest.is_some() && latest != record.revision.as_ref();
        record.settled.retain(|at| versions.iter().any(|version| version.header.at == *at));
        let unanswered = self.journals.load_value::<Journal>(SENDING).filter(|_| !record.has_conflict);
        let is_behind = is_behind && unanswered.is_none();
        if let Some(journal) = unanswered {
            self.deliver(&mut record, journal)?;
        }
        for version in &versions {
            if record.has_conflict || record.settled.contains(&version.header.at) {
                continue;
            }
            check_release(&version.file)?;
            // The lab may have just replaced or archived the file. The next exchange finds it.
            let Some(journal) = version.read() else { break };
            if is_behind && content(&journal) == record.content {
                // Only time has passed here, which is no reason for a conflict.
                record.settled.push(journal.header.at);
            } else {
                self.journals.store_value(SENDING, &journal);
                self.deliver(&mut record, journal)?;
            }
        }
        self.store(&record);
        Ok(())
    }

    fn deliver(&self, record: &mut Record, journal: Journal) -> Result<(), Failure> {
        let (at, digest, base) = (journal.header.at, content(&journal), record.revision.as_deref());
        match self.class.server.store(&self.lab, journal.into_export(), base, record.replaces)? {
            Receipt::Stored(stored) => {
                (record.revision, record.content) = (Some(stored.revision), digest);
                (record.is_late, record.replaces, record.refusal) = (stored.is_late, false, None);
                record.settled.push(at);
            }
            Receipt::Conflict => record.has_conflict = true,
            Receipt::Refused(reason) => {
                record.refusal = Some(reason);
                record.settled.push(at);
            }
        }
        self.store(record);
        let _ = fs::remove_file(self.journals.file(SENDING));
        Ok(())
    }

    /// Replaces the server's work with this computer's. The server keeps the replaced version.
    pub fn keep_local(&self, pulse: &Pulse) -> Result<(), Failure> {
        let (lock, mut record) = (self.lock()?, self.record());
        record.revision = pulse.work.get(&self.lab).cloned();
        (record.has_conflict, record.replaces) = (false, true);
        let latest = self.journals.versions().pop().map(|version| version.header.at);
        record.settled.retain(|at| Some(*at) != latest);
        self.store(&record);
        drop(lock);
        self.send(pulse)
    }

    /// Continues with the server's work. The work on this computer is archived as `previous`.
    pub fn fetch(&self, screen: &Screen, lab: &LabFolder) -> Result<(), Failure> {
        let (_lock, file) = (self.lock()?, self.journals.file("fetched"));
        let (revision, bytes) = self.class.server.fetch(&self.lab)?;
        let shown = file.display().to_string();
        write_atomically(&file, &bytes, 0o600).map_err(|error| cannot_write(&file, &error))?;
        Work::parse(&shown, &bytes, lab)?;
        let mut journal: Journal = serde_json::from_slice(&bytes)
            .map_err(|error| Failure::failed(text!("{file} is not a snapshot: {error}", file = shown)))?;
        let place = State::open()?.lab(&self.lab);
        if place.is_running() && place.journals()?.name == self.journals.name {
            ask(screen, &place, requests::Restore { file: shown })?;
        } else {
            (journal.header.end, journal.header.lab_argument) = (None, self.lab.clone());
            self.journals.archive_or_log(screen.language);
            self.journals
                .write(&journal)
                .map_err(|error| cannot_write(&self.journals.file("now"), &error))?;
        }
        let _ = fs::remove_file(self.journals.file(SENDING));
        self.store(&Record { revision: Some(revision), content: content(&journal), ..self.settled_record() });
        Ok(())
    }

    /// Whether the class has the lab in the same mode.
    fn belongs(&self, pulse: &Pulse) -> bool {
        match pulse.exam(&self.lab) {
            Some(exam) => self.is_exam && exam.state != ExamState::Scheduled,
            None => !self.is_exam,
        }
    }

    fn record(&self) -> Record {
        match self.journals.load_value::<Record>(RECORD) {
            Some(record) if record.student == self.class.id => record,
            // On a shared computer, the work so far is that of the student who had joined before.
            Some(_) => {
                let record = self.settled_record();
                self.journals.store_value(RECORD, &record);
                let _ = fs::remove_file(self.journals.file(SENDING));
                record
            }
            None => Record { student: self.class.id.clone(), ..Record::default() },
        }
    }

    /// Returns a record in which none of the present journals needs to be sent.
    fn settled_record(&self) -> Record {
        let settled = self.journals.versions().iter().map(|version| version.header.at).collect();
        Record { student: self.class.id.clone(), settled, ..Record::default() }
    }

    fn store(&self, record: &Record) {
        if self.journals.load_value::<Record>(RECORD).as_ref() != Some(record) {
            self.journals.store_value(RECORD, record);
        }
    }

    fn lock(&self) -> Result<File, Failure> {
        let file = self.journals.folder.join("class.lock");
        lock(&file).map_err(|error| cannot_write(&file, &error))
    }
}

/// Returns a digest of what the student has done, without its times.
fn content(journal: &Journal) -> u64 {
    let work: Value = serde_json::from_str(&journal.clone().into_export()).expect("an export is JSON");
    let snapshot = &work["snapshot"];
    let tasks = snapshot["tasks"].as_array().map(Vec::len);
    let parts =
        json!([journal.snapshot.steps(), tasks, snapshot["answers"], snapshot["effort"], work["files"]]);
    fnv1a(parts.to_string().as_bytes())
}
