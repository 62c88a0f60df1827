//! Packs the labs that the engine runs in a reader's browser.

use std::collections::BTreeMap;
use std::path::Path;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use labkit_book::Engine;
use labkit_course::drills::{self, DrillExam};
use labkit_course::translations::LOCALES;
use labkit_course::{Files, files_below, is_of_solutions, load_drills};
use labkit_course_files::OpenCourse;
use labkit_handout::{Handout, Packed, pack};
use labkit_screen::Screen;
use labkit_text::{Text, text};
use serde_json::json;

/// Explains how to get a module.
pub(super) fn missing_module() -> Text {
    text!(
        "This build of labkit has no engine for browsers. To work on a lab, run labkit shell LAB, or open the book with labkit book serve. For a book whose labs run on any web server, run ./scripts/install in labkit's repository, and build the book with the installed labkit."
    )
}

/// Packs the course's labs without their solutions. A lab that does not load without them is left out with a warning.
pub(super) fn with_labs(
    screen: &Screen,
    module: Vec<u8>,
    source: &dyn Files,
    course: &OpenCourse,
    handout: Handout,
) -> Engine {
    let mut labs = BTreeMap::new();
    for (_, lab) in course.labs() {
        let name = lab.name();
        let Ok(Packed { files, .. }) = pack(source, &course.loaded, &[lab], handout) else {
            screen.warn(text!("{name} will not run in a browser, because it cannot be packed; for the reason, run labkit pack --student {name}"));
            continue;
        };
        labs.insert(name.to_owned(), encode(&lab.dir, &files.0));
    }
    if let Ok(Some(all)) = load_drills(source) {
        let with_locales = |folder: &str| -> BTreeMap<String, Vec<u8>> {
            let below = |folder: &str| {
                let files = files_below(source, folder).0.into_iter();
                files.map(|(path, bytes)| (format!("{folder}/{path}"), bytes)).collect::<Vec<_>>()
            };
            below(folder).into_iter().chain(below(LOCALES)).collect()
        };
        let mut files = with_locales(drills::FOLDER);
        files.retain(|path, _| !path.starts_with(drills::QUESTIONS));
        // Each question is packed separately. To load the exam, the engine only needs to see that it exists.
        for name in all.exam.iter().flat_map(DrillExam::questions) {
            files.insert(format!("{}/lab.yaml", drills::question_folder(name)), Vec::new());
        }
        labs.insert(drills::FOLDER.to_owned(), encode(Path::new(drills::FOLDER), &files));
        for name in all.exam.iter().flat_map(DrillExam::questions) {
            let folder = drills::question_folder(name);
            let mut files = with_locales(&folder);
            files.retain(|path, _| !path.strip_prefix(&format!("{folder}/")).is_some_and(is_of_solutions));
            labs.insert(name.clone(), encode(Path::new(&folder), &files));
        }
    }
    Engine { module, labs }
}

fn encode(folder: &Path, files: &BTreeMap<String, Vec<u8>>) -> String {
    let files: BTreeMap<_, _> =
        files.iter().map(|(path, bytes)| (path, BASE64_STANDARD.encode(bytes))).collect();
    json!({"folder": folder, "files": files}).to_string()
}
