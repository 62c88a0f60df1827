//! Reads the files that the binary contains, and adds the built-in labs to a course that refers to them.

use std::io::{self, ErrorKind};
use std::path::Path;

use include_dir::{Dir, DirEntry};
use labkit_course::{BuiltInCourse, Files, with_built_in};
use labkit_notation::diagnostic::Diagnostic;

use crate::course_files::folder_files::FolderFiles;

/// Files that are embedded in the binary.
#[derive(Debug, Clone, Copy)]
pub struct EmbeddedFiles(&'static Dir<'static>);

impl EmbeddedFiles {
    pub fn course() -> EmbeddedFiles {
        EmbeddedFiles(&labkit_built_in::COURSE)
    }

    pub fn of(folder: &'static Dir<'static>) -> EmbeddedFiles {
        EmbeddedFiles(folder)
    }
}

impl Files for EmbeddedFiles {
    /// The tests load the same files from the repository.
    fn are_validated(&self) -> bool {
        true
    }

    fn read(&self, path: &str) -> io::Result<Vec<u8>> {
        let file = self.0.get_file(path);
        let file = file.ok_or_else(|| io::Error::new(ErrorKind::NotFound, "no such file"))?;
        Ok(file.contents().to_vec())
    }

    fn list(&self, folder: &str) -> Vec<String> {
        let folder = if folder.is_empty() || folder == "." { Some(self.0) } else { self.0.get_dir(folder) };
        let entries = folder.map(Dir::entries).unwrap_or_default();
        let name = |entry: &DirEntry<'_>| Some(entry.path().file_name()?.to_string_lossy().into_owned());
        let mut names: Vec<String> = entries.iter().filter_map(name).collect();
        names.sort();
        names
    }
}

/// Returns the files of the course in a folder, with the built-in labs that it refers to, or those of the built-in
/// course. Problems are left to the functions that load the course.
pub fn course_files(folder: Option<&Path>) -> Box<dyn Files> {
    resolved_files(folder).unwrap_or_else(|_| Box::new(FolderFiles::new(folder.unwrap_or(Path::new(".")))))
}

pub(crate) fn resolved_files(folder: Option<&Path>) -> Result<Box<dyn Files>, Vec<Diagnostic>> {
    match folder {
        Some(folder) => with_built_in(Box::new(FolderFiles::new(folder)), built_in_course()),
        None => Ok(Box::new(EmbeddedFiles::course())),
    }
}

pub fn built_in_course() -> BuiltInCourse {
    BuiltInCourse::new(Box::new(EmbeddedFiles::course()))
}
