//! Builds and grades an author's submissions on real clusters, for `labkit run` and `labkit lint`.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;

use labkit_course::{Files, Submission};
use labkit_local::course_files::{SelectedLab, course_files};
use labkit_real_cluster::{
    ClusterOptions, ClusterPool, NoGrade, PoolJob, own_program, require_portable_steps,
};
use labkit_replay::GradeOptions;
use labkit_reports::report::Report;
use labkit_screen::{Failure, cannot_write};
use labkit_submissions::unpack::unpack;
use labkit_text::{Text, text};
use tempfile::TempDir;

use crate::cluster_runs::comparison::{ClusterComparison, RealRun};

/// A lab that can run outside the simulation, with the real clusters to run it on.
pub struct LabOnClusters<'a> {
    lab: &'a SelectedLab,
    pool: ClusterPool,
    interrupted: &'a AtomicBool,
    notify: &'a (dyn Fn(Text) + Sync),
}

/// The folder from which a submission's image is built.
struct ProgramFolder {
    path: PathBuf,
    /// Keeps the temporary files until the run ends.
    _scratch: TempDir,
}

impl<'a> LabOnClusters<'a> {
    pub fn new(
        lab: &'a SelectedLab,
        options: &ClusterOptions,
        interrupted: &'a AtomicBool,
        notify: &'a (dyn Fn(Text) + Sync),
    ) -> Result<LabOnClusters<'a>, Failure> {
        let pool =
            ClusterPool::new(&lab.folder, &*files_of(lab), options).map_err(|error| no_scratch(&error))?;
        Ok(LabOnClusters { lab, pool, interrupted, notify })
    }

    /// Grades the submission at `path` once. Without a path, it is the lab's own, which the options name.
    pub fn grade(
        &self,
        submission: &Submission,
        options: &GradeOptions,
        path: Option<&Path>,
    ) -> Result<Report, Failure> {
        let program = match path {
            None => self.own_program_folder(&options.submission)?,
            Some(path) => match self.own_name(path) {
                Some(name) => self.own_program_folder(&name)?,
                None => self.unpack_program(path)?,
            },
        };
        let folder = program.as_ref().map(|program| program.path.as_path());
        self.pool.grade_once(self.job(submission, options, folder)).map_err(|why| failure(&why))
    }

    /// Writes the files of one of the lab's own submissions into a temporary folder, if there is something to build.
    fn own_program_folder(&self, name: &str) -> Result<Option<ProgramFolder>, Failure> {
        let scratch = self.own_program(name).map_err(|error| no_scratch(&error))?;
        Ok(scratch.map(|scratch| ProgramFolder { path: scratch.path().to_owned(), _scratch: scratch }))
    }

    /// Unpacks the submission at a path, if there is something to build.
    fn unpack_program(&self, path: &Path) -> Result<Option<ProgramFolder>, Failure> {
        if !self.pool.builds() {
            return Ok(None);
        }
        let scratch = TempDir::with_prefix("labkit-build-").map_err(|error| no_scratch(&error))?;
        let unpacked = path.canonicalize().and_then(|path| unpack(&path, &[], scratch.path()));
        let path = unpacked.map_err(|error| Failure::failed(cannot_unpack(&error)))?;
        Ok(Some(ProgramFolder { path, _scratch: scratch }))
    }

    /// Compares the verdicts of the lab's own submissions with those in the simulation.
    pub fn compare(
        &self,
        cluster_count: usize,
        progress: &(dyn Fn(usize, usize) + Sync),
    ) -> ClusterComparison {
        ClusterComparison::of(&self.lab.folder, cluster_count, progress, &|submission, options| {
            if let Err(why) = require_portable_steps(submission) {
                return RealRun::NotPortable(why);
            }
            let program = match self.own_program(&options.submission) {
                Ok(program) => program,
                Err(error) => return RealRun::Failed(cannot_unpack(&error)),
            };
            match self.pool.grade(self.job(submission, options, program.as_ref().map(TempDir::path))) {
                Ok(report) => RealRun::Graded(Box::new(report)),
                Err(why) => RealRun::Failed(why.message()),
            }
        })
    }

    fn job<'j>(
        &'j self,
        submission: &'j Submission,
        options: &'j GradeOptions,
        program: Option<&'j Path>,
    ) -> PoolJob<'j> {
        PoolJob { submission, options, program, interrupted: self.interrupted, notify: self.notify }
    }

    fn own_program(&self, name: &str) -> io::Result<Option<TempDir>> {
        if !self.pool.builds() {
            return Ok(None);
        }
        own_program(&*files_of(self.lab), &self.lab.folder, name)
    }

    /// Returns `right/NAME` or `wrong/NAME` for a path in one of these in the lab's folder.
    fn own_name(&self, path: &Path) -> Option<String> {
        let folder = self.lab.authors_folder()?.canonicalize().ok()?;
        let path = path.canonicalize().ok()?;
        let inside: PathBuf = path.strip_prefix(folder).ok()?.iter().take(2).collect();
        let is_own = inside.starts_with("right") || inside.starts_with("wrong");
        is_own.then(|| inside.to_string_lossy().into_owned())
    }
}

/// The files that the lab's `dir` is relative to.
fn files_of(lab: &SelectedLab) -> Box<dyn Files> {
    course_files(lab.path.as_deref().map_or(lab.course.folder.as_deref(), Path::parent))
}

fn failure(why: &NoGrade) -> Failure {
    let failure = Failure::failed(why.message());
    match why.next_command() {
        Some(command) => failure.next(command),
        None => failure,
    }
}

fn cannot_unpack(error: &io::Error) -> Text {
    text!("cannot unpack the submission: {error}", error = Text::of_io_error(error))
}

fn no_scratch(error: &io::Error) -> Failure {
    cannot_write(&std::env::temp_dir(), error)
}
