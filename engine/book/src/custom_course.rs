//! Adapts the book to a course other than labkit's own: the author's pages, the labs, and the chapters of labkit that
//! students need.

use std::path::Path;

use mdbook_preprocessor::book::BookItem;
use serde_json::json;

use crate::page::{AuthorPage, CoursePage};
use crate::templates::Templates;

/// The chapters that students of any course need: installation, the student guide and references.
const STUDENT_CHAPTERS: &[&str] = &[
    "playground.md",
    "students/install.md",
    "students/browser.md",
    "students/lab.md",
    "students/resume.md",
    "students/faults.md",
    "students/inspect.md",
    "students/nodes.md",
    "students/serve.md",
    "students/up.md",
    "students/kubectl.md",
    "labs/index.md",
    "reference/commands.md",
    "reference/submission.md",
    "reference/kubectl.md",
];

/// The lab used in the examples of labkit's chapters.
const EXAMPLE_LAB: &str = "kill-the-leader";

/// Whether a folder contains one of the chapters for students.
pub fn has_student_chapters(folder: &Path) -> bool {
    STUDENT_CHAPTERS.iter().any(|kept| Path::new(kept).starts_with(folder))
}

/// Keeps the chapters for students. Their examples use the course's first lab instead, so that students can type them.
pub fn keep_student_chapters(items: Vec<BookItem>, course: &CoursePage) -> Vec<BookItem> {
    let is_kept = |item: &BookItem| match item {
        BookItem::Chapter(chapter) => chapter.path.as_deref().is_some_and(|path| {
            STUDENT_CHAPTERS.iter().any(|kept| path == Path::new(kept))
                || (course.drills.is_some() && path == Path::new("drills.md"))
        }),
        _ => true,
    };
    let mut items = items.into_iter().filter(is_kept).peekable();
    let mut kept = Vec::new();
    while let Some(mut item) = items.next() {
        let is_empty_part =
            !matches!(item, BookItem::Chapter(_)) && !matches!(items.peek(), Some(BookItem::Chapter(_)));
        if let (BookItem::Chapter(chapter), Some(first)) = (&mut item, course.first_lab()) {
            chapter.content = chapter.content.replace(EXAMPLE_LAB, &first.id);
        }
        kept.extend((!is_empty_part).then_some(item));
    }
    kept
}

/// The first page of a course without a README.
pub fn welcome_page(course: &CoursePage, templates: &Templates) -> AuthorPage {
    let text = templates.render("welcome", &json!({"title": course.title}));
    AuthorPage {
        file: "README.md".to_owned(),
        place: "index.md".to_owned(),
        title: course.title.clone(),
        is_untranslated: false,
        text,
        linked_pages: Vec::new(),
    }
}
