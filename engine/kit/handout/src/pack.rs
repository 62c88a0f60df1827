//! Puts together the copy of a course or of one lab, and makes sure that it loads.

use std::collections::BTreeMap;
use std::path::Path;

use labkit_course::page::{Page, Reader};
use labkit_course::translations::catalogues;
use labkit_course::{
    Course, Files, LabEntry, LabFolder, LoadedCourse, MemoryFiles, drill_files, load_lab, merged_definition,
};
use labkit_text::Text;

use crate::contents::{self, Contents};
use crate::error::{HandoutError, read};
use crate::{answers, exam};

/// What a copy of a lab contains. No copy has the solutions.
#[derive(Debug, Clone, Copy)]
pub enum Handout {
    /// The whole lab, for the grader and for a book that shows the answers anyway.
    WithAnswers,
    /// The checks, with obfuscated answers.
    Practice,
    /// No checks and no hints. The default duration is that of the lab.
    Exam { minutes: Option<u32> },
}

/// The content of a handout's `labs/`.
#[derive(Debug)]
pub struct Packed {
    pub files: MemoryFiles,
    /// Files and folders that are left out, apart from the solutions.
    pub left_out: Vec<String>,
}

impl Handout {
    /// Returns what the instructor should know before students get these labs of a course.
    pub fn warnings(self, course: &Course, labs: &[&LabFolder], built_in_course: &dyn Files) -> Vec<Text> {
        match self {
            Handout::Exam { .. } => {
                labs.iter().flat_map(|lab| exam::warnings(lab, built_in_course)).collect()
            }
            Handout::Practice | Handout::WithAnswers => exam::disclosed(course, labs),
        }
    }

    fn reader(self) -> Reader {
        if matches!(self, Handout::Exam { .. }) { Reader::Exam } else { Reader::Handout }
    }
}

/// Returns a course with only the chosen labs.
pub fn pack(
    source: &dyn Files,
    loaded: &LoadedCourse,
    chosen: &[&LabFolder],
    handout: Handout,
) -> Result<Packed, HandoutError> {
    let mut all = Contents::default();
    all.files.insert("course.yaml".to_owned(), course_of(loaded, chosen));
    for (_, path) in catalogues(source) {
        let bytes = read(source, &path)?;
        all.files.insert(path, bytes);
    }
    for lab in chosen {
        let Contents { files, left_out } = of_lab(source, lab, handout)?;
        all.files.extend(files);
        // The instructor cannot change which files of a built-in lab are needed.
        if !lab.is_referred() {
            all.left_out.extend(left_out);
        }
    }
    let withheld = loaded.withheld.iter().map(Path::new);
    let listed = loaded.course.entries().filter_map(|entry| loaded.labs.get(&entry.lab));
    let folders: Vec<&Path> = listed.map(|lab| lab.dir.as_path()).chain(withheld).collect();
    for lab in chosen {
        contents::resolve_links(source, lab, &folders, &mut all.files);
    }
    let files = MemoryFiles(all.files);
    require_loadable(&files, chosen)?;
    Ok(Packed { files, left_out: all.left_out })
}

/// Returns a copy of a lab's folder, without the rest of its course.
pub fn copy_of_lab(
    source: &dyn Files,
    lab: &LabFolder,
    handout: Handout,
) -> Result<MemoryFiles, HandoutError> {
    let mut files = of_lab(source, lab, handout)?.files;
    contents::resolve_links(source, lab, &[Path::new("")], &mut files);
    let files = MemoryFiles(files);
    require_loadable(&files, &[lab])?;
    Ok(files)
}

/// Returns the files of one lab, before its links are resolved.
fn of_lab(source: &dyn Files, lab: &LabFolder, handout: Handout) -> Result<Contents, HandoutError> {
    let drill = drill_files(source, &lab.dir.to_string_lossy()).map_err(HandoutError::Invalid)?;
    let source = drill.as_ref().map_or(source, |drill| drill);
    let definition = merged_definition(source, &lab.dir.to_string_lossy()).map_err(HandoutError::Invalid)?;
    let rewritten = rewritten_files(lab, definition.text, handout)?;
    contents::collect(source, lab, rewritten, &definition.files, handout.reader())
}

/// Fails if students could not start a lab of the handout, because it needs a file that was left out.
fn require_loadable(handout: &MemoryFiles, labs: &[&LabFolder]) -> Result<(), HandoutError> {
    for lab in labs {
        load_lab(handout, &lab.dir.to_string_lossy()).map_err(HandoutError::Incomplete)?;
    }
    Ok(())
}

/// Returns `lab.yaml` and the pages of a lab as students get them, by file name. `text` is `lab.yaml` with all its parts, so
/// that a student who opens a page in an editor sees no hints.
fn rewritten_files(
    lab: &LabFolder,
    text: String,
    handout: Handout,
) -> Result<BTreeMap<String, String>, HandoutError> {
    let definition = match handout {
        Handout::Exam { minutes } => {
            exam::require_checks(lab)?;
            lab.exam_handout(minutes.unwrap_or(lab.lab.minutes))
        }
        Handout::Practice => answers::obfuscate(&text).unwrap_or(text),
        Handout::WithAnswers => text,
    };
    let pages = lab.readme.iter().map(|(language, page)| {
        (language.markdown_file("README"), Page::parse(page).markdown_for(handout.reader()))
    });
    Ok(pages.chain([("lab.yaml".to_owned(), definition)]).collect())
}

/// Returns a course.yaml with only these labs, which keep their numbers.
fn course_of(loaded: &LoadedCourse, chosen: &[&LabFolder]) -> Vec<u8> {
    let mut course = loaded.course.clone();
    for session in &mut course.sessions {
        session.labs.retain(|entry| chosen.iter().any(|lab| lab.dir == Path::new(&entry.lab)));
    }
    course.sessions.retain(|session| !session.labs.is_empty());
    let numbers = loaded.numbers();
    let positions = course.positions();
    for (entry, position) in course.sessions.iter_mut().flat_map(|session| &mut session.labs).zip(positions) {
        // The entry states a number only if the lab would otherwise get a different one in the shorter course.
        let default_number = loaded.labs[&entry.lab].lab.metadata.number.as_ref().unwrap_or(&position);
        let original_number = &numbers[&entry.lab];
        let number = (default_number != original_number).then(|| original_number.clone());
        *entry = LabEntry { number, ..LabEntry::new(&entry.lab) };
    }
    let text = serde_yaml::to_string(&course).expect("a course is plain data");
    format!("# yaml-language-server: $schema=../schemas/course.schema.json\n{text}").into_bytes()
}
