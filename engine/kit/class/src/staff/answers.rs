//! Marks written answers, one question at a time.

use jiff::Timestamp;
use labkit_gradebook::{Answer, AnswerSheet, Marking};
use labkit_text::text;

use super::Staff;
use super::names::Names;
use crate::protocol::{Empty, MarkRequest, Question, QuestionRequest, WrittenAnswer};
use crate::refusal::Refusal;

/// In characters.
const COMMENT_LENGTH_MAX: usize = 5000;

/// Lists the questions that this member of the staff may mark.
pub(super) fn questions(staff: &Staff<'_>, _: Empty) -> Result<Vec<Question>, Refusal> {
    let sheet = AnswerSheet::of_class(staff.room.folder.path())?;
    let overview = staff.room.grader.overview();
    let of_questions =
        overview.answers.chunk_by(|one, other| (&one.lab, &one.question) == (&other.lab, &other.question));
    let question = |answers: &[Answer]| Question {
        lab: answers[0].lab.clone(),
        question: answers[0].question.clone(),
        title: answers[0].title.clone(),
        points_max: answers[0].points_max,
        answers: answers.len(),
        unmarked: answers.iter().filter(|answer| sheet.get(&answer.key).points.is_none()).count(),
    };
    Ok(of_questions.filter(|answers| staff.may_mark(&answers[0].lab)).map(question).collect())
}

/// Lists the answers to a question, with their marks.
pub(super) fn of_question(
    staff: &Staff<'_>,
    request: QuestionRequest,
) -> Result<Vec<WrittenAnswer>, Refusal> {
    if !staff.may_mark(&request.lab) {
        return Err(Refusal::not_allowed());
    }
    let sheet = AnswerSheet::of_class(staff.room.folder.path())?;
    let names = Names::read(staff.room)?;
    let overview = staff.room.grader.overview();
    let answers = overview
        .answers
        .iter()
        .filter(|answer| answer.lab == request.lab && answer.question == request.question);
    let shown = |answer: &Answer| WrittenAnswer {
        key: answer.key.clone(),
        text: answer.text.clone(),
        students: answer.students.iter().map(|id| names.by_id(id)).collect(),
        marking: sheet.get(&answer.key),
        earlier: answer.earlier.clone(),
    };
    Ok(answers.map(shown).collect())
}

/// Stores the points and the comment for an answer, unless somebody else has marked it in the meantime.
pub(super) fn mark(staff: &Staff<'_>, request: MarkRequest) -> Result<Empty, Refusal> {
    let MarkRequest { key, seen, marking } = request;
    let overview = staff.room.grader.overview();
    let answer = overview.answers.iter().find(|answer| answer.key == key);
    let answer = answer
        .ok_or_else(|| Refusal::conflict(text!("The student has replaced this answer in the meantime.")))?;
    if !staff.may_mark(&answer.lab) {
        return Err(Refusal::not_allowed());
    }
    validate(&marking, answer.points_max)?;
    let what = match marking.points {
        Some(points) => text!(
            "gave {points} of {most} points for {question}",
            most = answer.points_max,
            question = answer.question
        ),
        None => text!("removed the points for {question}", question = answer.question),
    };
    AnswerSheet::change_in_class(staff.room.folder.path(), |sheet| {
        Refusal::unless_unchanged(&sheet.get(&key), &seen, &marking).map(|()| sheet.set(&key, marking))
    })??;
    let names = Names::read(staff.room)?;
    for student in answer.students.iter().filter_map(|id| names.by_id(id).key) {
        staff.room.record(staff.change(what.clone()).of_student(&student).in_lab(&answer.lab));
    }
    Ok(Empty {})
}

fn validate(marking: &Marking, most: u32) -> Result<(), Refusal> {
    if marking.points.is_some_and(|points| !(0.0..=f64::from(most)).contains(&points)) {
        return Err(Refusal::invalid(text!("The points must be between 0 and {most}.")));
    }
    if marking.comment.chars().count() > COMMENT_LENGTH_MAX {
        return Err(Refusal::invalid(text!("A comment can have at most {COMMENT_LENGTH_MAX} characters.")));
    }
    Ok(())
}

impl Staff<'_> {
    /// An assistant sees the questions of an exam only after its last sitting.
    fn may_mark(&self, lab: &str) -> bool {
        if self.is_instructor() || self.room.lab(lab).is_ok_and(|lab| !lab.is_exam) {
            return true;
        }
        self.room.last_end_of_exam(lab).is_some_and(|last| last < Timestamp::now())
    }
}
