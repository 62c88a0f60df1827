//! Grades a class. Submissions are not trusted, so each is read and replayed in a process with limited rights and
//! resources.
//!
//! - [`SubmissionFiles`]: finds a submission in a folder or an archive. [`Class`]: finds all submissions and their students.
//! - [`Grading`]: grades them and collects the results. [`Results`]: stores the reports, and finds those of an earlier run.
//! - [`Pool`]: runs the worker processes. [`Sandbox`]: runs the scripts of submissions.
//! - [`worker`]: the code in a worker process; `protocol`: its messages; [`Limits`]: its resource limits.
//!
//! Invariants: a submission that crashes its process affects no other submission. The grade is what a fresh process
//! returns: if a process crashes that has graded other submissions before, the submission is graded again in a new
//! process. This crate prints nothing for the user.

mod class;
mod grading;
mod limits;
mod pool;
mod protocol;
mod results;
mod sandbox;
mod submission_files;
pub mod worker;

pub use class::{Class, ClassError, StudentSubmission};
pub use grading::{Event, Grading, Outdated};
pub use limits::Limits;
pub use pool::{Pool, StartError};
pub use results::{Results, ResultsOptions};
pub use sandbox::Sandbox;
pub use submission_files::SubmissionFiles;
