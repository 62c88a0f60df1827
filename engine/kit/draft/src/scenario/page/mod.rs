//! Converts a page of a scenario to a part of a lab's README.
//!
//! - `scan`: finds the scenario's own markup, which is not Markdown. `code`: its code blocks.
//! - `headings`: fits the headings into a task. `escape`: keeps text from being taken for HTML or a directive.
//! - `links`: copies the files that a page links to.

mod code;
mod escape;
mod headings;
mod links;
mod scan;

use std::ops::Range;

use crate::scenario::reader::Reader;
use crate::scenario::solution::Block;
use headings::Placement;
use scan::Part;

pub(crate) use escape::literal;

#[derive(Debug, Default)]
pub(crate) struct ConvertedPage {
    pub markdown: String,
    pub blocks: Vec<Block>,
}

/// A range of a text, and what takes its place.
type Replacement = (Range<usize>, String);

/// Converts a page, and copies the files that it links to.
///
/// `path` is that of the page in the scenario. A first heading that repeats `title` is left out.
pub(crate) fn convert(path: &str, markdown: &str, title: &str, reader: &mut Reader<'_>) -> ConvertedPage {
    let mut writer = Writer { title, pieces: Vec::new(), pending: String::new(), depth: 0 };
    let mut blocks = Vec::new();
    for part in scan::parts(markdown) {
        match part {
            Part::Line(line) => writer.pending += &format!("{line}\n"),
            Part::Code(code) => {
                writer.pending += &code.markdown();
                blocks.extend(code.block());
            }
            Part::DetailsStart { summary } => writer.open_details(&summary),
            Part::DetailsEnd => writer.close_details(),
        }
    }
    ConvertedPage { markdown: links::relink(path, &writer.finish(), reader), blocks }
}

struct Writer<'a> {
    title: &'a str,
    /// Blank lines separate them in the page.
    pieces: Vec<String>,
    /// The scenario's Markdown since the last piece.
    pending: String,
    /// The number of open `<details>`.
    depth: usize,
}

impl Writer<'_> {
    fn open_details(&mut self, summary: &str) {
        self.flush();
        if self.depth == 0 {
            self.pieces.push("{{fold}}".to_owned());
        }
        self.pieces.push(format!("<details class=\"fold\"><summary>{}</summary>", escape::summary(summary)));
        self.depth += 1;
    }

    fn close_details(&mut self) {
        self.flush();
        if self.depth > 0 {
            self.pieces.push("</details>".to_owned());
            self.depth -= 1;
        }
    }

    fn flush(&mut self) {
        let placement = if self.depth == 0 { Placement::Open } else { Placement::Folded };
        let fitted = headings::fit(&std::mem::take(&mut self.pending), self.title, placement);
        let escaped = escape::markdown(&fitted);
        let piece = escaped.trim_start_matches('\n').trim_end();
        if !piece.is_empty() {
            self.pieces.push(piece.to_owned());
        }
    }

    fn finish(mut self) -> String {
        self.flush();
        while self.depth > 0 {
            self.close_details();
        }
        self.pieces.join("\n\n")
    }
}

/// Applies replacements to a text. Of those that overlap, only the first one applies.
fn replaced(text: &str, mut replacements: Vec<Replacement>) -> String {
    replacements.sort_by_key(|(range, _)| range.start);
    let mut result = String::new();
    let mut end = 0;
    for (range, new) in replacements {
        if range.start >= end {
            result += &text[end..range.start];
            result += &new;
            end = range.end;
        }
    }
    result + &text[end..]
}
