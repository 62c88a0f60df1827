//! Finds the folder of a course.

use std::path::{Path, PathBuf};

use labkit_course::translations::install_catalogues;
use labkit_course::{Course, LabFolder};
use labkit_notation::diagnostic::Diagnostic;
use labkit_screen::Failure;
use labkit_text::text;

use crate::course_files::folder_files::FolderFiles;
use crate::storage::CourseKey;

/// Returns the folder of course.yaml, or `None` for the built-in course.
pub fn course_folder(named: Option<&Path>) -> Result<Option<PathBuf>, Failure> {
    if let Some(named) = named {
        let candidates = [named.to_owned(), named.join("labs")];
        let found = candidates.into_iter().find(|folder| folder.join("course.yaml").is_file());
        return found.map(Some).ok_or_else(|| {
            let shown = named.display();
            let message = text!("there is no course.yaml in {shown} or in its labs/");
            Failure::usage(message).next(text!("pass the folder that contains course.yaml, or omit --course"))
        });
    }
    let Ok(here) = std::env::current_dir() else { return Ok(None) };
    Ok(course_above(&here).map(|folder| relative(&here, folder)))
}

/// Returns the nearest folder at or above `folder` that has a course.yaml, itself or in its `labs/`.
pub fn course_above(folder: &Path) -> Option<PathBuf> {
    let upwards = folder.ancestors().flat_map(|folder| [folder.join("labs"), folder.to_owned()]);
    upwards.into_iter().find(|folder| folder.join("course.yaml").is_file())
}

/// Returns the folder relative to `here` if it lies below it.
fn relative(here: &Path, folder: PathBuf) -> PathBuf {
    match folder.strip_prefix(here) {
        Ok(rest) if rest.as_os_str().is_empty() => PathBuf::from("."),
        Ok(rest) => rest.to_owned(),
        Err(_) => folder,
    }
}

/// Installs the translations of the course that is named, or else of the one around the working folder.
pub fn use_catalogues(named: Option<&Path>) {
    let start = match named {
        Some(named) => named.canonicalize(),
        None => std::env::current_dir(),
    };
    if let Ok(start) = start
        && let Some(folder) = course_above(&start)
    {
        // The command that loads the course reports an invalid catalogue.
        let _ = install_catalogues(&FolderFiles::new(&folder));
    }
}

pub(crate) fn key(course: &Course, folder: Option<PathBuf>) -> CourseKey {
    CourseKey::new(course.id.clone(), course.title.en.clone(), folder)
}

/// Prefixes the files of the problems with their folder.
pub fn with_folder(folder: &Path, mut problems: Vec<Diagnostic>) -> Vec<Diagnostic> {
    for problem in &mut problems {
        problem.file = folder.join(&problem.file).display().to_string();
    }
    problems
}

/// Prefixes the files of a lab's invalid submissions with the folder of the course.
pub(crate) fn locate_problems(named: Option<&Path>, lab: &mut LabFolder) -> Result<(), Failure> {
    for problems in lab.invalid.values_mut() {
        *problems = with_folder(&course_folder(named)?.unwrap_or_default(), std::mem::take(problems));
    }
    Ok(())
}
