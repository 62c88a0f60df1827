//! Exit codes, and errors for the user.

use std::fmt::Display;

use labkit_notation::diagnostic::Diagnostic;
use labkit_text::{Text, text};
use labkit_work::{NewerRelease, WorkError};
use schemars::JsonSchema;
use serde::Serialize;

use crate::screen::{Screen, Style};

/// The documented exit codes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, serde::Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Exit {
    /// 0: everything passed.
    Passed,
    /// 1: something failed, or a score is below full marks.
    Failed,
    /// 2: wrong usage, or a file with errors.
    Usage,
    /// 3: a bug in labkit.
    Bug,
}

pub type Outcome = Result<Exit, Failure>;

/// An error that is reported to the user.
#[derive(Debug, Clone)]
pub struct Failure {
    pub exit: Exit,
    /// The problem, in one sentence.
    pub message: Text,
    /// A command or an action that helps.
    pub next: Option<Text>,
    /// Problems in files, with their positions.
    pub diagnostics: Vec<Diagnostic>,
}

impl Failure {
    fn new(exit: Exit, message: impl Into<Text>) -> Failure {
        Failure { exit, message: message.into(), next: None, diagnostics: Vec::new() }
    }

    /// The command was valid, but it did not succeed.
    pub fn failed(message: impl Into<Text>) -> Failure {
        Failure::new(Exit::Failed, message)
    }

    /// The command or a file is invalid.
    pub fn usage(message: impl Into<Text>) -> Failure {
        Failure::new(Exit::Usage, message)
    }

    /// A file is from a newer release.
    pub fn newer_release(file: &str, newer: &NewerRelease) -> Failure {
        Failure::usage(newer.message(Text::plain(file))).next(newer.advice())
    }

    /// Saved work cannot be read. `file` is its name in the message.
    pub fn of_work(file: Text, error: WorkError) -> Failure {
        let failure = Failure::usage(error.message(file));
        match error {
            WorkError::Newer(newer) => failure.next(newer.advice()),
            _ => failure,
        }
    }

    /// The cluster of a valid lab did not start.
    pub fn of_boot(error: impl Display) -> Failure {
        Failure::bug(text!("the lab's control plane did not start: {error}"))
    }

    pub fn bug(message: impl Into<Text>) -> Failure {
        Failure::new(Exit::Bug, message)
    }

    /// Problems in the files of a lab or a course.
    pub fn diagnostics(diagnostics: Vec<Diagnostic>) -> Failure {
        let message = text!("{count} problem found" | "{count} problems found", count = diagnostics.len());
        Failure { diagnostics, ..Failure::usage(message) }
    }

    pub fn next(self, step: impl Into<Text>) -> Failure {
        Failure { next: Some(step.into()), ..self }
    }

    /// Prints the error on the screen's error stream.
    pub fn report(&self, screen: &Screen) {
        if screen.json {
            self.report_as_json(screen);
        } else {
            self.report_as_text(screen);
        }
    }

    fn report_as_json(&self, screen: &Screen) {
        let error = ErrorJson {
            message: screen.localize(&self.message),
            next: self.next.as_ref().map(|next| screen.localize(next)),
            diagnostics: self.diagnostics.iter().map(|problem| DiagnosticJson::of(problem, screen)).collect(),
        };
        screen.print_error(serde_json::to_string(&FailureJson { error }).expect("an error is plain data"));
    }

    fn report_as_text(&self, screen: &Screen) {
        let message = screen.localize(&self.message);
        let next = self.next.as_ref().map(|next| screen.localize(next));
        for diagnostic in &self.diagnostics {
            screen.print_error(if screen.color_errors {
                diagnostic.render_fancy(screen.language)
            } else {
                diagnostic.render_plain(screen.language)
            });
        }
        let label = if self.exit == Exit::Bug { text!("bug in labkit") } else { text!("error") };
        let label = screen.paint_error(Style::Red, label);
        screen.print_error(screen.wrap("", format!("{label}: {message}")).join("\n"));
        if let Some(next) = next {
            let label = screen.paint_error(Style::Cyan, text!("next"));
            screen.print_error(screen.wrap("  ", format!("{label}: {next}")).join("\n"));
        }
    }
}

/// A [`Failure`] as `--json` prints it.
#[derive(Serialize)]
struct FailureJson<'a> {
    error: ErrorJson<'a>,
}

#[derive(Serialize)]
struct ErrorJson<'a> {
    message: String,
    next: Option<String>,
    diagnostics: Vec<DiagnosticJson<'a>>,
}

#[derive(Serialize)]
struct DiagnosticJson<'a> {
    file: &'a str,
    line: usize,
    column: usize,
    message: String,
    help: Option<String>,
}

impl<'a> DiagnosticJson<'a> {
    fn of(problem: &'a Diagnostic, screen: &Screen) -> DiagnosticJson<'a> {
        DiagnosticJson {
            file: &problem.file,
            line: problem.line,
            column: problem.column,
            message: screen.localize(&problem.message),
            help: problem.help.as_ref().map(|help| screen.localize(help)),
        }
    }
}
