//! Names the lessons of a course, and writes `course.yaml`.

use std::collections::BTreeMap;

use labkit_notation::document::to_yaml;
use labkit_sim::seed::fnv1a;
use labkit_text::{Language, text};
use serde_json::{Value, json};

use super::outline::Group;
use super::report::LessonReport;
use super::source::{folder_of, is_index, stem_of};
use crate::is_name;
use crate::names::slug;

/// The name of each lesson, by the path of its page.
pub type Names = BTreeMap<String, String>;

/// Maximum length of a name before a digest is added.
const NAME_LENGTH_MAX: usize = 48;
const DIGESTS: u64 = 1 << 16;

/// Returns the name of each page. Students' work is stored under it, so a page keeps its `earlier` name.
pub(super) fn names(pages: &[&str], earlier: &Names) -> Names {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for name in pages.iter().flat_map(|page| candidates(page)) {
        *counts.entry(name).or_default() += 1;
    }
    let mut names = Names::new();
    for page in pages {
        let is_free = |name: &String| counts[name] == 1 && earlier.values().all(|taken| taken != name);
        let kept = earlier.get(*page).filter(|name| is_name(name)).cloned();
        let name = kept.or_else(|| candidates(page).into_iter().find(is_free));
        let with_digest = || format!("{}-{:04x}", name_from(stem_of(page)), fnv1a(page.as_bytes()) % DIGESTS);
        names.insert((*page).to_owned(), name.unwrap_or_else(with_digest));
    }
    names
}

/// The name of a page alone, and then with more and more of its folders.
fn candidates(page: &str) -> Vec<String> {
    let mut parts: Vec<&str> = folder_of(page).split('/').collect();
    parts.extend((!is_index(page)).then(|| stem_of(page)));
    parts.dedup();
    let mut names: Vec<String> =
        (0..parts.len()).rev().map(|start| name_from(&parts[start..].join(" "))).collect();
    names.dedup();
    // A name in another script has no letter for it.
    names.retain(|name| name != "lesson");
    names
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
            (Some(title), _) => title.clone(),
            (None, _) if number == 1 && groups.len() == 1 => text!("Lessons").in_language(language),
            (None, [only]) => only.title.clone(),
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
