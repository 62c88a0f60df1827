//! Reads uploads and rosters. It finds a submission in a folder, a file or a ZIP file, in the many forms in which learning
//! platforms, operating systems and browsers save it.
//!
//! - [`upload`]: decides which form of work an upload has. [`guesses`]: the encodings that were guessed on the way.
//! - [`SubmissionFiles`]: a `submission.yaml` with its files. `recognition`: which files can be one. `choice`: which of
//!   them counts. `layout`: tells a student's folder from that of a class.
//! - `found_file`: lists the files of an upload, within the `limits`.
//! - [`names`]: matches file names that programs have changed, and finds the student in them.
//! - [`file_tree`]: a folder on disk or in an archive; `archive`: a ZIP file.
//! - [`survey`]: lists the labs that a student's files are for.
//! - [`sources`]: finds programs that are submitted as plain source files, and [`commands`] a controller in another
//!   language. `located` lists the files for both.
//! - [`manifests`]: finds homework that is only manifests, among the files that `repository` lists.
//! - [`submitted_files`]: reads the files that `file` checks ask for.
//! - [`kept`]: the copy of a submission for later runs. [`printable`]: escapes names for output. [`time`]: parses the times
//!   that platforms write.
//! - [`roster`]: the students of a course.
//! - [`unpack`]: turns an upload into a folder, for the command that builds its image.
//!
//! Invariants: an error names the files that were found instead. Only `unpack` writes to the disk.

mod archive;
mod choice;
pub mod commands;
pub mod file_tree;
mod found_file;
pub mod guesses;
pub mod kept;
mod layout;
mod limits;
mod located;
pub mod manifests;
pub mod names;
pub mod printable;
mod recognition;
mod repository;
pub mod roster;
pub mod sources;
mod submission;
pub mod submitted_files;
pub mod survey;
#[cfg(test)]
mod tests;
pub mod time;
pub mod unpack;
pub mod upload;

#[cfg(test)]
use labkit_test_translations as _;

pub use choice::UNSUPPORTED_ARCHIVES;
pub use layout::{has_several_authors, has_submissions, is_in_several_folders, is_submission};
pub use recognition::{RECORDS_START, is_submission_file, is_submission_name};
pub use submission::SubmissionFiles;
