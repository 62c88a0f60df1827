//! The files that a student has submitted beside the work, as far as the lab's checks ask for them.
//!
//! A copy of a student's work has them all in one file, [`KEPT_FILES`]. At their own paths, a manifest or a kustomization
//! among them would be applied, and a link or a huge file would have to be copied.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::document::{decode_leniently, to_yaml};

/// The name of the file that stands for the files of a submission. It is YAML, but must not be taken for a manifest.
pub const KEPT_FILES: &str = "submitted-files.labkit";

/// By their paths in the submission. A path that nobody has looked for has no entry, as in recorded work.
pub type SubmittedFiles = BTreeMap<String, SubmittedFile>;

/// What a submission has at a path.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SubmittedFile {
    Missing,
    /// The path has nothing, but there is a file with the same name, apart from its case, at this one.
    Elsewhere(String),
    Directory,
    /// A symbolic link, which is never followed.
    Link,
    Unreadable,
    TooLarge,
    Binary,
    /// With `\n` as the line ending, and without a byte order mark.
    Text(String),
}

impl SubmittedFile {
    pub const BYTES_MAX: usize = 1 << 20;

    /// Decodes the content of a file, or its first bytes if these exceed the limit.
    pub fn of(bytes: &[u8]) -> SubmittedFile {
        if bytes.len() > SubmittedFile::BYTES_MAX {
            return SubmittedFile::TooLarge;
        }
        decode_leniently("", bytes).map_or(SubmittedFile::Binary, SubmittedFile::Text)
    }
}

/// Returns the content of [`KEPT_FILES`].
pub fn format_kept_files(files: &SubmittedFiles) -> String {
    format!("# What the submission had at the paths that the lab's checks read.\n{}", to_yaml(&json!(files)))
}

/// Reads the content of [`KEPT_FILES`].
pub fn parse_kept_files(bytes: &[u8]) -> Result<SubmittedFiles, String> {
    let content: Value = serde_yaml::from_slice(bytes).map_err(|error| error.to_string())?;
    serde_json::from_value(content).map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kept_files_are_read_as_they_were() {
        let texts =
            ["", "yes", "# a\n\n  b: ${c}\n\n", " \tx\u{a0}\u{1b}[0m\u{85}\u{2028} \n", "---\n가\n..."];
        let mut files = SubmittedFiles::from([("1.0".to_owned(), SubmittedFile::Link)]);
        for (index, text) in texts.into_iter().enumerate() {
            files.insert(format!("docs/{index}"), SubmittedFile::Text(text.to_owned()));
        }
        assert_eq!(parse_kept_files(format_kept_files(&files).as_bytes()), Ok(files));
    }
}
