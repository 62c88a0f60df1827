//! The findings that several kinds of checks have in common.
//!
//! - `objects`: objects that are missing, or too many. `differences`: where an object differs from a pattern.
//! - `pods`: the symptoms of a pod. [`bounds`]: numbers and their limits.
//!
//! Invariant: a finding has names and values as they are. [`Secrets`](crate::Secrets) masks them afterwards.

pub mod bounds;
mod differences;
mod objects;
mod pods;

pub use differences::{differences, facts_of_differences, field_fact};
pub use labkit_reports::finding::{Datum, Fact, Finding};
pub use objects::{about, about_selection, listed, missing, names};
pub use pods::{pod_status, unready};
