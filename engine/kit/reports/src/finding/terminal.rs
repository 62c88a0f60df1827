//! Lays out a finding for a terminal. A fact takes one line if it fits, and otherwise has its values below each other:
//!
//! ```text
//! configmap/settings -n shop
//!   .data.TIMEOUT  found "30"     wanted "30s"
//!   .data.REGION   found nothing  wanted "eu"
//!   .metadata.annotations.example.com/documentation
//!     found   "https://example.com/doc"
//!     wanted  "https://example.com/docs"
//!                                     ^
//! look     kubectl get configmap settings -n shop -o yaml
//! ```

use labkit_text::{Language, Text, text};
use textwrap::{Options, WordSeparator, WordSplitter, WrapAlgorithm};
use unicode_width::UnicodeWidthStr;

use super::{Datum, Fact, Finding, Subject};

/// The indentation of a fact's label, of the values below it, and of a value below a label in the student's work.
const FACT_INDENT: usize = 2;
const VALUE_INDENT: usize = 4;
const WORK_VALUE_INDENT: usize = 6;

/// The space between a label and its value.
const GAP: usize = 2;

/// Text is never wrapped more narrowly than this.
const WIDTH_MIN: usize = 20;

/// The indentation of a line that continues another.
const HANGING: &str = "    ";

/// What a part of a line is, so that a terminal with colors can paint it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    Plain,
    Label,
    Name,
    /// A value that was found, or the part of it that differs.
    Found,
    Wanted,
    Command,
}

/// A line of a terminal, as pieces of text with their roles.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Line(pub Vec<(Role, String)>);

/// The width of the labels below a check, such as `cause` and `hint`, with the space after them.
pub fn label_columns(language: Language) -> usize {
    let labels = [text!("wanted"), text!("found"), text!("error"), text!("hint"), cause(), file(), look()];
    GAP + labels.iter().map(|label| label.for_language(language).width()).max().unwrap_or(0)
}

pub(super) fn cause() -> Text {
    text!("cause", context = "of a failed check")
}

pub(super) fn file() -> Text {
    text!("file", context = "of a failed check")
}

pub(super) fn look() -> Text {
    text!("look", context = "a command that shows a failure")
}

pub(super) fn your_work() -> Text {
    text!("Your work:")
}

pub(super) fn more(count: usize) -> Text {
    text!("and {count} more difference" | "and {count} more differences")
}

impl Line {
    pub fn text(&self) -> String {
        self.0.iter().map(|(_, text)| text.as_str()).collect()
    }

    fn of(indent: usize, role: Role, text: &str) -> Line {
        Line(vec![(Role::Plain, " ".repeat(indent)), (role, text.to_owned())])
    }

    fn width(&self) -> usize {
        self.0.iter().map(|(_, text)| text.width()).sum()
    }

    fn pad_to(&mut self, column: usize) {
        self.0.push((Role::Plain, " ".repeat(column.saturating_sub(self.width()))));
    }

    fn push_datum(&mut self, role: Role, datum: &Datum, language: Language) {
        match datum {
            Datum::Literal(literal) if literal.mark.is_some() => {
                let parts = [Role::Plain, role, Role::Plain].into_iter().zip(literal.parts());
                self.0.extend(parts.map(|(role, text)| (role, text.to_owned())));
            }
            _ => self.0.push((role, datum.text().in_language(language))),
        }
    }
}

/// The widths of the labels and of the found values in a table of facts. The default aligns nothing.
#[derive(Clone, Copy, Default)]
struct Columns {
    label: usize,
    found: usize,
}

/// The lines of a finding while they are written.
struct Layout {
    lines: Vec<Line>,
    language: Language,
    width: usize,
}

