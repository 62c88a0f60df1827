//! The grades of a term, as the manual describes them. It uses no code of labkit. Times are minutes since the term began.

use std::collections::{BTreeMap, BTreeSet};

pub const DAY: i64 = 24 * 60;
/// A time that has not come yet.
pub const FUTURE: i64 = 300_000 * DAY;
pub const PERCENT_MAX: f64 = 50.0;
/// The written answers that students give, with the instructor's marks.
pub const MARKS: [(&str, u32); 2] = [("quorum", 4), ("majority", 2)];

#[derive(Debug, Default)]
pub struct Term {
    /// Whether the work is on a class server. Otherwise it is in downloads.
    pub is_class: bool,
    pub students: Vec<Student>,
    pub labs: Vec<Lab>,
    pub percent_per_day: f64,
    /// The end of the exam's common sitting.
    pub exam_closes: i64,
    pub marked: BTreeSet<&'static str>,
    /// The marks that the sheet has now. The mark of an answer that has counted for nobody may be asked for again.
    pub on_sheet: BTreeSet<&'static str>,
}

#[derive(Debug, Default)]
pub struct Student {
    pub id: String,
    pub team: &'static str,
    /// The extra time that held while the sittings lasted.
    pub extra_minutes: i64,
    /// The beginning and the end of the student's own sitting.
    pub make_up: Option<(i64, i64)>,
}

#[derive(Debug, Default)]
pub struct Lab {
    pub name: &'static str,
    /// The points of the two checks.
    pub points: [u32; 2],
    pub due: Option<i64>,
    pub weight: f64,
    pub has_teams: bool,
    /// The team of each student in this lab.
    pub teams: Vec<&'static str>,
    pub has_closed_teams: bool,
    pub work: Vec<Work>,
    /// By student, what may count of the downloads that the instructor has deleted.
    pub deleted: BTreeMap<usize, Vec<Work>>,
    pub overrides: BTreeMap<usize, Override>,
    /// The instructor's decision whether missing work is zero without a deadline.
    pub is_missing_zero: Option<bool>,
    /// The instructor's decisions whether work was late, by its author and its serial number.
    pub was_late: BTreeMap<(String, usize), bool>,
}

