//! `answer`: compares the student's answer with the result of the run.

mod form;
mod limit;
mod measurement;
mod reading;
mod refused;

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::duration::parse_duration;
use labkit_notation::cel::{Cel, Condition};
use labkit_notation::objects::ObjectRef;
use labkit_notation::template::plain_text;
use labkit_reports::report::Unconfirmed;
use labkit_run::findings::{Fact, Finding};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Validator, normalized};
use labkit_text::{Text, text};
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Value, json};

use crate::check_verb::{CheckVerb, Input, Sort};

pub use form::{AnswerForm, AnswerType, QuestionForm, as_text_list};
pub use limit::{AnswerLimit, earlier_wrong_answers};
pub use refused::refused_by_form;

/// `answer: {id: leader, equals: "etcd.leader.name"}`. The comparison ignores case, surrounding whitespace and quotes,
/// and a kind prefix as in etcd/etcd2. Numbers can be written as 1,250, 3 members or three, and durations as 1400ms,
/// 1.4 s or 1 min 30 s.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(extend("x-one-of-fields" = {"what": "answer", "fields": ["equals", "oneOf", "instructorPoints"]}))]
pub struct AnswerCheck {
    /// The question's id. The default is the id of its check.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    #[schemars(length(min = 1))]
    pub id: String,
    /// The question's type and its candidates. Any other answer is refused, and costs no try.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub form: Option<AnswerForm>,
    /// An expression that evaluates to the correct answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub equals: Option<Condition>,
    /// A list of correct answers, or an expression that evaluates to one. Any of them is accepted.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "list_or_condition")]
    #[schemars(schema_with = "list_or_condition_schema")]
    pub one_of: Option<Condition>,
    /// A value that was correct while this condition held stays correct for the rest of the task. The condition can use
    /// `value` and the variables of the answer's expression.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub measured_when: Option<Cel>,
    /// Makes this a written answer, for which the instructor awards up to this many points in the gradebook. The check
    /// itself passes with any text, so its own points are usually 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1000))]
    pub instructor_points: Option<u32>,
    /// The maximum allowed difference for a numeric answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0.0))]
    pub tolerance: Option<f64>,
    /// Accepts a list in any order.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub any_order: bool,
    /// The answer is a list of at most this many items, and one of them must be correct.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 100))]
    pub in_list_of: Option<usize>,
    /// The number of answers that a student may give. After this many wrong ones, the check has failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 100))]
    pub tries: Option<u32>,
    /// The points that each wrong answer costs. A correct answer still earns at least 1 point.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1000))]
    pub penalty: Option<u32>,
    /// The number of wrong answers that cost no penalty.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 100))]
    pub free_tries: Option<u32>,
}

/// Reads a plain list as an expression: its JSON is valid CEL.
fn list_or_condition<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Condition>, D::Error> {
    let value = Value::deserialize(deserializer)?;
    let value = if value.is_array() { Value::String(value.to_string()) } else { value };
    serde_json::from_value(value).map_err(serde::de::Error::custom)
}

fn list_or_condition_schema(generator: &mut SchemaGenerator) -> Schema {
    let mut schema = Condition::json_schema(generator);
    if let Some(Value::Array(forms)) = schema.ensure_object().get_mut("anyOf") {
        forms.push(json!({"type": "array", "minItems": 1, "items": true}));
    }
    schema
}

/// Accepted difference between a number in the live run and in its replay: a fraction of the number, but at least
/// `REPLAY_TOLERANCE_MIN`.
const REPLAY_TOLERANCE: f64 = 0.1;
const REPLAY_TOLERANCE_MIN: f64 = 10.0;

/// Maximum length of a written answer, in characters.
pub const WRITTEN_MAX: usize = 10_000;

/// Allows for the rounding of floating-point numbers when an answer is compared with its tolerance.
const ROUNDING_ERROR: f64 = 1e-9;

/// The evidence of a question that was answered. [`limit`] and [`refused`] read its fields from a report.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Evidence<'a> {
    answer: &'a Value,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    self_reported: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    wrong_tries: Option<u32>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    refused_by_form: Vec<String>,
}

impl CheckVerb for AnswerCheck {
    fn is_portable(&self) -> bool {
        self.expression().is_none_or(labkit_run::state::is_portable)
    }

