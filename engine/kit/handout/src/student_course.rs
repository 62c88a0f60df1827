//! What students may have of a course.

use jiff::Timestamp;
use labkit_course::drills::Drills;
use labkit_course::{
    Availability, Course, CourseSession, Examples, Files, LabEntry, LabFolder, LoadedCourse, MemoryFiles,
    Page, load_course, load_drills, load_pages,
};
use labkit_text::{Language, Text};

use crate::copy::{Copied, CourseCopy, folder_of};
use crate::definition::Handout;
use crate::drills;
use crate::error::HandoutError;
use crate::page::PageFilter;

/// What students may have of a course. It is a course of its own, so its users need not know what is private.
#[derive(Debug)]
pub struct StudentCourse {
    files: MemoryFiles,
    loaded: LoadedCourse,
    pages: Vec<Page>,
    drills: Option<Drills>,
    languages: Vec<Language>,
    page_filter: PageFilter,
    left_out: Vec<String>,
    /// Names the linked pages whose encoding was guessed.
    pub guesses: Vec<Text>,
}

/// Whether a copy has solutions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Solutions {
    /// Those that the course shows at that time.
    AsDeclared,
    Never,
}

impl StudentCourse {
    /// Copies the labs that students have at a time, with the pages of their sessions, these `pages` and the drills.
    pub fn with_pages(
        source: &dyn Files,
        course: &LoadedCourse,
        pages: &[Page],
        drills: Option<&Drills>,
        now: Timestamp,
        solutions: Solutions,
    ) -> Result<StudentCourse, HandoutError> {
        let withheld = course.course.withheld(now).map(|entry| entry.name().to_owned());
        let filter = PageFilter::for_book(withheld.collect());
        let mut copy = CourseCopy::new(source, Some(&course.course), filter);
        let mut labs = Vec::new();
        for entry in course.course.entries() {
            let handout = match course.course.availability(entry, now) {
                Availability::Exam | Availability::Unreleased => continue,
                Availability::WithSolution if solutions == Solutions::AsDeclared => Handout::WithSolution,
                Availability::WithSolution | Availability::Practice => Handout::Practice,
            };
            let lab = &course.labs[&entry.lab];
            copy.add_lab(lab, handout)?;
            labs.push(lab);
        }
        let released = course_with(course, &labs, Lectures::Kept);
        let of_sessions = released.sessions.iter().filter_map(|session| course.sessions.get(&session.id));
        for page in pages.iter().chain(of_sessions.flat_map(|pages| pages.for_students())) {
            for (language, text) in &page.text {
                let path = language.markdown_file(page.path.trim_end_matches(".md"));
                copy.add_page(&path, text, Handout::Practice.reader());
            }
        }
        copy.add_course(&released)?;
        if let Some(drills) = drills {
            drills::add(&mut copy, source, drills)?;
        }
        StudentCourse::load(copy, course)
    }

    /// Copies the labs that students have at a time, without their solutions.
    pub fn released(
        source: &dyn Files,
        course: &LoadedCourse,
        now: Timestamp,
    ) -> Result<StudentCourse, HandoutError> {
        let entries =
            course.course.entries().filter(|entry| !course.course.availability(entry, now).is_withheld());
        let labs: Vec<&LabFolder> = entries.map(|entry| &course.labs[&entry.lab]).collect();
        StudentCourse::of_labs(source, course, &labs, Handout::Practice)
    }

    /// Copies labs that the instructor has named, for practice. An exam is refused, because the copy would have its checks.
    pub fn practice(
        source: &dyn Files,
        course: &LoadedCourse,
        labs: &[&LabFolder],
    ) -> Result<StudentCourse, HandoutError> {
        let mut exams = course.course.entries().filter(|entry| entry.exam);
        if let Some(exam) = exams.find(|exam| labs.iter().any(|lab| lab.name() == exam.name())) {
            return Err(HandoutError::ExamForPractice { lab: exam.name().to_owned() });
        }
        StudentCourse::of_labs(source, course, labs, Handout::Practice)
    }

    /// Copies labs that the instructor has named, without their checks. By default, the time limit is the lab's.
    pub fn exam(
        source: &dyn Files,
        course: &LoadedCourse,
        labs: &[&LabFolder],
        minutes: Option<u32>,
    ) -> Result<StudentCourse, HandoutError> {
        StudentCourse::of_labs(source, course, labs, Handout::Exam { minutes })
    }

