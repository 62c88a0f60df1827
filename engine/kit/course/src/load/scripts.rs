//! Embeds the files of `script` steps and checks. Their content is kept in base64, so that no template applies to it.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{Document, Part, decode};
use serde_json::Value;

use super::LabFolder;
use super::scalars::{check_pointers, step_lists};
use crate::source::{Files, join, read_within};

/// The field with the content of a script.
const CONTENT: &str = "base64";

/// Adds the content to each script, and the variants to its environment.
pub(super) fn embed(
    files: &dyn Files,
    folder: &str,
    document: &Document,
    value: &mut Value,
) -> Vec<Diagnostic> {
    let variants: Vec<_> =
        value["variants"].as_object().into_iter().flatten().map(|(name, _)| name.clone()).collect();
    let mut problems = Vec::new();
    for pointer in script_pointers(value) {
        let Some(script) = value.pointer_mut(&pointer) else { continue };
        for name in &variants {
            if script["env"].get(name).is_none() {
                script["env"][name] = format!("${{{name}}}").into();
            }
        }
        // The lab of a drill has the content of its scripts, but not their files.
        if script.get(CONTENT).is_some() {
            continue;
        }
        let Some(file) = script["file"].as_str() else { continue };
        let bytes = read_within(files, folder, file)
            .map_err(|message| document.problem(&format!("{pointer}/file"), Part::Value, message));
        match bytes.and_then(|bytes| decode(&join(folder, file), &bytes)) {
            Ok(source) => script[CONTENT] = BASE64_STANDARD.encode(source).into(),
            Err(problem) => problems.push(problem),
        }
    }
    problems
}

fn script_pointers(value: &Value) -> Vec<String> {
    let mut owners = check_pointers(value);
    for list in step_lists(value) {
        let length = value.pointer(&list).and_then(Value::as_array).map_or(0, Vec::len);
        owners.extend((0..length).map(|index| format!("{list}/{index}")));
    }
    let pointers = owners.into_iter().map(|owner| format!("{owner}/script"));
    pointers.filter(|pointer| value.pointer(pointer).is_some_and(Value::is_object)).collect()
}

impl LabFolder {
    /// The scripts that only checks use, relative to the lab's folder. An exam withholds them.
    pub fn scripts_of_checks(&self) -> Vec<String> {
        let mut of_checks = Vec::new();
        let mut of_setup = Vec::new();
        for pointer in script_pointers(&self.document) {
            let file = self.document.pointer(&format!("{pointer}/file")).and_then(Value::as_str);
            let file = file.map(|file| file.trim_start_matches("./").to_owned());
            if pointer.contains("/checks/") {
                of_checks.extend(file);
            } else {
                of_setup.extend(file);
            }
        }
        of_checks.retain(|file| !of_setup.contains(file));
        of_checks
    }
}
