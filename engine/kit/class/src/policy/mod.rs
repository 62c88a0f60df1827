//! The grading policy of a class, and the edits that the wall makes to it. This module opens no files.
//!
//! - `terms`: the parts of the policy that the wall shows and changes. `yaml`: changes one entry of the file.

mod terms;
mod yaml;

use labkit_course::policy::GradingPolicy;
use labkit_course::{MemoryFiles, PolicyFile};
use labkit_gradebook::{KnownLab, Rules};
use labkit_grader::class_folder::describe_problems;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::Document;
use labkit_submissions::roster::Roster;
use labkit_text::Text;

pub(crate) use yaml::Edit;

const EMPTY: &str = "apiVersion: labkit.dev/v1\nkind: GradingPolicy\n";

/// A policy without a mistake.
#[derive(Default)]
pub(crate) struct Policy {
    /// Empty if the class has no policy.
    source: String,
    typed: Option<GradingPolicy>,
    /// For each override, the current ID of its student.
    students: Vec<String>,
    pub rules: Rules,
}

/// A policy, with the problems of the entries that had to be left out.
pub(crate) struct LenientPolicy {
    pub policy: Policy,
    problems: Vec<Diagnostic>,
}

impl LenientPolicy {
    /// Fails unless every entry is usable.
    pub fn without_problems(self) -> Result<Policy, Text> {
        if self.problems.is_empty() { Ok(self.policy) } else { Err(describe_problems(&self.problems)) }
    }
}

impl Policy {
    /// Parses a policy. A mistake in one entry leaves the other entries usable.
    pub fn parse_leniently(
        name: &str,
        bytes: &[u8],
        labs: &[KnownLab],
        roster: &Roster,
    ) -> Result<LenientPolicy, Text> {
        let source = Document::text(name, bytes).map_err(|problem| describe_problems(&[problem]))?;
        let files = MemoryFiles([(name.to_owned(), bytes.to_vec())].into());
        let file = PolicyFile::load(&files, name).map_err(|problems| describe_problems(&problems))?;
        let (rules, problems) = Rules::resolve_leniently(&file, labs, roster);
        let students = file
            .policy()
            .overrides
            .iter()
            .map(|entry| roster.current_id(&entry.student.0).to_owned())
            .collect();
        let policy = Policy { source, typed: Some(file.policy().clone()), students, rules };
        Ok(LenientPolicy { policy, problems })
    }

    pub fn source(&self) -> &str {
        &self.source
    }

    /// Returns the text of the file after the edits. A class without a policy starts from an empty one.
    pub fn edited_source(&self, edits: &[Edit]) -> String {
        let source = if self.source.is_empty() { EMPTY } else { &self.source };
        edits.iter().fold(source.to_owned(), |source, edit| edit.apply(&source))
    }
}
