//! `labkit grade --desk`: asks the instructor about a few submissions, in a `page` or in the `terminal`.

#[cfg(feature = "book")]
mod page;
mod terminal;

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;

use clap::ValueEnum;
use labkit_grader::desk::Desk;
use labkit_local::course_files::SelectedLab;
use labkit_local::storage::files::executable;
use labkit_screen::{Failure, Screen};
use labkit_text::{Text, text};
use parking_lot::Mutex;

use crate::progress_bar::Progress;

/// Where the desk is shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum DeskPlace {
    Page,
    Terminal,
}

/// How the instructor has left the desk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Leaving {
    Finished,
    /// The checks count as they are, whatever is undecided.
    Accepted,
}

/// Returns the folder that the desk edits, or fails for a lab that it cannot work with.
pub(super) fn lab_folder(lab: &SelectedLab) -> Result<PathBuf, Failure> {
    Desk::facts_of(&lab.folder)?;
    let name = lab.folder.name();
    lab.authors_folder()
        .ok_or_else(|| Failure::usage(text!("{name} is a built-in lab, whose files cannot be changed")))
}

pub(super) fn run(
    screen: &Screen,
    place: DeskPlace,
    lab: &SelectedLab,
    out: &Path,
) -> Result<Leaving, Failure> {
    let folder = lab_folder(lab)?;
    let desk = Desk::open(&lab.folder, &folder, out, screen.language)?;
    let desk = Arc::new(Mutex::new(desk));
    let leaving = match place {
        #[cfg(feature = "book")]
        DeskPlace::Page => page::serve(screen, desk.clone())?,
        _ => terminal::converse(screen, &mut desk.lock(), std::io::stdin().lock()),
    };
    let desk = desk.lock();
    let progress = Progress::spinning(screen);
    progress.set_message(text!("saving the examples"));
    for (example, student) in desk.new_examples() {
        if let Err(problem) = save_example(screen, &folder, out, student, example) {
            progress.suspend(|| screen.warn(text!("{example} is not saved: {problem}")));
        }
    }
    Ok(leaving)
}

/// Runs `labkit keep`, which loads the lab with its new checks.
fn save_example(
    screen: &Screen,
    folder: &Path,
    out: &Path,
    student: &str,
    example: &str,
) -> Result<(), Text> {
    let mut command = Command::new(executable().map_err(|failure| failure.message)?);
    command
        .args(["--lang", screen.language.code(), "keep"])
        .args([folder, out].map(|path| Path::new(".").join(path)));
    command.arg(format!("--student={student}")).arg(format!("--{}", example.replacen('/', "=", 1)));
    let output = command.stdin(Stdio::null()).output().map_err(|error| Text::of_io_error(&error))?;
    if output.status.success() {
        Ok(())
    } else {
        Err(Text::plain(String::from_utf8_lossy(&output.stderr).trim()))
    }
}
