//! Splits a folder without an owner, which an earlier release has shared between all courses. It becomes `NAME@released`,
//! and each owner takes the work that fits its lab from there. Work that fits no lab stays.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::Path;

use labkit_course::LabFolder;
use labkit_live::Restart;
use labkit_work::{Parsed, Work};

use super::released::{ARCHIVED, CURRENT};
use super::{SavedWork, attempts_name, names_in};

pub(super) const SUFFIX: &str = "@released";

/// Values that the work of every owner may depend on.
const SHARED_VALUES: [&str; 3] = ["secret", "kubeconfig", "ports"];

pub(super) fn rename_folders(from: &SavedWork, to: &SavedWork) -> io::Result<()> {
    rename_if_there(&from.folder, &to.folder)?;
    rename_if_there(&from.snapshots, &to.snapshots)
}

/// Moves the work that fits the lab, without overwriting any. Deletes the folders that it leaves without work.
pub(super) fn take_work(from: &SavedWork, to: &SavedWork, lab: &LabFolder) -> io::Result<()> {
    let fits = |file: &Path| parse(file).is_some_and(|parsed| is_same_version(&parsed, lab));
    let current = CURRENT.iter().find_map(|name| parse(&from.file(name)));
    let has_current = CURRENT.iter().any(|name| to.file(name).exists());
    if !has_current && current.is_none_or(|current| is_same_version(&current, lab)) {
        CURRENT.iter().rev().try_for_each(|name| take_file(&from.file(name), &to.file(name)))?;
    }
    let free = ARCHIVED.iter().map(|name| to.file(name)).filter(|file| !file.exists());
    for (file, place) in ARCHIVED.iter().map(|name| from.file(name)).filter(|file| fits(file)).zip(free) {
        take_file(&file, &place)?;
    }
    for name in ["damaged", &attempts_name(lab)] {
        take_file(&from.file(name), &to.file(name))?;
    }
    for name in SHARED_VALUES.into_iter().filter(|name| from.file(name).exists() && !to.file(name).exists()) {
        fs::copy(from.file(name), to.file(name))?;
    }
    for name in names_in(&from.snapshots).iter().filter(|name| fits(&from.snapshots.join(name))) {
        take_file(&from.snapshots.join(name), &to.snapshots.join(name))?;
    }
    // This fails if snapshots are left.
    let _ = fs::remove_dir(&from.snapshots);
    let is_work =
        |name: &String| name != "reserve" && !SHARED_VALUES.contains(&name.trim_end_matches(".json"));
    if from.folder.exists() && !from.snapshots.exists() && !names_in(&from.folder).iter().any(is_work) {
        fs::remove_dir_all(&from.folder)?;
    }
    Ok(())
}

fn take_file(from: &Path, to: &Path) -> io::Result<()> {
    if !from.exists() || to.exists() {
        return Ok(());
    }
    crate::files::create_parent(to).and_then(|()| fs::rename(from, to))
}

fn parse(file: &Path) -> Option<Parsed> {
    Work::parse(&fs::read(file).ok()?).ok()
}

/// Work from another version of the lab may belong to another course.
fn is_same_version(parsed: &Parsed, lab: &LabFolder) -> bool {
    let Ok(journal) = parsed.work.journal(parsed.version) else { return false };
    Restart::of(lab.name(), journal, lab).is_ok_and(|restart| !restart.is_from_other_version)
}

fn rename_if_there(from: &Path, to: &Path) -> io::Result<()> {
    match fs::rename(from, to) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}
