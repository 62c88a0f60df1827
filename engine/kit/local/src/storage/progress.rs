//! Records the student's ID and best scores for each course, in the user's data folder. Changing a title, adding a lab
//! or adding points to a check never loses recorded points.
//!
//! `progress.json` is the file of the first release, with courses by title. It is never changed, because the first
//! release may still be in use. Its scores are imported whenever a course is looked up.

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use labkit_commands::student::is_same_id;
use labkit_files::{Access, replace, set_aside};
use labkit_live::{BestScore, BestScores};
use labkit_screen::{Failure, Screen, cannot_read, cannot_write};
use labkit_text::{Text, text};
use labkit_work::Release;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::storage::course_key::{CourseKey, KnownCourse};
use crate::storage::files::{check_release, lock};
use crate::storage::real_time;
use crate::storage::state::State;

/// The ending of a damaged file that is set aside.
const DAMAGED: &str = "unreadable";

/// Titles of the built-in course in the first release, by course id.
const LEGACY_TITLES: &[(&str, &str)] = &[("how-kubernetes-works-inside", "How Kubernetes works inside")];

/// The content of `points.json`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Record {
    made_with: Option<Release>,
    courses: Vec<Course>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Course {
    #[serde(flatten)]
    known: KnownCourse,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    student: Option<String>,
    /// The student who has earned the scores in `labs`, after the ID was forgotten.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    former_student: Option<String>,
    labs: BestScores,
    /// The scores of the other students who have used this account, by their IDs.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    others: BTreeMap<String, BestScores>,
}

/// The content of `progress.json`, by English course title.
type LegacyRecord = BTreeMap<String, BestScores>;

/// Returns the best scores of a course.
pub fn best_scores(state: &State, course: &CourseKey) -> Result<BestScores, Failure> {
    let files = RecordFiles::of(state)?;
    // If the record cannot be written, it may still be readable. If not, the overview must open all the same: the
    // saved work has the points too, and recording the next score reports the error.
    let scores = files.change(course, |_| {}).unwrap_or_else(|_| {
        let mut record: Record = read(&files.points).unwrap_or_default();
        record.course(course, &files.legacy()).labs.clone()
    });
    Ok(scores)
}

/// Records the points of a lab if they are the best so far. An error is only a warning: it does not affect the grade.
pub fn record(screen: &Screen, course: &CourseKey, lab: &str, reached: BestScore) {
    match try_record(course, lab, reached) {
        Ok(()) => warn_of_damage(screen),
        Err(failure) => screen.warn(failure.message),
    }
}

/// Warns if `points.json` cannot be read, or was set aside. The warning repeats until the student removes that file,
/// because a process without a terminal may have set it aside.
pub fn warn_of_damage(screen: &Screen) {
    match State::open().and_then(|state| RecordFiles::of(&state)) {
        Ok(files) => {
            if let Some(warning) = files.damage_warning() {
                screen.warn(warning);
            }
        }
        Err(failure) => screen.warn(failure.message),
    }
}

/// Records the points of a lab if they are the best so far.
pub fn try_record(course: &CourseKey, lab: &str, reached: BestScore) -> Result<(), Failure> {
    let files = RecordFiles::of(&State::open()?)?;
    let reached = BestScore { at: Some(real_time::date()), ..reached };
    let changed = files.change(course, |course| raise_points(&mut course.labs, lab, reached));
    changed.map(drop).map_err(|error| cannot_write(&files.points, &error))
}

/// Returns the ID that the student has entered last in a course. It is only a default, and the saved work has
/// the ID too, so a record that cannot be read counts as empty.
pub fn remembered_student(course: &CourseKey) -> Option<String> {
    let mut record: Record = read(&State::open().ok()?.points_file()).ok()?;
    record.course(course, &LegacyRecord::new()).student.take()
}

/// Stores the ID of the student who works from now on. Returns that of the student whose scores were in use.
pub(crate) fn change_student(course: &CourseKey, id: &str) -> Result<Option<String>, Failure> {
    let files = RecordFiles::of(&State::open()?)?;
    let mut earlier = None;
    let changed = files.change(course, |course| {
        earlier = course.owner().map(str::to_owned);
        course.change_student(id);
    });
    changed.map_err(|error| cannot_write(&files.points, &error))?;
    Ok(earlier)
}

/// Stores another ID for the same student.
pub(crate) fn correct_student(course: &CourseKey, id: &str) -> Result<(), Failure> {
    let files = RecordFiles::of(&State::open()?)?;
    let changed = files.change(course, |course| course.correct_student(id));
    changed.map(drop).map_err(|error| cannot_write(&files.points, &error))
}

/// Raises the recorded points. They never decrease, even if the lab is worth less today. A drill that was given up
/// stays so, unless it had been repaired before.
fn raise_points(labs: &mut BestScores, lab: &str, reached: BestScore) {
    let best = labs.entry(lab.to_owned()).or_insert(reached);
    let gave_up = best.gave_up || (reached.gave_up && !best.is_full());
    let at = if reached.points > best.points || gave_up != best.gave_up { reached.at } else { best.at };
    *best =
        BestScore { points: best.points.max(reached.points), points_max: reached.points_max, gave_up, at };
}

