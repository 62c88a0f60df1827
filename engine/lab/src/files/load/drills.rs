//! Loads the folder `drills/` of a course.

use std::collections::BTreeMap;

use super::reader::{self, FileKind, LoadedFile};
use super::{inline, read_lab, readme, references};
use crate::files::drills::{Catalogue, Cause, FOLDER, number_of};
use crate::files::lab::Lab;
use crate::files::source::{Files, MemoryFiles, is_absent, join};
use crate::syntax::diagnostic::Diagnostic;
use crate::text::text;

/// Loads a course's drills, if it has any.
pub fn load_drills(files: &dyn Files) -> Result<Option<Catalogue>, Vec<Diagnostic>> {
    let names = cause_files(files);
    if names.is_empty() {
        return Ok(None);
    }
    let path = join(FOLDER, "lab.yaml");
    let loaded = read_lab(files, &path)?;
    let (lab, mut problems) = with_manifests(files, &loaded);
    problems.extend(references::check_lab(&loaded, &lab, FOLDER));
    if loaded.typed.tasks.len() > 1 {
        let message = text!("the lab of the drills must have one task");
        problems.push(Diagnostic::of_file(&path, message));
    }
    let (readme, of_readme) = readme::load(files, FOLDER, &loaded.typed);
    problems.extend(of_readme);
    let mut causes = BTreeMap::new();
    for (name, file) in names {
        match load_cause(files, &file, &loaded.typed) {
            Ok(cause) => drop(causes.insert(name, cause)),
            Err(of_cause) => problems.extend(of_cause),
        }
    }
    if problems.is_empty() { Ok(Some(Catalogue { lab, readme, causes })) } else { Err(problems) }
}

/// Returns the files of a lab such as `drill-42`, unless the course has a folder of that name, or no drills.
pub fn drill_files(files: &dyn Files, folder: &str) -> Result<Option<MemoryFiles>, Vec<Diagnostic>> {
    let Some(number) = number_of(folder).filter(|_| is_drill(files, folder)) else { return Ok(None) };
    Ok(load_drills(files)?.map(|catalogue| catalogue.draw(number).files()))
}

pub(super) fn is_drill(files: &dyn Files, folder: &str) -> bool {
    number_of(folder).is_some()
        && is_absent(files, &join(folder, "lab.yaml"))
        && !cause_files(files).is_empty()
}

/// The name and the path of each cause.
fn cause_files(files: &dyn Files) -> Vec<(String, String)> {
    let folder = join(FOLDER, "causes");
    let named = |file: String| {
        let name = file.strip_suffix(".yaml").or(file.strip_suffix(".yml"))?;
        (!name.starts_with('.')).then(|| (name.to_owned(), join(&folder, &file)))
    };
    files.list(&folder).into_iter().filter_map(named).collect()
}

fn load_cause(files: &dyn Files, path: &str, lab: &Lab) -> Result<Cause, Vec<Diagnostic>> {
    let loaded: LoadedFile<Cause> = reader::read(files, path, FileKind::Cause, &BTreeMap::new())?;
    let (cause, mut problems) = with_manifests(files, &loaded);
    problems.extend(references::check_cause(&loaded, &cause, lab));
    if !problems.is_empty() {
        return Err(problems);
    }
    Ok(serde_json::from_value(cause).expect("the cause was valid before its files were embedded"))
}

/// Replaces the file names in steps by manifests, because the folder of a drill has no other files.
fn with_manifests<T>(files: &dyn Files, loaded: &LoadedFile<T>) -> (serde_json::Value, Vec<Diagnostic>) {
    let (mut value, problems) = inline::embed_files(files, FOLDER, &loaded.document, loaded.value.clone());
    inline::remove_from_embedded(&mut value, "file");
    (value, problems)
}
