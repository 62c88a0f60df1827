//! Error messages with their position in the source. Counterpart: cel-go's `common.Errors`.

use cel::ParseErrors;
use cel::common::ast::SourceInfo;

const ISSUES_MAX: usize = 100;
/// A longer line is not shown.
const LINE_BYTES_MAX: usize = 16_384;

/// An error, with the id of its node in the syntax tree.
#[derive(Debug)]
pub(super) struct Issue {
    pub id: u64,
    pub message: String,
}

/// Formats an error at a byte offset: its position, its message, and its line with a caret below.
pub fn with_position(source: &str, message: &str, offset: Option<usize>) -> String {
    let Some(offset) = offset else { return format!("ERROR: <input>:-1:0: {message}") };
    let (before, after) = source.split_at(source.floor_char_boundary(offset));
    let number = before.matches('\n').count() + 1;
    let before = before.rsplit('\n').next().unwrap_or_default();
    let after = after.split('\n').next().unwrap_or_default();
    let head = format!("ERROR: <input>:{number}:{}: {message}", before.chars().count() + 1);
    if before.len() + after.len() > LINE_BYTES_MAX {
        return head;
    }
    let dots: String = before.chars().map(|letter| if letter.is_ascii() { '.' } else { '．' }).collect();
    let caret = if after.starts_with(|letter: char| !letter.is_ascii()) { '＾' } else { '^' };
    format!("{head}\n | {}\n | {dots}{caret}", [before, after].concat().replace('\t', " "))
}

/// Formats the first syntax error.
pub(super) fn syntax(source: &str, errors: &ParseErrors) -> String {
    let first = errors.errors.iter().find(|error| error.pos.0 > 0 && !error.msg.contains("recovery attempt"));
    // The parser has a limit of its own, which text that is no expression can reach.
    let first = first.filter(|error| !error.msg.contains("Recursion limit"));
    let Some(first) = first else { return with_position(source, "max recursion depth exceeded", None) };
    let lines = source.split_inclusive('\n').take(first.pos.0.unsigned_abs() - 1);
    let start: usize = lines.map(str::len).sum();
    let letters = source[start..].chars().take(first.pos.1.unsigned_abs().saturating_sub(1));
    with_position(source, &first.msg, Some(start + letters.map(char::len_utf8).sum::<usize>()))
}

/// Formats the errors in the order of their positions.
pub(super) fn report(source: &str, positions: &SourceInfo, mut issues: Vec<Issue>) -> String {
    let omitted = issues.len().saturating_sub(ISSUES_MAX);
    issues.truncate(ISSUES_MAX);
    let offset = |issue: &Issue| positions.offset_for(issue.id).map(|(start, _)| start as usize);
    issues.sort_by_key(offset);
    let mut lines: Vec<String> =
        issues.iter().map(|issue| with_position(source, &issue.message, offset(issue))).collect();
    lines.extend((omitted > 0).then(|| format!("{omitted} more errors were truncated")));
    lines.join("\n")
}
