//! Stores the student's [`Record`] of misses and reviews. Each course has a numbered folder in `records/`, with the record as a
//! file of lines, and with a `course.json` that names the course. A class server keeps the same file for each member.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use labkit_commands::student::is_same_id;
use labkit_course::Mode;
use labkit_files::{Access, append_lines, copy_aside, replace};
use labkit_practice::PracticeExam;
use labkit_practice::record::{Event, RECORD_FILE, Record};
use labkit_screen::{Failure, Screen, cannot_read, cannot_write};
use labkit_sim::seed::fnv1a;
use labkit_text::{Text, text};

use crate::storage::course_key::{CourseKey, KnownCourse};
use crate::storage::files::{create_private_folder, lock};
use crate::storage::owner::Owner;
use crate::storage::progress::best_scores;
use crate::storage::real_time;
use crate::storage::saved::SavedWork;
use crate::storage::saved::student::Student;
use crate::storage::state::State;

const COURSE_FILE: &str = "course.json";
/// Contains the ID of the student whose record is in [`RECORD_FILE`].
const MEMBER_FILE: &str = "member";

/// The record in a folder. Its writers must not overlap.
struct RecordFile {
    path: PathBuf,
}

/// A record with all that this computer knows.
pub struct UpdatedRecord {
    pub record: Record,
    /// Says that the file was damaged, or cannot be used.
    pub warning: Option<Text>,
}

impl RecordFile {
    fn in_folder(folder: &Path) -> RecordFile {
        RecordFile { path: folder.join(RECORD_FILE) }
    }

    /// Returns the record, and the number of damaged lines. A missing file is empty.
    fn read(&self) -> io::Result<(Record, usize)> {
        let mut record = Record::default();
        let damaged = match fs::read(&self.path) {
            Ok(lines) => record.merge(&lines),
            Err(error) if error.kind() == ErrorKind::NotFound => 0,
            Err(error) => return Err(error),
        };
        Ok((record, damaged))
    }

    /// Keeps a copy of the damaged file, and replaces it by its readable lines. Returns the copy.
    fn repair(&self, readable: &Record) -> io::Result<PathBuf> {
        let copy = copy_aside(&self.path, &fs::read(&self.path)?, "damaged")?;
        replace(&self.path, readable.to_text(), Access::Private)?;
        Ok(copy)
    }
}

/// Adds an event to the record of a course.
pub fn add(course: &CourseKey, event: Event) -> Result<(), Failure> {
    merge(course, event.to_line().as_bytes())
}

/// Adds the result of each question that was graded. An error is only a warning, because the report matters more.
pub fn add_exam(screen: &Screen, course: &CourseKey, exam: &PracticeExam) {
    let mut results = Record::default();
    for question in &exam.questions {
        if let Some(score) = question.score {
            results.add(Event::of_exam(&question.lab, score.is_full(), real_time::date()));
        }
    }
    if let Err(failure) = merge(course, results.to_text().as_bytes()) {
        screen.warn(failure.message);
    }
}

/// Adds the lines of another copy.
pub fn merge(course: &CourseKey, lines: &[u8]) -> Result<(), Failure> {
    let mut other = Record::default();
    other.merge(lines);
    if other == Record::default() {
        return Ok(());
    }
    with_folder(&State::open()?, course, |folder| {
        let file = RecordFile::in_folder(folder);
        let (stored, _) = file.read()?;
        append_lines(&file.path, &other.missing_from(&stored))
    })
}

/// Adds what the student's work and scores show, and returns the whole record. If the file cannot be used, the record has
/// only that.
pub fn update(course: &CourseKey, student: &Student) -> Result<UpdatedRecord, Failure> {
    let state = State::open()?;
    let owner = Owner { course: course.clone(), mode: Mode::Practice };
    let all = SavedWork::all(&state);
    let mut scores = best_scores(&state, course)?;
    // Earlier releases have not kept the best scores of students apart.
    scores.retain(|lab, _| {
        owner.folders(&all, lab).is_empty() || owner.saved_work(&all, lab, student).is_some()
    });
    let mut record = record_of_work(&all, &owner, student);
    if record == Record::default() && scores.is_empty() && find_folder(&state, course).is_none() {
        return Ok(UpdatedRecord { record, warning: damaged_course_warning(&state.records()) });
    }
    let damaged_copy = with_folder(&state, course, |folder| {
        let file = RecordFile::in_folder(folder);
        let (stored, damaged) = file.read()?;
        record.merge(stored.to_text().as_bytes());
        record.add_scores(&scores);
        let copy = if damaged > 0 { Some(file.repair(&stored)?) } else { None };
        append_lines(&file.path, &record.missing_from(&stored))?;
        Ok(copy)
    });
    let warning = match damaged_copy {
        Ok(None) => damaged_course_warning(&state.records()),
        Ok(Some(copy)) => Some(text!(
            "a part of your record for reviews was damaged, and is left out. Your work is not affected. The damaged file is kept as {file}",
            file = copy.display().to_string()
        )),
        Err(failure) => {
            record.add_scores(&scores);
            Some(failure.message)
        }
    };
    Ok(UpdatedRecord { record, warning })
}

/// Returns the events in the student's saved work. Work that cannot be read is left out, and is reported when its lab starts.
fn record_of_work(all: &[SavedWork], owner: &Owner, student: &Student) -> Record {
    let mut record = Record::default();
    for saved in all {
        let is_students =
            owner.saved_work(all, &saved.lab, student).is_some_and(|work| work.name == saved.name);
        if is_students && let Ok(loaded) = saved.read() {
            let _ = record.add_work(&loaded.work);
        }
    }
    record
}

