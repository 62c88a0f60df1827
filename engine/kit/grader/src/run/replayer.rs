//! Replays single submissions for commands other than `labkit grade`, with the same workers, limits and sandbox.
//!
//! Invariant: what a worker returns is data from a process that a student's program may have taken over. It never decides
//! where a file is written, or whether a program is trusted.

use std::path::{Component, Path};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use labkit_course::{LabFolder, Submission, UNTRUSTED_FILE};
use labkit_handout::Handout;
use labkit_lint::example::{Example, ExampleKind, StudentWork};
use labkit_replay::{GradeOptions, RunHistory};
use labkit_reports::report::Report;
use labkit_reports::store_history::StoreHistory;
use labkit_screen::Failure;
use labkit_submissions::sources::student_programs;
use labkit_text::{Language, text};

use super::host::{LabSource, WorkerCommand};
use super::workers::{default_timeout, sandbox_with_copy};
use crate::limits::Limits;
use crate::pool::{Isolation, Pool, Scripts, unexpected_response};
use crate::protocol::{Purpose, SingleAnswer, SingleRequest, Source};
use crate::sandbox::Sandbox;

/// How a [`Replayer`] runs its workers.
pub struct ReplayerOptions {
    /// It must start a worker that calls [`Worker::serve_single`](crate::worker::Worker::serve_single).
    pub command: WorkerCommand,
    pub source: LabSource,
    pub limits: Limits,
    pub language: Language,
    pub unsandboxed_programs: bool,
    pub interrupted: Arc<AtomicBool>,
}

/// Replays submissions of one lab, each in a new process.
pub struct Replayer<'a> {
    lab: &'a LabFolder,
    /// The file or folder that the submissions are from. `None` for the lab's own.
    path: Option<&'a Path>,
    pool: Pool,
    interrupted: Arc<AtomicBool>,
}

