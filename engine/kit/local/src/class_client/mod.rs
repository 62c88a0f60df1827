//! A terminal's side of a class server: which classes this computer has joined, and the exchange of work with them.
//!
//! - [`Membership`]: a student's place in a class. [`memberships`] stores them. [`Server`]: the requests.
//! - [`claims`]: which saved work is a member's. [`sync`] sends all of it; `commands` does so with warnings.
//! - [`LabWork`]: sends and fetches the work in one lab. [`Standing`]: whether the server has it.
//!
//! Invariants: the token is stored only in `classes.json`, which only its owner can read, and is part of no message.
//! Only a folder that the member has claimed is sent, or receives the server's work.

pub mod claims;
mod commands;
mod membership;
pub mod memberships;
mod server;
mod standing;
pub mod sync;
mod work;

pub use commands::{catch_up, exchange_record, send_rest};
pub use membership::Membership;
pub use memberships::{student_of, student_outside_class};
pub use server::{Announcement, Enrollment, Exam, ExamState, Pulse, Server, printable};
pub use standing::Standing;
pub use work::{LabWork, Standings};
