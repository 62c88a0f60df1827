//! A page in Markdown, such as a lab's README, parsed into blocks. The loader, the book, the terminal and handouts all
//! use these blocks, so they agree on where a section or a code block ends.
//!
//! - `parse`: finds the blocks, and the part of the page that each directive applies to.
//! - `directive`: the directives, such as `{{task ID}}`, and who sees each.
//! - `comments`: the author's comments, which no renderer shows. `front_matter`: the YAML before the text.
//! - `links`: the links and images. `inline`: a line without its markup.
//! - `lab_text`: the hints and other texts that a page defines for its lab.
//! - `quiz`: the parts of a quiz. `mentions`: `{{lab 2.4}}` and `{{session 2}}` within a text.
//!
//! Invariant: the blocks cover the page, so a page from which nothing is left out keeps its text.

mod comments;
mod directive;
mod front_matter;
mod inline;
mod lab_text;
mod links;
mod mentions;
mod parse;
mod quiz;
#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::ops::Range;

use labkit_text::Text;

use directive::Shown;

pub use directive::{Directive, Host, Reader, answer_command};
pub use front_matter::split_front_matter;
pub(crate) use front_matter::without_front_matter;
pub use inline::without_markup;
pub use lab_text::LabText;
pub use links::{Link, within};
pub use mentions::{Mention, mentions, without_mentions};
pub(crate) use mentions::{Renamed, is_number, renumber};
pub use parse::OPTIONS as MARKDOWN_OPTIONS;
pub use quiz::{PlacedQuiz, Quiz, QuizId, QuizOption};

#[derive(Debug)]
pub struct Page<'a> {
    pub text: &'a str,
    pub blocks: Vec<Block<'a>>,
    /// In the order of the text.
    pub links: Vec<Link>,
    /// The author's comments, in the order of the text.
    comments: Vec<comments::Comment>,
    /// Directives that have no effect where they are, each with the reason.
    pub(crate) misplaced: Vec<(Range<usize>, Text)>,
}

/// One or more whole lines of a page.
#[derive(Debug, Clone)]
pub struct Block<'a> {
    pub kind: Kind<'a>,
    /// The lines, with their line endings.
    pub source: Cow<'a, str>,
    /// Byte offset in the page.
    pub start: usize,
    /// The bytes of the block. For a directive, this includes what it applies to: its section, code block or quotation.
    pub scope: Range<usize>,
}

#[derive(Debug, Clone, PartialEq)]
pub enum Kind<'a> {
    Blank,
    /// A line of a paragraph, of a list or of HTML.
    Prose,
    /// A line of a quotation, with its `>`.
    Quote,
    /// The start of a section. A heading in a quotation, in a list or in HTML does not start one.
    Heading {
        level: usize,
        text: &'a str,
    },
    /// `language` is the text after the opening fence. An indented block has none.
    Code {
        language: Option<String>,
        code: String,
    },
    /// The cells of each row, beginning with the header.
    Table(Vec<Vec<&'a str>>),
    Directive(Directive<'a>),
    /// A directive that lacks its argument or its blocks, with the reason.
    Invalid(Text),
    /// The name of a directive that does not exist.
    Unknown(&'a str),
}

impl<'a> Page<'a> {
    /// Returns the text of the first top-level heading.
    pub fn title(&self) -> Option<&'a str> {
        self.blocks.iter().find_map(|block| match block.kind {
            Kind::Heading { level: 1, text } => Some(text),
            _ => None,
        })
    }

    /// Returns the language and the code of each fenced block.
    pub fn fenced_code(&self) -> impl Iterator<Item = (&str, &str)> {
        self.blocks.iter().filter_map(Block::fenced_code)
    }

    /// Returns the blocks that a reader sees.
    pub fn blocks_for(&self, reader: Reader) -> Vec<Block<'a>> {
        let directives: Vec<&Block<'a>> =
            self.blocks.iter().filter(|block| block.directive().is_some()).collect();
        let mut kept: Vec<Block<'a>> = Vec::new();
        for (index, block) in self.blocks.iter().enumerate() {
            if reader == Reader::Exam && is_heading_of_answers(block, &self.blocks[index + 1..]) {
                continue;
            }
            let enclosing = directives.iter().filter(|directive| directive.scope.contains(&block.start));
            let shown = enclosing.filter_map(|outer| Some(outer.directive()?.shown_to(reader))).min();
            if let Some(visible) = block.visible_part(shown.unwrap_or(Shown::All)) {
                kept.push(visible);
            } else if kept.last().is_some_and(|last| last.kind != Kind::Blank) {
                // The blocks on both sides of the gap must not run together.
                kept.push(Block { kind: Kind::Blank, source: "\n".into(), ..block.clone() });
            }
        }
        if reader == Reader::Exam {
            truncate_after_last_task(&mut kept);
        }
        kept
    }

    /// Returns the page as a reader gets it.
    pub fn markdown_for(&self, reader: Reader) -> String {
        self.blocks_for(reader).iter().map(|block| &*block.source).collect()
    }
}

