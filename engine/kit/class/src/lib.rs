//! The class server: a mailbox for the students' work, with a wall from which the instructor runs a whole term.
//!
//! - [`protocol`]: the requests and replies. `code`: the short code of a workshop. `body` and `token_bucket`: limits.
//! - [`Folder`]: the class on disk. `work`: merges and stores a student's work. `session`: a student's state in memory.
//! - `policy`: the grading policy. `roster`: the effect of a new roster. `grader`: the state of the gradebook.
//! - [`Room`]: the running class, which holds all of these and follows the files of the roster and the policy.
//! - `background`: notices changes, and keeps the gradebook current through the [`Host`].
//! - `students` and `staff`: their requests. `routes`: HTTP, with its guards.
//! - [`site`]: the files of a book. [`Listener`]: connections and TLS.
//! - `typescript`: a test that generates the types of the page's scripts.
//!
//! Invariants: work is acknowledged only once it is on the disk. The folder is the only state that matters, and
//! `labkit grade --all` reads it without a server. The server replays nothing itself, does not choose which work counts, and
//! logs no request. No path is made from a student's text.
#![expect(
    clippy::disallowed_methods,
    reason = "the server runs no simulation, and its clock is the real one"
)]

mod background;
mod body;
mod code;
mod folder;
mod grader;
mod listener;
mod policy;
pub mod protocol;
mod refusal;
mod room;
mod roster;
mod routes;
mod secrets;
mod session;
mod site;
mod staff;
mod students;
mod token_bucket;
#[cfg(test)]
mod typescript;
mod work;

#[cfg(test)]
use labkit_test_translations as _;

pub use folder::{Author, Change, Folder};
pub use listener::Listener;
pub use room::{ClassLab, Course, Host, Room};
pub use site::site;
