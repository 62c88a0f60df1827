//! Finds translations that readers will not see, and gaps that they will. None of these keeps a course from working.

use std::collections::BTreeSet;

use labkit_course::translations::{LOCALES, catalogues, language_of, load_catalogue, split};
use labkit_course::{CHAPTERS, Files, Lab, LoadedCourse, drills, join};
use labkit_text::{Catalogue, Language, Text, template, text};

/// Returns the warnings about the languages of a course.
pub fn lint_languages(files: &dyn Files, course: &LoadedCourse) -> Vec<Text> {
    let languages = course.languages();
    let applications =
        Vec::from_iter(files.list(drills::APPLICATIONS).iter().map(|name| drills::folder_of(name)));
    let folders = course.labs.keys().chain(course.sessions.keys()).chain(&applications).map(String::as_str);
    let folders: BTreeSet<&str> = folders.chain(["", CHAPTERS, drills::FOLDER]).collect();
    let mut warnings: Vec<Text> = folders.iter().flat_map(|folder| misnamed_pages(files, folder)).collect();
    // The built-in pages come in every language of labkit, whether the course uses it or not.
    for path in folders.iter().flat_map(|folder| pages(files, folder)).filter(|path| !files.is_built_in(path))
    {
        if let Some((_, language)) = split(&path).filter(|(_, language)| !languages.contains(language)) {
            warnings.push(text!(
                "{path} is not in the book, because no lab has a {readme}",
                readme = language.markdown_file("README")
            ));
        }
    }
    for readme in &languages {
        let labs = course.labs.values().filter(|lab| !lab.readme.contains_key(readme));
        let (labs, readme) =
            (Vec::from_iter(labs.map(|lab| lab.name())).join(", "), readme.markdown_file("README"));
        warnings.extend(
            (!labs.is_empty())
                .then(|| text!("these labs have no {readme}, and are shown in another language: {labs}")),
        );
    }
    let titles = course.course.sessions.iter().map(|session| &session.title).chain([&course.course.title]);
    let of_labs = course.labs.iter().map(|(path, lab)| (join(path, "lab.yaml"), texts(&lab.lab)));
    for (path, texts) in of_labs.chain([("course.yaml".to_owned(), titles.cloned().collect())]) {
        let used = texts.iter().flat_map(Text::languages);
        let is_unused =
            |language: &Language| language.closest(Language::built_in().chain(languages.clone())).is_none();
        for language in used.filter(is_unused).collect::<BTreeSet<_>>() {
            warnings.push(text!(
                "{path} has texts under `{language}:`, but no lab has a {readme}",
                readme = language.markdown_file("README")
            ));
        }
    }
    warnings.extend(incomplete_catalogues(files));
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
