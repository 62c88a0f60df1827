//! Loads a course for its books, and writes the book of an audience.

use std::path::Path;

use labkit_book::{Audience, BookError, BuildOptions, Runs, Site, WholeCourse};
use labkit_course::drills::Drills;
use labkit_course::{Examples, LabFolder, Page, load_drills};
use labkit_handout::{Solutions, StudentCourse};
use labkit_lint::{lint_languages, unused_files};
use labkit_local::course_files::{OpenCourse, open_course, require_submissions};
use labkit_screen::{Failure, Screen};
use labkit_text::{Language, Text};

use super::engine;
use super::source::{BookRoot, BookSource};

/// A loaded course with the chapters and the theme of its book.
pub(super) struct BookInput<'a> {
    source: &'a BookSource,
    course: OpenCourse,
    root: BookRoot,
    /// `None` for a course with a `book/` of its own.
    pages: Option<Vec<Page>>,
    drills: Option<Drills>,
    pub warnings: Vec<Text>,
}

impl<'s> BookInput<'s> {
    /// Also prints the warnings.
    pub fn load(screen: &Screen, source: &'s BookSource) -> Result<BookInput<'s>, Failure> {
        let input = BookInput::load_quietly(source)?;
        input.warnings.iter().for_each(|warning| screen.warn(warning.clone()));
        Ok(input)
    }

    pub fn load_quietly(source: &'s BookSource) -> Result<BookInput<'s>, Failure> {
        let course = open_course(&source.course, Examples::Skip)?;
        let root = source.root()?;
        let pages = source.pages()?;
        let mut warnings = Vec::from_iter(root.warning.clone());
        warnings.extend(lint_languages(source.course.files.as_ref(), &course.loaded));
        if let Some(pages) = &pages {
            warnings.extend(unused_files(source.course.files.as_ref(), &course.loaded, pages));
        }
        let drills = source.course.load(load_drills)?;
        Ok(BookInput { source, course, root, pages, drills, warnings })
    }

    /// Fails if a submission that the book shows is invalid.
    pub fn require_submissions(&self) -> Result<(), Failure> {
        require_submissions(self.course.loaded.labs.values(), |name| matches!(name, "start" | "solution"))
    }

    pub fn for_students(&self, solutions: Solutions) -> Result<StudentCourse, Failure> {
        let WholeCourse { course, files, pages, drills, now } = self.whole();
        Ok(StudentCourse::with_pages(files, course, pages, drills, now, solutions)?)
    }

    pub fn whole(&self) -> WholeCourse<'_> {
        WholeCourse {
            course: &self.course.loaded,
            files: self.source.course.files.as_ref(),
            pages: self.pages.as_deref().unwrap_or_default(),
            drills: self.drills.as_ref(),
            now: self.source.now,
        }
    }

    /// Returns the originals of the labs that an audience gets, with their numbers.
    pub fn labs_of(&self, audience: Audience<'_>) -> Vec<(&str, &LabFolder)> {
        let is_given = |name: &str| audience.course().labs.values().any(|lab| lab.name() == name);
        self.course.labs().filter(|(_, lab)| is_given(lab.name())).collect()
    }

    pub fn writer<'a>(&'a self, screen: &'a Screen, module: Option<&'a [u8]>, runs: &'a Runs) -> Writer<'a> {
        Writer { screen, root: &self.root.path, is_custom_course: self.pages.is_some(), module, runs }
    }
}

/// What the books of all audiences have in common.
pub(super) struct Writer<'a> {
    screen: &'a Screen,
    root: &'a Path,
    is_custom_course: bool,
    module: Option<&'a [u8]>,
    runs: &'a Runs,
}

pub(super) struct WrittenBook {
    pub site: Site,
    /// They have been printed.
    pub warnings: Vec<Text>,
}

impl Writer<'_> {
    pub fn write(&self, audience: Audience<'_>, out: &Path) -> Result<WrittenBook, BookError> {
        let mut warnings = Vec::new();
        let engine = self.module.map(|module| engine::with_labs(module.to_vec(), audience, &mut warnings));
        warnings.iter().for_each(|warning| self.screen.warn(warning.clone()));
        let site = labkit_book::build(BuildOptions {
            root: self.root.to_owned(),
            out: out.to_owned(),
            audience,
            is_custom_course: self.is_custom_course,
            engine,
            runs: self.runs,
            program: &|language| command_line(self.screen, language),
        })?;
        Ok(WrittenBook { site, warnings })
    }
}

/// Returns labkit's command line in a language, from which the book generates its reference pages.
pub(super) fn command_line(screen: &Screen, language: Language) -> clap::Command {
    crate::commands::clap_command(&Screen::new(screen.terminal.clone(), language))
}
