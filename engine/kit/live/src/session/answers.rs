//! Records the answers that a student gives in a live lab.

use std::collections::BTreeMap;

use futures::future::BoxFuture;
use labkit_checks::{AnswerCheck, Task, as_text_list, earlier_wrong_answers};
use labkit_notation::document::list_of;
use labkit_replay::answer_text;
use labkit_reports::report::CheckReport;
use labkit_text::{Text, text};
use serde_json::Value;

use super::{AcceptedAnswer, Session};
use crate::recording::Command;

impl Session {
    /// Answers a question of the current task. Returns whether the task is done now.
    pub fn answer<'a>(&'a self, id: &'a str, value: Value) -> BoxFuture<'a, Result<bool, Text>> {
        Box::pin(async move {
            let tasks = &self.lab().tasks;
            let Some(question_task) = tasks.iter().position(|task| self.lab().asks(task, id)) else {
                let ids = list_of(self.lab().answer_ids());
                return Err(text!("this lab has no question `{id}`; available: {ids}"));
            };
            // The last action may have completed the task before this question.
            self.settle().await;
            self.open_for_answer(question_task).await;
            // An evaluation must not note its verdict for an answer that was given in the meantime.
            let guard = self.lock_judging().await;
            let current_task = self.task_index();
            let is_over = self.inner.state.lock().done.contains_key(&question_task);
            if is_over && self.lab().written_question(id).is_none() {
                return Err(text!(
                    "the task with the question `{id}` has ended, so your answer can no longer be changed"
                ));
            }
            if question_task > current_task {
                return Err(self.not_open_yet(id, question_task, current_task));
            }
            let value = self.read_answer(id, &value)?;
            self.keep_correct_answer(&tasks[question_task], id, &value).await?;
            self.admit_answer(&tasks[question_task], id, &value)?;
            if !self.has_answer(id, &value) {
                let line = format!("labkit answer {id} {}", answer_text(&value));
                self.inner.recorder.note_command(self.inner.run.now(), Command::single(&line));
                self.inner.state.lock().effort.count_try(id);
                self.inner.recorder.forget_answer(id);
            }
            self.inner.run.answer(id, value);
            if self.lab().written_question(id).is_none() {
                self.note_time_of_answer(id).await;
            }
            drop(guard);
            self.inner.recorder.changed();
            self.settle().await;
            Ok(self.inner.state.lock().done.contains_key(&question_task))
        })
    }

    /// Lets the answer to a question of the current task count if it is right at this moment.
    pub(super) async fn note_time_of_answer(&self, id: &str) {
        let run = &self.inner.run;
        self.inner.recorder.record_answer(id, run.now());
        // The world reports a panic as a bug.
        let _ = self.task().measure_for_answer(run, id).await;
    }

    /// Keeps the answers right that have come true since they were given, because the student now sees them pass.
    pub(super) async fn keep_passed_answers(&self, checks: &[CheckReport]) {
        for (check, report) in self.task().checks.iter().zip(checks) {
            if let Some(question) = check.answer.as_ref().filter(|question| !question.is_written())
                && report.verdict.is_good()
                && !question.was_right_when_given(&self.inner.run)
                && question.is_right_now(&self.inner.run).await
            {
                self.note_time_of_answer(&question.id).await;
            }
        }
    }

    /// Whether this is the recorded answer to a question.
    pub fn has_answer(&self, id: &str, value: &Value) -> bool {
        self.read_answer(id, value).is_ok_and(|value| self.inner.run.answered(id) == Some(value))
    }

    /// Fails if a new answer to a typed question would lose a check that the recorded one is known to pass.
    async fn keep_correct_answer(&self, task: &Task, id: &str, new: &Value) -> Result<(), Text> {
        let Some(given) = self.inner.run.answered(id).filter(|given| given != new) else { return Ok(()) };
        for check in &task.checks {
            let Some(answer) = check.answer.as_ref().filter(|answer| answer.id == id) else { continue };
            if answer.form.is_none() || !self.may_confirm(answer, &given) {
                continue;
            }
            if self.observed(answer, &given).await.is_some_and(|right| !answer.accepts(&right, new)) {
                let title = &check.title;
                let given = as_text_list(&given);
                return Err(text!("your answer `{given}` already passes “{title}”, so labkit has kept it"));
            }
        }
        Ok(())
    }

    /// Returns the error for an answer to a question of a later task.
    fn not_open_yet(&self, id: &str, question_task: usize, current_task: usize) -> Text {
        let title = |index: usize| {
            let task = &self.lab().tasks[index];
            task.title.clone().unwrap_or_else(|| Text::plain(task.id.clone()))
        };
        // These four are the placeholders of the messages.
        let theirs = title(question_task);
        let ours = title(current_task);
        let asking = question_task + 1;
        let present = current_task + 1;
        if self.is_waiting() {
            return text!(
                "the question `{id}` belongs to task {asking}, \"{theirs}\", which you have not opened"
            );
        }
        text!(
            "the question `{id}` belongs to task {asking}, \"{theirs}\"; finish task {present}, \"{ours}\", first"
        )
    }

    /// The answers given in a task, with the correct values for checks that are evaluated live.
    pub(super) async fn answered(&self, task: &Task) -> BTreeMap<String, AcceptedAnswer> {
        let mut answered = BTreeMap::new();
        for check in &task.checks {
            let Some(answer) = &check.answer else { continue };
            let Some(given) = self.inner.run.answered(&answer.id) else { continue };
            let right = if check.live { self.observed(answer, &given).await } else { None };
            let wrong_tries =
                Some(earlier_wrong_answers(&self.inner.run, &answer.id)).filter(|count| *count > 0);
            answered.insert(answer.id.clone(), AcceptedAnswer { given, right, wrong_tries });
        }
        answered
    }

    /// The correct answers at this moment, for lint and tests, which work through a lab. No request returns them.
    pub fn correct_answers<'a>(&'a self, id: &'a str) -> BoxFuture<'a, Vec<Value>> {
        Box::pin(async move {
            let found =
                self.lab().checks().find_map(|check| check.answer.as_ref().filter(|answer| answer.id == id));
            match found {
                Some(answer) => answer.correct_answers(&self.inner.run).await.unwrap_or_default(),
                None => Vec::new(),
            }
        })
    }

    /// The correct value, if the given answer matches it.
    pub(super) async fn observed(&self, answer: &AnswerCheck, given: &Value) -> Option<Value> {
        let right = answer.correct_answers(&self.inner.run).await.unwrap_or_default();
        right.into_iter().find(|right| answer.accepts(right, given) && self.may_confirm(answer, given))
    }
}
