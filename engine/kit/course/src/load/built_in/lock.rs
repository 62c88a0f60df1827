//! `course.lock`: hashes of the built-in labs that a course refers to, by which `lint` notices changes after an upgrade.

use std::collections::BTreeMap;

use labkit_notation::document::to_yaml;
use labkit_sim::seed::fnv1a;
use labkit_text::{Language, Text, text};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::BuiltInCourse;
use crate::course::{BUILT_IN_PREFIX, Course, LabEntry};
use crate::drills;
use crate::load::parts::with_merged_definitions;
use crate::load::scalars::parse_lab;
use crate::load::version::remove_presentation;
use crate::source::{MemoryFiles, files_below};

/// The hashes of labs, sessions and the drills, by name.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Lock(BTreeMap<String, Hashes>);

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
struct Hashes {
    /// Of everything that a grade depends on. For a session, of the list of its labs.
    grading: String,
    /// Of the pages, titles and hints.
    texts: String,
}

impl Lock {
    pub const FILE: &str = "course.lock";

    /// Hashes what a course refers to. `course` is course.yaml as it is written.
    pub fn of(course: &Course, built_in: &BuiltInCourse) -> Lock {
        let mut names: Vec<_> = course.entries().filter_map(LabEntry::built_in).collect();
        let sessions: Vec<_> = names.iter().filter_map(|name| built_in.session(name)).collect();
        let of_sessions = sessions.into_iter().flat_map(|session| &session.labs).map(LabEntry::name);
        // A lab of the course's own replaces the one with its name in a session.
        names.extend(of_sessions.filter(|name| course.entries().all(|entry| entry.name() != *name)));
        let chapters = course.sessions.iter().filter_map(|session| session.chapter.as_deref());
        names.extend(chapters.map(|name| name.trim_start_matches(BUILT_IN_PREFIX)));
        Lock(names.into_iter().map(|name| (name.to_owned(), hashes(built_in, name))).collect())
    }

    pub fn parse(text: &str) -> Option<Lock> {
        serde_yaml::from_str(text).ok()
    }

    pub fn to_yaml(&self) -> String {
        format!("# Written by labkit lint. Keep this file beside course.yaml.\n{}", to_yaml(self))
    }

    /// Describes what differs from an earlier lock.
    pub fn changes_since(&self, earlier: &Lock) -> Vec<Text> {
        let mut changes = Vec::new();
        for (name, hashes) in &self.0 {
            let Some(old) = earlier.0.get(name) else { continue };
            if old == hashes {
                continue;
            }
            changes.push(if old.grading == hashes.grading {
                text!("builtin:{name} has changed: its texts differ, but it is graded as before")
            } else if name.starts_with("session-") {
                text!("builtin:{name} has changed: it has other labs, or another order")
            } else {
                text!("builtin:{name} has changed: its setup, checks or points differ, so grades may differ")
            });
        }
        changes
    }

    /// Returns the lock with the earlier hashes of everything that it already had.
    pub fn keeping(mut self, earlier: &Lock) -> Lock {
        for (name, hashes) in &mut self.0 {
            *hashes = earlier.0.get(name).unwrap_or(hashes).clone();
        }
        self
    }
}

fn hashes(built_in: &BuiltInCourse, name: &str) -> Hashes {
    let mut grading = Vec::new();
    let mut texts = Vec::new();
    let MemoryFiles(mut files) = if name == drills::FOLDER || built_in.session(name).is_some() {
        files_below(built_in.files.as_ref(), name)
    } else {
        built_in.lab_files(name).unwrap_or_default()
    };
    if let Some(session) = built_in.session(name) {
        files.retain(|path, _| !path.contains('/'));
        grading.extend(session.labs.iter().flat_map(|entry| entry.lab.bytes()));
    }
    files.retain(|path, _| !super::super::is_of_solutions(path));
    for (path, bytes) in with_merged_definitions(MemoryFiles(files)).0 {
        let yaml =
            if path.ends_with(".yaml") { str::from_utf8(&bytes).ok().and_then(parse_lab) } else { None };
        match yaml {
            Some(mut value) => {
                for pointer in ["/metadata/number", "/minutes", "/submission/continues"] {
                    if let Some(field) = value.pointer_mut(pointer) {
                        *field = Value::Null;
                    }
                }
                remove_presentation(&mut value);
                take_texts(&mut value, &mut texts);
                grading.extend(value.to_string().bytes());
            }
            None if path.ends_with(".md") => texts.extend(bytes),
            None => grading.extend(bytes),
        }
    }
    Hashes { grading: format!("{:016x}", fnv1a(&grading)), texts: format!("{:016x}", fnv1a(&texts)) }
}

/// Moves the texts for students out of a file's content.
fn take_texts(value: &mut Value, texts: &mut Vec<u8>) {
    match value {
        Value::Array(values) => values.iter_mut().for_each(|value| take_texts(value, texts)),
        Value::Object(fields) => fields.retain(|name, field| {
            let is_text = ["hints", "hint", "says", "explanation", "objectives"].contains(&name.as_str())
                || Language::built_in().any(|language| language.code() == name);
            if is_text {
                texts.extend(field.to_string().bytes());
            } else {
                take_texts(field, texts);
            }
            !is_text && !field.is_null()
        }),
        _ => {}
    }
}
