//! Makes the copy of a course that students get. The book and the grader's sandboxes get such copies too.
//!
//! - [`pack()`] and [`copy_of_lab`]: the files of a [`Handout`].
//! - `contents`: which files of a lab students need. `answers`: obfuscates the constant answers in `lab.yaml`.
//! - `exam`: chooses the exam of a course, and warns about labs that are not suitable for one.
//! - [`HandoutError`]: why there is no handout.
//!
//! Invariants: no copy has a solution, and every copy loads. Packing a course twice gives the same bytes. This crate opens
//! no files.

mod answers;
mod contents;
mod error;
mod exam;
mod pack;

pub use answers::practice_lab;
pub use error::HandoutError;
pub use exam::{only_exam, require_checks};
pub use pack::{Handout, Packed, copy_of_lab, pack};
