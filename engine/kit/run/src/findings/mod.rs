//! The findings that several kinds of checks have in common.
//!
//! - `objects`: objects that are missing, or too many. `differences`: where an object differs from a pattern.
//! - `pods`: the symptoms of a pod. [`bounds`]: numbers and their limits.
//! - `patterns`: a pattern in words. `changes`: what the student has written to an object.
//!
//! Invariant: a finding has names and values as they are. [`Secrets`](crate::Secrets) masks them afterwards.

pub mod bounds;
mod changes;
mod differences;
mod objects;
mod patterns;
mod pods;

pub use differences::{differences, facts_of_differences, field_fact};
pub use labkit_reports::finding::{Datum, Fact, Finding, LabelKind};
pub use objects::{about, about_selection, listed, missing, names, with_objects_named};
pub use patterns::datum_of_pattern;
pub use pods::{pod_status, restarted, unready};
