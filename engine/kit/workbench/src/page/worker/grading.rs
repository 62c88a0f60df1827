//! Grades a submission in a second worker, so that the lab keeps answering and its memory does not grow. The other half is
//! `book/theme/engine/gradings.js`.

use labkit_course::{LabFolder, MemoryFiles};
use labkit_live::session::load_submission;
use labkit_notation::diagnostic::render_plain;
use labkit_replay::{GradeOptions, Grading, Keep};
use labkit_reports::report::Report;
use labkit_screen::Failure;
use labkit_text::{Language, text};
use serde::{Deserialize, Serialize};

/// The input of the second worker, apart from the lab's files.
#[derive(Debug, Serialize, Deserialize)]
pub struct GradingJob {
    pub lab: String,
    /// The ids of the sources that have hung the lab's worker.
    pub forbidden: Vec<String>,
    pub(super) submission: String,
    pub(super) options: GradeOptions,
}

/// A message of the second worker.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(tag = "type", rename_all = "camelCase")]
pub(in crate::page) enum FromGrader {
    /// The page gets this message, too.
    Grading {
        done: usize,
        total: usize,
    },
    Report {
        report: String,
    },
    Failed {
        error: String,
    },
}

/// The result of a job, which the lab gets as `{"graded": ...}`.
#[derive(Debug, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(in crate::page) struct Graded {
    pub id: u32,
    outcome: Outcome,
}

#[derive(Debug, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
enum Outcome {
    Report(String),
    Error(String),
}

impl GradingJob {
    /// Sends the progress, and then the result.
    pub fn run(&self, lab: &LabFolder, output: &(dyn Fn(String) + Sync)) {
        let send =
            |message: FromGrader| output(serde_json::to_string(&message).expect("messages are plain data"));
        let files =
            MemoryFiles([("submission.yaml".to_owned(), self.submission.clone().into_bytes())].into());
        let submission = match load_submission(&files, "", &lab.lab) {
            Ok(submission) => submission,
            Err(problems) => {
                return send(FromGrader::Failed { error: render_plain(&problems, Language::En) });
            }
        };
        let progress = |done, total| send(FromGrader::Grading { done, total });
        let grading = Grading { progress: &progress, ..Grading::of(lab, &submission, &self.options) };
        let report = grading.run(Keep::Report).report;
        send(FromGrader::Report { report: serde_json::to_string(&report).expect("a report is plain data") });
    }
}

impl Graded {
    /// Returns `None` for a message of the page.
    pub fn parse(message: &str) -> Option<Graded> {
        let content = message.strip_prefix(r#"{"graded":"#)?.strip_suffix('}')?;
        Some(serde_json::from_str(content).expect("the worker sends a result"))
    }

    pub fn into_report(self) -> Result<Report, Failure> {
        match self.outcome {
            Outcome::Report(report) => {
                serde_json::from_str(&report).map_err(|error| Failure::bug(format!("the report: {error}")))
            }
            Outcome::Error(error) => Err(Failure::failed(text!("the browser could not replay your work: {error}"))
                .next(text!("your work is unchanged; close other tabs and try again, or export your work and submit that file"))),
        }
    }
}
