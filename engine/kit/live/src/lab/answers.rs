//! The requests about questions and their answers.

use labkit_checks::AnswerType;
use labkit_reports::report::{Report, Verdict};
use labkit_screen::Failure;
use labkit_text::{Text, text};
use serde_json::Value;

use super::LiveLab;
use crate::protocol::replies::{Question, QuestionOutline};

impl LiveLab {
    /// Returns each question of the lab once.
    pub fn question_outlines(&self) -> Vec<QuestionOutline> {
        let lab = self.session.lab();
        let mut ids = lab.answer_ids();
        ids.sort_unstable();
        ids.dedup();
        let outline = |id: &str| {
            let is_current = lab.asks(self.session.task(), id);
            let form = if is_current { self.session.question_form(id) } else { None };
            QuestionOutline {
                id: id.to_owned(),
                is_current,
                is_list: form.as_ref().is_some_and(|form| form.answer_type == AnswerType::List),
                options: form.map(|form| form.options).unwrap_or_default(),
            }
        };
        ids.into_iter().map(outline).collect()
    }
}

/// Returns the questions up to the current task, with their answers.
pub(super) fn questions(live: &LiveLab, current: usize, report: &Report) -> Vec<Question> {
    let mut questions = Vec::new();
    for (index, task) in live.session.lab().tasks.iter().enumerate().take(current + 1) {
        for check in &task.checks {
            let Some(answer) = &check.answer else { continue };
            let result = report.checks().find(|(id, result)| *id == task.id && result.id == check.id);
            let result = result.map(|(_, result)| result);
            let given = report.tables.answers.get(&answer.id).cloned();
            let limit = task.answer_limit(&answer.id);
            let wrong = live.session.wrong_answers(&answer.id);
            let waits = match result {
                Some(result) if given.is_some() && result.verdict == Verdict::Skipped => {
                    Some(result.summary())
                }
                _ => None,
            };
            questions.push(Question {
                id: answer.id.clone(),
                title: check.title.clone(),
                is_right: result.is_some_and(|result| result.verdict.is_good()),
                is_wrong: given.is_some() && result.is_some_and(|result| result.verdict == Verdict::Failed),
                waits,
                is_over: index < current,
                answer: given,
                tries_left: limit.and_then(|limit| limit.tries_left(wrong)),
                limit: limit.map(|limit| limit.describe(wrong)),
                form: live.session.question_form(&answer.id),
            });
        }
    }
    questions
}

/// Records an answer. Returns whether it has completed its task, or `None` if it cannot be checked now. A written
/// answer is never known to be correct.
pub(super) async fn answer(live: &LiveLab, id: &str, value: Value) -> Result<Option<bool>, Failure> {
    match live.with_host_timeout(live.session.answer(id, value.clone())).await {
        Ok(Ok(is_task_done)) => Ok(Some(is_task_done && live.session.lab().written_question(id).is_none())),
        // The answer is recorded, although the time is paused or its task is over.
        _ if live.session.has_answer(id, &value) => Ok(None),
        Err(timeout) => Err(timeout),
        Ok(Err(error)) => match advice_after_refusal(live, id) {
            Some(advice) => Err(Failure::usage(error).next(advice)),
            None => Err(Failure::usage(error)),
        },
    }
}

fn advice_after_refusal(live: &LiveLab, id: &str) -> Option<Text> {
    if live.session.is_simulated()
        && let Some(number) = earlier_task(live, id)
    {
        Some(text!("to retry that task, run labkit reset --task {number}"))
    } else if live.session.is_waiting() {
        Some(text!("run labkit next to open the next task"))
    } else if is_of_a_later_task(live, id) {
        Some(text!(
            "run labkit check to see what is missing from the current task, or labkit next to skip the task"
        ))
    } else if live.session.question_form(id).is_some() {
        // The error already says what the question expects.
        None
    } else if id.starts_with("quiz") {
        Some(text!("to answer a quiz, use labkit quiz"))
    } else {
        Some(text!("labkit answer lists the questions"))
    }
}

/// Returns the number of the question's task, if the student has left it.
fn earlier_task(live: &LiveLab, id: &str) -> Option<usize> {
    let lab = live.session.lab();
    let earlier = &lab.tasks[..live.session.task_index()];
    earlier.iter().position(|task| lab.asks(task, id)).map(|index| index + 1)
}

/// Whether the question belongs to a task that has not begun.
fn is_of_a_later_task(live: &LiveLab, id: &str) -> bool {
    let lab = live.session.lab();
    let later = &lab.tasks[live.session.task_index() + 1..];
    later.iter().any(|task| lab.asks(task, id))
}
