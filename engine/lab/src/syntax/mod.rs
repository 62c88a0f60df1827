//! The notations of lab files: YAML with source positions, CEL, templates, durations, command lines, and references to
//! objects and users. A `diagnostic` reports a mistake in any of them.

pub mod cel;
pub(crate) mod diagnostic;
pub(crate) mod document;
pub mod duration;
pub(crate) mod identity;
pub(crate) mod keyboard;
pub(crate) mod objects;
pub(crate) mod one_line;
pub(crate) mod shell_words;
pub(crate) mod template;
