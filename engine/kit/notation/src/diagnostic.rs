//! A problem in a file: its position, a message, and the next step to take.

use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use labkit_text::{Language, Text, text};
use miette::{GraphicalReportHandler, GraphicalTheme, LabeledSpan, NamedSource, SourceCode};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

/// Maximum width of a quoted source line, in columns.
const WIDTH_MAX: usize = 160;
/// The number of characters that a cut line keeps before the marked position.
const CONTEXT_CHARS: usize = 40;
const CARETS_MAX: usize = 60;

/// A problem at a position in a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Diagnostic {
    /// Path of the file, relative to the folder that was loaded.
    pub file: String,
    /// Line number, starting at 1.
    pub line: usize,
    /// Column in characters, starting at 1.
    pub column: usize,
    /// Byte range in `source`.
    pub span: Range<usize>,
    /// A single line of text.
    pub message: Text,
    /// Suggested next step.
    pub help: Option<Text>,
    /// Content of the file. Empty if the file is not valid text.
    pub source: Arc<str>,
}

impl Diagnostic {
    /// Creates a diagnostic for a byte range of a file.
    pub fn new(file: &str, source: &Arc<str>, span: Range<usize>, message: impl Into<Text>) -> Diagnostic {
        let start = source.floor_char_boundary(span.start);
        let end = source.floor_char_boundary(span.end.max(start));
        let line_start = source[..start].rfind('\n').map_or(0, |newline| newline + 1);
        Diagnostic {
            file: file.to_owned(),
            line: source[..start].matches('\n').count() + 1,
            column: source[line_start..start].chars().count() + 1,
            span: start..end,
            message: message.into(),
            help: None,
            source: source.clone(),
        }
    }

    /// Creates a diagnostic for a whole file.
    pub fn of_file(file: &str, message: impl Into<Text>) -> Diagnostic {
        Diagnostic::new(file, &Arc::from(""), 0..0, message)
    }

    /// Creates a diagnostic for a file that cannot be read.
    pub fn unreadable(file: &str, error: &std::io::Error) -> Diagnostic {
        Diagnostic::of_file(file, text!("cannot read the file: {error}", error = Text::of_io_error(error)))
    }

    pub fn with_help(mut self, help: impl Into<Text>) -> Diagnostic {
        self.help = Some(help.into());
        self
    }

    /// Formats the diagnostic without colours: `file:line:column: message`, the source line, a caret and the help text.
    pub fn render_plain(&self, language: Language) -> String {
        let message = self.message.for_language(language);
        let mut out = format!("{}:{}:{}: {message}\n", self.file, self.line, self.column);
        if let Some(line) = self.source.lines().nth(self.line - 1) {
            out += &self.excerpt(line);
        }
        if let Some(help) = &self.help {
            out += &format!("   = {}\n", help.for_language(language));
        }
        out
    }

    /// Formats the source line, with carets below the span.
    fn excerpt(&self, line: &str) -> String {
        let DisplayLine { text, before } = shortened(line, self.column - 1);
        let number = self.line.to_string();
        let margin = " ".repeat(number.len());
        let rest_of_line: String = line.chars().skip(self.column - 1).collect();
        let marked = self.source[self.span.clone()].lines().next().unwrap_or_default();
        let caret_count = marked.width().min(rest_of_line.width()).clamp(1, CARETS_MAX);
        format!(" {number} | {text}\n {margin} | {}{}\n", " ".repeat(before), "^".repeat(caret_count))
    }

    /// Formats the diagnostic with miette, in colours. Lines are not wrapped, because they contain paths and commands.
    pub fn render_fancy(&self, language: Language) -> String {
        let handler = GraphicalReportHandler::new_themed(GraphicalTheme::unicode()).with_wrap_lines(false);
        let mut out = String::new();
        match handler.render_report(&mut out, &MietteDiagnostic::of(self, language)) {
            Ok(()) => out,
            Err(fmt::Error) => self.render_plain(language),
        }
    }
}

