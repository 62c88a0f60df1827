//! Compares a number with its bounds, and states them.

use labkit_reports::finding::Datum;
use labkit_text::{Text, text};
use serde_json::Value;

use super::patterns::in_words;

/// Error message for a counting check without a number.
pub fn missing_number() -> Text {
    text!("the expected count is missing; add `is`, `atLeast` or `atMost`")
}

pub fn within(count: u64, is: Option<u64>, at_least: Option<u64>, at_most: Option<u64>) -> bool {
    is.is_none_or(|is| count == is)
        && at_least.is_none_or(|least| count >= least)
        && at_most.is_none_or(|most| count <= most)
}

/// Adds to a wanted number what is counted: `at least 1 like {verb: delete}`.
pub fn like(number: &Datum, pattern: &Value) -> Datum {
    let pattern = in_words(pattern);
    if *number == Datum::from(0) {
        return text!("none like {pattern}").into();
    }
    text!("{number} like {pattern}", number = number.text()).into()
}

/// Such as `at least 2`. Without any bound, it is at least 1.
pub fn wanted(is: Option<u64>, at_least: Option<u64>, at_most: Option<u64>) -> Datum {
    match (is, at_least, at_most) {
        (Some(is), ..) | (_, _, Some(is @ 0)) => Datum::Raw(is.into()),
        (_, Some(least), Some(most)) if least == most => Datum::Raw(least.into()),
        (_, Some(least), Some(most)) => text!("{least} to {most}").into(),
        (_, None, Some(most)) => text!("at most {most}").into(),
        (_, least, None) => text!("at least {least}", least = least.unwrap_or(1)).into(),
    }
}
