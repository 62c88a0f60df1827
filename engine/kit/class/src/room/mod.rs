//! The running class: its course, its settings, and a session for each student.
//!
//! - `roster` and `policy`: the two files that it follows.

mod policy;
mod roster;

use std::collections::BTreeMap;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Instant;

use jiff::Timestamp;
use labkit_course::Lab;
use labkit_gradebook::KnownLab;
use labkit_grader::class_folder::{Member, Window, read_settings};
use labkit_grader::desk::Desk;
use labkit_text::{Language, Text, text};
use parking_lot::Mutex;
use warp::http::StatusCode;

use crate::code::{self, Guess, Guesses};
use crate::folder::{Author, Change, Folder, Settings};
use crate::grader::Grader;
use crate::policy::Policy;
use crate::refusal::Refusal;
use crate::secrets::{is_same_token, key_of};
use crate::session::Session;
use crate::token_bucket::{Rate, TokenBucket};
use crate::work::{Store, Summary};

pub(crate) type SharedSession = Arc<Mutex<Session>>;

/// The largest number of students in a workshop.
pub(crate) const WORKSHOP_MAX: usize = 2000;

/// A whole workshop can join at once. After that, new participants are slowed down.
const JOINING_RATE: Rate = Rate { per_second: 10.0, burst: WORKSHOP_MAX as f64 };

/// On a full disk, every computer of the class tries again and again.
const STORAGE_WARNING_RATE: Rate = Rate { per_second: 1.0 / 60.0, burst: 1.0 };

/// The program that runs the server. It builds books and grades in other processes.
pub trait Host: Send + Sync {
    /// Shows a warning to the instructor.
    fn warn(&self, warning: Text);

    /// Brings a folder's gradebook up to date.
    fn grade(&self, folder: &Folder, language: Language) -> Result<(), Text>;

    /// Opens the desk for the class's results in a lab, with the lab as its files are now.
    fn open_desk(&self, lab: &str, language: Language) -> Result<Desk, Text>;

    /// Saves the examples of the desk's decisions in a lab. Returns the warnings about them.
    fn save_examples(&self, lab: &str, language: Language) -> Vec<Text>;

    /// If the course has changed or a lab has been released since the last call, builds the books and returns the course.
    fn changed_course(&self) -> Option<Result<Course, Text>>;
}

/// The host of a room that only tries a change.
struct NoHost;

impl Host for NoHost {
    fn warn(&self, _: Text) {}

    fn grade(&self, _: &Folder, _: Language) -> Result<(), Text> {
        Ok(())
    }

    fn open_desk(&self, _: &str, _: Language) -> Result<Desk, Text> {
        Err(Refusal::not_found().message)
    }

    fn save_examples(&self, _: &str, _: Language) -> Vec<Text> {
        Vec::new()
    }

    fn changed_course(&self) -> Option<Result<Course, Text>> {
        None
    }
}

/// The course of a class, as its books were built last.
#[derive(Clone)]
pub struct Course {
    pub title: Text,
    /// It changes whenever the students' copy of the course does.
    pub edition: String,
    pub labs: Vec<Arc<ClassLab>>,
}

/// A lab of the course, with its role in the class.
#[derive(Debug)]
pub struct ClassLab {
    pub known: KnownLab,
    pub lab: Lab,
    pub is_exam: bool,
    /// Whether the students' book lacks it.
    pub is_withheld: bool,
}

/// The state of a class server, which all requests share.
pub struct Room {
    pub(crate) folder: Folder,
    pub(crate) host: Box<dyn Host>,
    course: Mutex<Arc<Course>>,
    settings: Mutex<Arc<Settings>>,
    sessions: Mutex<BTreeMap<String, SharedSession>>,
    /// The most extra time of any member. A student's request cannot ask the sessions, because it has locked one.
    extra_minutes_max: AtomicU32,
    /// The last policy without a mistake.
    pub(crate) policy: Mutex<Arc<Policy>>,
    /// Held while the settings are written, so that their readers do not wait for the disk.
    editing_settings: Mutex<()>,
    /// Held while the policy's file is read or written.
    editing_policy: Mutex<Option<policy::WallEdits>>,
    /// Held while the desk reads or changes a lab.
    pub(crate) using_desk: Mutex<()>,
    pub(crate) grader: Grader,
    pub(crate) problems: Mutex<BTreeMap<Subject, Text>>,
    /// Limits how fast participants are added to a workshop.
    pub(crate) joining: Mutex<TokenBucket>,
    guesses: Mutex<Guesses>,
    storage_warnings: Mutex<TokenBucket>,
}

