//! The simulation in which every component runs: time, randomness, tasks, links, disks and the trace of all messages.
//! This crate does not depend on Kubernetes.
//!
//! - [`world`]: [`World`], the handle to a simulation, and [`run`], which creates a runtime and a world.
//! - `staged`: [`Staged`], a world that can wait between stages. `stepped`: [`Stepped`], a live world for hosts without
//!   threads. `aside`: work in a second world.
//! - [`clock`]: [`Clock`], the only source of time, with fast-forward and date shifts. [`Pace`] selects virtual or real
//!   time. `date_shift`: long times, in which all machines are suspended.
//! - [`sleep`]: [`Sleep`], in which a settled world skips its heartbeats and lease renewals.
//! - [`seed`]: [`Seed`], the only source of randomness, with named streams.
//! - [`tasks`]: [`Component`], a simulated process with its tasks, which can be killed, paused and resumed.
//!   `inherited`: a value that a task passes on to all its work.
//! - [`effects`]: [`Effects`], which observe whether a command has changed anything.
//! - [`log`]: [`log_info`], the log lines of components that have a [`LogSink`].
//! - [`network`]: [`Network`], links between components, and rules that block or delay messages.
//! - [`outside`]: the answers of programs on the host, which a replay takes from a recording.
//! - [`disk`]: [`Disk`], files that survive a kill. A power loss discards data that was not synced.
//! - [`trace`]: [`Trace`], the ordered record of all messages. Diagrams and checks are based on it.
//! - [`watch`]: a channel for the newest value that wakes its receivers in a fixed order.
//! - [`duration`]: durations in Go's format. [`prometheus`]: the text of `/metrics`.
//!
//! Invariants: a world runs on one thread, on a current-thread runtime. Virtual pace uses neither the host's clock nor
//! other threads. Faults act on links, components, disks and clocks. Components contain no code for faults.

mod aside;
pub mod clock;
pub mod date_shift;
pub mod disk;
pub mod duration;
pub mod effects;
mod inherited;
pub mod log;
pub mod network;
pub mod outside;
pub mod prometheus;
pub mod seed;
pub mod sleep;
mod staged;
mod stepped;
pub mod tasks;
pub mod trace;
pub mod watch;
pub mod world;

pub use clock::{Clock, Pace};
pub use disk::{Disk, DiskError, Hang, Unsynced};
pub use effects::Effects;
pub use inherited::{inherited, with_inherited};
pub use jiff::SignedDuration;
pub use labkit_edition::{Difference, Edition};
pub use log::{LogFormat, LogSink, log_error, log_info, log_info_at, log_warning};
pub use network::{HeldMessage, LinkError, Network, Rule, RuleId};
pub use seed::{Rng, Seed};
pub use sleep::{KeepAwake, Sleep};
pub use staged::Staged;
pub use stepped::Stepped;
pub use tasks::{Component, ComponentState, caused_by, current_cause, current_component, spawn};
pub use trace::{Payload, Record, RecordId, Trace};
pub use world::{Draw, World, run, run_with_secret};

/// A hash map for lookups on the path of every request. Unlike `HashMap`, it iterates in the same order in every run.
pub type LookupMap<K, V> = indexmap::IndexMap<K, V, foldhash::fast::FixedState>;

/// mimalloc is faster than the system's allocator for the many small allocations of a control plane. It is declared in
/// this crate, because the program's own crate is not optimised, and because tests and benchmarks should use it, too.
#[cfg(not(target_family = "wasm"))]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
