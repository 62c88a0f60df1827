//! The result of pasting the commands of a page, which a live lab measures for `lint`.

use serde::{Deserialize, Serialize};

/// The points that a student earns by pasting the open commands of a page.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Pasted {
    pub points: u32,
    pub points_max: u32,
}
