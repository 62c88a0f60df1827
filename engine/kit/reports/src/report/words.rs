//! The label and the mark of a verdict.

use labkit_text::{Language, text};

use super::types::Verdict;

impl Verdict {
    /// Returns the word that users see, such as `passed`.
    pub fn word(self, language: Language) -> String {
        let label = match self {
            Verdict::Passed => text!("passed"),
            Verdict::Failed => text!("failed"),
            Verdict::Skipped => text!("skipped"),
            Verdict::NotYet => text!("not yet"),
            Verdict::SoFar => text!("passing so far"),
        };
        label.in_language(language)
    }

    /// Returns the symbol before the title of a check.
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
