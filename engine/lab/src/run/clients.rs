//! Names of the clients that the engine runs in a cluster, as they appear in the trace.

/// The client of checks. Its requests are left out of the timeline and do not cause checks to be evaluated again.
pub(crate) const GRADER: &str = "grader";

/// The client of steps that correspond to kubectl commands.
pub(crate) const KUBECTL: &str = "kubectl";

/// The client of etcdctl steps.
pub(crate) const ETCDCTL: &str = "etcdctl";
