//! The classes that this computer has joined, and the work of their members.

use std::collections::{BTreeMap, BTreeSet};
use std::{fs, io};

use labkit_course::Mode;
use labkit_screen::{Failure, Screen};
use labkit_storage::files::{cannot_read, cannot_write, lock, write_atomically};
use labkit_storage::progress::remembered_student;
use labkit_storage::{Continues, CourseKey, Owner, SavedWork, State, Student, record};
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use crate::server::{Pulse, RecordReply, Server};
use crate::standing::Standing;
use crate::work::LabWork;

/// Whether the server has the work, by the name of each lab's folder. A running lab can save again at any moment, so a
/// command reports the result of its own exchange instead of reading the work again.
pub type Standings = BTreeMap<String, Standing>;

/// A student's place in a class. A course has at most one.
#[derive(Clone, Serialize, Deserialize)]
pub struct Membership {
    pub server: Server,
    pub id: String,
    pub name: String,
    pub title: Text,
    /// Its folder is the `labs/` of the handout.
    pub course: CourseKey,
    /// The announcements that a command or a lab has received.
    #[serde(default)]
    pub announced: BTreeSet<u64>,
    /// Identifies the class at any address. `None` until a server has sent it.
    #[serde(default)]
    pub class: Option<String>,
    /// The edition of the course that was fetched last.
    #[serde(default)]
    pub edition: Option<String>,
    /// Whether the student has been warned that the server refuses the record.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_record_refused: bool,
}

impl Membership {
    pub fn all() -> Result<Vec<Membership>, Failure> {
        let file = State::open()?.classes_file();
        match fs::read(&file) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
            Err(error) => Err(cannot_read(&file, &error)),
            // The parser's message could quote a token.
            Ok(bytes) => serde_json::from_slice(&bytes).map_err(|_| {
                Failure::usage(text!("{file} is damaged", file = file.display()))
                    .next(text!("delete it, then run labkit join with your link"))
            }),
        }
    }

    pub fn of(course: &CourseKey) -> Option<Membership> {
        Membership::all().ok()?.into_iter().find(|class| class.is_for(course))
    }

    pub fn is_for(&self, course: &CourseKey) -> bool {
        let owner = |course: &CourseKey| Owner { course: course.clone(), mode: Mode::Practice };
        owner(&self.course).is(&owner(course))
    }

    /// Changes the list of classes under a lock.
    pub fn change(change: impl FnOnce(&mut Vec<Membership>)) -> Result<(), Failure> {
        let file = State::open()?.classes_file();
        let _lock = lock(&file.with_extension("lock")).map_err(|error| cannot_write(&file, &error))?;
        let mut all = Membership::all()?;
        change(&mut all);
        let bytes = serde_json::to_vec_pretty(&all).expect("its paths are in UTF-8");
        write_atomically(&file, &bytes, 0o600).map_err(|error| cannot_write(&file, &error))
    }

    /// Records that the student has got the announcements of a pulse, and the identity of the class. After an error, the
    /// announcements are only shown again.
    pub fn note_pulse(&self, pulse: &Pulse) {
        let ids: BTreeSet<u64> = pulse.announcements.iter().map(|announcement| announcement.id).collect();
        if !ids.is_subset(&self.announced) || self.class != pulse.class {
            let _ = Membership::change(|all| {
                for class in all.iter_mut().filter(|class| class.is_for(&self.course)) {
                    class.announced.clone_from(&ids);
                    class.class.clone_from(&pulse.class);
                }
            });
        }
    }

    pub fn student(&self) -> Student {
        Student::Member(self.id.clone())
    }

    /// Returns the member's work in the labs and exams of the course. This claims the work from before joining.
    pub fn labs(&self) -> Vec<LabWork<'_>> {
        let mut labs = Vec::new();
        for (mode, folders) in self.folders() {
            if let Some(saved) = self.student().select(&folders, Continues::Any) {
                saved.claim(&self.id);
                labs.push(LabWork { class: self, is_exam: mode == Mode::Exam, saved: saved.clone() });
            }
        }
        labs
    }

    /// Whether a folder of the course is the member's.
    pub fn owns(&self, saved: &SavedWork) -> bool {
        match saved.claimant() {
            Some(claimant) => claimant == self.id,
            None => self.labs().iter().any(|work| work.saved.name == saved.name),
        }
    }

    /// Returns a warning for the work that is not sent, although it may be the member's.
    pub fn work_kept_apart(&self) -> Vec<Text> {
        let student = self.student();
        let groups = self.folders().into_iter();
        groups
            .flat_map(|(_, folders)| student.advice(&folders, student.select(&folders, Continues::Any)))
            .collect()
    }

    /// Returns the folders of all students in the course, grouped by lab and mode.
    fn folders(&self) -> Vec<(Mode, Vec<SavedWork>)> {
        let all = State::open().map(|state| SavedWork::all(&state)).unwrap_or_default();
        let labs: BTreeSet<&str> = all.iter().map(|saved| saved.lab.as_str()).collect();
        let mut groups = Vec::new();
        for mode in [Mode::Exam, Mode::Practice] {
            let owner = Owner { course: self.course.clone(), mode };
            groups.extend(labs.iter().map(|lab| (mode, owner.folders(&all, lab))));
        }
        groups
    }

    /// Sends all work that is waiting. Stops at the first error, so labs with work of a newer release come last.
    pub fn send_all(&self, pulse: &Pulse) -> Result<Standings, Failure> {
        let mut labs = self.labs();
        labs.sort_by_cached_key(|work| work.saved.read().is_err());
        let mut standings = Standings::new();
        for work in &labs {
            standings.insert(work.saved.name.clone(), work.send(pulse)?);
        }
        self.exchange_record_quietly();
        Ok(standings)
    }

    /// Merges this computer's record of misses and reviews with the server's. Warns once if the server refuses it.
    pub fn exchange_record(&self, screen: &Screen) {
        let Ok(RecordReply::Refused { reason }) = self.try_exchange_record() else { return };
        let was_warned = self.set_record_refused(true);
        if !was_warned {
            screen.warn(text!(
                "the class server has refused your record for reviews, so it stays on this computer. Your work and your points are not affected. The reason: {reason}"
            ));
        }
    }

    /// Exchanges the record without a screen. The next command that exchanges the record reports a refusal.
    pub fn exchange_record_quietly(&self) {
        let _ = self.try_exchange_record();
    }

    /// Sends the record and merges the reply. Callers ignore an error: no grade depends on the record, and the next exchange
    /// sends all of it again.
    fn try_exchange_record(&self) -> Result<RecordReply, Failure> {
        record::claim(&self.course, &self.id)?;
        let updated = record::update(&self.course, &self.student())?;
        let reply = self.server.exchange_record(updated.record.to_text())?;
        if let RecordReply::Lines(lines) = &reply {
            record::merge(&self.course, lines)?;
            if self.is_record_refused {
                self.set_record_refused(false);
            }
        }
        Ok(reply)
    }

    /// Stores whether the record is refused, and returns the value on disk before. An error only repeats the warning.
    fn set_record_refused(&self, is_refused: bool) -> bool {
        let mut was_refused = false;
        let _ = Membership::change(|all| {
            for class in all.iter_mut().filter(|class| class.is_for(&self.course)) {
                was_refused = std::mem::replace(&mut class.is_record_refused, is_refused);
            }
        });
        was_refused
    }

    /// Returns the state of each lab's work as of the last exchange, without asking the server.
    pub fn standings(&self) -> Standings {
        self.labs().iter().map(|work| (work.saved.name.clone(), work.standing())).collect()
    }
}

