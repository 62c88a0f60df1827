//! Counts how the submissions with full marks differ from the solution. The checks leave all of this free.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use super::commonest;
use crate::report::{ClassReport, Difference, DifferenceKind, Outcome};

/// The submissions with full marks that differ from the solution in the same place.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct DifferenceGroup {
    pub kind: String,
    pub path: String,
    pub how: DifferenceKind,
    pub students: Vec<String>,
    /// The place and the most frequent values, in one line.
    pub summary: Text,
}

impl ClassReport {
    pub fn differences(&self) -> Vec<DifferenceGroup> {
        let mut by_place: BTreeMap<_, BTreeMap<&str, &Difference>> = BTreeMap::new();
        for graded in self.submissions.iter().filter(|graded| graded.outcome == Outcome::Graded) {
            for difference in graded.work.iter().flat_map(|work| &work.differences) {
                let members =
                    by_place.entry((difference.how, &difference.kind, &difference.path)).or_default();
                members.entry(graded.student.as_str()).or_insert(difference);
            }
        }
        let mut groups = Vec::new();
        for ((how, kind, path), members) in by_place {
            let differences: Vec<&Difference> = members.values().copied().collect();
            groups.push(DifferenceGroup {
                kind: kind.clone(),
                path: path.clone(),
                how,
                students: members.keys().map(|student| (*student).to_owned()).collect(),
                summary: summary(&differences),
            });
        }
        groups.sort_by_key(|group| Reverse(group.students.len()));
        groups
    }
}

/// `differences` have the same place.
fn summary(differences: &[&Difference]) -> Text {
    let Difference { kind, path, how, .. } = differences[0];
    let place = if path.is_empty() { kind.clone() } else { format!("{kind} {path}") };
    let found =
        commonest(differences.iter().filter_map(|difference| difference.found.clone()).map(Text::plain));
    let solution =
        commonest(differences.iter().filter_map(|difference| difference.solution.clone()).map(Text::plain));
    match how {
        DifferenceKind::Missing if solution.en.is_empty() => text!("{place} is missing"),
        DifferenceKind::Missing => text!("{place} is missing; the solution has {solution}"),
        DifferenceKind::Added if found.en.is_empty() => text!("{place} is added"),
        DifferenceKind::Added => text!("{place} is added: {found}"),
        DifferenceKind::Changed if found.en.is_empty() || solution.en.is_empty() => {
            text!("{place} has another value")
        }
        DifferenceKind::Changed => text!("{place} is {found}; the solution has {solution}"),
    }
}