#[derive(Debug, Clone)]
pub struct Work {
    pub serial: usize,
    pub student: usize,
    pub passes: [bool; 2],
    pub answer: Option<&'static str>,
    pub arrival: Arrival,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Arrival {
    At(i64),
    /// With the end that the student's sitting had then.
    InExam(i64, i64),
    Canvas {
        is_late: bool,
    },
    /// In one of several folders, whose order is unknown.
    InFolder(usize),
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Override {
    Due(i64),
    Submitted(i64),
    Points(u32),
    Excused,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Grade {
    Score(f64),
    Pending,
    Absent,
    NotDue,
    Excused,
}

pub fn rounded(points: f64) -> f64 {
    (points * 100.0).round() / 100.0
}

impl Lab {
    pub fn is_exam(&self) -> bool {
        self.name == "quiz"
    }

    pub fn has_question(&self) -> bool {
        self.name == "essay"
    }

    fn points_of(&self, work: &Work) -> f64 {
        self.points
            .iter()
            .zip(work.passes)
            .filter(|(_, passes)| *passes)
            .map(|(points, _)| f64::from(*points))
            .sum()
    }

    fn are_together(&self, one: usize, other: usize) -> bool {
        one == other
            || (self.has_teams && !self.teams[one].is_empty() && self.teams[one] == self.teams[other])
    }

    fn work_of(&self, student: usize) -> Vec<Work> {
        self.work.iter().filter(|work| self.are_together(work.student, student)).cloned().collect()
    }

    /// The uploads that may be the latest of the student's team.
    pub fn latest_uploads(&self, student: usize) -> Vec<Work> {
        let all = self.work_of(student);
        match all.last() {
            None => self.deleted.get(&student).cloned().unwrap_or_default(),
            Some(Work { arrival: Arrival::InFolder(_), .. }) => all,
            Some(last) => vec![last.clone()],
        }
    }

    fn extension(&self, student: usize) -> Option<i64> {
        let of_team = self.overrides.iter().filter(|(other, _)| self.are_together(**other, student));
        of_team.filter_map(|(_, given)| if let Override::Due(due) = given { Some(*due) } else { None }).max()
    }

    fn deadline(&self, student: usize) -> Option<i64> {
        self.due.max(self.extension(student))
    }
}

impl Term {
    /// A lab's teams follow the roster until its deadline.
    pub fn follow_teams(&mut self) {
        for lab in &mut self.labs {
            let is_over = lab.due.map_or(!self.is_class, |due| due < FUTURE);
            if !is_over || !(lab.has_closed_teams || self.is_class) {
                lab.teams.clear();
            }
            let known = lab.teams.len();
            lab.teams.extend(self.students[known..].iter().map(|student| student.team));
            lab.has_closed_teams = is_over;
        }
    }

    pub fn author(&self, lab: &Lab, student: usize) -> String {
        let is_in_team = lab.has_teams && !lab.teams[student].is_empty();
        if is_in_team { lab.teams[student].to_owned() } else { self.students[student].id.clone() }
    }

    pub fn sitting(&self, student: usize) -> (i64, i64) {
        let student = &self.students[student];
        let (opens, closes) = student.make_up.unwrap_or((0, self.exam_closes));
        (opens, closes + student.extra_minutes)
    }

    /// Returns the grades that are right. There are several only where the manual leaves a choice.
    pub fn grades(&self, lab: &Lab, student: usize) -> Vec<Grade> {
        let grades = match lab.overrides.get(&student) {
            Some(Override::Points(points)) => vec![Grade::Score(f64::from(*points))],
            Some(Override::Excused) => vec![Grade::Excused],
            _ if lab.is_exam() => Vec::from_iter(self.of_exam(lab, student)),
            _ if self.is_class => Vec::from_iter(self.of_history(lab, student)),
            _ => self.of_uploads(lab, student),
        };
        let is_ahead = lab.due.map_or(lab.is_missing_zero == Some(false), |due| due == FUTURE);
        let missing = if is_ahead { Grade::NotDue } else { Grade::Absent };
        if grades.is_empty() { vec![missing] } else { grades }
    }

    /// The last version that arrived in time counts.
    fn of_exam(&self, lab: &Lab, student: usize) -> Option<Grade> {
        let (opens, closes) = self.sitting(student);
        let is_in_time = |work: &&Work| {
            let Arrival::InExam(time, end_then) = work.arrival else { return false };
            time <= end_then || (opens..=closes).contains(&time) || Some(time) <= lab.extension(student)
        };
        lab.work_of(student).iter().rfind(is_in_time).map(|work| Grade::Score(lab.points_of(work)))
    }

    /// The version with the most points after the penalty counts. An answer has the penalty of its first arrival.
    fn of_history(&self, lab: &Lab, student: usize) -> Option<Grade> {
        let all = lab.work_of(student);
        let share = |work: &Work| {
            let Arrival::At(time) = work.arrival else { panic!("a server knows each time") };
            self.share_at(time, lab.deadline(student))
        };
        let best = all.iter().map(|work| lab.points_of(work) * share(work)).reduce(f64::max)?;
        let answer = all.iter().find_map(|work| Some((work.answer?, share(work))));
        Some(self.with_answer(best, answer))
    }

    fn of_uploads(&self, lab: &Lab, student: usize) -> Vec<Grade> {
        let uploads = lab.latest_uploads(student);
        if uploads.iter().any(|work| (work.passes, work.answer) != (uploads[0].passes, uploads[0].answer)) {
            return vec![Grade::Pending];
        }
        let grade = |work: &Work| {
            let points = lab.points_of(work);
            match self.share_of_upload(lab, student, work) {
                Some(share) => self.with_answer(points * share, work.answer.map(|answer| (answer, share))),
                None if points == 0.0 && work.answer.is_none() => Grade::Score(0.0),
                None => Grade::Pending,
            }
        };
        let is_off_sheet =
            uploads.iter().filter_map(|work| work.answer).any(|text| !self.on_sheet.contains(text));
        uploads.iter().map(grade).chain(is_off_sheet.then_some(Grade::Pending)).collect()
    }

    /// Returns `None` if the penalty depends on a time that nobody knows.
    fn share_of_upload(&self, lab: &Lab, student: usize, work: &Work) -> Option<f64> {
        let deadline = lab.deadline(student);
        let least_days = match (lab.overrides.get(&student), work.arrival) {
            (Some(&Override::Submitted(time)), _) | (_, Arrival::At(time)) => {
                return Some(self.share_at(time, deadline));
            }
            (_, Arrival::Canvas { is_late: true }) => i64::from(lab.extension(student).is_none()),
            (_, Arrival::InFolder(_)) if deadline.is_some_and(|due| due < FUTURE) => 0,
            _ => return Some(1.0),
        };
        if self.share(least_days) == self.share(FUTURE) {
            return Some(self.share(least_days));
        }
        let was_late = lab.was_late.get(&(self.author(lab, student), work.serial))?;
        Some(self.share(i64::from(*was_late)))
    }

    fn share_at(&self, time: i64, deadline: Option<i64>) -> f64 {
        self.share(deadline.map_or(0, |due| ((time - due).max(0) + DAY - 1) / DAY))
    }

    fn share(&self, days_late: i64) -> f64 {
        1.0 - (days_late as f64 * self.percent_per_day).min(PERCENT_MAX) / 100.0
    }

    fn with_answer(&self, points: f64, answer: Option<(&str, f64)>) -> Grade {
        let Some((text, share)) = answer else { return Grade::Score(rounded(points)) };
        match MARKS.iter().find(|(known, _)| *known == text && self.marked.contains(known)) {
            Some((_, mark)) => Grade::Score(rounded(points + f64::from(*mark) * share)),
            None => Grade::Pending,
        }
    }

    /// The weighted mean of the labs that are due.
    pub fn total(&self, grades: &[Grade]) -> Option<f64> {
        let mut earned = 0.0;
        let mut weights = 0.0;
        for (lab, grade) in self.labs.iter().zip(grades).filter(|(lab, _)| lab.due != Some(FUTURE)) {
            let is_undecided = lab.due.is_none() && !lab.is_exam() && lab.is_missing_zero.is_none();
            match grade {
                Grade::Pending => return None,
                Grade::Absent if is_undecided => return None,
                Grade::NotDue | Grade::Excused => continue,
                Grade::Absent => {}
                Grade::Score(score) => {
                    earned += lab.weight * score / if lab.has_question() { 15.0 } else { 10.0 }
                }
            }
            weights += lab.weight;
        }
        (weights > 0.0).then(|| 100.0 * earned / weights)
    }
}
