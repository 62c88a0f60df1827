//! The running class: its course, and what the server remembers about each student.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::time::Instant;

use jiff::{SignedDuration, Timestamp};
use labkit_grader::Student;
use labkit_grader::class_work::EXAM_GRACE;
use labkit_lab::{Lab, Language, Release, Text};
use parking_lot::Mutex;

use crate::folder::{ExamTimes, Folder, KEY_LENGTH, Seat, Settings, digest, is_same_token, secret};
use crate::refusal::Refusal;
use crate::work::{Cache, Store, Summary};

/// The requests that one link can send in a second, and at once.
const RATE: f64 = 10.0;
const BURST: f64 = 100.0;

pub struct Course {
    pub title: Text,
    pub labs: Vec<ClassLab>,
    /// Shows a warning to the instructor.
    pub warn: Box<dyn Fn(Text) + Send + Sync>,
    /// Grades the folder, and returns `gradebook.csv`.
    pub grade: Box<dyn Fn(Language) -> Result<Vec<u8>, Text> + Send + Sync>,
}

#[derive(Debug)]
pub struct ClassLab {
    pub number: String,
    pub lab: Lab,
    pub is_exam: bool,
}

pub struct Room {
    pub(crate) folder: Folder,
    pub(crate) course: Course,
    settings: Mutex<Settings>,
    desks: Mutex<BTreeMap<String, Arc<Mutex<Desk>>>>,
    /// Held while a workshop's participant is added.
    pub(crate) joining: Mutex<Allowance>,
    /// Held while the folder is graded.
    pub(crate) grading: Mutex<()>,
}

/// What the server remembers about a student. Only the work survives a restart.
#[derive(Debug)]
pub(crate) struct Desk {
    pub seat: Seat,
    /// By lab. A lab is missing until its work is first needed.
    work: BTreeMap<String, Cache>,
    pub seen: Option<Timestamp>,
    pub hand: Option<Timestamp>,
    pub open_lab: Option<String>,
    /// By the key of the quiz.
    pub votes: BTreeMap<String, Vote>,
    allowance: Allowance,
}

#[derive(Debug)]
pub(crate) struct Vote {
    pub question: String,
    pub choice: String,
    pub at: Timestamp,
}

/// Who has sent a request.
pub(crate) enum Caller {
    Staff,
    /// Somebody with the workshop's link, who has no name yet.
    Guest,
    Student(Arc<Mutex<Desk>>),
}

/// A token bucket.
#[derive(Debug)]
pub(crate) struct Allowance {
    left: f64,
    most: f64,
    at: Instant,
}

impl Allowance {
    fn new(most: f64) -> Allowance {
        Allowance { left: most, most, at: Instant::now() }
    }

    pub fn take(&mut self) -> Result<(), Refusal> {
        self.left = (self.left + RATE * self.at.elapsed().as_secs_f64()).min(self.most);
        self.at = Instant::now();
        if self.left < 1.0 {
            return Err(Refusal::busy());
        }
        self.left -= 1.0;
        Ok(())
    }
}

impl ClassLab {
    pub(crate) fn name(&self) -> &str {
        &self.lab.metadata.name
    }
}

impl Room {
    /// The largest number of students in a workshop.
    pub(crate) const WORKSHOP_MAX: usize = 2000;

    /// Opens a class at an address. A new class without a roster is a workshop.
    pub fn open(folder: Folder, course: Course, roster: &[Student], url: &str) -> io::Result<Room> {
        let mut settings = folder.settings()?;
        let before = serde_json::to_vec(&settings)?;
        if settings.staff_token.is_empty() {
            (settings.staff_token, settings.workshop_token) = (secret(), Some(secret()));
        }
        settings.workshop_token.take_if(|_| !roster.is_empty());
        settings.url = url.to_owned();
        // A server must be able to start on a full disk, so it writes only what has changed.
        let has_changed = serde_json::to_vec(&settings)? != before;
        let last_release = settings.made_with.replace(Release::current());
        if has_changed {
            folder.store_settings(&settings)?;
        } else if last_release != settings.made_with {
            // If this fails, the next write of the settings records the release.
            let _ = folder.store_settings(&settings);
        }
        folder.enroll(roster)?;
        folder.write_links().or_else(|error| if has_changed { Err(error) } else { Ok(()) })?;
        let joining = Mutex::new(Allowance::new(Room::WORKSHOP_MAX as f64));
        Ok(Room {
            folder,
            course,
            settings: Mutex::new(settings),
            desks: Mutex::default(),
            joining,
            grading: Mutex::default(),
        })
    }

    pub fn wall_link(&self) -> String {
        let settings = self.settings();
        format!("{}#staff={}", settings.url, settings.staff_token)
    }

    pub fn workshop_link(&self) -> Option<String> {
        let settings = self.settings();
        Some(settings.join_link(settings.workshop_token.as_ref()?))
    }

    pub(crate) fn settings(&self) -> Settings {
        self.settings.lock().clone()
    }

    /// Changes the settings. They stay as they were if they cannot be stored.
    pub(crate) fn change_settings(&self, change: impl FnOnce(&mut Settings)) -> io::Result<()> {
        let mut settings = self.settings.lock();
        let mut changed = settings.clone();
        change(&mut changed);
        self.folder.store_settings(&changed)?;
        *settings = changed;
        Ok(())
    }

