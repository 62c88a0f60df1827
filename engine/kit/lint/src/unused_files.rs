//! Finds the pages and the labs in a course's folder that are not in its book.

use labkit_course::translations::without_language;
use labkit_course::{CHAPTERS, Files, LECTURER, LoadedCourse, Page, drills, join};
use labkit_text::{Text, text};

/// The search does not go deeper than `lessons/pods/README.md`.
const DEPTH_MAX: usize = 2;

/// Returns a warning for each such file. `pages` are those beside `course.yaml`.
pub fn unused_files(files: &dyn Files, course: &LoadedCourse, pages: &[Page]) -> Vec<Text> {
    let of_sessions = course.sessions.values().flat_map(|pages| pages.for_students().chain(&pages.lecturer));
    let pages: Vec<&Page> = pages.iter().chain(of_sessions).collect();
    let texts = pages
        .iter()
        .flat_map(|page| page.text.values())
        .chain(course.labs.values().flat_map(|lab| lab.readme.values()));
    let links = texts.flat_map(|text| labkit_course::page::Page::parse(text).links);
    let linked: Vec<String> = links.filter_map(|link| link.file()).collect();
    let is_used = |path: &str, name: &str| {
        let is_linked = linked.iter().any(|target| target.rsplit('/').next() == Some(name));
        is_linked
            || without_language(name) == format!("{LECTURER}.md")
            || pages.iter().any(|page| page.path == without_language(path))
    };

    let mut warnings = Vec::new();
    let mut folders: Vec<String> =
        files.list("").into_iter().rev().filter(|name| name != drills::FOLDER).collect();
    while let Some(folder) = folders.pop() {
        let names = files.list(&folder);
        let has = |name: &str| names.iter().any(|own| own == name);
        let is_listed = course
            .labs
            .values()
            .any(|lab| lab.dir.components().eq(std::path::Path::new(&folder).components()));
        // A handout or a class inside the course has a course file of its own.
        if is_listed || has("course.yaml") || files.is_built_in(&folder) {
            continue;
        }
        if has("lab.yaml") {
            warnings.push(text!(
                "the lab {folder} is not in the book; add it to the `labs` of a session in course.yaml"
            ));
            continue;
        }
        let top = folder.split('/').next().unwrap_or_default();
        let has_pages = top == CHAPTERS || course.sessions.contains_key(top);
        for name in names.iter().rev() {
            let path = join(&folder, name);
            if name.ends_with(".md") && has_pages && !is_used(&path, name) && !files.is_built_in(&path) {
                let page = without_language(&path);
                warnings.push(text!(
                    "{path} is not in the book; add `pages: [{page}]` to a session in course.yaml"
                ));
            } else if folder.matches('/').count() + 1 < DEPTH_MAX {
                folders.push(path);
            }
        }
    }
    warnings
}
