//! Grading: boots a new cluster in virtual time, runs the setup, replays the submission task by task and evaluates the
//! checks.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;

use labkit_checks::{Check, Task, WorkAhead, YOUR_TURN, failed_check};
use labkit_cluster::{RequestReport, StateChange};
use labkit_course::variants::student_seed;
use labkit_course::{Lab, LabFolder, Played, PlayedTask, Submission};
use labkit_notation::duration::millis;
use labkit_reports::picture::{Excerpt, Extractor, Sources, Writes, is_pictured_key};
use labkit_reports::report::{CheckReport, ComponentRow, Report, Tables, TaskReport, timeline_excerpt};
use labkit_reports::store_history::{self, READ_TIMEOUT, StoreHistory};
use labkit_run::Secrets;
use labkit_run::state::Run;
use labkit_sim::{Pace, Record, RecordId, Seed, World};
use labkit_steps::Step;
use labkit_text::{Text, text};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::dates::{Dating, boot_at, other_datings, set_back_to};
use crate::hidden_setup::{SetupFilter, SetupPolicy, hide_in_report};
use crate::observation::Observation;
use crate::places::add_places;
use crate::setup::{run_setup, run_task_setup};
use crate::sources::{has_drafts, need_only_sources, source_steps};
use crate::task_replay::{LiveEnd, TaskReplay, play_task};
use crate::webhooks::SubmittedWebhooks;

/// The virtual time that the steps of a submission get in addition to its recorded run.
const STEPS_TIME: Duration = Duration::from_secs(8 * 3600);
/// The virtual time that the checks get after the deadline for steps.
const CHECKS_TIME: Duration = Duration::from_secs(4 * 3600);
/// The longest recorded run, so that a file with invented times cannot keep a replay busy for hours.
const PLAYED_MAX: Duration = Duration::from_secs(30 * 24 * 3600);

/// Options for grading.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct GradeOptions {
    pub seed: u64,
    /// The submission belongs to the course itself, so its `${...}` templates are evaluated.
    pub trusted: bool,
    /// Name of the submission in the report.
    pub submission: String,
    /// Name of the student, if known.
    pub student: Option<String>,
    /// The report includes the correct answers.
    pub reveal_answers: bool,
    /// The trials of programs leave out the seeds that grading adds. A live lab checks its own recording in this way.
    pub live_seeds_only: bool,
    /// The report has no timeline, which takes a part of the time.
    pub skips_timeline: bool,
}

/// Options for one of the course's own submissions. Only the lab's author sees the report.
pub fn trusted(name: &str, seed: u64) -> GradeOptions {
    GradeOptions {
        seed,
        trusted: true,
        reveal_answers: true,
        submission: name.to_owned(),
        ..GradeOptions::default()
    }
}

/// Like [`trusted`], for a run whose report nobody reads.
pub fn for_verdicts(name: &str, seed: u64) -> GradeOptions {
    GradeOptions { skips_timeline: true, ..trusted(name, seed) }
}

/// Grades a submission on a new cluster. The same lab, submission and seed give the same bytes of [`Report::to_json`].
/// Starts its own async runtime, so it must not be called from within one.
pub fn grade(lab: &LabFolder, submission: &Submission, options: &GradeOptions) -> Report {
    grade_until(lab, submission, options, deadline(submission))
}

/// Returns the deadline for the steps of a submission, in virtual time. Steps that start or finish later fail.
fn deadline(submission: &Submission) -> Duration {
    let skipped = submission.steps.iter().filter_map(|step| step.fast_forward).map(|time| time.simulated());
    STEPS_TIME + skipped.fold(submission.played_time().min(PLAYED_MAX), Duration::max)
}

/// A graded run as `labkit timeline` shows it.
#[derive(Debug)]
pub struct RunHistory {
    /// Without the setups of the tasks that have not passed, unless the answers are revealed.
    pub report: Report,
    /// `None` if etcd could not be read at the end.
    pub store: Option<StoreHistory>,
}

/// Grades a submission and also returns its history.
pub fn grade_with_history(
    lab: &LabFolder,
    submission: &Submission,
    options: &GradeOptions,
) -> (Report, RunHistory) {
    let (report, Recording { trace, store, task_setups, booted, .. }) =
        grade_and_record(lab, submission, options);
    let has_passed = |task: usize| {
        options.reveal_answers || report.tasks[task].checks.iter().all(|check| check.verdict.is_good())
    };
    let hidden = SetupPolicy::of(lab).hidden(task_setups.len(), has_passed);
    let mut shown = report.clone();
    hide_in_report(&mut shown, &lab.lab, &hidden, (0..report.tasks.len()).all(has_passed));
    let records = SetupFilter::default().read(&trace, &hidden, &task_setups, booted);
    shown.timeline.retain(|entry| !records.contains(&entry.id));
    (report, RunHistory { report: shown, store })
}

