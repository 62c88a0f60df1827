//! The type of the files in `drills/causes/`.

use std::collections::BTreeMap;

use labkit_steps::Step;
use labkit_text::Text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::lab::ApiVersion;

/// One way to break the application of the drills, with its repair.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Cause {
    pub api_version: ApiVersion,
    pub kind: CauseKind,
    /// The name of the cause. Students see it only after the drill.
    pub title: Text,
    /// The topic by which students choose drills, such as network.
    #[schemars(regex(pattern = "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$"))]
    pub topic: String,
    /// The lowest level of the drills that can have this cause.
    #[schemars(range(min = 1, max = 3))]
    pub level: usize,
    /// Causes are injected in ascending order, and repaired in descending order. A cause that stops the API needs a high
    /// number.
    #[serde(default)]
    pub order: i32,
    /// Names for the parts that this cause changes. Causes that share a name are never combined.
    #[serde(default)]
    pub uses: Vec<String>,
    /// The steps that break the application.
    #[serde(rename = "break")]
    #[schemars(length(min = 1))]
    pub breaking: Vec<Step>,
    /// The steps that repair it. Only a copy for students has none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(min = 1))]
    pub repair: Vec<Step>,
    /// Other repairs, by name. Each must earn all points.
    #[serde(default)]
    pub right: BTreeMap<String, Vec<Step>>,
    /// Ways to hide the symptom, by name. Each must lose points.
    #[serde(default)]
    pub wrong: BTreeMap<String, Vec<Step>>,
    /// Hints, in the order in which they are shown.
    #[serde(default)]
    pub hints: Vec<Text>,
    /// Why the cause leads to the symptom, and how to repair it.
    pub explanation: Text,
    /// The shortest sequence of commands that reveals the cause.
    #[schemars(length(min = 1))]
    pub find: Vec<String>,
}

impl Cause {
    /// Whether both causes change the same part of the application.
    pub(super) fn conflicts_with(&self, other: &Cause) -> bool {
        self.uses.iter().any(|part| other.uses.contains(part))
    }
}

/// `Cause`, the kind of this file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum CauseKind {
    Cause,
}
