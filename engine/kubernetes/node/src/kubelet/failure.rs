//! Why a kubelet has refused or ended a pod.

/// The reason and the message.
pub(super) type Failure = (&'static str, String);
