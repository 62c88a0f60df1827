//! Gives a run of the grader its course, its workers and a screen.

use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use labkit_course::{Availability, Examples, LoadedCourse};
use labkit_grader::run::{Host, LabSource, WorkerCommand};
use labkit_grader::{Event, Grading, Limits, Pool, StartError};
use labkit_local::course_files::{as_path, course_above, course_files};
use labkit_local::storage::files::executable;
use labkit_screen::layout::truncate;
use labkit_screen::{Failure, Screen};
use labkit_text::{Text, text};

use super::arguments::GradeArguments;
use crate::arguments::Global;
use crate::course;
use crate::progress_bar::Progress;

pub struct GradeHost<'a> {
    pub screen: &'a Screen,
    pub global: &'a Global,
    pub arguments: &'a GradeArguments,
    pub interrupted: &'a AtomicBool,
}

impl Host for GradeHost<'_> {
    fn course(&self) -> Result<LoadedCourse, Failure> {
        Ok(course::open(self.global, Examples::Skip)?.loaded)
    }

    fn is_exam(&self, lab: &str) -> Result<bool, Failure> {
        Ok(course::find(self.global, lab)?.availability() == Availability::Exam)
    }

    fn lab_source(&self, lab: &str) -> Result<LabSource, Failure> {
        let lab_folder = as_path(lab).and_then(|path| path.canonicalize().ok());
        Ok(lab_source(course::folder(self.global)?, lab_folder))
    }

    fn worker_command(&self, lab: &str) -> Result<WorkerCommand, Failure> {
        worker_command(self.screen, self.global.course.as_deref(), lab, self.arguments.isolation.limits())
    }

    fn grade(
        &self,
        prefix: &str,
        grading: &mut Grading<'_>,
        pool: &Pool,
    ) -> Result<Option<io::Error>, StartError> {
        let screen = &self.screen.with_json(self.screen.json || self.arguments.format.is_some());
        let total = grading.pending().count();
        let done = AtomicUsize::new(0);
        let progress = Progress::without_count(screen, total as u64);
        grading.run(pool, self.interrupted, &|event| match event {
            Event::Graded(graded) => {
                let count = done.fetch_add(1, Ordering::Relaxed) + 1;
let student = truncate(&graded.student, 40);
let score = format!("{}/{}", graded.points_or_dash(), graded.points_max);
progress.set_message(format!("{prefix}[{count}/{total}] {student} {score}"));
progress.step();
            }
            Event::Cluster(notice) => progress.suspend(|| screen.print_error(notice)),
            Event::LimitsRefused(limits) => {
                let limits = limits.join("; ");
                screen.warn(text!("some resource limits cannot be set on this system, so grading continues without them: {limits}"));
            }
        })
    }

    #[cfg(feature = "book")]
    fn record_change(&self, class: &Path, work: Option<(&str, &str)>, what: Text) -> io::Result<()> {
        use labkit_class::{Author, Change, Folder};
        let mut change = Change::new(&Author::Command, what);
        if let Some((key, lab)) = work {
            change = change.of_student(key).in_lab(lab);
        }
        Folder::existing(class).map_or(Ok(()), |folder| folder.record(change))
    }

    /// This build has no class server.
    #[cfg(not(feature = "book"))]
    fn record_change(&self, _: &Path, _: Option<(&str, &str)>, _: Text) -> io::Result<()> {
        Ok(())
    }

    fn note(&self, note: Text) {
        self.screen.print_error(note);
    }

    fn warn(&self, warning: Text) {
        self.screen.warn(warning);
    }
}

/// Finds the files of a lab. `lab_folder` is canonical, and set only if the lab was selected by its path.
pub(super) fn lab_source(course_folder: Option<PathBuf>, lab_folder: Option<PathBuf>) -> LabSource {
    let files = course_files(lab_folder.as_deref().map_or(course_folder.as_deref(), Path::parent));
    let enclosing_course = lab_folder.as_deref().and_then(course_above);
    let course_files = course_files(enclosing_course.as_deref().or(course_folder.as_deref()));
    LabSource { course_folder, lab_folder, files, course_files }
}

/// The workers run this program as `labkit grade-worker`.
pub(super) fn worker_command(
    screen: &Screen,
    course: Option<&Path>,
    lab: &str,
    limits: Limits,
) -> Result<WorkerCommand, Failure> {
    let memory = format!("--memory={}", limits.memory_mib);
    let seconds = format!("--time-limit={}", limits.cpu_seconds);
    let words = ["--lang", screen.language.code(), "grade-worker", &memory, &seconds];
    let course_flag = course.into_iter().flat_map(|course| ["--course".into(), course.into()]);
    Ok(WorkerCommand {
        program: executable()?,
        arguments: words.into_iter().map(OsString::from).collect(),
        lab: [OsString::from(lab)].into_iter().chain(course_flag).collect(),
    })
}
