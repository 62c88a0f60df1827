//! Reads a number in the unit of its question.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::names::bare_forms;
use crate::verbs::answer::reading::{self, TIME_UNITS};

/// Two readings of a number that are closer than this are the same.
const READINGS_DIFFERENCE_MIN: f64 = 1e-6;

/// A converted number is rounded to nine decimals, so that the division leaves no noise in it.
const ROUNDING_SCALE: f64 = 1e9;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum AnswerUnit {
    Milliseconds,
    Seconds,
    Minutes,
    Percent,
}

impl AnswerUnit {
    pub(super) fn symbol(self) -> &'static str {
        match self {
            AnswerUnit::Milliseconds => "ms",
            AnswerUnit::Seconds => "s",
            AnswerUnit::Minutes => "min",
            AnswerUnit::Percent => "%",
        }
    }

    fn in_seconds(self) -> Option<f64> {
        match self {
            AnswerUnit::Milliseconds => Some(0.001),
            AnswerUnit::Seconds => Some(1.0),
            AnswerUnit::Minutes => Some(60.0),
            AnswerUnit::Percent => None,
        }
    }
}

/// Returns `None` if the text is not one number, or has a unit that does not fit.
pub(super) fn read(typed: &str, unit: Option<AnswerUnit>) -> Option<Value> {
    bare_forms(typed).iter().find_map(|text| read_bare(text, unit))
}

fn read_bare(text: &str, unit: Option<AnswerUnit>) -> Option<Value> {
    let text = if unit.is_none() { count_in(text) } else { text };
    let quantity = reading::quantity(text);
    let typed_unit = quantity.rsplit(|character: char| character.is_ascii_digit()).next()?.trim();
    let is_time = TIME_UNITS.iter().any(|(words, _)| words.contains(&typed_unit));
    let divisor = match unit {
        _ if typed_unit.is_empty() => 1.0,
        _ if is_time => unit?.in_seconds()?,
        Some(AnswerUnit::Percent) if ["%", "percent", "퍼센트", "프로"].contains(&typed_unit) => 1.0,
        Some(_) => return None,
        // A count may name the things that it counts.
        None => 1.0,
    };
    let quantity = quantity.trim_end_matches(['%', ' ']);
    let readings = reading::numbers(quantity);
    let first = *readings.first()?;
    // `4.500` has two readings, and the comparison accepts either. It takes durations in seconds.
    let is_ambiguous = readings.iter().any(|other| (other - first).abs() > READINGS_DIFFERENCE_MIN);
    if is_ambiguous && (!is_time || unit == Some(AnswerUnit::Seconds)) {
        return Some(Value::from(quantity));
    }
    let rounded = (first / divisor * ROUNDING_SCALE).round() / ROUNDING_SCALE;
    // A whole number is printed, and therefore recorded, without a fraction.
    rounded.to_string().parse().ok()
}

/// Returns the number in `HTTP 409`, and the first one in `3/4` and `3 of 4`.
fn count_in(text: &str) -> &str {
    match ["/", " out of ", " of "].iter().find_map(|mark| text.split_once(mark)) {
        Some((count, total)) if total.trim().parse::<u32>().is_ok() => count,
        _ => text.strip_prefix("http ").unwrap_or(text),
    }
}
