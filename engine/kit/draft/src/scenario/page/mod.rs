//! Converts a page of a scenario to a part of a lab's README.
//!
//! - `code`: what a student does with a code block. `placeholders`: the addresses of the nodes' ports.
//! - `headings`: fits the headings into a task. `links`: copies the files that a page links to.

mod code;
mod headings;
mod links;
mod placeholders;

use crate::markup::escape;
use crate::markup::scan::{self, Part};
use crate::scenario::reader::Reader;
use crate::scenario::solution::Block;
use headings::Placement;

#[derive(Debug, Default)]
pub(crate) struct ConvertedPage {
    pub markdown: String,
    pub blocks: Vec<Block>,
}

/// Converts a page, and copies the files that it links to.
///
/// `path` is that of the page in the scenario. A first heading that repeats `title` is left out.
pub(crate) fn convert(path: &str, markdown: &str, title: &str, reader: &mut Reader<'_>) -> ConvertedPage {
    let mut writer = Writer { title, pieces: Vec::new(), pending: String::new(), depth: 0 };
    let mut blocks = Vec::new();
    let markdown = placeholders::filled(markdown);
    for (_, part) in scan::parts((1..).zip(markdown.lines().map(str::to_owned))) {
        match part {
            Part::Line(line) => writer.pending += &format!("{line}\n"),
            Part::Code(code) => {
                writer.pending += &code.markdown();
                blocks.extend(code.block());
            }
            Part::DetailsStart { summary } => writer.open_details(&summary),
            Part::Comment(_) => {}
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
