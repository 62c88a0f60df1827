//! Links the numbers of labs to their pages, as in "lab 2.2".

use labkit_course::page::lab_numbers;

use crate::glossary::{covers, prose};
use crate::page::CoursePage;

/// Links the labs that a page mentions. `up` is the relative path from the page's folder to the book's root.
pub(crate) fn link(page: &str, course: &CoursePage, up: &str) -> String {
    let (prose, mut linked) = (prose(page), page.to_owned());
    for span in lab_numbers(page).into_iter().rev().filter(|span| covers(&prose, span.start)) {
        let (number, mut labs) =
            (&page[span.clone()], course.sessions.iter().flat_map(|session| &session.labs));
        if let Some(lab) = labs.find(|lab| lab.number.as_deref() == Some(number)) {
            linked.replace_range(span, &format!("[{number}](<{up}{}>)", lab.chapter()));
        }
    }
    linked
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Language, sample};

    /// In `expected`, `@` is short for the link to lab 2.4.
    #[track_caller]
    fn check(page: &str, expected: &str) {
        let linked = link(page, &sample::contents(Language::En).course, "../");
        assert_eq!(linked, expected.replace('@', "[2.4](<../labs/session-2/kill-the-leader/index.md>)"));
    }

    #[test]
    fn numbers_of_labs_become_links() {
        check("See lab 2.4. Labs\n2.3, 2.4 and 2.4 take 2.4 s.", "See lab @. Labs\n2.3, @ and @ take 2.4 s.");
        check("실습 2.4와 2.4를, 2.4 실습에서", "실습 @와 @를, @ 실습에서");
        check("| Lab | s |\n|-|-|\n| 2.1, 2.4 | 2.4 |\n", "| Lab | s |\n|-|-|\n| 2.1, @ | 2.4 |\n");
    }

    #[test]
    fn other_numbers_code_headings_and_links_stay_as_they_are() {
        for page in
            ["etcd 2.4, lab 2.41, lab 2.4.1", "# Lab 2.4\n\n`lab 2.4` [lab 2.4](a.md)\n\n```\nlab 2.4\n```\n"]
        {
            check(page, page);
        }
    }
}
