//! Derives the program of a right or wrong solution from another file of the lab, usually the solution's.
//!
//! Only submissions in `right/` and `wrong/` are loaded with [`Originals`]. All other files are written by students or
//! handed out to them, so they must not be able to refer to the solution.

use std::ops::Range;

use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{Document, Part};
use labkit_steps::{ProgramStep, SourceEdit};
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::programs::{decode_source, read_source};
use crate::source::Files;

/// The lab's folder, to which `from` is relative.
#[derive(Clone, Copy)]
pub(super) struct Originals<'a> {
    pub files: &'a dyn Files,
    pub folder: &'a str,
}

/// Why an edit does not apply.
#[derive(Debug, PartialEq, Eq)]
enum Mismatch {
    Blank,
    Nowhere,
    /// The lines on which the first two matches begin.
    Ambiguous(usize, usize),
    Overlap,
}

/// Replaces `from` and `edits` by the edited source. `program` is the value of a `program` step, and `at` is its JSON
/// pointer.
pub(super) fn embed(
    originals: Option<Originals<'_>>,
    document: &Document,
    at: &str,
    program: &mut Value,
) -> Result<(), Vec<Diagnostic>> {
    let Some(field) = ["from", "edits"].into_iter().find(|field| !program[field].is_null()) else {
        return Ok(());
    };
    let problem = |message: Text| document.problem(&format!("{at}/{field}"), Part::Key, message);
    // The step is reset first, so that `${...}` in an invalid edit is not also reported as a template.
    let written = std::mem::replace(program, json!({}));
    let Some(Originals { files, folder }) = originals else {
        let message = text!("`{field}` is allowed only in a lab's own right/ and wrong/ folders");
        let help = text!(
            "use `file` with a complete program; to try one of the lab's own submissions, run labkit run LAB --submission LAB/wrong/NAME"
        );
        return Err(vec![problem(message).with_help(help)]);
    };
    let step: ProgramStep =
        serde_json::from_value(written).map_err(|error| vec![problem(error.to_string().into())])?;
    let Some(file) = &step.from else {
        let help =
            text!("name the file to edit, as in `from: solution/NAME.js`, instead of `file` or `source`");
        return Err(vec![problem(text!("`edits` requires `from`")).with_help(help)]);
    };
    let original = read_source(files, folder, file).map_err(|message| {
        let help = text!("`from` is relative to the lab's folder, as in `from: solution/NAME.js`");
        vec![problem(message).with_help(help)]
    })?;
    let edited = apply(&original, &step.edits).map_err(|mismatches| {
        let problems = mismatches.into_iter().map(|(index, mismatch)| {
            let (message, help) = mismatch.explain(file);
            document.problem(&format!("{at}/edits/{index}/replace"), Part::Key, message).with_help(help)
        });
        problems.collect::<Vec<_>>()
    })?;
    let source = decode_source(file, edited.as_bytes()).map_err(|message| vec![problem(message)])?;
    *program = json!(ProgramStep { name: step.name, source: Some(source), ..ProgramStep::default() });
    Ok(())
}

impl Mismatch {
    /// Returns the problem and the next step.
    fn explain(&self, file: &str) -> (Text, Text) {
        match *self {
            Mismatch::Blank => (
                text!("`replace` is empty"),
                text!("to insert text, replace a neighboring line and repeat that line in `with`"),
            ),
            Mismatch::Nowhere => (
                text!("{file} does not contain this text"),
                text!("copy the text from the current {file}; only the indentation may differ"),
            ),
            Mismatch::Ambiguous(first, second) => (
                text!("{file} contains this text more than once: on line {first} and on line {second}"),
                text!("add some of the surrounding text to `replace` and `with`"),
            ),
            Mismatch::Overlap => (
                text!("an earlier edit changes the same part of {file}"),
                text!("combine the two edits into one"),
            ),
        }
    }
}

