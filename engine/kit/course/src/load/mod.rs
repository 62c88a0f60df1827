//! Loads a course and its labs. The problems of all files are reported together.

mod aliases;
mod built_in;
mod course_file;
mod defaults;
mod drill_outline;
mod drills;
mod earlier;
mod edits;
mod facts;
mod filling;
mod handout;
mod images;
mod inline;
mod inputs;
mod instructions;
mod lab_folder;
mod manifests;
mod names;
mod outline;
mod pages;
mod parts;
mod policy;
mod program_edits;
mod programs;
mod reader;
mod readme;
mod references;
mod scalars;
mod scripts;
mod student_files;
mod submissions;
mod submitted_files;
mod task_references;
mod version;
mod withheld;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::Part;
use labkit_text::{Language, Text, text};
use serde_json::Value;

use crate::course::{Course, LabEntry};
use crate::lab::Lab;
use crate::source::{Files, join};
use crate::translations::languages_of;
use crate::variants;
use filling::with_variants;
use reader::{FileKind, LoadedFile};
use submissions::CourseSubmissions;

pub use built_in::{BuiltInCourse, Lock, renamed_copy, with_built_in};
pub use course_file::{EditedCourse, add_lab_to_course};
pub use drill_outline::load_drill_outline;
pub use drills::{drill_files, load_drills};
pub use images::load_images;
pub use lab_folder::LabFolder;
pub use manifests::{Homework, manifest_files};
pub use outline::{LabOutline, load_outline};
pub use pages::{CHAPTERS, LECTURER, Page, load_pages};
pub use parts::{LabLock, MergedDefinition, merged_definition};
pub use policy::PolicyFile;
pub use programs::decode_source;
pub(crate) use reader::read_fields;
pub use scalars::{check_pointers, parse_answer, parse_lab, step_lists};
pub use student_files::{STUDENT_BYTES_MAX, STUDENT_FILES_MAX, StudentFile};
pub use submissions::{Examples, UNTRUSTED_FILE, is_of_solutions, load_student_submission};

/// A course with all its labs.
#[derive(Debug, Clone)]
pub struct LoadedCourse {
    pub course: Course,
    /// Labs by their path in course.yaml.
    pub labs: BTreeMap<String, LabFolder>,
    /// Pages of the sessions that have any, by the session's id.
    pub sessions: BTreeMap<String, SessionPages>,
}

/// The pages of a session. The first two are in the folder that has its id as its name.
#[derive(Debug, Clone, Default)]
pub struct SessionPages {
    /// `README.md`: the chapter that precedes the labs of the session.
    pub chapter: Option<Page>,
    /// `lecturer.md`: a plan for lecturers.
    pub lecturer: Option<Page>,
    /// Those that the session lists, in order.
    pub listed: Vec<Page>,
}

impl SessionPages {
    /// The pages that students get.
    pub fn for_students(&self) -> impl Iterator<Item = &Page> {
        self.chapter.iter().chain(&self.listed)
    }
}

impl LoadedCourse {
    /// Languages of the labs. Some labs may lack one of them. Built-in labs count only if there are no others. A course
    /// without labs has the languages of its sessions' pages.
    pub fn languages(&self) -> Vec<Language> {
        if self.labs.is_empty() {
            let pages = self.sessions.values().flat_map(SessionPages::for_students);
            let languages: BTreeSet<Language> = pages.flat_map(|page| page.text.keys().copied()).collect();
            return if languages.is_empty() { vec![Language::En] } else { languages.into_iter().collect() };
        }
        languages_of_labs(self.labs.values(), LabFolder::is_referred, |lab| {
            lab.readme.keys().copied().collect()
        })
    }

    /// Returns the number of each lab, by its path.
    pub fn numbers(&self) -> BTreeMap<String, String> {
        self.course.numbers(|path| self.labs.get(path)?.lab.metadata.number.clone())
    }
}

/// Returns [`LoadedCourse::languages`] from the names of the pages, without loading the labs.
pub fn load_languages(files: &dyn Files) -> Result<Vec<Language>, Vec<Diagnostic>> {
    let course = load_course_file(files)?;
    Ok(languages_of_labs(
        course.entries(),
        |entry| files.is_built_in(&entry.lab),
        |entry| languages_of(files, &entry.lab, "README"),
    ))
}

fn languages_of_labs<'a, L: 'a>(
    labs: impl Iterator<Item = &'a L>,
    is_built_in: impl Fn(&L) -> bool,
    of_lab: impl Fn(&L) -> Vec<Language>,
) -> Vec<Language> {
    let (built_in, own): (Vec<&L>, Vec<&L>) = labs.partition(|lab| is_built_in(lab));
    let counted = if own.is_empty() { built_in } else { own };
    let languages: BTreeSet<Language> = counted.into_iter().flat_map(of_lab).collect();
    languages.into_iter().collect()
}

