//! Loads a course, numbers its labs, and finds them by name or number.

use std::path::{Path, PathBuf};

use labkit_course::drills::Drills;
use labkit_course::{
    BUILT_IN_PREFIX, Course, CourseSession, Examples, LabEntry, LabFolder, LabOutline, LabSummary,
    LoadedCourse, drill_files, load_course, load_course_file, load_drills, load_lab, load_lab_names,
    load_outline,
};
use labkit_notation::document::did_you_mean;
use labkit_screen::{Failure, Screen};
use labkit_text::{Text, text};

use crate::course_files::embedded::course_files;
use crate::course_files::handout::is_unpacked;
use crate::course_files::locate::{key, locate_problems};
use crate::course_files::source::{CourseSource, load};
use crate::storage::CourseKey;

/// Maximum number of labs that are suggested for an unknown name.
const SUGGESTIONS_MAX: usize = 4;

/// A loaded course with its numbered labs.
#[derive(Debug)]
pub struct OpenCourse {
    pub loaded: LoadedCourse,
    outline: Outline,
}

/// The sessions and the numbered labs of a course, for lists.
#[derive(Debug)]
pub struct Outline {
    pub course: Course,
    sessions: Vec<Session>,
    /// The folder of course.yaml. `None` for the built-in course.
    folder: Option<PathBuf>,
}

/// A session of the course. Each lab has a number such as `2.4`.
#[derive(Debug)]
pub struct Session {
    pub title: Text,
    pub labs: Vec<(String, LabOutline)>,
}

impl OpenCourse {
    fn new(loaded: LoadedCourse, folder: Option<PathBuf>) -> OpenCourse {
        let outline = |(path, lab): (&String, &LabFolder)| LabOutline {
            path: path.clone(),
            lab: LabSummary::from(&lab.lab),
        };
        let labs: Vec<_> = loaded.labs.iter().map(outline).collect();
        OpenCourse { outline: Outline::new(loaded.course.clone(), &labs, folder), loaded }
    }

    /// Returns every lab with its number, in the course's order.
    pub fn labs(&self) -> impl Iterator<Item = (&str, &LabFolder)> {
        self.outline.labs().map(|(number, lab)| (number, &self.loaded.labs[&lab.path]))
    }

    /// Finds a lab by its name or number.
    pub fn lab(&self, wanted: &str) -> Result<&LabFolder, Failure> {
        Ok(&self.loaded.labs[&self.outline.lab(wanted)?.path])
    }

    /// Adds the drills among these names, as a further session. A name that the course cannot draw stays unknown.
    pub fn with_drills(mut self, names: &[String]) -> Result<OpenCourse, Failure> {
        let mut labs = Vec::new();
        let files = course_files(self.outline.folder.as_deref());
        for name in names {
            if self.lab(name).is_ok() || labs.contains(&LabEntry::new(name)) {
                continue;
            }
            if let Some(drill) = drill_files(files.as_ref(), name).map_err(Failure::diagnostics)? {
                let lab = load_lab(&drill, name).map_err(Failure::diagnostics)?;
                self.loaded.labs.insert(name.clone(), lab);
                labs.push(LabEntry::new(name));
            }
        }
        let session = CourseSession {
            id: "drawn".to_owned(),
            title: text!("Drills"),
            chapter: None,
            labs,
            pages: Vec::new(),
        };
        self.loaded.course.sessions.push(session);
        Ok(OpenCourse::new(self.loaded, self.outline.folder))
    }
}

impl Outline {
    fn new(course: Course, labs: &[LabOutline], folder: Option<PathBuf>) -> Outline {
        let find = |path: &str| labs.iter().find(|lab| lab.path == path);
        let numbers = course.numbers(|path| find(path)?.lab.metadata.number.clone());
        let numbered = |entry: &LabEntry| Some((numbers[&entry.lab].clone(), find(&entry.lab)?.clone()));
        let sessions = course.sessions.iter().map(|session| Session {
            title: session.title.clone(),
            labs: session.labs.iter().filter_map(numbered).collect(),
        });
        let sessions = sessions.collect();
        Outline { course, sessions, folder }
    }

    /// Identifies the course in the record of best scores.
    pub fn key(&self) -> CourseKey {
        key(&self.course, self.folder.clone())
    }

    /// The folder of course.yaml. `None` for the built-in course.
    pub fn folder(&self) -> Option<&Path> {
        self.folder.as_deref()
    }

    pub fn sessions(&self) -> &[Session] {
        &self.sessions
    }

