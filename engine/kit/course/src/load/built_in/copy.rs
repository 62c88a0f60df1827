//! Gives the files of a lab another name. They are edited as text, so that their comments and their layout stay.

use labkit_notation::document::{Document, Part, to_yaml};
use labkit_text::Language;
use regex::Regex;
use serde_json::{Value, json};

use super::BuiltInCourse;
use super::definition::replace_numbers;
use crate::load::edits::remove;
use crate::load::parts::LabLock;
use crate::load::scalars::parse_lab;
use crate::page::{Page, within};
use crate::source::MemoryFiles;
use crate::translations::split;

/// Returns the files of a lab for a copy in the folder `to`. They and `from`, the lab's folder, are relative to their
/// courses. If the lab is of the `built_in` course, the numbers of other labs become titles.
pub fn renamed_copy(
    MemoryFiles(mut files): MemoryFiles,
    from: &str,
    to: &str,
    built_in: Option<&BuiltInCourse>,
) -> MemoryFiles {
    let name = to.rsplit('/').next().unwrap_or(to);
    // The copy has no earlier versions.
    files.remove(LabLock::FILE);
    for (path, bytes) in &mut files {
        let Ok(text) = str::from_utf8(bytes) else { continue };
        let changed = match path.rsplit('/').next().unwrap_or_default() {
            "lab.yaml" => definition(text, name, built_in),
            "submission.yaml" => with_value(text, "/lab", name),
            _ if path.ends_with(".md") && !path.contains('/') => {
                let page = with_adjusted_links(text, from, to);
                let language = split(path).map_or(Language::En, |(_, language)| language);
                match built_in {
                    Some(course) => Some(course.with_titles(&page, language)),
                    None => Some(page),
                }
            }
            _ => None,
        };
        if let Some(changed) = changed {
            *bytes = changed.into_bytes();
        }
    }
    MemoryFiles(files)
}

/// Returns `lab.yaml` with a new name, and without the number and the earlier versions of the original.
fn definition(text: &str, name: &str, built_in: Option<&BuiltInCourse>) -> Option<String> {
    let mut lab: Value = parse_lab(text).filter(Value::is_object)?;
    lab["metadata"] = json!({"name": name});
    remove(lab.get_mut("submission"), &["continues"]);
    let fields = Regex::new(r#", number: "[0-9.]+"|(?m:^  (?:number|continues): .*\n)"#);
    let renamed = with_value(text, "/metadata/name", name)?;
    let mut edited = fields.expect("the pattern is valid").replace_all(&renamed, "").into_owned();
    if lab["submission"] == json!({}) {
        remove(Some(&mut lab), &["submission"]);
        edited = edited.replace("\nsubmission:\n", "\n").replace("\nsubmission: {}\n", "\n");
    }
    if let Some(course) = built_in {
        replace_numbers(&mut lab, course);
    }
    // If the layout is unusual, the content matters more than the comments.
    Some(if parse_lab(&edited).as_ref() == Some(&lab) { edited } else { to_yaml(&lab) })
}

/// Replaces the scalar at a JSON pointer in a YAML text. Returns `None` if the text is invalid or has no such value.
fn with_value(text: &str, pointer: &str, value: &str) -> Option<String> {
    let text = text.trim_start_matches('\u{feff}');
    let document = Document::parse("", text).ok()?;
    document.value().pointer(pointer)?;
    let span = document.locate(pointer, Part::Value);
    Some(format!("{}{}{}", &text[..span.start], to_yaml(&value).trim_end(), &text[span.end..]))
}

/// Adjusts the links that lead out of a page's folder.
fn with_adjusted_links(text: &str, from: &str, to: &str) -> String {
    // A link can lead to the manual, which is one level above the course in the book.
    let from = format!("labs/{from}");
    let up = "../".repeat(to.split('/').count());
    let mut changed = text.to_owned();
    for link in Page::parse(text).links.into_iter().rev().filter(|link| link.target.starts_with("../")) {
        let Some(target) = within(&from, &text[link.span.clone()]) else { continue };
        let target = target.strip_prefix("labs/").map_or_else(|| format!("../{target}"), str::to_owned);
        changed.replace_range(link.span, &format!("{up}{target}"));
    }
    changed
}
