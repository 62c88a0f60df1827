//! Loads the lab that a command names by its name, its number or its path.

use std::path::{Path, PathBuf};

use labkit_course::{Availability, Course, LabFolder, load_course_file, load_lab, load_lab_by_name};
use labkit_notation::diagnostic::Diagnostic;
use labkit_screen::{Failure, cannot_read};
use labkit_text::text;

use crate::course_files::embedded::course_files;
use crate::course_files::folder_files::FolderFiles;
use crate::course_files::locate::{course_above, key, locate_problems, use_catalogues};
use crate::course_files::outline::{Outline, course_outline};
use crate::course_files::source::load;
use crate::storage::{CourseKey, Owner, real_time};

/// A lab that was selected on the command line.
#[derive(Debug)]
pub struct SelectedLab {
    pub folder: LabFolder,
    /// Identifies the lab's course in the record of best scores.
    pub course: CourseKey,
    /// The lab's folder, if it was selected by its path.
    pub path: Option<PathBuf>,
}

impl SelectedLab {
    /// The lab's folder, unless it is a built-in lab, a drill or an exam.
    pub fn authors_folder(&self) -> Option<PathBuf> {
        if !self.folder.lab.mode().shows_results() || self.folder.is_referred() {
            return None;
        }
        let folder = match &self.path {
            Some(path) => path.clone(),
            None => self.course.folder.as_ref()?.join(&self.folder.dir),
        };
        folder.join("lab.yaml").is_file().then_some(folder)
    }

    /// Identifies the lab's saved work. A lab that was selected by its path belongs to the course that lists it.
    /// Without one, it is a course of its own.
    pub fn owner(&self) -> Owner {
        let course = match &self.path {
            Some(path) => match self.listing_course(path) {
                Some((course, root)) => key(&course, Some(root)),
                None => self.own_course(path),
            },
            None => self.course.clone(),
        };
        Owner { course, mode: self.folder.lab.mode() }
    }

    /// Returns how much of the lab students get now. A lab that no course lists is for practice.
    pub fn availability(&self) -> Availability {
        let course = match &self.path {
            Some(path) => self.listing_course(path).map(|(course, _)| course),
            None => load_course_file(course_files(self.course.folder.as_deref()).as_ref()).ok(),
        };
        let Some(course) = course else { return Availability::Practice };
        let entry = course.entries().find(|entry| entry.name() == self.folder.name());
        entry.map_or(Availability::Practice, |entry| course.availability(entry, real_time::date()))
    }

    /// Returns the course above the lab's folder, with its own folder, if it lists this very folder. One that does not load lists nothing.
    fn listing_course(&self, path: &Path) -> Option<(Course, PathBuf)> {
        let root = course_above(path)?.canonicalize().ok()?;
        let (course, lab) = load_lab_by_name(&FolderFiles::new(&root), self.folder.name()).ok()??;
        let listed_path = root.join(lab.dir).canonicalize().ok()?;
        (listed_path == path).then_some((course, root))
    }

    fn own_course(&self, path: &Path) -> CourseKey {
        CourseKey::new(None, format!("(lab) {}", self.folder.lab.title.en), Some(path.to_owned()))
    }
}

/// Loads the labs that the arguments of a command select. `named` is the folder of `--course`.
pub fn find_labs(named: Option<&Path>, labs: &[String]) -> Result<Vec<SelectedLab>, Failure> {
    // Loading the outline reads every lab, so it waits for an argument that is neither a path nor a name.
    let mut outline = None;
    let mut found = Vec::new();
    for argument in labs {
        let lab = if let Some(path) = as_path(argument) {
            find_by_path(&path)?
        } else if let Some(outline) = &outline {
            find_in_outline(named, outline, argument)?
        } else if let Some(lab) = find_by_name(named, argument)? {
            lab
        } else {
            find_in_outline(named, outline.insert(course_outline(named)?), argument)?
        };
        found.push(lab);
    }
    Ok(found)
}

