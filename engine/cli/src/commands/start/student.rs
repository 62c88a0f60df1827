//! Finds the student's ID for a lab that starts or is joined. The first of these counts: `--student`, `LABKIT_STUDENT`,
//! the ID of the saved work, and the ID that was entered last in the course. An exam asks instead of using the last.

use std::io::stdin;

use labkit_commands::student::is_same_id;
use labkit_course::LabFolder;
use labkit_course_files::SelectedLab;
use labkit_live::LiveOptions;
use labkit_live::protocol::requests;
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::{Failure, Screen};
use labkit_storage::LabState;
use labkit_storage::environment::variable;
use labkit_storage::progress::remembered_student;
use labkit_text::{Text, text};

use super::StartArguments;
use crate::control::ask;
use crate::terminal::{has_person, print_raw};

/// Returns the ID of the flag or the variable. It is empty if the student wants none.
pub(super) fn given(arguments: &StartArguments) -> Option<String> {
    arguments.student.clone().or_else(|| variable("LABKIT_STUDENT")).map(|id| id.trim().to_owned())
}

/// Asks for the ID before an exam starts, if there is a terminal. The remembered ID needs a confirmation, because
/// computers in an exam room are shared.
pub(super) fn ask_before_exam(screen: &Screen, found: &SelectedLab) -> Option<String> {
    if !has_person(screen) {
        return None;
    }
    let remembered = remembered_student(&found.owner().course);
    screen.print_prose(text!("The exam and its time limit start when you have entered your student ID."));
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

/// Says that saved work continues under another ID, because the computer may be shared.
pub(super) fn describe_correction(saved: Option<&str>, given: Option<&str>) -> Option<Text> {
    let (old, new) = saved.zip(given)?;
    if new.is_empty() || is_same_id(old, new) {
        return None;
    }
    Some(text!(
        "The student ID of this work has changed from {old} to {new}. If the work is not yours, run labkit student {word} and labkit stop, then start the lab with your ID and --fresh.",
        word = shell_quoted(old)
    ))
}

/// Gives a running lab this ID if it has none. Fails if it has another one.
pub fn join_as(screen: &Screen, place: &LabState, student: &str) -> Result<(), Failure> {
    let name = &place.name;
    let student = student.trim();
    let loaded = place.saved_work()?.read()?;
    if loaded.latest().is_none() {
        return Ok(());
    }
    match loaded.work.student() {
        _ if student.is_empty() => Ok(()),
        None => {
            let entered = ask(screen, place, requests::Student { id: Some(student.to_owned()) })?;
            if let Some(advice) = entered.advice {
                screen.print_error(advice);
            }
            Ok(())
        }
        Some(current) if current == student => Ok(()),
        Some(_) => {
            let message = text!("{name} is already running, but not for the student {student}");
            let id = shell_quoted(student);
            let next = text!("to correct the ID and keep your work, run labkit student {id} --lab {name}");
            Err(Failure::failed(message).next(next))
        }
    }
}
