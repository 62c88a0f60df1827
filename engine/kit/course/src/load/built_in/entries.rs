//! Resolves the entries of `course.yaml` that begin with `builtin:`, and reports those that cannot work.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{Part, did_you_mean};
use labkit_text::{Text, text};

use super::definition::InvalidEntry;
use super::{BuiltInCourse, ReferredLab, definition};
use crate::course::{BUILT_IN_FOLDER, BUILT_IN_PREFIX, Course, CourseSession, LabEntry};
use crate::drills;
use crate::load::drills::is_drill;
use crate::load::reader::LoadedFile;
use crate::load::{missing_lab, references};
use crate::source::{Files, join};

/// The shortest word that is looked for inside the built-in names, in bytes.
const PARTIAL_NAME_MIN: usize = 4;

/// A course whose entries are all folders.
pub(super) struct Resolved {
    pub course: Course,
    /// The built-in labs, by name.
    pub labs: BTreeMap<String, ReferredLab>,
    pub chapters: Vec<BorrowedChapter>,
    /// Whether the course has the entry `builtin:drills`.
    pub has_drills: bool,
}

/// States that a session of the course takes the pages of a built-in session.
pub(super) struct BorrowedChapter {
    pub session: String,
    pub built_in_session: String,
}

/// Replaces each `builtin:` entry by folders. Returns `None` for a course that refers to nothing built in.
pub(super) fn resolve(
    own: &dyn Files,
    built_in: &BuiltInCourse,
    written: &LoadedFile<Course>,
) -> Result<Option<Resolved>, Vec<Diagnostic>> {
    let course = &written.typed;
    let lacks_prefix = |entry: &LabEntry| {
        built_in.exact_name(&entry.lab).is_some() && missing_lab(own, &entry.lab).is_some()
    };
    if !course.entries().any(|entry| entry.built_in().is_some() || lacks_prefix(entry))
        && course.sessions.iter().all(|session| session.chapter.is_none())
    {
        return Ok(None);
    }
    let resolved = Resolved {
        course: Course { sessions: Vec::new(), ..course.clone() },
        labs: BTreeMap::new(),
        chapters: Vec::new(),
        has_drills: false,
    };
    let mut resolver =
        Resolver { own, built_in, written, resolved, problems: references::check_course(written) };
    for (index, session) in course.sessions.iter().enumerate() {
        resolver.session(&format!("/sessions/{index}"), session);
    }
    if resolver.problems.is_empty() && resolver.resolved.course.sessions.is_empty() {
        resolver.report("/sessions", text!("the course has no labs"), built_in.suggestion(""));
    }
    if resolver.problems.is_empty() { Ok(Some(resolver.resolved)) } else { Err(resolver.problems) }
}

struct Resolver<'a> {
    own: &'a dyn Files,
    built_in: &'a BuiltInCourse,
    written: &'a LoadedFile<Course>,
    resolved: Resolved,
    problems: Vec<Diagnostic>,
}

