//! Runs the steps of a setup, a submission or a trial.

mod outcome;
mod reaction;
mod steps;

pub use outcome::outcome_of;
pub use reaction::await_reaction;
pub use steps::{
    StepProgress, Templates, await_deletion, perform, run_step, run_unlisted, with_templates_evaluated,
};
