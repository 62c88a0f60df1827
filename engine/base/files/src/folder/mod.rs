//! Writes several files into a folder. `plan` decides what changes, `steps` changes it, and `list` records which files
//! are labkit's.

mod list;
mod new_folder;
mod output;
mod plan;
mod shared;
mod steps;
#[cfg(test)]
mod tests;
mod tree;

use std::collections::BTreeMap;
use std::path::PathBuf;

pub use new_folder::NewFolder;
pub use output::{OutputFolder, create_files, replace_files};
pub use shared::{Batch, FileChange, KeptFile, SharedFolder};
pub use tree::{is_vacant, read_files};

/// The contents of files, by their paths inside a folder.
pub type Files = BTreeMap<PathBuf, Vec<u8>>;

/// The folder for files that are not in their places yet. The next run removes one that a crash has left.
const STAGING: &str = ".labkit-new";
