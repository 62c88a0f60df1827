//! A task of a lab: its setup, its faults, its checks and its hints.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use labkit_notation::duration::LabDuration;
use labkit_reports::withheld_checks::WithheldChecks;
use labkit_run::state::Run;
use labkit_steps::Step;
use labkit_steps::faults::FaultSpec;
use labkit_text::{Language, Text, from_string_or_mapping, text, with_languages};
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};
use tokio::task::JoinHandle;

use crate::check::{Check, Timing};
use crate::timing::evaluate_once;
use crate::verbs::answer::{AnswerCheck, AnswerLimit};
use crate::verbs::selection::Selection;

/// A task. Its instructions are in the lab's README, at `{{task ID}}`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Task {
    /// A short name, unique in the lab.
    #[schemars(regex(pattern = "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$"))]
    pub id: String,
    /// The task's title.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<Text>,
    /// The minimum time between the start of the task and the evaluation of its checks during grading. By default the
    /// checks run as soon as the steps are done and the faults have been injected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lasts: Option<LabDuration>,
    /// Steps that run before this task begins. If an earlier task has left faults or stopped components, they are healed
    /// and started first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub setup: Vec<Step>,
    /// Conditions that must hold while the student works on this task, such as `up: scheduler`. They are written like
    /// checks, and earn no points. If one fails, labkit shows its `hint`, which says how to get there. `up` needs no hint.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub needs: Vec<Check>,
    /// The faults of the task, and when they are injected.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub faults: Vec<FaultSpec>,
    /// Hints, in the order in which they are shown.
    #[serde(default, skip_serializing_if = "Vec::is_empty", deserialize_with = "hints")]
    pub hints: Vec<Hint>,
    /// The objects of the lab that the student may change or delete, such as `deployment/web`, `deployment/web .spec.replicas`
    /// or `all -n shop`. While any other one differs from the start of the task, only answers earn points. Objects that
    /// the student has created, and those that a controller manages, are always free.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub may_change: Option<Vec<Selection>>,
    /// The objects that the student is meant to delete on the way, such as `pod/web` in order to create it again. If another
    /// object that a failing check names is deleted, labkit offers to undo that. This field does not affect the points.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deletes: Vec<Selection>,
    /// Whether the timeline and the picture show the task's setup before the task is done. Ignored in an exam and with
    /// `hidesFaults`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub shows_setup: bool,
    /// Whether finding the cause of a failure is the task. Failed checks then do not name it, and `labkit why` gives it in
    /// steps that count as hints. That is the default for the task your-turn, and in a lab with `hidesFaults`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub puzzle: Option<bool>,
    /// The names that the objects of aliases usually have: `{web: web}`. If the student has an object of that name, the alias
    /// stands for it, even if another one would earn more.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub usual_names: BTreeMap<String, String>,
    /// The sentence that states `may_change`.
    #[serde(skip)]
    pub rule: Option<Text>,
    /// The checks that decide whether the task is done. Only an exam handout has none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(min = 1))]
    pub checks: Vec<Check>,
    /// In the students' copy, this stands for the task's hidden checks. `labkit pack` writes this field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub withheld_checks: Option<WithheldChecks>,
    /// Conditions for the steps that the text has after the last check has passed. They are written like `needs`. Until
    /// they hold, labkit names the open step instead of calling the task done.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ends_with: Vec<Check>,
    /// A text that the student sees once all checks of the task have passed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub explanation: Option<Text>,
}

impl Task {
    /// Whether the task has no setup, no faults and no rules, so that it makes no difference when a student opens it.
    pub fn begins_quietly(&self) -> bool {
        self.setup.is_empty() && self.faults.is_empty() && !self.checks.iter().any(Check::is_rule)
    }

    /// Whether a live lab leaves it to the student to end the task. It cannot tell when hidden checks pass, and later work
    /// would not count for them.
    pub fn stays_open(&self) -> bool {
        self.withheld_checks.is_some()
    }

    /// Whether some faults of the current task are still to be injected, or its minimum time has not passed.
    pub fn is_in_progress(&self, run: &Run) -> bool {
        !self.time_left(run).is_zero() || self.has_pending_fault(run)
    }

    /// Waits while the task is [in progress](Task::is_in_progress). This ends, because every trigger has a time limit.
    pub async fn await_schedule(&self, run: &Run) {
        while self.has_pending_fault(run) {
            run.wait_for_change(run.change_count()).await;
        }
        run.sleep_until(run.now() + self.time_left(run)).await;
    }

    fn has_pending_fault(&self, run: &Run) -> bool {
        self.faults.iter().any(|fault| !run.was_attempted(&fault.id))
    }