/// Paths of the two records.
struct RecordFiles {
    points: PathBuf,
    legacy: PathBuf,
}

impl RecordFiles {
    /// Fails if the record is from a newer release.
    fn of(state: &State) -> Result<RecordFiles, Failure> {
        let points = state.points_file();
        check_release(&points)?;
        Ok(RecordFiles { points, legacy: state.legacy_progress_file() })
    }

    /// Reads `progress.json`. If it is damaged, there is nothing to import.
    fn legacy(&self) -> LegacyRecord {
        read(&self.legacy).unwrap_or_default()
    }

    /// The path at which a damaged `points.json` is kept.
    fn damaged_points(&self) -> PathBuf {
        self.points.with_added_extension(DAMAGED)
    }

    fn damage_warning(&self) -> Option<Text> {
        if let Err(error) = read::<Record>(&self.points) {
            return Some(cannot_read(&self.points, &error).message);
        }
        let damaged = self.damaged_points();
        let error = read::<Record>(&damaged).err()?;
        Some(text!(
            "the file with your best scores was damaged ({reason}), so some may be missing. It is kept as {file}; delete it to stop this warning",
            reason = Text::of_io_error(&error),
            file = damaged.display()
        ))
    }

    /// Reads `points.json`. A file that someone has broken by hand is renamed, so that nothing is lost, and counts as empty.
    fn read_or_set_aside(&self) -> io::Result<Record> {
        match read(&self.points) {
            Err(error) if error.kind() == io::ErrorKind::InvalidData => {
                set_aside(&self.points, DAMAGED)?;
                Ok(Record::default())
            }
            result => result,
        }
    }

    /// Changes the entry of a course under a lock, and returns its scores.
    fn change(&self, key: &CourseKey, change: impl FnOnce(&mut Course)) -> io::Result<BestScores> {
        let _lock = lock(&self.points.with_extension("lock"))?;
        let before = self.read_or_set_aside()?;
        let mut record = before.clone();
        let course = record.course(key, &self.legacy());
        change(course);
        let labs = course.labs.clone();
        // Looking up a course must not add an empty entry.
        record.courses.retain(|course| !course.labs.is_empty() || course.owner().is_some());
        if record != before {
            record.made_with = Some(Release::current());
            replace(&self.points, serde_json::to_string_pretty(&record)?, Access::Private)?;
        }
        Ok(labs)
    }
}

impl Record {
    /// Returns the entry of a course, with the scores of the first release. Creates the entry if there is none.
    fn course(&mut self, key: &CourseKey, legacy: &LegacyRecord) -> &mut Course {
        let found = key.position(self.courses.iter().map(|course| Some(&course.known)));
        let index = found.unwrap_or(self.courses.len());
        if found.is_none() {
            self.courses.push(Course::default());
        }
        let course = &mut self.courses[index];
        course.known.remember(key);
        // The first release has not told students apart, so its scores are those of the first one.
        if course.others.is_empty() {
            course.import(legacy);
        }
        course
    }
}

impl Course {
    /// The student who has earned the scores in `labs`.
    fn owner(&self) -> Option<&str> {
        self.student.as_deref().or(self.former_student.as_deref())
    }

    /// Sets the scores aside if they are another student's. An empty ID makes the course forget its student.
    fn change_student(&mut self, id: &str) {
        let owner = self.owner().map(str::to_owned);
        if id.is_empty() {
            self.former_student = owner;
            self.student = None;
            return;
        }
        if let Some(owner) = owner.filter(|owner| !is_same_id(owner, id)) {
            self.others.insert(owner, std::mem::take(&mut self.labs));
        }
        self.correct_student(id);
    }

    /// Gives the scores to this ID, and adds those that were set aside for it.
    fn correct_student(&mut self, id: &str) {
        self.student = Some(id.to_owned());
        self.former_student = None;
        let set_aside = self.others.extract_if(.., |other, _| is_same_id(other, id));
        for (lab, score) in set_aside.flat_map(|(_, scores)| scores) {
            raise_points(&mut self.labs, &lab, score);
        }
    }

    /// Raises the scores to those that the first release has recorded under any title of this course.
    fn import(&mut self, legacy: &LegacyRecord) {
        let id = self.known.id.as_deref();
        let built_in = LEGACY_TITLES.iter().filter(|(course_id, _)| Some(*course_id) == id);
        let titles = built_in.map(|(_, title)| *title).chain(self.known.titles.iter().map(String::as_str));
        for (lab, best) in titles.filter_map(|title| legacy.get(title)).flatten() {
            let score = self.labs.entry(lab.clone()).or_insert(*best);
            score.points = score.points.max(best.points);
        }
    }
}

