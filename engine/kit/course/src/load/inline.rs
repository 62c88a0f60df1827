//! Replaces the file names in steps by the content of the files. After loading, the folder is no longer needed.

use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{Document, PROBLEMS_MAX, Part, decode, parse_manifest};
use labkit_notation::manifests::{Manifests, OBJECTS_MAX};
use labkit_steps::{Manifest, Step};
use labkit_text::{Text, text};
use serde_json::Value;

use super::manifests::{escape_templates, manifest_files};
use super::program_edits::{self, Originals};
use super::programs::read_source;
use super::reader::LoadedFile;
use super::scalars::{check_pointers, step_lists};
use super::scripts;
use crate::source::{Files, join, read_within};

/// Returns the document with the content of all files, and the problems found in the files. Without `originals`, a
/// program that is derived from another file is a problem.
pub(super) fn embed_files<T>(
    files: &dyn Files,
    folder: &str,
    originals: Option<Originals<'_>>,
    loaded: &LoadedFile<T>,
) -> (Value, Vec<Diagnostic>) {
    let document = &loaded.document;
    let mut value = loaded.value.clone();
    let mut problems = scripts::embed(files, folder, document, &mut value);
    let mut objects = 0;
    for pointer in check_pointers(&value).iter().map(|check| format!("{check}/matches")) {
        if let Some(manifest) = value.pointer_mut(&pointer) {
            objects += embed_file(files, folder, document, &pointer, manifest, &mut problems);
        }
    }
    for list in step_lists(&value) {
        let steps = value.pointer_mut(&list).and_then(Value::as_array_mut);
        for (index, step) in steps.into_iter().flatten().enumerate() {
            if let Some(program) = step.get_mut("program") {
                let pointer = format!("{list}/{index}/program");
                if let Err(of_edits) = program_edits::embed(originals, document, &pointer, program) {
                    problems.extend(of_edits);
                }
                if let Err(message) = embed_source(files, folder, program) {
                    problems.push(document.problem(&format!("{pointer}/file"), Part::Value, message));
                }
            }
            for verb in Step::VERBS.iter().filter(|verb| **verb != "script") {
                let pointer = format!("{list}/{index}/{verb}");
                if let Some(value) = step.get_mut(verb).filter(|value| is_manifest(value)) {
                    objects += embed_file(files, folder, document, &pointer, value, &mut problems);
                }
                if objects > OBJECTS_MAX {
                    let message = text!("the manifests contain more than {OBJECTS_MAX} objects in total");
                    problems.push(document.problem(&pointer, Part::Key, message));
                }
                if objects > OBJECTS_MAX || problems.len() >= PROBLEMS_MAX {
                    return (value, problems);
                }
            }
        }
    }
    (value, problems)
}

/// Replaces the `file` of a `program` step by its `source`.
fn embed_source(files: &dyn Files, folder: &str, program: &mut Value) -> Result<(), Text> {
    if let Value::Object(fields) = program
        && let Some(Value::String(file)) = fields.shift_remove("file")
    {
        let source = read_source(files, folder, &file)?;
        fields.insert("source".to_owned(), source.into());
    }
    Ok(())
}

/// A step whose file is embedded has both `file` and `manifest`. Removes one of them, so that the document is valid again.
pub(super) fn remove_from_embedded(document: &mut Value, field: &str) {
    for check in check_pointers(document) {
        if let Some(Value::Object(verb)) = document.pointer_mut(&format!("{check}/matches"))
            && verb.contains_key("file")
        {
            verb.shift_remove(field);
        }
    }
    for list in step_lists(document) {
        let steps = document.pointer_mut(&list).and_then(Value::as_array_mut).into_iter().flatten();
        let verbs = steps.filter_map(Value::as_object_mut).flat_map(|step| step.values_mut());
        for verb in verbs.filter_map(Value::as_object_mut) {
            if verb.contains_key("file") && verb.contains_key("manifest") {
                verb.shift_remove(field);
            }
        }
    }
}

/// Whether a verb's value is a [`Manifest`]. The schema guarantees that a manifest has one of these fields.
fn is_manifest(value: &Value) -> bool {
    ["file", "manifest"].iter().any(|field| value.get(field).is_some())
}

/// Replaces the file name of a step by the file's objects. Returns the number of objects.
fn embed_file(
    files: &dyn Files,
    folder: &str,
    document: &Document,
    pointer: &str,
    step: &mut Value,
    problems: &mut Vec<Diagnostic>,
) -> usize {
    let mut at = format!("{pointer}/manifest");
    if let Some(file) = step["file"].as_str().map(str::to_owned) {
        at = format!("{pointer}/file");
        let is_folder = !file.split('/').any(|part| matches!(part, "" | "." | ".."))
            && !files.list(&join(folder, &file)).is_empty();
        let objects = if is_folder {
            step["force"] = Value::Bool(true);
            objects_in_folder(files, folder, &file)
        } else {
            let read = read_within(files, folder, &file)
                .map_err(|message| document.problem(&at, Part::Value, message));
            read.and_then(|bytes| parse_objects(&join(folder, &file), &bytes))
        };
        match objects {
            Ok(objects) if objects.len() > OBJECTS_MAX => return objects.len(),
            Ok(objects) => step["manifest"] = Value::Array(objects),
            Err(problem) => {
                problems.push(problem);
                return 0;
            }
        }
    }
    let mut refuse = |at: &str, message: Text| {
        problems.push(document.problem(at, Part::Value, message));
        0
    };
    if step.to_string().contains("${") {
        // A manifest with templates is validated later, when they are filled in.
        return 1;
    }
    let manifest: Result<Manifest, _> = serde_json::from_value(step.clone());
    match manifest.map_err(|error| Text::plain(error.to_string())).and_then(|manifest| manifest.items()) {
        Ok(items) if items.is_empty() => refuse(&at, text!("the manifest contains no objects")),
        Ok(items) => items.len(),
        Err(error) => refuse(&at, error),
    }
}

/// Reads a folder as homework is read. It has no templates.
fn objects_in_folder(files: &dyn Files, folder: &str, path: &str) -> Result<Vec<Value>, Diagnostic> {
    let Manifests { objects, problems, .. } = Manifests::read(&manifest_files(files, folder, path));
    if let Some(problem) = problems.into_iter().next() {
        return Err(Diagnostic { file: join(folder, &problem.file), ..problem });
    }
    let mut values: Vec<Value> = objects.into_iter().map(|object| object.value).collect();
    for value in &mut values {
        escape_templates(value, &[]);
    }
    Ok(values)
}

/// Parses the objects of a manifest file. Problems are reported at their position in this file, not at the step.
pub(super) fn parse_objects(path: &str, bytes: &[u8]) -> Result<Vec<Value>, Diagnostic> {
    let text = decode(path, bytes)?;
    parse_manifest(&text)
        .map_err(|problem| Diagnostic::new(path, &text.into(), problem.span, problem.message))
}
