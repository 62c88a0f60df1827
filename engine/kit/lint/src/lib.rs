//! Tests a lab with `own_runs` of its submissions, with `mutants` of its solution, and with `probes`. `free` lists the values of the
//! solution that no check demands, and `silent_checks` the checks that no run has put to the test. `equivalents` sets aside
//! the findings that the author has declared. `record` turns a live lab into one of the lab's own submissions, and
//! [`own_submission`] has the rules for saving it. [`example`] does the same with a student's submission.
//!
//! `lint_drills` tests the drills, or the part in a `drill_selection`. `lint_languages`, `page_commands` and `lint_numbers`
//! test a course's translations and numbers, and `unused_files` finds what its book lacks.
//! `pasted_share` judges how many points the open commands of the pages give away.
//!
//! `subject` is a task and its runs, and [`effect`] is what its solution achieves. Below them are `actions`, the kinds of
//! steps; `seeds`, the seeds to grade on; `failures`, the summary of a failed run; and `runs`, which grades many at once.
//! `observed` finds the steps that change nothing. [`printing`] shows the results.
//!
//! Invariant: lint does not interpret a task's text. It reports what runs have shown, and the author decides what it means.

mod actions;
mod drill_selection;
pub mod effect;
mod equivalents;
pub mod example;
mod failures;
mod free;
mod lint;
mod lint_drills;
mod lint_languages;
mod lint_numbers;
mod mutants;
mod observed;
mod own_runs;
pub mod own_submission;
mod page_commands;
mod pasted_share;
pub mod printing;
mod probes;
mod record;
mod runs;
mod seeds;
mod silent_checks;
mod subject;
mod unused_files;

pub use actions::manifests;
pub use drill_selection::DrillSelection;
pub use free::{FreeSummary, FreeValue, Freedom, Weight};
pub use lint::{LintOptions, LintResult, SandboxedReplay, lint_with};
pub use lint_drills::{lint_drill, lint_drills};
pub use lint_languages::{lint_languages, misnamed_pages};
pub use lint_numbers::lint_numbers;
pub use mutants::Survivor;
pub use observed::observed_steps;
pub use record::{Recorded, readable, record};
pub use seeds::SEED;
pub use silent_checks::SilentCheck;
pub use subject::Finding;
pub use unused_files::unused_files;