/// Reads a JSON file. A missing file counts as empty.
fn read<T: DeserializeOwned + Default>(path: &Path) -> io::Result<T> {
    match fs::read(path) {
        Ok(bytes) => {
            serde_json::from_slice(&bytes).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(T::default()),
        Err(error) => Err(error),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LAB: &str = "kill-the-leader";

    fn files() -> (tempfile::TempDir, RecordFiles) {
        let folder = tempfile::tempdir().unwrap();
        let at = |name: &str| folder.path().join(name);
        let files = RecordFiles { points: at("points.json"), legacy: at("progress.json") };
        (folder, files)
    }

    fn key(id: Option<&str>, title: &str, folder: &str) -> CourseKey {
        CourseKey { id: id.map(str::to_owned), title: title.to_owned(), folder: Some(folder.into()) }
    }

    #[track_caller]
    fn check(files: &RecordFiles, key: &CourseKey, points: Option<u32>) {
        let labs = files.change(key, |_| {}).unwrap();
        assert_eq!(labs.get(LAB).map(|best| best.points), points, "{key:?}");
    }

    fn reach(files: &RecordFiles, key: &CourseKey, points: u32, points_max: u32) -> BestScore {
        files
            .change(key, |course| raise_points(&mut course.labs, LAB, BestScore::new(points, points_max)))
            .unwrap()[LAB]
    }

    #[test]
    fn recorded_points_never_decrease() {
        let (_folder, files) = files();
        let course = key(None, "A course", "/labs");
        for (points, points_max, expected) in [(6, 15, 6), (4, 15, 6), (4, 16, 6), (16, 16, 16), (3, 10, 16)]
        {
            let best = BestScore::new(expected, points_max);
            assert_eq!(reach(&files, &course, points, points_max), best);
        }
    }

    #[test]
    fn a_course_keeps_its_points_under_another_title_or_in_another_folder() {
        let (_folder, files) = files();
        reach(&files, &key(None, "Networks", "/a"), 5, 9);
        check(&files, &key(None, "Networks, anew", "/a"), Some(5));
        check(&files, &key(None, "Networks, anew", "/b"), Some(5));
        check(&files, &key(None, "Storage", "/c"), None);
        // Once a course has an id, its title and folder may change.
        check(&files, &key(Some("networks"), "Networks, anew", "/b"), Some(5));
        check(&files, &key(Some("networks"), "Everything else", "/d"), Some(5));
        check(&files, &key(Some("storage"), "Networks", "/a"), None);
    }

    #[test]
    fn progress_of_the_first_release_is_imported_and_not_changed() {
        let (_folder, files) = files();
        let legacy = include_bytes!("../../testdata/progress-released.json");
        fs::write(&files.legacy, legacy).unwrap();
        let (id, title) = LEGACY_TITLES[0];
        check(&files, &key(Some(id), "A better title", "/a"), Some(15));
        let best = reach(&files, &key(Some(id), title, "/a"), 4, 16);
        assert_eq!(best, BestScore::new(15, 16));
        let mine = files.change(&key(None, "A course of mine", "/b"), |_| {}).unwrap();
        assert_eq!(mine["my-lab"], BestScore::new(3, 7));
        assert_eq!(fs::read(&files.legacy).unwrap(), legacy);
    }

    #[test]
    fn each_student_has_scores_of_their_own() {
        let (_folder, files) = files();
        let course = key(None, "A course", "/labs");
        let change = |id| files.change(&course, |course| course.change_student(id)).unwrap();
        reach(&files, &course, 6, 10);
        assert_eq!(change("kim")[LAB].points, 6, "the first ID takes the scores from before");
        change("");
        assert!(change("lee").is_empty());
        reach(&files, &course, 3, 10);
        assert_eq!(change("KIM")[LAB].points, 6);
        assert_eq!(change("lee")[LAB].points, 3);

        assert!(change("kin").is_empty());
        let corrected = files.change(&course, |course| course.correct_student("kim")).unwrap();
        assert_eq!(corrected[LAB].points, 6);
    }

    #[test]
    fn a_broken_file_is_kept_aside() {
        let (folder, files) = files();
        fs::write(&files.points, "not json").unwrap();
        assert_eq!(reach(&files, &key(None, "A course", "/a"), 3, 15).points, 3);
        assert_eq!(fs::read(folder.path().join("points.json.unreadable")).unwrap(), b"not json");
    }

    #[test]
    fn a_second_broken_file_does_not_replace_the_first() {
        let (folder, files) = files();
        for content in ["first", "second"] {
            fs::write(&files.points, content).unwrap();
            reach(&files, &key(None, "A course", "/a"), 3, 15);
        }
        assert_eq!(fs::read(files.damaged_points()).unwrap(), b"second");
        assert_eq!(fs::read(folder.path().join("points.json.unreadable.1")).unwrap(), b"first");
    }

    #[test]
    fn a_broken_file_is_reported_until_it_is_deleted() {
        let (_folder, files) = files();
        assert_eq!(files.damage_warning(), None);
        fs::write(&files.points, "{").unwrap();
        assert!(files.damage_warning().unwrap().en.contains("points.json: EOF"));
        reach(&files, &key(None, "A course", "/a"), 3, 15);
        let warning = files.damage_warning().unwrap();
        assert!(warning.en.contains("points.json.unreadable") && warning.en.contains("EOF"));
        fs::remove_file(files.damaged_points()).unwrap();
        assert_eq!(files.damage_warning(), None);
    }
}
