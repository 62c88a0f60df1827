//! Raft: openraft on labkit's runtime, disks and links.
//!
//! - [`config`]: openraft's configuration.
//! - [`log_size`]: limit of the log size.
//! - [`log`]: a member's log and vote on its disk.
//! - [`state_machine`]: application of committed proposals to the member's store.
//! - [`network`]: openraft's messages between members.
//! - [`heartbeat`]: a leader's heartbeats.
//!
//! The trace shows these differences from etcd's Raft. A member sends the next message to a peer only after the
//! response to the previous one (etcd pipelines). Heartbeats are empty `AppendEntries`. A leader that loses its quorum
//! still calls itself leader in messages until it learns of a newer term, but it accepts no changes and reports that
//! there is no leader. Elections follow etcd's rules, see [`crate::election`]; openraft's own election timer is off.

pub(crate) mod config;
pub(crate) mod heartbeat;
pub(crate) mod log;
pub(crate) mod log_size;
pub(crate) mod network;
pub(crate) mod state_machine;
