//! Brings the files of a lab up to its decisions. Only the checks whose decisions have changed are added or removed, so the
//! author's own edits stay.

use std::path::{Component, Path, PathBuf};

use labkit_api::json::Json;
use labkit_course::{Examples, FACTS_FILE, Facts, MemoryFiles, load_lab_with};
use labkit_files::{Files, read_files, replace_files};
use labkit_notation::document::decode;
use labkit_text::{Language, Text, text};
use serde_json::{Value, json};

use super::check_list::CheckList;
use crate::class_folder::describe_problems;
use crate::deviations::checks_of;

const LAB_FILE: &str = "lab.yaml";

pub(super) struct Stored {
    pub facts: Facts,
    pub checks: Vec<String>,
}

/// Changes nothing if the lab would become invalid, or if its facts are no longer the `earlier` ones.
pub(super) fn store(
    folder: &Path,
    earlier: &Facts,
    mut facts: Facts,
    obsolete_example: Option<&str>,
    language: Language,
) -> Result<Stored, Text> {
    let present = read_files(folder).map_err(|error| error.message())?;
    if load(&present)?.facts != *earlier {
        return Err(text!("{FACTS_FILE} has changed since the desk was opened. Open it again"));
    }
    let bytes = &present[Path::new(LAB_FILE)];
    let text = decode(LAB_FILE, bytes).map_err(|problem| describe_problems(&[problem]))?;
    let list = CheckList::parse(&text, &facts.task)?;
    let wanted = wanted_checks(list.checks(), earlier, &mut facts)?;
    let line_end = if bytes.contains(&b'\r') { "\r\n" } else { "\n" };
    let new = Files::from([
        (LAB_FILE.into(), list.with(&wanted)?.replace('\n', line_end).into_bytes()),
        (FACTS_FILE.into(), facts.to_yaml(language).into_bytes()),
    ]);
    let stored = load(&present.clone().into_iter().chain(new.clone()).collect())?;
    let example = obsolete_example.and_then(|example| example_folder(Path::new(""), example));
    let is_replaced = |path: &PathBuf| {
        new.contains_key(path) || example.as_ref().is_some_and(|example| path.starts_with(example))
    };
    let old = present.into_iter().filter(|(path, _)| is_replaced(path)).collect();
    replace_files(folder, &old, &new).map_err(|error| error.message())?;
    if let Some(example) = example {
        // An empty folder would be an invalid example.
        let _ = std::fs::remove_dir(folder.join(example));
    }
    Ok(stored)
}

fn load(files: &Files) -> Result<Stored, Text> {
    let named = files.iter().map(|(path, content)| (path.to_string_lossy().into_owned(), content.clone()));
    let lab = load_lab_with(&MemoryFiles(named.collect()), "", Examples::Skip)
        .map_err(|problems| describe_problems(&problems))?;
    let facts = lab.facts.clone().unwrap_or_default();
    Ok(Stored { checks: checks_of(&lab, &facts), facts })
}

/// Returns the checks that `lab.yaml` is to have. `facts` gets the definitions of those that it loses.
fn wanted_checks(present: &[Value], earlier: &Facts, facts: &mut Facts) -> Result<Vec<Value>, Text> {
    let mut checks = Vec::new();
    for check in present {
        let id = check["id"].text();
        let had_exceptions = !earlier.exceptions_of(id).is_empty();
        if had_exceptions || !facts.exceptions_of(id).is_empty() {
            // The exceptions apply to the check as the author has edited it.
            if !had_exceptions {
                facts.define(check.clone());
            }
            if earlier.check_of(id) == facts.check_of(id) {
                checks.push(check.clone());
            } else {
                checks.extend(facts.check_of(id));
            }
            continue;
        }
        let was_decided = earlier.ruling(id, false) != facts.ruling(id, false);
        if !was_decided || facts.requires(id) {
            checks.push(check.clone());
            continue;
        }
        // The author's own check returns if the decision is taken back.
        if !earlier.requires(id) {
            facts.drafted.push(id.to_owned());
        }
        facts.define(check.clone());
    }
    for fact in &facts.facts {
        let id = fact["id"].text();
        if earlier.check_of(id).is_none() && checks.iter().all(|check| check["id"] != id) {
            checks.extend(facts.check_of(id));
        }
    }
    with_valid_order(checks).ok_or_else(|| text!("this decision would leave the lab without a check"))
}

/// A check that holds from the start follows another one, so that no work earns nothing. If that one is gone, it follows the
/// first visible one that is left.
fn with_valid_order(mut checks: Vec<Value>) -> Option<Vec<Value>> {
    let first = checks.iter().position(|check| check.get("after").is_none() && check["withheld"] != true)?;
    checks[..=first].rotate_right(1);
    let ids: Vec<Value> = checks.iter().map(|check| check["id"].clone()).collect();
    for (index, check) in checks.iter_mut().enumerate() {
        let is_gone = |id: &Value| !ids[..index].contains(id) && !id.text().contains('/');
        if check["after"].items().iter().any(is_gone) {
            check["after"] = json!([ids[0]]);
        }
    }
    Some(checks)
}

/// Returns the folder of an example. A file that a person can edit names it, and it gets deleted.
pub(super) fn example_folder(lab: &Path, example: &str) -> Option<PathBuf> {
    let parts: Vec<Component<'_>> = Path::new(example).components().collect();
    matches!(parts[..], [Component::Normal(group), Component::Normal(_)] if group == "right" || group == "wrong").then(|| lab.join(example))
}