impl Finding {
    /// Returns lines of at most `width` columns. Only a command and a marked value are never wrapped.
    pub fn lines(&self, language: Language, width: usize) -> Vec<Line> {
        let mut layout = Layout { lines: Vec::new(), language, width };
        for sentence in self.says.iter().chain(&self.context) {
            layout.wrap(Line::default(), Role::Plain, sentence);
        }
        for subject in &self.subjects {
            layout.write_subject(subject);
        }
        if self.omitted > 0 {
            layout.wrap(Line::default(), Role::Label, &more(self.omitted));
        }
        for note in &self.notes {
            layout.wrap(Line::default(), Role::Plain, note);
        }
        if let Some(text) = &self.cause {
            layout.wrap(layout.label(0, &cause()), Role::Plain, text);
        }
        if !self.work.is_empty() {
            layout.wrap(Line::default(), Role::Label, &your_work());
            for subject in &self.work {
                layout.write_work(subject);
            }
        }
        if !self.places.is_empty() {
            layout.wrap(layout.label(0, &file()), Role::Plain, &self.places.join(", ").into());
        }
        if let Some(command) = &self.command {
            let mut line = layout.label(0, &look());
            line.0.push((Role::Command, command.clone()));
            layout.lines.push(line);
        }
        layout.lines
    }
}

impl Layout {
    /// Writes the name of a subject, and its facts below it.
    fn write_subject(&mut self, Subject { name, facts, .. }: &Subject) {
        if name.en.is_empty() {
            for fact in facts {
                self.write_stacked(0, fact);
            }
            return;
        }
        let head = Line::of(0, Role::Name, name.for_language(self.language));
        let mut facts = facts.as_slice();
        match facts.split_first() {
            Some((whole, others)) if whole.label.en.is_empty() => {
                // A fact without a label is about the subject as a whole, and shares its line.
                let columns = Columns { label: head.width(), found: 0 };
                self.write_fact(head, whole, columns, FACT_INDENT);
                facts = others;
            }
            _ if head.width() > self.width => self.wrap(Line::default(), Role::Name, name),
            _ => self.lines.push(head),
        }
        let columns = self.columns(facts);
        for fact in facts {
            self.write_fact(self.head(fact), fact, columns, VALUE_INDENT);
        }
    }

    /// Writes an object or a step of the student's own work. A value that does not fit beside its label goes below
    /// it.
    fn write_work(&mut self, subject: &Subject) {
        self.write_hanging(FACT_INDENT, Role::Name, subject.name.for_language(self.language));
        for fact in &subject.facts {
            let value = fact.found.text();
            let mut line = Line::of(VALUE_INDENT, Role::Label, fact.label.for_language(self.language));
            line.pad_to(line.width() + GAP);
            let is_short = line.width() + value.for_language(self.language).width() <= self.width;
            if is_short || line.width() <= self.width / 3 {
                self.wrap(line, Role::Plain, &value);
            } else {
                self.write_path(VALUE_INDENT, fact.label.for_language(self.language));
                self.wrap(Line::of(WORK_VALUE_INDENT, Role::Plain, ""), Role::Plain, &value);
            }
        }
    }

    /// Writes a text whose further lines are indented more than its first.
    fn write_hanging(&mut self, indent: usize, role: Role, text: &str) {
        let options = wrapping(self.width.saturating_sub(indent)).subsequent_indent(HANGING);
        for part in textwrap::wrap(text, options) {
            self.lines.push(Line::of(indent, role, &part));
        }
    }

    /// Writes the path of a field. A long one breaks after a dot.
    fn write_path(&mut self, indent: usize, path: &str) {
        let mut broken = String::new();
        let mut width = indent;
        for part in path.split_inclusive('.') {
            if width + part.width() > self.width {
                broken.push('\n');
                width = indent + HANGING.len();
            }
            broken.push_str(part);
            width += part.width();
        }
        self.write_hanging(indent, Role::Label, &broken);
    }

    fn head(&self, fact: &Fact) -> Line {
        Line::of(FACT_INDENT, Role::Plain, fact.label.for_language(self.language))
    }

    /// Aligns the facts that fit on a line, unless one of them would then be too wide.
    fn columns(&self, facts: &[Fact]) -> Columns {
        let fits = |fact: &Fact, columns| self.inline(self.head(fact), fact, columns).is_some();
        let short: Vec<&Fact> = facts.iter().filter(|fact| fits(fact, Columns::default())).collect();
        let mut columns = Columns::default();
        for fact in &short {
            columns.label = columns.label.max(self.head(fact).width());
            if fact.wanted.is_some() {
                columns.found = columns.found.max(fact.found.text().for_language(self.language).width());
            }
        }
        if short.iter().all(|fact| fits(fact, columns)) { columns } else { Columns::default() }
    }

