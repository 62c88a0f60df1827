//! Packs the labs that the engine runs in a reader's browser.

use std::collections::BTreeMap;
use std::path::Path;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use labkit_book::{Audience, Engine};
use labkit_course::drills::{self, DrillExam, Drills};
use labkit_course::translations::LOCALES;
use labkit_course::{Files, files_below, is_of_solutions};
use labkit_handout::course_of_lab;
use labkit_text::{Text, text};
use serde::Serialize;

/// The files of a lab, as a page downloads them.
#[derive(Serialize)]
struct EncodedLab<'a> {
    folder: &'a Path,
    /// The content in Base64, by path.
    files: BTreeMap<&'a str, String>,
}

/// Explains how to get a module.
pub(super) fn missing_module() -> Text {
    text!(
        "This build of labkit has no engine for browsers. To work on a lab, run labkit shell LAB, or open the book with labkit book serve. For a book whose labs run on any web server, run ./scripts/install in labkit's repository, and build the book with the installed labkit."
    )
}

/// Packs the labs that the readers get. No lab needs its solutions in a browser; one that does is left out with a warning.
pub(super) fn with_labs(module: Vec<u8>, audience: Audience<'_>, warnings: &mut Vec<Text>) -> Engine {
    let source = audience.files();
    let course = audience.course();
    let mut labs = BTreeMap::new();
    for lab in course.labs.values() {
        let name = lab.name();
        let Ok(files) = course_of_lab(source, course, lab) else {
            warnings.push(text!("{name} will not run in a browser, because it cannot be packed; for the reason, run labkit pack --student {name}"));
            continue;
        };
        labs.insert(name.to_owned(), encode(&lab.dir, &files.0));
    }
    if let Some(drills) = audience.drills() {
        labs.extend(pack_drills(source, drills));
    }
    Engine { module, labs }
}

/// Packs the drills, and each question of the practice exam without its solutions.
fn pack_drills(source: &dyn Files, drills: &Drills) -> BTreeMap<String, String> {
    let questions: Vec<&String> = drills.exam.iter().flat_map(DrillExam::questions).collect();
    let mut files = files_with_locales(source, drills::FOLDER);
    files.retain(|path, _| !path.starts_with(drills::QUESTIONS));
    // Each question is packed separately. To load the exam, the engine only needs to see that it exists.
    for name in &questions {
        files.insert(format!("{}/lab.yaml", drills::question_folder(name)), Vec::new());
    }
    let mut packs = BTreeMap::from([(drills::FOLDER.to_owned(), encode(Path::new(drills::FOLDER), &files))]);
    for name in questions {
        let folder = drills::question_folder(name);
        let mut files = files_with_locales(source, &folder);
        files.retain(|path, _| !path.strip_prefix(&format!("{folder}/")).is_some_and(is_of_solutions));
        packs.insert(name.clone(), encode(Path::new(&folder), &files));
    }
    packs
}

/// Returns the files of a folder and the course's translations, by their path in the course.
fn files_with_locales(source: &dyn Files, folder: &str) -> BTreeMap<String, Vec<u8>> {
    let mut files = BTreeMap::new();
    for folder in [folder, LOCALES] {
        for (path, bytes) in files_below(source, folder).0 {
            files.insert(format!("{folder}/{path}"), bytes);
        }
    }
    files
}

fn encode(folder: &Path, files: &BTreeMap<String, Vec<u8>>) -> String {
    let files = files.iter().map(|(path, bytes)| (path.as_str(), BASE64_STANDARD.encode(bytes))).collect();
    serde_json::to_string(&EncodedLab { folder, files }).expect("the path of a lab is UTF-8")
}
