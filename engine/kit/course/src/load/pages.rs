//! Pages of a course other than its labs: README.md, which is the first page of the book, the files in `chapters/`, and
//! the pages of the sessions. Each has a file for one or more languages: `chapters/rules.md`, `chapters/rules.ja.md`.

use std::collections::{BTreeMap, BTreeSet};

use labkit_notation::diagnostic::Diagnostic;
use labkit_text::{Language, Text, text};

use super::readme::load_translations;
use crate::course::{Course, PageEntry};
use crate::source::{Files, is_absent, join};
use crate::translations::{languages_of, split};

/// Folder with the course's chapters.
pub const CHAPTERS: &str = "chapters";

/// File name of a session's chapter, which the book shows before the labs of the session.
pub(super) const CHAPTER: &str = "README";
/// File name of a session's page for lecturers.
pub const LECTURER: &str = "lecturer";

/// A page written by the author of the course.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Page {
    /// Path without the language: `README.md`, `chapters/rules.md`.
    pub path: String,
    /// Text by language.
    pub text: BTreeMap<Language, String>,
}

impl Page {
    /// Whether this is the first page of the book.
    pub fn is_first(&self) -> bool {
        self.path == "README.md"
    }
}

/// Loads the pages next to `course.yaml`: README.md first, then the chapters sorted by name. Broken links are reported
/// as problems.
pub fn load_pages(files: &dyn Files) -> Result<Vec<Page>, Vec<Diagnostic>> {
    let mut problems = Vec::new();
    let pages =
        names(files).into_iter().filter_map(|(folder, name)| load_page(files, folder, &name, &mut problems));
    let pages = pages.collect();
    if problems.is_empty() { Ok(pages) } else { Err(problems) }
}

/// Loads a page in all languages. Returns `None` if there is no file.
pub(super) fn load_page(
    files: &dyn Files,
    folder: &str,
    name: &str,
    problems: &mut Vec<Diagnostic>,
) -> Option<Page> {
    let text = load_translations(files, folder, name, |_, page| (page.text.to_owned(), Vec::new()), problems);
    (!text.is_empty()).then(|| Page { path: join(folder, &format!("{name}.md")), text })
}

/// Loads a page that a session lists.
pub(super) fn load_listed(files: &dyn Files, path: &str, problems: &mut Vec<Diagnostic>) -> Option<Page> {
    let (folder, name) = folder_and_name(path)?;
    load_page(files, folder, name, problems)
}

/// Says why a session cannot list a page.
pub(super) fn entry_mistake(files: &dyn Files, course: &Course, entry: &PageEntry) -> Option<Text> {
    let path = entry.path();
    let page = &entry.page;
    let Some((folder, name)) =
        folder_and_name(&path).filter(|(folder, name)| !languages_of(files, folder, name).is_empty())
    else {
        return Some(text!("there is no page {page}; write its path from the folder of course.yaml"));
    };
    let mut parents = path.match_indices('/').map(|(end, _)| &path[..end]);
    if name == LECTURER || parents.any(|parent| !is_absent(files, &join(parent, "lab.yaml"))) {
        return Some(text!("{page} belongs to a lab or is for lecturers, so a session cannot list it"));
    }
    let is_chapter =
        name == CHAPTER && (folder.is_empty() || course.sessions.iter().any(|session| session.id == folder));
    let listed = course.sessions.iter().flat_map(|session| &session.pages);
    let is_repeated = listed.filter(|other| other.path() == path).count() > 1;
    (is_chapter || is_repeated || folder == CHAPTERS).then(|| text!("{page} is in the book already"))
}

/// Splits `week-1/thursday.md` into `week-1` and `thursday`.
fn folder_and_name(path: &str) -> Option<(&str, &str)> {
    let stem = path.strip_suffix(".md")?;
    Some(stem.rsplit_once('/').unwrap_or(("", stem)))
}

/// Folder and base name of each page.
fn names(files: &dyn Files) -> Vec<(&'static str, String)> {
    let chapters = files.list(CHAPTERS);
    let stems =
        chapters.iter().filter_map(|file| split(file).map(|(stem, _)| stem).or(file.strip_suffix(".md")));
    let chapters: BTreeSet<&str> = stems.collect();
    let chapters = chapters.into_iter().map(|name| (CHAPTERS, name.to_owned()));
    std::iter::once(("", "README".to_owned())).chain(chapters).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::source::MemoryFiles;

    fn files(files: &[(&str, &str)]) -> MemoryFiles {
        MemoryFiles(files.iter().map(|(path, text)| ((*path).to_owned(), text.as_bytes().to_vec())).collect())
    }

    #[test]
    fn pages_are_sorted_by_name_and_list_their_languages() {
        let files = files(&[
            ("chapters/2-marks.md", "# Marks"),
            ("chapters/1-rules.ko.md", "# 규칙"),
            ("chapters/1-rules.md", "# Rules"),
            ("chapters/1-rules.pt-BR.md", "# Regras"),
            ("chapters/node.js.md", "# Node.js"),
            ("chapters/plan.svg", "<svg/>"),
            ("README.ko.md", "![](chapters/plan.svg)"),
        ]);
        let pages = load_pages(&files).unwrap();
        let found: Vec<(&str, Vec<&str>)> = pages
            .iter()
            .map(|page| (page.path.as_str(), page.text.keys().map(|language| language.code()).collect()))
            .collect();
        assert_eq!(
            found,
            [
                ("README.md", vec!["ko"]),
                ("chapters/1-rules.md", vec!["en", "ko", "pt-BR"]),
                ("chapters/2-marks.md", vec!["en"]),
                ("chapters/node.js.md", vec!["en"]),
            ]
        );
        assert!(pages[0].is_first() && !pages[1].is_first());
    }

    #[test]
    fn a_page_may_be_utf_16_like_a_readme() {
        let bytes: Vec<u8> = "\u{feff}# 규칙\r\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
        let pages = load_pages(&MemoryFiles([("chapters/a.md".to_owned(), bytes)].into())).unwrap();
        assert_eq!(pages[0].text[&Language::En], "# 규칙\n");
    }

    #[test]
    fn a_broken_link_is_reported() {
        let problems = load_pages(&files(&[("chapters/a.md", "\nsee [it](plan.svg)")])).unwrap_err();
        assert_eq!(
            problems[0].to_string(),
            "chapters/a.md:2:10: the link target chapters/plan.svg does not exist"
        );
    }
}
