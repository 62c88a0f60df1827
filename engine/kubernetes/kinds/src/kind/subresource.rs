//! Subresources, which are served under `/NAME/SUBRESOURCE`.

use labkit_api::{GroupVersionKind, Verb};

use super::Kind;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Subresource {
    Status,
    Scale,
    Binding,
    Eviction,
    Log,
    Exec,
    Attach,
    PortForward,
    Proxy,
    Finalize,
    Token,
    Approval,
    EphemeralContainers,
    Resize,
}

impl Subresource {
    pub fn name(self) -> &'static str {
        match self {
            Subresource::Status => "status",
            Subresource::Scale => "scale",
            Subresource::Binding => "binding",
            Subresource::Eviction => "eviction",
            Subresource::Log => "log",
            Subresource::Exec => "exec",
            Subresource::Attach => "attach",
            Subresource::PortForward => "portforward",
            Subresource::Proxy => "proxy",
            Subresource::Finalize => "finalize",
            Subresource::Token => "token",
            Subresource::Approval => "approval",
            Subresource::EphemeralContainers => "ephemeralcontainers",
            Subresource::Resize => "resize",
        }
    }

    pub fn verbs(self) -> &'static [Verb] {
        match self {
            Subresource::Status
            | Subresource::Scale
            | Subresource::Approval
            | Subresource::EphemeralContainers
            | Subresource::Resize => &[Verb::Get, Verb::Patch, Verb::Update],
            Subresource::Binding | Subresource::Eviction | Subresource::Token => &[Verb::Create],
            Subresource::Log => &[Verb::Get],
            Subresource::Exec | Subresource::Attach | Subresource::PortForward => &[Verb::Create, Verb::Get],
            Subresource::Proxy => &[Verb::Create, Verb::Delete, Verb::Get, Verb::Patch, Verb::Update],
            Subresource::Finalize => &[Verb::Update],
        }
    }

    /// The kind in request and response bodies.
    pub fn gvk(self, kind: &Kind) -> GroupVersionKind {
        match self {
            Subresource::Status
            | Subresource::Log
            | Subresource::Finalize
            | Subresource::Approval
            | Subresource::EphemeralContainers
            | Subresource::Resize => kind.gvk(),
            Subresource::Exec => GroupVersionKind::new("", "v1", "PodExecOptions"),
            Subresource::Attach => GroupVersionKind::new("", "v1", "PodAttachOptions"),
            Subresource::PortForward => GroupVersionKind::new("", "v1", "PodPortForwardOptions"),
            Subresource::Proxy => GroupVersionKind::new("", "v1", &format!("{}ProxyOptions", kind.kind)),
            Subresource::Scale => GroupVersionKind::new("autoscaling", "v1", "Scale"),
            Subresource::Binding => GroupVersionKind::new("", "v1", "Binding"),
            Subresource::Eviction => GroupVersionKind::new("policy", "v1", "Eviction"),
            Subresource::Token => GroupVersionKind::new("authentication.k8s.io", "v1", "TokenRequest"),
        }
    }
}
