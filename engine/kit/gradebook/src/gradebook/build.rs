//! Computes the grades of a course from the results of its labs.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Zoned;
use jiff::tz::TimeZone;
use labkit_reports::report::{
    Doubt, Gains, GradedSubmission, Outcome, Platform, Question, Reading, Source, Stake,
};
use labkit_submissions::roster::{Enrollment, Roster, Student, id_key};
use labkit_text::{Text, text};

use super::deadlines::{Deadlines, TimeQuestion};
use super::files::PreviousGrade;
use super::platform::PlatformColumn;
use super::{AnswerSheet, Context, Grade, Gradebook, GradedLab, Row, Status};
use crate::decisions::question_id;
use crate::penalty::rounded;
use crate::rules::{Exception, Rules};

impl Gradebook {
    /// Applies a policy to the results of the labs.
    pub fn build(mut labs: Vec<GradedLab>, roster: &Roster, rules: &Rules, context: &Context) -> Gradebook {
        let mut rows = rows(&labs, roster);
        let mut warnings = Vec::new();
        let mut lab_notes = Vec::new();
        let sheet = context.sheet.with_rubrics_of(context.previous.as_ref());
        for (index, lab) in labs.iter_mut().enumerate() {
            let lab_rules = rules.of(&lab.class.lab);
            lab.weight = lab_rules.weight.unwrap_or(1.0);
            lab.due = lab_rules.due.as_ref().map(Zoned::timestamp);
            lab.is_due = lab.due.zip(context.now).is_none_or(|(due, now)| due < now);
            lab_notes.push(grade_lab(lab, index, &mut rows, roster, rules, &sheet, context));
        }
        let has_any_changed = lab_notes.iter().any(|notes| notes.has_changed);
        for (lab, notes) in labs.iter().zip(lab_notes) {
            warnings.extend(notes.warnings);
            // A gradebook's table can have several labs, so a change in one of them imports the others again.
            if notes.is_export_old && (notes.has_changed || (has_any_changed && !notes.has_worksheet)) {
                let name = &lab.class.lab;
                warnings.push(text!("{name}: the platform's export does not have the grades of the previous run; if you have edited grades or comments there since, export again before you import"));
            }
        }
        for row in &mut rows {
            row.total_percent = total_percent(&labs, &row.grades);
        }
        let time_zone = rules.time_zone.clone().unwrap_or(TimeZone::UTC);
        let repeat_command = context.repeat_command.clone();
        let is_of_class = context.class.is_some();
        let settled = context.class.as_ref().map(|class| class.settled.clone()).unwrap_or_default();
        let rubrics = sheet.rubrics();
        let mut gradebook =
            Gradebook { labs, rows, warnings, rubrics, time_zone, repeat_command, is_of_class, settled };
        // A class keeps the marks of all answers that have ever counted.
        let grades = gradebook.rows.iter().flat_map(|row| &row.grades);
        let spreadsheet = context.spreadsheet.as_ref().unwrap_or(&context.sheet);
        let unused_rows = if is_of_class { None } else { spreadsheet.unused_rows(grades) };
        let unused = gradebook.unused_rules(rules).chain(unused_rows);
        let unused: Vec<Text> = unused.collect();
        gradebook.warnings.extend(unused);
        gradebook
    }

    /// Names the overrides that have no effect.
    fn unused_rules(&self, rules: &Rules) -> impl Iterator<Item = Text> {
        let rows: BTreeMap<String, &Row> =
            self.rows.iter().map(|row| (id_key(&row.student.id), row)).collect();
        rules.exceptions.iter().filter_map(move |(key, exception)| {
            let lab = &key.lab;
            let id = &exception.student;
            let Some(row) = rows.get(&key.student) else {
                return Some(text!(
                    "{lab}: the override for {id} has no effect, because no student has this id"
                ));
            };
            let Some(index) = self.labs.iter().position(|graded| graded.class.lab == *lab) else {
                return Some(text!(
                    "{lab}: the override for {id} has no effect yet, because nobody has submitted this lab"
                ));
            };
            (exception.submitted.is_some() && row.grades[index].submission.is_none())
                .then(|| text!("{lab}: the override for {id} has no effect, because there is no submission"))
        })
    }
}

