//! Counts the hints that a student has asked for and the tries for each question, for the submission. No move in the
//! history gives them back, except a full reset, and even that keeps the limited tries of a typed question.

use std::collections::{BTreeMap, BTreeSet};

use labkit_checks::Task;
use labkit_replay::answer_text;
use labkit_reports::report::{CheckReport, Tries, Verdict};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::Session;
use super::snapshot::Snapshot;

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Effort {
    /// By task.
    pub hints: BTreeMap<String, u32>,
    /// By question.
    pub tries: BTreeMap<String, Tries>,
    /// Whether the student has read the explanation of a drill before repairing it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not", rename = "gaveUp")]
    pub gave_up: bool,
    /// The tasks in which the student has changed something or given an answer.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub attempted: BTreeSet<String>,
}

impl Session {
    /// Takes over the tries that a full reset does not return. `left` reads the state before the reset.
    pub fn keep_limited_tries(&self, left: impl FnOnce() -> Option<Snapshot>) {
        let mut questions = self.lab().answer_ids();
        questions.retain(|id| {
            self.lab().tasks.iter().filter_map(|task| task.answer_limit(id)).any(|limit| limit.survives_reset)
        });
        if questions.is_empty() {
            return;
        }
        let Some(mut left) = left() else { return };
        for id in questions {
            if let Some(used) = left.tries.remove(id) {
                self.inner.run.change_try_log(id, |log| log.merge(used));
            }
            self.inner.state.lock().effort.tries.extend(left.effort.tries.remove_entry(id));
        }
    }

    pub fn give_up(&self) {
        self.inner.state.lock().effort.gave_up = true;
        self.inner.recorder.changed();
    }

    pub fn has_given_up(&self) -> bool {
        self.inner.state.lock().effort.gave_up
    }
}

impl Snapshot {
    /// Takes over the tries, the hints and the time limit of the state that the student leaves for this one.
    pub fn keep_effort_of(&mut self, left: &Snapshot) {
        for (question, log) in &left.tries {
            self.tries.entry(question.clone()).or_default().merge(log.clone());
        }
        self.effort.merge(&left.effort);
        // These are indexes into the hints of the current task.
        if self.tasks.len() == left.tasks.len() && self.digest == left.digest {
            append_missing(&mut self.hints, &left.hints);
        }
        // The class server may have moved the deadline. An import must keep the limit under which it was made.
        let attempt = |snapshot: &Snapshot| snapshot.exam.map(|exam| exam.attempt);
        if self.is_same_run(left) && attempt(self) == attempt(left) {
            self.exam = left.exam;
        }
    }

    /// Whether both states go back to the same start or full reset.
    pub fn is_same_run(&self, other: &Snapshot) -> bool {
        self.chance == other.chance && self.date == other.date
    }

    /// The number of answers that have cost a try, for all questions.
    pub fn tries_used(&self) -> u32 {
        self.tries.values().map(|log| log.count(None)).sum()
    }
}

fn append_missing<T: Clone + PartialEq>(items: &mut Vec<T>, others: &[T]) {
    for other in others {
        if !items.contains(other) {
            items.push(other.clone());
        }
    }
}

impl Effort {
    fn merge(&mut self, other: &Effort) {
        for (task, count) in &other.hints {
            let merged = self.hints.entry(task.clone()).or_default();
            *merged = (*merged).max(*count);
        }
        for (question, tries) in &other.tries {
            let merged = self.tries.entry(question.clone()).or_default();
            merged.count = merged.count.max(tries.count);
            append_missing(&mut merged.wrong, &tries.wrong);
            merged.wrong.truncate(Tries::WRONG_MAX);
        }
        self.gave_up |= other.gave_up;
        self.attempted.extend(other.attempted.iter().cloned());
    }

    pub fn count_hint(&mut self, task: &str) {
        *self.hints.entry(task.to_owned()).or_default() += 1;
    }

    pub fn count_try(&mut self, question: &str) {
        self.tries.entry(question.to_owned()).or_default().count += 1;
    }

    /// Notes the answers that were rejected. If several checks use a question, an answer that passes one of them is
    /// not wrong.
    pub fn note_wrong_answers(
        &mut self,
        task: &Task,
        checks: &[CheckReport],
        answers: &BTreeMap<String, Value>,
    ) {
        for (id, tries) in &mut self.tries {
            let of_question = task.checks.iter().zip(checks);
            let verdicts: Vec<Verdict> = of_question
                .filter(|(check, _)| check.answer.as_ref().is_some_and(|answer| answer.id == *id))
                .map(|(_, report)| report.verdict)
                .collect();
            let Some(answer) = answers.get(id).map(answer_text) else { continue };
            if verdicts.contains(&Verdict::Passed) {
                // An answer that was given too early may have become correct.
                tries.wrong.retain(|wrong| *wrong != answer);
            } else if verdicts.contains(&Verdict::Failed) && !tries.wrong.contains(&answer) {
                tries.wrong.push(answer);
                tries.wrong.truncate(Tries::WRONG_MAX);
            }
        }
    }
}
