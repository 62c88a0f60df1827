//! Finds the correct answers that a question's own form refuses, so that no student can give them.

use labkit_run::state::Run;
use serde_json::Value;

use super::{AnswerCheck, as_text_list, is_not_blank};

/// The field of a check's evidence that lists them. Only a run of the lab's own submissions has it.
const REFUSED: &str = "refusedByForm";

impl AnswerCheck {
    pub(super) fn refused_among(&self, correct: &[Value], run: &Run) -> Vec<String> {
        let Some(form) = &self.form else { return Vec::new() };
        let candidates = form.candidates(run);
        let form = form.with_names_in(run);
        let form = if self.in_list_of.is_some() { form.item_form() } else { form };
        let is_refused = |answer: &&Value| is_not_blank(answer) && form.read(answer, &candidates).is_err();
        correct.iter().filter(is_refused).map(as_text_list).collect()
    }
}

/// Reads the refused answers from the evidence of a check.
pub fn refused_by_form(evidence: &Value) -> Vec<&str> {
    let answers = evidence.get(REFUSED).and_then(Value::as_array);
    answers.into_iter().flatten().filter_map(Value::as_str).collect()
}