/// The messages and writes of a graded run.
#[derive(Debug, Default)]
pub struct Recording {
    pub trace: Vec<Record>,
    /// `None` if etcd could not be read at the end.
    pub store: Option<StoreHistory>,
    purpose: Purpose,
    observation: Observation,
    states: Vec<StateChange>,
    requests: Vec<RequestReport>,
    loads: BTreeSet<String>,
    task_setups: Vec<(RecordId, RecordId)>,
    /// The last record of the boot.
    booted: RecordId,
    /// The last record before the grader healed the remaining faults.
    end: RecordId,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Purpose {
    #[default]
    History,
    /// The store is limited to the keys that a picture shows.
    Picture,
    /// Only the objects are recorded.
    Observation,
}

/// Grades a submission and also returns its objects. The report is the same as that of [`grade`].
pub fn grade_and_observe(
    lab: &LabFolder,
    submission: &Submission,
    options: &GradeOptions,
) -> (Report, Observation) {
    let kept = Mutex::new(Recording { purpose: Purpose::Observation, ..Recording::default() });
    let report = grade_with(lab, submission, options, deadline(submission), Some(&kept), &|_, _| {});
    (report, kept.into_inner().observation)
}

/// Grades a submission and also returns the content for pictures of the run. The report is the same as that of [`grade`].
pub fn grade_with_excerpt(
    lab: &LabFolder,
    submission: &Submission,
    options: &GradeOptions,
) -> (Report, Excerpt) {
    let kept = Mutex::new(Recording { purpose: Purpose::Picture, ..Recording::default() });
    let report = grade_with(lab, submission, options, deadline(submission), Some(&kept), &|_, _| {});
    let Recording { trace, store, states, requests, loads, task_setups, end, .. } = kept.into_inner();
    let sources = Sources {
        trace: &trace[..trace.partition_point(|record| record.id <= end)],
        states: &states,
        store: store.as_ref(),
        faults: &report.faults,
        loads: &loads,
        start: task_setups.first().map_or(end, |(_, after)| *after),
        hidden: &BTreeSet::new(),
    };
    let mut excerpt = Extractor::read_run(sources, &report, &task_setups);
    excerpt.hidden_task = lab.lab.tasks.iter().position(|task| task.id == YOUR_TURN && options.trusted);
    if options.trusted {
        excerpt.writes = Writes::of(sources.trace, requests);
    }
    (report, excerpt)
}

/// Grades a submission and also returns the recording of the run.
pub fn grade_and_record(
    lab: &LabFolder,
    submission: &Submission,
    options: &GradeOptions,
) -> (Report, Recording) {
    let kept = Mutex::default();
    let report = grade_with(lab, submission, options, deadline(submission), Some(&kept), &|_, _| {});
    (report, kept.into_inner())
}

/// Grades with a different deadline for the submission's steps.
pub fn grade_until(
    lab: &LabFolder,
    submission: &Submission,
    options: &GradeOptions,
    until: Duration,
) -> Report {
    grade_with(lab, submission, options, until, None, &|_, _| {})
}

/// Like [`grade`]. Calls `progress` with the number of steps and tasks that are done, and their total.
pub fn grade_with_progress(
    lab: &LabFolder,
    submission: &Submission,
    options: &GradeOptions,
    progress: &(dyn Fn(usize, usize) + Sync),
) -> Report {
    grade_with(lab, submission, options, deadline(submission), None, progress)
}

/// The inputs of one graded run.
#[derive(Clone, Copy)]
struct Replay<'a> {
    /// The lab with its variants filled in.
    lab: &'a Lab,
    variants: &'a BTreeMap<String, Value>,
    submission: &'a Submission,
    options: &'a GradeOptions,
    until: Duration,
    dating: Dating,
    recording: Option<&'a Mutex<Recording>>,
    progress: &'a (dyn Fn(usize, usize) + Sync),
}