impl fmt::Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}:{}: {}", self.file, self.line, self.column, self.message.en)
    }
}

/// Formats all diagnostics without colours.
pub fn render_plain(diagnostics: &[Diagnostic], language: Language) -> String {
    diagnostics.iter().map(|diagnostic| diagnostic.render_plain(language)).collect()
}

struct DisplayLine {
    text: String,
    /// Width of the text before the marked position, in columns.
    before: usize,
}

/// Prepares a line for display: tabs become spaces, control characters become `·`, and a long line is cut around
/// `marked_index`.
fn shortened(line: &str, marked_index: usize) -> DisplayLine {
    let plain = |c: char| match c {
        '\t' => ' ',
        c if c.is_control() => '·',
        c => c,
    };
    let skipped = if line.width() > WIDTH_MAX { marked_index.saturating_sub(CONTEXT_CHARS) } else { 0 };
    let mut text = String::from(if skipped > 0 { "…" } else { "" });
    let mut before = text.width();
    for (index, c) in line.chars().enumerate().skip(skipped) {
        if text.width() >= WIDTH_MAX {
            text.push('…');
            break;
        }
        if index < marked_index {
            before += plain(c).width().unwrap_or(0);
        }
        text.push(plain(c));
    }
    DisplayLine { text, before }
}

/// A [`Diagnostic`] in one language, in the form that miette renders.
#[derive(Debug)]
struct MietteDiagnostic {
    message: String,
    help: Option<String>,
    label: String,
    span: Range<usize>,
    source: Option<NamedSource<Arc<str>>>,
}

impl MietteDiagnostic {
    fn of(diagnostic: &Diagnostic, language: Language) -> MietteDiagnostic {
        let source = (!diagnostic.source.is_empty())
            .then(|| NamedSource::new(diagnostic.file.clone(), diagnostic.source.clone()));
        let message = diagnostic.message.for_language(language);
        let message = match source {
            Some(_) => message.to_owned(),
            None => format!("{}: {message}", diagnostic.file),
        };
        let help = diagnostic.help.as_ref().map(|help| help.for_language(language).to_owned());
        let label = text!("here").in_language(language);
        MietteDiagnostic { message, help, label, span: diagnostic.span.clone(), source }
    }
}

impl fmt::Display for MietteDiagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for MietteDiagnostic {}

impl miette::Diagnostic for MietteDiagnostic {
    fn help<'a>(&'a self) -> Option<Box<dyn fmt::Display + 'a>> {
        self.help.as_ref().map(|help| Box::new(help) as Box<dyn fmt::Display>)
    }

    fn source_code(&self) -> Option<&dyn SourceCode> {
        self.source.as_ref().map(|source| source as &dyn SourceCode)
    }

    fn labels(&self) -> Option<Box<dyn Iterator<Item = LabeledSpan> + '_>> {
        self.source.as_ref()?;
        let length = self.span.len().max(1);
        Some(Box::new(std::iter::once(LabeledSpan::new(Some(self.label.clone()), self.span.start, length))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_caret_is_aligned_after_wide_characters() {
        let source: Arc<str> = "title: {ko: 리더, enn: x}\n".into();
        let start = source.find("enn").unwrap();
        let diagnostic = Diagnostic::new("lab.yaml", &source, start..start + 3, "unknown field `enn`");
        let expected = "lab.yaml:1:17: unknown field `enn`\n 1 | title: {ko: 리더, enn: x}\n   |                   ^^^\n";
        assert_eq!(diagnostic.render_plain(Language::En), expected);
        assert!(diagnostic.render_fancy(Language::En).contains("unknown field"));
    }

    #[test]
    fn positions_are_clamped_to_character_boundaries() {
        let source: Arc<str> = "리".into();
        assert_eq!(Diagnostic::new("a", &source, 1..2, "x").column, 1);
        assert_eq!(Diagnostic::new("a", &source, 99..100, "x").column, 2);
        assert!(Diagnostic::of_file("a", "x").render_fancy(Language::Ko).contains("a: x"));
    }
}
