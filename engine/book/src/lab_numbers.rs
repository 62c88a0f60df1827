//! Links the numbers of labs to their pages: in "lab 2.2", in "labs 2.2, 2.3 and 2.5", and in a table's column "Lab".
//! Any other number may be a version or a measurement, and stays as it is.

use std::ops::Range;
use std::sync::LazyLock;

use pulldown_cmark::{Event, Options, Parser, Tag};
use regex::Regex;

use crate::glossary::{covers, prose};
use crate::page::CoursePage;

const LIST: &str = r"\d+\.\d+(?:\s*(?:,\s*(?:and|or)|and|or|to|[,·~–-]|와|과|부터|또는|및)\s*\d+\.\d+)*";

/// Matches a list of numbers after the word "lab". In Korean, the word may also come last.
static MENTION: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(&format!(r"(?:\b[Ll]abs?\s+|실습\s*){LIST}|{LIST}\s+실습")).expect("the pattern is valid")
});

/// Matches a list of numbers at the start of a cell.
static CELL: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(&format!(r"^\s*{LIST}")).expect("the pattern is valid"));

/// Matches a number with all its parts, so that 2.4.1 is not taken for 2.4.
static NUMBER: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"\d+(?:\.\d+)+").expect("the pattern is valid"));

/// Links the labs that a page mentions. `up` is the relative path from the page's folder to the book's root.
pub(crate) fn link(page: &str, course: &CoursePage, up: &str) -> String {
    let prose = prose(page);
    let mut lists: Vec<Range<usize>> = MENTION.find_iter(page).map(|list| list.range()).collect();
    lists.extend(in_tables(page));
    lists.sort_by_key(|list| list.start);
    let replace = |found: &regex::Captures<'_>| {
        let (number, at) = (&found[0], found.get_match().start());
        let mut labs = course.sessions.iter().flat_map(|session| &session.labs);
        let is_mention = covers(&lists, at) && covers(&prose, at);
        match labs.find(|lab| is_mention && lab.number.as_deref() == Some(number)) {
            Some(lab) => format!("[{number}](<{up}{}>)", lab.chapter()),
            None => number.to_owned(),
        }
    };
    NUMBER.replace_all(page, replace).into_owned()
}

/// Finds the lists of numbers in the columns of labs.
fn in_tables(page: &str) -> Vec<Range<usize>> {
    let (mut lists, mut is_lab_column, mut column) = (Vec::new(), Vec::new(), 0);
    for (event, range) in Parser::new_ext(page, Options::ENABLE_TABLES).into_offset_iter() {
        match event {
            Event::Start(Tag::TableHead) => (is_lab_column, column) = (Vec::new(), 0),
            Event::Start(Tag::TableRow) => column = 0,
            Event::Start(Tag::TableCell) => {
                let cell = &page[range.clone()];
                match is_lab_column.get(column) {
                    None => {
                        is_lab_column.push(["lab", "labs", "실습"].contains(&&*cell.trim().to_lowercase()))
                    }
                    Some(true) => {
                        lists.extend(CELL.find(cell).map(|list| range.start..range.start + list.end()))
                    }
                    Some(false) => {}
                }
                column += 1;
            }
            _ => {}
        }
    }
    lists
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
