//! Splits a folder without an owner, which an earlier release has shared between all courses. It becomes `NAME@released`,
//! and each owner takes the work that fits its lab from there. Work that fits no lab stays.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::Path;

use labkit_course::LabFolder;
use labkit_files::{Access, create};
use labkit_live::Restart;
use labkit_work::{Parsed, Work};

use super::released::{ARCHIVED, CURRENT};
use super::{SavedWork, attempts_name, names_in};

pub(super) const SUFFIX: &str = "@released";

/// Values that the work of every owner may depend on.
const SHARED_VALUES: [&str; 3] = ["secret", "kubeconfig", "ports"];

/// A journal that the earlier release could not read.
const DAMAGED_JOURNAL: &str = "damaged";
/// Holds disk space for a running lab, and contains no work.
const RESERVE_FILE: &str = "reserve";

pub(super) fn rename_folders(from: &SavedWork, to: &SavedWork) -> io::Result<()> {
    rename_if_there(&from.folder, &to.folder)?;
    rename_if_there(&from.snapshots, &to.snapshots)
}

/// Moves the work that fits the lab, without overwriting any. Deletes the folders that it leaves without work.
pub(super) fn take_work(from: &SavedWork, to: &SavedWork, lab: &LabFolder) -> io::Result<()> {
    take_current_journal(from, to, lab)?;
    take_earlier_attempts(from, to, lab)?;
    for name in [DAMAGED_JOURNAL, &attempts_name(lab)] {
        take_file(&from.file(name), &to.file(name))?;
    }
    for name in SHARED_VALUES {
        if from.file(name).exists() && !to.file(name).exists() {
            create(&to.file(name), fs::read(from.file(name))?, Access::Private)?;
        }
    }
    for name in names_in(&from.snapshots) {
        let snapshot = from.snapshots.join(&name);
        if fits(&snapshot, lab) {
            take_file(&snapshot, &to.snapshots.join(&name))?;
        }
    }
    remove_if_without_work(from)
}

/// Moves all versions of the current journal, unless it belongs to another lab or `to` has one.
fn take_current_journal(from: &SavedWork, to: &SavedWork, lab: &LabFolder) -> io::Result<()> {
    let latest_readable = CURRENT.iter().find_map(|name| parse(&from.file(name)));
    let is_of_other_lab = latest_readable.is_some_and(|journal| !is_same_version(&journal, lab));
    if is_of_other_lab || CURRENT.iter().any(|name| to.file(name).exists()) {
        return Ok(());
    }
    for name in CURRENT.iter().rev() {
        take_file(&from.file(name), &to.file(name))?;
    }
    Ok(())
}

/// Moves the archived journals that fit the lab to the free places in the archive of `to`.
fn take_earlier_attempts(from: &SavedWork, to: &SavedWork, lab: &LabFolder) -> io::Result<()> {
    let attempts = ARCHIVED.iter().map(|name| from.file(name)).filter(|file| fits(file, lab));
    let free_places = ARCHIVED.iter().map(|name| to.file(name)).filter(|file| !file.exists());
    for (attempt, place) in attempts.zip(free_places) {
        take_file(&attempt, &place)?;
    }
    Ok(())
}

fn remove_if_without_work(saved: &SavedWork) -> io::Result<()> {
    // This fails if snapshots are left.
    let _ = fs::remove_dir(&saved.snapshots);
    let is_work =
        |name: &String| name != RESERVE_FILE && !SHARED_VALUES.contains(&name.trim_end_matches(".json"));
    if saved.folder.exists() && !saved.snapshots.exists() && !names_in(&saved.folder).iter().any(is_work) {
        fs::remove_dir_all(&saved.folder)?;
    }
    Ok(())
}

/// Whether a file has work for this version of the lab. One that cannot be read stays where it is.
fn fits(file: &Path, lab: &LabFolder) -> bool {
    parse(file).is_some_and(|parsed| is_same_version(&parsed, lab))
}

fn take_file(from: &Path, to: &Path) -> io::Result<()> {
    if !from.exists() || to.exists() {
        return Ok(());
    }
    crate::storage::files::create_parent(to).and_then(|()| fs::rename(from, to))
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
