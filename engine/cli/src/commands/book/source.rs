//! Finds a course, and the chapters and the theme of its book.

use std::io::Cursor;
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use labkit_course::{Course, LabEntry, Page, load_course_file, load_pages};
use labkit_local::course_files::CourseSource;
use labkit_local::storage::real_time;
use labkit_screen::{Failure, cannot_create, cannot_write};
use labkit_text::{Text, text};
use tempfile::TempDir;
use zip::ZipArchive;

use crate::arguments::Global;

/// The places of a book's input. Finding them loads no lab.
pub(super) struct BookSource {
    pub course: CourseSource,
    pub course_file: Course,
    /// The time that decides what students get.
    pub now: Timestamp,
    /// The folder with the course's `labs/`, if it also has a `book/`.
    checkout: Option<PathBuf>,
}

/// A folder that mdBook can build.
pub(super) struct BookRoot {
    pub path: PathBuf,
    pub warning: Option<Text>,
    /// Keeps the unpacked files until the book is built.
    _unpacked: Option<TempDir>,
}

impl BookSource {
    pub fn find(global: &Global) -> Result<BookSource, Failure> {
        let course = CourseSource::find(global.course.as_deref())?;
        let course_file = course.load(load_course_file)?;
        let labs = course.folder.clone().map(|labs| labs.canonicalize().unwrap_or(labs));
        let checkout =
            labs.as_deref().and_then(Path::parent).filter(|root| root.join("book/book.toml").is_file());
        Ok(BookSource { course, course_file, now: real_time::date(), checkout: checkout.map(Path::to_owned) })
    }

    /// The `book/` beside the course's `labs/`.
    pub fn own_book(&self) -> Option<PathBuf> {
        Some(self.checkout.as_ref()?.join("book"))
    }

    /// The lecturer's book has a folder of its own, because that of the students' book may be published.
    pub fn default_out(&self, is_for_lecturer: bool) -> PathBuf {
        let name = if is_for_lecturer { "lecturer-book" } else { "book" };
        match &self.checkout {
            Some(checkout) => checkout.join("target").join(name),
            None => PathBuf::from(format!("labkit-{name}")),
        }
    }

    /// The exams and the unreleased labs.
    pub fn withheld(&self) -> Vec<LabEntry> {
        self.course_file.withheld(self.now).cloned().collect()
    }

    /// Loads the pages beside `course.yaml`, for a course without a `book/`.
    pub fn pages(&self) -> Result<Option<Vec<Page>>, Failure> {
        let has_pages = self.course.folder.is_some() && self.checkout.is_none();
        has_pages.then(|| self.course.load(load_pages)).transpose()
    }

    /// Returns the course's own book, else unpacks the one in the binary.
    pub fn root(&self) -> Result<BookRoot, Failure> {
        let Some(book) = self.own_book() else { return unpack() };
        if labkit_book::has_theme(&book) {
            return Ok(BookRoot { path: book, warning: None, _unpacked: None });
        }
        let root = unpack()?;
        let chapters = root.path.join("src");
        std::fs::remove_dir_all(&chapters)
            .and_then(|()| std::os::unix::fs::symlink(book.join("src"), &chapters))
            .map_err(|error| cannot_write(&chapters, &error))?;
        let shown = book.display();
        let warning = text!(
            "{shown} does not have the theme of this version of labkit, so its chapters are built with labkit's own theme and book.toml"
        );
        Ok(BookRoot { warning: Some(warning), ..root })
    }
}

/// Unpacks the chapters and the theme that the binary contains.
fn unpack() -> Result<BookRoot, Failure> {
    let mut archive =
        ZipArchive::new(Cursor::new(labkit_built_in::BOOK)).expect("build.rs writes a valid archive");
    let folder = tempfile::Builder::new().prefix("labkit-book-").tempdir();
    let folder = folder.map_err(|error| cannot_create(&std::env::temp_dir(), &error))?;
    archive.extract(folder.path()).map_err(|error| cannot_write(folder.path(), &error.into()))?;
    Ok(BookRoot { path: folder.path().to_owned(), warning: None, _unpacked: Some(folder) })
}
