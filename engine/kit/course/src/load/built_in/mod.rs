//! Courses that refer to built-in labs. [`with_built_in`] presents such a course as an ordinary one, in which each of
//! these labs is a folder in `builtin/`, so that no command needs code for them.
//!
//! - `entries`: resolves and validates the entries of course.yaml.
//! - `definition`, `pages`: apply an entry to the lab's YAML files and to its pages.
//! - `lock`: notices changes after an upgrade. `copy`: turns a lab into one with another name.
//! - `for_lists`: leaves out the adaptations that no list shows.
//!
//! Invariants: a lab with all its tasks keeps its version, so work on the built-in lab can be graded. Its `lab.yaml`
//! does not depend on the other entries, so saved work can be continued after the course has been rearranged.

mod copy;
mod definition;
mod entries;
mod for_lists;
mod lock;
mod pages;

use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::io;

use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{Fields, to_yaml};
use labkit_text::{Language, Text};
use serde_json::Value;

use super::parts::with_merged_definitions;
use super::reader::{self, FileKind};
use super::{drill_files, load_course_file, parse_lab};
use crate::course::{BUILT_IN_FOLDER, Course, CourseSession, LabEntry};
use crate::drills;
use crate::page::{Renamed, renumber};
use crate::source::{Files, MemoryFiles, files_below, join};
use crate::translations::languages_of;
use for_lists::FilesForLists;

pub use copy::renamed_copy;
pub use lock::Lock;

/// The course that labkit contains.
pub struct BuiltInCourse {
    files: Box<dyn Files>,
    course: Course,
}

impl BuiltInCourse {
    pub fn new(files: Box<dyn Files>) -> BuiltInCourse {
        let course = load_course_file(files.as_ref()).expect("the built-in course is valid");
        BuiltInCourse { files, course }
    }

    /// Returns the files of a lab or a drill, by their paths in its folder.
    pub fn lab_files(&self, name: &str) -> Option<MemoryFiles> {
        match self.path(name) {
            Some(path) => Some(files_below(self.files.as_ref(), path)),
            None => Some(files_below(&drill_files(self.files.as_ref(), name).ok()??, name)),
        }
    }

    /// Like [`BuiltInCourse::lab_files`], with the whole lab in `lab.yaml`, so that an entry is applied in one place.
    fn merged_lab_files(&self, name: &str) -> Option<MemoryFiles> {
        self.lab_files(name).map(with_merged_definitions)
    }

    fn path(&self, name: &str) -> Option<&str> {
        self.course.entries().find(|entry| entry.name() == name).map(|entry| entry.lab.as_str())
    }

    fn session(&self, id: &str) -> Option<&CourseSession> {
        self.course.sessions.iter().find(|session| session.id == id)
    }

    fn name_of(&self, number: &str) -> Option<&str> {
        let mut labs = self.course.entries().zip(self.course.positions());
        labs.find(|(_, position)| position == number).map(|(entry, _)| entry.name())
    }

    /// Returns the title of the lab or the session with this number, in quotation marks.
    fn quoted_title(&self, number: &str, language: Language) -> Option<String> {
        let title: Text = match self.session(&format!("session-{number}")) {
            Some(session) => session.title.clone(),
            None => {
                let lab = heading_in(self.files.as_ref(), self.path(self.name_of(number)?)?);
                serde_json::from_value(lab["title"].clone()).ok()?
            }
        };
        Some(format!("“{}”", title.for_language(language)))
    }

    /// Replaces the numbers of labs by their titles, which are right in every course.
    fn with_titles(&self, text: &str, language: Language) -> String {
        renumber(text, |number| self.quoted_title(number, language).map(Renamed::Title))
    }
}

/// Adds the built-in labs, chapters and drills that `course.yaml` refers to. Fails if an entry cannot be resolved. If
/// the file cannot be read at all, that is left to the loader.
pub fn with_built_in(
    own: Box<dyn Files>,
    built_in: BuiltInCourse,
) -> Result<Box<dyn Files>, Vec<Diagnostic>> {
    let Ok(written) = reader::read(own.as_ref(), "course.yaml", FileKind::Course, &BTreeMap::new()) else {
        return Ok(own);
    };
    let Some(resolved) = entries::resolve(own.as_ref(), &built_in, &written)? else { return Ok(own) };
    let mut files = CourseFiles {
        own,
        built_in,
        resolved,
        chapters: BTreeMap::new(),
        numbers: OnceCell::new(),
        cache: RefCell::default(),
    };
    files.chapters = files.find_chapters();
    Ok(Box::new(files))
}

/// A built-in lab in a course.
struct ReferredLab {
    entry: LabEntry,
    /// Its files before the entry is applied. They are read on demand, because most commands need only one lab.
    original: OnceCell<MemoryFiles>,
}

impl ReferredLab {
    fn original(&self, built_in: &BuiltInCourse) -> &MemoryFiles {
        self.original.get_or_init(|| built_in.merged_lab_files(self.entry.name()).unwrap_or_default())
    }
}

/// A page of a session that consists of built-in pages.
struct ChapterPage {
    language: Language,
    /// The paths of its parts in the built-in course.
    sources: Vec<String>,
}

/// The files of a course, together with the built-in ones that it refers to.
struct CourseFiles {
    own: Box<dyn Files>,
    built_in: BuiltInCourse,
    resolved: entries::Resolved,
    /// The pages that sessions take from the built-in course, by their paths in this one.
    chapters: BTreeMap<String, ChapterPage>,
    numbers: OnceCell<BTreeMap<String, String>>,
    /// The files of labs that have been read, which the loader does several times.
    cache: RefCell<BTreeMap<String, Vec<u8>>>,
}

