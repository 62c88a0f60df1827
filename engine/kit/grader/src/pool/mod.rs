//! A pool of worker processes. Each grades one submission after another. A process that dies is replaced. A
//! submission with a program is only read by such a worker, and then replayed by a new one in a sandbox. One for a real
//! cluster is only read as well.

mod process;
mod single;

use std::ffi::OsString;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread;
use std::time::Duration;

use labkit_reports::report::{Difference, Outcome};
use labkit_submissions::kept::Kept;
use labkit_text::{Language, Text, text};
use labkit_work::Version;
use nix::sys::signal::Signal;
use serde::Serialize;

use crate::class::StudentSubmission;
use crate::clusters::Clusters;
use crate::commands::{Job, grade_in_process};
use crate::grade_result::GradeResult;
use crate::history::{Assessment, Response, assess};
use crate::limits::{Limits, TIME_FACTOR_MAX};
use crate::protocol::{
    Action, Answer, CommandWork, GradeRequest, Message, Origin, PortableWork, Target, WithProgram,
};
use crate::sandbox::command::SandboxedCommand;
use crate::sandbox::{Sandbox, ScriptResult};
use process::{Worker, WorkerEvent, WorkerExit};

/// The stack of a job, which runs the checks on a real cluster. It is as large as that of a worker.
const STACK_BYTES: usize = 8 << 20;

/// What the user should know while the pool works.
pub(crate) enum Notice<'a> {
    /// A worker runs without these limits.
    LimitsRefused(&'a [String]),
    Cluster(Text),
}

