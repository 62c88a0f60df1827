//! The interfaces of steps, checks and faults. A kind of step, such as `apply`, is called a verb. The verbs are in
//! `steps`, `checks` and `faults`.

mod check;
mod fault;
mod macros;
mod names;
mod step;
mod validator;

pub(crate) use check::{CheckResult, CheckVerb, Input};
pub(crate) use fault::FaultVerb;
pub(crate) use macros::{text_verb, verbs};
pub(crate) use names::KnownNames;
pub(crate) use step::{RequestTarget, StepContext, StepFailure, StepResult, StepVerb, set_outcome};
pub(crate) use validator::{Validator, exclusive_fields};
