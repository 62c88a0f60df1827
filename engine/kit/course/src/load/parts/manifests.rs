//! Replaces a step such as `apply: setup/web.yaml` by one that contains the file's objects. Unlike `apply: {file: …}`, it
//! leaves no name of a file in the lab.

use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{Document, PROBLEMS_MAX, Part};
use labkit_notation::manifests::OBJECTS_MAX;
use labkit_text::text;
use serde_json::{Value, json};

use crate::load::inline::parse_objects;
use crate::load::scalars::step_lists;
use crate::source::{Files, join, read_within};

/// Returns the names of the files.
pub(in crate::load) fn include_manifests(
    files: &dyn Files,
    folder: &str,
    document: &Document,
    lab: &mut Value,
) -> Result<Vec<String>, Vec<Diagnostic>> {
    let mut names = Vec::new();
    let mut problems = Vec::new();
    let mut object_count = 0;
    for list in step_lists(lab) {
        let steps = lab.pointer_mut(&list).and_then(Value::as_array_mut);
        for (index, step) in steps.into_iter().flatten().enumerate() {
            let Some(name) = step["apply"].as_str().map(str::to_owned) else { continue };
            let problem = |message| document.problem(&format!("{list}/{index}/apply"), Part::Value, message);
            let bytes = read_within(files, folder, &name).map_err(problem);
            match bytes.and_then(|bytes| parse_objects(&join(folder, &name), &bytes)) {
                Ok(mut objects) => {
                    object_count += objects.len();
                    let manifest = if objects.len() == 1 { objects.remove(0) } else { Value::Array(objects) };
                    step["apply"] = json!({"manifest": manifest});
                    names.push(name.trim_start_matches("./").to_owned());
                }
                Err(problem) => problems.push(problem),
            }
            if object_count > OBJECTS_MAX {
                problems
                    .push(problem(text!("the manifests contain more than {OBJECTS_MAX} objects in total")));
            }
            if object_count > OBJECTS_MAX || problems.len() >= PROBLEMS_MAX {
                return Err(problems);
            }
        }
    }
    if problems.is_empty() { Ok(names) } else { Err(problems) }
}
