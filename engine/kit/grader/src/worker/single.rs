//! Answers the request of a [`Replayer`](crate::run::Replayer) in a worker process.

use std::path::Path;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use labkit_course::{LabFolder, Submission};
use labkit_lint::example::{Example, StudentWork};
use labkit_live::protocol::ErrorReply;
use labkit_replay::{GradeOptions, Grading, Keep, grade};
use labkit_screen::Failure;
use labkit_submissions::upload::{Form, FoundWork, read_upload};
use labkit_text::{Language, text};

use super::extend_time;
use crate::limits::{Limits, TIME_FACTOR_MAX};
use crate::protocol::{Purpose, SingleAnswer, SingleRequest, Source};

pub(super) fn answer(
    lab: &LabFolder,
    request: SingleRequest,
    limits: Limits,
    language: Language,
) -> SingleAnswer {
    try_answer(lab, request, limits)
        .unwrap_or_else(|failure| SingleAnswer::Failed(ErrorReply::of(&failure, language)))
}

fn try_answer(lab: &LabFolder, request: SingleRequest, limits: Limits) -> Result<SingleAnswer, Failure> {
    let submission = match request.source {
        Source::Sent(submission) => *submission,
        Source::Manifests(path, files) => Submission { files, ..read_manifests(lab, Path::new(&path))? },
    };
    match request.purpose {
        Purpose::Report(options) => {
            extend_time(limits, submission.half_hours());
            Ok(SingleAnswer::Report(Box::new(grade(lab, &submission, &options))))
        }
        Purpose::History(options) => {
            extend_time(limits, submission.half_hours());
            Ok(history(lab, &submission, &options))
        }
        Purpose::Example { seed, names, kind } => {
            // Finding the shortest form of a recording takes many replays.
            extend_time(limits, TIME_FACTOR_MAX);
            let example = Example::of(lab, StudentWork { submission, seed, names }, kind)?;
            Ok(SingleAnswer::Example(Box::new(example)))
        }
    }
}

fn read_manifests(lab: &LabFolder, path: &Path) -> Result<Submission, Failure> {
    for form in [Form::Any, Form::ManifestsBesideSubmission] {
        if let FoundWork::Assembled(found) = read_upload(path, &[], lab, form) {
            return Ok(found.submission);
        }
    }
    let shown = path.display();
    Err(Failure::usage(text!("{shown} has no manifest that can be applied")))
}

fn history(lab: &LabFolder, submission: &Submission, options: &GradeOptions) -> SingleAnswer {
    let graded = Grading::of(lab, submission, options).run(Keep::History);
    let (report, history) = graded.into_history(lab, options);
    let store_base64 = history.store.map(|store| BASE64_STANDARD.encode(store.encode()));
    SingleAnswer::History { report: Box::new(report), shown: Box::new(history.report), store_base64 }
}