/// Loads `course.yaml` and all its labs.
pub fn load_course(files: &dyn Files, examples: Examples) -> Result<LoadedCourse, Vec<Diagnostic>> {
    let mut problems = Vec::new();
    let (course, labs) =
        load_labs_with(files, |folder| load_lab_with(files, folder, examples), &mut problems)?;
    let labs: BTreeMap<_, _> =
        labs.into_iter().map(|lab| (lab.dir.to_string_lossy().into_owned(), lab)).collect();
    let mut sessions = BTreeMap::new();
    for session in &course.sessions {
        let mut of_session = SessionPages::default();
        // If the folder of a session is a lab, its README.md belongs to the lab.
        if !labs.contains_key(&session.id) {
            of_session.chapter = pages::load_page(files, &session.id, pages::CHAPTER, &mut problems);
            of_session.lecturer = pages::load_page(files, &session.id, pages::LECTURER, &mut problems);
        }
        for entry in &session.pages {
            of_session.listed.extend(pages::load_listed(files, &entry.path(), &mut problems));
        }
        sessions.insert(session.id.clone(), of_session);
    }
    if problems.is_empty() { Ok(LoadedCourse { course, labs, sessions }) } else { Err(problems) }
}

/// Reads `course.yaml`, and loads each of its labs.
fn load_labs_with<L>(
    files: &dyn Files,
    load: impl Fn(&str) -> Result<L, Vec<Diagnostic>>,
    problems: &mut Vec<Diagnostic>,
) -> Result<(Course, Vec<L>), Vec<Diagnostic>> {
    let loaded: LoadedFile<Course> = reader::read(files, "course.yaml", FileKind::Course, &BTreeMap::new())?;
    problems.extend(references::check_course(&loaded));
    let mut labs = Vec::new();
    for (session_index, session) in loaded.typed.sessions.iter().enumerate() {
        for (index, entry) in session.pages.iter().enumerate() {
            if let Some(message) = pages::entry_mistake(files, &loaded.typed, entry) {
                let pointer = format!("/sessions/{session_index}/pages/{index}/page");
                problems.push(loaded.document.problem(&pointer, Part::Value, message));
            }
        }
        for (index, entry) in session.labs.iter().enumerate() {
            if let Some((message, help)) = missing_lab(files, &entry.lab) {
                let pointer = format!("/sessions/{session_index}/labs/{index}/lab");
                problems.push(loaded.document.problem(&pointer, Part::Value, message).with_help(help));
                continue;
            }
            match load(&entry.lab) {
                Ok(lab) => labs.push(lab),
                Err(lab_problems) => problems.extend(lab_problems),
            }
        }
    }
    Ok((loaded.typed, labs))
}

/// Returns the problem and the next step if a folder has no lab.
fn missing_lab(files: &dyn Files, path: &str) -> Option<(Text, Text)> {
    let error = files.read(&join(path, "lab.yaml")).err()?;
    if drills::is_drill(files, path) {
        return None;
    }
    let help = if path.ends_with(".md") {
        text!("list a page beside `labs`, as in `pages: [{path}]`")
    } else {
        text!("a lab is a folder that contains lab.yaml")
    };
    Some((text!("there is no lab in {path}: {error}"), help))
}

/// Reads `course.yaml`, without its labs.
pub fn load_course_file(files: &dyn Files) -> Result<Course, Vec<Diagnostic>> {
    Ok(reader::read(files, "course.yaml", FileKind::Course, &BTreeMap::new())?.typed)
}

/// Returns the names of the course's labs, in their order, without loading the labs.
pub fn load_lab_names(files: &dyn Files) -> Result<Vec<String>, Vec<Diagnostic>> {
    let course = load_course_file(files)?;
    let names = course.entries().map(LabEntry::name);
    // Nothing has validated the names yet, and they end up in scripts.
    Ok(names.filter(|name| is_plain_name(name)).map(str::to_owned).collect())
}

/// Whether a name means nothing special in a path or to a shell.
fn is_plain_name(name: &str) -> bool {
    !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
}

/// Loads the course's lab, drill or question `name`, without the other labs. Returns `None` if the course has no such lab.
pub fn load_lab_by_name(
    files: &dyn Files,
    name: &str,
) -> Result<Option<(Course, LabFolder)>, Vec<Diagnostic>> {
    let course = load_course_file(files)?;
    let listed =
        course.entries().map(|entry| entry.lab.as_str()).find(|path| path.rsplit('/').next() == Some(name));
    let question = crate::drills::question_folder(name);
    let path = if let Some(path) = listed
        && missing_lab(files, path).is_none()
    {
        path
    } else if drills::is_drill(files, name) || drills::reviewed_folder(files, name).is_some() {
        name
    } else if missing_lab(files, &question).is_none() {
        &question
    } else {
        return Ok(None);
    };
    let lab = load_lab(files, path)?;
    Ok((lab.name() == name).then_some((course, lab)))
}

