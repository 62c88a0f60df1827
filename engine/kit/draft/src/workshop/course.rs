//! Names the lessons of a course, and writes `course.yaml`.

use std::collections::BTreeMap;

use labkit_notation::document::to_yaml;
use labkit_sim::seed::fnv1a;
use labkit_text::{Language, text};
use serde_json::{Value, json};

use super::outline::Group;
use super::report::LessonReport;
use super::source::{folder_of, is_index, name_of, stem_of};
use crate::names::slug;

/// Maximum length of a name before a digest is added.
const NAME_LENGTH_MAX: usize = 48;
const DIGESTS: u64 = 1 << 16;

/// Returns the name for each page. Students' work is stored under it, so it does not depend on the order.
pub(super) fn names<'a>(pages: &[&'a str]) -> BTreeMap<&'a str, String> {
    let mut by_name: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for page in pages {
        by_name.entry(name_from(own_part(page))).or_default().push(page);
    }
    let mut names: BTreeMap<&str, String> = BTreeMap::new();
    for (name, pages) in &by_name {
        for page in pages {
            let folder = if is_index(page) { folder_of(folder_of(page)) } else { folder_of(page) };
            let longer = name_from(&format!("{} {}", name_of(folder), own_part(page)));
            let is_free = !by_name.contains_key(&longer) && names.values().all(|other| *other != longer);
            let name = match pages.len() {
                1 if name != "lesson" => name.clone(),
                _ if is_free => longer,
                _ => format!("{name}-{:04x}", fnv1a(page.as_bytes()) % DIGESTS),
            };
            names.insert(page, name);
        }
    }
    names
}

fn own_part(page: &str) -> &str {
    if is_index(page) { name_of(folder_of(page)) } else { stem_of(page) }
}

/// A number alone would be taken for the number of a lab.
fn name_from(words: &str) -> String {
    let mut name = slug(words);
    name.truncate(NAME_LENGTH_MAX);
    let name = if name.contains(char::is_alphabetic) { name } else { format!("lesson-{name}") };
    name.trim_end_matches('-').to_owned()
}

/// Returns the text of `course.yaml`.
pub(super) fn file(
    id: &str,
    title: &str,
    language: Language,
    groups: &[Group],
    reports: &[LessonReport],
) -> String {
    let localized = |text: &str| json!({language.code(): text});
    let mut sessions = Vec::new();
    for group in groups {
        let lessons: Vec<&LessonReport> =
            reports.iter().filter(|report| group.pages.contains(&report.file)).collect();
        let number = sessions.len() + 1;
        let title = match (&group.title, &lessons[..]) {
            (_, []) => continue,
            (Some(title), _) | (None, [LessonReport { title, .. }]) => title.clone(),
            (None, _) if number == 1 => text!("Lessons").in_language(language),
            (None, _) => text!("More lessons").in_language(language),
        };
        let mut labs: Vec<String> = Vec::new();
        let mut pages: Vec<Value> = Vec::new();
        for lesson in lessons {
            let folder = lesson.folder();
            let page = format!("{folder}/README.md");
            match labs.last() {
                _ if lesson.is_lab() => labs.push(folder),
                Some(lab) => pages.push(json!({"page": page, "after": lab})),
                None => pages.push(page.into()),
            }
        }
        let mut session = json!({"id": format!("session-{number}"), "title": localized(&title)});
        for (field, entries) in [("labs", json!(labs)), ("pages", json!(pages))] {
            if entries != json!([]) {
                session[field] = entries;
            }
        }
        sessions.push(session);
    }
    let course = json!({"apiVersion": "labkit.dev/v1", "kind": "Course", "id": id, "title": localized(title), "solutions": "never", "sessions": sessions});
    to_yaml(&course)
}
