//! Finds the written answers that count. They earn no points in a replay, so the version that counts may lack them.
//!
//! For each question, that is the answer in an accepted version, or else the last one in the attempt that counts, or else
//! the last one in any other. Each answer has the penalty for its own time. One with a higher penalty than the version that
//! counts is taken only if there is no earlier one, so that late work cannot lower a grade.

use std::collections::{BTreeMap, BTreeSet};

use labkit_reports::report::OtherAnswer;
use labkit_submissions::printable::readable;
use labkit_work::{Candidate, EntryId};

use super::{History, WrittenAnswers};
use crate::terms::Terms;

/// Maximum length of a quoted answer, in characters.
const EXCERPT_LENGTH_MAX: usize = 200;

/// The written answers that count for one student, collected from all versions of the work.
#[derive(Debug, Default)]
pub(super) struct Written {
    pub answers: WrittenAnswers,
    /// The lowest penalty of any version with the answer, in percent, by question.
    pub penalties: BTreeMap<String, f64>,
    /// The questions and the texts of the answers that could have counted.
    rejected: BTreeSet<(String, String)>,
    /// An answer that does not count, with the last version of its attempt. The instructor may accept that version.
    pub other: Option<(EntryId, OtherAnswer)>,
    /// The penalty of the version that counts.
    counted_penalty: f64,
}

impl Written {
    /// Chooses the answers that go with the `counted` version, by the rules at the top of this file.
    pub fn choose(history: &History, terms: &Terms, counted: &Candidate) -> Written {
        let is_exam = terms.is_exam(&history.candidates);
        let penalty_of = |candidate: &Candidate| terms.penalty_percent(candidate, is_exam);
        let counted_penalty = penalty_of(counted);
        let mut versions = Vec::new();
        for candidate in history.candidates.iter().filter(|candidate| candidate.is_exam == counted.is_exam) {
            let answers = history.written.at(candidate.version.entry).filter(|answers| !answers.is_empty());
            versions.extend(answers.map(|answers| (candidate, answers)));
        }
        // Both sorts are stable, and put the preferred version last.
        let mut by_preference = versions.clone();
        by_preference
            .sort_by_key(|(candidate, _)| (terms.accepts(candidate), candidate.attempt == counted.attempt));
        let lateness = |candidate: &Candidate| penalty_of(candidate).max(counted_penalty);
        by_preference.sort_by(|(one, _), (other, _)| lateness(other).total_cmp(&lateness(one)));
        let mut written = Written { counted_penalty, ..Written::default() };
        for (candidate, answers) in by_preference.into_iter().rev() {
            let penalty = penalty_of(candidate);
            // A version that is too late to earn anything adds no answer, unless the counted one is just as late.
            if penalty < 100.0 || penalty <= counted_penalty {
                written.add(answers, penalty);
            }
        }
        written.other = written.find_other(&versions, terms);
        written
    }

    /// Finds the latest end of an attempt with an answer that does not count. `versions` has the oldest first.
    fn find_other(
        &self,
        versions: &[(&Candidate, &WrittenAnswers)],
        terms: &Terms,
    ) -> Option<(EntryId, OtherAnswer)> {
        let mut attempts = BTreeSet::new();
        for (candidate, answers) in versions.iter().rev() {
            let is_end_of_attempt = attempts.insert(candidate.attempt);
            let other = answers.iter().find(|(question, answer)| self.answers.get(*question) != Some(answer));
            if is_end_of_attempt && let Some((question, answer)) = other {
                let with_answer =
                    versions.iter().filter(|(_, answers)| answers.get(question) == Some(answer));
                let received = with_answer.filter_map(|(candidate, _)| terms.time(candidate)).min();
                return Some((
                    candidate.version.entry,
                    OtherAnswer { excerpt: excerpt(&answer.text), received },
                ));
            }
        }
        None
    }

    /// Takes the answers to the questions that have none yet.
    fn add(&mut self, answers: &WrittenAnswers, penalty: f64) {
        for (question, answer) in answers {
            if self.answers.entry(question.clone()).or_insert_with(|| answer.clone()) == answer {
                let lowest = self.penalties.entry(question.clone()).or_insert(penalty);
                *lowest = penalty.min(*lowest);
            } else if penalty <= self.counted_penalty {
                self.rejected.insert((question.clone(), answer.text.clone()));
            }
        }
    }

    /// Adds the answers of a separately submitted file. If the file counts, they replace those in the class, unless the
    /// student has changed them there in time. They also replace those that arrived later than both the file and the work.
    pub fn add_file(&mut self, answers: &WrittenAnswers, penalty: f64, file_counts: bool) {
        for (question, answer) in answers {
            let is_outdated = self.rejected.contains(&(question.clone(), answer.text.clone()))
                && self.penalties[question] <= penalty;
            let is_earlier = self.penalties.get(question) > Some(&penalty.max(self.counted_penalty));
            if (file_counts || is_earlier) && !is_outdated && self.answers.get(question) != Some(answer) {
                self.answers.remove(question);
                self.penalties.remove(question);
            }
        }
        self.add(answers, penalty);
    }
}

/// Shortens an answer to one printable line.
fn excerpt(answer: &str) -> String {
    let line = answer.split_whitespace().collect::<Vec<_>>().join(" ");
    let ellipsis = line.chars().nth(EXCERPT_LENGTH_MAX).map(|_| '…');
    let excerpt: String = line.chars().take(EXCERPT_LENGTH_MAX).chain(ellipsis).collect();
    readable(excerpt.as_ref())
}
