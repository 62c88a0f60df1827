//! Writes the students' `lab.yaml` and its manifests from their parsed values, so that the author's comments are not in
//! them. Scripts and programs become a part of `lab.yaml`.

use std::collections::BTreeMap;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use labkit_course::page::{Reader, within};
use labkit_course::{Files, Lab, LabFolder, check_pointers, step_lists};
use labkit_notation::document::{parse_manifest, to_yaml};
use serde_json::Value;

use crate::answers;
use crate::comments::{Syntax, Templates, without_comments};
use crate::error::HandoutError;
use crate::exam::require_checks;

/// What a copy of a lab contains.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Handout {
    /// The definition and its files unchanged, without the solutions. It is not for students, unless it is a copy of theirs.
    WithAnswers,
    /// The checks that are not hidden, with obfuscated answers.
    Practice,
    /// The checks that are not hidden, and the solution.
    WithSolution,
    /// No checks and no hints. The default duration is that of the lab.
    Exam { minutes: Option<u32> },
}

impl Handout {
    pub(crate) fn reader(self) -> Reader {
        match self {
            Handout::Exam { .. } => Reader::Exam,
            Handout::WithSolution => Reader::Student { solutions: true },
            Handout::WithAnswers | Handout::Practice => Reader::Student { solutions: false },
        }
    }
}

/// A lab's `lab.yaml`, and the files that it needs.
pub(crate) struct Definition {
    pub text: String,
    /// By their paths in the course.
    pub files: BTreeMap<String, Vec<u8>>,
}

/// Whether the constant answers of a lab can be read in its file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Answers {
    Plain,
    Obfuscated,
}

impl Definition {
    /// `folder` is that of the lab in `source`.
    pub fn with_checks(
        source: &dyn Files,
        folder: &str,
        lab: &LabFolder,
        answers: Answers,
    ) -> Result<Definition, HandoutError> {
        let lab = &*lab.without_withheld_checks();
        let mut definition = lab.definition().clone();
        remove_comments(&mut definition, folder)?;
        embed_folders(source, folder, &mut definition);
        keep_version(&mut definition, lab);
        if answers == Answers::Obfuscated {
            answers::obfuscate(&mut definition);
        }
        let files = take_manifests(folder, &mut definition);
        Ok(Definition { text: to_yaml(&definition), files })
    }

    pub fn of_exam(
        source: &dyn Files,
        folder: &str,
        lab: &LabFolder,
        minutes: Option<u32>,
    ) -> Result<Definition, HandoutError> {
        require_checks(lab)?;
        let mut definition = lab.exam_definition(minutes.unwrap_or(lab.lab.minutes));
        remove_comments(&mut definition, folder)?;
        embed_folders(source, folder, &mut definition);
        let files = take_manifests(folder, &mut definition);
        Ok(Definition { text: to_yaml(&definition), files })
    }
}

/// Returns the lab as students load it from a handout for practice.
pub fn practice_lab(lab: &LabFolder) -> Option<Lab> {
    let lab = &*lab.without_withheld_checks();
    lab.edited_lab(|definition| {
        // A lab whose comments cannot be removed has no handout, so the result is not compared with any.
        let _ = remove_comments(definition, "");
        keep_version(definition, lab);
        answers::obfuscate(definition);
    })
}

/// States the version in a definition that has changed, because it is a hash of the original.
fn keep_version(definition: &mut Value, original: &LabFolder) {
    if definition != original.definition() {
        definition["metadata"]["version"] = Value::from(original.version());
    }
}

/// Returns the JSON pointers of all steps and checks in a lab or in the cause of a drill.
fn steps_and_checks(definition: &Value) -> Vec<String> {
    let mut pointers = check_pointers(definition);
    for list in step_lists(definition) {
        let length = definition.pointer(&list).and_then(Value::as_array).map_or(0, Vec::len);
        pointers.extend((0..length).map(|index| format!("{list}/{index}")));
    }
    pointers
}

