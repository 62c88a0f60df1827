//! Decides when a student takes an exam.

use jiff::{SignedDuration, Timestamp};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Member;
use crate::class_work::EXAM_GRACE;

/// The times of one exam.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExamSchedule {
    /// The times for the students who are in no other sitting.
    pub opens: Option<Timestamp>,
    pub closes: Option<Timestamp>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sittings: Vec<Sitting>,
}

/// Other times for some sections or students, such as a make-up.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Sitting {
    pub id: u32,
    #[schemars(with = "String")]
    pub opens: Timestamp,
    #[schemars(with = "String")]
    pub closes: Timestamp,
    pub sections: Vec<String>,
    /// The keys of students.
    pub students: Vec<String>,
}

/// The time in which one student can work, including the extra time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Window {
    pub opens: Timestamp,
    pub closes: Timestamp,
}

impl Window {
    /// The last moment at which work is on time.
    pub fn due(self) -> Timestamp {
        self.closes.checked_add(EXAM_GRACE).unwrap_or(self.closes)
    }
}

impl ExamSchedule {
    /// Returns the student's windows in their order: those of the sittings that name the student, else those of the
    /// student's section, else the common one.
    pub fn windows(&self, member: &Member) -> Vec<Window> {
        let mut windows =
            self.windows_where(|sitting| sitting.students.iter().any(|key| key == member.key()));
        if windows.is_empty() {
            let is_in_section = |section: &String| member.student.is_in_section(section);
            windows = self.windows_where(|sitting| sitting.sections.iter().any(is_in_section));
        }
        if windows.is_empty()
            && let (Some(opens), Some(closes)) = (self.opens, self.closes)
        {
            windows.push(Window { opens, closes });
        }
        for window in &mut windows {
            window.closes = member.end_of_sitting(window.closes);
        }
        windows.sort();
        windows
    }

    fn windows_where(&self, applies: impl Fn(&Sitting) -> bool) -> Vec<Window> {
        let sittings = self.sittings.iter().filter(|sitting| applies(sitting));
        sittings.map(|sitting| Window { opens: sitting.opens, closes: sitting.closes }).collect()
    }

    /// Returns the window that is open, else the next one, else the last one.
    pub fn window_at(&self, member: &Member, now: Timestamp) -> Option<Window> {
        let windows = self.windows(member);
        windows.iter().find(|window| now < window.closes).or(windows.last()).copied()
    }

    /// The end of the last sitting, for a student with this extra time.
    pub fn last_end(&self, extra_minutes: u32) -> Option<Timestamp> {
        let closes = self.sittings.iter().map(|sitting| sitting.closes).chain(self.closes).max()?;
        let time_after = SignedDuration::from_mins(extra_minutes.into()) + EXAM_GRACE;
        Some(closes.checked_add(time_after).unwrap_or(closes))
    }

    /// The last moment at which any of the student's work is on time.
    pub fn due(&self, member: &Member) -> Option<Timestamp> {
        self.windows(member).into_iter().map(Window::due).max()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use labkit_submissions::roster::Student;

    fn hour(hour: i64) -> Timestamp {
        Timestamp::from_second(3600 * hour).unwrap()
    }

    #[test]
    fn extra_time_belongs_to_the_sittings_that_are_not_over() {
        let mut member = Member::default();
        member.set_extra_minutes(120, hour(10));
        member.set_extra_minutes(60, hour(20));
        let ends = [5, 9, 12, 19, 30].map(|closes| member.end_of_sitting(hour(closes)));
        assert_eq!(ends, [5, 11, 14, 20, 31].map(hour));
    }

    #[test]
    fn a_student_has_only_the_most_specific_sittings() {
        let sitting = |opens, sections: &[&str], students: &[&str]| Sitting {
            id: 0,
            opens: hour(opens),
            closes: hour(opens + 1),
            sections: sections.iter().map(ToString::to_string).collect(),
            students: students.iter().map(|key| key.repeat(16)).collect(),
        };
        let sittings = vec![sitting(3, &["B"], &[]), sitting(7, &[], &["c"]), sitting(5, &[], &["c"])];
        let schedule = ExamSchedule { opens: Some(hour(1)), closes: Some(hour(2)), sittings };
        let closes = |key: &str, section: &str, extra_minutes, now| {
            let student = Student { section: section.to_owned(), ..Student::default() };
            let member = Member { student, token: key.repeat(48), extra_minutes, ..Member::default() };
            schedule.window_at(&member, hour(now)).map(|window| window.closes)
        };
        assert_eq!(closes("a", "A", 0, 9), Some(hour(2)));
        assert_eq!(closes("b", "Lab 1, b", 60, 0), Some(hour(5)));
        assert_eq!([0, 6, 9].map(|now| closes("c", "B", 0, now)), [6, 8, 8].map(|end| Some(hour(end))));
    }
}
