//! Answers that spell a number. `1.20` may be a version or a duration, and only the expression that reads it can tell.
//!
//! Compared with a string, such an answer is its text. Compared with a number or another such answer, it is its number.
//! So each comparison has one result, whatever surrounds it.

use std::sync::Arc;

use cel::common::ast::operators::ADD;
use serde_json::Value as Json;

use crate::failure::Failure;
use crate::value::Value;

/// The variable of a lab that has the student's answers.
pub(crate) const ANSWERS: &str = "answers";

#[derive(Debug)]
pub struct Numeral {
    /// The text or the number, whichever the submission has.
    pub(crate) given: Value,
    pub(crate) text: Value,
    pub(crate) number: Value,
}

/// Converts the value of [`ANSWERS`].
pub(crate) fn answers(json: &Json) -> Value {
    let numeral = |text: String, number: serde_json::Number| {
        let number = Value::from(&Json::Number(number));
        Value::Numeral(Arc::new(Numeral { given: json.into(), text: text.into(), number }))
    };
    match json {
        Json::Number(number) => numeral(number.to_string(), number.clone()),
        Json::String(text) => {
            text.parse().map_or_else(|_| json.into(), |number| numeral(text.clone(), number))
        }
        Json::Array(items) => Value::list(items.iter().map(answers).collect()),
        Json::Object(fields) => {
            Value::map(fields.iter().map(|(name, field)| (name.as_str().into(), answers(field))).collect())
        }
        _ => json.into(),
    }
}

type Reading = fn(&Numeral) -> Value;

const GIVEN: Reading = |numeral| numeral.given.clone();
const NUMBER: Reading = |numeral| numeral.number.clone();
const TEXT: Reading = |numeral| numeral.text.clone();

/// Calls a function that has failed for its numerals with the first of their readings that it accepts.
pub(crate) fn retry(
    name: &str,
    arguments: &[Value],
    mut failure: Failure,
    mut apply: impl FnMut(&[Value]) -> Result<Value, Failure>,
) -> Result<Value, Failure> {
    let readings: &[Reading] = match name {
        _ if !arguments.iter().any(has_numeral) => return Err(failure),
        ADD if arguments.iter().any(|argument| matches!(argument, Value::String(_))) => &[TEXT],
        ADD => &[NUMBER],
        _ => &[GIVEN, NUMBER, TEXT],
    };
    for reading in readings {
        match apply(&Vec::from_iter(arguments.iter().map(|argument| read(argument, *reading)))) {
            // A failure such as a division by zero says more than a wrong type.
            Err(why) if matches!(failure, Failure::NotInLibrary | Failure::NoSuchOverload(_)) => {
                failure = why
            }
            Err(_) => {}
            Ok(value) => return Ok(value),
        }
    }
    Err(failure)
}

fn has_numeral(value: &Value) -> bool {
    match value {
        Value::List(list) => list.items.iter().any(has_numeral),
        value => matches!(value, Value::Numeral(_)),
    }
}

fn read(value: &Value, reading: Reading) -> Value {
    match value {
        Value::Numeral(numeral) => reading(numeral),
        Value::List(list) => Value::list(list.items.iter().map(|item| read(item, reading)).collect()),
        other => other.clone(),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use serde_json::json;

    use super::*;
    use crate::failure::Stop;

    #[track_caller]
    fn eval(source: &str) -> Result<Json, String> {
        let answers = json!({"a": "1.20", "b": 1.21, "c": "10.50", "n": 0, "word": "x", "list": ["1.20", 3]});
        let compiled = crate::Environment::new().compile(source).unwrap();
        compiled.eval(&BTreeMap::from([(ANSWERS.to_owned(), answers)])).map_err(|error| error.to_string())
    }

    #[test]
    fn a_comparison_and_its_opposite_never_agree() {
        for (left, right, is_equal) in [
            ("answers.a", "'1.20'", true),
            ("answers.a", "1.2", true),
            ("answers.a", "'1.2'", false),
            ("answers.a", "1.21", false),
            ("answers.b", "'1.21'", true),
            ("answers.b", "1.21", true),
            ("answers.a", "answers.b", false),
            ("answers.word", "0", false),
            ("answers.list", "[1.2, '3']", true),
        ] {
            for same in ["L == R", "R == L", "!(L != R)", "L in [R]", "R in [L]", "[L].exists(x, x == R)"] {
                let same = same.replace('L', left).replace('R', right);
                assert_eq!(eval(&format!("[{same}, !({same})]")), Ok(json!([is_equal, !is_equal])), "{same}");
            }
        }
        assert_eq!(eval("[answers.a < answers.c, answers.a >= answers.c]"), Ok(json!([true, false])));
        assert_eq!(eval("[answers.c < 2, answers.c >= 2, answers.c < '2']"), Ok(json!([false, true, true])));
    }

    #[test]
    fn a_function_gets_the_text_or_the_number() {
        for source in [
            "answers.a == '1.20' && answers.a > 1.0",
            "answers.a * 2.0 == 2.4 && answers.a + answers.c == 11.7 && 'v' + answers.a == 'v1.20'",
            "double(answers.a) == 1.2 && int(answers.c) == 10 && string(answers.a) == '1.20'",
            "answers.a.endsWith('20') && answers.b.matches('^1') && size(answers.a) == 4",
            "answers.a in {'1.20': 1} && {answers.a: 1}['1.20'] == 1 && ['x'][?answers.n].hasValue()",
            "[answers.c, answers.a].max() == '10.50' && [answers.a, answers.c].sum() == 11.7",
            "[answers.c, answers.b].sort() == [1.21, 10.5] && [answers.c, '2'].sort() == ['10.50', '2']",
            "[answers.c, answers.a].sortBy(x, x) == [1.2, '10.50'] && [answers.list[1], 1].sort() == [1, 3]",
            "answers.list.join() == '1.203' && '%s %d'.format(answers.list) == '1.20 3'",
            "type(answers.a) == string && type(answers.n) == int && math.ceil(answers.a) == 2.0",
        ] {
            assert_eq!(eval(source), Ok(json!(true)), "{source}");
        }
        assert_eq!(eval("1 / answers.n"), Err("division by zero".to_owned()));
    }

    #[test]
    fn the_search_for_numerals_is_charged() {
        let huge = format!("[answers.a]{}", ".map(x, [x, x, x, x])".repeat(20));
        assert_eq!(eval(&format!("size({huge})")), Ok(json!(1)));
        assert_eq!(eval(&format!("{huge}[1]")), Err(Failure::Stopped(Stop::Cost).lab_message()));
    }

    #[test]
    fn a_result_has_the_answer_as_it_was_given() {
        assert_eq!(eval("[answers.a, answers.b] + answers.list"), Ok(json!(["1.20", 1.21, "1.20", 3])));
    }
}
