//! A running lab: requests go in, replies and changes of the saved work come out.
//!
//! - [`session`]: the lab in real time, with its tasks, snapshots and restores. `recording`: turns the student's actions into steps.
//! - [`LiveLab`]: executes the requests of the [`protocol`] on a session, and owns the student's work. Its [`Host`] stores the
//!   changed records and the points, and its [`Machine`] measures real time.
//! - [`OwnCluster`]: a student's real cluster, on which a session can run instead of the simulation.
//! - [`Restart`]: the saved work that a new world begins with. [`home`]: the student's files. [`programs`]: their programs.
//! - [`readme`]: a lab's page as plain text. `finish`: the advice at the end of a lab.
//!
//! Invariant: this crate uses no files, sockets, threads, processes, environment variables or wall clock, so that it can run
//! in a web page.

mod finish;
pub mod home;
mod host;
mod lab;
mod own_cluster;
pub mod programs;
pub mod protocol;
pub mod readme;
mod recording;
mod restart;
pub mod session;

#[cfg(test)]
use labkit_test_translations as _;

pub use finish::{finish_advice, nothing_to_submit};
pub use host::{BestScore, BestScores, Host, Machine};
pub use lab::refusals::{fixed_order, not_paused};
pub use lab::{Computer, LiveLab, LiveOptions, StartPoint, Termination, trial_view};
pub use own_cluster::OwnCluster;
pub use restart::{Restart, grading_digest};
pub use session::snapshot::Snapshot;
pub use session::trial::open_with_messages;
