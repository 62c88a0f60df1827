//! Tests a lab with its own submissions, with `mutants` of its solution, and with `probes`. `silent_checks` finds what
//! none of them has put to the test. `record` turns a live lab into one of the lab's own submissions.
//!
//! `effect` is what a task's solution achieves, and `demands` is what its text asks for. A draft of a lab is made from the
//! same two, so that lint has nothing to find in it.

pub mod demands;
pub mod effect;
pub mod executor;
mod lint;
mod lint_drills;
mod lint_languages;
mod mutants;
mod probes;
mod record;
mod silent_checks;
#[cfg(test)]
mod tests;

pub use lint::{LintOptions, LintResult, Survivor, lint_with};
pub use lint_drills::{lint_drill, lint_drills};
pub use lint_languages::{lint_languages, misnamed_pages};
pub use mutants::excess::{Switch, switches};
pub use mutants::literals::{Substitution, substitutions};
pub use mutants::values::{Mistake, is_essential, mistakes};
pub use probes::Finding;
pub use probes::actions::manifests;
pub use record::{Recorded, only_looks, readable, record};
pub use silent_checks::SilentCheck;
