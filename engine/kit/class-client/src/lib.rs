//! A terminal's side of a class server: which classes this computer has joined, and the exchange of work with them.
//!
//! - [`Membership`]: a student's place in a class. [`Server`]: the requests.
//! - [`LabWork`]: sends and fetches the work in one lab. [`Standing`]: whether the server has it.
//!
//! Invariants: the token is stored only in `classes.json`, which only its owner can read, and is part of no message.
//! Only a folder that the member has claimed is sent, or receives the server's work.

mod membership;
mod server;
mod standing;
mod work;

pub use membership::{Membership, Standings, catch_up, send_rest, student_of};
pub use server::{Announcement, Enrollment, Exam, ExamState, Pulse, Server, printable};
pub use standing::Standing;
pub use work::LabWork;
