//! Writes the blocks of a page as plain text. A paragraph is one line, which the screen wraps, and code is indented.

use labkit_course::page::{Block, Directive, Kind, Page, Quiz, answer_command, without_markup};
use labkit_screen::layout::{aligned, columns, list_marker};
use labkit_text::{Language, Text, text};

use super::{Folds, mermaid};
use crate::protocol::replies::{QuizOptionView, QuizView};

const CODE_INDENT: &str = "    ";

/// A wider table becomes a list, because the rows of a table cannot be wrapped.
const TABLE_COLUMNS_MAX: usize = 80 - CODE_INDENT.len();

/// Collects the paragraphs of a text, and the links in them.
pub(super) struct Writer {
    language: Language,
    /// Blank lines separate them in the text.
    paragraphs: Vec<String>,
    /// The targets of the links, which follow the text as footnotes.
    links: Vec<String>,
}

impl Writer {
    pub fn new(language: Language) -> Writer {
        Writer { language, paragraphs: Vec::new(), links: Vec::new() }
    }

    /// Returns the text, followed by its footnotes.
    pub fn finish(mut self) -> String {
        let footnote = |(target, number): (&String, usize)| {
            let path = target.trim_start_matches("../");
            let place = if target.contains(':') { Text::plain(path) } else { text!("In the book: {path}") };
            format!(" [{number}] {}", place.for_language(self.language))
        };
        let footnotes: Vec<String> = self.links.iter().zip(1..).map(footnote).collect();
        self.paragraphs.push(footnotes.join("\n"));
        self.paragraphs.retain(|paragraph| !paragraph.is_empty());
        self.paragraphs.join("\n\n")
    }

