//! Helps an instructor to correct a lab with the work of a class.
//!
//! - `solution`: the objects of the lab's solution. `comparison`: how a student's objects differ from them.
//! - `example`: turns a student's submission into a right or a wrong solution of the lab. `anonymous`: removes the
//!   student's name from it.
//!
//! Invariant: nothing here affects a grade, and this crate opens no files.

mod anonymous;
mod comparison;
mod example;
mod solution;

pub use example::{Example, ExampleError, ExampleKind, StudentWork};
pub use solution::SolutionObjects;
