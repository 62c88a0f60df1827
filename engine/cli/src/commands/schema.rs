//! `labkit schema`: writes the JSON Schemas of lab files. They are generated from the types that parse the files.

use std::fs;
use std::path::{Path, PathBuf};

use clap::Args;
use labkit_course::schema::{schema_text, schemas};
use labkit_draft::template::schema_line;
use labkit_files::{Files, replace_files};
use labkit_local::course_files::course_above;
use labkit_local::storage::files::folder_failure;
use labkit_local::storage::replaced;
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::text;
use serde::Serialize;
use serde_json::Value;

use crate::arguments::Global;
use crate::course;

#[derive(Debug, Args)]
pub struct SchemaArguments {
    /// Do not write any files; exit with status 1 if a schema is out of date.
    #[arg(long)]
    pub check: bool,
    /// Output folder [default: schemas/ next to labs/, or inside the course folder].
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
}

#[derive(Serialize)]
struct SchemaJson {
    written: Vec<String>,
}

pub fn run(screen: &Screen, global: &Global, arguments: &SchemaArguments) -> Outcome {
    let folder = match &arguments.out {
        Some(out) => out.clone(),
        None => default_folder(global)?,
    };
    let mut stale = files();
    stale.retain(|name, content| fs::read(folder.join(name)).ok().as_ref() != Some(content));
    if !arguments.check {
        let old = earlier_schemas(&folder, &stale);
        replaced::keep_changed(screen, &folder, &old, &stale)?;
        replace_files(&folder, &old, &stale).map_err(folder_failure)?;
    }
    let names: Vec<String> = stale.keys().map(|name| folder.join(name).display().to_string()).collect();
    let list = names.join(", ");
    let folder = folder.display();
    if arguments.check && !names.is_empty() {
        let message = text!("not up to date: {list}");
        return Err(Failure::failed(message).next("labkit schema"));
    }
    if screen.json {
        screen.print_json(&SchemaJson { written: names });
    } else if names.is_empty() {
        screen.print(text!("Up to date: {folder}"));
    } else {
        screen.print_prose(text!("Wrote {list}"));
    }
    Ok(Exit::Passed)
}

/// Returns the schemas, by the names of their files.
fn files() -> Files {
    schemas().iter().map(|(name, schema)| (name.into(), schema_text(schema).into_bytes())).collect()
}

/// Returns the schemas as the files of a course's `schemas/`.
pub(super) fn in_subfolder() -> impl Iterator<Item = (PathBuf, Vec<u8>)> {
    files().into_iter().map(|(name, content)| (Path::new("schemas").join(name), content))
}

/// Reads the files that are other versions of these schemas. A file with another title is someone else's.
fn earlier_schemas(folder: &Path, schemas: &Files) -> Files {
    let title = |content: &[u8]| serde_json::from_slice::<Value>(content).ok()?.get("title").cloned();
    let mut earlier = Files::new();
    for (name, schema) in schemas {
        if let Ok(content) = fs::read(folder.join(name))
            && title(&content) == title(schema)
        {
            earlier.insert(name.clone(), content);
        }
    }
    earlier
}

/// Returns the schemas/ of the course. Without a course, returns the one beside the current lab, or in the current
/// folder.
fn default_folder(global: &Global) -> Result<PathBuf, Failure> {
    let is_in_lab = Path::new("lab.yaml").is_file();
    Ok(match course::folder(global)? {
        Some(course) => of_course(&course),
        None if is_in_lab => PathBuf::from("../schemas"),
        None => PathBuf::from("schemas"),
    })
}

/// Returns the schemas/ for the files in a folder: the nearest existing one at or above it, else the one that `labkit
/// schema` would create.
pub(super) fn nearest(folder: &Path) -> PathBuf {
    let absolute = std::path::absolute(folder).unwrap_or_else(|_| folder.to_owned());
    let existing =
        absolute.ancestors().map(|folder| folder.join("schemas")).find(|schemas| has_schemas(schemas));
    existing
        .or_else(|| Some(of_course(&course_above(&absolute)?)))
        .unwrap_or_else(|| absolute.join("schemas"))
}

/// Returns the schemas/ of a course: beside its folder if that is named `labs`, else inside it. If only the other place
/// has schemas, returns that one.
fn of_course(course: &Path) -> PathBuf {
    let absolute = course.canonicalize().unwrap_or_else(|_| course.to_owned());
    let is_labs = absolute.file_name().is_some_and(|name| name == "labs");
    let beside = match course.parent() {
        Some(parent) if course != Path::new(".") => parent.join("schemas"),
        _ => course.join("../schemas"),
    };
    let (first, second) =
        if is_labs { (beside, course.join("schemas")) } else { (course.join("schemas"), beside) };
    if !has_schemas(&first) && has_schemas(&second) { second } else { first }
}

fn has_schemas(folder: &Path) -> bool {
    folder.join("lab.schema.json").is_file()
}

/// Returns the line that names the schema of a file for editors, if there is a schemas/ folder at or above the file's
/// folder.
pub fn schema(kind: &str, target: &Path) -> Option<String> {
    let absolute = std::path::absolute(target).ok()?;
    let mut folders = absolute.parent()?.ancestors().map(|folder| folder.join("schemas"));
    let schemas = folders.find(|schemas| schemas.join(format!("{kind}.schema.json")).is_file())?;
    Some(schema_line(kind, target, &schemas))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn schemas_are_found_beside_labs_or_in_the_course() {
        let home = tempfile::tempdir().unwrap();
        let home = home.path();
        for course in ["a/labs", "b"] {
            fs::create_dir_all(home.join(course)).unwrap();
            fs::write(home.join(course).join("course.yaml"), "").unwrap();
        }
        assert_eq!(nearest(&home.join("a/labs/session-1")), home.join("a/schemas"));
        assert_eq!(nearest(&home.join("b/session-1")), home.join("b/schemas"));
        assert_eq!(nearest(&home.join("c")), home.join("c/schemas"));
        fs::create_dir_all(home.join("schemas")).unwrap();
        fs::write(home.join("schemas/lab.schema.json"), "{}").unwrap();
        assert_eq!(nearest(&home.join("c")), home.join("schemas"), "those that are there are used");
        assert_eq!(of_course(&home.join("b")), home.join("schemas"));
        assert_eq!(of_course(&home.join("a/labs")), home.join("a/schemas"));
    }
}
