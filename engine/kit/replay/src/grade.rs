//! Grading: turns a submission into a script, plays it, and completes the report.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use labkit_checks::Check;
use labkit_course::{LabFolder, Submission};
use labkit_reports::report::Report;
use labkit_sim::Seed;
use serde_json::{Value, json};

use crate::earlier_runs::credit_earlier_runs;
use crate::graded_run::{GradedRun, Keep};
use crate::homework::{add_created_namespaces, add_refusals};
use crate::options::GradeOptions;
use crate::places::add_places;
use crate::playthrough::{LookAhead, Playthrough, ReplayResult};
use crate::replay::Script;
use crate::report::{difference_warnings, empty};

/// The virtual time that the steps of a submission get in addition to its recorded run.
pub(crate) const STEPS_TIME: Duration = Duration::from_secs(8 * 3600);
/// The longest recorded run, so that a file with invented times cannot keep a replay busy for hours.
const PLAYED_MAX: Duration = Duration::from_secs(30 * 24 * 3600);

/// A submission to grade.
#[derive(Clone, Copy)]
pub struct Grading<'a> {
    pub lab: &'a LabFolder,
    pub submission: &'a Submission,
    pub options: &'a GradeOptions,
    /// The deadline for steps, in virtual time. Steps that start or finish later fail.
    pub until: Duration,
    /// Gets the number of steps and tasks that are done, and their total.
    pub progress: &'a (dyn Fn(usize, usize) + Sync),
}

/// Returns the report of [`Grading::run`].
pub fn grade(lab: &LabFolder, submission: &Submission, options: &GradeOptions) -> Report {
    Grading::of(lab, submission, options).run(Keep::Report).report
}

impl<'a> Grading<'a> {
    pub fn of(lab: &'a LabFolder, submission: &'a Submission, options: &'a GradeOptions) -> Grading<'a> {
        let jumps = submission.steps.iter().filter_map(|step| step.fast_forward).map(|time| time.simulated());
        let played_time = submission.played_time().min(PLAYED_MAX);
        let until = STEPS_TIME + jumps.fold(played_time, Duration::max);
        Grading { lab, submission, options, until, progress: &|_, _| {} }
    }

    /// Grades on a new cluster. The same lab, submission and seed give the same bytes of [`Report::to_json`]. Starts its own
    /// async runtime, so it must not be called from within one.
    pub fn run(self, keep: Keep) -> GradedRun {
        self.run_with(keep, |script, variants| {
            let (result, _) =
                Playthrough::boot(script, keep, LookAhead::InReplay)?.finish(variants, self.progress);
            Ok(result)
        })
    }

    /// Like [`Grading::run`]. `play` gets the script and the values of the variants, and fails with a bug.
    pub(crate) fn run_with(
        self,
        keep: Keep,
        play: impl FnOnce(&Arc<Script>, Value) -> Result<ReplayResult, String>,
    ) -> GradedRun {
        let Grading { lab, submission, options, .. } = self;
        let (script, variants) = self.script();
        let script = Arc::new(script);
        let play = || play(&script, variants);
        let ReplayResult { mut graded, implied_date } = match catch_unwind(AssertUnwindSafe(play)) {
            Ok(Ok(result)) => result,
            Ok(Err(bug)) => failed_replay(&script, bug),
            Err(panic) => failed_replay(&script, format!("the grader: {}", message_of(&*panic))),
        };
        // Work without a recorded date is graded again at the date that its steps imply, and keeps the better result.
        if let Some(date) = implied_date {
            let dated = self.run_at(date, keep);
            if dated.report.points > graded.report.points {
                return dated;
            }
        }
        credit_earlier_runs(&script.lab, submission, &mut graded.report, |earlier| {
            grade(lab, earlier, options)
        });
        graded.report = self.annotated(graded.report, &script);
        graded
    }

    /// Returns the script of the work, and the values of the variants.
    pub(crate) fn script(self) -> (Script, Value) {
        let Grading { lab, submission, options, until, .. } = self;
        let was_exam = submission.played.as_ref().is_some_and(|played| played.exam.is_some());
        let seed = Seed(options.seed);
        let (mut drawn_lab, variants) =
            if was_exam { lab.draw_unmasked(seed) } else { lab.draw_variants(seed) };
        if options.reveal_answers || was_exam {
            drawn_lab.tasks.iter_mut().flat_map(|task| &mut task.checks).for_each(Check::hide_nothing);
        }
        let filled = if options.trusted { submission.with_variants(&variants) } else { submission.clone() };
        (Script::of(drawn_lab, filled, options.clone(), until), json!(variants))
    }

    /// Adds what the submission's files say about a finished report.
    pub(crate) fn annotated(self, mut report: Report, script: &Script) -> Report {
        add_refusals(&mut report, script);
        if !self.options.trusted {
            report = report.shortened();
        }
        add_places(&mut report, &script.lab, &script.submission);
        add_created_namespaces(&mut report, script);
        if let Some(played) = &self.submission.played {
            report.warnings.extend(difference_warnings(self.lab, played, self.options.student.as_deref()));
        }
        report
    }

    /// Grades the submission as if it had recorded this start date.
    fn run_at(self, date: Timestamp, keep: Keep) -> GradedRun {
        let mut dated = self.submission.clone();
        if let Some(played) = &mut dated.played {
            played.date = Some(date);
        }
        Grading { submission: &dated, ..self }.run(keep)
    }
}

/// The result of a replay that a bug of labkit has prevented.
fn failed_replay(script: &Script, bug: String) -> ReplayResult {
    let report = empty(&script.lab, script.options.seed, &script.options.submission);
    ReplayResult { graded: GradedRun::of_report(Report { bugs: vec![bug], ..report }), implied_date: None }
}

fn message_of(panic: &(dyn Any + Send)) -> &str {
    let owned = panic.downcast_ref::<String>().map(String::as_str);
    panic.downcast_ref::<&str>().copied().or(owned).unwrap_or("panic")
}