fn find_by_path(path: &Path) -> Result<SelectedLab, Failure> {
    let folder = read_lab(path)?;
    Ok(SelectedLab { folder, course: CourseKey::of_labs_by_path(), path: path.canonicalize().ok() })
}

fn find_by_name(named: Option<&Path>, name: &str) -> Result<Option<SelectedLab>, Failure> {
    let (found, course_folder) = load(named, |files| load_lab_by_name(files, name))?;
    let Some((course, mut folder)) = found else { return Ok(None) };
    locate_problems(named, &mut folder)?;
    Ok(Some(SelectedLab { folder, course: key(&course, course_folder), path: None }))
}

fn find_in_outline(named: Option<&Path>, outline: &Outline, wanted: &str) -> Result<SelectedLab, Failure> {
    let path = &outline.lab(wanted)?.path;
    let (mut folder, _) = load(named, |files| load_lab(files, path))?;
    locate_problems(named, &mut folder)?;
    Ok(SelectedLab { folder, course: outline.key(), path: None })
}

/// An argument is a path if it contains a slash, names a folder with a lab.yaml, or is the path of a lab.yaml.
pub fn as_path(word: &str) -> Option<PathBuf> {
    let path = Path::new(word);
    let is_lab_file = path.file_name().is_some_and(|name| name == "lab.yaml");
    if is_lab_file {
        let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty());
        return Some(folder.unwrap_or(Path::new(".")).to_owned());
    }
    (word.contains('/') || word == "." || path.join("lab.yaml").is_file()).then(|| path.to_owned())
}

/// Loads a lab from its folder.
pub fn read_lab(path: &Path) -> Result<LabFolder, Failure> {
    let whole = path.canonicalize().map_err(|error| {
        cannot_read(path, &error).next(text!(
            "LAB is a name or number that identifies a lab in the course, or the path to a lab folder"
        ))
    })?;
    let shown = path.display();
    let (Some(root), Some(name)) = (whole.parent(), whole.file_name()) else {
        let message = text!("{shown} is not a lab folder");
        return Err(Failure::usage(message));
    };
    if !whole.join("lab.yaml").exists() {
        let message = text!("there is no lab.yaml in {shown}");
        return Err(Failure::usage(message).next(text!("a lab is a folder that contains lab.yaml")));
    }
    use_catalogues(Some(root));
    let name = name.to_string_lossy();
    let locate = |problem: &mut Diagnostic| {
        let inside = problem.file.strip_prefix(&format!("{name}/")).unwrap_or(&problem.file);
        problem.file = path.join(inside).display().to_string();
    };
    match load_lab(&FolderFiles::new(root), &name) {
        Ok(mut lab) => {
            lab.invalid.values_mut().flatten().for_each(locate);
            Ok(lab)
        }
        Err(mut problems) => {
            problems.iter_mut().for_each(locate);
            Err(Failure::diagnostics(problems))
        }
    }
}

/// Fails if one of the labs' own submissions is invalid and needed. Their names are `start`, `solution`, `right/NAME`
/// and `wrong/NAME`.
pub fn require_submissions<'a>(
    labs: impl IntoIterator<Item = &'a LabFolder>,
    is_needed: impl Fn(&str) -> bool,
) -> Result<(), Failure> {
    let invalid = labs.into_iter().flat_map(|lab| &lab.invalid).filter(|(name, _)| is_needed(name.as_str()));
    let problems: Vec<Diagnostic> = invalid.flat_map(|(_, problems)| problems.clone()).collect();
    if problems.is_empty() {
        return Ok(());
    }
    Err(Failure::diagnostics(problems).next(text!(
        "correct or delete these submissions; to replace a solution, work through the lab and run labkit record --force"
    )))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arguments_with_a_slash_are_paths() {
        assert_eq!(as_path("kill-the-leader"), None);
        assert_eq!(as_path("2.4"), None);
        assert_eq!(as_path("./mine"), Some(PathBuf::from("./mine")));
        assert_eq!(as_path("labs/mine/lab.yaml"), Some(PathBuf::from("labs/mine")));
        assert_eq!(as_path("lab.yaml"), Some(PathBuf::from(".")));
    }
}