    fn input(&self) -> Input {
        Input::State
    }

    fn sort(&self) -> Sort {
        Sort::Answer
    }

    fn needed(&self) -> Vec<ObjectRef> {
        self.subjects().cloned().collect()
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(self.judge(run))
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        for (name, condition) in [("equals", &self.equals), ("oneOf", &self.one_of)] {
            if let Some(condition) = condition {
                validator.condition(&format!("{at}/{name}"), condition);
            }
        }
        self.validate_measurement(at, validator);
        self.validate_form(&format!("{at}/form"), validator);
        if self.free_tries.is_some() && self.penalty.is_none() {
            validator.report(&format!("{at}/freeTries"), text!("`freeTries` needs `penalty`"));
        }
    }
}

impl AnswerCheck {
    async fn judge(&self, run: &Arc<Run>) -> CheckResult {
        if self.is_written() {
            return self.judge_written(run);
        }
        let expected = self.expected_without_verdict();
        let wrong_tries = earlier_wrong_answers(run, &self.id);
        if self.tries.is_some_and(|tries| wrong_tries >= tries) {
            let count = wrong_tries;
            let actual = text!(
                "no tries are left after {count} wrong answer"
                    | "no tries are left after {count} wrong answers"
            );
            return result(false, expected, actual);
        }
        let Some(answer) = run.answered(&self.id).filter(is_not_blank) else {
            // A student learns the answer from the report of a practice exam.
            if run.reveal_answers
                && !run.trusted
                && let Ok(right) = self.correct_answers(run).await
            {
                return result(false, alternatives(&right), text!("no answer"));
            }
            return result(false, expected, text!("no answer"));
        };
        // The lab's own submissions may use only answers that a live lab accepts.
        if run.trusted
            && let Some(form) = &self.form
            && let Err(refusal) = form.with_names_in(run).read(&answer, &form.candidates(run))
        {
            return result(false, expected, refusal.describe(&[]));
        }
        self.judge_answer(run, &answer, wrong_tries).await
    }

    /// A written answer passes with any text, because the instructor grades it later.
    fn judge_written(&self, run: &Run) -> CheckResult {
        let id = &self.id;
        let expected = text!("a written answer to the question `{id}`");
        match run.answered(id).filter(is_not_blank) {
            Some(answer) => result(true, expected, Text::plain(plain_text(&answer))),
            None => result(false, expected, text!("no answer")),
        }
    }

    /// Compares an answer with the correct ones.
    async fn judge_answer(&self, run: &Arc<Run>, answer: &Value, wrong_tries: u32) -> CheckResult {
        let computed = self.correct_answers(run).await;
        let reported = self.reported_value(run, answer, computed.as_deref().ok());
        let is_self_reported = reported.is_some();
        let is_confirmed =
            reported.as_ref().is_none_or(|reported| is_close(reported, computed.as_deref().ok()));
        let correct = match (reported, computed) {
            (Some(reported), _) => vec![reported],
            (None, Ok(correct)) => correct,
            (None, Err(error)) => {
                let error = self.missing_object(run).await.unwrap_or(error);
                let failure = result(false, self.expected_without_verdict(), plain_text(answer).into());
                return CheckResult { error: Some(error), ..failure };
            }
        };

        let holds = self.is_among(&correct, answer);
        let expected = if run.reveal_answers || (holds && !self.is_limited()) {
            alternatives(&correct)
        } else if holds {
            self.expected_without_verdict()
        } else {
            text!("a different answer")
        };
        let found = if self.form.is_some() { as_text_list(answer) } else { plain_text(answer) };
        let evidence = Evidence {
            answer,
            self_reported: is_self_reported,
            wrong_tries: (self.is_limited() && wrong_tries > 0).then_some(wrong_tries),
            refused_by_form: if run.trusted { self.refused_among(&correct, run) } else { Vec::new() },
        };
        let unconfirmed = (holds && !is_confirmed).then_some(Unconfirmed::ReportedValue);
        CheckResult { unconfirmed, ..result(holds, expected, found.into()).with_evidence(json!(evidence)) }
    }

    fn is_among(&self, correct: &[Value], answer: &Value) -> bool {
        correct.iter().any(|right| self.accepts(right, answer))
    }

