//! Decides which saved work is a member's. A claim is stored with the work, and keeps it from other members.

use std::collections::BTreeSet;

use labkit_course::Mode;
use labkit_screen::Failure;
use labkit_text::Text;

use crate::class_client::membership::Membership;
use crate::class_client::work::LabWork;
use crate::storage::{CourseKey, Owner, SavedWork, State};

/// The folders of all students in one lab and mode.
struct LabFolders {
    mode: Mode,
    folders: Vec<SavedWork>,
}

/// Claims the member's work in the labs and exams of the course, including that from before joining, and returns it.
pub fn claim_all(membership: &Membership) -> Result<Vec<LabWork<'_>>, Failure> {
    let mut claimed = Vec::new();
    for LabFolders { mode, folders } in folders_by_lab(&membership.course)? {
        if let Some(saved) = membership.student().select(&folders) {
            saved.claim(&membership.id);
            claimed.push(LabWork { membership, is_exam: mode == Mode::Exam, saved: saved.clone() });
        }
    }
    Ok(claimed)
}

/// Returns whether a folder is the member's. If nobody has claimed it, this first claims all of the member's work.
pub fn try_claim(membership: &Membership, saved: &SavedWork) -> Result<bool, Failure> {
    Ok(match saved.claimant() {
        Some(claimant) => claimant == membership.id,
        None => claim_all(membership)?.iter().any(|work| work.saved.name == saved.name),
    })
}

/// Returns a warning for the work that is not sent, although it may be the member's.
pub fn work_kept_apart(membership: &Membership) -> Result<Vec<Text>, Failure> {
    let student = membership.student();
    let all = SavedWork::try_all(&State::open()?)?;
    let mut warnings: Vec<Text> = all.iter().filter_map(SavedWork::damaged_owner_warning).collect();
    for LabFolders { folders, .. } in folders_by_lab(&membership.course)? {
        warnings.extend(student.advice(&folders, student.select(&folders)));
    }
    Ok(warnings)
}

fn folders_by_lab(course: &CourseKey) -> Result<Vec<LabFolders>, Failure> {
    let all = SavedWork::try_all(&State::open()?)?;
    let labs: BTreeSet<&str> = all.iter().map(|saved| saved.lab.as_str()).collect();
    let mut groups = Vec::new();
    for mode in [Mode::Exam, Mode::Practice] {
        let owner = Owner { course: course.clone(), mode };
        groups.extend(labs.iter().map(|lab| LabFolders { mode, folders: owner.folders(&all, lab) }));
    }
    Ok(groups)
}
