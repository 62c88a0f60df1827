//!
//! As in a patch, each change has the lines around it, so it also finds its place in a file that differs slightly. Keys
//! and certificates are masked in these lines, because they can differ between runs.

use std::cmp::Reverse;
use std::ops::Range;
use std::sync::LazyLock;

use labkit_cluster::shell::{changed_lines, lines_of};
use labkit_text::{Text, text};
use regex::Regex;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::content::Content;

/// The number of lines before and after a change that are recorded.
const CONTEXT_LINES: usize = 3;

/// The number of lines by which a change can have moved.
const DISTANCE_MAX: usize = 200;

const MASK: &str = "…";

/// Base64 or hexadecimal data, which is longer than any word.
static DATA: LazyLock<Regex> =
    LazyLock::new(|| Regex::new("[A-Za-z0-9+/]{60,}=*").expect("the pattern is valid"));

/// The result of an editor: {file: /etc/hosts, changes: [{line: 2, remove: 1, insert: "10.0.0.5 db\n"}]}.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct FileEdit {
    /// The file's path, for the report.
    pub file: String,
    /// The changes, from the top of the file to the bottom.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    changes: Vec<LineChange>,
    /// The editor failed, and the file was not changed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    failed: bool,
}

/// A change to consecutive lines of a file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct LineChange {
    /// The number of the first line in the unchanged file, starting at 1.
    #[schemars(range(min = 1))]
    line: u32,
    /// The number of lines to remove.
    #[serde(default)]
    remove: u32,
    /// The text to insert at this position.
    #[serde(default)]
    insert: Content,
    /// If set, the change applies where these lines are, and the step fails if the file does not have them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    context: Option<EditContext>,
}

/// Lines of the unchanged file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct EditContext {
    /// The lines before the change.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    before: Vec<String>,
    /// The lines that the change removes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    removed: Vec<String>,
    /// The lines after the change.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    after: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum EditError {
    /// The editor has failed in the live lab, too.
    EditorFailed,
    /// The file does not have the lines that were edited.
    DoesNotFit(Text),
}

impl FileEdit {
    /// Returns the edit that turns `old` into `new`. Without `new`, the editor has failed.
    pub fn between(file: &str, old: &[u8], new: Option<&[u8]>) -> FileEdit {
        let old_lines = lines_of(old);
        let new_lines = lines_of(new.unwrap_or(old));
        let masked_lines = masked(&old_lines);
        let mut changes = Vec::new();
        for (removed, added) in changed_lines(&old_lines, &new_lines) {
            changes.push(LineChange {
                line: removed.start as u32 + 1,
                remove: removed.len() as u32,
                insert: Content(new_lines[added].concat()),
                context: Some(EditContext::around(&masked_lines, removed)),
            });
        }
        FileEdit { file: file.to_owned(), changes, failed: new.is_none() }
    }

    /// Returns the content after the edit.
    pub fn apply(&self, old: &[u8]) -> Result<Vec<u8>, EditError> {
        if self.failed {
            return Err(EditError::EditorFailed);
        }
        let lines = lines_of(old);
        let masked = masked(&lines);
        let mut new = Vec::new();
        let mut at = 0;
        for change in &self.changes {
            let Some(start) = change.find(&masked, at) else {
                return Err(EditError::DoesNotFit(text!(
                    "the edit of {file} no longer fits: the text that was at line {line} is not in the file",
                    file = self.file,
                    line = change.line
                )));
            };
            new.extend(lines[at..start].concat());
            new.extend(&change.insert.0);
            at = start.saturating_add(change.remove as usize).min(lines.len());
        }
        new.extend(lines[at..].concat());
        Ok(new)
    }
}

impl LineChange {
    /// Returns the index of the first line to change, which is `first` or later. Of equally good places, the nearest wins.
    fn find(&self, lines: &[String], first: usize) -> Option<usize> {
        let recorded = (self.line as usize).saturating_sub(1).clamp(first, lines.len());
        let Some(context) = &self.context else { return Some(recorded) };
        let places = recorded.saturating_sub(DISTANCE_MAX).max(first)..=recorded + DISTANCE_MAX;
        let fitting = places.filter_map(|start| Some((context.fit(lines, start)?, start)));
        let best =
            fitting.max_by_key(|(equal_lines, start)| (*equal_lines, Reverse(start.abs_diff(recorded))));
        best.map(|(_, start)| start)
    }
}

