//! The parts of a snapshot that the server reads. Steps and answers stay unparsed, so that many tiny objects take no more
//! memory than their text.

use std::collections::BTreeMap;

use labkit_checks::Task;
use labkit_work::HomeFiles;
use serde::de::{self, DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::value::RawValue;

use crate::secrets::digest;

/// Maximum size of a field that is parsed into many small values, in bytes.
const FIELD_BYTES_MAX: usize = 1 << 20;
const REVISION_LENGTH: usize = 16;

/// The fields that are serialized make up the [revision](Outline::revision).
#[derive(Deserialize, Serialize)]
pub(super) struct Outline {
    pub lab: String,
    steps: Vec<Step>,
    answers: Box<RawValue>,
    #[serde(default)]
    pub ends: Vec<Option<End>>,
    #[serde(default, deserialize_with = "within_limit")]
    pub effort: Effort,
    #[serde(skip_serializing)]
    tasks: Vec<IgnoredAny>,
    #[serde(skip_serializing)]
    done: BTreeMap<usize, Vec<Check>>,
    #[serde(default, skip_serializing, deserialize_with = "within_limit")]
    pub passed: Vec<String>,
}

#[derive(Deserialize, Serialize)]
struct Step {
    step: Box<RawValue>,
}

#[derive(Deserialize, Serialize)]
pub(super) struct End {
    pub done: bool,
}

#[derive(Deserialize)]
struct Check {
    points: u32,
}

#[derive(Default, Deserialize, Serialize)]
pub(super) struct Effort {
    pub hints: BTreeMap<String, u32>,
    pub tries: BTreeMap<String, Tries>,
}

#[derive(Deserialize, Serialize)]
pub(super) struct Tries {
    #[serde(default)]
    pub wrong: Vec<String>,
}

#[derive(Serialize)]
struct RevisionInput<'a> {
    snapshot: &'a Outline,
    files: Option<&'a HomeFiles>,
}

impl Outline {
    /// Names a journal without its times. Clients of release 0.1.0 have stored these names, so they must not change.
    pub fn revision(&self, files: &HomeFiles) -> String {
        let input = RevisionInput { snapshot: self, files: (!files.is_empty()).then_some(files) };
        digest(&serde_json::to_vec(&input).expect("an outline is plain data"), REVISION_LENGTH)
    }

    /// The index of the current task.
    pub fn task(&self) -> usize {
        self.tasks.len().saturating_sub(1)
    }

    /// Whether the lab has only been started.
    pub fn is_untouched(&self) -> bool {
        self.steps.is_empty() && self.answers.get() == "{}" && self.effort.hints.is_empty()
    }

    /// The points of the tasks that have ended, and of the checks that pass in the current one.
    pub fn points(&self, tasks: &[Task]) -> u32 {
        let ended = self.done.values().flatten().map(|check| check.points);
        ended.fold(points_of_checks(tasks.get(self.task()), &self.passed), u32::saturating_add)
    }
}

pub(super) fn points_of_checks(task: Option<&Task>, ids: &[String]) -> u32 {
    let checks = task.into_iter().flat_map(|task| &task.checks);
    checks.filter(|check| ids.contains(&check.id)).map(|check| check.points).sum()
}

fn within_limit<'de, D: Deserializer<'de>, T: DeserializeOwned>(deserializer: D) -> Result<T, D::Error> {
    let field = <&RawValue>::deserialize(deserializer)?.get();
    if field.len() > FIELD_BYTES_MAX {
        return Err(de::Error::custom("the tries, hints or checks exceed the limit of 1 MiB"));
    }
    serde_json::from_str(field).map_err(de::Error::custom)
}
