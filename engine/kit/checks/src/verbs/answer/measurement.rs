//! Notes the values that a question has had during its task, so that a measurement stays correct after the cluster has
//! changed. Nothing is saved: a resumed lab and a graded run repeat the work, and measure again.

use std::sync::Arc;

use labkit_notation::cel::{Cel, Condition};
use labkit_run::Validator;
use labkit_run::state::{Run, Variables};
use labkit_text::text;
use serde_json::Value;

use super::AnswerCheck;

/// The variable of `measuredWhen` that has the result of the question's expression.
const VALUE: &str = "value";

impl AnswerCheck {
    /// Measures after every change in a cluster that is not idle, until the next task begins.
    pub(crate) fn start_measuring(&self, run: &Arc<Run>) {
        let Some(expression) = self.expression().cloned() else { return };
        let Some(when) = self.measured_when.clone() else {
            return;
        };
        let question = self.id.clone();
        let run = run.clone();
        let folds = run.trace_folds();
        run.component().clone().spawn(async move {
            let mut previous = None;
            // The next task has its own folds.
            while Arc::ptr_eq(&folds, &run.trace_folds()) {
                let seen = run.change_count();
                // While Raft messages are held, only the student's requests may be in flight.
                if !run.holds_messages()
                    && let Ok(variables) = run.variables_shared_with(&expression, &when).await
                    && previous.as_ref() != Some(&variables)
                {
                    if let Some(value) = measure(&expression.cel, &when, variables.copied()) {
                        run.measurements.note(&question, expression.cel.source(), value);
                    }
                    previous = Some(variables);
                }
                run.wait_for_activity(seen).await;
            }
        });
    }

    /// Notes the value of this moment as one for which the present answer was given, if the question can be answered by now.
    pub(crate) async fn measure_for_answer(&self, run: &Run, is_answerable: impl Future<Output = bool>) {
        let Some(expression) = self.expression_of_moment(run) else { return };
        if let (Ok(value), true) = futures::future::join(run.evaluate(expression), is_answerable).await {
            run.measurements.note_when_answered(&self.id, expression.cel.source(), value);
        }
    }

    /// The expression, unless the question has moments of its own. While Raft messages are held, only the student's requests
    /// may be in flight.
    fn expression_of_moment(&self, run: &Run) -> Option<&Condition> {
        self.expression().filter(|_| self.measured_when.is_none() && !run.holds_messages())
    }

    /// Whether the present answer was right at a moment at which it was given.
    pub fn was_right_when_given(&self, run: &Run) -> bool {
        let Some(expression) = self.expression() else { return false };
        let values = run.measurements.values_when_answered(&self.id, expression.cel.source());
        values.iter().any(|value| self.is_answered_by(run, value))
    }

    pub async fn is_right_now(&self, run: &Run) -> bool {
        let Some(expression) = self.expression_of_moment(run) else { return false };
        run.evaluate(expression).await.is_ok_and(|value| self.is_answered_by(run, &value))
    }

    /// Whether the present answer is right if the question's expression has this value.
    fn is_answered_by(&self, run: &Run, value: &Value) -> bool {
        let Some(answer) = run.answered(&self.id) else { return false };
        match value {
            Value::Array(correct) if self.equals.is_none() => self.is_among(correct, &answer),
            right => self.accepts(right, &answer),
        }
    }

    pub(super) fn validate_measurement(&self, at: &str, validator: &mut Validator<'_>) {
        let Some(when) = &self.measured_when else { return };
        let is_used = |name: &String, expression: &Condition| {
            expression.cel.expression().variables().iter().any(|used| used == name)
        };
        for name in when.expression().variables() {
            if name != VALUE && !self.expression().is_some_and(|expression| is_used(name, expression)) {
                let message = text!("`{name}` is neither `value` nor a variable of the answer's expression");
                validator.report(&format!("{at}/measuredWhen"), message);
            }
        }
    }
}

/// Returns the value of an expression if `when` holds for it. An error is no value: the expression fails as long as the thing
/// that it measures has not happened.
fn measure(expression: &Cel, when: &Cel, mut variables: Variables) -> Option<Value> {
    let value = expression.eval(&variables).ok()?;
    variables.insert(VALUE.to_owned(), value.clone());
    (when.eval(&variables).ok()? == Value::Bool(true)).then_some(value)
}
