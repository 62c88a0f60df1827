//! Stores the practice exam as a folder in the data folder, so that any terminal can continue it. A student has one exam at a
//! time, and the last one that has ended. The folders of further students on the account have a number.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use labkit_course::MemoryFiles;
use labkit_files::Access;
use labkit_practice::PracticeExam;
use labkit_screen::{Failure, cannot_read, cannot_write};
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::storage::course_key::CourseKey;
use crate::storage::current_student;
use crate::storage::files::write_file;
use crate::storage::lab_state::LabState;
use crate::storage::real_time;
use crate::storage::state::State;

const FILE: &str = "exam.json";

/// The most students whose exams one account keeps apart.
const STUDENTS_MAX: usize = 500;

/// The content of `exam.json`, and the folder that has it.
#[derive(Serialize, Deserialize)]
pub struct SavedExam {
    pub course: CourseKey,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    student: Option<String>,
    #[serde(flatten)]
    pub exam: PracticeExam,
    #[serde(skip)]
    folder: PathBuf,
}

impl SavedExam {
    /// Stores a new exam in place of the one that is in progress.
    pub fn create(course: CourseKey, exam: PracticeExam) -> Result<SavedExam, Failure> {
        let student = current_student::id(&course);
        let saved = SavedExam { course, student, exam, folder: own_folder(&State::open()?.drill_exam()) };
        remove_folder(&saved.folder)?;
        saved.save()?;
        Ok(saved)
    }

    /// Loads the exam that is in progress.
    pub fn in_progress() -> Result<Option<SavedExam>, Failure> {
        let folder = own_folder(&State::open()?.drill_exam());
        SavedExam::read(folder).map_err(|failure| failure.next(SavedExam::start_over_advice()))
    }

    /// Loads the last exam that has ended. Fails if there is none.
    pub fn last_ended() -> Result<SavedExam, Failure> {
        let folder = own_folder(&State::open()?.ended_drill_exam());
        SavedExam::read(folder)?.ok_or_else(|| {
            Failure::usage(text!("you have not finished a practice exam")).next("labkit drill --exam")
        })
    }

    /// The next step when an exam cannot continue.
    pub fn start_over_advice() -> Text {
        text!("to start a new exam, run labkit drill --exam --fresh")
    }

    fn read(folder: PathBuf) -> Result<Option<SavedExam>, Failure> {
        let file = folder.join(FILE);
        if !file.exists() {
            return Ok(None);
        }
        let read = || -> io::Result<SavedExam> { Ok(serde_json::from_slice(&fs::read(&file)?)?) };
        let saved = read().map_err(|error| cannot_read(&file, &error))?;
        Ok(Some(SavedExam { folder, ..saved }))
    }

    fn is_of_other_student(&self) -> bool {
        let ids = self.student.as_ref().zip(current_student::id(&self.course));
        ids.is_some_and(|(owner, current)| !owner.eq_ignore_ascii_case(&current))
    }

    pub fn save(&self) -> Result<(), Failure> {
        write_file(&self.folder.join(FILE), json!(self).to_string(), Access::Private)
    }

    /// Makes this exam the last one that has ended.
    pub fn archive(&self) -> Result<(), Failure> {
        let ended = own_folder(&State::open()?.ended_drill_exam());
        remove_folder(&ended)?;
        fs::rename(&self.folder, &ended).map_err(|error| cannot_write(&ended, &error))
    }

    pub fn is_time_up(&self) -> bool {
        self.exam.is_time_up(real_time::date())
    }

    /// Returns the current question's lab if it is running as a part of the exam.
    pub fn running_lab(&self) -> Option<LabState> {
        let state = State::open().ok()?;
        let place = state.lab(&self.exam.questions[self.exam.current()?].lab);
        (place.is_running() && place.mode().has_time_limit()).then_some(place)
    }

    /// The folder of the lab in which the student works on a question.
    pub fn handout_folder(&self, index: usize) -> PathBuf {
        self.folder.join(self.exam.questions[index].folder())
    }

    /// The file with the student's work on a question, once it is graded.
    pub fn snapshot_file(&self, index: usize) -> PathBuf {
        self.folder.join(format!("{}.json", self.exam.questions[index].lab))
    }

    pub fn has_begun(&self, index: usize) -> bool {
        self.handout_folder(index).join("lab.yaml").exists()
    }

    /// Writes the handout of a question, which has begun from then on.
    pub fn write_handout(&self, handout: MemoryFiles) -> Result<(), Failure> {
        let mut files: Vec<_> = handout.0.into_iter().collect();
        // This file comes last, because it shows that the question has begun.
        files.sort_by_key(|(file, _)| file.ends_with("/lab.yaml"));
        for (file, bytes) in files {
            write_file(&self.folder.join(file), bytes, Access::Usual)?;
        }
        Ok(())
    }
}

/// Returns the one of `FIRST`, `FIRST-2` and so on that has the current student's exam, or else the first free one.
fn own_folder(first: &Path) -> PathBuf {
    let numbered = (2..=STUDENTS_MAX).map(|number| PathBuf::from(format!("{}-{number}", first.display())));
    let mut free = None;
    for folder in [first.to_owned()].into_iter().chain(numbered) {
        match SavedExam::read(folder.clone()) {
            Ok(None) => free = free.or(Some(folder)),
            Ok(Some(saved)) if saved.is_of_other_student() => {}
            // A damaged file is reported when it is read again.
            Ok(Some(_)) | Err(_) => return folder,
        }
    }
    free.unwrap_or_else(|| first.to_owned())
}

fn remove_folder(folder: &Path) -> Result<(), Failure> {
    if !folder.exists() {
        return Ok(());
    }
    fs::remove_dir_all(folder).map_err(|error| cannot_write(folder, &error))
}