/// What a problem on the wall is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Subject {
    Roster,
    Policy,
    Course,
    Grading,
}

/// Who has sent a request.
pub(crate) enum Caller {
    /// The instructor or an assistant.
    Staff(Author),
    /// Somebody with the workshop's link or code, who has no name yet.
    Guest,
    /// `link` is the member whose link was used. It differs from that of the session if the two were merged.
    Student { session: SharedSession, link: Box<Member> },
}

/// The sessions of all members of a class.
pub(crate) struct AllSessions {
    pub sessions: Vec<SharedSession>,
    /// Warnings about members whose files are damaged.
    pub damage: Vec<Text>,
}

impl ClassLab {
    pub(crate) fn name(&self) -> &str {
        &self.known.name
    }
}

impl Room {
    /// Opens a class at an address. `language` is that of the gradebook's files.
    pub fn open(
        folder: Folder,
        host: Box<dyn Host>,
        course: Course,
        url: &str,
        language: Language,
    ) -> io::Result<Room> {
        folder.tidy()?;
        let (stored, recovery) = read_settings::<Settings>(folder.path())?;
        let mut settings = stored.clone().served_at(url, !folder.members()?.all.is_empty());
        let minutes_of = |name: &str| Some(course.labs.iter().find(|lab| lab.name() == name)?.lab.minutes);
        folder.convert_earlier(&mut settings, minutes_of)?;
        // A server must be able to start on a full disk, unless its links would be wrong.
        let links_have_changed = stored.url != settings.url || stored.staff_token != settings.staff_token;
        let tolerate = |written: io::Result<()>| if links_have_changed { written } else { Ok(()) };
        tolerate(folder.store_settings(&settings))?;
        tolerate(folder.write_links())?;
        let now = Instant::now();
        let room = Room {
            grader: Grader::new(&folder, language),
            folder,
            host,
            course: Mutex::new(Arc::new(course)),
            settings: Mutex::new(Arc::new(settings)),
            sessions: Mutex::default(),
            extra_minutes_max: AtomicU32::new(0),
            policy: Mutex::default(),
            editing_settings: Mutex::default(),
            editing_policy: Mutex::default(),
            using_desk: Mutex::default(),
            problems: Mutex::default(),
            joining: Mutex::new(TokenBucket::full(JOINING_RATE, now)),
            guesses: Mutex::new(Guesses::new(now)),
            storage_warnings: Mutex::new(TokenBucket::full(STORAGE_WARNING_RATE, now)),
        };
        if let Some(warning) = recovery {
            room.host.warn(warning.clone());
            room.record(Change::new(&Author::File, warning));
        }
        room.reload_roster();
        room.reload_policy();
        let damage = room.load_sessions()?.damage;
        for warning in damage.into_iter().chain(room.notice_of_move()) {
            room.host.warn(warning);
        }
        Ok(room)
    }

    /// Opens a copy of this class, which nobody serves.
    pub(crate) fn in_folder(&self, copy: Folder, language: Language) -> io::Result<Room> {
        Room::open(copy, Box::new(NoHost), Course::clone(&self.course()), &self.settings().url, language)
    }

    pub fn wall_link(&self) -> String {
        let settings = self.settings();
        settings.staff_link(&settings.staff_token)
    }

    pub fn workshop_link(&self) -> Option<String> {
        let settings = self.settings();
        Some(settings.join_link(settings.workshop_token.as_ref()?))
    }

    /// The workshop's address with its code, which people can type.
    pub fn short_link(&self) -> Option<String> {
        let settings = self.settings();
        Some(format!("{}{}", settings.url, settings.workshop_code.as_ref()?))
    }

