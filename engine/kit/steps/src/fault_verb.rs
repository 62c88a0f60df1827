//! The interface of faults.

use labkit_cluster::Fault;

/// A kind of fault, such as `kill`.
pub trait FaultVerb: Send + Sync {
    fn fault(&self) -> Fault;

    /// The arguments of `labkit fault`, if they differ from the fields in a lab file.
    fn arguments(&self) -> Option<String> {
        None
    }
}
