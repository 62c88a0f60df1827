//! Links each `{{lab 2.2}}` to the page of that lab.

use labkit_course::page::{Mention, mentions};

use crate::glossary::{covers, prose};
use crate::page::CoursePage;

/// Links the labs that a page mentions. Where there can be no link, a mention becomes its number. `up` is the relative path
/// from the page's folder to the book's root.
pub(crate) fn link(page: &str, course: &CoursePage, up: &str) -> String {
    let prose = prose(page);
    let mut linked = page.to_owned();
    for Mention { span, number } in mentions(page).into_iter().rev() {
        let mut labs = course.sessions.iter().flat_map(|session| &session.labs);
        match labs.find(|lab| lab.number.as_deref() == Some(number)) {
            Some(lab) if covers(&prose, span.start) => {
                linked.replace_range(span, &format!("[{number}](<{up}{}>)", lab.chapter()));
            }
            _ => linked.replace_range(span, number),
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
    fn mentions_of_labs_become_links() {
        check("Labs {{lab 9.9}} and {{lab 2.4}} take 2.4 s.", "Labs 9.9 and @ take 2.4 s.");
        check("| Lab | s |\n|-|-|\n| {{lab 2.4}} | 2.4 |\n", "| Lab | s |\n|-|-|\n| @ | 2.4 |\n");
    }

    #[test]
    fn headings_links_and_code_get_no_link() {
        check("# Lab {{lab 2.4}}\n\n[lab {{lab 2.4}}](a.md)", "# Lab 2.4\n\n[lab 2.4](a.md)");
        check("`{{lab 2.4}}`", "`{{lab 2.4}}`");
    }
}
