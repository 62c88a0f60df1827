//! Finds the written answers that count. They earn no points in a replay, so the version that counts may lack them.
//!
//! For each question, that is the last answer in the attempt that counts, so that practice replaces no marked answer. If
//! that attempt has none, it is the last answer in any other. An answer with a higher penalty never counts.

use labkit_work::{Candidate, EntryId};

use super::{History, WrittenAnswers};
use crate::terms::Terms;

/// Returns the answers that count, and the latest version if it has others.
pub(super) fn choose(
    history: &History,
    terms: &Terms,
    counted: &Candidate,
) -> (WrittenAnswers, Option<EntryId>) {
    let is_exam = terms.is_exam(&history.candidates);
    let penalty_max = terms.penalty_percent(counted, is_exam);
    let mut latest = None;
    let mut of_any_attempt = Vec::new();
    let mut preferred = Vec::new();
    for candidate in history.candidates.iter().filter(|candidate| candidate.is_exam == counted.is_exam) {
        let entry = candidate.version.entry;
        let Some(answers) = history.written.at(entry).filter(|answers| !answers.is_empty()) else { continue };
        latest = Some((entry, answers));
        if terms.penalty_percent(candidate, is_exam) > penalty_max {
            continue;
        }
        if candidate.attempt == counted.attempt || terms.accepts(candidate) {
            preferred.push(answers);
        } else {
            of_any_attempt.push(answers);
        }
    }
    let mut chosen = WrittenAnswers::new();
    for (question, answer) in of_any_attempt.into_iter().chain(preferred).rev().flatten() {
        chosen.entry(question.clone()).or_insert_with(|| answer.clone());
    }
    let newer = latest
        .filter(|(_, answers)| answers.iter().any(|(question, answer)| chosen.get(question) != Some(answer)));
    (chosen, newer.map(|(entry, _)| entry))
}
