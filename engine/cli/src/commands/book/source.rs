//! Finds the chapters and the theme of a course's book.

use std::io::Cursor;
use std::path::{Path, PathBuf};

use labkit_course::{Files, Page};
use labkit_local::course_files::course_files;
use labkit_screen::{Failure, Screen, cannot_create, cannot_write};
use labkit_text::text;
use zip::ZipArchive;

use crate::arguments::Global;
use crate::commands::lint::pages;
use crate::course;

/// The chapters and other input of the book.
pub(super) struct Source {
    pub root: PathBuf,
    /// The default folder of the students' book.
    pub out: PathBuf,
    /// The default folder of the lecturer's book. It is another one, because that of the students' book may be published.
    pub lecturer_out: PathBuf,
    pub files: Box<dyn Files>,
    /// The folder of a course without a `book/` of its own.
    course_without_book: Option<PathBuf>,
    /// Keeps the unpacked files until the book is built.
    _unpacked: Option<tempfile::TempDir>,
}

impl Source {
    /// Finds the `book/` beside the course's `labs/`, else unpacks the one in the binary.
    pub fn find(screen: &Screen, global: &Global) -> Result<Source, Failure> {
        let course = course::folder(global)?;
        let files = course_files(course.as_deref());
        let labs = course.clone().map(|labs| labs.canonicalize().unwrap_or(labs));
        let beside =
            labs.as_deref().and_then(Path::parent).filter(|root| root.join("book/book.toml").is_file());
        let Some(checkout) = beside else {
            let unpacked = unpack()?;
            let root = unpacked.path().to_owned();
            let out = PathBuf::from("labkit-book");
            let lecturer_out = PathBuf::from("labkit-lecturer-book");
            return Ok(Source {
                root,
                out,
                lecturer_out,
                files,
                course_without_book: course,
                _unpacked: Some(unpacked),
            });
        };
        let book = checkout.join("book");
        let out = checkout.join("target/book");
        let lecturer_out = checkout.join("target/lecturer-book");
        if labkit_book::has_theme(&book) {
            return Ok(Source {
                root: book,
                out,
                lecturer_out,
                files,
                course_without_book: None,
                _unpacked: None,
            });
        }
        let shown = book.display();
        screen.warn(text!("{shown} does not have the theme of this version of labkit, so its chapters are built with labkit's own theme and book.toml"));
        let unpacked = unpack()?;
        let chapters = unpacked.path().join("src");
        std::fs::remove_dir_all(&chapters)
            .and_then(|()| std::os::unix::fs::symlink(book.join("src"), &chapters))
            .map_err(|error| cannot_write(&chapters, &error))?;
        Ok(Source {
            root: unpacked.path().to_owned(),
            out,
            lecturer_out,
            files,
            course_without_book: None,
            _unpacked: Some(unpacked),
        })
    }

    /// Loads the pages beside `course.yaml`, for a course without a `book/`.
    pub fn pages(&self) -> Result<Option<Vec<Page>>, Failure> {
        self.course_without_book.as_deref().map(|folder| pages(folder, self.files.as_ref())).transpose()
    }
}

/// Unpacks the chapters and the theme that the binary contains.
fn unpack() -> Result<tempfile::TempDir, Failure> {
    let mut archive =
        ZipArchive::new(Cursor::new(labkit_built_in::BOOK)).expect("build.rs writes a valid archive");
    let folder = tempfile::Builder::new().prefix("labkit-book-").tempdir();
    let folder = folder.map_err(|error| cannot_create(&std::env::temp_dir(), &error))?;
    archive.extract(folder.path()).map_err(|error| cannot_write(folder.path(), &error.into()))?;
    Ok(folder)
}
