//! The answers to a question that have got a verdict. They decide how many tries the student has used.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::Run;
use crate::answer_key;

/// The verdicts on the answers to one question. The answers are normalized, so another spelling is the same answer.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TryLog {
    pub rejected: BTreeSet<String>,
    /// These answers never cost a try, even if the cluster changes and they become wrong.
    pub accepted: BTreeSet<String>,
    /// The checks that any answer has passed.
    passed: BTreeSet<String>,
    /// An answer that was given before its question could be checked. It may have been true at that time.
    #[serde(skip_serializing_if = "Option::is_none")]
    premature: Option<String>,
    /// In a replay, the number of wrong answers that the submission records.
    #[serde(skip)]
    pub recorded: u32,
}

impl TryLog {
    /// Notes the checks that an answer has passed, and whether it has failed any. If a question has several checks, an
    /// answer that passes one more of them is accepted.
    pub fn note(&mut self, answer: String, passed: BTreeSet<String>, has_failed: bool) {
        let is_excused = has_failed && self.premature.as_ref() == Some(&answer);
        let passes_new_check = !passed.is_subset(&self.passed);
        let passes_all = !has_failed && !passed.is_empty();
        if is_excused || passes_new_check || passes_all {
            self.rejected.remove(&answer);
            self.accepted.insert(answer);
        } else if has_failed && !self.accepted.contains(&answer) {
            self.rejected.insert(answer);
        }
        self.passed.extend(passed);
    }

    /// Only the answer that gets the first verdict is excused, so guessing this way gains one try at most.
    pub fn note_premature(&mut self, answer: String) {
        if self.rejected.is_empty() && self.accepted.is_empty() {
            self.premature = Some(answer);
        }
    }

    pub fn has_verdict(&self, answer: &str) -> bool {
        self.rejected.contains(answer) || self.accepted.contains(answer)
    }

    /// The number of wrong answers, apart from `except`.
    pub fn count(&self, except: Option<&str>) -> u32 {
        let others = self.rejected.iter().filter(|answer| Some(answer.as_str()) != except).count();
        self.recorded.saturating_add(u32::try_from(others).unwrap_or(u32::MAX))
    }

    /// Removes from a list of wrong answers those that have cost no try.
    pub fn drop_accepted(&self, wrong: &mut Vec<String>) {
        wrong.retain(|answer| !self.accepted.contains(&answer_key(&answer.as_str().into())));
    }

    /// Adds the verdicts from another run of the same lab.
    pub fn merge(&mut self, other: TryLog) {
        self.premature = other.premature.or(self.premature.take());
        self.accepted.extend(other.accepted);
        self.passed.extend(other.passed);
        self.rejected.extend(other.rejected);
        self.rejected.retain(|answer| !self.accepted.contains(answer));
    }
}

impl Run {
    pub fn try_log(&self, question: &str) -> TryLog {
        self.state.lock().try_logs.get(question).cloned().unwrap_or_default()
    }

    pub fn try_logs(&self) -> BTreeMap<String, TryLog> {
        self.state.lock().try_logs.clone()
    }

    pub fn change_try_log<T>(&self, question: &str, change: impl FnOnce(&mut TryLog) -> T) -> T {
        change(self.state.lock().try_logs.entry(question.to_owned()).or_default())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each verdict has an answer, the checks that it has passed, and whether it has failed any.
    #[track_caller]
    fn check(verdicts: &[(&str, &str, bool)], expected: u32) {
        let mut log = TryLog::default();
        for (answer, passed, has_failed) in verdicts {
            log.note((*answer).to_owned(), passed.chars().map(String::from).collect(), *has_failed);
        }
        assert_eq!(log.count(None), expected);
    }

    #[test]
    fn only_an_answer_that_was_never_right_costs_a_try() {
        check(&[("a", "", true), ("b", "", true), ("a", "", true)], 2);
        check(&[("skipped", "", false)], 0);
        check(&[("early", "", true), ("early", "1", false)], 0);
        check(&[("outdated", "1", false), ("outdated", "", true)], 0);
    }

    #[test]
    fn one_premature_answer_is_free() {
        let mut log = TryLog::default();
        for (answer, expected) in [("first", 0), ("second", 1)] {
            log.note_premature(answer.to_owned());
            log.note(answer.to_owned(), BTreeSet::new(), true);
            assert_eq!(log.count(None), expected);
        }
    }

    #[test]
    fn a_known_part_of_a_list_makes_no_guess_free() {
        check(&[("dns", "1", true), ("dns quota", "12", true)], 0);
        check(&[("dns", "1", true), ("dns etcd", "1", true), ("dns proxy", "1", true)], 2);
    }
}