/// Loads a lab from a folder, or a drill or a review's question by its name. The empty path is the root of the files.
pub fn load_lab(files: &dyn Files, folder: &str) -> Result<LabFolder, Vec<Diagnostic>> {
    load_lab_with(files, folder, Examples::Load)
}

/// Like [`load_lab`], but can skip the examples.
pub fn load_lab_with(
    files: &dyn Files,
    folder: &str,
    examples: Examples,
) -> Result<LabFolder, Vec<Diagnostic>> {
    if let Some(drill) = drill_files(files, folder)? {
        return load_lab_with(&drill, folder, examples);
    }
    if let Some(question) = drills::review_files(files, folder) {
        return load_lab_with(&question, folder, examples);
    }
    let (loaded, part_problems) = read_lab(files, folder)?;
    let (mut document, file_problems) = inline::embed_files(files, folder, None, &loaded);
    let mut problems = references::check_lab(&loaded, &document, folder);
    problems.extend(file_problems);
    let (readme, readme_problems) = readme::load(files, folder, &loaded.typed);
    problems.extend(readme_problems);
    problems.extend(part_problems);
    let skeletons = programs::skeletons(files, folder, &loaded, &mut problems);
    let command_files = programs::command_files(files, folder, &loaded, &mut problems);
    let student_files = student_files::load(files, folder, &loaded, &mut problems);
    let first_sample = variants::samples(&loaded.typed.variants).remove(0);
    let lab: Lab = earlier::deserialize(with_variants(&document, &first_sample))
        .expect("the lab was valid before its files were embedded");
    if !problems.is_empty() {
        return Err(problems);
    }
    let lab = lab.completed(&document, &first_sample, &first_sample, &readme.pages);
    let facts = facts::load(files, folder, &lab)?;
    let CourseSubmissions { start, solution, is_students_copy, right, wrong, untrusted, invalid } =
        submissions::load_own(files, folder, &lab, examples);
    document["metadata"]["name"] = Value::from(loaded.typed.metadata.name.clone());
    let dir = PathBuf::from(folder);
    let loaded = LabFolder {
        dir,
        lab,
        readme: readme.pages,
        readme_with_mentions: readme.pages_with_mentions,
        removed_lines: readme.removed_lines,
        skeletons,
        command_files,
        files: student_files,
        start,
        solution,
        is_students_copy,
        right,
        wrong,
        untrusted,
        invalid,
        facts,
        document,
    };
    loaded.with_valid_facts()
}

/// Reads lab.yaml with its manifests. `merge` can add further parts.
fn read_first_sample(
    files: &dyn Files,
    folder: &str,
    mut merge: impl FnMut(&mut Value),
) -> Result<LoadedFile<Lab>, Vec<Diagnostic>> {
    let path = join(folder, "lab.yaml");
    let loaded: LoadedFile<Lab> = reader::read_with(files, &path, FileKind::Lab, |document, value| {
        parts::include_manifests(files, folder, document, value)?;
        merge(value);
        Ok(variants::samples(&variants::parse_valid(value)).remove(0))
    })?;
    Ok(LoadedFile { typed: loaded.typed.with_defaults(), ..loaded })
}

/// Reads lab.yaml with every sample of its variants, so that a later draw cannot fail. Also returns the problems of
/// the parts that could not be merged.
fn read_lab(files: &dyn Files, folder: &str) -> Result<(LoadedFile<Lab>, Vec<Diagnostic>), Vec<Diagnostic>> {
    let mut part_problems = Vec::new();
    let first = read_first_sample(files, folder, |lab| {
        part_problems = parts::merge_texts_and_lock(files, folder, lab);
        resolve_mentions(lab);
    })?;
    if reader::is_validated(files, &join(folder, "lab.yaml"), FileKind::Lab) {
        return Ok((first, part_problems));
    }
    for sample in variants::samples(&variants::parse_valid(&first.value)).into_iter().skip(1) {
        reader::deserialize::<Lab>(&first.document, &first.value, Some(FileKind::Lab), &sample)?;
    }
    Ok((first, part_problems))
}

/// Replaces each `{{lab 2.4}}` in the texts of a lab by its number.
fn resolve_mentions(value: &mut Value) {
    match value {
        Value::String(text) => *text = crate::page::without_mentions(text),
        Value::Array(items) => items.iter_mut().for_each(resolve_mentions),
        Value::Object(fields) => fields.values_mut().for_each(resolve_mentions),
        _ => {}
    }
}
