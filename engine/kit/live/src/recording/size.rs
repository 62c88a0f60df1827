//! Keeps a recording within the limits of a file, so that `labkit submit` always writes a submission that can be read.

use labkit_course::{EarlierRun, STEP_COUNT_MAX, WebhookAnswer};
use labkit_notation::FILE_BYTES_MAX;
use labkit_notation::document::{DEPTH_MAX, VALUES_MAX};
use labkit_steps::Step;
use serde_json::Value;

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
        let step = serde_json::json!({"steps": [step]});
        let (values, depth) = values_and_depth(&step);
        let text = serde_yaml::to_string(&step).expect("a step is plain data");
        let bytes = text.len().max(values * VALUE_BYTES) + STEP_HEAD_BYTES;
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
        let answer = serde_json::json!({"played": {"tasks": [{"webhooks": [answer]}]}});
        let text = serde_yaml::to_string(&answer).expect("an answer is plain data");
        let bytes = text.len().max(values_and_depth(&answer).0 * VALUE_BYTES);
        let fits = self.bytes + bytes + RESERVED_BYTES + RESERVED_FOR_SMALL_STEPS_BYTES <= FILE_BYTES_MAX;
        if fits {
            self.bytes += bytes;
        }
        fits
    }

    /// Adds a whole run. Returns `false` if it does not fit. It then still counts, so that no further run is added.
    pub fn add_run(&mut self, run: &EarlierRun) -> bool {
        let run = serde_json::json!({"played": {"earlierRuns": [run]}});
        let (values, depth) = values_and_depth(&run);
        let text = serde_yaml::to_string(&run).expect("a run is plain data");
        self.bytes += text.len().max(values * VALUE_BYTES);
        self.bytes + RESERVED_BYTES <= FILE_BYTES_MAX && depth <= DEPTH_MAX
    }
}

/// Counts the keys, scalars and collections in a value, and the levels of its collections.
fn values_and_depth(value: &Value) -> (usize, usize) {
    let add = |(values, depth): (usize, usize), item: &Value| {
        let (item_values, item_depth) = values_and_depth(item);
        (values + item_values, depth.max(item_depth + 1))
    };
    match value {
        Value::Array(items) => items.iter().fold((1, 1), add),
        Value::Object(fields) => fields.values().fold((1 + fields.len(), 1), add),
        _ => (1, 0),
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