    fn time_left(&self, run: &Run) -> Duration {
        self.lasts.map_or(Duration::ZERO, |lasts| (run.task_start().at + lasts.0).saturating_sub(run.now()))
    }

    /// Whether the cluster gets time to react to the task's last step.
    pub fn has_check_that_settles(&self) -> bool {
        self.checks.iter().any(|check| check.settles)
    }

    /// The limits of a question of this task, if it has any.
    pub fn answer_limit(&self, question: &str) -> Option<AnswerLimit> {
        let checks = || self.answer_checks().filter(|answer| answer.id == question);
        let tries = checks().filter_map(|answer| answer.tries).min();
        let penalty = checks().filter_map(|answer| answer.penalty).reduce(u32::saturating_add);
        let free_tries = checks().map(|answer| answer.free_tries.unwrap_or(0)).min()?;
        let survives_reset = tries.is_some() && checks().any(|answer| answer.form.is_some());
        if tries.is_none() && penalty.is_none() {
            return None;
        }
        Some(AnswerLimit { tries, penalty, free_tries, survives_reset })
    }

    /// The questions that have limits, in order.
    pub fn limited_questions(&self) -> Vec<&str> {
        let mut questions = Vec::new();
        for answer in self.answer_checks().filter(|answer| answer.is_limited()) {
            if !questions.contains(&answer.id.as_str()) {
                questions.push(answer.id.as_str());
            }
        }
        questions
    }

    /// Appends the task's rule, the limits of its questions and the number of its hidden checks to its instructions. `wrong`
    /// counts a question's wrong answers.
    pub fn with_limits(&self, instructions: Text, wrong: impl Fn(&str) -> u32) -> Text {
        let mut limits = Vec::new();
        if let Some(rule) = &self.rule {
            limits.push(rule.map(|rule| format!("{rule}.")));
        }
        for id in self.limited_questions() {
            let limit = self.answer_limit(id).map(|limit| limit.describe(wrong(id))).unwrap_or_default();
            limits.push(text!("Question `{id}`: {limit}"));
        }
        limits.extend(self.withheld_checks.map(WithheldChecks::notice));
        if limits.is_empty() {
            return instructions;
        }
        Text::joined(&[instructions, Text::joined(&limits, "\n")], "\n\n")
    }

    /// Notes what is right at this moment, at which the student answers a question. The caller need not wait for the result,
    /// which takes long if the API server is down.
    pub fn measure_for_answer(&self, run: &Arc<Run>, question: &str) -> JoinHandle<()> {
        let (task, question, measured_run) = (self.clone(), question.to_owned(), run.clone());
        run.component().spawn(async move {
            for check in &task.checks {
                if let Some(answer) = check.answer.as_ref().filter(|answer| answer.id == question) {
                    answer.measure_for_answer(&measured_run, task.is_answerable(&measured_run, check)).await;
                }
            }
        })
    }

    /// Whether the checks in a question's `after` hold, as far as this moment shows.
    async fn is_answerable(&self, run: &Arc<Run>, question: &Check) -> bool {
        for check in self.checks.iter().filter(|check| question.after.contains(&check.id)) {
            let is_of_moment =
                matches!(check.timing(), Timing::AtTheEnd | Timing::Eventually(_) | Timing::Always(_));
            if is_of_moment && !evaluate_once(run, &check.without_trials()).await.passed {
                return false;
            }
        }
        true
    }

    pub fn answer_checks(&self) -> impl Iterator<Item = &AnswerCheck> {
        self.checks.iter().filter_map(|check| check.answer.as_ref())
    }
}

/// The id of the task in which students work without instructions. By default, the book does not show its run.
pub const YOUR_TURN: &str = "your-turn";

/// A hint, as a string or a mapping. It is shown on request, or when the check in afterFailed fails.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = with_languages)]
pub struct Hint {
    /// The id of a check in this task. The hint is shown if that check fails.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after_failed: Option<String>,
    /// The id of a check in this task. Once that check has passed, the hint is no longer shown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until_passed: Option<String>,
    #[serde(flatten)]
    #[schemars(skip)]
    texts: BTreeMap<Language, String>,
}

fn hints<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Hint>, D::Error> {
    Vec::deserialize(deserializer)?.into_iter().map(from_string_or_mapping).collect()
}

impl Hint {
    /// A hint for a check that has failed.
    pub fn for_check(check: &str, text: &Text) -> Hint {
        let languages = text.languages().chain([Language::En]);
        let texts = languages.map(|language| (language, text.in_language(language))).collect();
        Hint { after_failed: Some(check.to_owned()), until_passed: None, texts }
    }

    pub fn text(&self) -> Text {
        Text::from_languages(self.texts.clone()).unwrap_or_default()
    }
}
