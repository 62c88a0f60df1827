//! Converts a folder of grades that has no list of labkit's files, as releases up to 0.3.0 wrote it. Nothing shows which of
//! its files were edited, so those that people read are copied to a hidden folder before they become labkit's.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fs, io};

use labkit_files::Access;
use labkit_gradebook::StoredGradebook;
use labkit_gradebook::output::{Output, shared_folder};
use labkit_gradebook::result_paths::folder_name;
use labkit_gradebook::stored::entries;

use super::names::{names_of_gradebook, names_of_lab};
use crate::results::lab_of_results;

/// The folder for the copies. If it exists, the next one gets a number.
pub(super) const COPIES: &str = ".before-upgrade";

/// Converts the folder of `--out`, and those of its labs.
pub(crate) fn convert_all(out: &Path) -> io::Result<()> {
    convert(out)?;
    let unlisted = entries(out).filter(|folder| !shared_folder(folder).has_list());
    unlisted.filter(|folder| is_folder_of_lab(folder)).try_for_each(|folder| convert(&folder))
}

/// Whether a subfolder has the results of the lab that it is named after, as opposed to a copy that a person has made.
pub(super) fn is_folder_of_lab(folder: &Path) -> bool {
    lab_of_results(folder).is_some_and(|lab| folder.ends_with(folder_name(&lab)))
}

fn convert(folder: &Path) -> io::Result<()> {
    let names = results_in(folder);
    if names.is_empty() {
        return Ok(());
    }
    let mut copies = folder.join(COPIES);
    for number in 1.. {
        if !copies.exists() {
            break;
        }
        copies = folder.join(format!("{COPIES}.{number}"));
    }
    let mut changes = Vec::new();
    for name in names.iter().filter(|name| !has_extension(name, "json")) {
        changes.push((copies.join(name), Some(fs::read(folder.join(name))?)));
    }
    Output::new(Access::Private).write(folder, changes)?;
    shared_folder(folder).adopt(&names)
}

/// Returns the results in a folder without a list. Only a gradebook, a summary or a report shows that labkit wrote there.
pub(super) fn results_in(folder: &Path) -> Vec<PathBuf> {
    if shared_folder(folder).has_list() {
        return Vec::new();
    }
    let names_in = |subfolder: &'static str, extension: &'static str| {
        let files = entries(&folder.join(subfolder)).filter(move |path| has_extension(path, extension));
        files.filter_map(move |path| Some(Path::new(subfolder).join(path.file_name()?)))
    };
    let mut names = BTreeSet::new();
    if StoredGradebook::path(folder).is_file() {
        names.extend(names_of_gradebook());
        names.extend(names_in("import", "csv").chain(names_in("feedback", "zip")));
    }
    if lab_of_results(folder).is_some() {
        let reports = names_in("reports", "json");
        let students: Vec<String> =
            reports.filter_map(|name| Some(name.file_stem()?.to_str()?.to_owned())).collect();
        names.extend(names_of_lab(&students, true));
        names.extend(names_of_lab(&[], false));
    }
    names.into_iter().filter(|name| folder.join(name).is_file()).collect()
}

fn has_extension(path: &Path, extension: &str) -> bool {
    path.extension().is_some_and(|found| found == extension)
}
