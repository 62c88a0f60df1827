//! The list "To review", and the decisions that take an entry off it.

use labkit_gradebook::{Concern, Decisions, Remedy};
use labkit_grader::Acceptance;
use labkit_text::text;

use super::Staff;
use super::names::Names;
use crate::protocol::{AcceptRequest, DecideRequest, Empty, SettleRequest, ToReview};
use crate::refusal::Refusal;

pub(super) fn list(staff: &Staff<'_>, _: Empty) -> Result<Vec<ToReview>, Refusal> {
    let settings = staff.room.settings();
    let names = Names::read(staff.room)?;
    let entry = |concern: &Concern| ToReview {
        id: concern.id(),
        lab: concern.lab.clone(),
        students: concern.students.iter().map(|id| names.by_id(id)).collect(),
        reason: concern.reason.clone(),
        affects_grade: concern.affects_grade,
        remedy: concern.remedy.clone(),
        is_settled: concern.is_settled(&settings.settled),
    };
    Ok(staff.room.grader.overview().concerns.iter().map(entry).collect())
}

/// Marks entries as settled, or reopens them.
pub(super) fn settle(staff: &Staff<'_>, request: SettleRequest) -> Result<Empty, Refusal> {
    let overview = staff.room.grader.overview();
    let names = Names::read(staff.room)?;
    let concerns: Vec<_> =
        overview.concerns.iter().filter(|concern| request.ids.contains(&concern.id())).collect();
    if concerns.is_empty() {
        return Err(outdated());
    }
    staff.room.change_settings(|settings| {
        for id in concerns.iter().map(|concern| concern.id()) {
            if request.is_settled {
                settings.settled.insert(id);
            } else {
                settings.settled.remove(&id);
            }
        }
        Ok(())
    })?;
    for Concern { lab, students, reason, .. } in concerns {
        let what = if request.is_settled { text!("settled: {reason}") } else { text!("reopened: {reason}") };
        for key in students.iter().filter_map(|id| names.by_id(id).key) {
            staff.room.record(staff.change(what.clone()).of_student(&key).in_lab(lab));
        }
    }
    Ok(Empty {})
}

/// Chooses one reading for questions that the last run has listed.
pub(super) fn decide(staff: &Staff<'_>, request: DecideRequest) -> Result<Empty, Refusal> {
    let overview = staff.room.grader.overview();
    let names = Names::read(staff.room)?;
    let mut changes = Vec::new();
    for id in &request.questions {
        let (concern, reading) = overview
            .concerns
            .iter()
            .find_map(|concern| match &concern.remedy {
                Some(Remedy::Decide { question, readings, .. }) if question == id => {
                    Some((concern, readings.iter().find(|reading| reading.id == request.reading)?))
                }
                _ => None,
            })
            .ok_or_else(outdated)?;
        let keys = concern.students.iter().filter_map(|id| names.by_id(id).key);
        changes.extend(keys.map(|key| staff.change(reading.for_log()).of_student(&key).in_lab(&concern.lab)));
    }
    let chosen = request.questions.into_iter().map(|question| (question, request.reading.clone()));
    Decisions::add_to_class(staff.room.folder.path(), chosen)?;
    changes.into_iter().for_each(|change| staff.room.record(change));
    Ok(Empty {})
}

/// Chooses the version of a student's work that is graded, or withdraws that choice.
///
/// Only a version that the last run has listed can be accepted.
pub(super) fn accept(staff: &Staff<'_>, request: AcceptRequest) -> Result<Empty, Refusal> {
    let member = staff.member(&request.key)?;
    let lab = staff.room.lab(&request.lab)?;
    let student = member.student.id.clone();
    let remedy = request.version.clone().map_or(Remedy::Withdraw, |version| Remedy::Accept { version });
    let is_listed = |concern: &Concern| {
        concern.lab == lab.name()
            && concern.students.contains(&student)
            && concern.remedy.as_ref() == Some(&remedy)
    };
    if !staff.room.grader.overview().concerns.iter().any(is_listed) {
        return Err(outdated());
    }
    let version = request.version.map(|version| version.parse().map_err(|_| outdated())).transpose()?;
    let decision = Acceptance { lab: request.lab, student, version };
    decision.store_in_class(&member.folder(staff.room.folder.path()))?;
    staff.room.record(staff.change(decision.describe()).of_student(member.key()).in_lab(lab.name()));
    Ok(Empty {})
}

fn outdated() -> Refusal {
    Refusal::conflict(text!("This entry has changed in the meantime. Look at the list again."))
}
