//! Reads the folder of `labkit class serve`: its students, and the labs for which they have work.

use std::path::{Path, PathBuf};
use std::{fs, io};

use labkit_lab::report::{Platform, Source};
use labkit_lab::text;
use serde::Deserialize;

use crate::class_work;
use crate::course_downloads::CourseDownloads;
use crate::download::{Download, Upload};
use crate::gradebook::KnownLab;
use crate::roster::{Roster, Student};

/// The file that marks the folder of a class.
pub const SETTINGS: &str = "class.json";
pub const POLICY: &str = "grading.yaml";
/// The folder with a folder for each student, and the file in it that names the student.
pub const WORK: &str = "work";
pub const STUDENT: &str = "student.json";

#[derive(Deserialize)]
struct Seat {
    student: Student,
}

pub fn is_class_folder(path: &Path) -> bool {
    path.join(SETTINGS).is_file() && path.join(WORK).is_dir()
}

impl CourseDownloads {
    /// Lists the work in the folder of a class, and adds its students to the roster.
    pub fn of_class(path: &Path, labs: &[KnownLab], roster: &mut Roster) -> io::Result<CourseDownloads> {
        let mut course = CourseDownloads::default();
        let mut folders =
            fs::read_dir(path.join(WORK))?.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>()?;
        folders.sort();
        for folder in folders.iter().filter(|folder| folder.join(STUDENT).is_file()) {
            let file = folder.join(STUDENT);
            let Seat { student } = serde_json::from_slice(&fs::read(&file)?)
                .map_err(|error| io::Error::other(format!("{}: {error}", file.display())))?;
            let id = roster.enroll(student);
            for lab in class_work::labs(folder)? {
                if labs.iter().all(|known| known.name != lab) {
                    course.warnings.push(text!("{id} has work for {lab}, which is not in this course"));
                    continue;
                }
                let upload = upload(path, std::path::absolute(folder)?, &lab, &id)?;
                let downloads = course.by_lab.entry(lab).or_insert_with(|| vec![Download::default()]);
                downloads[0].uploads.extend(upload);
            }
        }
        Ok(course)
    }
}

/// Describes a student's work in one lab. Its time is known only when a version has been chosen.
fn upload(class: &Path, folder: PathBuf, lab: &str, student: &str) -> io::Result<Option<Upload>> {
    let source = Source {
        name: student.to_owned(),
        platform: Some(Platform::Class),
        due: class_work::exam_end(class, &folder, lab)?.map(|end| end.to_string()),
        ..Source::default()
    };
    let mut files = class_work::files(&folder, lab)?;
    // The file with the work that counts comes first: the history, or else the journal of release 0.1.0.
    files.sort_by_key(|file| {
        (file.parent() != Some(&folder), file.extension().is_some_and(|ending| ending == "json"))
    });
    let mut files = files.into_iter();
    let Some(first) = files.next() else { return Ok(None) };
    let beside = files.map(PathBuf::into_os_string).collect();
    Ok(Some(Upload { beside, class_folders: vec![folder], ..Upload::new(source, first) }))
}
