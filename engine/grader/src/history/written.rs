//! Finds the written answers that count. They earn no points in a replay, so the version that counts may lack them.
//!
//! For each question, that is the last answer in the attempt that counts, so that practice replaces no marked answer. If
//! that attempt has none, it is the last answer in any other. An answer with a higher penalty never counts, and one that
//! arrived earlier keeps its lower penalty.

use std::collections::BTreeMap;

use labkit_work::{Candidate, EntryId};

use super::{History, WrittenAnswers};
use crate::terms::Terms;

pub(super) struct Chosen {
    pub answers: WrittenAnswers,
    /// The lowest penalty of any version with the answer, in percent, by question.
    pub penalties: BTreeMap<String, f64>,
    /// The latest version, if it has other answers.
    pub newer: Option<EntryId>,
}

pub(super) fn choose(history: &History, terms: &Terms, counted: &Candidate) -> Chosen {
    let is_exam = terms.is_exam(&history.candidates);
    let penalty_max = terms.penalty_percent(counted, is_exam);
    let mut latest = None;
    let mut of_any_attempt = Vec::new();
    let mut preferred = Vec::new();
    for candidate in history.candidates.iter().filter(|candidate| candidate.is_exam == counted.is_exam) {
        let entry = candidate.version.entry;
        let Some(answers) = history.written.at(entry).filter(|answers| !answers.is_empty()) else { continue };
        latest = Some((entry, answers));
        let penalty = terms.penalty_percent(candidate, is_exam);
        if penalty > penalty_max {
            continue;
        }
        if candidate.attempt == counted.attempt || terms.accepts(candidate) {
            preferred.push((answers, penalty));
        } else {
            of_any_attempt.push((answers, penalty));
        }
    }
    let mut chosen = WrittenAnswers::new();
    let mut penalties = BTreeMap::new();
    for (answers, penalty) in of_any_attempt.into_iter().chain(preferred).rev() {
        for (question, answer) in answers {
            if chosen.entry(question.clone()).or_insert_with(|| answer.clone()) == answer {
                let lowest = penalties.entry(question.clone()).or_insert(penalty);
                *lowest = penalty.min(*lowest);
            }
        }
    }
    let newer = latest
        .filter(|(_, answers)| answers.iter().any(|(question, answer)| chosen.get(question) != Some(answer)));
    Chosen { answers: chosen, penalties, newer: newer.map(|(entry, _)| entry) }
}
