//! Shows and changes the late penalty, the deadlines and the overrides.

use jiff::Timestamp;
use labkit_course::policy::Override;
use labkit_grader::class_folder::shown_path;
use labkit_text::{Text, text};

use super::Staff;
use super::names::Names;
use crate::policy::Policy;
use crate::protocol::{
    DeadlineRequest, Empty, Exception, OverrideRequest, PenaltyRequest, PolicyLab, PolicyOverride, PolicyView,
};
use crate::refusal::Refusal;

/// The weight of a lab for which the policy has none.
const DEFAULT_WEIGHT: f64 = 1.0;

/// Returns the penalty, the terms of each lab, and the overrides.
pub(super) fn view(staff: &Staff<'_>, _: Empty) -> Result<PolicyView, Refusal> {
    let room = staff.room;
    let policy = room.policy.lock().clone();
    let course = room.course();
    let names = Names::read(room)?;
    let labs = course.labs.iter().map(|lab| PolicyLab {
        name: lab.name().to_owned(),
        points_max: lab.known.points_max,
        terms: policy.lab_terms(&lab.known),
    });
    // The wall cannot edit an override for a lab that is not in the course, so it does not list one.
    let shown = |entry: &Override| {
        let lab = course.labs.iter().find(|lab| lab.known.is_called(&entry.lab))?.name().to_owned();
        Some(PolicyOverride {
            student: names.by_id(&entry.student.0),
            lab,
            exception: policy.exception(entry),
        })
    };
    Ok(PolicyView {
        file: shown_path(&room.folder.policy()),
        penalty: policy.penalty(),
        labs: labs.collect(),
        overrides: policy.overrides().iter().filter_map(shown).collect(),
    })
}

/// Sets or removes the late penalty, unless somebody else has changed it in the meantime.
pub(super) fn set_penalty(staff: &Staff<'_>, request: PenaltyRequest) -> Result<Empty, Refusal> {
    let PenaltyRequest { seen, penalty } = request;
    staff.room.edit_policy(|policy| {
        Refusal::unless_unchanged(&policy.penalty(), &seen, &penalty)?;
        Ok(Policy::set_penalty(penalty))
    })?;
    let percent = penalty.map_or(0.0, |late| late.percent_per_day);
    staff.room.record(staff.change(text!("set the late penalty to {percent}% a day")));
    Ok(Empty {})
}

/// Sets the deadline and the weight of a lab.
pub(super) fn set_deadline(staff: &Staff<'_>, request: DeadlineRequest) -> Result<Empty, Refusal> {
    let DeadlineRequest { lab, seen, terms, time_zone } = request;
    let lab = staff.room.lab(&lab)?;
    staff.room.edit_policy(|policy| {
        Refusal::unless_unchanged(&policy.lab_terms(&lab.known), &seen, &terms)?;
        Ok(policy.set_lab_terms(&lab.known, &terms, &time_zone))
    })?;
    let due = terms.due.map_or_else(|| "–".to_owned(), in_utc);
    let weight = terms.weight.unwrap_or(DEFAULT_WEIGHT);
    staff.room.record(
        staff.change(text!("set the deadline to {due}, and the weight to {weight}")).in_lab(lab.name()),
    );
    Ok(Empty {})
}

/// Sets or removes a student's extension, points or excuse in a lab.
pub(super) fn set_override(staff: &Staff<'_>, request: OverrideRequest) -> Result<Empty, Refusal> {
    let OverrideRequest { key, lab, seen, exception, time_zone } = request;
    let member = staff.member(&key)?;
    let lab = staff.room.lab(&lab)?;
    staff.room.edit_policy(|policy| {
        let current = policy.exception_of(&member, &lab.known);
        Refusal::unless_unchanged(&current, &seen, &exception)?;
        Ok(policy.set_exception(&member, &lab.known, exception.as_ref(), &time_zone))
    })?;
    staff.room.record(staff.change(describe(exception.as_ref())).of_student(&key).in_lab(lab.name()));
    Ok(Empty {})
}

/// Describes a change of an override for the log. An override with neither points nor a deadline is an excuse.
fn describe(exception: Option<&Exception>) -> Text {
    match exception {
        Some(Exception { points: Some(points), .. }) => text!("set the grade to {points}"),
        Some(Exception { due: Some(due), .. }) => text!("extended the deadline to {due}", due = in_utc(*due)),
        Some(_) => text!("excused the student"),
        None => text!("removed the override"),
    }
}

fn in_utc(time: Timestamp) -> String {
    time.strftime("%F %R UTC").to_string()
}
