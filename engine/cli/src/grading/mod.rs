//! Grades a class. Submissions come from strangers, so each is read and replayed in a process with limited rights and
//! resources.
//!
//! - [`class`]: finds the submissions and their students.
//! - [`pool`]: runs the worker processes.
//! - [`worker`]: the code in a worker process; [`protocol`]: its messages; [`limits`]: its resource limits.
//! - [`sandbox`]: runs the scripts of submissions.
//! - [`results`]: writes the reports.
//!
//! Invariants: a submission that crashes its process affects no other submission. The grade is what a fresh process
//! returns: if a process crashes that has graded other submissions before, the submission is graded again in a new
//! process.

#[path = "../../../grader/src/class.rs"]
pub mod class;
#[path = "../../../grader/src/limits.rs"]
mod limits;
#[path = "../../../grader/src/pool.rs"]
pub mod pool;
#[path = "../../../grader/src/protocol.rs"]
mod protocol;
#[path = "../../../grader/src/results/mod.rs"]
pub mod results;
#[path = "../../../grader/src/sandbox/mod.rs"]
pub mod sandbox;
#[path = "../../../grader/src/worker.rs"]
pub mod worker;
