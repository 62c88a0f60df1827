//! Computes the grades of a course from the results of its labs.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Zoned;
use labkit_lab::policy::LatePenalty;
use labkit_lab::report::{Platform, Source};
use labkit_lab::{GradedSubmission, Outcome, Text, text};

use super::rules::{Exception, LabRules, Rules};
use super::time::WrittenTime;
use super::{Grade, Gradebook, GradedLab, Row, Status, rounded};
use crate::roster::{Roster, Student, id_key};

const MINUTES_PER_DAY: u64 = 24 * 60;

impl Gradebook {
    /// Applies a policy to the results of the labs.
    pub fn build(mut labs: Vec<GradedLab>, roster: &Roster, rules: &Rules) -> Gradebook {
        let mut rows = rows(&labs, roster);
        let (mut warnings, no_rules) = (Vec::new(), LabRules::default());
        for (index, lab) in labs.iter_mut().enumerate() {
            let own = rules.labs.get(&lab.class.lab).unwrap_or(&no_rules);
            (lab.weight, lab.due) = (own.weight.unwrap_or(1.0), own.due.as_ref().map(Zoned::timestamp));
            let mut marker =
                Marker { lab, rules, own, without_time: 0, marked_late: Vec::new(), warnings: &mut warnings };
            rows.iter_mut().for_each(|row| marker.mark(&row.student.id, &mut row.grades[index]));
            marker.finish();
        }
        for row in &mut rows {
            row.total_percent = total_percent(&labs, &row.grades);
        }
        let ids: BTreeSet<String> = rows.iter().map(|row| id_key(&row.student.id)).collect();
        for ((lab, _), exception) in rules.exceptions.iter().filter(|((_, id), _)| !ids.contains(id)) {
            let id = &exception.student;
            warnings
                .push(text!("{lab}: the override for {id} has no effect, because no student has this id"));
        }
        Gradebook { labs, rows, warnings }
    }
}

/// Returns a row for every student on the roster or in a lab, with the indexes of their submissions.
fn rows(labs: &[GradedLab], roster: &Roster) -> Vec<Row> {
    let row =
        |student: Student| Row { student, grades: vec![Grade::default(); labs.len()], total_percent: None };
    let mut rows: BTreeMap<String, Row> =
        roster.students().iter().map(|student| (student.id.clone(), row(student.clone()))).collect();
    for (column, lab) in labs.iter().enumerate() {
        for id in &lab.class.not_reached {
            let own = rows.entry(id.clone()).or_insert_with(|| row(unlisted(id, None)));
            own.grades[column].status = Status::Pending;
        }
        for (index, graded) in lab.class.submissions.iter().enumerate() {
            let (id, source) = (&graded.student, graded.source.as_ref());
            let own = rows.entry(id.clone()).or_insert_with(|| row(unlisted(id, source)));
            own.grades[column].submission = Some(index).filter(|_| graded.outcome != Outcome::Absent);
            let canvas_id = source.filter(|source| source.platform == Some(Platform::Canvas));
            if own.student.canvas_id.is_empty() {
                own.student.canvas_id =
                    canvas_id.and_then(|source| source.number.clone()).unwrap_or_default();
            }
        }
    }
    rows.into_values().collect()
}

fn unlisted(id: &str, source: Option<&Source>) -> Student {
    let name = source.map_or(id, |source| &source.name);
    Student { id: id.to_owned(), name: name.to_owned(), ..Student::default() }
}

/// Grades the students of one lab.
struct Marker<'a> {
    lab: &'a GradedLab,
    rules: &'a Rules,
    own: &'a LabRules,
    /// Number of submissions that have a deadline but no time.
    without_time: usize,
    /// The students whose penalty depends on Canvas's mark `LATE` alone.
    marked_late: Vec<String>,
    warnings: &'a mut Vec<Text>,
}

