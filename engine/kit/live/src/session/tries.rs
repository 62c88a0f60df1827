//! Counts the tries for questions with limits. An answer costs a try as soon as the student can learn that it is wrong:
//! from the result of a check, or because it keeps the task from ending.

use std::collections::BTreeSet;

use labkit_checks::{AnswerCheck, Task, earlier_wrong_answers, verdicts};
use labkit_reports::report::{CheckReport, Verdict};
use labkit_run::answer_key;
use labkit_run::state::Audience;
use labkit_text::{Text, text};
use serde_json::Value;

use super::Session;

impl Session {
    /// The number of answers to a question that have cost a try.
    pub fn wrong_answers(&self, question: &str) -> u32 {
        self.inner.run.try_log(question).count(None)
    }

    /// Fails if the question does not take this answer. A refused answer costs no try.
    pub(super) fn admit_answer(&self, task: &Task, id: &str, value: &Value) -> Result<(), Text> {
        let is_new = self.inner.run.answered(id).as_ref().map(answer_key) != Some(answer_key(value));
        let wrong = self.wrong_answers(id);
        let used_up = task.answer_limit(id).filter(|limit| is_new && limit.tries_left(wrong) == Some(0));
        if let Some(limit) = used_up {
            let limit = limit.describe(wrong);
            return Err(text!("the question `{id}` takes no more answers. {limit}"));
        }
        task.answer_checks().filter(|check| check.id == id).try_for_each(|check| check.check_length(value))
    }

    /// Notes the verdicts on the current answers. A check that was skipped or could not be evaluated gives none.
    pub(super) fn count_tries(&self, task: &Task, checks: &[CheckReport]) {
        let run = &self.inner.run;
        for id in task.limited_questions() {
            let Some(answer) = run.answered(id) else { continue };
            let mut passed = BTreeSet::new();
            let mut has_failed = false;
            for (check, report) in task.checks.iter().zip(checks) {
                if check.answer.as_ref().is_some_and(|answer| answer.id == id) {
                    if report.verdict.is_good() {
                        passed.insert(check.id.clone());
                    }
                    has_failed |= report.verdict == Verdict::Failed && report.error.is_none();
                }
            }
            let before = run.try_log(id);
            let has_only_penalty = task.answer_limit(id).is_some_and(|limit| limit.tries.is_none());
            if passed.is_empty() && !has_failed && has_only_penalty {
                run.change_try_log(id, |log| log.note_premature(answer_key(&answer)));
            }
            run.change_try_log(id, |log| log.note(answer_key(&answer), passed, has_failed));
            if run.try_log(id) != before {
                self.inner.recorder.changed();
            }
        }
    }

    /// Counts the tries if only wrong answers keep the task from ending. The caller must hold the `judging` lock.
    pub(super) async fn count_tries_that_block(&self, task: &Task) {
        let run = &self.inner.run;
        let is_new = |id: &str| {
            run.answered(id).is_some_and(|answer| !run.try_log(id).has_verdict(&answer_key(&answer)))
        };
        if !task.limited_questions().into_iter().any(is_new) {
            return;
        }
        let checks = verdicts(task, self.judge_present().await, Audience::Student);
        let mut judged = task.checks.iter().zip(&checks);
        if judged.all(|(check, report)| check.answer.is_some() || report.verdict != Verdict::Failed) {
            self.count_tries(task, &checks);
        }
    }

    /// Whether a submission may show that an answer is correct, without giving a verdict that has cost no try.
    pub(super) fn may_confirm(&self, check: &AnswerCheck, answer: &Value) -> bool {
        !check.is_limited() || self.inner.run.try_log(&check.id).accepted.contains(&answer_key(answer))
    }

    /// The number of wrong answers that a replay has to count. It is final once the question's task has ended.
    pub(super) fn counted_tries(&self, question: &str) -> u32 {
        let accepted =
            self.inner.state.lock().answered.get(question).map(|answer| answer.wrong_tries.unwrap_or(0));
        accepted.unwrap_or_else(|| earlier_wrong_answers(&self.inner.run, question))
    }
}
