//! The label and the mark of a verdict.

use labkit_text::{Language, text};

use super::types::Verdict;

impl Verdict {
    /// Label for users.
    pub fn word(self, language: Language) -> String {
        let word = match self {
            Verdict::Passed => text!("passed"),
            Verdict::Failed => text!("failed"),
            Verdict::Skipped => text!("skipped"),
            Verdict::NotYet => text!("not yet"),
            Verdict::SoFar => text!("passing so far"),
        };
        word.in_language(language)
    }

    pub(super) fn mark(self) -> char {
        match self {
            Verdict::Passed => '✓',
            Verdict::Failed => '✗',
            Verdict::Skipped => '-',
            Verdict::NotYet => '…',
            Verdict::SoFar => '~',
        }
    }
}
