//! Labels for reports .

use super::types::Verdict;
use crate::text::{Language, text};

pub(super) struct Words {
    pub points: String,
    pub expected: String,
    pub actual: String,
    pub error: String,
    pub hint: String,
    pub faults: String,
    pub healed: String,
    pub bugs: String,
    pub warning: String,
    pub not_reached: String,
    pub steps: String,
    pub check: String,
    pub student: String,
    pub result: String,
    pub seed: String,
    pub took: String,
    pub all_passed: String,
}

pub(super) fn words(language: Language) -> Words {
    Words {
        points: text!("points").in_language(language),
        expected: text!("expected").in_language(language),
        actual: text!("actual").in_language(language),
        error: text!("error").in_language(language),
        hint: text!("hint").in_language(language),
        faults: text!("Faults").in_language(language),
        healed: text!("healed").in_language(language),
        bugs: text!("Engine or lab errors (not your mistake)").in_language(language),
        warning: text!("warning").in_language(language),
        not_reached: text!("This submission has no score because grading was interrupted.")
            .in_language(language),
        steps: text!("Steps").in_language(language),
        check: text!("Check").in_language(language),
        student: text!("Student").in_language(language),
        result: text!("Result").in_language(language),
        seed: text!("seed").in_language(language),
        took: text!("virtual time").in_language(language),
        all_passed: text!("All checks passed.").in_language(language),
    }
}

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
