//! MutatingAdmissionWebhook and ValidatingAdmissionWebhook: ask webhooks about a request. Counterpart:
//! `k8s.io/apiserver/pkg/admission/plugin/webhook`.
//!
//! - `configuration`: the webhooks of all configurations. `rules`, `matching`: whether a webhook is called for a request.
//! - `evaluator`: CEL expressions, also for policies.
//! - `versions`: objects in the version that a webhook expects. `review`: requests and responses.
//! - `call`: calls one webhook. `mutating`, `validating`: the plugins.
//!
//! Invariants: requests for the configurations themselves call no webhook, so that a broken one can be removed. The server
//! of a new cluster reads no configurations before it creates the first one.

mod call;
pub(super) mod configuration;
pub(super) mod evaluator;
pub(super) mod matching;
pub(super) mod mutating;
pub(super) mod review;
mod rules;
mod validating;
pub(super) mod versions;

pub(super) use mutating::MutatingAdmissionWebhook;
pub(super) use validating::ValidatingAdmissionWebhook;
