//! Drives a lab: runs its steps, and evaluates its checks over time. `grade` and `session` use it.

mod outcome;
mod reaction;
mod setup;
mod steps;
mod timing;
mod work_ahead;

pub(crate) use outcome::outcome_of;
pub(crate) use reaction::await_reaction;
pub(crate) use setup::{run_setup, run_task_setup};
#[cfg(test)]
pub(crate) use steps::with_templates_evaluated;
pub(crate) use steps::{StepProgress, await_deletion, perform, run_step, run_unlisted};
pub(crate) use timing::{
    Judgement, LIVE_READ_INTERVAL, Watch, begin_checks, evaluate_once, judge, judgement, watch,
};
pub(crate) use work_ahead::WorkAhead;
