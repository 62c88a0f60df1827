//! The code in a worker process: reads the lab, then grades one submission per request.
//!
//! A worker is reused because loading the course usually takes longer than grading a submission.

mod read;
mod replay;
mod single;

use std::io::{self, BufRead, Write};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use labkit_course::{LabFolder, Submission};
use labkit_real_cluster::require_portable_steps;
use labkit_replay::{GradeOptions, grade, summarize_work};
use labkit_reports::copies::Fingerprint;
use labkit_reports::report::{Outcome, Report};
use labkit_submissions::kept::Kept;
use labkit_text::{Language, Text, text};

use crate::grade_result::Replay;
use crate::limits::{self, Limits};
use crate::protocol::{Action, Answer, GradeRequest, Message, PortableWork, Target, WithProgram};
use read::{Found, ReadError, Reader, localize};
use replay::{renew_cpu_time, replay};

/// With a lower memory limit than this, a worker first tests that the lab itself fits.
const SUFFICIENT_MEMORY_MIB: u64 = 256;

/// A worker process whose limits are in force.
#[derive(Debug)]
pub struct Worker {
    limits: Limits,
    refused_limits: Vec<Text>,
}

impl Worker {
    /// Limits this process for the rest of its life.
    pub fn restrict_process(limits: Limits) -> Worker {
        Worker { limits, refused_limits: limits::restrict_process(limits) }
    }

    /// Answers the one request of a [`Replayer`](crate::run::Replayer).
    pub fn serve_single(self, lab: &LabFolder, language: Language) -> io::Result<()> {
        send(&Message::Ready { refused_limits: localize(&self.refused_limits, language) })?;
        let line = io::stdin().lines().next().transpose()?.unwrap_or_default();
        let answer = single::answer(lab, serde_json::from_str(&line)?, self.limits, language);
        send(&Message::Answer(Answer::Single(Box::new(answer))))
    }

    /// Answers the requests on stdin until it is closed.
    pub fn serve(self, lab: &LabFolder, language: Language) -> io::Result<()> {
        if limits::memory_mib() < SUFFICIENT_MEMORY_MIB {
            // If the lab itself does not fit, the worker must fail here. Later the failure would count against a student.
            drop(grade(lab, &lab.start, &GradeOptions::default()));
        }
        send(&Message::Ready { refused_limits: localize(&self.refused_limits, language) })?;
        let mut class_ids = Arc::default();
        for line in io::stdin().lock().lines() {
            let mut request: GradeRequest = serde_json::from_str(&line?)?;
            // The IDs of a large class are sent once. An empty list means those of the previous request.
            if request.assignment.class_ids.is_empty() {
                request.assignment.class_ids = class_ids;
            }
            class_ids = Arc::clone(&request.assignment.class_ids);
            renew_cpu_time(self.limits);
            let job = Job { lab, request: &request, limits: self.limits, language };
            let answer = catch_unwind(AssertUnwindSafe(|| job.run()));
            let answer = answer.unwrap_or_else(|_| {
                let problem = text!("labkit panicked while reading the submission");
                Answer::failed(Outcome::EngineBug, &problem, language)
            });
            send(&Message::Answer(answer))?;
        }
        Ok(())
    }
}

/// One request, and what is needed to answer it.
struct Job<'a> {
    lab: &'a LabFolder,
    request: &'a GradeRequest,
    limits: Limits,
    language: Language,
}

impl Job<'_> {
    fn run(&self) -> Answer {
        match &self.request.action {
            Action::Read { target, script_output } => self
                .read_and_grade(*target, script_output.as_deref())
                .unwrap_or_else(|error| error.into_answer(self.language)),
            Action::Replay { submission_json } => match serde_json::from_str::<Submission>(submission_json) {
                Ok(submission) => self.report(&submission, Vec::new()),
                Err(error) => {
                    Answer::Failed { outcome: Outcome::EngineBug, problems: vec![error.to_string()] }
                }
            },
        }
    }

    fn read_and_grade(&self, target: Target, script_output: Option<&str>) -> Result<Answer, ReadError> {
        let Job { lab, request, language, .. } = *self;
        let reader = Reader::new(lab, request, language, send_files);
        let (mut submission, mut notes) = match reader.read()? {
            Found::Submission(submission, notes) => (*submission, localize(&notes, language)),
            Found::Command(work) => return Ok(Answer::Command(work)),
            Found::History(history) => return Ok(Answer::History(history)),
        };
        if target == Target::RealCluster {
            match require_portable_steps(&submission) {
                Ok(()) => return Ok(Answer::Portable(Box::new(PortableWork { submission, notes }))),
                // The simulation would award the points without running the real images.
                Err(why) if lab.lab.real_cluster.is_some() => {
                    return Ok(Answer::failed(Outcome::NotPortable, &why, language));
                }
                Err(why) => notes.push(text!("graded in the simulation: {why}").in_language(language)),
            }
        }
        Ok(match (submission.script.take(), script_output) {
            (None, _) => self.grade(&submission, notes),
            (Some(source), None) => Answer::Script { source },
            (Some(_), Some(output)) => {
                let produced = reader.read_script_output(submission, output)?;
                without_fingerprint(self.grade(&produced, notes))
            }
        })
    }

    /// Replays a submission, unless it has a program. That needs a process of its own.
    fn grade(&self, submission: &Submission, notes: Vec<String>) -> Answer {
        if submission.programs().next().is_none() {
            return self.report(submission, notes);
        }
        let fingerprint = summarize_work(self.lab, submission, &Report::default()).fingerprint;
        let submission_json = serde_json::to_string(submission).expect("a submission is plain data");
        Answer::Program(Box::new(WithProgram { submission_json, notes, fingerprint }))
    }

    fn report(&self, submission: &Submission, notes: Vec<String>) -> Answer {
        let limits = extend_time(self.limits, submission.half_hours());
        Answer::Report(Box::new(Replay { notes, ..replay(self.lab, submission, self.request, limits) }))
    }
}

/// Gives the process a multiple of its CPU time, and tells the grader if it has to wait longer. Returns the new limits.
fn extend_time(limits: Limits, time_factor: u32) -> Limits {
    let limits = limits.with_time_multiplied(time_factor);
    if time_factor > 1 {
        send_progress(&Message::LongRun { time_factor });
    }
    renew_cpu_time(limits);
    limits
}

/// A script runs on the grader's machine, so its run does not identify the student.
fn without_fingerprint(mut answer: Answer) -> Answer {
    match &mut answer {
        Answer::Report(report) => report.work.fingerprint = Fingerprint::default(),
        Answer::Program(program) => program.fingerprint = Fingerprint::default(),
        _ => {}
    }
    answer
}

fn send_files(files: Kept) {
    send_progress(&Message::Files(files));
}

/// Sends a message that precedes the answer.
fn send_progress(message: &Message) {
    // A closed pipe is reported when the answer is sent.
    let _ = send(message);
}

fn send(message: &Message) -> io::Result<()> {
    let mut stdout = io::stdout().lock();
    stdout.write_all(format!("{}\n", serde_json::to_string(message)?).as_bytes())?;
    stdout.flush()
}
