//! Prepares the sandbox for submitted scripts. It gets the lab as `labkit pack --student` writes it.

use std::path::Path;

use labkit_grader::{Limits, Sandbox};
use labkit_lab::{LabFolder, MemoryFiles};
use labkit_live::Failure;

use super::arguments::GradeArguments;
use super::failures::no_sandbox;
use crate::arguments::Global;
use crate::commands::pack::practice_copy;
use crate::course;
use crate::files::executable;

/// Returns the sandbox for a lab. A script finds a lab of the course below `labs/`, and any other in its own folder.
pub fn sandbox(
    global: &Global,
    arguments: &GradeArguments,
    lab: &LabFolder,
    limits: Limits,
) -> Result<Sandbox, Failure> {
    let course = course::folder(global)?;
    let own = arguments.lab.as_deref().and_then(course::as_path).and_then(|path| path.canonicalize().ok());
    let (root, prefix) = match &own {
        Some(own) => (own.parent(), ""),
        None => (course.as_deref(), "labs/"),
    };
    let files = practice_copy(course::files(root).as_ref(), lab)?.0.into_iter();
    let handout = MemoryFiles(files.map(|(path, bytes)| (format!("{prefix}{path}"), bytes)).collect());
    let named =
        [&course, &own, &arguments.policy, &arguments.out].into_iter().flatten().chain(&arguments.roster);
    let private: Vec<&Path> = named.map(|path| path.as_path()).chain([arguments.submissions()]).collect();
    let start = format!("./{prefix}{}", lab.dir.display());
    Sandbox::new(&executable()?, &start, &handout, &private, limits).map_err(|why| no_sandbox(&why))
}
