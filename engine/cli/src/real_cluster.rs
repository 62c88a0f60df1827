//! What the commands with `--cluster` have in common: their refusals, and the errors of a real cluster.

use labkit_course_files::{SelectedLab, course_files, with_folder};
use labkit_real_cluster::ClusterError;
use labkit_screen::Failure;

pub fn failure(context: &str, error: &ClusterError) -> Failure {
    let message = error.message(context);
    let failure = if error.is_usage() { Failure::usage(message) } else { Failure::failed(message) };
    match error.next_command(context) {
        Some(command) => failure.next(command),
        None => failure,
    }
}

/// Refuses a lab that needs the simulation, with the lines that do.
pub fn require_portable(found: &SelectedLab) -> Result<(), Failure> {
    let (root, folder) = match &found.path {
        Some(path) => (Some(path.as_path()), String::new()),
        None => (found.course.folder.as_deref(), found.folder.dir.to_string_lossy().into_owned()),
    };
    found.folder.lab.require_portable(&*course_files(root), &folder).map_err(|problems| match root {
        Some(root) => Failure::diagnostics(with_folder(root, problems)),
        None => Failure::diagnostics(problems),
    })
}
