//! The changes that an editor has made to a file. They refer to line numbers, so that they also apply to a file whose
//! other lines differ in the replay, such as a kubeconfig with other keys.

use labkit_cluster::shell::{changed_lines, lines_of};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::content::Content;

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
}

impl FileEdit {
    /// Returns the edit that turns `old` into `new`. Without `new`, the editor has failed.
    pub(crate) fn between(file: &str, old: &[u8], new: Option<&[u8]>) -> FileEdit {
        let (old_lines, new_lines) = (lines_of(old), lines_of(new.unwrap_or(old)));
        let changes = changed_lines(&old_lines, &new_lines).into_iter().map(|(removed, added)| LineChange {
            line: removed.start as u32 + 1,
            remove: removed.len() as u32,
            insert: Content(new_lines[added].concat()),
        });
        FileEdit { file: file.to_owned(), changes: changes.collect(), failed: new.is_none() }
    }

    /// Returns the content after the edit. A change past the end of the file applies to its end.
    pub(crate) fn apply(&self, old: &[u8]) -> Result<Vec<u8>, String> {
        if self.failed {
            return Err("the editor failed".to_owned());
        }
        let (lines, mut new, mut at) = (lines_of(old), Vec::new(), 0);
        for LineChange { line, remove, insert } in &self.changes {
            let start = (*line as usize).saturating_sub(1).clamp(at, lines.len());
            new.extend(lines[at..start].concat());
            new.extend(&insert.0);
            at = start.saturating_add(*remove as usize).min(lines.len());
        }
        new.extend(lines[at..].concat());
        Ok(new)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_edit_turns_the_old_content_into_the_new_one() {
        let texts: [&[u8]; 7] =
            [b"", b"a", b"a\n", b"a\nb\nc\n", b"c\r\nb\n\na", b"b\nb\na\nb\nc\n", b"\xff\0\nb\n"];
        for (old, new) in texts.iter().flat_map(|old| texts.map(|new| (*old, new))) {
            assert_eq!(FileEdit::between("a", old, Some(new)).apply(old).as_deref(), Ok(new));
        }
        assert!(FileEdit::between("a", b"a", None).apply(b"a").is_err());
    }

    #[test]
    fn other_lines_may_differ_in_the_replay() {
        let edit = FileEdit::between("a", b"key: live\nport: 1\n", Some(b"key: live\nport: 2\n"));
        assert_eq!(edit.apply(b"key: replay\nport: 1\n").unwrap(), b"key: replay\nport: 2\n");
        assert_eq!(edit.apply(b"").unwrap(), b"port: 2\n");
    }
}
