//! Keeps the saved work of different courses apart, and that of an exam apart from practice.
//!
//! The journals and the snapshots of a lab are in `journals/FOLDER` and `snapshots/FOLDER`. FOLDER is the lab's name for
//! the first [`Owner`] that uses this name, and `NAME@2`, `NAME@3` and so on for the others. `owner.json` among the
//! journals names the owner.
//!
//! A folder without that file comes from a release that shared it between all courses. It becomes `NAME@released`, and
//! each owner takes the work that fits its lab from there. Work that fits no lab stays.

use std::collections::BTreeSet;
use std::path::Path;
use std::{fs, io};

use labkit_lab::{LabFolder, Mode, text};
use labkit_live::journal::Work;
use labkit_live::{Failure, Screen};
use serde::{Deserialize, Serialize};

use crate::course_key::{CourseKey, KnownCourse};
use crate::journal::{CurrentJournal, Journals, attempts_name, rename_if_there};
use crate::state::State;

const OWNER: &str = "owner";
const RELEASED: &str = "@released";

/// Values in a released folder that the work of every owner may depend on.
const SHARED_VALUES: [&str; 3] = ["secret", "kubeconfig", "ports"];

/// Together with the lab's name, the key of saved work and of a running lab.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Owner<C = CourseKey> {
    pub course: C,
    pub mode: Mode,
}

impl Owner {
    /// Whether both are the same, although the course may have been moved or renamed.
    pub fn is(&self, other: &Owner) -> bool {
        let mut known = KnownCourse::default();
        known.remember(&self.course);
        other.find(&[Some(Owner { course: known, mode: self.mode })]).is_some()
    }

    pub fn owns(&self, journals: &Journals) -> bool {
        self.find(&[journals.load_value(OWNER)]).is_some()
    }

    /// Whether a folder is this owner's, or is still shared.
    pub fn may_own(&self, journals: &Journals) -> bool {
        journals.load_value(OWNER).is_none_or(|owner| self.find(&[Some(owner)]).is_some())
    }

    fn find(&self, known: &[Option<Owner<KnownCourse>>]) -> Option<usize> {
        let owners = known.iter().map(|owner| owner.as_ref().filter(|owner| owner.mode == self.mode));
        self.course.position(owners.map(|owner| owner.map(|owner| &owner.course)))
    }
}

/// Returns the folders of all labs, each with the name of its lab.
pub fn all(state: &State) -> Vec<(String, Journals)> {
    let names = names_in(&state.journals()).into_iter().filter(|name| !name.ends_with(RELEASED));
    names
        .map(|name| (name.split('@').next().unwrap_or_default().to_owned(), Journals::at(state, &name)))
        .collect()
}

/// Returns the owner's folder for a lab that does not run, and creates it if necessary. The lab can start even if the
/// disk cannot be written, but not if its work is from a newer release.
pub fn open(screen: &Screen, state: &State, owner: &Owner, lab: &LabFolder) -> Result<Journals, Failure> {
    let (name, _lock) = (lab.name(), state.lock_data());
    let mut folders: Vec<Journals> =
        all(state).into_iter().filter(|(own, _)| own == name).map(|(_, folder)| folder).collect();
    let mut owners: Vec<_> = folders.iter().map(|folder| folder.load_value(OWNER)).collect();
    let (journals, known) = match owner.find(&owners) {
        Some(index) => (folders.swap_remove(index), owners.swap_remove(index)),
        None => (first_without_owner(state, name), None),
    };
    journals.check_release()?;
    let released = Journals::at(state, &format!("{name}{RELEASED}"));
    let is_shared = known.is_none() && journals.name == name && !released.folder.exists();
    let mut moved = if is_shared { rename_folders(&journals, &released) } else { Ok(()) };
    let mut course = known.as_ref().map(|known| known.course.clone()).unwrap_or_default();
    course.remember(&owner.course);
    journals.store_value(OWNER, &Owner { course, mode: owner.mode });
    moved = moved.and_then(|()| take_work(&released, &journals, lab));
    let left = [&released.folder, &released.snapshots].into_iter().filter(|folder| folder.exists());
    let left = left.map(|folder| folder.display().to_string()).collect::<Vec<_>>().join(", ");
    match moved {
        _ if left.is_empty() => {}
        Err(error) => screen.warn(text!("cannot move the saved work out of {left}: {error}")),
        Ok(()) if known.is_none() => screen.warn(text!("some saved work for {name} is from another course, an exam, or other files of the lab. It is kept in {left} until you start the lab that it belongs to")),
        Ok(()) => {}
    }
    Ok(journals)
}

fn first_without_owner(state: &State, lab: &str) -> Journals {
    let names = std::iter::once(lab.to_owned()).chain((2..).map(|number: u32| format!("{lab}@{number}")));
    let mut folders = names.map(|name| Journals::at(state, &name));
    folders
        .find(|folder| folder.load_value::<Owner<KnownCourse>>(OWNER).is_none())
        .expect("the names do not end")
}

fn rename_folders(from: &Journals, to: &Journals) -> io::Result<()> {
    rename_if_there(&from.folder, &to.folder)?;
    rename_if_there(&from.snapshots, &to.snapshots)
}

/// Moves the work that fits the lab, without overwriting any. Deletes the folders that it leaves without work.
fn take_work(from: &Journals, to: &Journals, lab: &LabFolder) -> io::Result<()> {
    // Work from another version may belong to another course.
    let is_same_version =
        |bytes: Vec<u8>| Work::parse("", &bytes, lab).is_ok_and(|work| !work.is_from_other_version);
    let fits = |file: &Path| fs::read(file).is_ok_and(is_same_version);
    let takes_current = match from.current() {
        CurrentJournal::Readable(found) => fits(&found.file),
        CurrentJournal::Missing | CurrentJournal::Damaged(_) => true,
    };
    if takes_current && to.current() == CurrentJournal::Missing {
        ["before", "new", "now"].iter().try_for_each(|name| take_file(&from.file(name), &to.file(name)))?;
    }
    let mut free = to.archives().filter(|file| !file.exists());
    for (file, place) in from.archives().filter(|file| fits(file)).zip(&mut free) {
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

fn names_in(folder: &Path) -> BTreeSet<String> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().into_string().ok()).collect()
}