impl Marker<'_> {
    fn mark(&mut self, student: &str, grade: &mut Grade) {
        let (class, rules, none) = (&self.lab.class, self.rules, Exception::default());
        let exception = rules.exceptions.get(&(class.lab.clone(), id_key(student))).unwrap_or(&none);
        if let Some(graded) = grade.submission.map(|index| &class.submissions[index]) {
            grade.status = Status::of(graded.outcome);
            // A grade from another version of the lab may have another maximum.
            let share = f64::from(graded.points) / f64::from(graded.points_max.max(1));
            grade.points =
                (grade.status != Status::Pending).then(|| rounded(share * f64::from(class.points_max)));
            let late = self.own.late.unwrap_or(rules.late);
            grade.days_late = self.days_late(graded, exception, late);
            let percent = f64::from(grade.days_late) * late.percent_per_day;
            grade.penalty_percent = rounded(percent.min(late.percent_max.unwrap_or(100.0)));
            grade.score =
                grade.points.map(|points| rounded(points * (100.0 - grade.penalty_percent) / 100.0));
        }
        if exception.is_excused || exception.points.is_some() {
            grade.status = if exception.is_excused { Status::Excused } else { Status::Overridden };
            (grade.score, grade.penalty_percent) = (exception.points, 0.0);
        }
        grade.reason.clone_from(&exception.reason);
    }

    fn days_late(&mut self, graded: &GradedSubmission, exception: &Exception, late: LatePenalty) -> u32 {
        let own = self.own;
        let due = exception.due.as_ref().or(own.due.as_ref());
        let submitted =
            due.and_then(|due| exception.submitted.clone().or_else(|| self.submitted(graded, due)));
        let (Some(due), Some(submitted)) = (due, submitted) else {
            let is_canvas =
                graded.source.as_ref().is_some_and(|source| source.platform == Some(Platform::Canvas));
            self.without_time += usize::from(due.is_some() && !is_canvas);
            let is_overridden = exception.is_excused || exception.points.is_some();
            if graded.is_marked_late() && late.percent_per_day > 0.0 && !is_overridden {
                self.marked_late.push(graded.student.clone());
            }
            // Canvas reports only that a submission is late, and knows nothing of an extension in the policy.
            return u32::from(graded.is_marked_late() && exception.due.is_none());
        };
        // A deadline of 23:59 includes that minute.
        let minute = |time: &Zoned| time.timestamp().as_second().div_euclid(60);
        let minutes = u64::try_from(minute(&submitted) - minute(due)).unwrap_or(0);
        let days = u32::try_from(minutes.div_ceil(MINUTES_PER_DAY)).unwrap_or(u32::MAX);
        if minutes > u64::from(late.grace_minutes) { days } else { 0 }
    }

    /// Returns the time that the platform reports. Moodle omits the zone.
    fn submitted(&mut self, graded: &GradedSubmission, due: &Zoned) -> Option<Zoned> {
        let written = graded.source.as_ref()?.submitted.as_ref()?;
        let zone = self.rules.time_zone.as_ref().unwrap_or(due.time_zone());
        let time = WrittenTime::parse(written).and_then(|time| time.in_zone(Some(zone)));
        if time.is_none() {
            let (lab, student) = (&self.lab.class.lab, &graded.student);
            self.warnings.push(text!("{lab}: cannot read the submission time of {student}: {written:?}"));
        }
        time
    }

    fn finish(self) {
        let (lab, count) = (&self.lab.class.lab, self.without_time);
        if !self.marked_late.is_empty() {
            let students = self.marked_late.join(", ");
            self.warnings.push(text!("{lab}: Canvas marks some submissions as late but reports no time ({students}); each counts as one day late, or as on time if the student has an extension. For the exact penalty, add an override with `submitted`"));
        }
        if count > 0 {
            self.warnings.push(text!("{lab}: submissions without a time count as on time ({count}); add the Moodle worksheet or the GitHub Classroom grades, or an override with `submitted`"));
        }
    }
}

impl Status {
    pub(super) fn of(outcome: Outcome) -> Status {
        match outcome {
            Outcome::Graded => Status::Graded,
            Outcome::Refused => Status::Refused,
            Outcome::OverLimit | Outcome::EngineBug => Status::Pending,
            Outcome::Absent => Status::Absent,
        }
    }
}

fn total_percent(labs: &[GradedLab], grades: &[Grade]) -> Option<f64> {
    let (mut earned, mut weights) = (0.0, 0.0);
    for (lab, grade) in
        labs.iter().zip(grades).filter(|(lab, _)| lab.weight > 0.0 && lab.class.points_max > 0)
    {
        match grade.status {
            Status::Pending => return None,
            Status::Excused => continue,
            _ => earned += lab.weight * grade.score.unwrap_or(0.0) / f64::from(lab.class.points_max),
        }
        weights += lab.weight;
    }
    (weights > 0.0).then(|| rounded(100.0 * earned / weights))
}
