//! The parts of a snapshot that the server reads. Steps and answers are skipped, because many tiny objects would take
//! far more memory than their text.

use std::collections::BTreeMap;

use serde::de::{self, DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

/// Maximum size of a field that is parsed into many small values, in bytes.
const FIELD_BYTES_MAX: usize = 1 << 20;

#[derive(Deserialize)]
pub(super) struct Outline {
    #[serde(default)]
    pub ends: Vec<Option<End>>,
    #[serde(default, deserialize_with = "within_limit")]
    pub effort: Effort,
    tasks: Vec<IgnoredAny>,
    #[serde(default, deserialize_with = "within_limit")]
    pub passed: Vec<String>,
}

#[derive(Deserialize)]
pub(super) struct End {
    pub done: bool,
}

#[derive(Default, Deserialize)]
pub(super) struct Effort {
    pub hints: BTreeMap<String, u32>,
    pub tries: BTreeMap<String, Tries>,
}

#[derive(Deserialize)]
pub(super) struct Tries {
    #[serde(default)]
    pub wrong: Vec<String>,
}

impl Outline {
    /// The index of the current task.
    pub fn task(&self) -> usize {
        self.tasks.len().saturating_sub(1)
    }
}

fn within_limit<'de, D: Deserializer<'de>, T: DeserializeOwned>(deserializer: D) -> Result<T, D::Error> {
    let field = <&RawValue>::deserialize(deserializer)?.get();
    if field.len() > FIELD_BYTES_MAX {
        return Err(de::Error::custom("the tries, hints or checks exceed the limit of 1 MiB"));
    }
    serde_json::from_str(field).map_err(de::Error::custom)
}
