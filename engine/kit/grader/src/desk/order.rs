//! Chooses the submission whose decision brings the class closest to final grades.

use std::collections::{BTreeMap, BTreeSet};

/// The undecided differences of a submission.
pub(super) struct Open<'a> {
    pub student: &'a str,
    pub ids: BTreeSet<&'a str>,
    /// The number of checks that it fails.
    pub failures: usize,
}

/// Returns the pending students, the best to ask about first.
///
/// Each pending grade spreads a weight of one over its differences, and a submission collects the weight of its own. Work that
/// fails checks comes later, because its mistakes have consequences that are tedious to judge.
pub(super) fn ranked<'a>(class: &[Open<'a>]) -> Vec<&'a str> {
    let mut weights: BTreeMap<&str, f64> = BTreeMap::new();
    for open in class {
        for id in &open.ids {
            *weights.entry(id).or_default() += 1.0 / open.ids.len() as f64;
        }
    }
    let worth = |open: &Open<'_>| {
        open.ids.iter().map(|id| weights[id]).sum::<f64>() / (1.0 + open.failures as f64).sqrt()
    };
    let mut pending: Vec<(f64, &str)> =
        class.iter().filter(|open| !open.ids.is_empty()).map(|open| (worth(open), open.student)).collect();
    pending.sort_by(|(one, _), (other, _)| other.total_cmp(one));
    pending.into_iter().map(|(_, student)| student).collect()
}

/// Returns how many grades become final if these differences are decided.
pub(super) fn settled_by(class: &[Open<'_>], ids: &BTreeSet<&str>) -> usize {
    class.iter().filter(|open| !open.ids.is_empty() && open.ids.is_subset(ids)).count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_submission_that_settles_the_most_comes_first() {
        let open = |student, ids: &[&'static str], failures| Open {
            student,
            ids: ids.iter().copied().collect(),
            failures,
        };
        let class = [
            open("final", &[], 0),
            open("name", &["name"], 0),
            open("both", &["name", "port"], 0),
            open("port", &["port"], 0),
            open("broken", &["name", "port", "runs"], 3),
        ];
        assert_eq!(ranked(&class), ["both", "broken", "name", "port"]);
        assert_eq!(settled_by(&class, &class[2].ids), 3);
    }
}
