//! One run of a lab, which steps act on and checks read, and all else that their verbs have in common.
//!
//! - [`verbs!`]: declares the list of the verbs of steps, checks or faults. [`Validator`]: finds mistakes in their fields.
//! - [`state`]: the [`Run`], which is a cluster with its faults, loads and answers. [`program_cases`]: the runs of a program's trial.
//! - [`cluster`]: the interface to a simulated or a real cluster.
//! - [`rest`]: observes when the cluster has come to rest.
//! - `check_result`, `step_result`: what a verb returns. [`findings`]: the facts in a result. `secrets`: hides some of them.
//! - [`pattern`]: compares an object with a pattern. `answer_key`: compares answers.
//! - `content`, `file_edit`: what a student types and edits in a terminal.
//!
//! Invariant: this crate knows no particular step or check, and no lab file.

mod answer_key;
mod check_result;
pub mod cluster;
mod content;
mod file_edit;
pub mod findings;
mod macros;
pub mod pattern;
pub mod program_cases;
pub mod rest;
mod secrets;
pub mod state;
mod step_result;
mod validation;

pub use answer_key::{answer_key, normalized};
pub use check_result::CheckResult;
pub use content::Content;
pub use file_edit::FileEdit;
pub use secrets::{Hide, MASK, Secrets, has_word, replace_word};
pub use step_result::{StepFailure, StepResult, set_outcome};
pub use validation::{DocumentKind, KnownNames, Validator, exclusive_fields, shape_of};
