//! Grading: replays a submission in virtual time, and asks the judge at the end of each task.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use labkit_checks::{
    Check, Judgement, Task, Watches, judge_after_windows, judge_at_rest, judge_now, verdicts,
};
use labkit_course::{LabFolder, PlayedTask, Submission};
use labkit_reports::report::Report;
use labkit_run::state::Run;
use labkit_sim::{Pace, Seed, World};
use serde_json::{Value, json};
use tokio::time::Instant;

use crate::earlier_runs::credit_earlier_runs;
use crate::graded_run::{GradedRun, Keep};
use crate::homework::{add_created_namespaces, add_refusals};
use crate::judge::{EndOfTask, JudgedTask, is_unfinished, look_ahead, needs_look_ahead};
use crate::observation::Observation;
use crate::options::GradeOptions;
use crate::places::add_places;
use crate::replay::{Replay, Script};
use crate::report::{add_timeline, complete_report, difference_warnings, empty};
use crate::undated::implied_date;

/// The virtual time that the steps of a submission get in addition to its recorded run.
const STEPS_TIME: Duration = Duration::from_secs(8 * 3600);
/// The virtual time that the checks get after the deadline for steps.
const CHECKS_TIME: Duration = Duration::from_secs(4 * 3600);
/// The longest recorded run, so that a file with invented times cannot keep a replay busy for hours.
const PLAYED_MAX: Duration = Duration::from_secs(30 * 24 * 3600);

/// Extra time for a task that was completed live: background work takes slightly longer or shorter in each run.
const REPLAY_GRACE: Duration = Duration::from_secs(5);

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

