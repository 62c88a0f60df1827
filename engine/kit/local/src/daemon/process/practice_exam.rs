//! Serves the practice exam for the pages of `labkit book serve`. As with the engine in a browser, the page stores the
//! exam and its work, and a question runs only while its page is open.

use std::path::Path;

use labkit_course::drills::{DrillExam, Drills, number_of, question_folder};
use labkit_course::{Files, LabFolder, load_drills, load_lab};
use labkit_practice::{Place, handout};
use labkit_screen::Failure;
use labkit_text::text;
use labkit_workbench::page::{self, Channel, ExamMessage};

use crate::course_files::course_files;
use crate::storage::real_time;

/// Answers the first `message` of a page on this thread. `course` is `None` for the built-in course.
pub fn serve_practice_exam(kind: ExamMessage, message: &str, course: Option<&Path>, channel: Channel) {
    let files = course_files(course);
    let files = files.as_ref();
    let reply = match kind {
        ExamMessage::DrawOrScore => {
            let random = super::random_number();
            page::answer_practice_exam(message, || drills(files), real_time::date(), random)
        }
        ExamMessage::Question => page::grade_question(message, |name| load(files, name, None)),
        ExamMessage::Start(start) => {
            match load(files, start.lab.as_deref().unwrap_or_default(), start.practice) {
                Ok(lab) => return super::page::run_standalone(&start, lab, channel),
                Err(failure) => page::stopped(&failure, start.language),
            }
        }
    };
    // The page may have been closed.
    let _ = channel.to_page.send(reply);
}

fn drills(files: &dyn Files) -> Result<Drills, Failure> {
    let drills = load_drills(files).map_err(Failure::diagnostics)?;
    drills.ok_or_else(|| Failure::usage(text!("this course has no drills")))
}

/// Loads a drill or a question, and no other folder. With a `place`, the result is its handout.
fn load(files: &dyn Files, name: &str, place: Option<Place>) -> Result<LabFolder, Failure> {
    let folder = if number_of(name).is_some() {
        name.to_owned()
    } else if drills(files)?.exam.iter().flat_map(DrillExam::questions).any(|question| question == name) {
        question_folder(name)
    } else {
        return Err(Failure::usage(text!("this book has no lab {name}")));
    };
    let lab = match place {
        Some(place) => handout(files, &folder, place).and_then(|handout| load_lab(&handout, &folder)),
        None => load_lab(files, &folder),
    };
    lab.map_err(Failure::diagnostics)
}
