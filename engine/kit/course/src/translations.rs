//! The languages of a course: the names of translated pages, such as `README.pt-BR.md`, and the catalogues in `locales/`,
//! with which an author translates labkit's own messages.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::decode;
use labkit_text::{Catalogue, Language};

use crate::source::{Files, is_absent, join};

/// Folder with the course's catalogues.
pub const LOCALES: &str = "locales";

/// Reads a tag, also if it is spelled like `JA` or `zh_CN`.
pub fn language_of(tag: &str) -> Option<Language> {
    let language = tag.parse().unwrap_or_else(|_| Language::of_tag(tag));
    let primary = language.code().split('-').next()?;
    tag.split(['-', '_']).next()?.eq_ignore_ascii_case(primary).then_some(language)
}

/// Splits `rules.ko.md` into `rules` and Korean. Returns `None` unless the file is a translation.
pub fn split(file: &str) -> Option<(&str, Language)> {
    let (stem, tag) = file.strip_suffix(".md")?.rsplit_once('.')?;
    Some((stem, language_of(tag).filter(|language| language.markdown_file(stem) == file)?))
}

/// Returns the path that all languages of a page share: `rules.md` for `rules.ko.md`.
pub fn without_language(file: &str) -> String {
    split(file).map_or_else(|| file.to_owned(), |(stem, _)| format!("{stem}.md"))
}

/// Lists the languages in which a page exists.
pub(crate) fn languages_of(files: &dyn Files, folder: &str, stem: &str) -> Vec<Language> {
    let is_there = |language: &Language| !is_absent(files, &join(folder, &language.markdown_file(stem)));
    possible_languages(files, folder).into_iter().filter(is_there).collect()
}

/// Lists the languages in which a page of a folder may exist.
pub(crate) fn possible_languages(files: &dyn Files, folder: &str) -> BTreeSet<Language> {
    let names = files.list(folder);
    let listed = names.iter().filter_map(|name| split(name)).map(|(_, language)| language);
    Language::built_in().chain(listed).collect()
}

/// Chooses a page for a reader: in the closest language, else in English, else in any.
pub fn choose<T>(pages: &BTreeMap<Language, T>, language: Language) -> Option<(Language, &T)> {
    let chosen = language.closest(pages.keys().copied()).or(pages.keys().next().copied())?;
    Some((chosen, &pages[&chosen]))
}

/// Lists the course's catalogues, each with its path.
pub fn catalogues(files: &dyn Files) -> Vec<(Language, String)> {
    let of_name = |name: &String| Some((language_of(name.strip_suffix(".po")?)?, join(LOCALES, name)));
    files.list(LOCALES).iter().filter_map(of_name).collect()
}

/// Makes all messages from now on use the course's catalogues.
pub fn install_catalogues(files: &dyn Files) -> Result<(), Vec<Diagnostic>> {
    let mut problems = Vec::new();
    for (language, path) in catalogues(files) {
        match load_catalogue(files, &path) {
            Ok(catalogue) => labkit_text::install(language, catalogue),
            Err(found) => problems.extend(found),
        }
    }
    if problems.is_empty() { Ok(()) } else { Err(problems) }
}

pub fn load_catalogue(files: &dyn Files, path: &str) -> Result<Catalogue, Vec<Diagnostic>> {
    let bytes = files.read(path).map_err(|error| vec![Diagnostic::unreadable(path, &error)])?;
    let source: Arc<str> = decode(path, &bytes).map_err(|problem| vec![problem])?.into();
    Catalogue::parse(&source).map_err(|errors| {
        let start = |line: usize| source.split_inclusive('\n').take(line - 1).map(str::len).sum();
        let problem = |line, message| Diagnostic::new(path, &source, start(line)..start(line + 1), message);
        errors.into_iter().map(|error| problem(error.line, error.message)).collect()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_translation_has_the_tag_of_a_language_in_its_name() {
        for tag in ["ko", "ja", "pt-BR", "zh-Hant", "fil-PH", "es-419"] {
            assert_eq!(without_language(&format!("a.b/README.{tag}.md")), "a.b/README.md");
        }
        for file in [
            "README.md",
            "README.en.md",
            "README.JA.md",
            "README.zh_CN.md",
            "README.old.md",
            "node.js.md",
            "README.kr.md",
        ] {
            assert_eq!(split(file), None, "{file}");
        }
    }

    #[test]
    fn a_reader_gets_the_closest_language() {
        let pages = ["ja", "en", "pt-BR"].map(|tag| (Language::of_tag(tag), tag)).into();
        let chosen =
            ["ja_JP.UTF-8", "pt_PT", "ko"].map(|tag| *choose(&pages, Language::of_tag(tag)).unwrap().1);
        assert_eq!(chosen, ["ja", "pt-BR", "en"]);
    }
}
