//! `labkit new lab --from`: copies a lab under a new name.

use std::path::Path;

use labkit_course::{
    Availability, BUILT_IN_FOLDER, BUILT_IN_PREFIX, MemoryFiles, files_below, join, load_course_file,
    load_lab, renamed_copy,
};
use labkit_draft::template::update_schema_line;
use labkit_files::Files;
use labkit_local::course_files::{FolderFiles, as_path, built_in_course, course_above, read_lab};
use labkit_screen::Failure;
use labkit_text::text;

use crate::arguments::Global;
use crate::course;

/// The name of a copy that is only read.
const COPY: &str = "copy";

/// Returns the files of the copy for `folder`, whose path in its course is `in_course`.
pub fn files(
    global: &Global,
    lab: &str,
    folder: &Path,
    in_course: &Path,
    schemas: &Path,
) -> Result<Files, Failure> {
    let mut files = Files::new();
    for (path, mut bytes) in copy(global, lab, &in_course.to_string_lossy())?.0 {
        update_schema_line(&mut bytes, &folder.join(&path), schemas);
        files.insert(path.into(), bytes);
    }
    Ok(files)
}

/// Whether a lab is an exam: its course lists it as one, or it has the settings of one.
pub fn is_exam(global: &Global, original: &str) -> bool {
    let name = original.trim_start_matches(BUILT_IN_PREFIX);
    let is_listed = course::find(global, name).is_ok_and(|lab| lab.availability() == Availability::Exam);
    let is_written_as_exam = |files: MemoryFiles| {
        let files =
            MemoryFiles(files.0.into_iter().map(|(path, bytes)| (join(COPY, &path), bytes)).collect());
        load_lab(&files, COPY).is_ok_and(|lab| lab.lab.is_written_as_exam())
    };
    is_listed || copy(global, original, COPY).is_ok_and(is_written_as_exam)
}

/// Fails if the course around a folder already lists a lab of this name, and not as an exam. It would publish the copy.
pub fn refuse_entry_for_practice(folder: &Path, name: &str) -> Result<(), Failure> {
    let above = std::path::absolute(folder).ok().and_then(|folder| course_above(folder.parent()?));
    let course = above.and_then(|above| load_course_file(&FolderFiles::new(&above)).ok());
    if course.is_some_and(|course| course.entries().any(|entry| entry.name() == name && !entry.exam)) {
        return Err(Failure::usage(text!("the copy is an exam, but course.yaml lists {name} for practice"))
            .next(text!("add `exam: true` to that entry, or remove it")));
    }
    Ok(())
}

/// Returns the files of the lab that `word` names, renamed for the path `to`.
///
/// A name means the course's own lab before the built-in one. The copy of a built-in lab has none of the changes that
/// course.yaml makes.
fn copy(global: &Global, word: &str, to: &str) -> Result<MemoryFiles, Failure> {
    if let Some(path) = as_path(word) {
        read_lab(&path)?;
        let absolute = path.canonicalize().unwrap_or(path);
        let inside = course_above(&absolute).and_then(|course| absolute.strip_prefix(course).ok());
        let from = inside.map_or(to.into(), Path::to_string_lossy);
        return Ok(renamed_copy(files_below(&FolderFiles::new(&absolute), ""), &from, to, None));
    }
    let built_in = built_in_course();
    let mut name = word.trim_start_matches(BUILT_IN_PREFIX).to_owned();
    // course.yaml may already list the copy, and then does not load.
    let outline = course::outline(global);
    if name == word
        && let Some(lab) = outline.as_ref().ok().and_then(|outline| outline.lab(word).ok())
    {
        if let Some(folder) = course::folder(global)?.filter(|folder| folder.join(&lab.path).is_dir()) {
            return Ok(renamed_copy(files_below(&FolderFiles::new(&folder), &lab.path), &lab.path, to, None));
        }
        lab.name().clone_into(&mut name);
    }
    let Some(files) = built_in.lab_files(&name) else {
        outline?;
        return Err(
            Failure::usage(text!("there is no lab `{name}` to copy")).next(built_in.suggestion(&name))
        );
    };
    Ok(renamed_copy(files, &format!("{BUILT_IN_FOLDER}/{name}"), to, Some(&built_in)))
}