/// Before a lab starts: merges the server's work in this lab, and sends the work that is left in any. Without the server,
/// the lab starts with the work on this computer.
pub fn catch_up(screen: &Screen, owner: &Owner, saved: &SavedWork) {
    let Some(class) = Membership::of(&owner.course) else { return };
    let work = LabWork { class: &class, is_exam: owner.mode == Mode::Exam, saved: saved.clone() };
    if let Err(Failure { message, .. }) = exchange_before_start(screen, &work) {
        screen.warn(text!("starting with the work on this computer: {message}"));
    }
}

fn exchange_before_start(screen: &Screen, work: &LabWork<'_>) -> Result<(), Failure> {
    let lab = &work.saved.lab;
    let pulse = work.class.server.pulse(None, None)?;
    if pulse.revisions()?.contains_key(lab) && work.belongs(&pulse) {
        let has_moved = work.merge_fetched(&work.fetch()?)?;
        if has_moved {
            screen.print_error(text!("Fetched your work from the class server."));
        }
    }
    if let Some(warning) = work.send(&pulse)?.warning(lab) {
        screen.warn(warning);
    }
    work.class.send_all(&pulse)?;
    Ok(())
}

/// Sends what is left in a course, and warns if that fails. Returns `None` if the course has no class.
pub fn send_rest(screen: &Screen, course: &CourseKey) -> Option<Standings> {
    let class = Membership::of(course)?;
    let standings = class.standings();
    if standings.values().all(|standing| *standing != Standing::Waiting) {
        class.exchange_record(screen);
        return Some(standings);
    }
    let sent = class.server.pulse(None, None).and_then(|pulse| class.send_all(&pulse));
    Some(sent.unwrap_or_else(|Failure { message, .. }| {
        screen.warn(text!(
            "some work has not reached the class server; to send it later, run labkit join: {message}"
        ));
        class.standings()
    }))
}

/// Identifies the person at the terminal. `given` is the ID of the command line.
pub fn student_of(course: &CourseKey, given: Option<String>) -> Student {
    if let Some(class) = Membership::of(course) {
        return Student::Member(class.id);
    }
    given.or_else(|| remembered_student(course)).map_or(Student::Anonymous, Student::Named)
}
