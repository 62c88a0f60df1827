//! Checks for the tests of the libraries.

use crate::Environment;

fn outcome(source: &str) -> Result<serde_json::Value, String> {
    let compiled = Environment::rules().compile(source);
    compiled.and_then(|expression| expression.eval_rule(&[])).map_err(|error| error.to_string())
}

#[track_caller]
pub(crate) fn holds(source: &str) {
    assert_eq!(outcome(source), Ok(true.into()), "{source}");
}

#[track_caller]
pub(crate) fn gives(source: &str, expected: &str) {
    assert_eq!(outcome(source), Ok(expected.into()), "{source}");
}

#[track_caller]
pub(crate) fn fails(source: &str, expected: &str) {
    assert_eq!(outcome(source), Err(expected.to_owned()), "{source}");
}