impl CourseFiles {
    /// Lists the pages that sessions take from the built-in course. A session's own page, in any language, replaces them.
    fn find_chapters(&self) -> BTreeMap<String, ChapterPage> {
        let mut chapters = BTreeMap::new();
        for entries::BorrowedChapter { session: id, built_in_session: source } in &self.resolved.chapters {
            let stems = [super::pages::CHAPTER, super::pages::LECTURER].into_iter();
            for stem in stems.filter(|stem| languages_of(self.own.as_ref(), id, stem).is_empty()) {
                for language in languages_of(self.built_in.files.as_ref(), source, stem) {
                    let file = language.markdown_file(stem);
                    let page = chapters
                        .entry(join(id, &file))
                        .or_insert(ChapterPage { language, sources: Vec::new() });
                    page.sources.push(join(source, &file));
                }
            }
        }
        chapters
    }

    /// Returns the built-in lab that a path leads into, and the rest of the path.
    fn lab_at<'a>(&self, path: &'a str) -> Option<(&ReferredLab, &'a str)> {
        let inside = path.strip_prefix(BUILT_IN_FOLDER)?.strip_prefix('/')?;
        let (name, rest) = inside.split_once('/').unwrap_or((inside, ""));
        Some((self.resolved.labs.get(name)?, rest))
    }

    fn is_in_drills(&self, path: &str) -> bool {
        self.resolved.has_drills && path.split('/').next() == Some(drills::FOLDER)
    }

    /// Returns the number that a built-in lab has in this course.
    fn number(&self, name: &str) -> Option<&String> {
        let stated = |folder: &str| {
            Some(heading_in(self.own.as_ref(), folder)["metadata"]["number"].as_str()?.to_owned())
        };
        self.numbers.get_or_init(|| self.resolved.course.numbers(stated)).get(&join(BUILT_IN_FOLDER, name))
    }

    fn lab_file(&self, lab: &ReferredLab, file: &str) -> io::Result<Vec<u8>> {
        if let Some(language) =
            self.page_languages(lab).find(|language| language.markdown_file("README") == file)
        {
            return Ok(self.lab_page(lab, language).into_bytes());
        }
        definition::file(&self.built_in, lab.original(&self.built_in), &lab.entry, file)
    }
}

impl Files for CourseFiles {
    fn read(&self, path: &str) -> io::Result<Vec<u8>> {
        if let Some((lab, file)) = self.lab_at(path) {
            if let Some(bytes) = self.cache.borrow().get(path) {
                return Ok(bytes.clone());
            }
            let bytes = self.lab_file(lab, file)?;
            self.cache.borrow_mut().insert(path.to_owned(), bytes.clone());
            return Ok(bytes);
        }
        match self.chapters.get(path) {
            Some(ChapterPage { language, sources }) => {
                let pages: Vec<String> =
                    sources.iter().map(|source| text_of(self.built_in.files.as_ref(), source)).collect();
                Ok(self.adapt(&pages.join("\n"), *language, "").into_bytes())
            }
            None if path == "course.yaml" => Ok(to_yaml(&self.resolved.course).into_bytes()),
            None if self.is_in_drills(path) => self.built_in.files.read(path),
            None => self.own.read(path),
        }
    }

    fn manifests_in_archive(&self, path: &str) -> Vec<labkit_notation::manifests::ManifestFile> {
        self.own.manifests_in_archive(path)
    }

    fn is_built_in(&self, path: &str) -> bool {
        self.lab_at(path).is_some() || self.chapters.contains_key(path) || self.is_in_drills(path)
    }

    fn for_lists(&self) -> Option<Box<dyn Files + '_>> {
        Some(Box::new(FilesForLists(self)))
    }

    fn list(&self, folder: &str) -> Vec<String> {
        let mut names = match self.lab_at(folder) {
            Some((lab, inside)) => {
                let mut names = lab.original(&self.built_in).list(inside);
                names.retain(|name| definition::keeps(&lab.entry, &join(inside, name)));
                if inside.is_empty() {
                    names.extend(self.page_languages(lab).map(|language| language.markdown_file("README")));
                }
                names
            }
            None if self.is_in_drills(folder) => self.built_in.files.list(folder),
            None => self.own.list(folder),
        };
        let pages = self.chapters.keys().filter_map(|path| path.strip_prefix(folder)?.strip_prefix('/'));
        names.extend(pages.map(str::to_owned));
        names.sort();
        names.dedup();
        names
    }
}

/// Returns the content of a text file, which is empty if the file is missing.
fn text_of(files: &dyn Files, path: &str) -> String {
    String::from_utf8_lossy(&files.read(path).unwrap_or_default()).into_owned()
}

/// Returns the metadata and the title in a lab's `lab.yaml`, or null.
fn heading_in(files: &dyn Files, folder: &str) -> Value {
    const FIELDS: Fields = Fields::Keys(&[("metadata", Fields::All), ("title", Fields::All)]);
    reader::read_fields(files, &join(folder, "lab.yaml"), FIELDS).unwrap_or_default()
}

/// Returns the content of a lab's `lab.yaml`, or null.
fn definition_in(files: &dyn Files, folder: &str) -> Value {
    parse_lab(&text_of(files, &join(folder, "lab.yaml"))).unwrap_or_default()
}
