//! Admission policies: CEL expressions that refuse or change objects. A policy has an effect only with a binding.
//! Counterpart: `k8s.io/apiserver/pkg/admission/plugin/policy`.
//!
//! - `policy`: parsed policies and bindings. `selection`: those that apply to a request. `parameters`: objects that
//!   configure a policy. `evaluation`: a policy's expressions.
//! - `validating`, `mutating`: the plugins. `mutation`: changes one object.

mod evaluation;
mod mutating;
mod mutation;
mod parameters;
mod policy;
mod selection;
mod validating;

pub(super) use mutating::MutatingAdmissionPolicy;
pub(super) use validating::ValidatingAdmissionPolicy;