impl Resolver<'_> {
    fn report(&mut self, pointer: &str, message: Text, help: Text) {
        self.problems.push(self.written.document.problem(pointer, Part::Value, message).with_help(help));
    }

    fn session(&mut self, at: &str, session: &CourseSession) {
        let built_in = self.built_in;
        let mut labs = Vec::new();
        for (index, entry) in session.labs.iter().enumerate() {
            labs.extend(self.entry(&format!("{at}/labs/{index}"), entry));
        }
        let named = session.chapter.as_deref().map(|name| name.trim_start_matches(BUILT_IN_PREFIX));
        if let Some(name) = named.filter(|name| built_in.session(name).is_none()) {
            let help = text!("write a name such as `builtin:session-2`");
            self.report(&format!("{at}/chapter"), text!("there is no built-in session `{name}`"), help);
        }
        // Without `chapter`, the session takes the pages of the whole sessions among its entries.
        let sources = match named {
            Some(name) => vec![name],
            None => session.labs.iter().filter_map(LabEntry::built_in).collect(),
        };
        for source in sources {
            if built_in.session(source).is_some() {
                self.resolved.chapters.push(BorrowedChapter {
                    session: session.id.clone(),
                    built_in_session: source.to_owned(),
                });
            }
        }
        // A session with only `builtin:drills` has no place in the book.
        if !labs.is_empty() || session.labs.is_empty() || !session.pages.is_empty() {
            self.resolved.course.sessions.push(CourseSession { labs, chapter: None, ..session.clone() });
        }
    }

    /// Returns the folders that an entry stands for.
    fn entry(&mut self, at: &str, entry: &LabEntry) -> Vec<LabEntry> {
        let built_in = self.built_in;
        let course = &self.written.typed;
        let Some(name) = entry.built_in() else {
            if let Some((message, help)) = missing_lab(self.own, &entry.lab) {
                let help = match built_in.exact_name(&entry.lab) {
                    Some(name) => text!("for the built-in one, write `builtin:{name}`"),
                    None => help,
                };
                self.report(&format!("{at}/lab"), message, help);
            }
            return vec![entry.clone()];
        };
        if name == drills::FOLDER {
            self.drills(at, entry);
            return Vec::new();
        }
        if let Some(session) = built_in.session(name) {
            return self.session_entry(at, name, entry, session);
        }
        if built_in.exact_name(name) != Some(name) {
            let message = text!("there is no built-in lab `{name}`");
            self.report(&format!("{at}/lab"), message, built_in.suggestion(name));
            return Vec::new();
        }
        if course.entries().any(|other| other.built_in().is_none() && other.name() == name) {
            let message = text!("the course also has a lab of its own named `{name}`");
            self.report(&format!("{at}/lab"), message, text!("remove one of the two, or rename yours"));
        }
        if entry.points.is_some() || !entry.tasks.is_empty() {
            let original = built_in.merged_lab_files(name).unwrap_or_default();
            if let Err(InvalidEntry { field, message, help }) = definition::check(&original, entry) {
                self.report(&format!("{at}/{field}"), message, help);
            }
        }
        vec![self.add(entry.clone())]
    }

    /// Returns the labs of a built-in session, apart from those that have an entry of their own.
    fn session_entry(
        &mut self,
        at: &str,
        name: &str,
        entry: &LabEntry,
        session: &CourseSession,
    ) -> Vec<LabEntry> {
        if let Some(field) = entry.changed_field().or(entry.number.as_ref().map(|_| "number")) {
            let help = text!("to change one lab of the session, add an entry for that lab");
            self.report(&format!("{at}/{field}"), text!("`{field}` does not apply to `{name}`"), help);
        }
        let course = &self.written.typed;
        let mut folders = Vec::new();
        for lab in session.labs.iter().map(LabEntry::name) {
            if course.entries().all(|other| other.name() != lab) {
                folders.push(self.add(LabEntry { lab: format!("{BUILT_IN_PREFIX}{lab}"), ..entry.clone() }));
            }
        }
        folders
    }

    fn drills(&mut self, at: &str, entry: &LabEntry) {
        self.resolved.has_drills = true;
        if *entry != LabEntry::new(&entry.lab) {
            let help = text!("to change one drill, add an entry such as `builtin:drill-42`");
            self.report(at, text!("`builtin:drills` takes no other fields"), help);
        }
        if !self.own.list(drills::FOLDER).is_empty() {
            let message = text!("the course also has a folder drills/ of its own");
            self.report(at, message, text!("remove one of the two, or rename yours"));
        }
    }

    /// Records a built-in lab, and returns the entry of its folder.
    fn add(&mut self, entry: LabEntry) -> LabEntry {
        let name = entry.name().to_owned();
        let number = entry.number.clone();
        let released = entry.released.clone();
        let solutions = entry.solutions.clone();
        let folder = LabEntry::new(&join(BUILT_IN_FOLDER, &name));
        let folder = LabEntry { number, exam: entry.exam, released, solutions, ..folder };
        self.resolved.labs.insert(name, ReferredLab { entry, original: OnceCell::new() });
        folder
    }
}

impl BuiltInCourse {
    /// Returns the built-in name that a word stands for beyond doubt: it is that name, the path of the lab, or its number.
    fn exact_name<'a>(&'a self, word: &'a str) -> Option<&'a str> {
        let name = word.rsplit('/').next().unwrap_or(word);
        let is_known = self.names().any(|known| known == name) || is_drill(self.files.as_ref(), name);
        is_known.then_some(name).or_else(|| self.name_of(word))
    }

    fn names(&self) -> impl Iterator<Item = &str> {
        let sessions = self.course.sessions.iter().map(|session| session.id.as_str());
        self.course.entries().map(LabEntry::name).chain(sessions).chain([drills::FOLDER])
    }

    /// Suggests how to refer to what an unknown name may mean.
    pub fn suggestion(&self, word: &str) -> Text {
        let drill = format!("drill-{word}");
        let near = self
            .exact_name(word)
            .or_else(|| self.exact_name(&drill))
            .or_else(|| did_you_mean(word, self.names()));
        let contains_word = |name: &&str| word.len() >= PARTIAL_NAME_MIN && name.contains(word);
        match near.or_else(|| self.names().find(contains_word)) {
            Some(name) => text!("did you mean `builtin:{name}`?"),
            None => text!("to list the built-in labs, run labkit in a folder outside your course"),
        }
    }
}
