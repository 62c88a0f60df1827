//! Names of the clients that the engine runs in a cluster, as they appear in the trace.

use labkit_cluster::client::HttpRequest;
use labkit_sim::Record;

/// The client of checks. Its requests are left out of the timeline and do not cause checks to be evaluated again.
pub const GRADER: &str = "grader";

/// The client of steps that correspond to kubectl commands.
pub const KUBECTL: &str = "kubectl";

/// The client of etcdctl steps.
pub const ETCDCTL: &str = "etcdctl";

/// Whether a user is not a component, node or service account of the control plane.
pub fn is_external_user(user: &str) -> bool {
    const SYSTEM_PREFIXES: [&str; 4] =
        ["system:kube-", "system:node:", "system:apiserver", "system:serviceaccount:kube-system:"];
    !SYSTEM_PREFIXES.iter().any(|prefix| user.starts_with(prefix))
}

/// Whether the student sent a request. A student may act as a component, and the replay repeats that as a step.
pub fn is_from_student(record: &Record, request: &HttpRequest) -> bool {
    &*record.from == KUBECTL || request.full_request.is_some() || is_external_user(request.user_name())
}
