//! The readers of a book, and the course that they get.

use jiff::Timestamp;
use labkit_course::drills::Drills;
use labkit_course::{Availability, Files, LabEntry, LoadedCourse, Page};
use labkit_handout::StudentCourse;
use labkit_text::Language;

/// The readers of a book. It shows everything that their course contains.
#[derive(Clone, Copy)]
pub enum Audience<'a> {
    Students(&'a StudentCourse),
    Lecturer(WholeCourse<'a>),
}

/// A course with its solutions, its exams and its notes for lecturers.
#[derive(Clone, Copy)]
pub struct WholeCourse<'a> {
    pub course: &'a LoadedCourse,
    pub files: &'a dyn Files,
    /// The pages beside `course.yaml`.
    pub pages: &'a [Page],
    pub drills: Option<&'a Drills>,
    /// The book marks what students do not have at this time.
    pub now: Timestamp,
}

impl<'a> Audience<'a> {
    pub fn course(self) -> &'a LoadedCourse {
        match self {
            Audience::Students(copy) => copy.course(),
            Audience::Lecturer(whole) => whole.course,
        }
    }

    pub fn files(self) -> &'a dyn Files {
        match self {
            Audience::Students(copy) => copy.files(),
            Audience::Lecturer(whole) => whole.files,
        }
    }

    pub fn drills(self) -> Option<&'a Drills> {
        match self {
            Audience::Students(copy) => copy.drills(),
            Audience::Lecturer(whole) => whole.drills,
        }
    }

    pub(crate) fn pages(self) -> &'a [Page] {
        match self {
            Audience::Students(copy) => copy.pages(),
            Audience::Lecturer(whole) => whole.pages,
        }
    }

    pub(crate) fn languages(self) -> Vec<Language> {
        match self {
            Audience::Students(copy) => copy.languages().to_vec(),
            Audience::Lecturer(whole) => whole.course.languages(),
        }
    }

    /// Returns how much of a lab students get. `None` in their own book, which has nothing to mark.
    pub(crate) fn availability(self, entry: &LabEntry) -> Option<Availability> {
        match self {
            Audience::Students(_) => None,
            Audience::Lecturer(whole) => Some(whole.course.course.availability(entry, whole.now)),
        }
    }
}