/// Returns a row for every student on the roster or in a lab, with the indexes of their submissions.
fn rows(labs: &[GradedLab], roster: &Roster) -> Vec<Row> {
    let empty_row =
        |student: Student| Row { student, grades: vec![Grade::default(); labs.len()], total_percent: None };
    let mut rows: BTreeMap<String, Row> =
        roster.students().iter().map(|student| (student.id.clone(), empty_row(student.clone()))).collect();
    for (column, lab) in labs.iter().enumerate() {
        for id in &lab.class.not_reached {
            let row = rows.entry(id.clone()).or_insert_with(|| empty_row(unlisted_student(id, None)));
            row.grades[column].status = Status::Pending;
        }
        let ids = row_ids(&lab.class.submissions, roster);
        for (index, (graded, id)) in lab.class.submissions.iter().zip(ids).enumerate() {
            let source = graded.source.as_ref();
            let row = rows.entry(id.clone()).or_insert_with(|| empty_row(unlisted_student(id, source)));
            let grade = &mut row.grades[column];
            if graded.outcome != Outcome::Absent {
                grade.submission.get_or_insert(index);
            } else if graded.has_work() {
                grade.uncounted = Some(index);
            }
            if row.student.canvas_id.is_empty()
                && let Some(Source { platform: Some(Platform::Canvas), number: Some(number), .. }) = source
            {
                row.student.canvas_id.clone_from(number);
            }
        }
    }
    rows.into_values().collect()
}

/// Returns the id of the row to which each submission belongs. An earlier roster may have known a student by another
/// id, such as the email address. Such a submission moves to the current id, unless that has work already.
fn row_ids<'a>(submissions: &'a [GradedSubmission], roster: &'a Roster) -> Vec<&'a String> {
    let present = submissions.iter().filter(|graded| graded.outcome != Outcome::Absent);
    let mut with_work: BTreeSet<&String> = present.map(|graded| &graded.student).collect();
    let mut ids = Vec::new();
    for graded in submissions {
        let mut id = &graded.student;
        if let Some(index) = roster.by_id(id) {
            let current_id = &roster.students()[index].id;
            if graded.outcome == Outcome::Absent {
                id = current_id;
            } else if !with_work.contains(current_id) {
                with_work.insert(current_id);
                id = current_id;
            }
        }
        ids.push(id);
    }
    ids
}

/// Describes a student who is not on the roster.
fn unlisted_student(id: &str, source: Option<&Source>) -> Student {
    let name = source.map_or(id, |source| &source.name);
    Student { id: id.to_owned(), name: name.to_owned(), ..Student::default() }
}

/// What grading a lab has found besides the grades.
struct LabNotes {
    warnings: Vec<Text>,
    /// The platform's export lacks a grade of the previous run.
    is_export_old: bool,
    /// A score differs from that of the previous run.
    has_changed: bool,
    has_worksheet: bool,
}

