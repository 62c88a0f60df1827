//! Loads a course for its books, and writes the book of an audience.

use std::path::{Path, PathBuf};

use jiff::Timestamp;
use labkit_book::{Audience, BookError, BuildOptions, Runs, WholeCourse};
use labkit_course::{LabEntry, LabFolder, Page};
use labkit_files::Cache;
use labkit_handout::{Solutions, StudentCourse};
use labkit_lint::lint_languages;
use labkit_local::course_files::{OpenCourse, require_submissions};
use labkit_local::storage::real_time;
use labkit_screen::{Failure, Screen};
use labkit_text::Language;

use super::engine;
use super::source::Source;
use crate::arguments::Global;
use crate::course;

/// A course with the chapters and the theme of its book.
pub(super) struct BookInput {
    pub course: OpenCourse,
    pub source: Source,
    /// `None` for a course with a `book/` of its own.
    pages: Option<Vec<Page>>,
    now: Timestamp,
}

impl BookInput {
    pub fn load(screen: &Screen, global: &Global) -> Result<BookInput, Failure> {
        let course = course::open(global)?;
        let source = Source::find(screen, global)?;
        let pages = source.pages()?;
        for warning in lint_languages(source.files.as_ref(), &course.loaded) {
            screen.warn(warning);
        }
        // The book leaves out drills that do not load, so report their problems here.
        course::drills(global)?;
        Ok(BookInput { course, source, pages, now: real_time::date() })
    }

    /// Fails if a submission that the book shows is invalid.
    pub fn require_submissions(&self) -> Result<(), Failure> {
        require_submissions(self.course.loaded.labs.values(), |name| matches!(name, "start" | "solution"))
    }

    pub fn for_students(&self, solutions: Solutions) -> Result<StudentCourse, Failure> {
        let WholeCourse { course, files, pages, now } = self.whole();
        Ok(StudentCourse::with_pages(files, course, pages, now, solutions)?)
    }

    pub fn whole(&self) -> WholeCourse<'_> {
        let pages = self.pages.as_deref().unwrap_or_default();
        WholeCourse { course: &self.course.loaded, files: self.source.files.as_ref(), pages, now: self.now }
    }

    pub fn withheld(&self) -> Vec<LabEntry> {
        self.course.loaded.course.withheld(self.now).cloned().collect()
    }

    /// Returns the originals of the labs that an audience gets, with their numbers.
    pub fn labs_of(&self, audience: Audience<'_>) -> Vec<(&str, &LabFolder)> {
        let is_given = |name: &str| audience.course().labs.values().any(|lab| lab.name() == name);
        self.course.labs().filter(|(_, lab)| is_given(lab.name())).collect()
    }

    pub fn writer<'a>(
        &'a self,
        screen: &'a Screen,
        module: Option<&'a [u8]>,
        runs: &'a Runs,
        cache: &'a Cache,
    ) -> Writer<'a> {
        Writer {
            screen,
            root: &self.source.root,
            is_custom_course: self.pages.is_some(),
            module,
            runs,
            cache,
        }
    }
}

/// What the books of all audiences have in common.
pub(super) struct Writer<'a> {
    screen: &'a Screen,
    root: &'a Path,
    is_custom_course: bool,
    module: Option<&'a [u8]>,
    runs: &'a Runs,
    cache: &'a Cache,
}

impl Writer<'_> {
    /// Returns the start page.
    pub fn write(&self, audience: Audience<'_>, out: &Path) -> Result<PathBuf, BookError> {
        labkit_book::build(BuildOptions {
            root: self.root.to_owned(),
            out: out.to_owned(),
            audience,
            is_custom_course: self.is_custom_course,
            engine: self.module.map(|module| engine::with_labs(self.screen, module.to_vec(), audience)),
            runs: self.runs,
            program: &|language| command_line(self.screen, language),
            cache: self.cache,
        })
    }
}

/// Returns labkit's command line in a language, from which the book generates its reference pages.
pub(super) fn command_line(screen: &Screen, language: Language) -> clap::Command {
    crate::commands::clap_command(&Screen::new(screen.terminal.clone(), language))
}
