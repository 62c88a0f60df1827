//! Replaces the file names in steps by the content of the files. After loading, the folder is no longer needed.

use std::ops::ControlFlow;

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
    let problems = scripts::embed(files, folder, document, &mut value);
    let mut embedder = Embedder { files, folder, originals, document, object_count: 0, problems };
    embedder.embed_in_checks(&mut value);
    embedder.embed_in_steps(&mut value);
    (value, embedder.problems)
}

/// Reads the files that one document refers to.
struct Embedder<'a> {
    files: &'a dyn Files,
    folder: &'a str,
    originals: Option<Originals<'a>>,
    document: &'a Document,
    /// The number of objects in all manifests so far.
    object_count: usize,
    problems: Vec<Diagnostic>,
}

impl Embedder<'_> {
    fn embed_in_checks(&mut self, content: &mut Value) {
        for check in check_pointers(content) {
            let pointer = format!("{check}/matches");
            if let Some(verb) = content.pointer_mut(&pointer) {
                self.embed_manifest(&pointer, verb);
            }
        }
    }

    /// Stops early once there are too many objects or problems.
    fn embed_in_steps(&mut self, content: &mut Value) {
        for list in step_lists(content) {
            let steps = content.pointer_mut(&list).and_then(Value::as_array_mut);
            for (index, step) in steps.into_iter().flatten().enumerate() {
                if self.embed_in_step(&format!("{list}/{index}"), step).is_break() {
                    return;
                }
            }
        }
    }

    fn embed_in_step(&mut self, at: &str, step: &mut Value) -> ControlFlow<()> {
        if let Some(program) = step.get_mut("program") {
            self.embed_program(&format!("{at}/program"), program);
        }
        for name in Step::VERBS.iter().filter(|name| **name != "script") {
            let pointer = format!("{at}/{name}");
            if let Some(verb) = step.get_mut(name).filter(|verb| is_manifest(verb)) {
                self.embed_manifest(&pointer, verb);
            }
            if self.object_count > OBJECTS_MAX {
                let message = text!("the manifests contain more than {OBJECTS_MAX} objects in total");
                self.problems.push(self.document.problem(&pointer, Part::Key, message));
                return ControlFlow::Break(());
            }
            if self.problems.len() >= PROBLEMS_MAX {
                return ControlFlow::Break(());
            }
        }
        ControlFlow::Continue(())
    }

    fn embed_program(&mut self, at: &str, program: &mut Value) {
        if let Err(problems) = program_edits::embed(self.originals, self.document, at, program) {
            self.problems.extend(problems);
        }
        if let Err(message) = embed_source(self.files, self.folder, program) {
            self.problems.push(self.document.problem(&format!("{at}/file"), Part::Value, message));
        }
    }

    /// Adds the objects of a verb's `file` as its `manifest`, and validates and counts them.
    fn embed_manifest(&mut self, at: &str, verb: &mut Value) {
        let file = verb["file"].as_str().map(str::to_owned);
        let pointer = if file.is_some() { format!("{at}/file") } else { format!("{at}/manifest") };
        if let Some(file) = file {
            let objects = if self.is_folder(&file) {
                verb["force"] = Value::Bool(true);
                objects_in_folder(self.files, self.folder, &file)
            } else {
                self.objects_in_file(&pointer, &file)
            };
            match objects {
                Ok(objects) if objects.len() > OBJECTS_MAX => {
                    self.object_count += objects.len();
                    return;
                }
                Ok(objects) => verb["manifest"] = Value::Array(objects),
                Err(problem) => return self.problems.push(problem),
            }
        }
        match count_objects(verb) {
            Ok(count) => self.object_count += count,
            Err(message) => self.problems.push(self.document.problem(&pointer, Part::Value, message)),
        }
    }

    fn is_folder(&self, path: &str) -> bool {
        let is_plain_path = !path.split('/').any(|part| matches!(part, "" | "." | ".."));
        is_plain_path && !self.files.list(&join(self.folder, path)).is_empty()
    }

    fn objects_in_file(&self, pointer: &str, file: &str) -> Result<Vec<Value>, Diagnostic> {
        let bytes = read_within(self.files, self.folder, file)
            .map_err(|message| self.document.problem(pointer, Part::Value, message))?;
        parse_objects(&join(self.folder, file), &bytes)
    }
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

/// Validates the manifest of a verb, and returns the number of its objects.
fn count_objects(verb: &Value) -> Result<usize, Text> {
    if verb.to_string().contains("${") {
        // A manifest with templates is validated later, when they are filled in.
        return Ok(1);
    }
    let manifest: Manifest =
        serde_json::from_value(verb.clone()).map_err(|error| Text::plain(error.to_string()))?;
    let objects = manifest.items()?;
    if objects.is_empty() {
        return Err(text!("the manifest contains no objects"));
    }
    Ok(objects.len())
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
