//! The commands for a running lab, such as `labkit check`. Each sends requests to the lab and prints the replies. With
//! `--json`, it prints them unchanged.
//!
//! - `list`: all commands, whose doc comments clap prints as help. Each has a module of its name, with its arguments.
//! - [`CommandHost`]: what they need from the computer on which they run.
//! - [`arguments`]: the options that they share. [`help`]: parses a command line, and prints its help.
//! - [`watch`], [`exam_report`] and [`solutions`]: the output of `labkit watch`, of a practice exam and of
//!   `labkit book build`, which only a terminal runs.
//!
//! Invariant: a command does no I/O itself, so it is the same on the student's computer and on the simulated workstation.

pub mod announce;
pub mod answer;
pub mod arguments;
pub mod check;
pub mod clock;
pub mod confirmation;
pub mod exam;
pub mod exam_report;
pub mod explain;
pub mod fault;
mod give_up;
pub mod goto;
pub mod help;
pub mod hint;
mod history;
mod host;
pub mod lesson;
mod list;
mod load;
mod logs;
pub mod next;
pub mod node;
pub mod quiz;
pub mod raft;
mod reset;
pub mod restore;
mod skeleton;
mod snapshot;
pub mod solutions;
pub mod status;
pub mod student;
pub mod submit;
pub mod task;
pub mod timeline;
pub mod trial;
pub mod undo;
pub mod watch;
pub mod why;
mod wrapping;

#[cfg(test)]
use labkit_test_translations as _;

pub use help::guesses::keyboard_advice;
pub use host::{CommandHost, Existing, Store};
pub use list::{HostCommand, LabCommand, run};
