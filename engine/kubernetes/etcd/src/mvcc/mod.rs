//! The multi-version store as a pure state machine. Every write gives the whole store a new revision. Old versions stay
//! readable until they are compacted. Counterpart of `server/storage/mvcc`.
//!
//! - [`store`]: [`Store`], revisions, writes, compaction and snapshots.
//! - [`history`]: the versions of one key.
//! - [`range`]: range reads.
//! - [`txn`]: validation and execution of requests.
//! - [`watchers`]: delivery of events to watches. `watch_index`: the watches of a key.
//!
//! Invariants: nothing here waits, uses random numbers or reads a clock. Two stores that applied the same proposals are
//! equal. Raft delivers the proposals in order.

pub(crate) mod history;
pub(crate) mod range;
pub(crate) mod store;
#[cfg(test)]
mod tests;
pub(crate) mod txn;
mod watch_index;
pub(crate) mod watchers;

pub(crate) use store::Store;
pub(crate) use watchers::{Delivery, EventBatch, Listener, WatchId, Watchers};