impl<'a> Replayer<'a> {
    /// A missing sandbox is an error only when a program needs it.
    pub fn new(
        lab: &'a LabFolder,
        path: Option<&'a Path>,
        options: ReplayerOptions,
    ) -> Result<Replayer<'a>, Failure> {
        let isolation = isolation(lab, path, &options)?;
        let ReplayerOptions { command, limits, language, interrupted, .. } = options;
        let pool = Pool {
            program: command.program,
            arguments: command.arguments,
            lab: command.lab,
            limits,
            jobs: 1,
            language,
            answer_timeout: default_timeout(limits),
            renewed_after: 1,
            replay_only: false,
            full_reports: true,
            scripts: Scripts::NotAllowed,
            isolation,
            tools: Vec::new(),
            clusters: None,
        };
        Ok(Replayer { lab, path, pool, interrupted })
    }

    pub fn lab(&self) -> &'a LabFolder {
        self.lab
    }

    pub fn report(&self, submission: &Submission, options: &GradeOptions) -> Result<Report, Failure> {
        match self.ask(submission, Purpose::Report(options.clone()))? {
            SingleAnswer::Report(report) => Ok(*report),
            _ => Err(Failure::bug(unexpected_response())),
        }
    }

    /// Returns the report, and the run as `labkit timeline` shows it.
    pub fn history(
        &self,
        submission: &Submission,
        options: &GradeOptions,
    ) -> Result<(Report, RunHistory), Failure> {
        let answer = self.ask(submission, Purpose::History(options.clone()))?;
        let SingleAnswer::History { report, shown, store_base64 } = answer else {
            return Err(Failure::bug(unexpected_response()));
        };
        let store = store_base64.as_deref().map(decode_store).transpose()?;
        Ok((*report, RunHistory { report: *shown, store }))
    }

    /// Converts a student's work to one of the lab's own submissions. If it has a program, it is marked as untrusted.
    pub fn example(&self, work: StudentWork, kind: ExampleKind) -> Result<Example, Failure> {
        let StudentWork { submission, seed, names } = work;
        let answer = self.ask(&submission, Purpose::Example { seed, names, kind })?;
        let SingleAnswer::Example(mut example) = answer else {
            return Err(Failure::bug(unexpected_response()));
        };
        if !example.files.keys().all(|path| stays_in_folder(Path::new(path))) {
            return Err(Failure::bug(unexpected_response()));
        }
        if submission.programs().next().is_some() {
            let note = text!(
                "A student wrote the programs in this folder, so labkit runs them only in its sandbox. If you have read them and trust them, you can delete this file."
            );
            example.files.insert(UNTRUSTED_FILE.to_owned(), note.in_language(self.pool.language) + "\n");
        }
        Ok(*example)
    }

    fn ask(&self, submission: &Submission, purpose: Purpose) -> Result<SingleAnswer, Failure> {
        let has_program = submission.programs().next().is_some();
        let sandbox = if has_program && !self.lab.trusts(submission) { self.sandbox()? } else { None };
        let request = SingleRequest { source: self.source(submission), purpose };
        match self.pool.ask_new_worker(sandbox, &request, &self.interrupted)? {
            SingleAnswer::Failed(error) => Err(error.into()),
            answer => Ok(answer),
        }
    }

    /// Returns `None` if the user has chosen to run programs without a sandbox.
    fn sandbox(&self) -> Result<Option<&Sandbox>, Failure> {
        match &self.pool.isolation {
            Isolation::Sandbox(sandbox) => Ok(Some(sandbox)),
            Isolation::Process => Ok(None),
            Isolation::Unavailable(why) => Err(Failure::failed(why.clone())
                .next(text!("if you wrote the program yourself, pass --unsandboxed-programs"))),
            Isolation::NotNeeded => Err(Failure::usage(text!("this lab accepts no programs"))),
        }
    }

    /// Lets the worker read plain manifests itself, because a report names their files and lines, which are not serialized.
    fn source(&self, submission: &Submission) -> Source {
        let has_only_manifests = submission.steps.iter().all(|step| step.found_object().is_some());
        if has_only_manifests
            && !submission.steps.is_empty()
            && let Some(path) = self.path.and_then(|path| path.canonicalize().ok())
        {
            return Source::Manifests(path.into_os_string(), submission.files.clone());
        }
        Source::Sent(Box::new(submission.clone()))
    }
}

fn isolation(lab: &LabFolder, path: Option<&Path>, options: &ReplayerOptions) -> Result<Isolation, Failure> {
    if student_programs(lab).is_empty() {
        return Ok(Isolation::NotNeeded);
    }
    if options.unsandboxed_programs {
        return Ok(Isolation::Process);
    }
    let ReplayerOptions { command, source, limits, .. } = options;
    let private = Vec::from_iter(path);
    Ok(match sandbox_with_copy(&command.program, source, lab, Handout::WithAnswers, &private, *limits)? {
        Ok(sandbox) => Isolation::Sandbox(sandbox),
        Err(error) => Isolation::Unavailable(text!(
            "a submitted program runs only in a sandbox, and there is none: {why}\n{remedy}",
            why = error.message(),
            remedy = error.remedy()
        )),
    })
}

fn decode_store(base64: &str) -> Result<StoreHistory, Failure> {
    let bytes = BASE64_STANDARD.decode(base64).ok();
    let store = bytes.and_then(|bytes| StoreHistory::decode(&bytes).ok());
    store.ok_or_else(|| Failure::bug(unexpected_response()))
}

fn stays_in_folder(path: &Path) -> bool {
    path.components().all(|component| matches!(component, Component::Normal(_)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_worker_cannot_name_a_file_outside_the_example() {
        let paths = ["task/manifests.yaml", "../lab.yaml", "a/../../b", "/etc/profile"];
        assert_eq!(paths.map(|path| stays_in_folder(Path::new(path))), [true, false, false, false]);
    }
}
