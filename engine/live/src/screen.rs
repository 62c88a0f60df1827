//! Output to the terminal: language, colours, width, and printing on stdout.

use std::io::{ErrorKind, IsTerminal, Write};

use labkit_lab::Language;
use serde::Serialize;
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

/// Formats a text in the reader's language: `localized!(screen.language, "{n} labs", "실습 {n}개")`.
macro_rules! localized {
    ($language:expr, $en:literal, $ko:literal $(, $argument:expr)* $(,)?) => {
        match $language {
            labkit_lab::Language::En => format!($en $(, $argument)*),
            labkit_lab::Language::Ko => format!($ko $(, $argument)*),
        }
    };
}
pub(crate) use localized;

/// Width if stdout is not a terminal.
const WIDTH_DEFAULT: usize = 80;

/// Height if stdout is not a terminal.
const HEIGHT_DEFAULT: usize = 24;

/// Maximum width of prose. Longer lines are hard to read.
const PROSE_WIDTH_MAX: usize = 100;

/// A colour or weight of text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Style {
    Bold,
    Dim,
    Green,
    Red,
    Yellow,
    Cyan,
}

/// Describes the terminal and how to write to it.
#[derive(Debug, Clone, Copy)]
pub struct Screen {
    pub language: Language,
    /// Whether to print JSON.
    pub json: bool,
    /// In columns.
    pub width: usize,
    /// In rows.
    pub height: usize,
    /// Whether stdout is a terminal.
    pub is_terminal: bool,
    color: bool,
    color_errors: bool,
}

impl Screen {
    /// Detects the terminal of this process.
    pub fn new(language: Language, json: bool, no_color: bool) -> Screen {
        let unset = |name: &str| std::env::var_os(name).is_none_or(|value| value.is_empty());
        let dumb = std::env::var_os("TERM").is_some_and(|term| term == "dumb");
        let color = !no_color && unset("NO_COLOR") && !dumb;
        let is_terminal = std::io::stdout().is_terminal();
        Screen {
            language,
            json,
            width: width(),
            height: height(),
            is_terminal,
            color: color && is_terminal,
            color_errors: color && std::io::stderr().is_terminal(),
        }
    }

    /// Returns a copy for output that a program reads, without progress and colours.
    pub fn for_programs(&self) -> Screen {
        Screen { json: true, color: false, color_errors: false, ..*self }
    }

    pub fn paint(&self, style: Style, text: &str) -> String {
        paint(self.color, style, text)
    }

    pub fn paint_error(&self, style: Style, text: &str) -> String {
        paint(self.color_errors, style, text)
    }

    /// Whether stdout supports colours.
    pub fn has_color(&self) -> bool {
        self.color
    }

    /// Whether stderr supports colours.
    pub fn has_color_errors(&self) -> bool {
        self.color_errors
    }

    /// Whether the terminal cannot move the cursor.
    pub fn lacks_cursor_control(&self) -> bool {
        std::env::var_os("TERM").is_none_or(|term| term.is_empty() || term == "dumb")
    }

    /// Returns a copy with the current size of the terminal.
    pub fn resized(&self) -> Screen {
        Screen { width: width(), height: height(), ..*self }
    }

    pub fn prose_width(&self) -> usize {
        self.width.min(PROSE_WIDTH_MAX)
    }

    /// Prints lines on stdout. If the reader has gone, as in `labkit run | head`, the process exits without an error
    /// message.
    pub fn print(&self, text: &str) {
        let mut stdout = std::io::stdout().lock();
        let newline = if text.ends_with('\n') { "" } else { "\n" };
        let written = stdout.write_all(text.as_bytes());
        let written = written.and_then(|()| stdout.write_all(newline.as_bytes()));
        match written.and_then(|()| stdout.flush()) {
            Ok(()) => {}
            Err(error) if error.kind() == ErrorKind::BrokenPipe => std::process::exit(EXIT_READER_GONE),
            Err(error) => {
                eprintln!("error: cannot write the output: {error}");
                std::process::exit(1);
            }
        }
    }

    /// Prints escape sequences and text unchanged. Errors are ignored, because the terminal may be gone.
    pub fn print_raw(&self, text: &str) {
        let mut stdout = std::io::stdout().lock();
        let _ = stdout.write_all(text.as_bytes()).and_then(|()| stdout.flush());
    }

    /// Prints indented JSON.
    pub fn print_json(&self, value: &impl Serialize) {
        self.print(&serde_json::to_string_pretty(value).expect("what is printed has string keys"));
    }

    /// Prints JSON on one line.
    pub fn print_line(&self, value: &impl Serialize) {
        self.print(&serde_json::to_string(value).expect("what is printed has string keys"));
    }

