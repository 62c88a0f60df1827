//! The bodies of the requests below `class/`, and of their replies. The page's types are generated from them.
//!
//! - `students`: pages and terminals. `wall`: the live view of the room. `term`: the other pages of the wall.
//!
//! Invariant: an instructor upgrades before the students, so the terminals of the previous release can read these replies.

mod students;
mod term;
mod wall;

pub use students::*;
pub(crate) use term::*;
pub(crate) use wall::*;
