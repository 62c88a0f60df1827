//! Keeps the saved work of different courses apart, and that of an exam apart from practice.
//!
//! A folder has the lab's name for the first [`Owner`] and student who use this name, and `NAME@2`, `NAME@3` and so on for
//! the others. `owner.json` names the owner.

use labkit_course::{LabFolder, Mode};
use labkit_screen::{Failure, Screen};
use labkit_text::{Text, text};

use super::student::Student;
use super::{Loaded, SavedWork, copies, shared};
use crate::storage::course_key::{CourseKey, KnownCourse};
use crate::storage::owner::Owner;
use crate::storage::state::State;

const OWNER: &str = "owner";

impl Owner {
    /// Returns the folders that students have for this owner's lab, among [`SavedWork::all`].
    pub fn folders(&self, all: &[SavedWork], lab: &str) -> Vec<SavedWork> {
        let folders: Vec<_> = all.iter().filter(|saved| saved.lab == lab).collect();
        let owners: Vec<_> = folders.iter().map(|saved| saved.owner()).collect();
        let Some(index) = self.find(&owners) else { return Vec::new() };
        let wanted = identity(owners[index].as_ref());
        let owned = folders.into_iter().zip(&owners).filter(|(_, owner)| identity(owner.as_ref()) == wanted);
        owned.map(|(saved, _)| saved.clone()).collect()
    }

    /// Returns the folder that `labkit shell` would continue, and writes nothing. It may still be shared by all courses.
    pub fn saved_work(&self, all: &[SavedWork], lab: &str, student: &Student) -> Option<SavedWork> {
        let mut folders = self.folders(all, lab);
        if folders.is_empty() {
            folders.extend(all.iter().filter(|saved| saved.name == lab && saved.owner().is_none()).cloned());
        }
        student.select(&folders).cloned()
    }

    /// Returns the student's folder for a lab that is about to start. Creates, migrates and repairs it as necessary. The lab
    /// can start even if the disk cannot be written, but not if its work is from a newer release.
    pub fn open(
        &self,
        screen: &Screen,
        state: &State,
        lab: &LabFolder,
        student: &Student,
    ) -> Result<SavedWork, Failure> {
        // Without the lock, as on a read-only disk, the lab starts all the same.
        let _lock = state.lock_data();
        let mut folders = self.folders(&SavedWork::all(state), lab.name());
        if folders.is_empty() {
            folders.push(first_free(state, lab.name(), |saved| saved.owner().is_none()));
        }
        take_shared_work(screen, state, &folders[0], lab)?;
        let owner = self.with_history_of(&folders[0]);
        for saved in &folders {
            saved.store_value(OWNER, &owner);
        }
        let saved = match student.select(&folders) {
            Some(saved) => saved.clone(),
            None => {
                if let Some(advice) = student.advice(&folders, None).pop() {
                    screen.warn(advice);
                }
                first_free(state, lab.name(), |saved| !saved.folder.exists())
            }
        };
        let loaded = saved.migrate()?;
        saved.store_value(OWNER, &owner);
        if let Student::Member(id) = student {
            saved.claim(id);
        }
        report_and_repair(screen, &saved, &loaded);
        Ok(saved)
    }

    /// Returns this owner with the earlier titles and folders of its course, as `saved` has recorded them.
    fn with_history_of(&self, saved: &SavedWork) -> Owner<KnownCourse> {
        let mut course = saved.owner().map(|owner| owner.course).unwrap_or_default();
        course.remember(&self.course);
        Owner { course, mode: self.mode }
    }
}

/// Shows the warnings from reading the work, if there are any, and then rewrites its files.
fn report_and_repair(screen: &Screen, saved: &SavedWork, loaded: &Loaded) {
    if loaded.warnings.is_empty() {
        return;
    }
    for warning in &loaded.warnings {
        screen.warn(warning);
    }
    if let Err(failure) = saved.store(&loaded.work) {
        screen.warn(failure.message);
    }
}

impl SavedWork {
    fn owner(&self) -> Option<Owner<KnownCourse>> {
        self.load_value(OWNER)
    }

    pub(crate) fn course(&self) -> Option<CourseKey> {
        self.owner()?.course.key()
    }

    /// Warns if the folder's course cannot be read. Its work is then sent to no class until the lab is started again.
    pub fn damaged_owner_warning(&self) -> Option<Text> {
        let file = self.file(OWNER);
        (file.exists() && self.owner().is_none()).then(|| text!("{file} is damaged", file = file.display()))
    }
}

/// Equal for all folders of an owner, even if one of them has missed a new title of the course.
#[derive(PartialEq)]
struct Identity<'a> {
    mode: Mode,
    course_id: Option<&'a String>,
    first_title: Option<&'a String>,
}

fn identity(owner: Option<&Owner<KnownCourse>>) -> Option<Identity<'_>> {
    let Owner { course, mode } = owner?;
    Some(Identity { mode: *mode, course_id: course.id.as_ref(), first_title: course.titles.first() })
}

/// Returns the first of `LAB`, `LAB@2` and so on that is free.
fn first_free(state: &State, lab: &str, is_free: impl Fn(&SavedWork) -> bool) -> SavedWork {
    let names = std::iter::once(lab.to_owned()).chain((2..).map(|number: u32| format!("{lab}@{number}")));
    names.map(|name| SavedWork::at(state, &name)).find(is_free).expect("the names do not end")
}

/// Moves the work for this lab out of the folder that an earlier release has shared between all courses, and tells the
/// student about any that stays behind.
fn take_shared_work(
    screen: &Screen,
    state: &State,
    saved: &SavedWork,
    lab: &LabFolder,
) -> Result<(), Failure> {
    let name = lab.name();
    let shared_work = SavedWork::at(state, &format!("{name}{}", shared::SUFFIX));
    let is_first_use = saved.owner().is_none();
    let is_shared_folder = is_first_use
        && saved.name == name
        && !shared_work.folder.exists()
        && copies::modified(saved).is_none();
    let renaming = if is_shared_folder {
        // The files of a newer release must not be moved.
        saved.read()?;
        shared::rename_folders(saved, &shared_work)
    } else {
        Ok(())
    };
    let result = renaming.and_then(|()| shared::take_work(&shared_work, saved, lab));

    let remaining =
        [&shared_work.folder, &shared_work.snapshots].into_iter().filter(|folder| folder.exists());
    let left = remaining.map(|folder| folder.display().to_string()).collect::<Vec<_>>().join(", ");
    if left.is_empty() {
        return Ok(());
    }
    if let Err(error) = result {
        screen.warn(text!("cannot move the saved work out of {left}: {error}"));
    } else if is_first_use {
        screen.warn(text!(
            "some saved work for {name} is from another course, an exam, or other files of the lab. It is kept in {left} until you start the lab that it belongs to"
        ));
    }
    Ok(())
}