    /// Returns the value that the submission reports from the student's own run, if it replaces the `computed` ones. It
    /// does so only if these do not confirm the answer.
    fn reported_value(&self, run: &Run, answer: &Value, computed: Option<&[Value]>) -> Option<Value> {
        let reported = run.observed(&self.id)?;
        let is_confirmed = computed.is_some_and(|correct| self.is_among(correct, answer));
        // Without the details of a run, a replay can differ by any amount.
        let is_possible = !run.is_replay() || is_close(&reported, computed);
        (!is_confirmed && is_possible).then_some(reported)
    }

    /// Whether a person grades the answer.
    pub fn is_written(&self) -> bool {
        self.instructor_points.is_some()
    }

    /// Whether the items of a list can be in any order.
    pub fn ignores_order(&self) -> bool {
        self.any_order || self.in_list_of.is_some()
    }

    /// The expected value for a report that must not tell whether the answer is correct.
    fn expected_without_verdict(&self) -> Text {
        let id = &self.id;
        text!("an answer to the question `{id}`")
    }

    fn expression(&self) -> Option<&Condition> {
        self.equals.as_ref().or(self.one_of.as_ref())
    }

    /// The objects from which the correct answer is computed. They are not among the check's own objects, which titles
    /// and findings show, because a name may be the answer.
    pub(crate) fn subjects(&self) -> impl Iterator<Item = &ObjectRef> {
        self.expression().into_iter().flat_map(|expression| expression.objects.values())
    }

    /// Says so if an object that the expression reads does not exist. It names only the kind: the name may be the answer.
    async fn missing_object(&self, run: &Run) -> Option<Text> {
        for of in self.subjects() {
            if run.read(of).await.is_ok_and(|found| found.is_null()) {
                return Some(text!("the {kind} that the question is about does not exist", kind = of.kind));
            }
        }
        None
    }

    /// Whether the correct answer comes from the API server's reports about requests.
    pub fn reads_requests(&self) -> bool {
        let is_used = |condition: &Condition| {
            condition.cel.expression().variables().iter().any(|name| name == "requests")
        };
        self.expression().is_some_and(is_used)
    }

    fn validate_form(&self, at: &str, validator: &mut Validator<'_>) {
        let Some(form) = &self.form else { return };
        form.validate(at, validator);
        if self.is_written() != (form.answer_type == AnswerType::Written) {
            validator.report(at, text!("`type: written` and `instructorPoints` need each other"));
        }
        if self.ignores_order() && form.answer_type != AnswerType::List {
            validator.report(at, text!("`anyOrder` and `inListOf` need `type: list`"));
        }
    }

    /// All correct answers: those that were measured in the task, those of this moment, and those of the moments at which
    /// the student gave the present answer.
    pub async fn correct_answers(&self, run: &Arc<Run>) -> Result<Vec<Value>, Text> {
        let expression = self.expression().ok_or_else(|| text!("the check defines no correct answer"))?;
        let mut results = run.measurements.values(&self.id, expression.cel.source());
        let when_answered = run.measurements.values_when_answered(&self.id, expression.cel.source());
        let present = match run.evaluate(expression).await {
            Err(error) if results.is_empty() && when_answered.is_empty() => return Err(error),
            present => present.ok(),
        };
        for value in present.into_iter().chain(when_answered) {
            if !results.contains(&value) {
                results.push(value);
            }
        }
        if self.equals.is_some() {
            return Ok(results);
        }
        let mut answers = Vec::new();
        for result in results {
            match result {
                Value::Array(mut values) => {
                    values.retain(|value| !answers.contains(value));
                    answers.extend(values);
                }
                other => return Err(text!("oneOf evaluates to {other}, not a list")),
            }
        }
        Ok(answers)
    }

    /// Whether an answer is correct. If it can be read in several ways, one correct reading is enough.
    pub fn accepts(&self, right: &Value, answer: &Value) -> bool {
        match self.comparable(right, answer) {
            Some((right, answer)) => self.accepts_as_written(&right, &answer),
            // A submission may also be older than the form of its question.
            None => self.accepts_as_written(right, answer),
        }
    }

