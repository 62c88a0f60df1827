//! Output for a person or a script, on any host.
//!
//! - [`Screen`]: prints in the reader's language, with colours, on a [`Terminal`].
//! - [`layout`]: wrapping, columns and durations.
//! - [`Failure`]: errors for the user, and exit codes.
//! - `file_failure`: the errors about files.
//!
//! Invariants: a message is a `Text` in all languages until it is printed or sent. An error includes the next step. This
//! crate does no I/O.

mod failure;
mod file_failure;
pub mod layout;
mod screen;

#[cfg(test)]
use labkit_test_translations as _;

pub use failure::{Exit, Failure, Outcome};
pub use file_failure::{cannot_create, cannot_read, cannot_write, is_disk_full, write_failure};
pub use screen::{Localize, Screen, Style, Terminal};
