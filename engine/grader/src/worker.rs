//! The code in a worker process: reads the lab, then grades one submission per request.

use std::ffi::OsString;
use std::io::{self, BufRead, Write};
use std::os::unix::ffi::OsStringExt;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::PathBuf;

use labkit_lab::{
    Diagnostic, GradeOptions, LabFolder, Language, MemoryFiles, Submission, grade, load_submission,
};

use super::limits;
use super::protocol::{Answer, GradeRequest};
use crate::arguments::{Global, WorkerArguments};
use crate::course;
use crate::failure::{Exit, Failure, Outcome};
use crate::screen::{Screen, localized};
use crate::submission_files::SubmissionFiles;

/// A memory limit that is not tried out first, because usual labs need far less.
const SUFFICIENT_MEMORY_MIB: u64 = 256;
/// Maximum number of problems in a report.
const PROBLEMS_MAX: usize = 20;
/// Maximum length of a problem, in bytes.
const PROBLEM_LENGTH_MAX: usize = 1000;

pub fn run(screen: &Screen, global: &Global, arguments: &WorkerArguments) -> Outcome {
    let limit = |error: io::Error| Failure::failed(format!("cannot limit this process: {error}"));
    limits::set_process_limits(arguments.memory).map_err(limit)?;
    let found = course::find(screen, global, &arguments.lab)?;
    if arguments.memory < SUFFICIENT_MEMORY_MIB {
        // If the lab itself does not fit, the worker must fail here. Later the failure would count against a student.
        drop(grade(&found.folder, &found.folder.start, &GradeOptions::default()));
    }
    send(&Answer::Ready)?;
    for line in io::stdin().lock().lines() {
        let request = line.ok().and_then(|line| serde_json::from_str::<GradeRequest>(&line).ok());
        let request = request.ok_or_else(|| Failure::bug("the request cannot be parsed"))?;
        limits::allow_cpu_seconds(arguments.time_limit).map_err(limit)?;
        let answer = catch_unwind(AssertUnwindSafe(|| answer(&found.folder, request, screen.language)));
        send(&answer.unwrap_or_else(|_| Answer::Panicked("a panic while it was read".to_owned())))?;
    }
    Ok(Exit::Passed)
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
    let report = Box::new(grade(lab, &submission, &options));
    match files.notes.is_empty() {
        true => Answer::Report(report),
        false => {
            let notes = files.notes.iter().map(|note| note.for_language(language).to_owned());
            Answer::ReportWithNotes(report, notes.collect())
        }
    }
}

fn list_problems(problems: &[Diagnostic], language: Language) -> Vec<String> {
    let first = problems.iter().take(PROBLEMS_MAX);
    let mut lines: Vec<String> = first.map(|problem| format_problem(problem, language)).collect();
    if problems.len() > PROBLEMS_MAX {
        let more = problems.len() - PROBLEMS_MAX;
        lines.push(localized!(language, "and {more} more", "그 밖에 {more}개"));
    }
    lines
}

fn format_problem(problem: &Diagnostic, language: Language) -> String {
    let mut text = problem.render_plain(language);
    text.truncate(text.floor_char_boundary(PROBLEM_LENGTH_MAX));
    let plain = |c: char| if c.is_control() && c != '\n' { '\u{fffd}' } else { c };
    text.trim_end().chars().map(plain).collect()
}

fn send(answer: &Answer) -> Result<(), Failure> {
    let mut line = serde_json::to_vec(answer).expect("an answer is plain data");
    line.push(b'\n');
    let mut stdout = io::stdout().lock();
    let written = stdout.write_all(&line).and_then(|()| stdout.flush());
    written.map_err(|error| Failure::failed(format!("nobody listens: {error}")))
}