    /// Reads both values with the question's form. Returns `None` if there is none, or if it refuses one of them.
    fn comparable(&self, right: &Value, answer: &Value) -> Option<(Value, Value)> {
        let form = self.form.as_ref()?;
        let answer = form.comparable(answer, right)?;
        let right = match form.item_type() {
            AnswerType::Number => right.clone(),
            _ if self.in_list_of.is_some() => form.item_form().comparable(right, right)?,
            _ => form.comparable(right, right)?,
        };
        Some((right, answer))
    }

    /// Compares two values without the question's form. With `inListOf`, one item of the answer has to match.
    fn accepts_as_written(&self, right: &Value, answer: &Value) -> bool {
        let Some(count_max) = self.in_list_of else { return self.matches(right, answer) };
        let items = reading::items(&as_text_list(answer), count_max).unwrap_or_default();
        items.into_iter().any(|item| self.matches(right, &Value::String(item)))
    }

    /// Fails if the answer is longer than the question allows.
    pub fn check_length(&self, answer: &Value) -> Result<(), Text> {
        match self.in_list_of {
            Some(count) if reading::items(&as_text_list(answer), count).is_none() => Err(text!(
                "the answer can have at most {count} item" | "the answer can have at most {count} items"
            )),
            _ if self.is_written() && plain_text(answer).chars().count() > WRITTEN_MAX => {
                Err(text!("a written answer can have at most {WRITTEN_MAX} characters"))
            }
            _ => Ok(()),
        }
    }

    /// Compares an answer with one correct value, whose type decides how the answer is read.
    fn matches(&self, right: &Value, answer: &Value) -> bool {
        match (right, answer) {
            (Value::Number(right), answer) => right.as_f64().is_some_and(|right| self.is_near(right, answer)),
            (Value::Array(right), Value::Array(items)) => self.accepts_list(right, items),
            (Value::Array(right), Value::String(text)) => reading::lists(text).into_iter().any(|items| {
                self.accepts_list(right, &items.into_iter().map(Value::from).collect::<Vec<_>>())
            }),
            (Value::Array(right), other) => self.accepts_list(right, std::slice::from_ref(other)),
            (Value::Bool(right), Value::Bool(answer)) => right == answer,
            (Value::Bool(right), Value::String(text)) => reading::boolean(text) == Some(*right),
            (Value::Bool(_), _) => false,
            (right, answer) => {
                let text = plain_text(right);
                reading::matches_name(&text, &plain_text(answer))
                    || number_in(&text).is_some_and(|right| self.is_near(right, answer))
            }
        }
    }

    /// Whether some reading of an answer is within the tolerance of a number.
    fn is_near(&self, right: f64, answer: &Value) -> bool {
        let readings = match answer {
            Value::Number(number) => number.as_f64().into_iter().collect(),
            Value::String(text) => reading::numbers(text),
            _ => Vec::new(),
        };
        readings
            .iter()
            .any(|reading| (right - reading).abs() <= self.tolerance.unwrap_or(0.0) + ROUNDING_ERROR)
    }

    fn accepts_list(&self, right: &[Value], items: &[Value]) -> bool {
        if right.len() != items.len() {
            return false;
        }
        if self.any_order {
            return self.is_permutation(right, items.to_vec());
        }
        right.iter().zip(items).all(|(right, item)| self.matches(right, item))
    }

    fn is_permutation(&self, right: &[Value], mut items: Vec<Value>) -> bool {
        for wanted in right {
            let Some(index) = items.iter().position(|item| self.matches(wanted, item)) else { return false };
            items.swap_remove(index);
        }
        true
    }
}

/// Whether a number from the student's own run is as near to a computed one as two runs are to each other: a real clock is
/// less regular, and one more lease renewal adds a revision.
fn is_close(reported: &Value, computed: Option<&[Value]>) -> bool {
    let Some(reported) = reported.as_f64() else { return false };
    let mut numbers = computed.unwrap_or_default().iter().filter_map(Value::as_f64);
    numbers
        .any(|right| (right - reported).abs() <= (right.abs() * REPLAY_TOLERANCE).max(REPLAY_TOLERANCE_MIN))
}

/// Returns the result of a question. Its finding has no subject, so that its summary is the answer.
fn result(holds: bool, expected: Text, found: Text) -> CheckResult {
    CheckResult::one(holds, Finding::about("", vec![Fact::new("", found).wanting(expected)]))
}

