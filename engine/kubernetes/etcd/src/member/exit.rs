//! Messages with which a member reports that it exits.

/// Tells the cluster that a member exits by itself.
#[derive(Debug)]
pub(crate) struct Exit {
    pub id: u64,
    pub reason: ExitReason,
}

#[derive(Debug)]
pub(crate) enum ExitReason {
    /// The member was removed from the cluster.
    Removed,
    /// The member could not write to its disk, which reported this error.
    Failed(String),
}
