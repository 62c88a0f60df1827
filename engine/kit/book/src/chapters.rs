//! Completes the book in one language: expands directives, inserts the lab chapters at `{{labs}}`, and links every page
//! to its translations.

use std::collections::BTreeMap;
use std::path::Path;

use handlebars::html_escape;
use labkit_course::page::{Directive, Page, without_mentions, without_title};
use labkit_course::syllabus::{Lesson, Syllabus};
use labkit_handout::PageFilter;
use labkit_text::{Text, text};
use mdbook_preprocessor::book::{Book, BookItem, Chapter};
use serde::Serialize;
use serde_json::Value;

use crate::commands::CommandPage;
use crate::directive::{Scope, expand};
use crate::error::BookError;
use crate::glossary::Glossary;
use crate::page::{AuthorPage, CoursePage, LabPage, LinkedPage};
use crate::templates::Templates;
use crate::{Language, custom_course, lab_numbers, plain};

/// Everything that the book in one language needs besides the chapters on disk.
#[derive(Debug)]
pub struct Contents {
    pub language: Language,
    /// The language of the chapters on disk. It is another one if they have no translation.
    pub chapters_in: Language,
    /// All languages of the book. Each page links to its translations.
    pub languages: Vec<Language>,
    pub course: CoursePage,
    /// Pages written by the author of a course. `None` for labkit's own course, whose chapters are all in the book's
    /// folder.
    pub pages: Option<Vec<AuthorPage>>,
    /// Makes the students' copy of a chapter on disk. `None` in the lecturer's book.
    pub page_filter: Option<PageFilter>,
    /// JSON schemas by file name: `lab.schema.json`.
    pub schemas: BTreeMap<String, Value>,
    pub commands: Vec<CommandPage>,
    pub syllabus: Syllabus,
    /// Files that the pages link to, by their path in the book.
    pub files: BTreeMap<String, Vec<u8>>,
}

impl Contents {
    /// Whether the course is another one than labkit's own.
    pub fn is_custom_course(&self) -> bool {
        self.pages.is_some()
    }
}

/// Completes a book that mdBook has loaded. Both `labkit book build` and the mdBook preprocessor use it.
pub fn complete(mut book: Book, contents: &Contents) -> Result<Book, BookError> {
    let templates = Templates::new(contents.language);
    let course = &contents.course;
    let scope = Scope { templates: &templates, contents, depth: 0, lab: None, lesson: None };
    let mut errors: Vec<Text> = Vec::new();
    if contents.is_custom_course() {
        book.items = custom_course::keep_student_chapters(std::mem::take(&mut book.items), course);
    }
    let labs_go_after = book.items.iter().position(has_labs);
    book.for_each_chapter_mut(|chapter| {
        let file = chapter.source_path.as_deref().map(|path| path.display().to_string()).unwrap_or_default();
        let file = format!("src/{}/{file}", contents.chapters_in.code());
        let scope = Scope { depth: chapter.path.as_deref().map_or(0, depth), ..scope };
        if let Some(filter) = &contents.page_filter {
            chapter.content = filter.chapter(&chapter.content);
        }
        let content = expand(&file, &chapter.content, scope, &mut errors);
        chapter.content = untranslated_note(contents.chapters_in, scope) + &content;
    });
    if let Some(index) = labs_go_after {
        let mut sessions = session_chapters(scope, &mut errors);
        let glossary = glossary(&book);
        for item in &mut sessions {
            if let BookItem::Chapter(Chapter { content, path: Some(path), .. }) = item {
                *content = glossary.link(content, &"../".repeat(depth(path)));
            }
        }
        book.items.splice(index + 1..index + 1, sessions);
    }
    let pages = contents.pages.iter().flatten().map(|page| author_chapter(page, scope, &mut errors));
    book.items.splice(0..0, pages);
    if contents.is_custom_course() {
        custom_course::unlink_omitted_pages(&mut book);
    }
    book.for_each_chapter_mut(|chapter| add_links(chapter, contents));
    if errors.is_empty() { Ok(book) } else { Err(BookError::Directives(errors)) }
}

