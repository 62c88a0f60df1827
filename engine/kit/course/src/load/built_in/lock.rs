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
use crate::load::earlier;
use crate::load::parts::with_merged_definitions;
use crate::load::scalars::parse_lab;
use crate::load::submissions::is_of_solutions;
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

/// Hashes the built-in lab, session or drills with this name.
fn hashes(built_in: &BuiltInCourse, name: &str) -> Hashes {
    let mut grading = Vec::new();
    let mut texts = Vec::new();
    if let Some(session) = built_in.session(name) {
        grading.extend(session.labs.iter().flat_map(|entry| entry.lab.bytes()));
    }
    for (path, bytes) in hashed_files(built_in, name).0 {
        if let Some(mut content) = parse_yaml_file(&path, &bytes) {
            earlier::restore_locked_header(&path, &mut content);
            remove_ungraded_fields(&mut content);
            take_texts(&mut content, &mut texts);
            grading.extend(content.to_string().bytes());
        } else if path.ends_with(".md") {
            texts.extend(bytes);
        } else {
            grading.extend(bytes);
        }
    }
    Hashes { grading: format!("{:016x}", fnv1a(&grading)), texts: format!("{:016x}", fnv1a(&texts)) }
}

/// Returns the files behind a built-in name, without solutions. For a session, these are only its own pages.
fn hashed_files(built_in: &BuiltInCourse, name: &str) -> MemoryFiles {
    let is_session = built_in.session(name).is_some();
    let MemoryFiles(mut files) = if is_session || name == drills::FOLDER {
        files_below(built_in.files.as_ref(), name)
    } else {
        // The loader reports an unknown name.
        built_in.lab_files(name).unwrap_or_default()
    };
    if is_session {
        files.retain(|path, _| !path.contains('/'));
    }
    files.retain(|path, _| !is_of_solutions(path));
    with_merged_definitions(MemoryFiles(files))
}

fn parse_yaml_file(path: &str, bytes: &[u8]) -> Option<Value> {
    if !path.ends_with(".yaml") {
        return None;
    }
    parse_lab(str::from_utf8(bytes).ok()?)
}

/// Blanks the fields that are neither texts nor relevant to a grade. [`take_texts`] then drops the null values.
fn remove_ungraded_fields(content: &mut Value) {
    for pointer in ["/metadata/number", "/minutes", "/submission/continues"] {
        if let Some(field) = content.pointer_mut(pointer) {
            *field = Value::Null;
        }
    }
    remove_presentation(content);
}

fn is_text_field(name: &str) -> bool {
    ["hints", "hint", "says", "explanation", "objectives"].contains(&name)
        || Language::built_in().any(|language| language.code() == name)
}

/// Moves the texts for students out of a file's content, and drops its null fields.
fn take_texts(value: &mut Value, texts: &mut Vec<u8>) {
    match value {
        Value::Array(values) => values.iter_mut().for_each(|value| take_texts(value, texts)),
        Value::Object(fields) => {
            for (name, field) in fields.iter_mut() {
                if is_text_field(name) {
                    texts.extend(field.take().to_string().bytes());
                } else {
                    take_texts(field, texts);
                }
            }
            fields.retain(|_, field| !field.is_null());
        }
        _ => {}
    }
}
