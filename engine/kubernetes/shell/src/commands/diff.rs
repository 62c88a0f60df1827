//! `diff` for two files, in the normal and the unified format. Counterpart: GNU diff.

use std::ops::Range;

use similar::{Algorithm, DiffTag, capture_diff_slices};

use super::text::content;
use crate::call::{Call, CommandResult};

/// Number of lines between the first and the last difference above which they count as one change. The search for the
/// shortest list of changes takes quadratic time.
const SEARCHED_LINES_MAX: usize = 8000;

/// Lines of the old text, and the lines of the new text that replace them.
pub type ChangedLines = (Range<usize>, Range<usize>);

/// Splits a text after each line break.
pub fn lines_of(text: &[u8]) -> Vec<&[u8]> {
    text.split_inclusive(|byte| *byte == b'\n').collect()
}

/// Returns the differences between two texts, in order.
pub fn changed_lines(old: &[&[u8]], new: &[&[u8]]) -> Vec<ChangedLines> {
    let start = old.iter().zip(new).take_while(|(old, new)| old == new).count();
    let (old, new) = (&old[start..], &new[start..]);
    let end = old.iter().rev().zip(new.iter().rev()).take_while(|(old, new)| old == new).count();
    let (old, new) = (&old[..old.len() - end], &new[..new.len() - end]);
    if old.len() + new.len() > SEARCHED_LINES_MAX {
        return vec![(start..start + old.len(), start..start + new.len())];
    }
    let (mut changes, mut at) = (Vec::<ChangedLines>::new(), (start, start));
    for operation in capture_diff_slices(Algorithm::Myers, old, new) {
        let next = (at.0 + operation.old_range().len(), at.1 + operation.new_range().len());
        if operation.tag() != DiffTag::Equal {
            changes.push((at.0..next.0, at.1..next.1));
        }
        at = next;
    }
    changes
}

pub(super) async fn run(call: &Call<'_>) -> CommandResult {
    let [old_name, new_name] = call.operands() else {
        return call.fail(2, "diff: expected two files\n").await;
    };
    let (old, new) = match (content(call, old_name).await, content(call, new_name).await) {
        (Ok(old), Ok(new)) => (old, new),
        (Err(message), _) | (_, Err(message)) => return call.print_error(message).await.map(|_| 2),
    };
    let context = ["U", "unified", "u"].into_iter().find_map(|option| call.options.value(option));
    let Ok(context) =
        context.map(|lines| if lines.is_empty() { Ok(3) } else { lines.parse::<u32>() }).transpose()
    else {
        return call.fail(2, "diff: invalid context length\n").await;
    };
    if old == new {
        if call.has("s") {
            call.print(format!("Files {old_name} and {new_name} are identical\n")).await?;
        }
        return Ok(0);
    }
    if call.has("q") || old.contains(&0) || new.contains(&0) {
        let files = if call.has("q") { "Files" } else { "Binary files" };
        return call.print(format!("{files} {old_name} and {new_name} differ\n")).await.map(|()| 1);
    }
    let (old, new) = (lines_of(&old), lines_of(&new));
    let changes = changed_lines(&old, &new);
    let text = match context {
        None => normal(&old, &new, &changes),
        Some(context) => {
            let head = format!("--- {old_name}\n+++ {new_name}\n").into_bytes();
            [head, unified(&old, &new, &changes, context as usize)].concat()
        }
    };
    call.print(text).await.map(|()| 1)
}

fn normal(old: &[&[u8]], new: &[&[u8]], changes: &[ChangedLines]) -> Vec<u8> {
    let numbers = |lines: &Range<usize>| match lines.len() {
        0 | 1 => lines.end.to_string(),
        _ => format!("{},{}", lines.start + 1, lines.end),
    };
    let mut text = Vec::new();
    for (removed, added) in changes {
        let (letter, separator) = match (removed.is_empty(), added.is_empty()) {
            (true, _) => ('a', ""),
            (_, true) => ('d', ""),
            _ => ('c', "---\n"),
        };
        text.extend(format!("{}{letter}{}\n", numbers(removed), numbers(added)).bytes());
        append(&mut text, "< ", &old[removed.clone()]);
        text.extend(separator.bytes());
        append(&mut text, "> ", &new[added.clone()]);
    }
    text
}

fn unified(old: &[&[u8]], new: &[&[u8]], changes: &[ChangedLines], context: usize) -> Vec<u8> {
    let context = context.min(old.len());
    let numbers = |lines: Range<usize>| match lines.len() {
        0 => format!("{},0", lines.start),
        1 => lines.end.to_string(),
        length => format!("{},{length}", lines.start + 1),
    };
    let mut text = Vec::new();
    for hunk in changes.chunk_by(|(first, _), (second, _)| second.start - first.end <= 2 * context) {
        let (first, last) = (&hunk[0], &hunk[hunk.len() - 1]);
        let (before, after) = (context.min(first.0.start), context.min(old.len() - last.0.end));
        let (mut at, end) = (first.0.start - before, last.0.end + after);
        let shown = numbers(first.1.start - before..last.1.end + after);
        text.extend(format!("@@ -{} +{shown} @@\n", numbers(at..end)).bytes());
        for (removed, added) in hunk {
            append(&mut text, " ", &old[at..removed.start]);
            append(&mut text, "-", &old[removed.clone()]);
            append(&mut text, "+", &new[added.clone()]);
            at = removed.end;
        }
        append(&mut text, " ", &old[at..end]);
    }
    text
}

fn append(text: &mut Vec<u8>, prefix: &str, lines: &[&[u8]]) {
    for line in lines {
        let end = if line.ends_with(b"\n") { "" } else { "\n\\ No newline at end of file\n" };
        text.extend([prefix.as_bytes(), line, end.as_bytes()].concat());
    }
}
