//! Why an admission plugin refuses an object.

/// A refusal that another object is behind. It displays upstream's message.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    /// `excess` reads `requested: pods=1, used: pods=2, limited: pods=2`.
    #[error("exceeded quota: {quota}, {excess}")]
    ExceededQuota { quota: String, excess: String },
    /// `missing` reads `limits.cpu for: web`.
    #[error("failed quota: {quota}: must specify {missing}")]
    UnspecifiedResources { quota: String, missing: String },
    #[error("{message}")]
    LimitRange { range: String, message: String },
    /// `policy` reads `restricted:latest`.
    #[error("violates {violation}")]
    PodSecurity { policy: String, violation: String },
    #[error("error looking up service account {namespace}/{name}: serviceaccount {name:?} not found")]
    MissingServiceAccount { namespace: String, name: String },
    #[error("no PriorityClass with name {name} was found")]
    MissingPriorityClass { name: String },
    #[error("pod rejected: RuntimeClass {name:?} not found")]
    MissingRuntimeClass { name: String },
    #[error("ValidatingAdmissionPolicy '{policy}' with binding '{binding}' denied request: {message}")]
    Policy { policy: String, binding: String, message: String },
    #[error("{message}")]
    WebhookDenied { configuration: String, webhook: String, message: String },
    #[error("failed calling webhook {webhook:?}: {why}")]
    WebhookFailed { configuration: String, webhook: String, why: String },
}