    /// Adds a paragraph for each block, or for each run of lines of prose.
    pub fn blocks(&mut self, blocks: &[Block<'_>], objectives: &[Text], folds: Folds) {
        let is_line = |block: &Block<'_>| matches!(block.kind, Kind::Prose | Kind::Quote);
        let mut open_question = None;
        for run in blocks.chunk_by(|one, next| is_line(one) && one.kind == next.kind) {
            let paragraph = match &run[0].kind {
                Kind::Directive(Directive::Question(id)) => {
                    open_question = Some(*id);
                    continue;
                }
                Kind::Prose => match open_question.take() {
                    Some(id) => format!("{}\n{CODE_INDENT}{}", self.prose(run), answer_command(id)),
                    None => self.prose(run),
                },
                Kind::Quote => self.quotation(run),
                Kind::Heading { text, .. } => {
                    let title = self.inline(text);
                    format!("{title}\n{}", "─".repeat(columns(&title).min(TABLE_COLUMNS_MAX)))
                }
                Kind::Code { language: Some(language), code } if language == "mermaid" => {
                    mermaid::arrows(code).unwrap_or_else(|| self.figure())
                }
                Kind::Code { code, .. } => indented(code.lines()),
                Kind::Table(rows) => self.table(rows),
                Kind::Directive(Directive::Objectives) => self.objectives(objectives),
                Kind::Directive(Directive::Figure { .. } | Directive::Timeline) => self.figure(),
                Kind::Directive(Directive::Fold) if folds == Folds::Closed => {
                    self.notice(&text!("(To see the commands, run `labkit task --commands`.)"))
                }
                Kind::Directive(Directive::Runbook) => {
                    self.notice(&text!("To see how it should work, run `labkit task --runbook`."))
                }
                _ => continue,
            };
            self.paragraphs.push(paragraph);
        }
    }

    /// Says how to reach the node on which the student works.
    pub fn login(&mut self, node: &str) {
        let advice = text!(
            "Do this lab on the node {node}: run `labkit node {node}`. To use labkit's commands, such as `labkit check`, return with `exit`."
        );
        self.paragraphs.push(advice.in_language(self.language));
    }

    /// Writes a quiz without its outcome.
    pub fn quiz(&mut self, number: usize, quiz: &Quiz) {
        let question = self.nested(&quiz.question).join("\n\n");
        let heading = text!("Quiz {number} (no points)").in_language(self.language);
        let options: Vec<String> = self.options(quiz).into_iter().map(|option| option.text).collect();
        let how = if options.is_empty() {
            text!("To see the outcome, give your prediction: `labkit quiz {number} TEXT`")
        } else {
            text!("To see the outcome, choose an option. For example: `labkit quiz {number} a`")
        };
        self.paragraphs.extend([
            format!("{heading}\n{question}"),
            options.join("\n"),
            how.in_language(self.language),
        ]);
    }

    /// Writes the question of a quiz, its right options and its outcome.
    pub fn solved_quiz(&mut self, quiz: &Quiz) {
        self.blocks(&Page::parse(&quiz.question).blocks, &[], Folds::Open);
        for option in quiz.options.iter().filter(|option| option.is_right) {
            let answer = format!("✓ {}", self.inline(&option.text));
            self.paragraphs.push(answer);
        }
        self.blocks(&Page::parse(&quiz.outcome).blocks, &[], Folds::Open);
    }

    /// Labels the options of a quiz with the letters a to z, and any further ones with their numbers.
    fn options(&mut self, quiz: &Quiz) -> Vec<QuizOptionView> {
        let letters = ('a'..='z').map(String::from).chain((27..).map(|number: usize| number.to_string()));
        let mut options = Vec::new();
        for (option, letter) in quiz.options.iter().zip(letters) {
            let text = format!("{letter}) {}", self.inline(&option.text));
            options.push(QuizOptionView { letter, text, is_right: option.is_right });
        }
        options
    }

    /// Returns the paragraphs of Markdown that is inside another block.
    fn nested(&mut self, markdown: &str) -> Vec<String> {
        let start = self.paragraphs.len();
        self.blocks(&Page::parse(markdown).blocks, &[], Folds::Open);
        self.paragraphs.split_off(start)
    }

    /// Removes the markup of a line. Each link to another page becomes the number of a footnote.
    fn inline(&mut self, line: &str) -> String {
        without_markup(line, |target| {
            if target.is_empty() || target.starts_with('#') || target.starts_with("data:") {
                return String::new();
            }
            self.links.push(target.to_owned());
            format!("[{}]", self.links.len())
        })
    }

    /// Joins the lines of a paragraph, or of each item of a list.
    fn prose(&mut self, blocks: &[Block<'_>]) -> String {
        /// A paragraph or an item of a list, with its lines joined.
        struct Item {
            /// The indent and the marker. Empty for a paragraph.
            prefix: String,
            markdown: String,
        }

        let mut items: Vec<Item> = Vec::new();
        for block in blocks {
            let line = block.source.trim();
            if let Some(marker) = list_marker(line) {
                let indent = if block.source.starts_with([' ', '\t']) { "  " } else { "" };
                let prefix = format!("{indent}{}", marker.replace(['*', '+'], "-"));
                items.push(Item { prefix, markdown: line[marker.len()..].to_owned() });
            } else if let Some(item) = items.last_mut() {
                item.markdown.extend([" ", line]);
            } else {
                items.push(Item { prefix: String::new(), markdown: line.to_owned() });
            }
        }
        let lines: Vec<String> =
            items.into_iter().map(|item| item.prefix + &self.inline(&item.markdown)).collect();
        lines.join("\n")
    }

    fn quotation(&mut self, blocks: &[Block<'_>]) -> String {
        // Only one level is kept, so that a line of many `>` cannot exhaust the stack.
        let unquoted = blocks.iter().map(|block| match block.unquoted() {
            line if line.trim_start().starts_with('>') => line.trim_start_matches(['>', ' ', '\t']),
            line => line,
        });
        let markdown: String = unquoted.collect();
        let text = self.nested(&markdown).join("\n\n");
        let quoted = |line: &str| {
            if line.is_empty() || line.starts_with(' ') { line.to_owned() } else { format!("> {line}") }
        };
        text.lines().map(quoted).collect::<Vec<_>>().join("\n")
    }

    /// Formats a table. A table of two columns reads well as a list. A wider one keeps its columns if they fit.
    fn table(&mut self, rows: &[Vec<&str>]) -> String {
        let mut cells = Vec::new();
        for row in rows {
            cells.push(row.iter().map(|cell| self.inline(&cell.replace("\\|", "|"))).collect::<Vec<_>>());
        }
        // The columns already set code apart.
        let bare = |row: &Vec<String>| row.iter().map(|cell| cell.replace('`', "")).collect::<Vec<_>>();
        let mut lines = aligned(&cells.iter().map(bare).collect::<Vec<_>>(), usize::MAX);
        let width = lines.iter().map(|line| columns(line)).max().unwrap_or(0);
        if cells[0].len() > 2 && width <= TABLE_COLUMNS_MAX {
            lines.insert(1, "─".repeat(width));
            return indented(lines.iter().map(String::as_str));
        }
        cells[1..].iter().map(|row| list_item(row, &cells[0])).collect::<Vec<_>>().join("\n")
    }

    fn objectives(&mut self, objectives: &[Text]) -> String {
        if objectives.is_empty() {
            return String::new();
        }
        let language = self.language;
        let mut list = text!("Learning objectives").in_language(language);
        for objective in objectives {
            list += &format!("\n- {}", self.inline(objective.for_language(language)));
        }
        list
    }

    fn figure(&self) -> String {
        self.notice(&text!("(The lab's page has a figure here. To see your own run, use `labkit timeline`.)"))
    }

    /// Returns a notice, unless the previous paragraph is the same notice.
    fn notice(&self, notice: &Text) -> String {
        let notice = notice.in_language(self.language);
        let previous = self.paragraphs.iter().rfind(|paragraph| !paragraph.is_empty());
        if previous == Some(&notice) { String::new() } else { notice }
    }
}

pub(super) fn quiz_view(language: Language, number: usize, quiz: &Quiz, is_current: bool) -> QuizView {
    let mut asked = Writer::new(language);
    let mut outcome = Writer::new(language);
    asked.quiz(number, quiz);
    let options = outcome.options(quiz);
    outcome.blocks(&Page::parse(&quiz.outcome).blocks, &[], Folds::Open);
    QuizView { number, is_current, text: asked.finish(), options, outcome: outcome.finish() }
}

/// Returns a quiz whose text is only its question and its options.
pub fn quiz_for_review(language: Language, number: usize, quiz: &Quiz) -> QuizView {
    let view = quiz_view(language, number, quiz, true);
    let options: Vec<&str> = view.options.iter().map(|option| option.text.as_str()).collect();
    let mut question = Writer::new(language);
    question.blocks(&Page::parse(&quiz.question).blocks, &[], Folds::Open);
    question.paragraphs.push(options.join("\n"));
    QuizView { text: question.finish(), ..view }
}

fn indented<'a>(lines: impl Iterator<Item = &'a str>) -> String {
    lines.map(|line| format!("{CODE_INDENT}{line}").trim_end().to_owned()).collect::<Vec<_>>().join("\n")
}

/// Turns a table row into a list item, which names the columns if there are more than two.
fn list_item(row: &[String], header: &[String]) -> String {
    if row.len() <= 2 {
        return format!("- {}", row.join(": "));
    }
    let mut item = format!("- {}", row[0]);
    for (name, cell) in header.iter().zip(row).skip(1) {
        if !cell.is_empty() {
            item += &format!("\n  - {name}: {cell}");
        }
    }
    item
}