    /// Prints wrapped paragraphs with an indent.
    pub fn print_prose(&self, indent: &str, text: &str) {
        self.print(&wrap(text, self.prose_width(), indent));
    }
}

/// Exit code of a process that SIGPIPE has ended, as shells report it.
const EXIT_READER_GONE: i32 = 141;

fn paint(color: bool, style: Style, text: &str) -> String {
    if !color || text.is_empty() {
        return text.to_owned();
    }
    let code = match style {
        Style::Bold => 1,
        Style::Dim => 2,
        Style::Green => 32,
        Style::Red => 31,
        Style::Yellow => 33,
        Style::Cyan => 36,
    };
    format!("\u{1b}[{code}m{text}\u{1b}[0m")
}

fn width() -> usize {
    let declared = std::env::var("COLUMNS").ok().and_then(|columns| columns.parse().ok());
    let detected = comfy_table::Table::new().width().map(usize::from);
    detected.or(declared).filter(|columns| *columns > 0).unwrap_or(WIDTH_DEFAULT).max(24)
}

fn height() -> usize {
    terminal_size::terminal_size().map_or(HEIGHT_DEFAULT, |(_, height)| height.0.into())
}

/// Wraps paragraphs at blanks to lines of at most `width` columns, including `indent`. Lines that begin with a blank
/// are code and stay as they are.
pub fn wrap(text: &str, width: usize, indent: &str) -> String {
    let room = width.saturating_sub(columns(indent)).max(10);
    let mut out = String::new();
    for line in text.lines() {
        if line.starts_with(' ') || columns(line) <= room {
            push_line(&mut out, indent, line);
            continue;
        }
        // Continuation lines of a list item are indented.
        let hanging = if line.starts_with("- ") { "  " } else { "" };
        let mut current = String::new();
        for word in words(line, room - hanging.len())
            .into_iter()
            .flat_map(|word| split_wide(word, room - hanging.len()))
        {
            if !current.trim().is_empty() && columns(&current) + 1 + columns(word) > room {
                push_line(&mut out, indent, &current);
                current = hanging.to_owned();
            }
            if !current.trim().is_empty() {
                current.push(' ');
            }
            current.push_str(word);
        }
        push_line(&mut out, indent, &current);
    }
    out.replace(NO_BREAK, " ")
}

/// A non-breaking space. It is printed as an ordinary space.
pub const NO_BREAK: char = '\u{a0}';

/// Programs whose command lines are kept on one line when text is wrapped.
const PROGRAMS: [&str; 3] = ["labkit ", "kubectl ", "etcdctl "];

/// Splits a line into words. A command after a colon or in backticks counts as one word if it fits, so that it can be
/// copied.
fn words(line: &str, room: usize) -> Vec<&str> {
    let (mut words, mut rest): (Vec<&str>, &str) = (Vec::new(), line.trim());
    let is_break = |c: char| c.is_whitespace() && c != NO_BREAK;
    while !rest.is_empty() {
        let from = if rest.starts_with(". ") { 2 } else { 0 };
        let end = rest[from..].find(is_break).map_or(rest.len(), |end| from + end);
        let is_after_colon = words.last().is_some_and(|word| word.ends_with(':'));
        let command = command_end(rest, is_after_colon).filter(|end| columns(&rest[..*end]) <= room);
        let end = command.unwrap_or(end);
        words.push(&rest[..end]);
        rest = rest[end..].trim_start();
    }
    words
}

/// Returns the end of the command that the text begins with: at the first blank after the closing backtick, or after a
/// punctuation mark that is not in quotes.
fn command_end(text: &str, is_after_colon: bool) -> Option<usize> {
    let marked = text.strip_prefix('`').and_then(|inner| inner.find('`'));
    if marked.is_none() && !(is_after_colon && PROGRAMS.iter().any(|program| text.starts_with(program))) {
        return None;
    }
    let (mut is_quoted, mut last) = (false, ' ');
    for (at, c) in text.char_indices() {
        let is_end = match marked {
            Some(marked) => at > marked + 1,
            None => !is_quoted && matches!(last, '.' | ',' | ';' | ':' | ')'),
        };
        if c == ' ' && is_end {
            return Some(at);
        }
        is_quoted ^= c == '"';
        last = c;
    }
    Some(text.len())
}

/// Splits a word that is wider than a line. Words with colours are not split.
fn split_wide(word: &str, room: usize) -> Vec<&str> {
    if word.width() <= room || word.contains('\u{1b}') {
        return vec![word];
    }
    let (mut parts, mut begin, mut used) = (Vec::new(), 0, 0);
    for (at, c) in word.char_indices() {
        let width = c.width().unwrap_or(0);
        if used + width > room {
            parts.push(&word[begin..at]);
            (begin, used) = (at, 0);
        }
        used += width;
    }
    parts.push(&word[begin..]);
    parts
}

