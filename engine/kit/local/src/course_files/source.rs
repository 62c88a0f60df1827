//! The files of the course that a command uses, with the built-in labs that it refers to.

use std::cell::RefCell;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use labkit_course::translations::install_catalogues;
use labkit_course::{Files, with_built_in};
use labkit_notation::diagnostic::Diagnostic;
use labkit_screen::Failure;

use crate::course_files::embedded::{EmbeddedFiles, built_in_course};
use crate::course_files::folder_files::FolderFiles;
use crate::course_files::locate::{course_folder, with_folder};
use crate::course_files::reads::{NotedFiles, Reads};

/// A built-in lab is adapted to the course when it is first read, so a command should load everything from one source.
pub struct CourseSource {
    /// The folder of course.yaml. `None` for the built-in course.
    pub folder: Option<PathBuf>,
    pub files: Box<dyn Files>,
    reads: Rc<RefCell<Reads>>,
}

impl CourseSource {
    /// Finds the course in the named folder, else the one in the nearest parent folder, else the built-in one. Installs its
    /// translations.
    pub fn find(named: Option<&Path>) -> Result<CourseSource, Failure> {
        let folder = course_folder(named)?;
        let reads = Rc::<RefCell<Reads>>::default();
        let files: Box<dyn Files> = match &folder {
            Some(folder) => {
                let own = NotedFiles { files: FolderFiles::new(folder), reads: reads.clone() };
                with_built_in(Box::new(own), built_in_course())
                    .map_err(|problems| Failure::diagnostics(with_folder(folder, problems)))?
            }
            None => Box::new(EmbeddedFiles::course()),
        };
        let source = CourseSource { folder, files, reads };
        source.load(install_catalogues)?;
        Ok(source)
    }

    /// Loads something from the files. Its problems get the course's folder.
    pub fn load<T>(&self, read: impl FnOnce(&dyn Files) -> Result<T, Vec<Diagnostic>>) -> Result<T, Failure> {
        let shown = self.folder.as_deref().unwrap_or(Path::new("(built-in course)"));
        read(self.files.as_ref()).map_err(|problems| Failure::diagnostics(with_folder(shown, problems)))
    }

    /// What has been read in the folder so far.
    pub fn reads(&self) -> Reads {
        self.reads.borrow().clone()
    }

    pub(crate) fn canonical_folder(&self) -> Option<PathBuf> {
        self.folder.as_ref()?.canonicalize().ok()
    }
}

/// Loads something from the course's files. Returns it with the course's folder, if the course is not the built-in one.
pub(crate) fn load<T>(
    named: Option<&Path>,
    read: impl FnOnce(&dyn Files) -> Result<T, Vec<Diagnostic>>,
) -> Result<(T, Option<PathBuf>), Failure> {
    let source = CourseSource::find(named)?;
    Ok((source.load(read)?, source.canonical_folder()))
}