impl EditContext {
    fn around(lines: &[String], removed: Range<usize>) -> EditContext {
        EditContext {
            before: lines[removed.start.saturating_sub(CONTEXT_LINES)..removed.start].to_vec(),
            after: lines[removed.end..].iter().take(CONTEXT_LINES).cloned().collect(),
            removed: lines[removed].to_vec(),
        }
    }

    /// Returns the number of equal lines if the change can start at this index.
    fn fit(&self, lines: &[String], start: usize) -> Option<usize> {
        let (before, rest) = lines.split_at_checked(start)?;
        let (removed, after) = rest.split_at_checked(self.removed.len())?;
        let fits_before = is_similar(self.before.last(), before.last());
        let fits_after = is_similar(self.after.first(), after.first());
        let fits = if removed == self.removed {
            fits_before || fits_after
        } else {
            let mut pairs = self.removed.iter().zip(removed);
            fits_before && fits_after && pairs.all(|(old, new)| is_similar(Some(old), Some(new)))
        };
        if !fits {
            return None;
        }
        let equal_before = count_equal(self.before.iter().rev(), before.iter().rev());
        let equal_removed = count_equal(self.removed.iter(), removed.iter());
        let equal_after = count_equal(self.after.iter(), after.iter());
        Some(equal_before + equal_removed + equal_after)
    }
}

fn count_equal<'a>(old: impl Iterator<Item = &'a String>, new: impl Iterator<Item = &'a String>) -> usize {
    old.zip(new).filter(|(old, new)| old == new).count()
}

/// Whether two lines differ at most in their numbers, such as times and resource versions. `None` is an end of the file.
fn is_similar(old: Option<&String>, new: Option<&String>) -> bool {
    let without_digits = |line: &String| line.replace(|character: char| character.is_ascii_digit(), "");
    old.map(without_digits) == new.map(without_digits)
}

/// Returns the lines as text, without keys and certificates.
fn masked(lines: &[&[u8]]) -> Vec<String> {
    let mut masked = Vec::new();
    let mut is_in_pem = false;
    for line in lines {
        let line = String::from_utf8_lossy(line);
        if line.contains("-----END ") {
            is_in_pem = false;
        }
        masked.push(if is_in_pem {
            MASK.to_owned()
        } else {
            DATA.replace_all(line.trim_end(), MASK).into_owned()
        });
        if line.trim_start().starts_with("-----BEGIN ") {
            is_in_pem = true;
        }
    }
    masked
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Applies the edit from `old` to `new` to another file. Each word is a line.
    #[track_caller]
    fn check(old: &str, new: &str, other: &str, expected: Option<&str>) {
        let file = |words: &str| format!("{}\n", words.replace(' ', "\n")).into_bytes();
        let edit = FileEdit::between("a", &file(old), Some(&file(new)));
        assert_eq!(edit.apply(&file(other)).ok(), expected.map(file));
    }

    #[test]
    fn an_edit_turns_the_old_content_into_the_new_one() {
        let texts: [&[u8]; 7] =
            [b"", b"a", b"a\n", b"a\nb\nc\n", b"c\r\nb\n\na", b"b\nb\na\nb\nc\n", b"\xff\0\nb\n"];
        for (old, new) in texts.iter().flat_map(|old| texts.map(|new| (*old, new))) {
            assert_eq!(FileEdit::between("a", old, Some(new)).apply(old).as_deref(), Ok(new));
        }
        assert_eq!(FileEdit::between("a", b"a", None).apply(b"a"), Err(EditError::EditorFailed));
    }

    #[test]
    fn a_change_follows_its_lines() {
        check("a port b", "a b", "x y a port b", Some("x y a b"));
        check("x y a b", "x y a new b", "a b", Some("a new b"));
        check("a on b on c", "a on b off c", "x y a on b on c", Some("x y a on b off c"));
        check("a version=7 b", "a b", "a version=12 b", Some("a b"));
    }

    #[test]
    fn a_change_without_its_lines_fails() {
        check("a port b", "a b", "a other b", None);
        check("a b", "a new b", "x y", None);
        check("a on b", "a off b", "x on y", None);
    }

    #[test]
    fn keys_are_neither_recorded_nor_compared() {
        let file = |key: &str, port: u16| {
            format!("data: {}\nport: {port}\n-----BEGIN KEY-----\n{key}\n", key.repeat(20)).into_bytes()
        };
        let edit = FileEdit::between("a", &file("live", 1), Some(&file("live", 2)));
        assert!(!serde_json::to_string(&edit).unwrap().contains("live"));
        assert_eq!(edit.apply(&file("graded", 1)), Ok(file("graded", 2)));
    }
}
