//! Adapts the book to a course other than labkit's own: the author's pages, the labs, and the chapters of labkit that
//! students need.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use labkit_course::page::{Page, within};
use mdbook_preprocessor::book::{Book, BookItem};
use serde_json::json;

use crate::page::{AuthorPage, CoursePage};
use crate::templates::Templates;

/// The chapters that students of any course need: installation, the student guide and references.
const STUDENT_CHAPTERS: &[&str] = &[
    "playground.md",
    "students/install.md",
    "students/browser.md",
    "students/my-work.md",
    "students/class.md",
    "students/lab.md",
    "students/resume.md",
    "students/faults.md",
    "students/inspect.md",
    "students/nodes.md",
    "students/up.md",
    "students/programs.md",
    "students/kubectl.md",
    "labs/index.md",
    "reference/commands.md",
    "reference/submission.md",
    "reference/kubectl.md",
    "reference/programs.md",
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
                || (course.exam.is_some() && path == Path::new("exam.md"))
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
        if !is_empty_part {
            kept.push(item);
        }
    }
    kept
}

/// Turns the links from labkit's chapters to pages that the book omits into plain text.
pub fn unlink_omitted_pages(book: &mut Book) {
    let pages: BTreeSet<PathBuf> = book.chapters().filter_map(|chapter| chapter.path.clone()).collect();
    book.for_each_chapter_mut(|chapter| {
        let Some(folder) = chapter.source_path.as_deref().and_then(Path::parent) else { return };
        for link in Page::parse(&chapter.content).links.into_iter().rev() {
            let target = link.file().and_then(|file| within(&folder.to_string_lossy(), &file));
            if target.is_some_and(|target| target.ends_with(".md") && !pages.contains(Path::new(&target))) {
                for markup in link.markup.into_iter().flatten().rev() {
                    chapter.content.replace_range(markup, "");
                }
            }
        }
    });
}

/// The first page of a course without a README.
pub fn welcome_page(course: &CoursePage, templates: &Templates) -> AuthorPage {
    let text = templates.render("welcome", &json!({"title": course.title}));
    AuthorPage {
        file: "README.md".to_owned(),
        place: "index.md".to_owned(),
        title: course.title.clone(),
        written_in: templates.language,
        text,
        linked_pages: Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use mdbook_preprocessor::book::Chapter;

    use crate::chapters::{Contents, complete};
    use crate::{Language, sample};

    #[test]
    fn a_course_without_an_exam_has_no_page_for_it() {
        let exam = Chapter::new("", "{{exam}}\n".to_owned(), "exam.md", Vec::new());
        assert_eq!(
            super::keep_student_chapters(vec![exam.into()], &sample::contents(Language::En).course),
            []
        );
    }

    #[test]
    fn a_link_to_an_omitted_chapter_keeps_only_its_text() {
        let kept = "[b](../playground.md#b) ![c](c.png) `[d](d.md)` [e](https://e.example/e.md)\n";
        let chapter = |path, text: &str| Chapter::new("", text.to_owned(), path, Vec::new()).into();
        let text = format!("[`a`\nz](../contributors/architecture.md#a) {kept}");
        let chapters =
            [("labs/index.md", &*text), ("playground.md", ""), ("contributors/architecture.md", "")];
        let book = super::Book::new_with_items(chapters.map(|(path, text)| chapter(path, text)).into());
        let contents = Contents { pages: Some(Vec::new()), ..sample::contents(Language::En) };
        let book = complete(book, &contents).unwrap();
        let text = &book.chapters().next().unwrap().content;
        assert!(text.ends_with(&format!("`a`\nz {kept}")), "{text}");
    }
}
