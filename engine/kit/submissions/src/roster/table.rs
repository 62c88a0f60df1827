//! Reads a CSV file as Excel saves it in any locale: in any encoding, and with commas, semicolons or tabs.

use std::sync::Arc;

use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{decode_leniently, encoding_notice};
use labkit_text::{Text, text};
use unicode_normalization::UnicodeNormalization;

/// Separators of cells. Excel uses `;` where the comma is the decimal separator, and a tab for "Unicode Text".
pub const SEPARATORS: [u8; 3] = *b";\t,";

/// Maximum size of a file, in bytes.
pub const TABLE_BYTES_MAX: u64 = 32 << 20;
/// Maximum number of rows.
pub const ROWS_MAX: usize = 50_000;

/// The first bytes of Excel's own formats.
const XLSX_SIGNATURE: &[u8] = b"PK\x03\x04";
const XLS_SIGNATURE: &[u8] = b"\xd0\xcf\x11\xe0";

/// The text of a CSV file.
pub struct Table<'a> {
    file: &'a str,
    text: Arc<str>,
    /// Names the encoding, if it was guessed.
    pub guess: Option<Text>,
}

/// A row with its trimmed cells.
#[derive(Debug, Clone)]
pub struct Record {
    /// Position in the text, in bytes.
    start: usize,
    pub cells: Vec<String>,
}

impl Record {
    /// Returns the empty text for a column that the table or the row lacks.
    pub fn cell(&self, column: Option<usize>) -> &str {
        column.and_then(|column| self.cells.get(column)).map_or("", String::as_str)
    }
}

impl<'a> Table<'a> {
    /// Decodes the content of a file, whose name is for diagnostics.
    pub fn decode(file: &'a str, bytes: &[u8]) -> Result<Table<'a>, Diagnostic> {
        if bytes.starts_with(XLSX_SIGNATURE) || bytes.starts_with(XLS_SIGNATURE) {
            let message = text!("this is a workbook, not a CSV file");
            return Err(Diagnostic::of_file(file, message).with_help(save_as_csv_utf8()));
        }
        if bytes.len() as u64 > TABLE_BYTES_MAX {
            return Err(Diagnostic::of_file(file, text!("the file exceeds the limit of 32 MiB")));
        }
        let text = decode_leniently(file, bytes)?.into();
        Ok(Table { file, text, guess: encoding_notice(file, bytes) })
    }

    /// Returns the rows that are not empty, up to one more than the limit.
    pub fn records(&self, separator: u8) -> Vec<Record> {
        let mut builder = csv::ReaderBuilder::new();
        builder.has_headers(false).flexible(true).delimiter(separator);
        // Reading cannot fail: the text is UTF-8 in memory, and rows may differ in length.
        let records = builder.from_reader(self.text.as_bytes()).into_records().flatten().map(|record| {
            let start = record.position().and_then(|position| usize::try_from(position.byte()).ok());
            Record {
                start: start.unwrap_or(0),
                cells: record.iter().map(|cell| cell.trim().to_owned()).collect(),
            }
        });
        records.filter(|record| record.cells.iter().any(|cell| !cell.is_empty())).take(ROWS_MAX + 1).collect()
    }

    /// Creates a diagnostic that shows a row.
    pub fn problem(&self, record: &Record, message: Text) -> Diagnostic {
        // The position of a row includes the empty lines before it.
        let rest = self.text[record.start..].trim_start_matches('\n');
        let start = self.text.len() - rest.len();
        Diagnostic::new(self.file, &self.text, start..start + rest.find('\n').unwrap_or(rest.len()), message)
    }

    /// Puts a guess of the encoding before the problems of the table, because a wrong one can have caused them.
    pub(crate) fn refusal(&self, mut problems: Vec<Diagnostic>) -> Vec<Diagnostic> {
        if let Some(guess) = &self.guess {
            problems.insert(0, Diagnostic::of_file(self.file, guess.clone()).with_help(save_as_csv_utf8()));
        }
        problems
    }
}

fn save_as_csv_utf8() -> Text {
    text!("save it as \"CSV UTF-8\"")
}

/// Parses a number with a decimal point or a decimal comma, and with digits of any width.
pub fn parse_number(cell: &str) -> Option<f64> {
    let plain: String = cell.nfkc().map(|c| if c == ',' { '.' } else { c }).collect();
    plain.trim().parse().ok().filter(|number: &f64| number.is_finite())
}
