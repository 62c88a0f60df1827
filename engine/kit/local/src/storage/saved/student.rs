//! Keeps the work of students who share a computer apart. Each has a folder of their own for a lab.
//!
//! A member of a class claims a folder for good, in `class.json`. Any other folder belongs to the ID in its work, which only
//! `labkit student` corrects.
//!
//! Invariant: a student with an ID never gets work that has another one.

use std::path::Path;

use labkit_commands::student::is_same_id;
use labkit_notation::shell_words::shell_quoted;
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use super::{SavedWork, copies};

pub(super) const CLAIM: &str = "class";

/// The person at the terminal.
#[derive(Debug, Clone, PartialEq)]
pub enum Student {
    /// Has joined the course's class with this ID.
    Member(String),
    /// Has entered this ID.
    Named(String),
    Anonymous,
}

#[derive(Serialize, Deserialize)]
struct Claim {
    student: String,
}

/// How well a folder suits a student, the best last.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Suitability {
    Usable,
    /// The lab was only opened, for example under a mistyped ID that was then corrected.
    SameIdWithoutWork,
    SameId,
    Claimed,
}

impl Student {
    /// Finds the student's folder among those of one lab in one course. Of equally suitable ones, the latest wins.
    pub fn select<'a>(&self, folders: &'a [SavedWork]) -> Option<&'a SavedWork> {
        let rated = folders.iter().filter_map(|saved| Some((self.rate(saved)?, saved)));
        let (_, best) = rated.max_by_key(|(suitability, saved)| (*suitability, copies::modified(saved)))?;
        Some(best)
    }

    /// Returns how well a folder suits the student, or `None` if it is somebody else's.
    fn rate(&self, saved: &SavedWork) -> Option<Suitability> {
        let claimant = saved.claimant();
        let (Student::Member(id) | Student::Named(id)) = self else {
            return claimant.is_none().then_some(Suitability::Usable);
        };
        if let Some(claimant) = claimant {
            return (claimant == *id).then_some(Suitability::Claimed);
        }
        // The caller reports the error when it reads the folder.
        let Ok(loaded) = saved.read() else { return Some(Suitability::Usable) };
        let Some(author) = loaded.work.student() else { return Some(Suitability::Usable) };
        if !is_same_id(author, id) {
            return None;
        }
        Some(if loaded.is_empty() { Suitability::SameIdWithoutWork } else { Suitability::SameId })
    }

    fn has_id(&self, other: &str) -> bool {
        matches!(self, Student::Member(id) | Student::Named(id) if is_same_id(id, other))
    }

    /// Explains how to reach the work in the folders that were not selected, if it may be the student's after all.
    pub fn advice(&self, folders: &[SavedWork], selected: Option<&SavedWork>) -> Vec<Text> {
        let others = folders.iter().filter(|saved| Some(*saved) != selected);
        others.filter_map(|other| self.advice_about(other, selected)).collect()
    }

    /// Returns the advice for one folder. There is none if it has no readable work, if another member of the class has
    /// claimed it, or if the selected folder has its latest state already.
    fn advice_about(&self, saved: &SavedWork, selected: Option<&SavedWork>) -> Option<Text> {
        let claimant = saved.claimant();
        let is_member = matches!(self, Student::Member(_));
        if is_member && claimant.is_some() {
            return None;
        }
        let loaded = saved.migrate().ok().filter(|loaded| !loaded.is_empty())?;
        let state_digest = loaded.work.entry(loaded.work.latest()?.entry)?.state_digest;
        let is_restored = selected.and_then(|selected| selected.read().ok()).is_some_and(|selected| {
            selected.work.entries().any(|(_, entry)| entry.state_digest == state_digest)
        });
        if is_restored {
            return None;
        }
        let lab = &saved.lab;
        let Some(id) = claimant.as_deref().or(loaded.work.student()) else {
            let file = saved.work_file().display().to_string();
            return Some(text!(
                "this computer also has work in {lab} without a student ID, which is kept apart. If it is yours, run this in the lab: labkit restore {file}",
                file = shell_quoted(&file)
            ));
        };
        if is_member || self.has_id(id) {
            return Some(kept_apart(lab, id, &saved.work_file()));
        }
        Some(text!(
            "this computer also has work of {id} in {lab}, which is kept apart. If it is yours, run labkit stop, then labkit shell {word} --student {quoted_id}",
            word = shell_quoted(loaded.lab_argument()),
            quoted_id = shell_quoted(id)
        ))
    }
}

impl SavedWork {
    /// The member of a class to whom the folder belongs.
    pub fn claimant(&self) -> Option<String> {
        self.load_value::<Claim>(CLAIM).map(|claim| claim.student)
    }

    /// Whether the folder has the work of somebody else than the student with this ID.
    pub fn is_of_other_student(&self, id: &str) -> bool {
        let author = || Some(self.read().ok()?.work.student()?.to_owned());
        self.claimant().or_else(author).is_some_and(|owner| !is_same_id(&owner, id))
    }

    /// Gives the folder to a member of a class, unless it has one.
    pub fn claim(&self, id: &str) {
        if self.claimant().is_none() {
            self.store_value(CLAIM, &Claim { student: id.to_owned() });
        }
    }
}

/// Tells a student how to restore work that starting the lab with its ID would not open.
pub(super) fn kept_apart(lab: &str, id: &str, file: &Path) -> Text {
    let file = file.display().to_string();
    text!(
        "this computer also has work of {id} in {lab}, which is kept apart. If it is yours, run this in the lab: labkit restore {file}",
        file = shell_quoted(&file)
    )
}
