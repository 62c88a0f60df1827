//! The notations of lab files: YAML with source positions, CEL, templates, durations, command lines, and references to
//! objects and users. `schema` validates a document, and a `diagnostic` reports a mistake in any of them.
//! `written` recovers the manifest of a stored object. `submitted_files` are the files of a submission that checks read.

pub mod cel;
pub mod diagnostic;
pub mod document;
pub mod duration;
pub mod identity;
pub mod keyboard;
pub mod manifests;
pub mod object_name;
pub mod objects;
pub mod one_line;
pub mod schema;
pub mod shell_words;
pub mod submitted_files;
mod suspension;
pub mod template;
pub mod written;

#[cfg(test)]
use labkit_test_translations as _;

/// Maximum size of a file of a lab or a submission.
pub const FILE_BYTES_MAX: usize = 8 << 20;
