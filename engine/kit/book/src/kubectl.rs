//! Reference tables of kubectl commands, with their output. The end-to-end tests run each command with the real kubectl.

use std::collections::BTreeMap;

use labkit_text::{Language, Text, text};
use serde::{Deserialize, Serialize};

/// Name and content of each table, in the order of the page.
const TABLES: [(&str, &str); 7] = [
    ("reads", include_str!("../../../../book/kubectl/reads.yaml")),
    ("writes", include_str!("../../../../book/kubectl/writes.yaml")),
    ("workloads", include_str!("../../../../book/kubectl/workloads.yaml")),
    ("nodes", include_str!("../../../../book/kubectl/nodes.yaml")),
    ("access", include_str!("../../../../book/kubectl/access.yaml")),
    ("streams", include_str!("../../../../book/kubectl/streams.yaml")),
    ("metrics", include_str!("../../../../book/kubectl/metrics.yaml")),
];

/// The parts of a table file that are shown.
#[derive(Debug, Deserialize)]
struct Table {
    title: Text,
    rows: Vec<Line>,
}

/// A command in a table file, with its exit code and its output.
#[derive(Debug, Deserialize)]
struct Line {
    run: String,
    #[serde(default)]
    files: BTreeMap<String, String>,
    #[serde(default)]
    code: i32,
    #[serde(default)]
    out: String,
    #[serde(default)]
    err: String,
}

/// The data for the template `kubectl`.
#[derive(Debug, Serialize)]
pub struct TablePage {
    title: String,
    rows: Vec<Row>,
}

#[derive(Debug, Serialize)]
struct Row {
    run: String,
    /// The files that the command reads.
    files: Vec<InputFile>,
    printed: String,
    code: i32,
}

#[derive(Debug, Serialize)]
struct InputFile {
    name: String,
    text: String,
}

/// Returns the table with a name. If there is none, the error lists all tables.
pub fn commands(name: &str, language: Language) -> Result<TablePage, Text> {
    let Some((_, source)) = TABLES.iter().find(|(known, _)| *known == name) else {
        let known = TABLES.map(|(name, _)| name).join(", ");
        return Err(text!("unknown table {name}; available: {known}"));
    };
    let table: Table = serde_yaml::from_str(source).expect("the tables are checked by a test");
    Ok(TablePage { title: table.title.in_language(language), rows: table.rows.iter().map(row).collect() })
}

fn row(line: &Line) -> Row {
    let files = line
        .files
        .iter()
        .map(|(name, text)| InputFile { name: name.clone(), text: text.trim_end().to_owned() });
    let printed = aligned(format!("{}{}", line.out, line.err).trim_end());
    Row { run: line.run.clone(), files: files.collect(), printed, code: line.code }
}

/// A line of a command's output.
struct OutputLine<'a> {
    indent: &'a str,
    cells: Vec<&'a str>,
}

impl OutputLine<'_> {
    fn parse(line: &str) -> OutputLine<'_> {
        let (indent, rest) = line.split_at(line.len() - line.trim_start().len());
        OutputLine { indent, cells: rest.split("  ").collect() }
    }
}

/// Aligns columns, which are separated by two spaces in the table files. Consecutive lines belong together if they have
/// the same indentation and number of columns.
fn aligned(text: &str) -> String {
    let rows: Vec<OutputLine<'_>> = text.lines().map(OutputLine::parse).collect();
    let mut lines = Vec::new();
    for block in rows.chunk_by(|one, next| one.indent == next.indent && one.cells.len() == next.cells.len()) {
        let width = |column: usize| block.iter().map(|row| row.cells[column].chars().count()).max();
        let widths: Vec<usize> = (0..block[0].cells.len()).map(|column| width(column).unwrap_or(0)).collect();
        for OutputLine { indent, cells } in block {
            let padded = cells.iter().zip(&widths).map(|(cell, width)| format!("{cell:width$}"));
            let line = format!("{indent}{}", padded.collect::<Vec<_>>().join("   "));
            lines.push(line.trim_end().to_owned());
        }
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_aligned() {
        let text = "NAME  READY  AGE\nweb-1  1/1  <age>\n\none line\n  Name:  x\n  Labels:  y";
        let expected = "NAME    READY   AGE\nweb-1   1/1     <age>\n\none line\n  Name:     x\n  Labels:   y";
        assert_eq!(aligned(text), expected);
    }

    #[test]
    fn every_table_has_rows_and_a_title_in_both_languages() {
        for (name, _) in TABLES {
            let [en, ko] = [Language::En, Language::Ko].map(|language| commands(name, language).unwrap());
            assert!(en.title != ko.title && !en.rows.is_empty(), "{name}");
        }
        assert!(commands("nope", Language::En).unwrap_err().en.contains("available: reads, writes"));
    }
}
