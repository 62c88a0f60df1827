//! Tells labkit's results in the folder of `--out` from the instructor's files.
//!
//! - `names`: the files that a run may write. `unlisted`: converts the folders of releases that kept no list.
//! - `removal`: deletes all results.

mod names;
mod removal;
mod unlisted;

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};

use labkit_files::Conflict;
use labkit_gradebook::output::shared_folder;

pub(crate) use names::{names_of_gradebook, names_of_lab};
pub use removal::remove_results;
pub(crate) use unlisted::convert_all;

/// Returns those of the files in a folder that labkit did not write. It changes nothing.
pub(crate) fn foreign_files(folder: &Path, mut names: Vec<PathBuf>) -> io::Result<Vec<Conflict>> {
    let of_earlier_release: BTreeSet<PathBuf> = unlisted::results_in(folder).into_iter().collect();
    names.retain(|name| !of_earlier_release.contains(name));
    shared_folder(folder).foreign(&names)
}
