//! Gives the class server its course and its grades. labkit's own commands do that work in other processes, so that the
//! server neither keeps their memory nor runs a student's work.

use std::io::ErrorKind;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::Arc;

use labkit_class::{ClassLab, Course, Folder, Host};
use labkit_course::Examples;
use labkit_gradebook::KnownLab;
use labkit_grader::class_folder::describe_problems;
use labkit_grader::class_work;
use labkit_grader::desk::{Desk, UnsavedExample};
use labkit_local::course_files::OpenCourse;
use labkit_screen::{Failure, Screen};
use labkit_text::{Language, Text};
use parking_lot::Mutex;

use super::books::{self, Books, Labkit, Runs};
use crate::arguments::Global;
use crate::commands::grade::save_examples;
use crate::course;

pub struct ClassHost {
    screen: Screen,
    global: Global,
    books: Books,
    seen: Mutex<SeenCourse>,
}

struct SeenCourse {
    /// The last version that could be loaded.
    course: OpenCourse,
    /// The edition when the files were last checked.
    edition: String,
    runs: Runs,
}

impl ClassHost {
    /// Builds the books, and returns the course with them. The first [`Host::changed_course`] adds the runs that they lack.
    pub fn start(
        screen: &Screen,
        global: &Global,
        course: OpenCourse,
        folder: Folder,
        engine: Option<PathBuf>,
    ) -> Result<(ClassHost, Course), Failure> {
        let books = Books { labkit: Labkit::new(global)?, folder, engine };
        let edition = books.edition(&course);
        let runs = books.build(screen, &course, &edition, Runs::Pending)?;
        let served = class_course(&course, &edition);
        let seen = Mutex::new(SeenCourse { course, edition, runs });
        Ok((ClassHost { screen: screen.clone(), global: global.clone(), books, seen }, served))
    }

    fn reload(&self, seen: &mut SeenCourse) -> Result<Course, Failure> {
        // The edition covers only the labs that have loaded, so it would not change when a new one is corrected.
        seen.course = course::open(&self.global, Examples::Skip).inspect_err(|_| seen.edition.clear())?;
        seen.edition = self.books.edition(&seen.course);
        self.books.build(&self.screen, &seen.course, &seen.edition, Runs::Complete)?;
        Ok(class_course(&seen.course, &seen.edition))
    }

    /// Whether any student has sent work. Work that cannot be read counts, so that the grader reports it.
    fn has_work(&self) -> bool {
        let folder = &self.books.folder;
        let members = folder.members().map(|members| members.all).unwrap_or_default();
        members
            .iter()
            .any(|member| !class_work::labs(&member.folder(folder.path())).is_ok_and(|labs| labs.is_empty()))
    }
}

impl Host for ClassHost {
    fn warn(&self, warning: Text) {
        self.screen.warn(warning);
    }

    fn grade(&self, folder: &Folder, language: Language) -> Result<(), Text> {
        if !self.has_work() {
            return Ok(());
        }
        let mut command = self.books.labkit.with_course();
        command.args(["--lang", language.code(), "grade", "--for-wall", "--resume"]);
        command.arg("--all").arg(folder.path()).arg("--out").arg(folder.gradebook());
        // The students' requests come first. At the lowest priority, a busy computer would keep the staff waiting for minutes.
        // A small container may lack `nice`.
        let mut with_nice = Command::new("nice");
        with_nice.args(["-n", "5"]).arg(command.get_program()).args(command.get_args()).stdin(Stdio::null());
        match with_nice.output() {
            Err(error) if error.kind() == ErrorKind::NotFound => books::check_output(command.output()),
            output => books::check_output(output),
        }
    }

    fn open_desk(&self, lab: &str, language: Language) -> Result<Desk, Text> {
        let lab = course::find(&self.global, lab).map_err(describe)?;
        Desk::open(&lab.folder, lab.authors_folder().as_deref(), &self.books.folder.gradebook(), language)
            .map_err(describe)
    }

    fn save_examples(&self, lab: &str, language: Language) -> Vec<Text> {
        let out = self.books.folder.gradebook();
        if UnsavedExample::all(&out, lab).is_empty() {
            return Vec::new();
        }
        match course::find(&self.global, lab) {
            Ok(lab) => save_examples(&lab, &out, language),
            Err(failure) => vec![describe(failure)],
        }
    }

    fn changed_course(&self) -> Option<Result<Course, Text>> {
        let mut seen = self.seen.lock();
        let edition = self.books.edition(&seen.course);
        // Try only once, because a build that fails would fail again until the course is edited.
        let runs = std::mem::replace(&mut seen.runs, Runs::Complete);
        if edition != seen.edition {
            seen.edition = edition;
            return Some(self.reload(&mut seen).map_err(describe));
        }
        if runs == Runs::Pending
            && let Err(failure) = self.books.build(&self.screen, &seen.course, &edition, Runs::Complete)
        {
            return Some(Err(describe(failure)));
        }
        None
    }
}

fn describe(failure: Failure) -> Text {
    if failure.diagnostics.is_empty() { failure.message } else { describe_problems(&failure.diagnostics) }
}

fn class_course(course: &OpenCourse, edition: &str) -> Course {
    let now = labkit_local::storage::real_time::date();
    let labs = course.labs().map(|(number, lab)| {
        let entry = course.loaded.course.entries().find(|entry| entry.name() == lab.name());
        Arc::new(ClassLab {
            known: KnownLab::new(number, lab),
            lab: lab.with_placeholders().lab,
            is_exam: entry.is_some_and(|entry| entry.exam),
            is_withheld: entry
                .is_some_and(|entry| course.loaded.course.availability(entry, now).is_withheld()),
        })
    });
    Course { title: course.loaded.course.title.clone(), edition: edition.to_owned(), labs: labs.collect() }
}
