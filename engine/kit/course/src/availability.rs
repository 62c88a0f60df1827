//! Decides how much of a lab students get at a time.

use jiff::Timestamp;
use serde_json::Value;

use crate::course::{Course, LabEntry};

/// How much of a lab students get.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Availability {
    /// Nothing, until the instructor hands it out without its checks.
    Exam,
    /// Nothing, because it is not released yet.
    Unreleased,
    /// The lab with its checks and hints.
    Practice,
    /// Also its solution.
    WithSolution,
}

impl Availability {
    pub fn is_withheld(self) -> bool {
        matches!(self, Availability::Exam | Availability::Unreleased)
    }
}

impl Course {
    /// Returns how much of a lab students get at this time. A time that cannot be read has not come.
    pub fn availability(&self, entry: &LabEntry, now: Timestamp) -> Availability {
        let has_come = |time: Option<Timestamp>| time.is_some_and(|time| time <= now);
        let solutions = entry.solutions.as_ref().or(self.solutions.as_ref());
        if entry.exam {
            Availability::Exam
        } else if !has_come(release_time(entry.released.as_ref())) {
            Availability::Unreleased
        } else if has_come(solutions_time(solutions)) {
            Availability::WithSolution
        } else {
            Availability::Practice
        }
    }

    /// The exams, and the labs that are not released at this time.
    pub fn withheld(&self, now: Timestamp) -> impl Iterator<Item = &LabEntry> {
        self.entries().filter(move |entry| self.availability(entry, now).is_withheld())
    }
}

/// Reads the field `released`. Returns `None` if it is not valid.
pub(crate) fn release_time(released: Option<&Value>) -> Option<Timestamp> {
    match released {
        Some(Value::String(time)) => parse_time(time),
        Some(Value::Bool(false)) => Some(Timestamp::MAX),
        _ => Some(Timestamp::MIN),
    }
}

/// Reads the field `solutions`. Returns `None` if it is not valid.
pub(crate) fn solutions_time(solutions: Option<&String>) -> Option<Timestamp> {
    match solutions.map(String::as_str) {
        None | Some("never") => Some(Timestamp::MAX),
        Some("always") => Some(Timestamp::MIN),
        Some(time) => parse_time(time),
    }
}

/// A date without a time means midnight in UTC.
fn parse_time(time: &str) -> Option<Timestamp> {
    time.parse().or_else(|_| format!("{time}T00:00Z").parse()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `course` and `entry` are further fields of both.
    #[track_caller]
    fn check(course: &str, entry: &str, expected: Availability) {
        let sessions = format!("[{{id: one, title: One, labs: [{{lab: a, {entry}}}]}}]");
        let text =
            format!("{{apiVersion: labkit.dev/v1, kind: Course, title: T, sessions: {sessions}, {course}}}");
        let course: Course = serde_yaml::from_str(&text).unwrap();
        let now = "2026-10-05T00:30Z".parse().unwrap();
        assert_eq!(course.availability(course.entries().next().unwrap(), now), expected);
    }

    #[test]
    fn a_lab_is_withheld_until_its_release() {
        for released in ["false", "2026-10-06", "2026-10-05 10:00+09:00", "tomorrow"] {
            check("solutions: always", &format!("released: {released}"), Availability::Unreleased);
        }
        for released in ["true", "2026-10-05", "2026-10-05 09:00+09:00"] {
            check("", &format!("released: {released}"), Availability::Practice);
        }
    }

    #[test]
    fn students_see_a_solution_only_once_the_course_says_so() {
        check("", "", Availability::Practice);
        check("solutions: always", "", Availability::WithSolution);
        check("solutions: 2026-10-05", "", Availability::WithSolution);
        check("solutions: 2026-10-06", "", Availability::Practice);
        check("solutions: soon", "", Availability::Practice);
        check("solutions: always", "solutions: never", Availability::Practice);
        check("solutions: never", "solutions: 2026-10-01", Availability::WithSolution);
        check("solutions: always", "exam: true, released: true", Availability::Exam);
    }
}
