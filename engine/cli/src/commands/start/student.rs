//! Finds the student's ID for a lab that starts or is joined. The first of these counts: `--student`, `LABKIT_STUDENT`,
//! and the ID that was entered last in the course. An exam asks instead of using the last. The ID selects the saved work.

use std::io::stdin;

use labkit_commands::student::is_same_id;
use labkit_course::LabFolder;
use labkit_live::LiveOptions;
use labkit_live::protocol::requests;
use labkit_local::class_client::Membership;
use labkit_local::course_files::SelectedLab;
use labkit_local::storage::current_student::STUDENT_VARIABLE;
use labkit_local::storage::environment::variable;
use labkit_local::storage::progress::remembered_student;
use labkit_local::storage::{CourseKey, LabState, State};
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::{Failure, Screen};
use labkit_text::text;

use crate::commands::stop;
use crate::control::ask;
use crate::terminal::{has_person, print_raw};

/// Returns the ID of the flag or the variable. It is empty if the student wants none.
pub fn given_student(flag: Option<&str>) -> Option<String> {
    flag.map(str::to_owned).or_else(|| variable(STUDENT_VARIABLE)).map(|id| id.trim().to_owned())
}

/// Asks for the ID before an exam starts or continues, if there is a terminal. The remembered ID needs a confirmation,
/// because computers in an exam room are shared.
pub(super) fn ask_before_exam(screen: &Screen, found: &SelectedLab) -> Option<String> {
    if !has_person(screen) {
        return None;
    }
    let remembered = remembered_student(&found.owner().course);
    screen.print_prose(text!(
        "Enter your student ID. If you have not begun this exam, its time limit starts then."
    ));
    let prompt = match &remembered {
        Some(id) => text!("Student ID (press Enter for {id}):"),
        None => text!("Student ID:"),
    };
    print_raw(&format!("{} ", screen.localize(prompt)));
    let line = stdin().lines().next()?.ok()?;
    Some(line.trim().to_owned()).filter(|id| !id.is_empty()).or(remembered)
}

/// Fails if the lab cannot start without an ID.
pub(super) fn require(lab: &LabFolder, student: Option<&str>) -> Result<(), Failure> {
    LiveOptions::require_student(lab, student.filter(|id| !id.is_empty()))
        .map_err(|failure| failure.next(format!("labkit shell {} --student ID", lab.name())))
}

/// Fails if somebody else than the member of a class gives an ID, because that student would get the member's work.
pub(super) fn require_member(class: &Membership, given: Option<&str>) -> Result<(), Failure> {
    let Some(given) = given.filter(|given| !given.is_empty() && !is_same_id(given, &class.id)) else {
        return Ok(());
    };
    let id = &class.id;
    Err(Failure::usage(text!("this computer has joined the class as {id}, not as {given}"))
        .next(text!("if you are {id}, use that ID; otherwise run labkit join with your own link")))
}

/// Stops the labs of a course that run for other students, so that no later command reaches their work.
pub(super) fn stop_labs_of_others(screen: &Screen, course: &CourseKey, id: &str) -> Result<(), Failure> {
    // A lab on a real cluster has no saved work.
    for place in State::open()?.running().into_iter().filter(|place| !place.is_on_real_cluster()) {
        let is_of_course =
            place.occupant().is_some_and(|occupant| occupant.owner.course.is_same_course(course));
        if is_of_course && place.saved_work()?.is_of_other_student(id) {
            stop_lab_of_other_student(screen, &place)?;
        }
    }
    Ok(())
}

pub fn stop_lab_of_other_student(screen: &Screen, place: &LabState) -> Result<(), Failure> {
    stop::end(screen, place, stop::Force::No)?;
    screen.warn(text!(
        "stopped {name}, because its work is not saved under your student ID",
        name = place.name
    ));
    Ok(())
}

/// Fails if a running lab has the work of another student.
pub(super) fn require_own_lab(place: &LabState, student: &str) -> Result<(), Failure> {
    if student.is_empty() || !place.saved_work()?.is_of_other_student(student) {
        return Ok(());
    }
    let name = &place.name;
    let id = shell_quoted(student);
    Err(Failure::failed(text!("{name} is already running, but not for the student {student}")).next(text!(
        "run labkit stop --lab {name}, and start it again with your ID. If the work is yours and its ID is mistyped, run labkit student {id} --lab {name}"
    )))
}

/// Gives a running lab this ID if it has none. Fails if it has another one.
pub fn join_as(screen: &Screen, place: &LabState, student: &str) -> Result<(), Failure> {
    let student = student.trim();
    require_own_lab(place, student)?;
    let loaded = place.saved_work()?.read()?;
    if student.is_empty() || loaded.latest().is_none() || loaded.work.student().is_some() {
        return Ok(());
    }
    let entered = ask(screen, place, requests::Student { id: Some(student.to_owned()) })?;
    if let Some(advice) = entered.advice {
        screen.print_error(advice);
    }
    Ok(())
}
