//! A multi-version key-value store, replicated by Raft to 1, 3 or 5 members, with leases and watches, as in etcd 3.5.
//! It knows nothing of Kubernetes.
//!
//! - [`api`], [`error`]: etcd's v3 requests, responses and errors as plain values.
//! - [`admin`], `auth`: members, alarms, users and roles.
//! - `backend`: snapshots and hashes in the format of etcd's backend file.
//! - `change`: [`Change`], whether a request has changed anything.
//! - [`cluster`]: [`Etcd`], the cluster of members: boot, faults and status.
//! - [`client`], [`watch`]: the client for components in the same process.
//! - `config`: configuration of the cluster.
//! - `counters`: a member's counters for `/metrics`.
//! - [`ctl`]: etcdctl's commands; `command_line`: conversion of requests to such commands.
//! - `encoding`: the bytes of log entries and snapshots. `ids`: ids of members and clusters.
//! - `mvcc`, `lease`: the replicated state, without I/O.
//! - `proposal`, `entry`: changes and log entries, with the types that openraft needs; `runtime`: its async runtime.
//! - `raft`, `election`: openraft on simulated disks and links, with etcd's election rules.
//! - `restore`: creation of a data directory from a backup.
//! - [`wal`]: format of a member's log and snapshots, on a simulated disk or in a directory.
//! - `member`, `server`: a running member, and its handling of requests.
//! - `peer`: calls between members that run in separate processes.
//! - `payload`: messages as the trace records them; [`records`]: reads the most frequent ones.
//! - [`grpc`]: etcd's gRPC API over sockets, for external clients (feature `grpc`).
//! - [`process`]: a member in its own process (feature `grpc`).
//!
//! Invariants: only entries that Raft committed change a store. A write is acknowledged after a quorum has written it
//! to disk. Members communicate only over links. Only `grpc` and `process` open sockets, and only `wal::directory`,
//! `restore::directory` and etcdctl as a process open files.

// Without the gRPC server, as in a browser, nothing reads the metrics and some other parts.
#![cfg_attr(not(feature = "grpc"), expect(dead_code, unused_imports))]

pub mod admin;
pub mod api;
mod auth;
mod backend;
mod change;
pub mod client;
pub mod cluster;
mod command_line;
mod config;
mod counters;
pub mod ctl;
mod election;
mod encoding;
mod entry;
pub mod error;
#[cfg(feature = "grpc")]
pub mod grpc;
mod ids;
mod lease;
mod member;
mod mvcc;
mod payload;
mod peer;
#[cfg(feature = "grpc")]
pub mod process;
mod proposal;
mod raft;
pub mod records;
mod restore;
mod runtime;
mod server;
pub mod wal;
pub mod watch;

pub use admin::*;
pub use api::*;
pub use change::Change;
pub use client::{Client, Handshake};
pub use cluster::inspect::{KeyWrite, StoreImage};
pub use cluster::sleep::{DeferredPut, SleepPolicy};
pub use cluster::{Etcd, MemberStatus};
pub use command_line::{etcdctl_args, is_change, request_of};
pub use config::{AutoCompaction, EtcdConfig};
pub use error::{Code, EtcdError, UnknownMember};
pub use peer::PeerHandshake;
pub use server::VERSION;
pub use watch::Watcher;