fn grade_with(
    lab: &LabFolder,
    submission: &Submission,
    options: &GradeOptions,
    until: Duration,
    recording: Option<&Mutex<Recording>>,
    progress: &(dyn Fn(usize, usize) + Sync),
) -> Report {
    let (mut drawn, variants) = lab.draw_variants(Seed(options.seed));
    if options.reveal_answers {
        drawn
            .tasks
            .iter_mut()
            .flat_map(|task| &mut task.checks)
            .for_each(|check| (check.secrets, check.is_revealed) = (Secrets::default(), true));
    }
    let own = options.trusted.then(|| submission.with_variants(&variants));
    let submission = own.as_ref().unwrap_or(submission);
    let dating = Dating::Recorded;
    let inputs =
        Replay { lab: &drawn, variants: &variants, submission, options, until, dating, recording, progress };
    let graded = catch_unwind(AssertUnwindSafe(|| play_at_best_date(inputs)));
    let graded = if options.trusted { graded } else { graded.map(Report::shortened) };
    let mut report = graded.unwrap_or_else(|panic| {
        let message = panic.downcast_ref::<&str>().map(|text| (*text).to_owned());
        let message =
            message.or_else(|| panic.downcast_ref::<String>().cloned()).unwrap_or_else(|| "panic".to_owned());
        Report {
            bugs: vec![format!("the grader: {message}")],
            ..empty(&drawn, options.seed, &options.submission)
        }
    });
    add_places(&mut report, &drawn, submission);
    if let Some(played) = &submission.played {
        report.warnings.extend(difference_warnings(lab, played, options.student.as_deref()));
    }
    report
}

/// Warnings about differences between the live run and this one. They explain missing points but never change the
/// score.
fn difference_warnings(lab: &LabFolder, played: &Played, student: Option<&str>) -> Vec<Text> {
    let name = &lab.lab.metadata.name;
    let mut warnings = Vec::new();
    if !played.lab_version.is_empty() && played.lab_version != lab.version() {
        warnings.push(other_version_warning());
    }
    if let Some(attempt) = played.exam.map(|exam| exam.attempt).filter(|attempt| *attempt > 1) {
        warnings.push(text!(
            "this is attempt {attempt} at the exam: the student started it again after the time was up"
        ));
    }
    let (Some(own), Some(student)) = (&played.student, student) else { return warnings };
    if student_seed(name, own) != student_seed(name, student) {
        warnings.push(text!("the submission was created by `{own}` but is being graded for `{student}`"));
    }
    warnings
}

/// The warning for work that was done before the lab changed.
pub fn other_version_warning() -> Text {
    text!(
        "the submission was created with a different version of this lab; the student may have seen different checks"
    )
}

/// A report of a run in which nothing happened: every check has failed.
pub fn empty(lab: &Lab, seed: u64, submission: &str) -> Report {
    let not_reached = text!("the run ended before this check was evaluated");
    let check = |check: &Check| failed_check(check).with_values(&Text::default(), &not_reached, None);
    let task = |task: &Task| task_report(task, task.checks.iter().map(check).collect());
    Report {
        lab: lab.metadata.name.clone(),
        title: lab.title.clone(),
        seed,
        submission: submission.to_owned(),
        points_max: lab.points_max(),
        tasks: lab.tasks.iter().map(task).collect(),
        ..Report::default()
    }
}

/// Plays the submission. If it names a Job of a CronJob and lacks points, other dates are tried, and the best run counts.
fn play_at_best_date(inputs: Replay<'_>) -> Report {
    // The live run's random seed is used again, so that generated names refer to the same objects.
    let chance = inputs.submission.played.as_ref().map_or(inputs.options.seed, |played| played.chance);
    let play_once = |inputs: Replay<'_>| labkit_sim::run(Pace::Virtual, chance, |world| play(world, inputs));
    let (mut best, datings) = play_once(inputs);
    for dating in datings {
        if best.points == best.points_max {
            break;
        }
        let (other, _) = play_once(Replay { dating, recording: None, progress: &|_, _| {}, ..inputs });
        if other.points > best.points {
            best = if inputs.recording.is_some() { play_once(Replay { dating, ..inputs }).0 } else { other };
        }
    }
    best
}

