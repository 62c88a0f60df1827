//! Reads the files that the binary contains, and adds the built-in labs to a course that refers to them.

use std::io::{self, ErrorKind};
use std::path::Path;

use include_dir::{Dir, DirEntry};
use labkit_course::{BuiltInCourse, Files, with_built_in};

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

    /// Descends along a path. `Dir::get_entry` would compare it with every file of the course.
    fn entry(self, path: &str) -> Option<&'static DirEntry<'static>> {
        let mut found: Option<&DirEntry<'_>> = None;
        for name in Path::new(path) {
            let entries = found.map_or(self.0.entries(), DirEntry::children);
            found = Some(entries.iter().find(|entry| entry.path().file_name() == Some(name))?);
        }
        found
    }
}

impl Files for EmbeddedFiles {
    /// The tests load the same files from the repository.
    fn are_validated(&self) -> bool {
        true
    }

    fn read(&self, path: &str) -> io::Result<Vec<u8>> {
        let file = self.entry(path).and_then(DirEntry::as_file);
        let file = file.ok_or_else(|| io::Error::new(ErrorKind::NotFound, "no such file"))?;
        Ok(file.contents().to_vec())
    }

    fn list(&self, folder: &str) -> Vec<String> {
        let folder = if folder.is_empty() || folder == "." {
            Some(self.0)
        } else {
            self.entry(folder).and_then(DirEntry::as_dir)
        };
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
    let Some(folder) = folder else { return Box::new(EmbeddedFiles::course()) };
    let own = || Box::new(FolderFiles::new(folder));
    with_built_in(own(), built_in_course()).unwrap_or_else(|_| own())
}

pub fn built_in_course() -> BuiltInCourse {
    BuiltInCourse::new(Box::new(EmbeddedFiles::course()))
}

#[cfg(test)]
mod tests {
    use labkit_course::drills::Drills;
    use labkit_course::syllabus::{Syllabus, quizzes_of, read_pages};
    use labkit_course::{MemoryFiles, load_drill_outline, load_drills, load_lab, load_outline};

    use super::*;

    #[test]
    fn a_path_leads_to_its_own_entry() {
        let files = EmbeddedFiles::course();
        assert!(files.read("session-10/README.md").is_ok());
        assert_ne!(files.list("session-10"), files.list("session-1"));
        assert_eq!(files.list("session-1/"), files.list("session-1"));
        for path in ["", "session-1", "session", "course.yaml/more"] {
            assert_eq!(files.read(path).unwrap_err().kind(), ErrorKind::NotFound, "{path}");
        }
    }

    #[test]
    fn a_course_lists_its_built_in_labs_as_it_loads_them() {
        let labs =
            "['builtin:kill-the-leader', 'builtin:keep-it-running', {lab: 'builtin:run-a-pod', minutes: 3}]";
        let sessions = format!("[{{id: a, title: A, labs: {labs}}}]");
        let course = format!("{{apiVersion: labkit.dev/v1, kind: Course, title: T, sessions: {sessions}}}");
        let own = MemoryFiles([("course.yaml".to_owned(), course.into_bytes())].into());
        let files = with_built_in(Box::new(own), built_in_course()).unwrap();
        let (course, labs) = load_outline(files.as_ref()).unwrap();
        let find_lab = |folder: &str| Some(labs.iter().find(|lab| lab.path == folder)?.lab.clone());
        let syllabus = Syllabus::of(files.as_ref(), &course, find_lab);
        assert_eq!(labs.len(), 3);
        for listed in &labs {
            let loaded = load_lab(files.as_ref(), &listed.path).unwrap().lab;
            assert_eq!(listed.lab.metadata.number, loaded.metadata.number);
            assert_eq!(listed.lab.title, loaded.title);
            assert_eq!(listed.lab.minutes, loaded.minutes);
            assert_eq!(listed.lab.points_max(), loaded.points_max());
            let quizzes = quizzes_of(listed.name(), &read_pages(files.as_ref(), &listed.path));
            assert_eq!(syllabus.lab(listed.name()).unwrap().quizzes, quizzes);
        }
    }

    #[test]
    fn the_outline_of_the_drills_draws_the_same_causes() {
        let drawn = |drills: Drills| {
            let mut lines = Vec::new();
            for catalogue in &drills.catalogues {
                for drill in catalogue.pool().take(20) {
                    let causes: Vec<_> =
                        drill.causes.iter().map(|(name, cause)| (name, &cause.topic)).collect();
                    lines.push(format!(
                        "{} {} {} {causes:?}",
                        drill.name(),
                        drill.level,
                        catalogue.minutes()
                    ));
                }
            }
            lines
        };
        let files = EmbeddedFiles::course();
        let outline = load_drill_outline(&files).unwrap().unwrap();
        assert_eq!(drawn(outline), drawn(load_drills(&files).unwrap().unwrap()));
    }
}
