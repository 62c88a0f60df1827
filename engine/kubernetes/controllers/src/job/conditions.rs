//! The conditions of a job. A job first gets an interim condition, and the final one when all its pods have ended.

use jiff::Timestamp;
use k8s_openapi::api::batch::v1::{Job, JobCondition, JobStatus};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

pub(crate) const COMPLETE: &str = "Complete";
pub(crate) const FAILED: &str = "Failed";
/// Interim condition of a job that will be complete.
pub(super) const SUCCESS_CRITERIA_MET: &str = "SuccessCriteriaMet";
/// Interim condition of a job that will be failed.
pub(super) const FAILURE_TARGET: &str = "FailureTarget";
pub(super) const SUSPENDED: &str = "Suspended";

/// Returns the final condition of a finished job: Complete or Failed.
pub(crate) fn finished(job: &Job) -> Option<&JobCondition> {
    let status = job.status.as_ref()?;
    find(status, COMPLETE).or_else(|| find(status, FAILED))
}

/// Returns the condition if its status is True.
pub(super) fn find<'a>(status: &'a JobStatus, condition_type: &str) -> Option<&'a JobCondition> {
    let mut conditions = status.conditions.iter().flatten();
    conditions.find(|condition| condition.type_ == condition_type && condition.status == "True")
}

/// Returns a time as the API server stores it, in whole seconds. Otherwise the stored status would differ from the
/// computed one.
pub(super) fn time(now: Timestamp) -> Time {
    Time(labkit_api::Time::new(now).0)
}

pub(super) fn condition(condition_type: &str, reason: &str, message: &str, now: Timestamp) -> JobCondition {
    JobCondition {
        type_: condition_type.to_owned(),
        status: "True".to_owned(),
        reason: Some(reason.to_owned()),
        message: Some(message.to_owned()),
        last_probe_time: Some(time(now)),
        last_transition_time: Some(time(now)),
    }
}

/// Adds or replaces a condition. Returns false if it is already set. A new condition with the status False is not
/// added.
pub(super) fn set(status: &mut JobStatus, condition: JobCondition) -> bool {
    let mut conditions = status.conditions.iter_mut().flatten();
    match conditions.find(|present| present.type_ == condition.type_) {
        Some(present) => {
            let values = |of: &JobCondition| (of.status.clone(), of.reason.clone(), of.message.clone());
            let is_new = values(present) != values(&condition);
            if is_new {
                *present = condition;
            }
            is_new
        }
        None if condition.status == "False" => false,
        None => {
            status.conditions.get_or_insert_default().push(condition);
            true
        }
    }
}

/// Adds the interim condition `finish` to the status. Returns the final condition that follows it.
pub(super) fn add_interim(finish: JobCondition, status: &mut JobStatus, now: Timestamp) -> JobCondition {
    let last = match finish.type_.as_str() {
        SUCCESS_CRITERIA_MET => COMPLETE,
        _ => FAILED,
    };
    let text = |text: &Option<String>| text.clone().unwrap_or_default();
    let (reason, message) = (text(&finish.reason), text(&finish.message));
    if finish.type_ != last && find(status, &finish.type_).is_none() {
        status.conditions.get_or_insert_default().push(finish);
    }
    condition(last, &reason, &message, now)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_condition_changes_only_with_its_content() {
        let mut status = JobStatus::default();
        let suspended = |value: &str, second| {
            let now = Timestamp::from_second(second).unwrap();
            JobCondition { status: value.to_owned(), ..condition(SUSPENDED, value, "", now) }
        };
        assert!(!set(&mut status, suspended("False", 1)));
        assert!(set(&mut status, suspended("True", 2)));
        assert!(!set(&mut status, suspended("True", 3)));
        assert!(set(&mut status, suspended("False", 4)));
        assert_eq!(status.conditions.unwrap(), [suspended("False", 4)]);
    }
}
