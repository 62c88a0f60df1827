//! Why a handout cannot be made, and what the instructor can do about it.

use std::io;
use std::path::Path;

use labkit_course::Files;
use labkit_notation::diagnostic::Diagnostic;
use labkit_screen::{Failure, cannot_read};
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
    /// The comments of a script or a manifest cannot be found, because it cannot be parsed.
    Comments {
        file: String,
        first_line: String,
    },
    /// The lab is itself the handout of an exam.
    NoChecks {
        lab: String,
    },
    /// The lab is the students' copy of one with hidden checks.
    WithheldChecks {
        lab: String,
    },
    /// A copy for practice would have the checks of this exam.
    ExamForPractice {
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
            HandoutError::Comments { file, first_line } => Failure::usage(text!(
                "{file}: cannot remove the comments for students from the text that begins with `{first_line}`, because labkit cannot parse it"
            ))
            .next(text!("correct its syntax, or delete its comments")),
            HandoutError::NoChecks { lab: name } => {
                let message = text!("this copy of {name} is an exam handout, which has no checks");
                Failure::usage(message).next(text!(
                    "to take the exam, run labkit shell {name}; to grade it, pass the original course with --course"
                ))
            }
            HandoutError::WithheldChecks { lab: name } => {
                let message = text!("this copy of {name} was packed for students, so it lacks the hidden checks");
                Failure::usage(message).next(text!(
                    "to test your work, run labkit run {name} --submission PATH; to grade a class, pass the original course with --course"
                ))
            }
            HandoutError::ExamForPractice { lab: name } => {
                let message = text!("{name} is an exam, and a copy for practice would contain its checks and hints");
                Failure::usage(message).next(text!(
                    "run labkit pack {name} --exam; to let students practice with it, remove `exam` from its entry in course.yaml"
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
