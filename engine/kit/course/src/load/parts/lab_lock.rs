//! `lab.lock`: the hashes of a lab's earlier versions, for `submission.continues` and the `waivedFor` of its checks.

use std::collections::BTreeMap;

use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{Document, Part, to_compact_yaml};
use labkit_notation::template::escaped;
use labkit_text::text;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::fields::{insert_after, item_by_id};
use crate::source::{Files, is_absent, join};

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct LabLock {
    /// The digests of the versions whose saved work keeps its results.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    continues: Vec<String>,
    /// The versions whose submissions pass a check, by `TASK/CHECK`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    waived_for: BTreeMap<String, Vec<String>>,
}

impl LabLock {
    pub const FILE: &str = "lab.lock";

    /// The lock is empty if the lab has no such file.
    pub fn load(files: &dyn Files, folder: &str) -> Result<LabLock, Vec<Diagnostic>> {
        Ok(read(files, folder)?.map(|(_, lock)| lock).unwrap_or_default())
    }

    /// Lets saved work with this digest keep its results.
    pub fn add_digest(&mut self, digest: u64) {
        push_new(&mut self.continues, digest.to_string());
    }

    /// Lets submissions for this version pass a check, which is written as `TASK/CHECK`.
    pub fn waive(&mut self, check: &str, version: &str) {
        push_new(self.waived_for.entry(check.to_owned()).or_default(), version.to_owned());
    }

    pub fn to_yaml(&self) -> String {
        format!(
            "# Written by labkit lint --earlier. Keep this file beside lab.yaml.\n{}",
            to_compact_yaml(self)
        )
    }
}

fn push_new(hashes: &mut Vec<String>, hash: String) {
    if !hashes.contains(&hash) {
        hashes.push(hash);
    }
}

fn read(files: &dyn Files, folder: &str) -> Result<Option<(Document, LabLock)>, Vec<Diagnostic>> {
    let path = join(folder, LabLock::FILE);
    if is_absent(files, &path) {
        return Ok(None);
    }
    let bytes = files.read(&path).map_err(|error| vec![Diagnostic::unreadable(&path, &error)])?;
    let text = Document::text(&path, &bytes).map_err(|problem| vec![problem])?;
    let document = Document::parse(&path, &text)?;
    match serde_json::from_value(document.value()) {
        Ok(lock) => Ok(Some((document, lock))),
        Err(error) => {
            let problem = document.problem("", Part::Value, text!("the lock file is damaged: {error}"));
            let help =
                text!("restore it, or delete it and record the versions again with labkit lint --earlier");
            Err(vec![problem.with_help(help)])
        }
    }
}

/// Adds the hashes of the lock file to those that `lab.yaml` has.
pub(super) fn merge(files: &dyn Files, folder: &str, lab: &mut Value) -> Vec<Diagnostic> {
    let (document, lock) = match read(files, folder) {
        Ok(Some(file)) => file,
        Ok(None) => return Vec::new(),
        Err(problems) => return problems,
    };
    if !lock.continues.is_empty() && lab.get("submission").is_none() {
        insert_after(lab, &["cluster", "variants", "inputs"], "submission", json!({}));
    }
    if let Some(rules) = lab.get_mut("submission") {
        append(rules, &[], "continues", &lock.continues);
    }
    let mut problems = Vec::new();
    for (name, versions) in &lock.waived_for {
        if let Some(check) = check_by_name(lab, name) {
            append(check, &["id", "title", "points", "after"], "waivedFor", versions);
        } else {
            let message = text!("the lab has no check `{name}`");
            let problem = document.problem(&format!("/waivedFor/{}", escaped(name)), Part::Key, message);
            problems
                .push(problem.with_help(text!("rename this entry as you renamed the check, or remove it")));
        }
    }
    problems
}

fn check_by_name<'a>(lab: &'a mut Value, name: &str) -> Option<&'a mut Value> {
    let (task, check) = name.split_once('/')?;
    item_by_id(item_by_id(lab, "tasks", task)?, "checks", check)
}

/// Extends a list. If there is none, it is added after the `earlier` fields.
fn append(owner: &mut Value, earlier: &[&str], field: &str, hashes: &[String]) {
    match owner.get_mut(field) {
        Some(Value::Array(written)) => written.extend(hashes.iter().map(|hash| json!(hash))),
        None if !hashes.is_empty() => insert_after(owner, earlier, field, json!(hashes)),
        _ => {}
    }
}