    /// Writes a fact on the line `head` if it fits, and otherwise below it.
    fn write_fact(&mut self, mut head: Line, fact: &Fact, columns: Columns, indent: usize) {
        if let Some(line) = self.inline(head.clone(), fact, columns) {
            return self.lines.push(line);
        }
        if let Some((role, label)) = head.0.pop() {
            self.wrap(head, role, &label.into());
        }
        self.write_stacked(indent, fact);
    }

    /// Continues `line` with the values of a fact. Returns `None` if they do not fit.
    fn inline(&self, mut line: Line, fact: &Fact, columns: Columns) -> Option<Line> {
        let label = |label: Text| (Role::Label, format!("  {} ", label.for_language(self.language)));
        line.pad_to(columns.label);
        // A label says enough about a value that is compared with nothing.
        let is_plain = fact.wanted.is_none() && !fact.label.en.is_empty();
        line.0.push(if is_plain { (Role::Plain, "  ".to_owned()) } else { label(text!("found")) });
        let start = line.width();
        line.push_datum(role_of_found(fact), &fact.found, self.language);
        if let Some(wanted) = &fact.wanted {
            line.pad_to(start + columns.found);
            line.0.push(label(text!("wanted")));
            line.push_datum(role_of_wanted(fact), wanted, self.language);
        }
        (line.width() <= self.width && !line.text().contains('\n')).then_some(line)
    }

    /// Writes the found and the wanted value on lines of their own.
    fn write_stacked(&mut self, indent: usize, fact: &Fact) {
        self.write_value(self.label(indent, &text!("found")), role_of_found(fact), &fact.found);
        if let Some(wanted) = &fact.wanted {
            self.write_value(self.label(indent, &text!("wanted")), role_of_wanted(fact), wanted);
        }
    }

    /// Continues `line` with a value, and puts carets below its marked part.
    fn write_value(&mut self, mut line: Line, role: Role, datum: &Datum) {
        let Datum::Literal(literal @ super::Literal { mark: Some(_), .. }) = datum else {
            return self.wrap(line, role, &datum.text());
        };
        let [before, marked, _] = literal.parts();
        let carets = Line::of(line.width() + before.width(), role, &"^".repeat(marked.width()));
        line.push_datum(role, datum, self.language);
        self.lines.extend([line, carets]);
    }

    /// Begins a line with a label that is padded to the common width.
    fn label(&self, indent: usize, label: &Text) -> Line {
        let mut line = Line::of(indent, Role::Label, label.for_language(self.language));
        line.pad_to(indent + label_columns(self.language));
        line
    }

    /// Continues `line` with a text, whose further lines are aligned with its first.
    fn wrap(&mut self, mut line: Line, role: Role, text: &Text) {
        let indent = line.width();
        let options = wrapping(self.width.saturating_sub(indent));
        for part in textwrap::wrap(text.for_language(self.language), options) {
            line.0.push((role, part.into_owned()));
            self.lines.push(std::mem::replace(&mut line, Line::of(indent, Role::Plain, "")));
        }
    }
}

fn wrapping(width: usize) -> Options<'static> {
    Options::new(width.max(WIDTH_MIN))
        .word_separator(WordSeparator::AsciiSpace)
        .word_splitter(WordSplitter::NoHyphenation)
        .wrap_algorithm(WrapAlgorithm::FirstFit)
}

fn role_of_found(fact: &Fact) -> Role {
    if fact.wanted.is_some() && !fact.is_unmarked_beside_marked(&fact.found) {
        Role::Found
    } else {
        Role::Plain
    }
}

fn role_of_wanted(fact: &Fact) -> Role {
    match &fact.wanted {
        Some(Datum::Hidden) => Role::Label,
        Some(wanted) if !fact.is_unmarked_beside_marked(wanted) => Role::Wanted,
        _ => Role::Plain,
    }
}

impl Fact {
    /// Whether only the other value has a marked part, as `"30s"` has beside `"30"`.
    fn is_unmarked_beside_marked(&self, datum: &Datum) -> bool {
        let is_marked = |datum: &Datum| matches!(datum, Datum::Literal(literal) if literal.mark.is_some());
        !is_marked(datum) && self.wanted.iter().chain([&self.found]).any(is_marked)
    }
}
