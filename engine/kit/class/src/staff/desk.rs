//! The desk on the wall. Each request opens it again, so it follows the lab's files and the latest run of the grader.

use labkit_gradebook::Remedy;
use labkit_grader::AS_DRAFTED;
use labkit_grader::desk::Leaving;
use labkit_grader::desk::page::{Form, Request};
use labkit_reports::report::Doubt;
use labkit_text::text;

use super::names::Names;
use super::{Staff, reviews};
use crate::protocol::{DecideRequest, DeskPage, DeskRequest};
use crate::refusal::Refusal;

/// Carries out a form of the desk, and returns the page that follows.
pub(super) fn submit(staff: &Staff<'_>, request: DeskRequest) -> Result<DeskPage, Refusal> {
    let room = staff.room;
    let lab = room.lab(&request.lab)?;
    if room.grader.overview().labs.iter().all(|graded| graded.name != lab.name()) {
        return Err(Refusal::conflict(text!("No work in this lab has been graded yet.")));
    }
    let form = Form(request.fields);
    let using = room.using_desk.lock();
    let mut desk = room.host.open_desk(lab.name(), staff.language).map_err(Refusal::conflict)?;
    let next = desk.submit(&form);
    drop(using);
    if next.has_changed {
        record(staff, lab.name(), &form, &next)?;
    }
    if next.leaving == Some(Leaving::Accepted) {
        accept_checks(staff, lab.name())?;
    }
    let warnings =
        if next.leaving.is_some() { room.save_examples(lab.name(), staff.language) } else { Vec::new() };
    Ok(DeskPage { html: desk.to_html(&next), warnings })
}

/// Records a decision or a mark, which also starts the grader.
fn record(staff: &Staff<'_>, lab: &str, form: &Form, next: &Request) -> Result<(), Refusal> {
    let names = Names::read(staff.room)?;
    let student = form.get("student").and_then(|id| names.by_id(id).key);
    let mut notices = next.notices.clone();
    if notices.is_empty() {
        notices.push(text!("changed the decisions at the desk"));
    }
    for notice in notices {
        let change = staff.change(notice).in_lab(lab);
        staff.room.record(match &student {
            Some(key) => change.of_student(key),
            None => change,
        });
    }
    Ok(())
}

fn accept_checks(staff: &Staff<'_>, lab: &str) -> Result<(), Refusal> {
    let mut questions = Vec::new();
    for concern in staff.room.grader.overview().concerns.iter().filter(|concern| concern.lab == lab) {
        if let Some(Remedy::Decide { doubt: Doubt::UndecidedDifferences, question, .. }) = &concern.remedy {
            questions.push(question.clone());
        }
    }
    reviews::decide(staff, DecideRequest { questions, reading: AS_DRAFTED.to_owned() }).map(drop)
}
