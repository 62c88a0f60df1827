//! Grades a submission on real clusters, in the grader's own process. A worker has read it before.

use std::cell::OnceCell;
use std::io;
use std::path::PathBuf;
use std::sync::atomic::AtomicBool;

use labkit_real_cluster::{ClusterPool, NoGrade, PoolJob};
use labkit_replay::{GradeOptions, refused_manifests, summarize_work};
use labkit_reports::report::{Outcome, Report};
use labkit_submissions::unpack::unpack;
use labkit_text::{Language, Text, text};
use tempfile::TempDir;

use crate::class::StudentSubmission;
use crate::deviations::as_drafted;
use crate::grade_result::{GradeResult, Replay};
use crate::protocol::PortableWork;

/// The real clusters of one lab.
#[derive(Debug)]
pub struct Clusters {
    pub(crate) pool: ClusterPool,
    pub(crate) language: Language,
}

/// The folder with a student's files, which may be in the temporary one.
struct Program {
    folder: PathBuf,
    _scratch: TempDir,
}

impl Clusters {
    /// Builds and grades one submission. Returns `None` when interrupted.
    pub(crate) fn grade(
        &self,
        work: &PortableWork,
        submitted: &StudentSubmission,
        interrupted: &AtomicBool,
        notify: &(dyn Fn(Text) + Sync),
    ) -> Option<GradeResult> {
        let PortableWork { submission, notes } = work;
        let program = match self.pool.builds().then(|| Program::of(submitted)).transpose() {
            Ok(program) => program,
            Err(error) => {
                let why = text!("cannot unpack the submission: {error}", error = Text::of_io_error(&error));
                return Some(GradeResult::Failed(Outcome::Unreadable, vec![why.in_language(self.language)]));
            }
        };
        let program = program.as_ref().map(|program| program.folder.as_path());
        let lab = self.pool.lab();
        let options = GradeOptions { submission: submitted.student.clone(), ..GradeOptions::default() };
        // The assignment may ask for a second run, with other variants.
        let failure = OnceCell::new();
        let (mut report, ()) = submitted.assignment().grade(lab, submission, options, |options| {
            let job = PoolJob { submission, options, program, interrupted, notify };
            let report = self.pool.grade(job).unwrap_or_else(|why| {
                failure.get_or_init(|| why);
                Report::default()
            });
            (report, ())
        });
        match failure.into_inner() {
            Some(NoGrade::Interrupted) => return None,
            Some(why) => return Some(self.pending(&why)),
            None => {}
        }
        report.warnings.extend(refused_manifests(&report, submission));
        let work = summarize_work(lab, submission, &report);
        // Only the simulation tries the facts, so nothing is known about the differences here.
        let questions = lab.facts.iter().map(|_| as_drafted(report.points)).collect();
        // The run cannot be repeated, so its report keeps all evidence.
        let notes = notes.clone();
        let replay = Replay { report, notes, work, questions, ..Replay::default() };
        Some(GradeResult::Report(Box::new(replay)))
    }

    /// The result for a submission that the clusters have failed to grade.
    fn pending(&self, why: &NoGrade) -> GradeResult {
        let problems = [why.message().in_language(self.language)].into_iter().chain(why.next_command());
        GradeResult::Failed(why.outcome(), problems.collect())
    }
}

impl Program {
    fn of(submitted: &StudentSubmission) -> io::Result<Program> {
        let scratch = TempDir::with_prefix("labkit-build-")?;
        Ok(Program {
            folder: unpack(&submitted.folder, &submitted.beside, scratch.path())?,
            _scratch: scratch,
        })
    }
}