/// Grades the students of one lab.
fn grade_lab(
    lab: &GradedLab,
    index: usize,
    rows: &mut [Row],
    roster: &Roster,
    rules: &Rules,
    sheet: &AnswerSheet,
    context: &Context,
) -> LabNotes {
    let name = &lab.class.lab;
    let no_exception = Exception::default();
    let column = PlatformColumn::of(lab, roster, rules);
    let mut deadlines = Deadlines::new(name, &lab.class.submissions, rules);
    let earlier_grades = earlier_grades(name, roster, context);
    let submitted_count = rows.iter().filter(|row| row.grades[index].submission.is_some()).count();
    let affects_totals = lab.weight > 0.0 && rows.first().is_some_and(|row| row.grades.len() > 1);
    let misread = lab.class.submissions.iter().find(|graded| may_have_misread_name(graded, roster));
    let mut is_export_old = false;
    let mut has_changed = false;
    for Row { student, grades, .. } in rows.iter_mut() {
        let grade = &mut grades[index];
        let earlier = earlier_grades.get(student.id.as_str());
        let earlier_grade = earlier.map(|earlier| earlier.grade);
        let exception = rules.exception(name, &student.id).unwrap_or(&no_exception);
        if let Some(graded) = lab.submission(grade) {
            sheet.mark(name, graded, earlier_grade, grade);
        }
        if let Some(earlier) = earlier_grade {
            grade.earlier_written = sheet.replaced_marks(name, earlier, grade);
        }
        if let Some(graded) = lab.submission(grade) {
            let time = deadlines.set_penalty(graded, exception, earlier_grade, context.clock, grade);
            add_questions(name, graded, time, roster, context, grade);
            set_score(lab, graded, grade);
        } else if grade.status == Status::Absent {
            let exam_end = context
                .class
                .as_ref()
                .and_then(|class| class.exam_ends.get(&(name.clone(), student.id.clone())));
            let due =
                deadlines.of_absent(exception, column.receipt(student)).max(exam_end.copied().flatten());
            // So far only other students have a sitting, or an override has brought in a lab that the class has not begun.
            let is_ahead = exam_end == Some(&None) || (due.is_none() && submitted_count == 0);
            if is_ahead || due.zip(context.now).is_some_and(|(due, now)| now <= due) {
                grade.status = Status::NotDue;
            } else if due.is_none() && affects_totals && student.enrollment != Enrollment::ListedEarlier {
                ask_about_missing_work(name, &student.id, context, grade);
            }
            if let Some(misread) = misread
                && grade.status == Status::Absent
            {
                ask_about_misread_name(name, &student.id, &misread.student, context, grade);
            }
        }
        apply_override(exception, grade);
        let previous_percent = earlier.and_then(PreviousGrade::percent);
        if let Some(earlier) = earlier_grade {
            grade.earlier_percents =
                earlier.earlier_percents.iter().copied().chain(previous_percent).collect();
            let now = grade.score.map(|score| lab.percent(score));
            grade.earlier_percents.retain(|percent| Some(*percent) != now);
        }
        column.reconcile(student, lab, grade, earlier_grade, previous_percent, context.may_replace_zeros);
        is_export_old |= previous_percent
            .is_some_and(|previous_percent| column.predates_import(student, lab, grade, previous_percent));
        has_changed |= grade.score != earlier_grade.and_then(|earlier| earlier.score);
    }
    let mut warnings = Vec::from_iter(deadlines.warning());
    warnings.extend(column.warnings(name));
    LabNotes { warnings, is_export_old, has_changed, has_worksheet: !column.worksheets.is_empty() }
}

/// Applies the instructor's excuse or points for one student, with the reason.
fn apply_override(exception: &Exception, grade: &mut Grade) {
    if exception.is_excused || exception.points.is_some() {
        grade.status = if exception.is_excused { Status::Excused } else { Status::Overridden };
        grade.score = exception.points;
        grade.penalty_percent = 0.0;
        grade.questions.clear();
    }
    grade.reason.clone_from(&exception.reason);
}

/// Returns the grades of the previous run, both by the ID at that time and by the current one.
fn earlier_grades<'a>(
    lab: &'a str,
    roster: &'a Roster,
    context: &'a Context,
) -> BTreeMap<&'a str, PreviousGrade<'a>> {
    let Some(previous) = &context.previous else { return BTreeMap::new() };
    let mut grades = previous.grades_of(lab);
    for (id, grade) in grades.clone() {
        grades.entry(roster.current_id(id)).or_insert(grade);
    }
    grades
}

/// Gives a grade the questions that can change it, and applies the decision about its time.
fn add_questions(
    lab: &str,
    graded: &GradedSubmission,
    time: Option<TimeQuestion>,
    roster: &Roster,
    context: &Context,
    grade: &mut Grade,
) {
    let has_points = grade.adjusted(f64::from(graded.points)) > 0.0;
    let has_stake = has_points || graded.has_open_question() || !grade.written.is_empty();
    if let Some(time) = time.filter(|_| has_stake && !graded.outcome.is_pending()) {
        let mut question = time.question(question_id(lab, Doubt::UnknownTime, graded, roster), graded.points);
        question.decision = context.decisions.about(lab, &graded.student, &question);
        question.decided().into_iter().for_each(|reading| time.apply(reading, grade));
        grade.questions.push(question);
    }
    // The submissions of a student can have different times.
    let can_matter =
        |question: &&Question| grade.penalty_percent < 100.0 || question.doubt == Doubt::TwoSubmissions;
    let of_work: Vec<Question> = graded.questions.iter().filter(can_matter).cloned().collect();
    grade.questions.extend(of_work);
}