    /// Tells the instructor what to do if the class has a new address.
    pub(crate) fn notice_of_move(&self) -> Option<Text> {
        let settings = self.settings();
        let former = settings.former_url.as_ref()?;
        let url = &settings.url;
        let advice = if settings.workshop_token.is_some() {
            text!(
                "Show the new link. A participant who joins again under the same name can be merged on the wall, under Students."
            )
        } else {
            text!("Send the students their new links, which are in links.csv.")
        };
        Some(text!(
            "The class has moved from {former} to {url}, so the links with the former address no longer work. The students keep their work. {advice} A page that is still open asks for the new address, and takes its unsent work along."
        ))
    }

    pub(crate) fn settings(&self) -> Arc<Settings> {
        Arc::clone(&self.settings.lock())
    }

    /// Changes the settings. They stay as they were if the change is refused or cannot be stored.
    pub(crate) fn change_settings<T>(
        &self,
        change: impl FnOnce(&mut Settings) -> Result<T, Refusal>,
    ) -> Result<T, Refusal> {
        let _editing = self.editing_settings.lock();
        let mut changed = Settings::clone(&self.settings());
        let result = change(&mut changed)?;
        self.folder.store_settings(&changed)?;
        *self.settings.lock() = Arc::new(changed);
        Ok(result)
    }

    /// Records a change that has been made. The grades may depend on it.
    pub(crate) fn record(&self, change: Change) {
        if let Err(error) = self.folder.record(change) {
            let name = self.folder.changes_file();
            self.host.warn(text!(
                "cannot write {name}: {error}",
                name = name.display(),
                error = Text::of_io_error(&error)
            ));
        }
        self.grader.grade_now();
    }

    /// Saves the examples of the desk in a lab. The warnings are also recorded, because nobody may be waiting for them.
    pub(crate) fn save_examples(&self, lab: &str, language: Language) -> Vec<Text> {
        let _using = self.using_desk.lock();
        let warnings = self.host.save_examples(lab, language);
        for warning in &warnings {
            self.host.warn(text!("{lab}: {warning}"));
            self.record(Change::new(&Author::File, warning.clone()).in_lab(lab));
        }
        warnings
    }

    /// Tells the instructor too if a request was refused because of the disk.
    pub(crate) fn report_refusal(&self, refusal: &Refusal) {
        if refusal.status == StatusCode::INSUFFICIENT_STORAGE
            && self.storage_warnings.lock().take(Instant::now())
        {
            self.host.warn(text!(
                "a request was refused because of the folder {folder}: {why}",
                folder = self.folder.path().display(),
                why = refusal.message.clone()
            ));
        }
    }

    /// Shows a problem on the wall and in the terminal, or takes it off the wall.
    pub(crate) fn set_problem(&self, subject: Subject, problem: Option<Text>) {
        let mut problems = self.problems.lock();
        match problem {
            Some(problem) if problems.get(&subject) == Some(&problem) => {}
            Some(problem) => {
                self.host.warn(problem.clone());
                problems.insert(subject, problem);
            }
            None => {
                problems.remove(&subject);
            }
        }
    }

    pub(crate) fn course(&self) -> Arc<Course> {
        Arc::clone(&self.course.lock())
    }

    pub(crate) fn replace_course(&self, course: Course) {
        *self.course.lock() = Arc::new(course);
        // A summary describes the work by the tasks of its lab.
        for session in self.known_sessions() {
            session.lock().work.clear();
        }
    }

    pub(crate) fn lab(&self, name: &str) -> Result<Arc<ClassLab>, Refusal> {
        self.course().labs.iter().find(|lab| lab.name() == name).cloned().ok_or_else(Refusal::not_found)
    }

