//! What a run needs from the program around it: the course, the worker's command line, and a user to inform.

use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};

use labkit_course::{Files, LoadedCourse};
use labkit_screen::Failure;
use labkit_text::Text;

use crate::grading::Grading;
use crate::pool::{Pool, StartError};

/// The program that runs the grader. In each method, `lab` is the name, the number or the path that selects a lab.
pub trait Host {
    /// Loads the whole course. Only a run with a gradebook needs it.
    fn course(&self) -> Result<LoadedCourse, Failure>;

    fn lab_source(&self, lab: &str) -> Result<LabSource, Failure>;

    /// Whether the course lists a lab as an exam.
    fn is_exam(&self, lab: &str) -> Result<bool, Failure>;

    fn worker_command(&self, lab: &str) -> Result<WorkerCommand, Failure>;

    /// Calls [`Grading::run`], and shows the progress after `prefix`.
    fn grade(
        &self,
        prefix: &str,
        grading: &mut Grading<'_>,
        pool: &Pool,
    ) -> Result<Option<io::Error>, StartError>;

    /// Adds to the changes of a class, which also makes a running server grade again. `work` is a student's key and a lab.
    fn record_change(&self, class: &Path, work: Option<(&str, &str)>, what: Text) -> io::Result<()>;

    /// Tells the user something at once.
    fn note(&self, note: Text);

    fn warn(&self, warning: Text);
}

/// Where the files of a lab come from.
pub struct LabSource {
    /// The folder of the run's course. `None` for the built-in one.
    pub course_folder: Option<PathBuf>,
    /// The lab's folder, if it was selected by its path.
    pub lab_folder: Option<PathBuf>,
    /// The files that the lab's `dir` is relative to.
    pub files: Box<dyn Files>,
    /// The files of the course that has the lab's translations.
    pub course_files: Box<dyn Files>,
}

/// The command line that starts a worker process. [`Pool`] describes the fields.
pub struct WorkerCommand {
    pub program: PathBuf,
    pub arguments: Vec<OsString>,
    pub lab: Vec<OsString>,
}
