//! Decides what students may have of a course. Every way to students takes a [`StudentCourse`], and has no filter of its own.
//!
//! - `student_course`: [`StudentCourse`], a course of its own that is built by listing what goes in.
//! - `copy`: collects its files. `lab_files`: the files that a lab's definition names.
//! - `definition`: writes `lab.yaml` and its manifests from their parsed values.
//! - `comments`: removes the author's comments from scripts and programs.
//! - `answers`: obfuscates constant answers.
//! - `page`: the students' copy of a page.
//! - `mentions`: finds the files that a page names.
//! - `drills`: the students' copy of the drills.
//! - `single_lab`: one lab, for a browser or for the grader's sandbox.
//! - `exam`: chooses the exam of a course, and warns about labs that are not suitable for one.
//! - [`HandoutError`]: why there is no copy.
//!
//! Invariants: a file is copied unchanged only if the lab hands it out. No copy for students has a hidden check. Every copy
//! loads, and its labs have the versions of the originals. Copying a course twice gives the same bytes.
//! This crate opens no files.

mod answers;
mod comments;
mod copy;
mod definition;
mod drills;
mod error;
mod exam;
mod lab_files;
mod mentions;
mod page;
mod single_lab;
mod student_course;

#[cfg(test)]
use labkit_test_translations as _;

pub use definition::{Handout, practice_lab};
pub use error::HandoutError;
pub use exam::{exam_warnings, only_exam, require_all_checks, require_checks};
pub use page::PageFilter;
pub use single_lab::{copy_of_lab, course_of_lab};
pub use student_course::{Solutions, StudentCourse};