/// Returns the edited source, or the index and the reason for each edit that does not apply. All edits refer to the
/// original, so their order does not matter.
fn apply(original: &str, edits: &[SourceEdit]) -> Result<String, Vec<(usize, Mismatch)>> {
    let mut replacements: Vec<(Range<usize>, &str)> = Vec::new();
    let mut mismatches = Vec::new();
    for (index, edit) in edits.iter().enumerate() {
        match find_once(original, edit.replace.trim()) {
            Ok(range) if replacements.iter().any(|(earlier, _)| overlap(earlier, &range)) => {
                mismatches.push((index, Mismatch::Overlap));
            }
            Ok(range) => replacements.push((range, edit.with.trim())),
            Err(mismatch) => mismatches.push((index, mismatch)),
        }
    }
    if !mismatches.is_empty() {
        return Err(mismatches);
    }
    replacements.sort_by_key(|(range, _)| range.start);
    let mut edited = original.to_owned();
    for (range, replacement) in replacements.into_iter().rev() {
        edited.replace_range(range, replacement);
    }
    Ok(edited)
}

fn overlap(first: &Range<usize>, second: &Range<usize>) -> bool {
    first.start < second.end && second.start < first.end
}

fn find_once(source: &str, wanted: &str) -> Result<Range<usize>, Mismatch> {
    let initial = wanted.chars().next().ok_or(Mismatch::Blank)?;
    let lines: Vec<&str> = wanted.lines().collect();
    let mut matches = source.match_indices(initial).filter_map(|(start, _)| {
        let rest = strip_lines(&source[start..], &lines)?;
        Some(start..source.len() - rest.len())
    });
    let first = matches.next().ok_or(Mismatch::Nowhere)?;
    let line_of = |offset: usize| source[..offset].matches('\n').count() + 1;
    match matches.next() {
        Some(second) => Err(Mismatch::Ambiguous(line_of(first.start), line_of(second.start))),
        None => Ok(first),
    }
}

/// Returns the rest of a text that begins with these lines. Indentation is ignored, because a block scalar in YAML
/// loses that of its first line.
fn strip_lines<'a>(text: &'a str, lines: &[&str]) -> Option<&'a str> {
    const INDENTATION: [char; 2] = [' ', '\t'];
    let (first, others) = lines.split_first()?;
    let mut rest = text.strip_prefix(first)?;
    for line in others {
        rest = rest.strip_prefix('\n')?.trim_start_matches(INDENTATION);
        rest = rest.strip_prefix(line.trim_start_matches(INDENTATION))?;
    }
    Some(rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(original: &str, edits: &[(&str, &str)], expected: Result<&str, &[(usize, Mismatch)]>) {
        let edits: Vec<SourceEdit> = edits
            .iter()
            .map(|&(replace, with)| SourceEdit { replace: replace.to_owned(), with: with.to_owned() })
            .collect();
        assert_eq!(apply(original, &edits).as_deref().map_err(Vec::as_slice), expected);
    }

    #[test]
    fn all_edits_refer_to_the_original() {
        check("a(); b();", &[("b", "a"), ("a", "long")], Ok("long(); a();"));
        check("한글", &[("한", ""), ("글", "말")], Ok("말"));
        check("a", &[("a", "b"), ("b", "c")], Err(&[(1, Mismatch::Nowhere)]));
    }

    #[test]
    fn only_the_indentation_may_differ() {
        check("{\n  a;\n\n\tb;\n}\n", &[("a;\n\n    b;\n", "c;\n")], Ok("{\n  c;\n}\n"));
        check(
            "a; b;",
            &[("a;\nb;", ""), ("a;  b;", "")],
            Err(&[(0, Mismatch::Nowhere), (1, Mismatch::Nowhere)]),
        );
    }

    #[test]
    fn an_edit_must_select_one_part_of_its_own() {
        check("a\nb\na\n", &[("a", "")], Err(&[(0, Mismatch::Ambiguous(1, 3))]));
        check("a === b", &[("==", "")], Err(&[(0, Mismatch::Ambiguous(1, 1))]));
        check("abc", &[("bc", ""), ("ab", "")], Err(&[(1, Mismatch::Overlap)]));
        check("a b", &[(" \n", "c")], Err(&[(0, Mismatch::Blank)]));
    }
}