/// Returns the report, and the other datings that are worth trying.
async fn play(world: World, inputs: Replay<'_>) -> (Report, Vec<Dating>) {
    let Replay { lab, variants, submission, options, until, dating, recording, .. } = inputs;
    let mut report = empty(lab, options.seed, &options.submission);
    match &submission.played {
        Some(played) => world.reproduce(played.edition, played.winners.clone()),
        None if !options.trusted => world.reproduce(submission.edition(), BTreeMap::new()),
        // A lab's own submissions follow the lab into every edition, and keep only their timing.
        None if submission.has_timed_steps() => world.skip_latencies(),
        None => {}
    }
    if let Some(key_seed) = submission.played.as_ref().and_then(|played| played.key_seed) {
        world.set_secret(key_seed.0);
    }
    let date = match dating {
        Dating::Inferred(date) => Some(date),
        Dating::Recorded | Dating::SetBack => submission.played.as_ref().and_then(|played| played.date),
    };
    let boot = submission.played.as_ref().and_then(|played| Some(played.boot?.0));
    let cluster = match boot_at(&world, &lab.cluster, date, boot).await {
        Ok(cluster) => cluster,
        Err(error) => {
            report.bugs.push(format!("boot: {error}"));
            return (report, Vec::new());
        }
    };
    cluster.allow_sleep();
    let purpose = recording.map(|kept| kept.lock().purpose);
    let observation = (purpose == Some(Purpose::Observation)).then(|| Observation::begin(&cluster));
    let run = Run::new(cluster, options.trusted, options.reveal_answers, until);
    if !options.live_seeds_only {
        run.trials.add_grading_seeds();
    }
    let run_max = until.max(STEPS_TIME).saturating_add(CHECKS_TIME);
    let played = tokio::time::timeout(run_max, replay(&run, inputs, &mut report)).await;
    if played.is_err() {
        report.bugs.push(format!("the run exceeded {run_max:?} of virtual time"));
    }
    complete_report(&run, &mut report, json!(variants));
    report.divergence = run.divergence();
    report.gaps = run.gaps.reports();
    if !options.skips_timeline {
        add_timeline(&run, &mut report);
    }
    let (end, states) = (run.last_message(), run.cluster.state_changes(0));
    let observation = observation.map(|observation| observation.end(&run.cluster));
    report.bugs.extend(run.heal_all().await);
    if let (Some(kept), Some(observation)) = (recording, observation) {
        kept.lock().observation = observation;
    } else if let (Some(kept), Some(purpose)) = (recording, purpose) {
        let (trace, loads, task_setups) = (world.trace().records(), run.load_ids(), run.task_setups());
        let (requests, booted) = (run.cluster.request_reports().all(), run.booted());
        // The history is read after all faults are healed: etcd cannot answer without a majority.
        let store = if purpose == Purpose::Picture {
            store_history::history_since(&run.cluster, 0, is_pictured_key, READ_TIMEOUT).await
        } else {
            store_history::history(&run.cluster).await
        };
        let observation = Observation::default();
        *kept.lock() = Recording {
            trace,
            store,
            purpose,
            observation,
            states,
            requests,
            loads,
            task_setups,
            booted,
            end,
        };
    }
    (report, other_datings(&run, submission).await)
}