    /// Returns every lab with its number, in the course's order.
    pub fn labs(&self) -> impl Iterator<Item = (&str, &LabOutline)> {
        self.sessions.iter().flat_map(|session| &session.labs).map(|(number, lab)| (number.as_str(), lab))
    }

    /// Finds a lab by its name or number.
    pub fn lab(&self, wanted: &str) -> Result<&LabOutline, Failure> {
        if let Some((_, lab)) = self.labs().find(|(number, lab)| *number == wanted || lab.name() == wanted) {
            return Ok(lab);
        }
        let mut advice = vec![self.suggestion(wanted)];
        let is_of_class = self.folder.as_deref().and_then(Path::parent).is_some_and(is_unpacked);
        if is_of_class {
            advice.push(text!("if your instructor has just released it, run labkit join --update"));
        }
        let message = text!("there is no lab {wanted} in this course");
        Err(Failure::usage(message).next(Text::joined(&advice, "; ")))
    }

    /// Suggests the labs of the session with this number, else those whose name contains the word, else the most
    /// similar name.
    fn suggestion(&self, wanted: &str) -> Text {
        let session = format!("{}.", wanted.split('.').next().unwrap_or(wanted));
        let of_session = self.labs().filter(|(number, _)| number.starts_with(&session));
        let lines: Vec<String> =
            of_session.map(|(number, lab)| format!("  {number:<4} {}", lab.name())).collect();
        if !lines.is_empty() {
            return text!("choose a lab of that session:\n{labs}", labs = lines.join("\n"));
        }
        let list = |is_listed: &dyn Fn(&str) -> bool| {
            let labs = self.labs().filter(|(_, lab)| is_listed(lab.name()));
            labs.map(|(number, lab)| format!("{} ({number})", lab.name())).collect::<Vec<_>>()
        };
        let part = wanted.trim_start_matches(BUILT_IN_PREFIX).to_lowercase().replace([' ', '_'], "-");
        let mut similar = list(&|name| name.contains(&part));
        if similar.is_empty() {
            let nearest = did_you_mean(&part, self.labs().map(|(_, lab)| lab.name()));
            similar = list(&|name| Some(name) == nearest);
        }
        if (1..=SUGGESTIONS_MAX).contains(&similar.len()) {
            let similar = labkit_screen::layout::alternatives(&similar);
            return text!("did you mean {similar}?");
        }
        text!("run labkit --labs to list the labs, or pass the path to a lab folder")
    }
}

/// Loads all labs of a course.
pub fn open_course(source: &CourseSource, examples: Examples) -> Result<OpenCourse, Failure> {
    let mut loaded = source.load(|files| load_course(files, examples))?;
    for lab in loaded.labs.values_mut() {
        locate_problems(source.folder.as_deref(), lab)?;
    }
    Ok(OpenCourse::new(loaded, source.canonical_folder()))
}

/// Loads the course that [`CourseSource::find`] finds. This is fast, but the labs can only be listed.
pub fn course_outline(named: Option<&Path>) -> Result<Outline, Failure> {
    load(named, load_outline).map(|((course, labs), folder)| Outline::new(course, &labs, folder))
}

/// Returns the names of the labs in the course that [`CourseSource::find`] finds.
pub fn course_lab_names(named: Option<&Path>) -> Result<Vec<String>, Failure> {
    load(named, load_lab_names).map(|(names, _)| names)
}

/// Loads the drills of the course that [`CourseSource::find`] finds, if it has any.
pub fn course_drills(named: Option<&Path>) -> Result<Option<Drills>, Failure> {
    load(named, load_drills).map(|(drills, _)| drills)
}

/// Returns the key of the course that [`CourseSource::find`] finds.
pub fn course_key(named: Option<&Path>) -> Result<CourseKey, Failure> {
    load(named, load_course_file).map(|(course, folder)| key(&course, folder))
}

/// Says which labs students do not get, and how to release them.
pub fn report_withheld(screen: &Screen, withheld: &[LabEntry]) {
    for entry in withheld {
        let name = entry.name();
        let release_time = entry.released.as_ref().and_then(|released| released.as_str());
        let message = if entry.exam {
            text!("Left out {name}, which is an exam.")
        } else if let Some(time) = release_time {
            text!("Left out {name}, which is not released until {time}.")
        } else {
            text!("Left out {name}, which is not released yet.")
        };
        screen.print_prose(message);
    }
    if !withheld.is_empty() {
        screen.print_prose(how_to_release());
    }
}

pub fn how_to_release() -> Text {
    text!(
        "To release a lab, remove `released` from its entry in course.yaml. To hand out an exam, run labkit pack LAB --exam, or open it on the wall of a class."
    )
}
