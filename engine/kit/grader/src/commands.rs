//! Grades a controller in another language. Its trials run in real time and in a process of their own, one submission after
//! another, so that they do not slow each other down.

use std::io::{self, Write};
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Duration;

use labkit_course::{LabFolder, MemoryFiles};
use labkit_operator_trials::process_tree::Usage;
use labkit_operator_trials::{Bench, BenchOptions, JOBS, PATIENCE_SECONDS, Selection, try_lab};
use labkit_replay::report::empty;
use labkit_reports::finding::Finding;
use labkit_reports::report::{CheckReport, Outcome, Work};
use labkit_run::program_cases::GRADING_SEEDS;
use labkit_sim::Seed;
use labkit_text::{Language, Text, text};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::grade_result::Replay;
use crate::protocol::{Answer, CommandWork};
use crate::sandbox::command::SandboxedCommand;
use crate::sandbox::write_copy;

const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// The limits of all runs of a submission together. That of the memory is a multiple of the limit of one run.
const MINUTES_MAX: u64 = 20;
const MEMORY_FACTOR: u64 = 8;
const PROCESSES_MAX: usize = 4096;

/// The input of the process that runs the trials.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Job {
    pub program: String,
    pub student: String,
    pub seed: u64,
    pub command: SandboxedCommand,
}

/// Runs the trials of one submission in a new process. `job` gets the folder with the student's files. Returns `None` when
/// interrupted.
pub(crate) fn grade_in_process(
    mut process: Command,
    work: &CommandWork,
    job: impl FnOnce(&std::path::Path) -> Job,
    language: Language,
    interrupted: &AtomicBool,
) -> io::Result<Option<Answer>> {
    static TURN: Mutex<()> = Mutex::new(());
    let _turn = TURN.lock();
    let files = work.files.iter().map(|(path, text)| (path.clone(), text.clone().into_bytes()));
    let folder = write_copy(&MemoryFiles(files.collect()))?;
    let job = job(folder.path());
    let mut child = process.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
    // The process ends when its input is closed.
    let mut input = child.stdin.take().expect("it is piped");
    writeln!(input, "{}", serde_json::to_string(&job)?)?;
    let pid = child.id();
    let mut age = Duration::ZERO;
    thread::scope(|scope| {
        let output = scope.spawn(|| child.wait_with_output());
        let mut exceeded = None;
        while !output.is_finished() && !interrupted.load(Ordering::Relaxed) && exceeded.is_none() {
            thread::sleep(POLL_INTERVAL);
            age += POLL_INTERVAL;
            exceeded = exceeded_limit(pid, age, MEMORY_FACTOR * job.command.memory_mib);
        }
        drop(input);
        let output = output.join().expect("waiting does not panic")?;
        if interrupted.load(Ordering::Relaxed) {
            return Ok(None);
        }
        if let Some(why) = exceeded {
            return Ok(Some(Answer::failed(Outcome::OverLimit, &why, language)));
        }
        serde_json::from_slice(&output.stdout)
            .map(Some)
            .map_err(|_| io::Error::other(output.status.to_string()))
    })
}

fn exceeded_limit(pid: u32, age: Duration, mib: u64) -> Option<Text> {
    if age.as_secs() >= 60 * MINUTES_MAX {
        return Some(text!("the trials took longer than {MINUTES_MAX} minutes"));
    }
    (Usage::of_tree(pid, PROCESSES_MAX).kib > mib << 10)
        .then(|| text!("the trials used more than {mib} MiB of memory"))
}

/// Runs in the process that [`grade_in_process`] starts. Reads the job from stdin, and writes the answer to stdout.
pub fn serve_command(lab: &LabFolder, language: Language) -> io::Result<()> {
    static INTERRUPTED: AtomicBool = AtomicBool::new(false);
    let line = io::stdin().lines().next().transpose()?.unwrap_or_default();
    let job: Job = serde_json::from_str(&line)?;
    // The grader interrupts the trials by closing stdin.
    thread::Builder::new().spawn(|| {
        io::stdin().lines().count();
        INTERRUPTED.store(true, Ordering::Relaxed);
    })?;
    let answer = grade(lab, job, &INTERRUPTED)
        .unwrap_or_else(|(outcome, why)| Answer::failed(outcome, &why, language));
    Ok(serde_json::to_writer(io::stdout(), &answer)?)
}

fn grade(lab: &LabFolder, job: Job, interrupted: &AtomicBool) -> Result<Answer, (Outcome, Text)> {
    let Job { program, student, seed, command } = job;
    command.require_program().map_err(|why| (Outcome::NoSandbox, why))?;
    let patience = Duration::from_secs(PATIENCE_SECONDS);
    let bench = Bench::new(BenchOptions {
        launcher: Arc::new(command),
        jobs: JOBS,
        patience,
        interrupted,
        progress: &drop,
    });
    let (drawn, _) = lab.draw_variants(Seed(seed));
    let selection = Selection { program: Some(&program), seeds: GRADING_SEEDS, ..Selection::default() };
    let findings = try_lab(&bench, &drawn, selection).map_err(|why| (Outcome::Refused, why))?;
    if let Some(why) = findings.undecided() {
        return Err((Outcome::OverLimit, why.clone()));
    }
    let tried = findings.report;
    let mut report = empty(&drawn, seed, &student);
    let not_tried = text!("a submission with only the command's files cannot pass this check");
    for task in &mut report.tasks {
        for check in &mut task.checks {
            let found = tried.checks().find(|(task_id, other)| *task_id == task.id && other.id == check.id);
            *check = match found {
                Some((_, result)) => result.clone(),
                None => CheckReport { finding: Finding::not_evaluated(not_tried.clone()), ..check.clone() },
            };
        }
    }
    report.points = tried.points;
    report.warnings = tried.warnings;
    let work = Work { is_only_source: true, ..Work::default() };
    Ok(Answer::Report(Box::new(Replay { report, work, ..Replay::default() })))
}
