//! Finds the written answers that count. They earn no points in a replay, so the version that counts may lack them.
//!
//! For each question, that is the answer in an accepted version, or else the last one in the attempt that counts, or else
//! the last one in any other. An answer with a higher penalty than the version that counts is never taken, and one that
//! arrived earlier keeps its lower penalty.

use std::collections::{BTreeMap, BTreeSet};

use labkit_work::{Candidate, EntryId};

use super::{History, WrittenAnswers};
use crate::terms::Terms;

#[derive(Debug, Default)]
pub(super) struct Written {
    pub answers: WrittenAnswers,
    /// The lowest penalty of any version with the answer, in percent, by question.
    pub penalties: BTreeMap<String, f64>,
    /// The questions and the texts of the answers that could have counted.
    rejected: BTreeSet<(String, String)>,
    /// The latest end of an attempt that has another answer.
    pub other: Option<EntryId>,
}

impl Written {
    pub fn choose(history: &History, terms: &Terms, counted: &Candidate) -> Written {
        let is_exam = terms.is_exam(&history.candidates);
        let penalty_max = terms.penalty_percent(counted, is_exam);
        let mut versions = Vec::new();
        for candidate in history.candidates.iter().filter(|candidate| candidate.is_exam == counted.is_exam) {
            let answers = history.written.at(candidate.version.entry).filter(|answers| !answers.is_empty());
            versions.extend(answers.map(|answers| (candidate, answers)));
        }
        let mut by_preference = versions.clone();
        by_preference
            .sort_by_key(|(candidate, _)| (terms.accepts(candidate), candidate.attempt == counted.attempt));
        let mut written = Written::default();
        for (candidate, answers) in by_preference.into_iter().rev() {
            let penalty = terms.penalty_percent(candidate, is_exam);
            if penalty <= penalty_max {
                written.add(answers, penalty);
            }
        }
        let mut attempts = BTreeSet::new();
        let mut ends = versions.into_iter().rev().filter(|(candidate, _)| attempts.insert(candidate.attempt));
        let other = ends.find(|(_, answers)| {
            answers.iter().any(|(question, answer)| written.answers.get(question) != Some(answer))
        });
        Written { other: other.map(|(candidate, _)| candidate.version.entry), ..written }
    }

    /// Takes the answers to the questions that have none yet.
    fn add(&mut self, answers: &WrittenAnswers, penalty: f64) {
        for (question, answer) in answers {
            if self.answers.entry(question.clone()).or_insert_with(|| answer.clone()) == answer {
                let lowest = self.penalties.entry(question.clone()).or_insert(penalty);
                *lowest = penalty.min(*lowest);
            } else {
                self.rejected.insert((question.clone(), answer.text.clone()));
            }
        }
    }

    /// Adds the answers of a separately submitted file. If the file counts, they replace those in the class, unless the
    /// student has changed them there in time.
    pub fn add_file(&mut self, answers: &WrittenAnswers, penalty: f64, file_counts: bool) {
        for (question, answer) in answers {
            let is_outdated = self.rejected.contains(&(question.clone(), answer.text.clone()))
                && self.penalties[question] <= penalty;
            if file_counts && !is_outdated && self.answers.get(question) != Some(answer) {
                self.answers.remove(question);
                self.penalties.remove(question);
            }
        }
        self.add(answers, penalty);
    }
}
