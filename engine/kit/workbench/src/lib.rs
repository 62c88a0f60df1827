//! The lab's side of the workbench, which is the part of a page that has terminals, an editor and the checks.
//!
//! - [`page`]: the messages of a page, and the lab in a web worker that answers them.
//! - `workstation`: the `labkit` program of the simulated workstation, which runs in the page's terminals.
//! - [`paste()`]: for `labkit lint`, measures the points that a student gets by only pasting the commands of a page.
//! - [`follow_text`]: for `labkit lint`, finds the commands of a page that fail, and the tasks that count as done too early.
//! - [`Typist`]: enters such commands in a terminal, and observes how they end.
//!
//! Invariant: this crate does no I/O, so the same code answers a page in a web worker and behind `labkit book serve`.

pub mod page;
mod paste;
mod typist;
mod walkthrough;
mod workstation;

#[cfg(test)]
use labkit_test_translations as _;

pub use paste::{READING_TIME, paste};
pub use typist::{Ending, Typist};
pub use walkthrough::{MAY_FAIL, failed_checks, follow_text};
pub use workstation::open_session;
