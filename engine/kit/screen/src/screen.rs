//! Prints text for a reader: in the reader's language, with colours, and wrapped to the width of the terminal.

use std::fmt::Debug;
use std::sync::Arc;

use labkit_text::{Language, Text, text};
use serde::Serialize;

use crate::layout::{aligned, wrap};

/// Maximum width of prose. Longer lines are hard to read.
const PROSE_WIDTH_MAX: usize = 100;

/// The destination of printed text. Each call passes whole lines.
pub trait Terminal: Debug + Send + Sync {
    fn write_output(&self, text: &str);
    fn write_error(&self, text: &str);
}

/// Something that a screen can print: a [`Text`], or a string that is the same in all languages.
pub trait Localize {
    fn localize(&self, language: Language) -> &str;
}

impl Localize for Text {
    fn localize(&self, language: Language) -> &str {
        self.for_language(language)
    }
}

impl Localize for str {
    fn localize(&self, _: Language) -> &str {
        self
    }
}

impl Localize for String {
    fn localize(&self, _: Language) -> &str {
        self
    }
}

impl<T: Localize + ?Sized> Localize for &T {
    fn localize(&self, language: Language) -> &str {
        T::localize(self, language)
    }
}

/// A colour or weight of text, with its ANSI code.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Style {
    Bold = 1,
    Dim = 2,
    Red = 31,
    Green = 32,
    Yellow = 33,
    Cyan = 36,
}

/// A terminal, and how to write to it.
#[derive(Debug, Clone)]
pub struct Screen {
    pub terminal: Arc<dyn Terminal>,
    pub language: Language,
    /// Whether to print JSON.
    pub json: bool,
    /// In columns.
    pub width: usize,
    /// In rows.
    pub height: usize,
    /// Whether the output goes to a person, and not to a pipe or a file.
    pub is_terminal: bool,
    /// Whether the command runs on the simulated workstation, which cannot start labs or grade files.
    pub is_workstation: bool,
    /// Whether a class server receives the work, so that the student submits nothing.
    pub is_in_class: bool,
    pub color: bool,
    pub color_errors: bool,
}

impl Screen {
    /// Creates a screen of 80 by 24 without colours.
    pub fn new(terminal: Arc<dyn Terminal>, language: Language) -> Screen {
        Screen {
            terminal,
            language,
            json: false,
            width: 80,
            height: 24,
            is_terminal: false,
            is_workstation: false,
            is_in_class: false,
            color: false,
            color_errors: false,
        }
    }

    /// Returns a copy that prints JSON, or one that prints text.
    pub fn with_json(&self, json: bool) -> Screen {
        Screen { json, ..self.clone() }
    }

    pub fn localize(&self, text: impl Localize) -> String {
        text.localize(self.language).to_owned()
    }

    pub fn paint(&self, style: Style, text: impl Localize) -> String {
        paint(self.color, style, text.localize(self.language))
    }

    pub fn paint_error(&self, style: Style, text: impl Localize) -> String {
        paint(self.color_errors, style, text.localize(self.language))
    }

    pub fn prose_width(&self) -> usize {
        self.width.min(PROSE_WIDTH_MAX)
    }

    /// Wraps paragraphs to lines with an indent.
    pub fn wrap(&self, indent: &str, text: impl Localize) -> Vec<String> {
        wrap(text.localize(self.language), self.prose_width(), indent)
    }

    /// Prints a text without wrapping it. Adds the last line break if it is missing.
    pub fn print(&self, text: impl Localize) {
        let text = text.localize(self.language);
        self.terminal.write_output(&format!("{}\n", text.strip_suffix('\n').unwrap_or(text)));
    }

    pub fn print_lines(&self, lines: Vec<String>) {
        self.print(lines.join("\n"));
    }

    /// Prints wrapped paragraphs.
    pub fn print_prose(&self, text: impl Localize) {
        self.print_indented("", text);
    }

    /// Prints wrapped paragraphs with an indent.
    pub fn print_indented(&self, indent: &str, text: impl Localize) {
        self.print_lines(self.wrap(indent, text));
    }

    /// Prints a table. The first `text_columns` columns are aligned to the left, the numbers after them to the right.
    pub fn print_table(
        &self,
        indent: &str,
        header: &[Text],
        mut rows: Vec<Vec<String>>,
        text_columns: usize,
    ) {
        rows.insert(0, header.iter().map(|cell| self.localize(cell)).collect());
        for (index, line) in aligned(&rows, text_columns).into_iter().enumerate() {
            let line = if index == 0 { self.paint(Style::Dim, line) } else { line };
            self.print(format!("{indent}{line}"));
        }
    }

    /// Prints indented JSON.
    pub fn print_json(&self, value: &impl Serialize) {
        self.print(serde_json::to_string_pretty(value).expect("printed values have string keys"));
    }

    /// Prints JSON on one line.
    pub fn print_json_line(&self, value: &impl Serialize) {
        self.print(serde_json::to_string(value).expect("printed values have string keys"));
    }

    /// Prints a line on the error stream.
    pub fn print_error(&self, text: impl Localize) {
        self.terminal.write_error(&format!("{}\n", text.localize(self.language)));
    }

    pub fn warn(&self, text: impl Localize) {
        let label = self.paint_error(Style::Yellow, text!("warning"));
        self.print_error(format!("{label}: {}", text.localize(self.language)));
    }
}

fn paint(color: bool, style: Style, text: &str) -> String {
    if !color || text.is_empty() {
        return text.to_owned();
    }
    format!("\u{1b}[{}m{text}\u{1b}[0m", style as u8)
}
