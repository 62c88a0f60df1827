//! The code in a worker process: reads the lab, then grades one submission per request.

use std::ffi::OsString;
use std::io::{self, BufRead, Write};
use std::os::unix::ffi::OsStringExt;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::PathBuf;

use labkit_lab::{
    Diagnostic, GradeOptions, LabFolder, Language, MemoryFiles, Submission, grade, load_submission, text,
};

use crate::limits::{self, Limits};
use crate::protocol::{Answer, GradeRequest};
use crate::submission_files::SubmissionFiles;

/// A memory limit that is not tried out first, because usual labs need far less.
const SUFFICIENT_MEMORY_MIB: u64 = 256;
/// Maximum number of problems in a report.
const PROBLEMS_MAX: usize = 20;
/// Maximum length of a problem, in bytes.
const PROBLEM_LENGTH_MAX: usize = 1000;

/// A worker process whose limits are in force.
#[derive(Debug)]
pub struct Worker {
    limits: Limits,
    refused_limits: Vec<String>,
}

impl Worker {
    /// Limits this process for the rest of its life.
    pub fn restrict_process(limits: Limits) -> Worker {
        Worker { limits, refused_limits: limits::restrict_process(limits) }
    }

    /// Answers the requests on stdin until it is closed.
    pub fn serve(self, lab: &LabFolder, language: Language) -> io::Result<()> {
        if limits::memory_mib() < SUFFICIENT_MEMORY_MIB {
            // If the lab itself does not fit, the worker must fail here. Later the failure would count against a student.
            drop(grade(lab, &lab.start, &GradeOptions::default()));
        }
        send(&Answer::Ready(self.refused_limits))?;
        for line in io::stdin().lock().lines() {
            let request = serde_json::from_str(&line?)?;
            // A refusal was reported at the start. The pool's timeout still applies.
            let _ = limits::allow_cpu_seconds(self.limits.cpu_seconds);
            let answer = catch_unwind(AssertUnwindSafe(|| answer(lab, request, language)));
            send(&answer.unwrap_or_else(|_| {
                Answer::Panicked("labkit panicked while reading the submission".to_owned())
            }))?;
        }
        Ok(())
    }
}

fn answer(lab: &LabFolder, request: GradeRequest, language: Language) -> Answer {
    let folder = PathBuf::from(OsString::from_vec(request.folder));
    let files = match SubmissionFiles::find(&folder, lab.name()) {
        Ok(files) => files,
        Err(message) => return Answer::Refused(vec![message.for_language(language).to_owned()]),
    };
    let mut submission = match load_submission(&files, "", &lab.lab) {
        Ok(submission) => submission,
        Err(problems) => return Answer::Refused(list_problems(&files.with_found_paths(problems), language)),
    };
    if let Some(script) = submission.script.take() {
        let Some(played) = request.played else { return Answer::Script(script) };
        let played = MemoryFiles([("submission.yaml".to_owned(), played.into_bytes())].into());
        submission = match load_submission(&played, "", &lab.lab) {
            // Answers in the submission itself are kept, and the script's answers take precedence.
            Ok(played) => Submission {
                answers: submission.answers.into_iter().chain(played.answers).collect(),
                ..played
            },
            Err(problems) => return Answer::Refused(list_problems(&problems, language)),
        };
        submission.script = None;
    }
    if request.replay_only {
        submission.observed.clear();
    }
    let options = GradeOptions {
        seed: request.seed,
        submission: request.student.clone(),
        student: Some(request.student),
        ..GradeOptions::default()
    };
    let notes = files.notes.iter().map(|note| note.for_language(language).to_owned());
    Answer::Report(Box::new(grade(lab, &submission, &options)), notes.collect())
}

fn list_problems(problems: &[Diagnostic], language: Language) -> Vec<String> {
    let first = problems.iter().take(PROBLEMS_MAX);
    let mut lines: Vec<String> = first.map(|problem| format_problem(problem, language)).collect();
    if problems.len() > PROBLEMS_MAX {
        let more = problems.len() - PROBLEMS_MAX;
        lines.push(text!("and {more} more", "그 밖에 {more}개").for_language(language).to_owned());
    }
    lines
}

fn format_problem(problem: &Diagnostic, language: Language) -> String {
    let mut text = problem.render_plain(language);
    text.truncate(text.floor_char_boundary(PROBLEM_LENGTH_MAX));
    let plain = |c: char| if c.is_control() && c != '\n' { '\u{fffd}' } else { c };
    text.trim_end().chars().map(plain).collect()
}

fn send(answer: &Answer) -> io::Result<()> {
    let mut stdout = io::stdout().lock();
    stdout.write_all(format!("{}\n", serde_json::to_string(answer)?).as_bytes())?;
    stdout.flush()
}