/// Calls `edit` with the name and the value of each field of the steps and checks.
fn for_each_verb(definition: &mut Value, mut edit: impl FnMut(&str, &mut Value)) {
    for pointer in steps_and_checks(definition) {
        let fields = definition.pointer_mut(&pointer).and_then(Value::as_object_mut);
        for (name, verb) in fields.into_iter().flatten() {
            edit(name, verb);
        }
    }
}

/// Removes the comments from the scripts, programs and manifests that a definition contains as text.
pub(crate) fn remove_comments(definition: &mut Value, folder: &str) -> Result<(), HandoutError> {
    let mut unparsed = None;
    let mut strip = |text: &str, syntax, templates| {
        without_comments(text, syntax, templates).unwrap_or_else(|| {
            unparsed = Some(text.trim().lines().next().unwrap_or_default().to_owned());
            String::new()
        })
    };
    for_each_verb(definition, |name, verb| {
        if name == "script"
            && let Some(Value::String(encoded)) = verb.get_mut("base64")
        {
            let bytes = BASE64_STANDARD.decode(&encoded).unwrap_or_default();
            let script = strip(&String::from_utf8_lossy(&bytes), Syntax::Shell, Templates::None);
            *encoded = BASE64_STANDARD.encode(script);
        } else if name == "program"
            && let Some(Value::String(source)) = verb.get_mut("source")
        {
            *source = strip(source, Syntax::JavaScript, Templates::None);
        } else if let Some(Value::String(command)) = shell_command(name, verb) {
            *command = strip(command, Syntax::Shell, Templates::Filled);
        } else if let Some(Value::String(manifest)) = verb.get_mut("manifest") {
            *manifest = strip(manifest, Syntax::Yaml, Templates::Filled);
        } else if name == "kubectl"
            && let Value::String(step) = verb
            && let Some((command, input)) = step.split_once('\n')
            && is_manifest(input)
        {
            *step = format!("{command}\n{}", strip(input, Syntax::Yaml, Templates::Filled));
        }
    });
    match unparsed {
        Some(first_line) => Err(HandoutError::Comments { file: format!("{folder}/lab.yaml"), first_line }),
        None => Ok(()),
    }
}

/// Returns the field of a verb that a shell runs.
fn shell_command<'a>(name: &str, verb: &'a mut Value) -> Option<&'a mut Value> {
    let word_count = verb["command"].as_array().map_or(0, Vec::len);
    match (name, word_count) {
        ("exec", 0) => verb.get_mut("command"),
        ("node", 1) => verb.pointer_mut("/command/0"),
        // The input of a terminal may go to any program.
        ("node", 0) if verb.get("terminal").is_none() => verb.get_mut("stdin"),
        _ => None,
    }
}

fn is_manifest(text: &str) -> bool {
    parse_manifest(text).is_ok_and(|objects| objects.iter().all(|object| object.get("kind").is_some()))
}

/// Leaves only the objects of each folder of manifests, which may be rendered from a chart or a kustomization.
fn embed_folders(source: &dyn Files, folder: &str, definition: &mut Value) {
    for_each_verb(definition, |_, verb| {
        if let Some(path) = manifest_path(folder, verb)
            && !source.list(&path).is_empty()
            && let Value::Object(fields) = verb
        {
            fields.shift_remove("file");
        }
    });
}

/// Moves the objects of each manifest back into a file of its name.
fn take_manifests(folder: &str, definition: &mut Value) -> BTreeMap<String, Vec<u8>> {
    let mut manifests = BTreeMap::new();
    for_each_verb(definition, |_, verb| {
        if let Some(path) = manifest_path(folder, verb)
            && let Value::Object(fields) = verb
            && let Some(Value::Array(objects)) = fields.shift_remove("manifest")
        {
            let documents: Vec<String> = objects.iter().map(to_yaml).collect();
            manifests.insert(path, documents.join("---\n").into_bytes());
        }
    });
    manifests
}

/// Returns the path in the course of the file or the folder from which a verb has its objects.
fn manifest_path(folder: &str, verb: &Value) -> Option<String> {
    verb.get("manifest")?;
    within(folder, verb["file"].as_str()?)
}