/// The result of one replay.
struct ReplayResult {
    graded: GradedRun,
    /// The [implied date](implied_date) of work that has not recorded one.
    implied_date: Option<Timestamp>,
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
        let Grading { lab, submission, options, .. } = self;
        let (script, variants) = self.script();
        let script = Arc::new(script);
        // The live run's random seed is used again, so that generated names refer to the same objects.
        let world_seed = submission.played.as_ref().map_or(options.seed, |played| played.chance);
        let play = || {
            labkit_sim::run(Pace::Virtual, world_seed, |world| {
                self.play(world, &script, variants.clone(), keep)
            })
        };
        let ReplayResult { mut graded, implied_date } = match catch_unwind(AssertUnwindSafe(play)) {
            Ok(result) => result,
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

    /// Boots a cluster in `world`, plays and judges all tasks, and fills in the report.
    async fn play(self, world: World, script: &Arc<Script>, variants: Value, keep: Keep) -> ReplayResult {
        let run = match script.boot(&world).await {
            Ok(run) => run,
            Err(error) => return failed_replay(script, format!("boot: {error}")),
        };
        let observation = match keep {
            Keep::Observation => Some(Observation::begin(run.simulation())),
            Keep::Picture => Some(Observation::default()),
            Keep::Report | Keep::History => None,
        };
        let mut report = empty(&script.lab, self.options.seed, &self.options.submission);
        let run_max = self.until.max(STEPS_TIME).saturating_add(CHECKS_TIME);
        let ending = tokio::time::timeout(run_max, self.play_tasks(&run, script, &mut report)).await;
        if ending.is_err() {
            report.bugs.push(format!("the run exceeded {run_max:?} of virtual time"));
        }
        complete_report(&run, &mut report, variants);
        report.divergence = run.divergence();
        report.gaps = run.gaps.reports();
        if !self.options.skips_timeline {
            add_timeline(&run, &mut report);
        }
        let observation = observation.map(|observation| observation.end(run.simulation()));
        let mut graded = GradedRun::heal_and_read(&run, report, keep).await;
        graded.observation = observation.unwrap_or_default();
        let implied_date = implied_date(&run, &script.submission).await;
        if let Ok(Some(last_task)) = ending {
            last_task.judge_in_place(&run, script, &mut graded.report).await;
        }
        ReplayResult { graded, implied_date }
    }

    /// Plays each task, and adds its verdicts to the report. Returns the last task if it has yet to come to rest.
    async fn play_tasks(self, run: &Arc<Run>, script: &Arc<Script>, report: &mut Report) -> Option<LastTask> {
        let total = script.submission.steps.len() + script.lab.tasks.len();
        let mut done = 0;
        let mut report_progress = || {
            done = total.min(done + 1);
            (self.progress)(done, total);
        };
        let mut replay = Replay::begin(script, run, &mut report.bugs).await;
        let mut earlier_tasks = Vec::new();
        let mut last_task = None;
        while let Some(index) = replay.play_task(&mut report_progress).await {
            let task = &script.lab.tasks[index];
            let watches = std::mem::take(&mut replay.watches);
            let mut judged = judge_present(run, script, index, &watches).await;
            if needs_look_ahead(run, task, &judged) {
                let present = judged.clone();
                if can_rest_in_place(run, script, index, &present) {
                    last_task = Some(LastTask { index, watches, present });
                } else {
                    let end_of_task = EndOfTask {
                        script: script.clone(),
                        earlier: earlier_tasks.clone(),
                        present,
                        is_fully_recorded: true,
                    };
                    match look_ahead(run, end_of_task).await {
                        Some(at_rest) => judged = at_rest,
                        None => report.bugs.push(format!("task {}: looking ahead has failed", task.id)),
                    }
                }
            }
            report.tasks[index].checks = verdicts(task, judged, run.audience());
            let checks = report.tasks[index].checks.clone();
            run.gaps.read_objects(run.simulation());
            run.note_verdicts(index, &task.id, &checks);
            earlier_tasks.push(JudgedTask { checks, until: run.now() });
            report_progress();
        }
        replay.complete(report);
        last_task
    }
}

/// A task that comes to rest in the graded cluster itself, after the report has all that it needs from that cluster.
struct LastTask {
    index: usize,
    watches: Watches,
    present: Vec<Judgement>,
}

impl LastTask {
    async fn judge_in_place(self, run: &Arc<Run>, script: &Script, report: &mut Report) {
        let world = run.cluster.world();
        let known_bugs = world.bugs().len();
        let task = &script.lab.tasks[self.index];
        let judged = judge_at_rest(run, task, &self.watches, self.present).await;
        report.tasks[self.index].checks = verdicts(task, judged, run.audience());
        report.points = report.checks().map(|(_, check)| check.points).sum();
        report.bugs.extend(world.bugs().split_off(known_bugs));
    }
}

/// Whether a task can come to rest in the graded cluster, which saves a second one. Only the last task can. It must have no
/// faults, which the end of a run heals, and must not be one whose state the live lab has confirmed in a copy.
fn can_rest_in_place(run: &Run, script: &Script, index: usize, present: &[Judgement]) -> bool {
    let task = &script.lab.tasks[index];
    let has_faults = run.has_active_fault() || task.is_in_progress(run);
    let has_used_copy = script.tasks[index].played.is_some() && !is_unfinished(run, task, present);
    index + 1 == script.tasks.len() && !has_faults && !has_used_copy
}

/// Returns the verdicts of a task at its end, before the cluster is left to come to rest.
async fn judge_present(run: &Arc<Run>, script: &Script, index: usize, watches: &Watches) -> Vec<Judgement> {
    let task = &script.lab.tasks[index];
    match &script.tasks[index].played {
        // Work without times waits for its checks, as a student would before the next task.
        None => judge_after_windows(run, task, watches).await,
        Some(PlayedTask { done: true, .. }) => judge_with_grace(run, task, watches).await,
        Some(_) => judge_now(run, task, watches).await,
    }
}

/// Evaluates a task until it passes, for at most [`REPLAY_GRACE`].
async fn judge_with_grace(run: &Arc<Run>, task: &Task, watches: &Watches) -> Vec<Judgement> {
    let deadline = Instant::now() + REPLAY_GRACE;
    loop {
        let present = judge_now(run, task, watches).await;
        let is_done = !task.is_in_progress(run) && present.iter().all(|judged| judged.passed);
        if is_done || Instant::now() >= deadline {
            return present;
        }
        run.wait_for_change_or_tick(run.change_count(), deadline).await;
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
