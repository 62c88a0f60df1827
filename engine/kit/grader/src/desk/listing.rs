//! The files of a submission as numbered lines, with the differences marked.

use std::path::Path;

use labkit_notation::document::to_text;
use labkit_submissions::manifests::FoundManifests;
use serde::Serialize;

const FILES_MAX: usize = 60;

/// Of the later lines of a file, only those near a mark are shown.
const LINES_MAX: usize = 300;
const CONTEXT_LINES: usize = 5;

/// In characters.
const LINE_LENGTH_MAX: usize = 240;

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Listing {
    pub path: String,
    pub lines: Vec<ListingLine>,
    /// The number of lines that are left out.
    pub omitted: usize,
    pub is_marked: bool,
}

#[derive(Debug, Serialize)]
pub struct ListingLine {
    pub number: usize,
    /// Without control characters.
    pub text: String,
    /// The numbers of the differences at this line.
    pub marks: Vec<usize>,
}

/// Lists the manifests in a folder or a ZIP file, the marked ones first. `places` has `FILE:LINE` with a difference's number.
pub(super) fn of(path: &Path, places: &[(&str, usize)]) -> Vec<Listing> {
    let files = FoundManifests::at(path).files;
    let listed = files
        .iter()
        .filter_map(|file| Some(of_text(&file.path, &to_text(file.content.as_ref().ok()?).text, places)));
    let mut listings: Vec<Listing> = listed.collect();
    listings.sort_by_key(|listing| {
        listing.lines.iter().flat_map(|line| line.marks.iter().copied()).min().unwrap_or(usize::MAX)
    });
    listings.truncate(FILES_MAX);
    listings
}

pub(super) fn of_text(path: &str, text: &str, places: &[(&str, usize)]) -> Listing {
    let in_file = |(place, mark): &(&str, usize)| {
        Some((place.strip_prefix(path)?.strip_prefix(':')?.parse().ok()?, *mark))
    };
    let marks: Vec<(usize, usize)> = places.iter().filter_map(in_file).collect();
    let is_shown = |(number, _): &(usize, &str)| {
        *number <= LINES_MAX || marks.iter().any(|(line, _)| line.abs_diff(*number) <= CONTEXT_LINES)
    };
    let line = |(number, text): (usize, &str)| ListingLine {
        number,
        text: printable(text),
        marks: marks.iter().filter(|(line, _)| *line == number).map(|(_, mark)| *mark).collect(),
    };
    let lines: Vec<ListingLine> = (1..).zip(text.lines()).filter(is_shown).map(line).collect();
    Listing {
        path: printable(path),
        omitted: text.lines().count() - lines.len(),
        lines,
        is_marked: !marks.is_empty(),
    }
}

fn printable(line: &str) -> String {
    let mut shown: String = line
        .chars()
        .take(LINE_LENGTH_MAX)
        .map(|letter| if letter.is_control() { ' ' } else { letter })
        .collect();
    if line.chars().nth(LINE_LENGTH_MAX).is_some() {
        shown.push('…');
    }
    shown
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_huge_file_is_cut_but_keeps_its_marks() {
        let text = format!("\u{1b}[2J{}\n", "x".repeat(1000)).repeat(5000);
        let listing = of_text("a.yaml", &text, &[("a.yaml:4000", 2), ("b.yaml:1", 3)]);
        assert_eq!((listing.lines.len(), listing.omitted), (311, 4689));
        let marked = Vec::from_iter(listing.lines.iter().filter(|line| !line.marks.is_empty()));
        assert_eq!((marked.len(), marked[0].number, &marked[0].marks[..]), (1, 4000, &[2][..]));
        assert!(marked[0].text.starts_with(" [2Jx") && marked[0].text.ends_with("x…"));
    }
}
