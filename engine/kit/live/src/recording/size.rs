//! Keeps a recording within the limits of a file, so that `labkit submit` always writes a submission that can be read.

use labkit_course::{EarlierRun, STEP_COUNT_MAX, WebhookAnswer};
use labkit_notation::FILE_BYTES_MAX;
use labkit_notation::document::{DEPTH_MAX, VALUES_MAX};
use labkit_steps::Step;
use serde_json::{Value, json};

/// The number of bytes that a value counts as at least. A recording that fits into a file then also has few enough
/// values, including those that long texts count as.
const VALUE_BYTES: usize = 2 * FILE_BYTES_MAX / VALUES_MAX;

/// Space for a step's task and time, in bytes.
const STEP_HEAD_BYTES: usize = 100;

/// Space for the rest of a submission, such as its answers.
const RESERVED_BYTES: usize = 256 * 1024;

/// Steps above this size leave space for the ordinary steps that follow them.
const LARGE_STEP_BYTES: usize = 16 * 1024;
const RESERVED_FOR_SMALL_STEPS_BYTES: usize = 768 * 1024;

/// The space that the recorded steps take in a submission.
#[derive(Debug, Clone, Default)]
pub(crate) struct Size {
    bytes: usize,
    steps: usize,
}

impl Size {
    /// Adds a step. Returns `false` if it does not fit.
    pub fn add(&mut self, step: &Step) -> bool {
        let Footprint { bytes, depth } = Footprint::of(&json!({"steps": [step]}));
        let bytes = bytes + STEP_HEAD_BYTES;
        let reserved =
            RESERVED_BYTES + if bytes > LARGE_STEP_BYTES { RESERVED_FOR_SMALL_STEPS_BYTES } else { 0 };
        let fits = self.bytes + bytes + reserved <= FILE_BYTES_MAX
            && self.steps < STEP_COUNT_MAX
            && depth <= DEPTH_MAX;
        if fits {
            *self = Size { bytes: self.bytes + bytes, steps: self.steps + 1 };
        }
        fits
    }

    /// Adds the answer of a webhook. Returns `false` if it would not leave space for steps.
    pub fn add_answer(&mut self, answer: &WebhookAnswer) -> bool {
        let bytes = Footprint::of(&json!({"played": {"tasks": [{"webhooks": [answer]}]}})).bytes;
        let fits = self.bytes + bytes + RESERVED_BYTES + RESERVED_FOR_SMALL_STEPS_BYTES <= FILE_BYTES_MAX;
        if fits {
            self.bytes += bytes;
        }
        fits
    }

    /// Adds a whole run. Returns `false` if it does not fit. It then still counts, so that no further run is added.
    pub fn add_run(&mut self, run: &EarlierRun) -> bool {
        let Footprint { bytes, depth } = Footprint::of(&json!({"played": {"earlierRuns": [run]}}));
        self.bytes += bytes;
        self.bytes + RESERVED_BYTES <= FILE_BYTES_MAX && depth <= DEPTH_MAX
    }
}

/// The space that one item takes in a file.
struct Footprint {
    bytes: usize,
    depth: usize,
}

impl Footprint {
    /// Measures a document that has the item at its place in a submission, so that the indent and the depth are right.
    fn of(document: &Value) -> Footprint {
        let text = serde_yaml::to_string(document).expect("JSON can be written as YAML");
        Footprint { bytes: text.len().max(count_values(document) * VALUE_BYTES), depth: depth_of(document) }
    }
}

/// Counts the keys, scalars and collections in a value, including itself.
fn count_values(value: &Value) -> usize {
    match value {
        Value::Array(items) => 1 + items.iter().map(count_values).sum::<usize>(),
        Value::Object(fields) => 1 + fields.len() + fields.values().map(count_values).sum::<usize>(),
        _ => 1,
    }
}

/// Returns the number of nested collections. It is 0 for a scalar.
fn depth_of(value: &Value) -> usize {
    match value {
        Value::Array(items) => 1 + items.iter().map(depth_of).max().unwrap_or(0),
        Value::Object(fields) => 1 + fields.values().map(depth_of).max().unwrap_or(0),
        _ => 0,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn request(body: Value) -> Step {
        serde_json::from_value(json!({"request": {"method": "POST", "path": "/", "body": body}})).unwrap()
    }

    #[test]
    fn small_steps_still_fit_after_a_large_one_did_not() {
        let (large, small) = (request(json!(["x".repeat(1 << 20)])), request(json!({})));
        let mut size = Size { bytes: 5 << 20, steps: STEP_COUNT_MAX - 2 };
        assert_eq!([&large, &large, &small, &small].map(|step| size.add(step)), [true, false, true, false]);
    }

    #[test]
    fn the_values_and_the_depth_of_a_step_are_limited() {
        let nested = |depth| request((0..depth).fold(json!(1), |inner, _| json!([inner])));
        assert!(Size::default().add(&nested(DEPTH_MAX - 4)) && !Size::default().add(&nested(DEPTH_MAX - 3)));
        assert!(!Size { bytes: 6 << 20, steps: 0 }.add(&request(json!(vec![0; 70_000]))));
    }
}
