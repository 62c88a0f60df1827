//! Marks written answers, one question at a time, and edits their rubrics.

use jiff::Timestamp;
use labkit_gradebook::{Answer, AnswerSheet, MarksFile, Rubric, RubricItem};
use labkit_text::text;

use super::Staff;
use super::names::Names;
use crate::protocol::{Empty, ItemRequest, MarkRequest, Question, QuestionRequest, WrittenAnswer};
use crate::refusal::Refusal;

/// Lists the questions that this member of the staff may mark.
pub(super) fn questions(staff: &Staff<'_>, _: Empty) -> Result<Vec<Question>, Refusal> {
    let sheet = staff.marks().read()?;
    let overview = staff.room.grader.overview();
    let of_questions =
        overview.answers.chunk_by(|one, other| (&one.lab, &one.question) == (&other.lab, &other.question));
    let question = |answers: &[Answer]| Question {
        lab: answers[0].lab.clone(),
        question: answers[0].question.clone(),
        title: answers[0].title.clone(),
        points_max: answers[0].points_max,
        answers: answers.len(),
        unmarked: answers.iter().filter(|answer| answer.mark(&sheet).earned().is_none()).count(),
        rubric: sheet.items(rubric_of(&answers[0])),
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
    let sheet = staff.marks().read()?;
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
        marking: answer.mark(&sheet).marking(),
        earned: answer.mark(&sheet).earned(),
        earlier: answer.earlier.clone(),
    };
    Ok(answers.map(shown).collect())
}

/// Stores the mark for an answer, unless somebody else has marked it in the meantime.
pub(super) fn mark(staff: &Staff<'_>, request: MarkRequest) -> Result<Empty, Refusal> {
    let MarkRequest { key, mut seen, mut marking } = request;
    let overview = staff.room.grader.overview();
    let answer = overview.answers.iter().find(|answer| answer.key == key);
    let answer = answer
        .ok_or_else(|| Refusal::conflict(text!("The student has replaced this answer in the meantime.")))?;
    if !staff.may_mark(&answer.lab) {
        return Err(Refusal::not_allowed());
    }
    marking.validate(&answer.question, answer.points_max).map_err(Refusal::invalid)?;
    let earned = staff.marks().change(|sheet| {
        let items = sheet.items(rubric_of(answer));
        // An item may have been deleted since the sender has seen it.
        let is_in_rubric = |name: &String| items.iter().any(|item| item.name == *name);
        let mut current = sheet.get(&key);
        for version in [&mut current, &mut seen, &mut marking] {
            version.items.retain(is_in_rubric);
        }
        Refusal::unless_unchanged(&current, &seen, &marking)?;
        sheet.set(&key, marking);
        Ok::<_, Refusal>(answer.mark(sheet).earned())
    })??;
    let question = &answer.question;
    let what = match earned {
        Some(points) => text!("gave {points} of {most} points for {question}", most = answer.points_max),
        None => text!("removed the points for {question}"),
    };
    let names = Names::read(staff.room)?;
    for student in answer.students.iter().filter_map(|id| names.by_id(id).key) {
        staff.room.record(staff.change(what.clone()).of_student(&student).in_lab(&answer.lab));
    }
    Ok(Empty {})
}

/// Adds, changes or deletes an item of a question's rubric, unless somebody else has changed it. Returns its name.
pub(super) fn change_item(staff: &Staff<'_>, request: ItemRequest) -> Result<String, Refusal> {
    let ItemRequest { lab, question, seen, item } = request;
    if !staff.may_mark(&lab) {
        return Err(Refusal::not_allowed());
    }
    let overview = staff.room.grader.overview();
    let answer = overview.answers.iter().find(|answer| answer.lab == lab && answer.question == question);
    let answer = answer.ok_or_else(Refusal::not_found)?;
    if let Some(item) = &item {
        item.validate(&question, answer.points_max).map_err(Refusal::invalid)?;
    }
    let what = match (&item, &seen) {
        (Some(item), _) => item.describe_change(),
        (None, Some(seen)) => seen.describe_deletion(),
        (None, None) => return Err(Refusal::not_found()),
    };
    let name = staff.marks().change(|sheet| replace_item(sheet, rubric_of(answer), seen, item))??;
    staff.room.record(staff.change(what).in_lab(&lab));
    Ok(name)
}

fn replace_item(
    sheet: &mut AnswerSheet,
    rubric: Rubric<'_>,
    seen: Option<RubricItem>,
    item: Option<RubricItem>,
) -> Result<String, Refusal> {
    let name = seen.as_ref().map_or_else(|| sheet.free_item_name(rubric), |seen| seen.name.clone());
    let wanted = item.map(|item| RubricItem { name: name.clone(), ..item });
    let current = sheet.items(rubric).into_iter().find(|item| item.name == name);
    Refusal::unless_unchanged(&current, &seen, &wanted)?;
    match wanted {
        Some(item) => sheet.set_item(rubric, &item),
        None if current.is_some() => sheet.delete_item(rubric, &name),
        None => {}
    }
    Ok(name)
}

fn rubric_of(answer: &Answer) -> Rubric<'_> {
    Rubric { lab: &answer.lab, question: &answer.question }
}

impl Staff<'_> {
    fn marks(&self) -> MarksFile {
        MarksFile::of_class(self.room.folder.path())
    }

    /// An assistant sees the questions of an exam only after its last sitting.
    fn may_mark(&self, lab: &str) -> bool {
        if self.is_instructor() || self.room.lab(lab).is_ok_and(|lab| !lab.is_exam) {
            return true;
        }
        self.room.last_end_of_exam(lab).is_some_and(|last| last < Timestamp::now())
    }
}
