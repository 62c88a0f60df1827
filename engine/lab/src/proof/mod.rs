//! Tests a lab with its own submissions, with `mutants` of its solution, and with `probes`. `record` turns a live lab
//! into one of those submissions. No other part of the crate uses this one.

pub mod executor;
pub(crate) mod lint;
pub(crate) mod lint_drills;
pub(crate) mod lint_languages;
pub(crate) mod mutants;
pub(crate) mod probes;
pub(crate) mod record;
