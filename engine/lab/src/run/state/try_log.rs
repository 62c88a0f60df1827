//! The answers to a question that have got a verdict. They decide how many tries the student has used.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::Run;

/// The verdicts on the answers to one question. The answers are normalized, so another spelling is the same answer.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct TryLog {
    pub rejected: BTreeSet<String>,
    /// These answers never cost a try, even if the cluster changes and they become wrong.
    pub accepted: BTreeSet<String>,
    /// The checks that any answer has passed.
    passed: BTreeSet<String>,
    /// In a replay, the number of wrong answers that the submission records.
    #[serde(skip)]
    pub recorded: u32,
}

impl TryLog {
    /// Notes the checks that an answer has passed, and whether it has failed any. If a question has several checks, an
    /// answer that passes one more of them is accepted.
    pub fn note(&mut self, answer: String, passed: BTreeSet<String>, has_failed: bool) {
        if !passed.is_subset(&self.passed) || !(has_failed || passed.is_empty()) {
            self.rejected.remove(&answer);
            self.accepted.insert(answer);
        } else if has_failed && !self.accepted.contains(&answer) {
            self.rejected.insert(answer);
        }
        self.passed.extend(passed);
    }

    pub fn has_verdict(&self, answer: &str) -> bool {
        self.rejected.contains(answer) || self.accepted.contains(answer)
    }

    /// The number of wrong answers, apart from `except`.
    pub fn count(&self, except: Option<&str>) -> u32 {
        let others = self.rejected.iter().filter(|answer| Some(answer.as_str()) != except).count();
        self.recorded.saturating_add(u32::try_from(others).unwrap_or(u32::MAX))
    }

    /// Adds the verdicts from another run of the same lab.
    pub fn merge(&mut self, other: TryLog) {
        self.accepted.extend(other.accepted);
        self.passed.extend(other.passed);
        self.rejected.extend(other.rejected);
        self.rejected.retain(|answer| !self.accepted.contains(answer));
    }
}

impl Run {
    pub(crate) fn try_log(&self, question: &str) -> TryLog {
        self.state.lock().try_logs.get(question).cloned().unwrap_or_default()
    }

    pub(crate) fn try_logs(&self) -> BTreeMap<String, TryLog> {
        self.state.lock().try_logs.clone()
    }

    pub(crate) fn change_try_log<T>(&self, question: &str, change: impl FnOnce(&mut TryLog) -> T) -> T {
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
    fn a_known_part_of_a_list_makes_no_guess_free() {
        check(&[("dns", "1", true), ("dns quota", "12", true)], 0);
        check(&[("dns", "1", true), ("dns etcd", "1", true), ("dns proxy", "1", true)], 2);
    }
}
