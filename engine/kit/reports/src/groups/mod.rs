//! Groups the submissions of a class by what they have in common, so that an instructor sees where the lab may be wrong.
//!
//! - `findings`: for each check, the submissions with the same finding.
//! - `masks`: removes names and variants, which must not split such a group.
//! - `differences`: how the submissions with full marks differ from the solution.
//!
//! Invariant: the largest group comes first, and the same grades give the same groups.

mod differences;
mod findings;
mod masks;
#[cfg(test)]
mod tests;

use std::cmp::Reverse;
use std::collections::BTreeMap;

use labkit_text::{Language, Text};

use crate::report::{ClassReport, Outcome};

pub use differences::DifferenceGroup;
pub use findings::{CheckGroups, FindingGroup, GroupedFact};

/// Maximum number of the different values in a group that are shown.
const VALUES_MAX: usize = 3;

/// The smallest number of submissions whose note counts as that of the class.
const SHARING_MIN: usize = 5;

impl ClassReport {
    /// Returns the notes that most submissions have, with their counts. They usually come from a template, or from the task.
    pub fn shared_notes(&self, language: Language) -> BTreeMap<&str, usize> {
        let replayed = self.submissions.iter().filter(|graded| graded.outcome == Outcome::Graded);
        let half = replayed.clone().count() / 2;
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        for note in replayed.flat_map(|graded| graded.notes(language)) {
            *counts.entry(note).or_default() += 1;
        }
        counts.retain(|_, count| *count >= SHARING_MIN && *count > half);
        counts
    }
}

/// Lists the most frequent values, such as `"data" | "claim" | …`.
fn commonest(values: impl IntoIterator<Item = Text>) -> Text {
    let mut counts: Vec<(Text, usize)> = Vec::new();
    for value in values {
        match counts.iter_mut().find(|(known, _)| known.en == value.en) {
            Some((_, count)) => *count += 1,
            None => counts.push((value, 1)),
        }
    }
    counts.sort_by_key(|(_, count)| Reverse(*count));
    let mut values: Vec<Text> = counts.into_iter().map(|(value, _)| value).collect();
    if values.len() > VALUES_MAX {
        values.truncate(VALUES_MAX);
        values.push(Text::plain("…"));
    }
    Text::joined(&values, " | ")
}
