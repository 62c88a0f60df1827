//! The files in a lab's folder, and those of them that its definition names.

use std::io::ErrorKind;

use labkit_course::page::within;
use labkit_course::{Files, is_of_solutions, join, parse_lab};
use labkit_notation::document::{Document, with_plain_spaces};
use serde_json::Value;

use crate::definition::Handout;
use crate::error::{HandoutError, read};

/// Endings of the files that editors and `patch` leave behind.
const BACKUP_ENDINGS: [&str; 6] = ["~", "#", ".bak", ".old", ".orig", ".swp"];

/// The files and folders that `lab.yaml` names, relative to the lab's folder.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct NamedFiles {
    /// By the checks that are not hidden.
    pub by_checks: Vec<String>,
    pub by_withheld_checks: Vec<String>,
    /// By the setups and the programs.
    pub by_others: Vec<String>,
}

impl NamedFiles {
    /// Reads the file itself, because a loaded step has the content of its file, but not always the name.
    pub fn of(source: &dyn Files, folder: &str) -> Result<NamedFiles, HandoutError> {
        let path = join(folder, "lab.yaml");
        let text = Document::text(&path, &read(source, &path)?);
        let text = text.map_err(|problem| HandoutError::Invalid(vec![problem]))?;
        let mut lab = parse_lab(&with_plain_spaces(&text).unwrap_or(text)).unwrap_or_default();
        let mut named = NamedFiles::default();
        for task in lab.get_mut("tasks").and_then(Value::as_array_mut).into_iter().flatten() {
            for check in task["checks"].take().as_array().into_iter().flatten() {
                let names = if check["withheld"] == true {
                    &mut named.by_withheld_checks
                } else {
                    &mut named.by_checks
                };
                names.extend(names_in(check));
            }
        }
        named.by_others = names_in(&lab);
        Ok(named)
    }

    pub fn all(&self) -> impl Iterator<Item = &String> {
        self.by_checks.iter().chain(&self.by_withheld_checks).chain(&self.by_others)
    }

    /// Whether a file is named, or is in a folder that is.
    pub fn includes(&self, file: &str) -> bool {
        self.all().any(|name| is_within(file, name))
    }

    pub fn is_only_for_checks(&self, file: &str) -> bool {
        self.includes(file) && !self.by_others.iter().any(|name| is_within(file, name))
    }

    /// Whether a file is only for checks that a copy does not have.
    pub fn is_withheld(&self, file: &str, handout: Handout) -> bool {
        match handout {
            Handout::WithAnswers => false,
            Handout::Exam { .. } => self.is_only_for_checks(file),
            Handout::Practice | Handout::WithSolution => {
                self.is_only_for_checks(file) && !self.by_checks.iter().any(|name| is_within(file, name))
            }
        }
    }
}

fn is_within(file: &str, path: &str) -> bool {
    file.strip_prefix(path).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Returns the skeletons and the files of all steps, including those of trials, in a part of `lab.yaml`.
fn names_in(value: &Value) -> Vec<String> {
    match value {
        Value::Array(items) => items.iter().flat_map(names_in).collect(),
        Value::Object(fields) => {
            let names = ["skeleton", "file", "apply"].into_iter().filter_map(|field| value[field].as_str());
            // An absolute path is a file of a node.
            let names = names.filter(|name| !name.starts_with('/')).filter_map(|name| within("", name));
            names.chain(fields.values().flat_map(names_in)).collect()
        }
        _ => Vec::new(),
    }
}

/// Lists the files in a lab's folder, apart from its solutions.
pub(crate) fn list(source: &dyn Files, folder: &str) -> Vec<String> {
    let mut found = Vec::new();
    for name in source.list(folder).into_iter().filter(|name| !is_of_solutions(name)) {
        list_below(source, folder, name, &mut found);
    }
    found
}

/// Adds the file `name` to `found`, or all files below it if it is a folder.
fn list_below(source: &dyn Files, folder: &str, name: String, found: &mut Vec<String>) {
    let path = join(folder, &name);
    let entries = source.list(&path);
    // An empty folder, a pipe or a socket has no entries either, and cannot be read.
    let is_special = || source.read(&path).is_err_and(|error| error.kind() == ErrorKind::InvalidInput);
    if entries.is_empty() && !is_special() {
        found.push(name);
        return;
    }
    for entry in entries {
        list_below(source, folder, join(&name, &entry), found);
    }
}

/// Whether a file is a backup or somebody's submission, which a lab never hands out by a mention.
pub(crate) fn is_leftover(name: &str) -> bool {
    let is_submission = name.rsplit('/').next() == Some("submission.yaml") && name != "start/submission.yaml";
    is_submission || BACKUP_ENDINGS.iter().any(|ending| name.ends_with(ending))
}

#[cfg(test)]
mod tests {
    use labkit_course::MemoryFiles;

    use super::*;

    #[test]
    fn the_files_of_checks_are_told_from_the_others() {
        let lab = "cluster: {programs: {a: {skeleton: a.js}}}\nsetup: [{apply: ./given}]\n\
            tasks: [{checks: [{trial: {setup: [{program: {file: b.js}}, {apply: {file: given/c.yaml}}]}}]}]";
        let named = NamedFiles::of(&MemoryFiles([("lab.yaml".to_owned(), lab.into())].into()), "").unwrap();
        assert_eq!(named.all().collect::<Vec<_>>(), ["b.js", "given/c.yaml", "a.js", "given"]);
        assert_eq!(
            ["a.js", "b.js", "given/c.yaml"].map(|file| named.is_only_for_checks(file)),
            [false, true, false]
        );
    }
}