/// Returns the mistakes in the pages of the course, each as `FILE:LINE: MESSAGE`.
pub fn mistakes(contents: &Contents) -> Vec<Text> {
    let templates = Templates::new(contents.language);
    let scope = Scope { templates: &templates, contents, depth: 0, lab: None, lesson: None };
    let mut errors = Vec::new();
    for page in contents.pages.iter().flatten() {
        author_chapter(page, scope, &mut errors);
    }
    session_chapters(scope, &mut errors);
    errors
}

/// Links a finished chapter to its translations, and the numbers of labs in it to their pages.
fn add_links(chapter: &mut Chapter, contents: &Contents) {
    let Some(path) = &mut chapter.path else { return };
    // The theme builds its links from the paths.
    path.set_extension("html");
    // In a custom course, the numbers in labkit's chapters do not refer to the labs of that course.
    if contents.is_custom_course() && chapter.source_path.is_some() {
        chapter.content = without_mentions(&chapter.content);
    } else {
        chapter.content = lab_numbers::link(&chapter.content, &contents.course, &"../".repeat(depth(path)));
    }
    chapter.content.insert_str(0, &language_switch(path, contents));
}

/// Reads the page `glossary.md`. Without it there are no terms.
fn glossary(book: &Book) -> Glossary {
    let page = book.chapters().find(|chapter| chapter.path.as_deref() == Some(Path::new("glossary.md")));
    page.map_or_else(Glossary::default, |page| Glossary::parse(&page.content))
}

/// Returns the chapter and the labs of every session, and then the pages for lecturers.
fn session_chapters(scope: Scope<'_>, errors: &mut Vec<Text>) -> Vec<BookItem> {
    let sessions = &scope.contents.course.sessions;
    let mut items = Vec::new();
    for session in sessions {
        items.push(BookItem::PartTitle(session.title.clone()));
        items.extend(session.chapter.iter().map(|page| author_chapter(page, scope, errors)));
        for lab in std::iter::once(None).chain(session.labs.iter().map(Some)) {
            items.extend(lab.map(|lab| lab_chapter(lab, scope, errors)));
            let folder = lab.map(|lab| &lab.folder);
            let following = session.pages.iter().filter(|listed| listed.after.as_ref() == folder);
            items.extend(following.map(|listed| author_chapter(&listed.page, scope, errors)));
        }
    }
    if sessions.iter().any(|session| session.lecturer.is_some()) {
        items.push(BookItem::PartTitle(text!("Lecturer's notes").in_language(scope.templates.language)));
    }
    let lecturers = sessions.iter().filter_map(|session| session.lecturer.as_ref());
    items.extend(lecturers.map(|page| author_chapter(page, scope, errors)));
    items
}

fn has_labs(item: &BookItem) -> bool {
    let BookItem::Chapter(chapter) = item else { return false };
    Page::parse(&chapter.content).blocks.iter().any(|block| block.directive() == Some(Directive::Labs))
}

fn lab_chapter(lab: &LabPage, scope: Scope<'_>, errors: &mut Vec<Text>) -> BookItem {
    let readme = lab.written_in.markdown_file("README");
    let place = lab.chapter();
    let scope =
        Scope { depth: depth(place.as_ref()), lab: Some(lab), lesson: lesson_at(&place, scope), ..scope };
    let root = if scope.contents.is_custom_course() { "" } else { "labs/" };
    let prose = expand(&format!("{root}{}/{readme}", lab.folder), &lab.prose, scope, errors);
    // The title comes from lab.yaml.
    let start = without_title(&Page::parse(&prose).blocks).first().map_or(prose.len(), |block| block.start);
    let prose = &prose[start..];
    let head = scope.templates.render("lab", &head_of(lab, scope));
    let number = lab.number.as_ref().map(|number| format!("<span class=\"number\">{number}</span> "));
    let title = number.unwrap_or_default() + &plain::to_markdown(&lab.name);
    let content = format!("# {title}\n\n{head}\n\n{}{prose}", untranslated_note(lab.written_in, scope));
    chapter(&lab.title, content, &place, &lab.linked_pages, scope, errors)
}

/// The data for the template `lab`, which is the head of a lab's page.
#[derive(Serialize)]
struct LabHead<'a> {
    #[serde(flatten)]
    lab: &'a LabPage,
    /// The page offers the next lab after the last task.
    next: Option<LabLink<'a>>,
}

