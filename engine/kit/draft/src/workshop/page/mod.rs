//! Writes the page of a lesson: the author's text, with the commands as a reader can enter them, and with the tasks.
//!
//! - `code`: the code blocks. `links`: the links, and the files that they lead to.

mod code;
pub(super) mod links;

use std::sync::LazyLock;

use labkit_workbench::MAY_FAIL;
use regex::{Captures, Regex};

use super::goals::Task;
use super::lesson::{Lesson, Piece};
use super::trial::Trial;
use crate::markup::{addresses, escape, pattern};

/// Stands for labkit's own markup while the author's is escaped. Unicode keeps it for private use.
const MARK: char = '\u{e000}';

static MARKED: LazyLock<Regex> = LazyLock::new(|| pattern(&format!(r"{MARK}(\d+){MARK}")));
static LIST_ITEM: LazyLock<Regex> = LazyLock::new(|| pattern(r"^\s*(?:[-*+]|\d+[.)])(?: {1,4}|$)"));

/// How a reader uses a page.
#[derive(Clone, Copy)]
pub(super) enum Usage<'a> {
    Lab(&'a [Task]),
    /// The commands run in a playground.
    Playground,
    Reading,
}

#[derive(Default)]
struct Writer {
    markdown: String,
    marks: Vec<String>,
    /// The indentation of the content of the current item of a list.
    list_indent: usize,
    /// The number of open `<details>`.
    depth: usize,
}

/// The links of the result still are those of the workshop.
pub(super) fn write(lesson: &Lesson, trial: &Trial, usage: Usage<'_>) -> String {
    let mut writer = Writer::default();
    writer.begin_section(0, usage);
    for piece in &lesson.pieces {
        match piece {
            Piece::Text { text, .. } => writer.add_text(text),
            Piece::Heading { level, text, section } => {
                writer.add_text("");
                writer.add_text(&format!("{} {text}", "#".repeat(*level)));
                writer.begin_section(*section, usage);
            }
            Piece::Code { code, snippets } => {
                let is_in_list = code.prefix.starts_with([' ', '\t']) && !code.prefix.contains('>');
                let indent = " ".repeat(if is_in_list { writer.list_indent } else { 0 });
                for block in code::blocks(lesson, trial, code, snippets.clone()) {
                    writer.add_block(&indent, &block);
                }
            }
            Piece::DetailsStart { summary } => {
                writer.depth += 1;
                writer.add_mark(
                    "",
                    format!("<details class=\"fold\"><summary>{}</summary>", escape::summary(summary)),
                );
            }
            Piece::DetailsEnd => writer.close_details(),
        }
    }
    while writer.depth > 0 {
        writer.close_details();
    }
    format!("# {}\n\n{}\n", escape::literal(&lesson.title), writer.finish().trim())
}

impl Writer {
    fn begin_section(&mut self, section: usize, usage: Usage<'_>) {
        match usage {
            Usage::Lab(tasks) if let Some(task) = tasks.iter().find(|task| task.section == section) => {
                self.add_mark("", format!("{{{{task {}}}}}", task.id));
            }
            Usage::Playground if section == 0 => self.add_mark("", "{{playground}}".to_owned()),
            _ => {}
        }
    }

    fn add_text(&mut self, line: &str) {
        if line.trim().is_empty() {
            return self.end_paragraph();
        }
        let indent = line.len() - line.trim_start().len();
        // Text that has lost its list would become code.
        let line =
            if self.list_indent == 0 && self.markdown.ends_with("\n\n") { line.trim_start() } else { line };
        match LIST_ITEM.find(line) {
            Some(item) => self.list_indent = item.len(),
            None if indent == 0 && self.markdown.ends_with("\n\n") => self.list_indent = 0,
            None => {}
        }
        self.markdown.extend([&line.replace(MARK, ""), "\n"]);
    }

    fn add_block(&mut self, indent: &str, block: &code::Block) {
        if block.may_fail {
            self.add_mark(indent, MAY_FAIL.to_owned());
        }
        self.end_paragraph();
        self.markdown += &crate::markup::code::fenced(indent, &block.language, &block.text.replace(MARK, ""));
        self.end_paragraph();
        self.list_indent = indent.len();
    }

    fn close_details(&mut self) {
        self.depth -= 1;
        self.add_mark("", "</details>".to_owned());
    }

    fn add_mark(&mut self, indent: &str, markup: String) {
        self.end_paragraph();
        self.markdown += &format!("{indent}{MARK}{}{MARK}\n\n", self.marks.len());
        self.marks.push(markup);
        self.list_indent = indent.len();
    }

    fn end_paragraph(&mut self) {
        if !self.markdown.ends_with("\n\n") {
            self.markdown.push('\n');
        }
    }

    fn finish(self) -> String {
        let markup = |mark: &Captures<'_>| {
            mark[1].parse().ok().and_then(|index: usize| self.marks.get(index)).cloned().unwrap_or_default()
        };
        MARKED.replace_all(&escape::markdown(&addresses::linked(&self.markdown)), markup).into_owned()
    }
}