type Notify<'a> = &'a (dyn Fn(Notice<'_>) + Sync);

/// Receives the index, the result and the files of a submission.
type OnGraded<'a> = &'a (dyn Fn(usize, Assessment, Option<Kept>) + Sync);

/// How a request to a worker has ended.
enum Reply {
    Answer(Answer),
    /// The worker has sent a message that does not belong at this point.
    Unexpected,
    Exited,
    TimedOut,
    Interrupted,
}

/// All that a worker has sent for one request.
struct Exchange {
    reply: Reply,
    /// The copy of the submitted files.
    files: Option<Kept>,
    /// The number by which the submission's time limit was multiplied.
    time_factor: u32,
}

/// Why a job takes no further submission.
enum Stop {
    Interrupted,
    NoWorker(StartError),
}

impl From<StartError> for Stop {
    fn from(error: StartError) -> Stop {
        Stop::NoWorker(error)
    }
}

/// Why a worker process did not start.
#[derive(Debug)]
pub struct StartError(pub Text);

/// What happens to submissions that are scripts.
#[derive(Debug)]
pub enum Scripts {
    Allowed(Sandbox),
    NotAllowed,
    /// They are refused, because a script can read the lab's checks and print them into its report.
    InExam,
}

/// How submissions with a program are graded.
#[derive(Debug)]
pub enum Isolation {
    Sandbox(Sandbox),
    /// In a process of its own, which has the rights of the user.
    Process,
    /// Their grades stay pending for this reason.
    Unavailable(Text),
    /// The lab accepts no programs.
    NotNeeded,
}

/// The options for worker processes.
#[derive(Debug)]
pub struct Pool {
    /// A program that runs a [`crate::worker::Worker`] with `limits`, and its arguments.
    pub program: PathBuf,
    pub arguments: Vec<OsString>,
    /// The further arguments that select the lab outside a sandbox.
    pub lab: Vec<OsString>,
    pub limits: Limits,
    /// Number of submissions that are graded at the same time.
    pub jobs: usize,
    /// Language of the problems in reports.
    pub language: Language,
    /// Timeout for an answer. The kernel limits the CPU time; this also covers a process that only waits.
    pub answer_timeout: Duration,
    /// Number of submissions that one process grades before a new one replaces it.
    pub renewed_after: usize,
    /// Whether to ignore the observations that a submission reports from the student's own run.
    pub replay_only: bool,
    /// Whether reports keep their timelines and all evidence.
    pub full_reports: bool,
    pub scripts: Scripts,
    pub isolation: Isolation,
    /// The folders that a controller in another language needs beside the system's.
    pub tools: Vec<PathBuf>,
    /// `None` for the simulation.
    pub clusters: Option<Clusters>,
}

impl Pool {
    /// Grades all submissions, `jobs` at a time. Calls `on_graded` for each, in any order.
    /// Returns early when interrupted.
    pub(crate) fn grade(
        &self,
        class: &[&StudentSubmission],
        interrupted: &AtomicBool,
        notify: Notify<'_>,
        on_graded: OnGraded<'_>,
    ) -> Result<(), StartError> {
        let next = AtomicUsize::new(0);
        let work = || match self.run_job(class, &next, interrupted, notify, on_graded) {
            Ok(()) => Ok(()),
            Err(stop) => {
                // The other jobs take no further submission.
                next.store(class.len(), Ordering::Relaxed);
                match stop {
                    Stop::Interrupted => Ok(()),
                    Stop::NoWorker(error) => Err(error),
                }
            }
        };
        thread::scope(|scope| {
            let spawn = |_| thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, work);
            let jobs: Result<Vec<_>, _> = (0..self.jobs.min(class.len())).map(spawn).collect();
            let jobs = jobs.map_err(|error| StartError(Text::of_io_error(&error)))?;
            jobs.into_iter()
                .try_for_each(|job| job.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
        })
    }

    /// Grades submissions until none is left. All jobs share `next`, the index of the first one that is not taken.
    fn run_job(
        &self,
        class: &[&StudentSubmission],
        next: &AtomicUsize,
        interrupted: &AtomicBool,
        notify: Notify<'_>,
        on_graded: OnGraded<'_>,
    ) -> Result<(), Stop> {
        let mut worker = None;
        loop {
            let index = next.fetch_add(1, Ordering::Relaxed);
            if index >= class.len() || interrupted.load(Ordering::Relaxed) {
                return Ok(());
            }
            let submitted = class[index];
            let mut kept: Option<Kept> = None;
            let assessment = assess(submitted, &mut |submission, version| {
                let mut files = None;
                let response =
                    self.grade_one(&mut worker, submission, version, &mut files, interrupted, notify);
                // A separately submitted file has a copy already, and a rival gets none.
                if submission.files() == submitted.files() {
                    kept = [kept.take(), files].into_iter().flatten().reduce(Kept::with);
                }
                response
            })?;
            on_graded(index, assessment, kept);
        }
    }

    /// Grades one submission, or one version of it. `idle` has the job's worker between requests.
    fn grade_one(
        &self,
        idle: &mut Option<Worker>,
        submitted: &StudentSubmission,
        version: Option<Version>,
        kept: &mut Option<Kept>,
        interrupted: &AtomicBool,
        notify: Notify<'_>,
    ) -> Result<Response, Stop> {
        let mut script_output = None;
        let mut problems = Vec::new();
        loop {
            let mut worker = match idle.take().filter(|worker| worker.graded_count < self.renewed_after) {
                Some(worker) => worker,
                None => Worker::start(self, None, interrupted, notify)?.ok_or(Stop::Interrupted)?,
            };
            let mut request = self.read_request(submitted, version, script_output.clone());
            if worker.graded_count > 0 {
                // The worker remembers the ids from its first request.
                request.assignment.class_ids = Arc::default();
            }
            let Exchange { reply, files, time_factor } = self.ask(&mut worker, &request, interrupted);
            if files.is_some() {
                *kept = files;
            }
            // The request may be passed on to a new process, which needs the ids.
            request.assignment = submitted.assignment();
            let answer = match reply {
                Reply::Answer(answer) => answer,
                Reply::Unexpected => return Ok(Response::Result(self.unexpected_response())),
                Reply::Interrupted => return Err(Stop::Interrupted),
                Reply::TimedOut => return Ok(Response::Result(self.timed_out(time_factor))),
                Reply::Exited => match self.crash_result(&mut worker, time_factor) {
                    Some(result) => return Ok(Response::Result(result)),
                    None => continue,
                },
            };
            if let Answer::Script { source } = &answer
                && script_output.is_none()
            {
                *idle = Some(worker);
                match self.run_script(source, submitted, interrupted).ok_or(Stop::Interrupted)? {
                    Ok(run) => {
                        script_output = Some(run.submission);
                        problems.extend(run.problem.map(|problem| problem.in_language(self.language)));
                        continue;
                    }
                    Err((outcome, problem)) => return Ok(Response::Result(self.failed(outcome, &problem))),
                }
            }
            worker.graded_count += 1;
            *idle = Some(worker);
            let result = match answer {
                Answer::History(history) if version.is_none() => return Ok(Response::History(history)),
                Answer::Program(found) => {
                    self.grade_program(request, *found, problems, interrupted, notify)?
                }
                Answer::Command(work) => self.grade_command(&work, submitted, interrupted),
                Answer::Portable(work) if let Some(clusters) = &self.clusters => {
                    let notify = |notice| notify(Notice::Cluster(notice));
                    let mut result = clusters.grade(&work, submitted, interrupted, &notify);
                    if let Some(GradeResult::Report(replay)) = &mut result
                        && replay.report.passed()
                    {
                        replay.work.differences = self.differences(idle, request, &work, interrupted);
                    }
                    result
                }
                answer => Some(self.to_result(answer, problems)),
            };
            return result.map(Response::Result).ok_or(Stop::Interrupted);
        }
    }

    /// Returns the result of a submission whose worker has died. Returns `None` if an earlier submission may have
    /// caused the crash, so that a new process must grade this one.
    fn crash_result(&self, worker: &mut Worker, time_factor: u32) -> Option<GradeResult> {
        let exit = worker.end();
        let used_up_its_time = exit.signal() == Some(Signal::SIGXCPU as i32);
        if worker.graded_count > 0 && !used_up_its_time {
            return None;
        }
        let (outcome, message) = Self::explain_exit(&exit, self.limits.with_time_multiplied(time_factor));
        Some(self.failed(outcome, &message))
    }

    /// Finds out in the simulation how work that has passed on a real cluster differs from the solution. If that fails, the
    /// grade stands without them.
    fn differences(
        &self,
        idle: &mut Option<Worker>,
        request: GradeRequest,
        work: &PortableWork,
        interrupted: &AtomicBool,
    ) -> Vec<Difference> {
        let Some(mut worker) = idle.take() else { return Vec::new() };
        let submission_json = serde_json::to_string(&work.submission).expect("a submission is plain data");
        let request = GradeRequest { action: Action::Replay { submission_json }, ..request };
        let reply = self.ask(&mut worker, &request, interrupted).reply;
        let Reply::Answer(Answer::Report(replay)) = reply else { return Vec::new() };
        *idle = Some(worker);
        replay.work.differences
    }

    fn read_request(
        &self,
        submitted: &StudentSubmission,
        version: Option<Version>,
        script_output: Option<String>,
    ) -> GradeRequest {
        let origin = if !submitted.is_of_class() {
            if submitted.is_kept { Origin::CopyOfUpload } else { Origin::Upload }
        } else if submitted.is_kept {
            Origin::CopyOfClass
        } else {
            Origin::Class(submitted.class_folders.iter().map(OsString::from).collect())
        };
        let target = if self.clusters.is_some() { Target::RealCluster } else { Target::Simulation };
        GradeRequest {
            path: submitted.folder.clone().into_os_string(),
            beside: submitted.beside.clone(),
            origin,
            form: submitted.form,
            alternative: submitted.terms.alternative.unwrap_or(0),
            version,
            student: submitted.student.clone(),
            assignment: submitted.assignment(),
            full_report: self.full_reports,
            replay_only: self.replay_only,
            action: Action::Read { target, script_output },
        }
    }

    /// Replays a submission with a program in a new process, which grades no other. Returns `None` when interrupted.
    fn grade_program(
        &self,
        request: GradeRequest,
        found: WithProgram,
        mut notes: Vec<String>,
        interrupted: &AtomicBool,
        notify: Notify<'_>,
    ) -> Result<Option<GradeResult>, StartError> {
        let sandbox = match &self.isolation {
            Isolation::Sandbox(sandbox) => Some(sandbox),
            Isolation::Process => None,
            Isolation::Unavailable(why) => return Ok(Some(self.failed(Outcome::NoSandbox, why))),
            Isolation::NotNeeded => {
                return Ok(Some(self.failed(Outcome::Refused, &text!("this lab accepts no programs"))));
            }
        };
        let mut worker = match Worker::start(self, sandbox, interrupted, notify) {
            Ok(Some(worker)) => worker,
            Ok(None) => return Ok(None),
            // A worker without a sandbox has just read the submission, so the sandbox is the cause.
            Err(StartError(error)) if sandbox.is_some() => {
                return Ok(Some(
                    self.failed(Outcome::NoSandbox, &text!("the sandbox did not start: {error}")),
                ));
            }
            Err(error) => return Err(error),
        };
        let action = Action::Replay { submission_json: found.submission_json };
        let request = GradeRequest { action, ..request };
        let Exchange { reply, time_factor, .. } = self.ask(&mut worker, &request, interrupted);
        notes.extend(found.notes);
        Ok(Some(match reply {
            Reply::Answer(Answer::Report(mut replay)) => {
                // The name selects the files of the report. A program that escapes the engine must not choose it.
                replay.report.submission = request.student;
                replay.work.fingerprint = found.fingerprint;
                self.to_result(Answer::Report(replay), notes)
            }
            Reply::Answer(answer) => self.to_result(answer, notes),
            Reply::Unexpected => self.unexpected_response(),
            Reply::Interrupted => return Ok(None),
            Reply::TimedOut => self.timed_out(time_factor),
            Reply::Exited => {
                let (outcome, why) =
                    Self::explain_exit(&worker.end(), self.limits.with_time_multiplied(time_factor));
                self.failed(outcome, &why)
            }
        }))
    }

    /// Grades a controller that runs as a command in the sandbox. Returns `None` when interrupted.
    fn grade_command(
        &self,
        work: &CommandWork,
        submitted: &StudentSubmission,
        interrupted: &AtomicBool,
    ) -> Option<GradeResult> {
        let Isolation::Sandbox(sandbox) = &self.isolation else {
            let why = text!(
                "the submission is not at fault. A controller in another language is graded only in a sandbox, so the instructor must grade it again with one"
            );
            return Some(self.failed(Outcome::NoSandbox, &why));
        };
        let job = |folder: &Path| Job {
            program: work.program.clone(),
            student: submitted.student.clone(),
            seed: submitted.seed,
            command: SandboxedCommand {
                labkit: self.program.clone(),
                work: folder.to_owned(),
                run: work.run.clone(),
                tools: self.tools.clone(),
                private: sandbox.private.clone(),
                memory_mib: self.limits.memory_mib,
            },
        };
        let mut process = Command::new(&self.program);
        process.args(&self.arguments).arg("--command").args(&self.lab).process_group(0);
        match grade_in_process(process, work, job, self.language, interrupted) {
            Ok(answer) => answer.map(|answer| self.to_result(answer, work.notes.clone())),
            Err(error) => Some(
                self.failed(Outcome::EngineBug, &text!("the trials of the command did not end: {error}")),
            ),
        }
    }

    /// Sends a request, and collects the worker's messages up to its answer.
    fn ask(&self, worker: &mut Worker, request: &impl Serialize, interrupted: &AtomicBool) -> Exchange {
        let mut event = worker.ask(request, self.answer_timeout, interrupted);
        // Each message may come only once, so that a worker cannot prolong its time by repeating it.
        let mut files = None;
        if let WorkerEvent::Message(Message::Files(kept)) = event {
            files = Some(kept);
            event = worker.receive(self.answer_timeout, interrupted);
        }
        let mut time_factor = 1;
        if let WorkerEvent::Message(Message::LongRun { time_factor: requested }) = event {
            time_factor = requested.min(TIME_FACTOR_MAX);
            event = worker.receive(self.answer_timeout.saturating_mul(time_factor), interrupted);
        }
        let reply = match event {
            WorkerEvent::Message(Message::Answer(answer)) => Reply::Answer(answer),
            WorkerEvent::Message(_) => Reply::Unexpected,
            WorkerEvent::Exited => Reply::Exited,
            WorkerEvent::TimedOut => Reply::TimedOut,
            WorkerEvent::Interrupted => Reply::Interrupted,
        };
        Exchange { reply, files, time_factor }
    }

    fn timed_out(&self, time_factor: u32) -> GradeResult {
        self.failed(Outcome::OverLimit, &self.describe_timeout(time_factor))
    }

    fn describe_timeout(&self, time_factor: u32) -> Text {
        let seconds = self.answer_timeout.saturating_mul(time_factor).as_secs();
        text!("no response within {seconds} s")
    }

    /// Runs a submission's script, if scripts are allowed. Returns `None` when interrupted.
    fn run_script(
        &self,
        script: &str,
        submitted: &StudentSubmission,
        interrupted: &AtomicBool,
    ) -> Option<Result<ScriptResult, (Outcome, Text)>> {
        let problem = match &self.scripts {
            Scripts::Allowed(sandbox) => return sandbox.run(script, &submitted.aliases[0], interrupted),
            Scripts::NotAllowed => text!("the submission is a script, which requires --allow-scripts"),
            Scripts::InExam => text!("the submission is a script, which an exam does not accept"),
        };
        Some(Err((Outcome::Refused, problem)))
    }

    fn failed(&self, outcome: Outcome, problem: &Text) -> GradeResult {
        GradeResult::Failed(outcome, vec![problem.for_language(self.language).to_owned()])
    }

    /// Tells from the signal and the stderr of a dead worker which limit it has exceeded, if any.
    fn explain_exit(exit: &WorkerExit, limits: Limits) -> (Outcome, Text) {
        let stderr_has = |text: &str| exit.stderr_tail.contains(text);
        let Limits { cpu_seconds: seconds, memory_mib: mib } = limits;
        let over = |message: Text| (Outcome::OverLimit, message);
        match exit.signal() {
            Some(signal) if signal == Signal::SIGXCPU as i32 => {
                over(text!("the submission used more than {seconds} s of CPU time"))
            }
            _ if stderr_has("memory allocation of") => {
                over(text!("the submission used more than {mib} MiB of memory"))
            }
            Some(signal) if signal == Signal::SIGKILL as i32 => {
                over(text!("the system killed the grading process; the machine may be out of memory"))
            }
            _ if stderr_has("overflowed its stack") => {
                over(text!("the submission is nested too deeply and overflowed the grader's stack"))
            }
            _ => {
                let last = exit.stderr_tail.lines().last().unwrap_or_default();
                let status = exit.status;
                let message = text!("the grading process died: {status}; {last}");
                (Outcome::EngineBug, message)
            }
        }
    }

    /// Converts an answer that needs no further work. `notes` are those of the steps that led to it.
    fn to_result(&self, answer: Answer, notes: Vec<String>) -> GradeResult {
        match answer {
            Answer::Report(mut replay) => {
                replay.notes.extend(notes);
                GradeResult::Report(replay)
            }
            Answer::Absent { explanation } => GradeResult::Failed(Outcome::Absent, vec![explanation]),
            Answer::Refused { problems } => GradeResult::Failed(Outcome::Refused, [notes, problems].concat()),
            Answer::Failed { outcome, problems } => GradeResult::Failed(outcome, problems),
            Answer::History(_)
            | Answer::Script { .. }
            | Answer::Command(_)
            | Answer::Portable(_)
            | Answer::Single(_)
            | Answer::Program(_) => self.unexpected_response(),
        }
    }

    fn unexpected_response(&self) -> GradeResult {
        self.failed(Outcome::EngineBug, &unexpected_response())
    }
}

pub(crate) fn unexpected_response() -> Text {
    text!("the grading process sent an unexpected response")
}
