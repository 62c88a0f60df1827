//! The interface of faults.

use labkit_cluster::Fault;

/// A kind of fault, such as `kill`.
pub(crate) trait FaultVerb: Send + Sync {
    fn fault(&self) -> Fault;
}
