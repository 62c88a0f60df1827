//! The limits of one build. Bases that are used twice, aliases and patches can each multiply a small input.

use serde_json::Value;

use crate::error::{Cause, Result};

const OBJECTS_MAX: usize = 2000;
/// Counts a kustomization each time that it is used.
const KUSTOMIZATIONS_MAX: usize = 500;
const BASE_DEPTH_MAX: usize = 32;
/// Counts the entries that visit all objects: patches, labels, images and replicas.
const TRANSFORMATIONS_MAX: usize = 2000;
const NESTING_MAX: usize = 100;
const LIST_ITEMS_MAX: usize = 1000;
const DATA_MIB_MAX: usize = 32;
/// The size that a value counts for, in addition to its text.
pub(crate) const VALUE_BYTES: usize = 32;

/// What a build has used so far.
#[derive(Default)]
pub(crate) struct Usage {
    kustomizations: usize,
    transformations: usize,
    bytes: usize,
}

impl Usage {
    pub fn add_kustomization(&mut self, depth: usize) -> Result {
        self.kustomizations += 1;
        check(depth, BASE_DEPTH_MAX, "levels of bases")?;
        check(self.kustomizations, KUSTOMIZATIONS_MAX, "kustomizations")
    }

    pub fn add_transformation(&mut self) -> Result {
        self.transformations += 1;
        check(self.transformations, TRANSFORMATIONS_MAX, "patches and other transformations")
    }

    /// Counts data that the build reads or creates.
    pub fn add_bytes(&mut self, bytes: usize) -> Result {
        self.bytes = self.bytes.saturating_add(bytes);
        check(self.bytes.div_ceil(1 << 20), DATA_MIB_MAX, "MiB of data")
    }

    /// Counts a copy of a value that is placed `depth` levels below the top of a document.
    pub fn add_value(&mut self, value: &Value, depth: usize) -> Result {
        check_nesting(depth)?;
        self.add_bytes(VALUE_BYTES)?;
        match value {
            Value::String(text) => self.add_bytes(text.len()),
            Value::Array(items) => items.iter().try_for_each(|item| self.add_value(item, depth + 1)),
            Value::Object(fields) => fields.iter().try_for_each(|(name, field)| {
                self.add_bytes(name.len())?;
                self.add_value(field, depth + 1)
            }),
            _ => Ok(()),
        }
    }
}

pub(crate) fn check_objects(count: usize) -> Result {
    check(count, OBJECTS_MAX, "objects")
}

pub(crate) fn check_list(items: usize) -> Result {
    check(items, LIST_ITEMS_MAX, "items in a merged list")
}

pub(crate) fn check_nesting(depth: usize) -> Result {
    check(depth, NESTING_MAX, "levels of nested fields")
}

fn check(count: usize, limit: usize, unit: &str) -> Result {
    if count > limit { Err(Cause::Limit(format!("{limit} {unit}")).into()) } else { Ok(()) }
}