/// Returns the width of a text in columns, without escape sequences.
pub fn columns(text: &str) -> usize {
    let mut parts = text.split('\u{1b}');
    let plain = parts.next().unwrap_or_default().width();
    plain + parts.map(|part| part.split_once('m').map_or(0, |(_, text)| text.width())).sum::<usize>()
}

fn push_line(out: &mut String, indent: &str, line: &str) {
    if !line.is_empty() {
        out.push_str(indent);
        out.push_str(line);
    }
    out.push('\n');
}

/// Pads a text with blanks to `width` columns. Korean characters take two.
pub fn pad(text: &str, width: usize) -> String {
    format!("{text}{}", " ".repeat(width.saturating_sub(columns(text))))
}

/// Pads the cells of a table so that its columns are aligned. The first `text_columns` columns are aligned to the left, the
/// numbers after them to the right.
pub fn aligned(rows: &[Vec<String>], text_columns: usize) -> Vec<Vec<String>> {
    let width = |column: usize| rows.iter().map(|row| columns(&row[column])).max().unwrap_or(0);
    let widths: Vec<usize> = (0..rows.first().map_or(0, Vec::len)).map(width).collect();
    let align = |(column, cell): (usize, &String)| match column < text_columns {
        true => pad(cell, widths[column]),
        false => format!("{}{cell}", " ".repeat(widths[column] - columns(cell))),
    };
    rows.iter().map(|row| row.iter().enumerate().map(align).collect()).collect()
}

/// Shortens a text to `columns`.
pub fn truncate(text: &str, columns: usize) -> String {
    if text.width() <= columns {
        return text.to_owned();
    }
    let mut used = 0;
    let kept = text.chars().take_while(|c| {
        used += c.width().unwrap_or(0);
        used < columns
    });
    format!("{}…", kept.collect::<String>())
}

/// The variable that a lab's env file sets to the lab's language.
pub const LAB_LANGUAGE_VARIABLE: &str = "LABKIT_LANG";

/// Returns the language of `--lang`, else of this terminal's lab, else of the system.
pub fn language(wanted: Option<&str>) -> Language {
    let locale = wanted.map(str::to_owned).or_else(|| variable(LAB_LANGUAGE_VARIABLE));
    locale.map_or_else(language_of_system, |locale| parse_locale(&locale))
}

/// Returns the language of the locale variables, with the precedence of the C library.
pub fn language_of_system() -> Language {
    let locale = ["LC_ALL", "LC_MESSAGES", "LANG"].into_iter().find_map(variable);
    locale.map_or(Language::En, |locale| parse_locale(&locale))
}

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

/// Parses a locale such as `ko` or `ko_KR.UTF-8`.
fn parse_locale(locale: &str) -> Language {
    match locale.to_ascii_lowercase().starts_with("ko") {
        true => Language::Ko,
        false => Language::En,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prose_is_wrapped_and_code_is_not() {
        let text = "one two three four\n  $ a line of code that is longer than the rest\n";
        let expected = "> one two\n> three four\n>   $ a line of code that is longer than the rest\n";
        assert_eq!(wrap(text, 14, "> "), expected);
        assert_eq!(wrap("- one two three", 9, ""), "- one two\n  three\n");
        assert_eq!(wrap("one abcdefghijklmnop two", 10, ""), "one\nabcdefghij\nklmnop two\n");
        assert_eq!(wrap("가나다라마바사", 10, ""), "가나다라마\n바사\n");
        assert_eq!(wrap("type this: . /lab/env here", 13, ""), "type this:\n. /lab/env\nhere\n");
        assert_eq!(
            wrap("Type this: labkit fault partition \"a | b, c\". Then look again.", 36, ""),
            "Type this:\nlabkit fault partition \"a | b, c\".\nThen look again.\n"
        );
        assert_eq!(wrap("Type `labkit up` now", 12, ""), "Type\n`labkit up`\nnow\n");
        assert_eq!(wrap("one two 0/2\u{a0}not\u{a0}yet", 14, ""), "one two\n0/2 not yet\n");
        assert_eq!(wrap("\u{1b}[1mone\u{1b}[0m two", 10, ""), "\u{1b}[1mone\u{1b}[0m two\n");
    }

    #[test]
    fn korean_takes_two_columns() {
        assert_eq!(pad("리더", 6), "리더  ");
        assert_eq!(truncate("리더 선출", 6), "리더 …");
        assert_eq!(truncate("leader", 6), "leader");
    }
}