#[derive(Serialize)]
struct LabLink<'a> {
    title: &'a str,
    href: String,
}

fn head_of<'a>(lab: &'a LabPage, scope: Scope<'a>) -> LabHead<'a> {
    let labs = scope.contents.course.sessions.iter().flat_map(|session| &session.labs);
    let next = labs.skip_while(|other| other.id != lab.id).nth(1);
    let up = "../".repeat(scope.depth);
    let next =
        next.map(|next| LabLink { title: &next.title, href: format!("{up}labs/{}/index.html", next.folder) });
    LabHead { lab, next }
}

fn author_chapter(page: &AuthorPage, scope: Scope<'_>, errors: &mut Vec<Text>) -> BookItem {
    let scope = Scope { depth: depth(page.place.as_ref()), lesson: lesson_at(&page.place, scope), ..scope };
    let content = untranslated_note(page.written_in, scope) + &expand(&page.file, &page.text, scope, errors);
    chapter(&page.title, content, &page.place, &page.linked_pages, scope, errors)
}

/// Returns the lesson that the chapter at this path of the book shows.
fn lesson_at<'a>(place: &str, scope: Scope<'a>) -> Option<&'a Lesson> {
    let address = Path::new(place).with_extension("html");
    scope.contents.syllabus.lessons().find(|lesson| Path::new(&lesson.href()) == address)
}

/// Returns the note for a page that is not in the book's language. The theme's script reads the page's language from it.
fn untranslated_note(written_in: Language, scope: Scope<'_>) -> String {
    let language = scope.templates.language;
    if written_in == language {
        return String::new();
    }
    let note = html_escape(text!("This page has not been translated yet.").for_language(language));
    format!("<p class=\"absent\" lang=\"{language}\" data-written-in=\"{written_in}\">{note}</p>\n\n")
}

/// Creates a chapter that has no file under `src/`. Markdown files that it links to become its subchapters.
fn chapter(
    title: &str,
    content: String,
    place: &str,
    linked_pages: &[LinkedPage],
    scope: Scope<'_>,
    errors: &mut Vec<Text>,
) -> BookItem {
    let mut chapter = Chapter::new(title, content, place, Vec::new());
    chapter.source_path = None;
    for LinkedPage { file, place, text } in linked_pages {
        let content =
            expand(file, text, Scope { depth: depth(place.as_ref()), lesson: None, ..scope }, errors);
        let name = Page::parse(text).title().unwrap_or(file).to_owned();
        let mut below = Chapter::new(&name, content, place, vec![title.to_owned()]);
        below.source_path = None;
        chapter.sub_items.push(below.into());
    }
    chapter.into()
}

/// Number of folders between the book's root and a chapter.
fn depth(place: &Path) -> usize {
    place.components().count() - 1
}

/// Links to the translations of a page. The theme's script moves them to the header.
fn language_switch(page: &Path, contents: &Contents) -> String {
    // The links are part of the page, so that they work without JavaScript.
    let up = "../".repeat(page.components().count());
    let others = contents.languages.iter().filter(|other| **other != contents.language);
    let mut links = Vec::new();
    for other in others {
        let tag = other.code();
        let name = html_escape(&other.name());
        let href = format!("{up}{tag}/{}", page.display());
        links.push(format!(
            r#"<a class="button quiet" href="{href}" lang="{tag}" hreflang="{tag}">{name}</a>"#
        ));
    }
    if links.is_empty() {
        return String::new();
    }
    format!("<div class=\"language-switch\">{}</div>\n\n", links.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample;

    #[test]
    fn the_readme_of_a_lab_loses_its_title_but_a_linked_page_does_not() {
        let mut contents = sample::contents(Language::En);
        let more =
            LinkedPage { file: "more.md".into(), place: "labs/more.md".into(), text: "# More\n".into() };
        contents.course.sessions[0].labs[0].linked_pages.push(more);
        let labs = Chapter::new("", "{{labs}}\n".to_owned(), "index.md", Vec::new());
        let book = complete(Book::new_with_items(vec![labs.into()]), &contents).unwrap();
        let text: String = book.chapters().map(|chapter| chapter.content.as_str()).collect();
        assert!(text.contains("# More\n") && !text.contains("# Repeated"), "{text}");
    }
}