async fn replay(run: &Arc<Run>, inputs: Replay<'_>, report: &mut Report) {
    let Replay { lab, submission, dating, progress, .. } = inputs;
    let played_tasks = submission.played.as_ref().map_or(&[][..], |played| &played.tasks);
    let total = submission.steps.len() + lab.tasks.len();
    let mut done = 0;
    let mut advance = || {
        done = total.min(done + 1);
        progress(done, total);
    };
    let live = |id: &String| {
        let mut checks = lab.checks().filter(|check| check.live);
        checks.any(|check| check.answer.as_ref().is_some_and(|answer| answer.id == *id))
    };
    let mut observed = submission.observed.clone();
    observed.retain(|id, _| live(id));
    run.observe(observed, submission.played.as_ref().map(|played| played.lab_version.clone()));
    for (question, tries) in submission.played.iter().flat_map(|played| &played.tries) {
        run.change_try_log(question, |log| log.recorded = tries.counted);
    }
    for step in submission.steps.iter().rev().filter_map(|step| step.program.as_ref()) {
        step.offer_as_last_version(run);
    }
    run_setup(run, lab, &mut report.bugs).await;
    let webhooks = Arc::new(SubmittedWebhooks::of(played_tasks, run.cluster.world().clock().clone()));
    run.cluster.world().set_outside(webhooks.clone());
    let mut steps = steps_by_task(lab, &submission.steps);
    if submission.is_for_earlier_version_of(lab) {
        steps.entry(0).or_default().splice(0..0, lab.submission.earlier.clone());
    }
    let mut work_ahead = WorkAhead::default();
    for (index, task) in lab.tasks.iter().enumerate() {
        let own = steps.get(&index).map(Vec::as_slice).unwrap_or_default();
        let end = match &submission.played {
            None => LiveEnd::Unknown,
            Some(played) => match played.tasks.get(index) {
                None => {
                    report.tasks[index] = unreached_task(task);
                    continue;
                }
                // Without verdicts, the student could not know when the checks had passed.
                Some(task) if !played.mode().shows_results() => LiveEnd::Left(task.lasted),
                Some(task) if task.done => LiveEnd::Done(task.lasted),
                Some(task) if index + 1 < played.tasks.len() => LiveEnd::Left(task.lasted),
                Some(task) => LiveEnd::HandedIn(task.lasted),
            },
        };
        if index > 0
            && let Some(failure) = run_task_setup(run, lab, index).await
        {
            if run.trusted { report.bugs.push(failure.en) } else { report.warnings.push(failure) }
        }
        webhooks.begin_task(index);
        if !run.trusted && has_drafts(submission) && need_only_sources(&lab.tasks[index..]) {
            run.trials.stop_starting_programs();
        }
        let sources;
        let (steps, ended, played) = if run.trials.starts_programs() {
            (own, end, played_tasks.get(index))
        } else {
            sources = source_steps(own);
            (sources.as_slice(), LiveEnd::Unknown, None)
        };
        let part = TaskReplay {
            tasks: &lab.tasks[index..],
            steps,
            answers: &submission.answers,
            ended,
            ahead: played.and_then(|played| played.ahead),
            pause: played.and_then(|played| played.pause),
        };
        let checks = run.gaps.of_work.collect(play_task(run, part, &mut work_ahead, &mut advance)).await;
        report.tasks[index] = task_report(task, checks);
        run.gaps.read_objects(&run.cluster);
        run.note_verdicts(index, &task.id, &report.tasks[index].checks);
        if let Some(PlayedTask { lasted, pause, .. }) = played
            && dating == Dating::SetBack
        {
            set_back_to(run, run.task_start().at + lasted.0 + pause.unwrap_or_default().0).await;
        }
    }
}

fn task_report(task: &Task, checks: Vec<CheckReport>) -> TaskReport {
    TaskReport { id: task.id.clone(), title: task.title.clone(), checks }
}

/// Report of a task that had not started when the lab was submitted. All its checks fail, as they did live.
fn unreached_task(task: &Task) -> TaskReport {
    let why = text!("this task had not started when the lab was submitted");
    let checks =
        task.checks.iter().map(|check| failed_check(check).with_values(&Text::default(), &why, None));
    task_report(task, checks.collect())
}

/// Groups the steps by task. A step that names no task belongs to the same task as the step before it.
pub fn steps_by_task(lab: &Lab, steps: &[Step]) -> BTreeMap<usize, Vec<Step>> {
    let mut by_task: BTreeMap<usize, Vec<Step>> = BTreeMap::new();
    let mut current = 0;
    for step in steps {
        let named = step.task.as_ref().and_then(|id| lab.tasks.iter().position(|task| task.id == *id));
        // Steps are in the order they were done, so a later step never belongs to an earlier task.
        current = named.unwrap_or(current).max(current);
        by_task.entry(current).or_default().push(step.clone());
    }
    by_task
}

/// Adds the messages around the steps, faults and checks of a completed report. This reads the whole trace.
fn add_timeline(run: &Run, report: &mut Report) {
    let records = run.cluster.world().trace().records();
    (report.timeline, report.left_out) = timeline_excerpt(&records, &run.load_ids(), report);
}

/// Fills in the parts of the report that describe the whole run: points, steps, faults and tables.
pub fn complete_report(run: &Run, report: &mut Report, variants: Value) {
    let world = run.cluster.world();
    report.points = report.checks().map(|(_, check)| check.points).sum();
    report.steps = run.steps();
    report.faults = run.fault_reports();
    report.virtual_ms = millis(run.now());
    report.bugs.extend(world.bugs());
    let row = |info: labkit_cluster::ComponentInfo| ComponentRow {
        target: info.target.to_string(),
        state: format!("{:?}", info.state),
        role: info.role.map(str::to_owned),
    };
    report.tables = Tables {
        variants,
        answers: json!(run.answers()),
        loads: run.load_table(),
        components: run.cluster.components().into_iter().map(row).collect(),
    };
}