    fn of_labs(
        source: &dyn Files,
        course: &LoadedCourse,
        labs: &[&LabFolder],
        handout: Handout,
    ) -> Result<StudentCourse, HandoutError> {
        let mut copy = CourseCopy::new(source, Some(&course.course), PageFilter::default());
        copy.add_course(&course_with(course, labs, Lectures::LeftOut))?;
        for lab in labs {
            copy.add_lab(lab, handout)?;
        }
        StudentCourse::load(copy, course)
    }

    /// Fails if students could not start a lab, because it needs a file that has stayed behind.
    fn load(copy: CourseCopy<'_>, whole: &LoadedCourse) -> Result<StudentCourse, HandoutError> {
        let Copied { files, left_out, guesses, page_filter } = copy.finish()?;
        let loaded = load_course(&files, Examples::Skip).map_err(HandoutError::Incomplete)?;
        let pages = load_pages(&files).map_err(HandoutError::Incomplete)?;
        let drills = load_drills(&files).map_err(HandoutError::Incomplete)?;
        let languages = if loaded.labs.is_empty() { whole.languages() } else { loaded.languages() };
        Ok(StudentCourse { files, loaded, pages, drills, languages, page_filter, left_out, guesses })
    }

    /// The content of the course's folder.
    pub fn files(&self) -> &MemoryFiles {
        &self.files
    }

    pub fn course(&self) -> &LoadedCourse {
        &self.loaded
    }

    /// The pages beside `course.yaml`.
    pub fn pages(&self) -> &[Page] {
        &self.pages
    }

    pub fn drills(&self) -> Option<&Drills> {
        self.drills.as_ref()
    }

    /// The languages of its labs. A copy without labs has those of the original.
    pub fn languages(&self) -> &[Language] {
        &self.languages
    }

    /// The files and folders of the labs that have stayed behind, apart from the solutions.
    pub fn left_out(&self) -> &[String] {
        &self.left_out
    }

    /// The filter that has made its pages, for those outside the course, such as the chapters of the manual.
    pub fn page_filter(&self) -> &PageFilter {
        &self.page_filter
    }
}

/// Whether a copy has the pages that sessions list, and the sessions without labs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Lectures {
    Kept,
    LeftOut,
}

/// Returns a course with only these labs, which keep their numbers. It has no dates.
pub(crate) fn course_with(whole: &LoadedCourse, labs: &[&LabFolder], lectures: Lectures) -> Course {
    let mut kept = Vec::new();
    let mut sessions = Vec::new();
    for session in &whole.course.sessions {
        let is_kept = |entry: &&LabEntry| labs.iter().any(|lab| lab.dir == whole.labs[&entry.lab].dir);
        let entries: Vec<&LabEntry> = session.labs.iter().filter(is_kept).collect();
        if !entries.is_empty() || (session.labs.is_empty() && lectures == Lectures::Kept) {
            let mut pages = if lectures == Lectures::Kept { session.pages.clone() } else { Vec::new() };
            // A page that follows a withheld lab keeps its place among the others.
            for page in &mut pages {
                let after = page.after.as_deref().map(LabEntry::new);
                let end = after
                    .and_then(|after| session.labs.iter().position(|entry| entry.name() == after.name()));
                let before = end.and_then(|end| session.labs[..=end].iter().rfind(is_kept));
                page.after = before.map(|entry| folder_of(&whole.labs[&entry.lab]));
            }
            let labs =
                entries.iter().map(|entry| LabEntry::new(&folder_of(&whole.labs[&entry.lab]))).collect();
            sessions.push(CourseSession {
                id: session.id.clone(),
                title: session.title.clone(),
                chapter: None,
                labs,
                pages,
            });
            kept.extend(entries);
        }
    }
    let Course { api_version, kind, id, title, .. } = whole.course.clone();
    let mut course = Course { api_version, kind, id, title, solutions: None, sessions };
    let numbers = whole.numbers();
    let positions = course.positions();
    let entries = course.sessions.iter_mut().flat_map(|session| &mut session.labs);
    for ((entry, original), position) in entries.zip(kept).zip(positions) {
        // State a number only if the lab would otherwise get a different one in the shorter course.
        let number = &numbers[&original.lab];
        if whole.labs[&original.lab].lab.metadata.number.as_ref().unwrap_or(&position) != number {
            entry.number = Some(number.clone());
        }
    }
    course
}
