//! Compares a number with its bounds, and states them.

use labkit_text::{Text, text};

/// Error message for a counting check without a number.
pub fn missing_number() -> Text {
    text!("the expected count is missing; add `is`, `atLeast` or `atMost`")
}

pub fn within(count: u64, is: Option<u64>, at_least: Option<u64>, at_most: Option<u64>) -> bool {
    is.is_none_or(|is| count == is)
        && at_least.is_none_or(|least| count >= least)
        && at_most.is_none_or(|most| count <= most)
}

pub(super) fn expected(is: Option<u64>, at_least: Option<u64>, at_most: Option<u64>, what: &Text) -> Text {
    let number = match (is, at_least, at_most) {
        (Some(is), ..) => text!("{is}"),
        (_, Some(least), Some(most)) => text!("{least} to {most}"),
        (_, Some(least), None) => text!("at least {least}"),
        (_, None, Some(most)) => text!("at most {most}"),
        (None, None, None) => text!("any number of"),
    };
    text!("{number} {what}")
}

/// For example `there are at least 2 Pods`. `what` names the things, in the plural if its argument is true.
pub fn there_are(
    is: Option<u64>,
    at_least: Option<u64>,
    at_most: Option<u64>,
    what: impl Fn(bool) -> Text,
) -> Text {
    match is.or(at_most).or(at_least) {
        Some(0) if is.or(at_most).is_some() => text!("there are no {things}", things = what(true)),
        Some(1) => text!("there is {things}", things = expected(is, at_least, at_most, &what(false))),
        _ => text!("there are {things}", things = expected(is, at_least, at_most, &what(true))),
    }
}
