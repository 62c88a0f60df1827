//! A running lab as a library: commands go in, text and events come out.
//!
//! - [`commands`]: `labkit check`, `labkit fault` and so on. Each sends requests to a [`Client`] and prints the replies
//!   on a [`Screen`].
//! - [`arguments`]: the options that they share; [`help`]: parses a command line and prints its help. `workstation`: the
//!   `labkit` program of the workstation, which runs them.
//! - [`protocol`]: the requests and replies. [`page`]: the messages of a lab's page, with its terminals and its editor.
//! - [`LiveLab`]: executes the requests, and owns the student's work. Its [`Host`] stores the changed records and the
//!   points, and its [`Machine`] measures real time.
//! - [`Restart`]: the saved work that a new world begins with. `home`: the student's files.
//! - [`readme`]: a lab's page as plain text.
//! - [`practice`]: the handout and the result of a question in a practice exam.
//! - `programs`: the names and the files of the student's programs.
//! - [`paste()`]: the points that a page gives away, for `labkit lint`.
//! - [`layout`]: wrapping, columns and durations. [`Failure`]: errors and exit codes.
//!
//! Invariants: this crate uses no files, sockets, threads, processes, environment variables or wall clock, so that it can
//! run in a web page. A message is a `Text` in both languages until it is printed or sent. An error includes the next step.

pub mod arguments;
pub mod commands;
mod failure;
mod finish;
pub mod help;
mod home;
mod host;
mod lab;
pub mod layout;
pub mod page;
mod paste;
pub mod practice;
mod programs;
pub mod protocol;
pub mod readme;
mod restart;
mod screen;
mod workstation;

pub use failure::{Exit, Failure, Outcome};
pub use finish::finish_advice;
pub use host::{BestScore, BestScores, Host, Machine};
pub use lab::{Computer, Ending, LiveLab, LiveOptions, StartPoint, trial_view};
pub use paste::{PasteResult, paste};
pub use protocol::Client;
pub use restart::{Restart, grading_digest};
pub use screen::{Localize, Screen, Style, Terminal};