/// Asks whether missing work counts in the totals, although its lab has no deadline.
fn ask_about_missing_work(lab: &str, student: &str, context: &Context, grade: &mut Grade) {
    const NOT_DUE: &str = "not-due";
    let reading =
        |id: &str, label: Text| Reading { points: None, ..Reading::new(id, label, 0, Gains::new()) };
    let readings = vec![
        reading("zero", text!("missing work counts as zero")),
        reading(NOT_DUE, text!("the lab is not due yet")),
    ];
    let mut question = Question::new(Doubt::NoDeadline, Text::default(), readings);
    question.id = Doubt::NoDeadline.question_id(lab, &[]);
    question.decision = context.decisions.about(lab, student, &question);
    if question.decision.as_deref() == Some(NOT_DUE) {
        grade.status = Status::NotDue;
    }
    grade.questions.push(question);
}

/// Whether a submission may be missing from the roster only because its name, or the roster, was misread.
fn may_have_misread_name(graded: &GradedSubmission, roster: &Roster) -> bool {
    let is_guessed = graded.guesses.iter().any(|guess| guess.stake == Stake::Student);
    let is_roster_guessed = !roster.guesses.is_empty() && !graded.student.is_ascii();
    (is_guessed || is_roster_guessed) && roster.by_id(&graded.student).is_none()
}

/// Asks whether a student's work is missing, although a submission with a misread name could be theirs.
fn ask_about_misread_name(lab: &str, student: &str, misread: &str, context: &Context, grade: &mut Grade) {
    let reading = Reading::new("as-read", text!("missing work counts as zero"), 0, Gains::new());
    let detail = text!("their work may be the one that is graded as {misread}");
    let mut question = Question::new(Doubt::GuessedEncoding, detail, vec![reading]);
    question.id = Doubt::GuessedEncoding.question_id(lab, &[student, misread]);
    question.decision = context.decisions.about(lab, student, &question);
    if question.is_open() {
        grade.status = Status::Pending;
    }
    grade.questions.push(question);
}

/// Sets the status, the points and the score of a submission, whose penalty and marks are known.
fn set_score(lab: &GradedLab, graded: &GradedSubmission, grade: &mut Grade) {
    let penalized = |points: f64, penalty_percent: f64| points * (100.0 - penalty_percent) / 100.0;
    let choice = graded.choice.clone().unwrap_or_default();
    let written = grade.written.iter().map(|mark| {
        Some(penalized(mark.earned()?, choice.penalty_of_answer(&mark.question, grade.penalty_percent)))
    });
    let written: Option<f64> = written.sum();
    let is_comparable = graded.points_max == lab.class.points_max || graded.points == 0;
    grade.status = Status::of(graded.outcome);
    grade.lab_digest.clone_from(&graded.lab_digest);
    let is_certain = grade.status != Status::Pending && !grade.has_open_question();
    grade.points = (is_certain && is_comparable).then_some(f64::from(graded.points));
    let checks = grade.points.map(|points| penalized(grade.adjusted(points), grade.penalty_percent));
    let score = checks.zip(written).map(|(checks, written)| rounded(checks + written));
    grade.score = if grade.needs_marks() { None } else { score };
    if grade.score.is_none() {
        grade.status = Status::Pending;
    }
}

impl Status {
    pub(super) fn of(outcome: Outcome) -> Status {
        match outcome {
            _ if outcome.is_pending() => Status::Pending,
            Outcome::Graded => Status::Graded,
            Outcome::Refused => Status::Refused,
            _ => Status::Absent,
        }
    }
}

/// Returns the weighted mean of the labs that are due. Returns `None` if there is none, or if a grade is pending.
fn total_percent(labs: &[GradedLab], grades: &[Grade]) -> Option<f64> {
    let mut earned = 0.0;
    let mut weights = 0.0;
    for (lab, grade) in labs.iter().zip(grades) {
        let counts = lab.is_due && lab.weight > 0.0 && lab.points_max() > 0;
        if !counts {
            continue;
        }
        match grade.status {
            Status::Pending => return None,
            _ if grade.has_open_question() => return None,
            Status::Excused | Status::NotDue => continue,
            _ => earned += lab.weight * grade.score.unwrap_or(0.0) / f64::from(lab.points_max()),
        }
        weights += lab.weight;
    }
    (weights > 0.0).then(|| rounded(100.0 * earned / weights))
}