fn alternatives(answers: &[Value]) -> Text {
    let words: Vec<String> = answers.iter().map(plain_text).collect();
    Text::plain(words.join(" / "))
}

/// Whether an answer is not blank. A blank answer must not match an empty result.
fn is_not_blank(answer: &Value) -> bool {
    !(answer.is_null() || answer.as_str().is_some_and(|text| normalized(text).is_empty()))
}

/// Number in a text from the run: etcd values are text, and so are durations such as 1m30s. Codes such as 0042 and
/// versions such as 1.30 are not numbers.
fn number_in(text: &str) -> Option<f64> {
    let whole: Option<i64> = text.parse().ok().filter(|number: &i64| number.to_string() == text);
    whole.map(|number| number as f64).or_else(|| Some(parse_duration(text).ok()?.as_secs_f64()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(right: Value, answer: Value, accepted: bool) {
        let check: AnswerCheck = serde_yaml::from_str("{id: a, tolerance: 0.2, anyOrder: true}").unwrap();
        assert_eq!(check.accepts(&right, &answer), accepted, "{right} / {answer}");
    }

    #[test]
    fn answers_are_accepted_in_common_notations() {
        check(json!("etcd2"), json!(" ETCD2 "), true);
        check(json!("etcd2"), json!("etcd/etcd2"), true);
        check(json!("etcd2"), json!("etcd1/etcd2"), false);
        check(json!(1.4), json!("1400ms"), true);
        check(json!(1.4), json!("1.55"), true);
        check(json!(1.4), json!("1,5 s"), true);
        check(json!(1234), json!("1,234"), true);
        check(json!(1.234), json!("1,234"), true);
        check(json!(1234), json!("1,235"), false);
        check(json!(3), json!("3"), true);
        check(json!(3), json!("three"), true);
        check(json!(3), json!("3 or 4"), false);
        check(json!(3), json!("NaN"), false);
        check(json!(true), json!("Yes"), true);
        check(json!(false), json!("아니요"), true);
        check(json!(true), json!(1), false);
        check(json!(["a", "b"]), json!("b, a"), true);
        check(json!(["a", "b"]), json!("b and a"), true);
        check(json!(["a", "b"]), json!(["a", "a"]), false);
        check(json!(["a", "b"]), json!("a, b, c"), false);
        check(json!("3"), json!(3), true);
    }

    #[test]
    fn numbers_in_text_values_are_compared_as_numbers() {
        check(json!("4300"), json!("4,300"), true);
        check(json!("1m30s"), json!("90초"), true);
        check(json!("0042"), json!("42"), false);
        check(json!("1.30"), json!("1.3"), false);
    }

    #[test]
    fn a_list_of_guesses_is_not_an_answer() {
        for guesses in ["three four", "3, 4", "3 4", "3/4", "1s, 2s", "3-4"] {
            check(json!(3), json!(guesses), false);
        }
        for guesses in [json!("a b"), json!("a, b"), json!("b/a"), json!(["a", "b"])] {
            check(json!("a"), guesses, false);
        }
    }

    #[test]
    fn a_short_list_may_contain_the_correct_answer() {
        let check: AnswerCheck = serde_yaml::from_str("{id: a, oneOf: [dns, 53], inListOf: 3}").unwrap();
        assert_eq!(check.one_of.as_ref().unwrap().cel.constant(), Some(json!(["dns", 53])));
        for answer in [json!("DNS"), json!("a dns, b"), json!("a, b and dns"), json!("the quota, a pod, dns")]
        {
            assert!(check.accepts(&json!("dns"), &answer) && check.check_length(&answer).is_ok(), "{answer}");
        }
        for answer in [json!("a b c dns"), json!("a,b,c dns"), json!("a,b,c,dns"), json!(["a b c", "d dns"])]
        {
            assert!(!check.accepts(&json!("dns"), &answer), "{answer}");
        }
        assert!(check.check_length(&json!("a, b, c, d")).is_err());
    }

    #[test]
    fn blank_answers_are_ignored() {
        for blank in [json!(null), json!(""), json!(" \n"), json!("\u{200b}\u{a0}")] {
            assert!(!is_not_blank(&blank), "{blank}");
        }
        assert!(is_not_blank(&json!(0)) && is_not_blank(&json!([])));
    }
}