    pub(crate) fn lab(&self, name: &str) -> Result<&ClassLab, Refusal> {
        self.course.labs.iter().find(|lab| lab.name() == name).ok_or_else(Refusal::not_found)
    }

    pub(crate) fn store<'a>(&'a self, desk: &'a mut Desk, lab: &'a ClassLab) -> Store<'a> {
        Store {
            folder: self.folder.of_student(desk.seat.key()),
            lab: lab.name(),
            is_exam: lab.is_exam,
            tasks: &lab.lab.tasks,
            cache: desk.work.entry(lab.name().to_owned()).or_default(),
            warn: &*self.course.warn,
        }
    }

    /// Returns `None` if the student has no work in the lab. Unreadable work is reported, and does not stop the wall.
    pub(crate) fn summary<'a>(&self, desk: &'a mut Desk, lab: &ClassLab) -> Option<&'a Summary> {
        if !desk.work.contains_key(lab.name()) {
            self.store(desk, lab).refresh();
        }
        desk.work.get(lab.name())?.summary.as_deref()
    }

    /// Finds the owner of a token, and counts the request.
    pub(crate) fn caller(&self, token: &str) -> Result<Caller, Refusal> {
        {
            let settings = self.settings.lock();
            if is_same_token(&settings.staff_token, token) {
                return Ok(Caller::Staff);
            }
            if settings.workshop_token.as_ref().is_some_and(|own| is_same_token(own, token)) {
                return Ok(Caller::Guest);
            }
        }
        let seat = self.folder.seat(token.get(..KEY_LENGTH).unwrap_or_default())?;
        let seat = seat.filter(|seat| is_same_token(&seat.token, token)).ok_or_else(Refusal::dead_link)?;
        let desk = self.desk_of(seat);
        desk.lock().allowance.take()?;
        Ok(Caller::Student(desk))
    }

    /// Returns a student's desk with the seat as it is on the disk.
    pub(crate) fn desk_of(&self, seat: Seat) -> Arc<Mutex<Desk>> {
        let new = || {
            Arc::new(Mutex::new(Desk {
                seat: seat.clone(),
                work: BTreeMap::new(),
                seen: None,
                hand: None,
                open_lab: None,
                votes: BTreeMap::new(),
                allowance: Allowance::new(BURST),
            }))
        };
        let shared = Arc::clone(self.desks.lock().entry(seat.key().to_owned()).or_insert_with(new));
        let mut desk = shared.lock();
        // Another token may mean that the student was forgotten and has joined again.
        if desk.seat.token != seat.token {
            desk.work.clear();
        }
        desk.seat = seat;
        drop(desk);
        shared
    }

    /// Returns the desks of all students, and drops those of students who were forgotten.
    pub(crate) fn desks(&self) -> io::Result<Vec<Arc<Mutex<Desk>>>> {
        let keys = self.folder.keys()?;
        self.desks.lock().retain(|key, _| keys.binary_search(key).is_ok());
        Ok(self.folder.seats()?.into_iter().map(|seat| self.desk_of(seat)).collect())
    }

    /// Returns the start and the end of an exam for a student with this extra time. `None` until it is scheduled.
    pub(crate) fn exam_times(&self, lab: &ClassLab, extra_minutes: u32) -> Option<(Timestamp, Timestamp)> {
        let ExamTimes { opens, closes } = *self.settings.lock().exams.get(lab.name())?;
        let after =
            |time: Timestamp, minutes: u32| time.checked_add(SignedDuration::from_mins(minutes.into())).ok();
        Some((opens?, after(closes.or_else(|| after(opens?, lab.lab.minutes))?, extra_minutes)?))
    }

    /// Returns the last moment at which a student's work in an exam is on time.
    pub(crate) fn exam_due(&self, lab: &ClassLab, seat: &Seat) -> Option<Timestamp> {
        if !lab.is_exam {
            return None;
        }
        let (_, closes) = self.exam_times(lab, seat.extra_minutes)?;
        closes.checked_add(EXAM_GRACE).ok()
    }

    pub(crate) fn has_opened(&self, lab: &ClassLab) -> bool {
        self.exam_times(lab, 0).is_some_and(|(opens, _)| opens <= Timestamp::now())
    }

    /// Decides whether the files of an exam are served to the holder of a token or of a [`pass`].
    pub(crate) fn admit_to_exam(&self, lab: &str, credential: &str) -> Result<(), Refusal> {
        let fits = |token: &str| is_same_token(token, credential) || is_same_token(&pass(token), credential);
        let lab = self.lab(lab).ok().filter(|lab| lab.is_exam);
        if fits(&self.settings.lock().staff_token) {
            return lab.map(drop).ok_or_else(Refusal::not_found);
        }
        let seat = self.folder.seat(credential.get(..KEY_LENGTH).unwrap_or_default())?;
        seat.filter(|seat| fits(&seat.token)).ok_or_else(Refusal::dead_link)?;
        lab.filter(|lab| self.has_opened(lab)).map(drop).ok_or_else(Refusal::not_open)
    }
}

/// Derives the value of the cookie that opens an exam's pages. Browsers send a cookie to every port of a host, so it must
/// open nothing else.
pub(crate) fn pass(token: &str) -> String {
    format!("{}{}", token.get(..KEY_LENGTH).unwrap_or_default(), digest(token.as_bytes(), 32))
}
