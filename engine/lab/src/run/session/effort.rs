//! Counts the hints that a student has asked for and the tries for each question, for the submission.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::files::lab::Task;
use crate::results::report::{CheckReport, Tries, Verdict};
use crate::results::work::answer_text;

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Effort {
    /// By task.
    pub hints: BTreeMap<String, u32>,
    /// By question.
    pub tries: BTreeMap<String, Tries>,
}

impl Effort {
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
