//! The class server: a mailbox for the students' work, with a wall for the instructor.
//!
//! - [`Folder`]: the class on disk. `work`: merges and stores a student's work.
//! - [`Room`]: the running class. `students` and `staff`: their requests. `wall`: what the instructor sees.
//! - `routes`: HTTP, with its guards. [`protocol`]: the requests and replies. `body`: their limits.
//! - [`site`]: the files of a book. [`Listener`]: connections and TLS.
//!
//! Invariants: work is acknowledged only once it is on the disk. The folder is the only state that matters, and
//! `labkit grade --all` reads it without a server. The server replays nothing, does not choose which work counts, and logs no
//! request. No path is made from a student's text.
#![expect(
    clippy::disallowed_methods,
    reason = "the server runs no simulation, and its clock is the real one"
)]

mod body;
mod folder;
mod listener;
pub mod protocol;
mod refusal;
mod room;
mod routes;
mod site;
mod staff;
mod students;
mod wall;
mod work;

pub use folder::{Folder, Seat};
pub use listener::Listener;
pub use room::{ClassLab, Course, Room};
pub use site::site;
