//! A terminal's side of a class server: which classes this computer has joined, and the exchange of work with them.
//!
//! - [`server`]: the requests. [`handout`]: unpacks a course. [`work`]: sends and fetches the work in one lab.
//!
//! Invariants: the token is stored only in `classes.json`, which only its owner can read, and is part of no message.
//! Work from the server replaces no work that the server does not have, unless the student chooses so.

pub mod handout;
pub mod server;
pub mod work;

use std::collections::BTreeSet;
use std::{fs, io};

use labkit_lab::{Mode, Text, text};
use labkit_live::{Failure, Screen};
use serde::{Deserialize, Serialize};

use crate::course::SelectedLab;
use crate::course_key::CourseKey;
use crate::files::{cannot_read, cannot_write, write_atomically};
use crate::journal::Journals;
use crate::state::{State, lock};
use crate::work_folder::{self, Owner};
use server::{Pulse, Server};
use work::{LabWork, Standing};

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
        Membership::all().ok()?.into_iter().find(|own| own.is_for(course))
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

    /// Records that the student has got the announcements of a pulse. After an error, they are only shown again.
    pub fn note_announcements(&self, pulse: &Pulse) {
        let ids: BTreeSet<u64> = pulse.announcements.iter().map(|announcement| announcement.id).collect();
        if !ids.is_subset(&self.announced) {
            let _ = Membership::change(|all| {
                let own = all.iter_mut().filter(|own| own.is_for(&self.course));
                own.for_each(|own| own.announced.clone_from(&ids));
            });
        }
    }

    /// Returns the labs and exams of the course that were started on this computer.
    pub fn labs(&self) -> Vec<LabWork<'_>> {
        let all = State::open().map(|state| work_folder::all(&state)).unwrap_or_default();
        let own = |(lab, journals): (String, Journals)| {
            let owns = |mode: &Mode| Owner { course: self.course.clone(), mode: *mode }.owns(&journals);
            let mode = [Mode::Practice, Mode::Exam].into_iter().find(owns)?;
            Some(LabWork { class: self, lab, is_exam: mode == Mode::Exam, journals })
        };
        all.into_iter().filter_map(own).collect()
    }

    /// Sends all work that is waiting. Stops at the first error, so labs with work of a newer release come last.
    pub fn send_all(&self, pulse: &Pulse) -> Result<(), Failure> {
        let mut labs = self.labs();
        labs.sort_by_cached_key(|work| work.journals.check_release().is_err());
        labs.iter().try_for_each(|work| work.send(pulse))
    }

    /// Sends a pulse and all work that is waiting.
    pub fn exchange(&self) -> Result<Pulse, Failure> {
        let pulse = self.server.pulse(None, None)?;
        self.send_all(&pulse).map(|()| pulse)
    }
}

/// Before a lab starts: sends the work that is left, and fetches newer work in this lab. Without the server, the lab
/// starts with the work on this computer.
pub fn catch_up(screen: &Screen, found: &SelectedLab, journals: &Journals) {
    let (owner, lab) = (found.owner(), found.folder.name().to_owned());
    let Some(class) = Membership::of(&owner.course) else { return };
    let work = LabWork { class: &class, lab, is_exam: owner.mode == Mode::Exam, journals: journals.clone() };
    let caught_up = class.exchange().and_then(|pulse| match work.standing(Some(&pulse)) {
        Standing::Behind => {
            work.fetch(screen, &found.folder)?;
            screen.print_error(text!("Fetched your work from the class server."));
            Ok(())
        }
        standing => {
            standing.warning(&work.lab).into_iter().for_each(|warning| screen.warn(warning));
            Ok(())
        }
    });
    if let Err(Failure { message, .. }) = caught_up {
        screen.warn(text!("starting with the work on this computer: {message}"));
    }
}

/// Sends what is left in a course, and warns if that fails. Returns the class, if the course has one.
pub fn send_rest(screen: &Screen, course: &CourseKey) -> Option<Membership> {
    let class = Membership::of(course)?;
    let is_waiting = || class.labs().iter().any(|work| work.standing(None) == Standing::Waiting);
    if is_waiting()
        && let Err(Failure { message, .. }) = class.exchange()
    {
        screen.warn(text!(
            "some work has not reached the class server; to send it later, run labkit join: {message}"
        ));
    }
    Some(class)
}
