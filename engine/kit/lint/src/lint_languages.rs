//! Finds translations that readers will not see, and gaps that they will. None of these keeps a course from working.

use std::collections::BTreeSet;

use labkit_course::translations::{LOCALES, catalogues, language_of, load_catalogue, split};
use labkit_course::{CHAPTERS, Files, Lab, LoadedCourse, drills, join};
use labkit_text::{Catalogue, Language, Text, template, text};

/// Returns the warnings about the languages of a course.
pub fn lint_languages(files: &dyn Files, course: &LoadedCourse) -> Vec<Text> {
    let languages = course.languages();
    let folders = folders_with_pages(files, course);
    let mut warnings = Vec::new();
    for folder in &folders {
        warnings.extend(misnamed_pages(files, folder));
    }
    for folder in &folders {
        warnings.extend(unused_pages(files, folder, &languages));
    }
    for language in &languages {
        warnings.extend(untranslated_labs(course, *language));
    }
    for (path, lab) in &course.labs {
        warnings.extend(unused_texts(&join(path, "lab.yaml"), &texts(&lab.lab), &languages));
    }
    let mut titles: Vec<Text> = course.course.sessions.iter().map(|session| session.title.clone()).collect();
    titles.push(course.course.title.clone());
    warnings.extend(unused_texts("course.yaml", &titles, &languages));
    warnings.extend(incomplete_catalogues(files));
    warnings
}

fn folders_with_pages(files: &dyn Files, course: &LoadedCourse) -> BTreeSet<String> {
    let mut folders = BTreeSet::from(["", CHAPTERS, drills::FOLDER].map(str::to_owned));
    folders.extend(course.labs.keys().cloned());
    folders.extend(course.sessions.keys().cloned());
    folders.extend(files.list(drills::APPLICATIONS).iter().map(|name| drills::folder_of(name)));
    folders
}

/// Reports the pages of a folder that are not in one of the course's `languages`.
fn unused_pages(files: &dyn Files, folder: &str, languages: &[Language]) -> Vec<Text> {
    let mut warnings = Vec::new();
    for path in pages(files, folder) {
        // The built-in pages come in every language of labkit, whether the course uses it or not.
        if files.is_built_in(&path) {
            continue;
        }
        if let Some((_, language)) = split(&path)
            && !languages.contains(&language)
        {
            let readme = language.markdown_file("README");
            warnings.push(text!("{path} is not in the book, because no lab has a {readme}"));
        }
    }
    warnings
}

fn untranslated_labs(course: &LoadedCourse, language: Language) -> Option<Text> {
    let untranslated = course.labs.values().filter(|lab| !lab.readme.contains_key(&language));
    let labs = untranslated.map(|lab| lab.name()).collect::<Vec<_>>().join(", ");
    if labs.is_empty() {
        return None;
    }
    let readme = language.markdown_file("README");
    Some(text!("these labs have no {readme}, and are shown in another language: {labs}"))
}

/// Reports the languages in the texts of a file that neither the course nor labkit has.
fn unused_texts(path: &str, texts: &[Text], languages: &[Language]) -> Vec<Text> {
    let written: BTreeSet<Language> = texts.iter().flat_map(Text::languages).collect();
    let mut warnings = Vec::new();
    for language in written {
        let available = Language::built_in().chain(languages.iter().copied());
        if language.closest(available).is_none() {
            let readme = language.markdown_file("README");
            warnings.push(text!("{path} has texts under `{language}:`, but no lab has a {readme}"));
        }
    }
    warnings
}

/// Returns a warning for each page in a folder that looks like a translation, but is not read as one.
pub fn misnamed_pages(files: &dyn Files, folder: &str) -> Vec<Text> {
    let warning = |path: String| {
        let (stem, tag) = path.strip_suffix(".md")?.rsplit_once('.').filter(|(_, tag)| !tag.contains('/'))?;
        match language_of(tag).map(|language| language.markdown_file(stem)) {
            Some(right) if right == path => None,
            Some(right) => Some(text!("{path} is not read as a translation; rename it to {right}")),
            // It is a chapter of its own.
            None if folder == CHAPTERS => None,
            None => Some(text!(
                "{path} is not read as a translation, because `{tag}` is not a language tag such as ja or pt-BR"
            )),
        }
    };
    pages(files, folder).into_iter().filter_map(warning).collect()
}

/// Lists the files of a folder that can be pages.
fn pages(files: &dyn Files, folder: &str) -> Vec<String> {
    let is_page =
        |name: &&String| folder == CHAPTERS || name.starts_with("README.") || name.starts_with("lecturer.");
    files.list(folder).iter().filter(is_page).map(|name| join(folder, name)).collect()
}

/// Returns the texts of a lab that can have translations.
fn texts(lab: &Lab) -> Vec<Text> {
    let mut texts = [vec![lab.title.clone()], lab.objectives.clone()].concat();
    for task in &lab.tasks {
        texts.extend(task.title.iter().chain(&task.explanation).cloned());
        texts.extend(task.hints.iter().map(|hint| hint.text()));
        texts.extend(task.checks.iter().flat_map(|check| check.hint.iter().chain([&check.title])).cloned());
        texts.extend(task.checks.iter().flat_map(|check| &check.says).map(|sentence| sentence.text()));
    }
    texts
}

/// Reports the catalogues of a course that are not used, or that lack some of labkit's messages.
fn incomplete_catalogues(files: &dyn Files) -> Vec<Text> {
    let used = catalogues(files);
    let all = Catalogue::parse(&template(Language::En)).expect("the template is checked by a test");
    let known: BTreeSet<_> = all.entries().map(|(message, _)| (message.id, message.context)).collect();
    let warning = |name: &String| {
        let path = join(LOCALES, name);
        if !used.iter().any(|(_, used)| *used == path) {
            return Some(text!(
                "{path} is not used, because its name is not a language tag such as ja or pt-BR"
            ));
        }
        // A catalogue that does not load is an error of the course, and not a warning.
        let catalogue = load_catalogue(files, &path).ok()?;
        let entries = catalogue.entries().filter(|(_, forms)| !forms.is_empty());
        let translated =
            entries.filter(|(message, _)| known.contains(&(message.id, message.context))).count();
        let total = known.len();
        (translated < total).then(|| {
            text!("{path} translates {translated} of labkit's {total} messages; the others stay as they are")
        })
    };
    files.list(LOCALES).iter().filter(|name| name.ends_with(".po")).filter_map(warning).collect()
}
