//! Why a handout cannot be made, and what the instructor can do about it.

use std::io;
use std::path::Path;

use labkit_course::Files;
use labkit_notation::diagnostic::Diagnostic;
use labkit_screen::Failure;
use labkit_storage::files::cannot_read;
use labkit_text::text;

#[derive(Debug)]
pub enum HandoutError {
    Read {
        path: String,
        error: io::Error,
    },
    /// The course's files have mistakes.
    Invalid(Vec<Diagnostic>),
    /// The copy does not load, because it needs a file that was left out.
    Incomplete(Vec<Diagnostic>),
    /// The lab is itself the handout of an exam.
    NoChecks {
        lab: String,
    },
    /// No lab was named, and the course has these exams.
    SeveralExams(Vec<String>),
}

impl From<HandoutError> for Failure {
    fn from(error: HandoutError) -> Failure {
        match error {
            HandoutError::Read { path, error } => cannot_read(Path::new(&path), &error),
            HandoutError::Invalid(problems) => Failure::diagnostics(problems),
            HandoutError::Incomplete(problems) => Failure::diagnostics(problems).next(text!(
                "a handout omits solution/, right/, wrong/ and backup files; move or rename the files that the lab needs"
            )),
            HandoutError::NoChecks { lab: name } => {
                let message = text!("this copy of {name} is an exam handout, which has no checks");
                Failure::usage(message).next(text!(
                    "to take the exam, run labkit shell {name}; to grade it, pass the original course with --course"
                ))
            }
            HandoutError::SeveralExams(exams) => {
                let message = text!("the course has several exams: {names}", names = exams.join(", "));
                Failure::usage(message).next(format!("labkit pack {} --exam", exams[0]))
            }
        }
    }
}

pub(crate) fn read(source: &dyn Files, path: &str) -> Result<Vec<u8>, HandoutError> {
    source.read(path).map_err(|error| HandoutError::Read { path: path.to_owned(), error })
}