/// Whether a block is a heading right above `{{afterwards}}`, other than the title. It may give the answer away.
fn is_heading_of_answers(block: &Block<'_>, later: &[Block<'_>]) -> bool {
    let next = later.iter().find(|next| next.kind != Kind::Blank);
    matches!(block.kind, Kind::Heading { level: 2.., .. })
        && next.and_then(Block::directive) == Some(Directive::Afterwards)
}

/// Removes the sections after the last task, which usually explain the answers.
fn truncate_after_last_task(blocks: &mut Vec<Block<'_>>) {
    let Some(last) = blocks.iter().rposition(|block| block.task().is_some()) else { return };
    blocks.truncate(last + up_to_next_section(&blocks[last..]).len());
    while blocks.last().is_some_and(|block| block.kind == Kind::Blank) {
        blocks.pop();
    }
}

impl<'a> Block<'a> {
    /// Returns the block as a reader gets it, or `None` if it is hidden.
    fn visible_part(&self, shown: Shown) -> Option<Block<'a>> {
        match (shown, &self.kind) {
            (Shown::All, _) | (Shown::Directive, Kind::Directive(_)) => Some(self.clone()),
            (Shown::Nothing | Shown::Directive, _) | (Shown::Question, Kind::Directive(_) | Kind::Quote) => {
                None
            }
            (Shown::Question, _) => {
                let mut block = self.clone();
                // The mark of an option would show the right answer.
                if let Some((_, text)) = self.option() {
                    block.source = format!("- {text}\n").into();
                }
                Some(block)
            }
        }
    }

    pub fn directive(&self) -> Option<Directive<'a>> {
        if let Kind::Directive(directive) = self.kind { Some(directive) } else { None }
    }

    /// Returns the id of the task that begins here.
    pub fn task(&self) -> Option<&'a str> {
        if let Some(Directive::Task(id)) = self.directive() { Some(id) } else { None }
    }

    /// The bytes of the block in the page, without the white space around it.
    pub(crate) fn trimmed_span(&self) -> Range<usize> {
        let end = self.start + self.source.trim_end().len();
        end - self.source.trim().len()..end
    }

    /// Whether the line begins with a `<details>` element.
    pub fn opens_details(&self) -> bool {
        self.kind == Kind::Prose && self.source.trim_start().starts_with("<details")
    }

    /// Returns the language and the code of a fenced block.
    pub fn fenced_code(&self) -> Option<(&str, &str)> {
        if let Kind::Code { language, code } = &self.kind { Some((language.as_ref()?, code)) } else { None }
    }

    /// Returns the source, without the `>` if this is a line of a quotation.
    pub fn unquoted(&self) -> &str {
        if self.kind == Kind::Quote
            && let Some(line) = self.source.trim_start().strip_prefix('>')
        {
            return line.strip_prefix(' ').unwrap_or(line);
        }
        &self.source
    }

    /// Reads an option of a quiz, such as `- [x] blue`. Returns whether it is marked as right, and its text.
    pub fn option(&self) -> Option<(bool, &str)> {
        if self.kind != Kind::Prose {
            return None;
        }
        let item = self.source.strip_prefix(['-', '*', '+'])?;
        let (mark, text) = item.trim_start().strip_prefix('[')?.split_once(']')?;
        matches!(mark, "" | " " | "x" | "X").then(|| (mark.eq_ignore_ascii_case("x"), text.trim()))
    }
}

/// Splits blocks before each task. The part before the first task has no id.
pub fn by_task<'a, 'b>(blocks: &'b [Block<'a>]) -> impl Iterator<Item = (Option<&'a str>, &'b [Block<'a>])> {
    blocks.chunk_by(|_, next| next.task().is_none()).map(|part| (part[0].task(), part))
}

/// Returns the blocks before the first heading of level 1 or 2, which ends a task.
pub fn up_to_next_section<'a, 'b>(blocks: &'b [Block<'a>]) -> &'b [Block<'a>] {
    blocks.split(|block| matches!(block.kind, Kind::Heading { level: ..=2, .. })).next().unwrap_or_default()
}

/// Skips the top-level heading that a page begins with, if it has one.
pub fn without_title<'a, 'b>(blocks: &'b [Block<'a>]) -> &'b [Block<'a>] {
    match blocks.iter().position(|block| block.kind != Kind::Blank) {
        Some(first) if matches!(blocks[first].kind, Kind::Heading { level: 1, .. }) => &blocks[first + 1..],
        _ => blocks,
    }
}
