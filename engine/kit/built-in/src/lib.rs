//! The data that the binary contains: the course in `labs/`, the book, and the engine's WebAssembly module.
//!
//! Invariant: this crate depends on no other crate of labkit, so that an edit of the engine does not compile the data again.

use include_dir::{Dir, include_dir};

/// The files of the built-in course.
pub static COURSE: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/../../../labs");

/// The chapters and the theme of the book, as a ZIP file.
#[cfg(feature = "book")]
pub static BOOK: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/book.zip"));

/// The engine's compressed module. Empty unless `LABKIT_ENGINE` named it when this binary was built.
#[cfg(feature = "book")]
pub static ENGINE_MODULE: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/engine.wasm.gz"));