/// Makes the record that of a member of the course's class. The first member takes over the record from before joining.
/// That of another member is set aside until they join again.
pub fn claim(course: &CourseKey, id: &str) -> Result<(), Failure> {
    with_folder(&State::open()?, course, |folder| match fs::read_to_string(folder.join(MEMBER_FILE)) {
        Ok(member) if member == id => Ok(()),
        Ok(member) => swap(folder, &member, id),
        Err(error) if error.kind() == ErrorKind::NotFound => name_student(folder, id),
        Err(error) => Err(error),
    })
}

/// Sets the record aside for the student who has used it, and puts that of the next student in its place.
pub(crate) fn hand_over(course: &CourseKey, earlier: &str, next: &str) -> Result<(), Failure> {
    let state = State::open()?;
    if find_folder(&state, course).is_none() {
        return Ok(());
    }
    with_folder(&state, course, |folder| {
        if is_same_id(earlier, next) { name_student(folder, next) } else { swap(folder, earlier, next) }
    })
}

/// Adds the record that was set aside for an ID to the one in use.
pub(crate) fn take_back(course: &CourseKey, id: &str) -> Result<(), Failure> {
    let Some(folder) = find_folder(&State::open()?, course) else { return Ok(()) };
    let file = RecordFile { path: file_of_student(&folder.path, id) };
    let (record, _) = file.read().map_err(|error| cannot_read(&file.path, &error))?;
    merge(course, record.to_text().as_bytes())
}

fn swap(folder: &Path, earlier: &str, next: &str) -> io::Result<()> {
    rename_if_present(&folder.join(RECORD_FILE), &file_of_student(folder, earlier))?;
    rename_if_present(&file_of_student(folder, next), &folder.join(RECORD_FILE))?;
    name_student(folder, next)
}

fn name_student(folder: &Path, id: &str) -> io::Result<()> {
    replace(&folder.join(MEMBER_FILE), id, Access::Private)
}

/// The file with the record of a student while another one works.
fn file_of_student(folder: &Path, id: &str) -> PathBuf {
    folder.join(format!("{:016x}.jsonl", fnv1a(id.as_bytes())))
}

fn rename_if_present(from: &Path, to: &Path) -> io::Result<()> {
    if from.exists() { fs::rename(from, to) } else { Ok(()) }
}

/// The folder of a course in `records/`, with the content of its `course.json`.
struct CourseFolder {
    path: PathBuf,
    course: KnownCourse,
}

impl CourseFolder {
    /// Returns `None` if the folder names no course. It then belongs to none, and [`update`] warns of it.
    fn read(path: PathBuf) -> Option<CourseFolder> {
        let json = fs::read(path.join(COURSE_FILE)).ok()?;
        Some(CourseFolder { course: serde_json::from_slice(&json).ok()?, path })
    }

    /// Chooses the first free number in `root`, without creating the folder.
    fn unused(root: &Path) -> CourseFolder {
        let mut paths = (1..).map(|number: u32| root.join(number.to_string()));
        let path = paths.find(|path| !path.exists()).expect("the numbers do not end");
        CourseFolder { path, course: KnownCourse::default() }
    }

    /// Adds the present title and folder of the course to `course.json`, and creates the folder if necessary.
    fn remember(&mut self, key: &CourseKey) -> io::Result<()> {
        let before = self.course.clone();
        self.course.remember(key);
        if self.course == before {
            return Ok(());
        }
        let json = serde_json::to_vec(&self.course).expect("its paths are in UTF-8");
        create_private_folder(&self.path)?;
        replace(&self.path.join(COURSE_FILE), json, Access::Private)
    }
}

/// Calls `action` with the folder of a course, under a lock. Creates the folder if necessary.
fn with_folder<T>(
    state: &State,
    course: &CourseKey,
    action: impl FnOnce(&Path) -> io::Result<T>,
) -> Result<T, Failure> {
    let root = state.records();
    create_private_folder(&root).map_err(|error| cannot_write(&root, &error))?;
    let _lock = lock(&root.join("lock")).map_err(|error| cannot_write(&root, &error))?;
    let mut folder = find_folder(state, course).unwrap_or_else(|| CourseFolder::unused(&root));
    folder.remember(course).map_err(|error| cannot_write(&folder.path, &error))?;
    action(&folder.path).map_err(|error| cannot_write(&folder.path.join(RECORD_FILE), &error))
}

/// Warns of a `course.json` that cannot be read. The record next to it is left out until the file is repaired.
fn damaged_course_warning(root: &Path) -> Option<Text> {
    // `with_folder` reports a root that cannot be used.
    let mut folders = fs::read_dir(root).ok()?.flatten().map(|entry| entry.path());
    let damaged = folders
        .find(|folder| folder.join(COURSE_FILE).exists() && CourseFolder::read(folder.clone()).is_none())?;
    let file = damaged.join(COURSE_FILE);
    Some(text!("{file} is damaged", file = file.display()))
}

fn find_folder(state: &State, course: &CourseKey) -> Option<CourseFolder> {
    let entries = fs::read_dir(state.records()).ok()?.flatten();
    let mut folders: Vec<_> = entries.filter_map(|entry| CourseFolder::read(entry.path())).collect();
    folders.sort_by(|one, other| one.path.cmp(&other.path));
    let index = course.position(folders.iter().map(|folder| Some(&folder.course)))?;
    Some(folders.swap_remove(index))
}
