//! Converts the files of earlier releases in memory, while they are loaded.
//!
//! - This file: `labkit.dev/v1alpha1` and its defaults.
//! - `verbs`: the checks `resource`, `count` and `available`.
//! - `submissions`: work on an earlier version of a lab, and the names that `lint` has retired.
//!
//! Invariant: a lab's digest and version, and so its handouts, come from its file as it is written. The conversion changes
//! none of them.

mod submissions;
mod verbs;

use labkit_checks::Check;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::scalars::{check_pointers, checks_and_conditions, with_inner_checks};
use crate::lab::{ApiVersion, Lab};

pub(super) use submissions::convert_submission;
pub(super) use verbs::keep_positions;

const V1_ALPHA_1: &str = "labkit.dev/v1alpha1";

/// The verbs that got no time to settle in v1alpha1.
const IMMEDIATE_VERBS: [&str; 4] = ["condition", "exec", "logs", "reach"];

/// The fields that keep the verdicts of a converted lab, each with the JSON pointer of its parent. No schema has them,
/// so they are added after the validation.
#[derive(Default)]
pub(super) struct InternalFields(Vec<(String, &'static str, Value)>);

impl InternalFields {
    fn push(&mut self, parent: &str, name: &'static str, value: impl Into<Value>) {
        self.0.push((parent.to_owned(), name, value.into()));
    }

    /// Adds the fields to the converted content of a file, and deserializes it.
    pub fn deserialize<T: DeserializeOwned>(self, mut content: Value) -> serde_json::Result<T> {
        for (parent, name, value) in self.0 {
            if let Some(Value::Object(fields)) = content.pointer_mut(&parent) {
                fields.insert(name.to_owned(), value);
            }
        }
        serde_json::from_value(content)
    }
}

/// Converts and deserializes the content of a file that has been validated.
pub(super) fn deserialize<T: DeserializeOwned>(mut content: Value) -> serde_json::Result<T> {
    convert(&mut content).deserialize(content)
}

/// Converts and deserializes one check of a lab that has been validated.
pub(super) fn deserialize_check(mut check: Value) -> serde_json::Result<Check> {
    let mut internal = InternalFields::default();
    for pointer in with_inner_checks(&check, vec![String::new()]) {
        verbs::convert(&mut check, &pointer, &mut internal);
    }
    internal.deserialize(check)
}

/// Rewrites the content of a file in today's format. Its variants must be filled in.
pub(super) fn convert(content: &mut Value) -> InternalFields {
    let mut internal = InternalFields::default();
    for pointer in checks_and_conditions(content) {
        verbs::convert(content, &pointer, &mut internal);
    }
    if content["apiVersion"] == V1_ALPHA_1 {
        content["apiVersion"] = json!(ApiVersion::V1);
        if content["kind"] == "Lab" {
            keep_defaults(content, &mut internal);
        }
    }
    internal
}

/// In v1alpha1, a lab lists the verbs that it allows, and unknown images run as stand-ins.
fn keep_defaults(lab: &mut Value, internal: &mut InternalFields) {
    internal.push("", "skipsDefaults", true);
    if let Some(Value::Object(rules)) = lab.get_mut("submission")
        && let Some(allowed) = rules.shift_remove("allow")
    {
        internal.push("/submission", "allow", allowed);
    }
    for pointer in check_pointers(lab) {
        if IMMEDIATE_VERBS.iter().any(|verb| lab.pointer(&format!("{pointer}/{verb}")).is_some()) {
            internal.push(&pointer, "isImmediate", true);
        }
    }
}

/// Gives a lab's `start/` the header with which existing files `course.lock` have hashed it.
pub(super) fn restore_locked_header(path: &str, content: &mut Value) {
    if path == "start/submission.yaml" {
        content["apiVersion"] = V1_ALPHA_1.into();
    }
}

impl Lab {
    /// Serializes the lab with the header and the verbs of its file, because saved work has a digest of that form.
    pub fn to_unconverted_json(&self) -> Value {
        let mut lab = json!(self);
        if self.skips_defaults {
            lab["apiVersion"] = V1_ALPHA_1.into();
        }
        verbs::restore(&mut lab);
        lab
    }
}
