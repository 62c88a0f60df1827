//! Tests a lab with its own submissions, with `mutants` of its solution, and with `probes`. `record` turns a live lab
//! into one of those submissions.

pub mod executor;
mod lint;
mod lint_drills;
mod lint_languages;
mod mutants;
mod probes;
mod record;

pub use lint::{LintOptions, LintResult, Survivor, lint_with};
pub use lint_drills::{lint_drill, lint_drills};
pub use lint_languages::{lint_languages, misnamed_pages};
pub use probes::Finding;
pub use record::{Recorded, record};