    /// Opens a student's stored work in a lab.
    pub(crate) fn store<'a>(&'a self, session: &'a mut Session, lab: &'a ClassLab) -> Store<'a> {
        Store {
            folder: session.member.folder(self.folder.path()),
            lab: lab.name(),
            is_exam: lab.is_exam,
            tasks: &lab.lab.tasks,
            cache: session.work.entry(lab.name().to_owned()).or_default(),
            warn: Box::new(|warning| self.host.warn(warning)),
        }
    }

    /// Returns `None` if the student has no work in the lab. Unreadable work is reported, and does not stop the wall.
    pub(crate) fn summary<'a>(&self, session: &'a mut Session, lab: &ClassLab) -> Option<&'a Summary> {
        if !session.work.contains_key(lab.name()) {
            self.store(session, lab).refresh();
        }
        session.work.get(lab.name())?.summary.as_deref()
    }

    /// Finds the owner of a token, and counts the request.
    pub(crate) fn caller(&self, token: &str, address: Option<IpAddr>) -> Result<Caller, Refusal> {
        let settings = self.settings();
        if is_same_token(&settings.staff_token, token) {
            return Ok(Caller::Staff(Author::Instructor));
        }
        if let Some(assistant) =
            settings.assistants.iter().find(|assistant| is_same_token(&assistant.token, token))
        {
            return Ok(Caller::Staff(Author::Assistant(assistant.name.clone())));
        }
        if settings.workshop_token.as_ref().is_some_and(|expected| is_same_token(expected, token)) {
            return Ok(Caller::Guest);
        }
        if let Some((expected, typed)) = settings.workshop_code.as_ref().zip(code::parse(token)) {
            return match self.guesses.lock().check(expected, &typed, address, Instant::now()) {
                Guess::Right => Ok(Caller::Guest),
                Guess::Wrong => Err(Refusal::wrong_code()),
                Guess::OverLimit => Err(Refusal::too_many_codes()),
            };
        }
        let link = self.folder.member(key_of(token))?;
        let link =
            link.filter(|member| is_same_token(&member.token, token)).ok_or_else(Refusal::dead_link)?;
        let session = self.session_behind(&link)?;
        if !session.lock().requests.take(Instant::now()) {
            return Err(Refusal::busy());
        }
        Ok(Caller::Student { session, link: Box::new(link) })
    }

    /// Returns the session that a member's link leads to.
    pub(crate) fn session_behind(&self, link: &Member) -> Result<SharedSession, Refusal> {
        let member = match &link.merged_into {
            Some(key) => self.folder.member(key)?.ok_or_else(Refusal::dead_link)?,
            None => link.clone(),
        };
        Ok(self.session_of(member))
    }

    /// Returns a student's session with the member as it is on the disk.
    pub(crate) fn session_of(&self, member: Member) -> SharedSession {
        self.extra_minutes_max.fetch_max(member.extra_minutes, Ordering::Relaxed);
        let new = || Arc::new(Mutex::new(Session::new(member.clone())));
        let session = Arc::clone(self.sessions.lock().entry(member.key().to_owned()).or_insert_with(new));
        session.lock().update(member);
        session
    }

    /// Reads all members from the disk, and updates their sessions. Drops those of forgotten students.
    pub(crate) fn load_sessions(&self) -> io::Result<AllSessions> {
        let known: Vec<String> = self.sessions.lock().keys().cloned().collect();
        let members = self.folder.members()?;
        for key in known {
            if members.all.binary_search_by_key(&key.as_str(), Member::key).is_err() {
                self.sessions.lock().remove(&key);
            }
        }
        let extra_minutes_max = members.all.iter().map(|member| member.extra_minutes).max();
        self.extra_minutes_max.store(extra_minutes_max.unwrap_or(0), Ordering::Relaxed);
        let sessions = members.all.into_iter().map(|member| self.session_of(member)).collect();
        Ok(AllSessions { sessions, damage: members.damage })
    }

    /// Returns the sessions without reading the disk.
    pub(crate) fn known_sessions(&self) -> Vec<SharedSession> {
        self.sessions.lock().values().cloned().collect()
    }

    /// Returns the time after which nobody works on an exam, if it has any times.
    pub(crate) fn last_end_of_exam(&self, lab: &str) -> Option<Timestamp> {
        self.settings().exams.get(lab)?.last_end(self.extra_minutes_max.load(Ordering::Relaxed))
    }

    /// Returns a student's current or next time in an exam, else the last one.
    pub(crate) fn exam_window(&self, lab: &ClassLab, member: &Member, now: Timestamp) -> Option<Window> {
        if !lab.is_exam || member.has_left() {
            return None;
        }
        self.settings().exams.get(lab.name())?.window_at(member, now)
    }
}
