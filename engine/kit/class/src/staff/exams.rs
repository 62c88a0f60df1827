//! Sets the times of exams.

use jiff::{SignedDuration, Timestamp};
use labkit_grader::class_folder::{ExamSchedule, Sitting};
use labkit_text::{Text, text};

use super::Staff;
use crate::protocol::{Empty, ExamRequest, ExtraTimeRequest, SittingRequest};
use crate::refusal::Refusal;

const EXTRA_MINUTES_MAX: u32 = 7 * 24 * 60;
const SITTINGS_MAX: usize = 200;

/// Sets or removes the times of an exam. Without a closing time, it lasts as long as the lab says.
pub(super) fn schedule(staff: &Staff<'_>, request: ExamRequest) -> Result<Empty, Refusal> {
    let duration = SignedDuration::from_mins(staff.room.lab(&request.lab)?.lab.minutes.into());
    let opens = request.opens;
    let closes = request.closes.or_else(|| opens?.checked_add(duration).ok());
    let what = match opens.zip(closes) {
        Some((opens, closes)) => {
            text!("set the times of the exam: {times}", times = describe_times(opens, closes)?)
        }
        None => text!("removed the times of the exam"),
    };
    change_schedule(staff, &request.lab, what, |exam| {
        exam.opens = opens;
        exam.closes = closes;
        Ok(())
    })
}

pub(super) fn set_sitting(staff: &Staff<'_>, request: SittingRequest) -> Result<Empty, Refusal> {
    let SittingRequest { lab, sitting } = request;
    sitting.students.iter().try_for_each(|key| staff.member(key).map(drop))?;
    let times = describe_times(sitting.opens, sitting.closes)?;
    let what = if is_for_nobody(&sitting) {
        text!("removed a sitting: {times}")
    } else {
        text!("set a sitting: {times}")
    };
    change_schedule(staff, &lab, what, |exam| update_sittings(&mut exam.sittings, sitting))
}

pub(super) fn give_extra_time(staff: &Staff<'_>, request: ExtraTimeRequest) -> Result<Empty, Refusal> {
    if request.minutes > EXTRA_MINUTES_MAX {
        return Err(Refusal::invalid(text!("Extra time can be at most {EXTRA_MINUTES_MAX} minutes.")));
    }
    staff.change_member(&request.key, |member| {
        member.set_extra_minutes(request.minutes, Timestamp::now());
        Ok(())
    })
}

fn change_schedule(
    staff: &Staff<'_>,
    lab: &str,
    what: Text,
    change: impl FnOnce(&mut ExamSchedule) -> Result<(), Refusal>,
) -> Result<Empty, Refusal> {
    if !staff.room.lab(lab)?.is_exam {
        return Err(Refusal::not_found());
    }
    staff.room.change_settings(|settings| change(settings.exams.entry(lab.to_owned()).or_default()))?;
    staff.room.record(staff.change(what).in_lab(lab));
    Ok(Empty {})
}

/// Formats the times for the record of changes. Fails if they are in the wrong order.
fn describe_times(opens: Timestamp, closes: Timestamp) -> Result<String, Refusal> {
    if closes <= opens {
        return Err(Refusal::invalid(text!("An exam must close after it opens.")));
    }
    Ok(format!("{} – {} UTC", opens.strftime("%F %R"), closes.strftime("%F %R")))
}

fn is_for_nobody(sitting: &Sitting) -> bool {
    sitting.sections.is_empty() && sitting.students.is_empty()
}

/// Adds a sitting whose id is 0, and replaces the one with any other id. A sitting for nobody is removed.
fn update_sittings(sittings: &mut Vec<Sitting>, mut sitting: Sitting) -> Result<(), Refusal> {
    if sitting.id == 0 {
        if is_for_nobody(&sitting) {
            return Err(Refusal::invalid(text!("Choose a section or a student for the sitting.")));
        }
        if sittings.len() >= SITTINGS_MAX {
            return Err(Refusal::invalid(text!("An exam can have at most {SITTINGS_MAX} sittings.")));
        }
        sitting.id = sittings.iter().map(|other| other.id).max().unwrap_or(0).saturating_add(1);
    }
    sittings.retain(|other| other.id != sitting.id);
    if !is_for_nobody(&sitting) {
        sittings.push(sitting);
    }
    sittings.sort_by_key(|sitting| sitting.opens);
    Ok(())
}
