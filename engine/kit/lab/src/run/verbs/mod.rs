//! The interfaces of steps, checks and faults. A kind of step, such as `apply`, is called a verb. The verbs are in
//! `steps`, `checks` and `faults`.

mod check;
mod check_result;
mod fault;
mod macros;
mod message_pattern;
mod names;
mod step;
mod step_result;
mod validator;

pub(crate) use check::{CheckVerb, Input};
pub(crate) use check_result::CheckResult;
pub(crate) use fault::FaultVerb;
pub(crate) use macros::{text_verb, verbs};
pub use message_pattern::MessagePattern;
pub(crate) use names::KnownNames;
pub(crate) use step::{RequestTarget, StepContext, StepVerb};
pub(crate) use step_result::{StepFailure, StepResult, set_outcome};
pub(crate) use validator::{Validator, exclusive_fields};
