//! All that students learn about hidden checks before their grades are released.

use std::iter::Sum;

use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The number of hidden checks, and their points.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct WithheldChecks {
    /// The number of checks.
    pub count: u32,
    /// The sum of their points.
    pub points: u32,
}

impl WithheldChecks {
    pub fn one(points: u32) -> WithheldChecks {
        WithheldChecks { count: 1, points }
    }

    pub fn notice(self) -> Text {
        let count = self.points;
        let points = text!("{count} point" | "{count} points");
        let count = self.count;
        text!(
            "Grading adds {count} hidden check, worth {points}."
                | "Grading adds {count} hidden checks, worth {points}."
        )
    }
}

/// The sum is `None` if there is nothing to add.
impl Sum<WithheldChecks> for Option<WithheldChecks> {
    fn sum<I: Iterator<Item = WithheldChecks>>(all: I) -> Option<WithheldChecks> {
        all.reduce(|sum, more| WithheldChecks {
            count: sum.count.saturating_add(more.count),
            points: sum.points.saturating_add(more.points),
        })
    }
}
