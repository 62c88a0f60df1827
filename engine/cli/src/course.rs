//! Loads the course of `--course`, else the one in the nearest parent folder, else the built-in one.

use std::path::PathBuf;

use labkit_commands::arguments::LabSelector;
use labkit_course::Examples;
use labkit_course::drills::Drills;
use labkit_local::class_client::memberships;
use labkit_local::course_files::{
    CourseSource, OpenCourse, Outline, SelectedLab, course_drills, course_folder, course_key,
    course_lab_names, course_outline, find_labs, open_course,
};
use labkit_local::storage::CourseKey;
use labkit_local::storage::running::find_lab;
use labkit_screen::Failure;

use crate::arguments::Global;

pub fn open(global: &Global, examples: Examples) -> Result<OpenCourse, Failure> {
    open_course(&CourseSource::find(global.course.as_deref())?, examples)
}

/// Like [`open`], but faster. The labs can only be listed.
pub fn outline(global: &Global) -> Result<Outline, Failure> {
    course_outline(global.course.as_deref())
}

pub fn lab_names(global: &Global) -> Result<Vec<String>, Failure> {
    course_lab_names(global.course.as_deref())
}

pub fn drills(global: &Global) -> Result<Option<Drills>, Failure> {
    course_drills(global.course.as_deref())
}

pub fn key_of(global: &Global) -> Result<CourseKey, Failure> {
    course_key(global.course.as_deref())
}

/// Returns the folder of course.yaml, or `None` for the built-in course.
pub fn folder(global: &Global) -> Result<Option<PathBuf>, Failure> {
    course_folder(global.course.as_deref())
}

/// Loads a lab by its name, its number in the course, or its path.
pub fn find(global: &Global, lab: &str) -> Result<SelectedLab, Failure> {
    find_all(global, &[lab.to_owned()]).map(|mut found| found.remove(0))
}

pub fn find_all(global: &Global, labs: &[String]) -> Result<Vec<SelectedLab>, Failure> {
    find_labs(global.course.as_deref(), labs)
}

/// Whether the course of this folder or of this terminal's lab is that of a class.
pub fn is_in_class(global: &Global) -> bool {
    // This only chooses a hint. The commands that send work report a damaged list.
    let all = memberships::all().unwrap_or_default();
    if all.is_empty() {
        return false;
    }
    let occupant = find_lab(&LabSelector { name: None }).ok().and_then(|lab| lab.occupant());
    let course = match occupant {
        Some(occupant) => Some(occupant.owner.course),
        None => key_of(global).ok(),
    };
    course.is_some_and(|course| all.iter().any(|class| class.is_for(&course)))
}
