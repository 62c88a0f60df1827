//! Steps, which are the actions of a lab's setup or of a submission, and the faults of a lab.
//!
//! - [`StepVerb`], `fault_verb`: the traits of the verbs.
//! - `verbs`: [`Step`], with one file for each verb. A verb keeps its fields and its behaviour in that file.
//! - [`faults`]: [`FaultSpec`](faults::FaultSpec), its verbs, and when a fault is injected and healed.
//! - `play`: runs a step, and adds it to the report.
//! - [`StepEffects`]: whether a step was seen to change anything.
//!
//! Invariant: a step's output and errors have the wording of the tool that it replaces.

mod fault_verb;
pub mod faults;
mod play;
mod step_effects;
mod step_verb;
mod timed_step;
mod verbs;

pub use play::{
    StepProgress, Templates, await_deletion, await_reaction, outcome_of, perform, run_step, run_unlisted,
    with_templates_evaluated,
};
pub use step_effects::StepEffects;
pub use step_verb::RequestTarget;
pub use timed_step::TimedStep;
pub use verbs::{
    Apply, DISRUPTIONS, Delete, EtcdRequest, Etcdctl, ExecStep, Heal, InputStep, Kubectl, Manifest,
    NodeCommand, ProgramStep, Raft, Request, RequestMethod, RequestPatch, Script, SessionPart, SourceEdit,
    Start, Step, Stop, Wait, documents, last_line, with_tasks,
};
