//! `labkit` without a command: shows what the student can do today, what they know, and the next command.

use labkit_live::protocol::requests;
use labkit_local::course_files::Outline;
use labkit_local::storage::environment::variable;
use labkit_local::storage::unfinished::describe_end;
use labkit_local::storage::{LAB_VARIABLE, State};
use labkit_local::today::{RunningLab, StudentProgress, Study, lab_list, open_lab, overview};
use labkit_notation::shell_words::shell_quoted;
use labkit_practice::today::{ReviewView, Today, TopicView};
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::{Text, text};
use serde::Serialize;

use super::drill;
use crate::arguments::Global;
use crate::control::ask;
use crate::course;

/// The command that the student has typed, and the shell's next prompt.
const PROMPT_LINES: usize = 2;

/// With `lists_labs`, prints the labs in place of the overview.
pub fn run(screen: &Screen, global: &Global, lists_labs: bool) -> Outcome {
    let course = course::outline(global)?;
    let student = StudentProgress::of(&course)?;
    let next = next_command(screen, &course, &student);
    let study = Study::of(course)?;
    if let Some(warning) = &study.warning {
        screen.warn(warning);
    }
    labkit_local::storage::progress::warn_of_damage(screen);
    if let Err(failure) = labkit_local::storage::SavedExam::in_progress() {
        screen.warn(failure.message);
    }
    let today = study.today();
    if screen.json {
        print_json(screen, &study.course, &student, &today, &next);
        return Ok(Exit::Passed);
    }
    let footer = footer(screen, &student, &next);
    if lists_labs {
        screen.print_lines([lab_list::page(screen, &study.course, &student), footer].concat());
        return Ok(Exit::Passed);
    }
    let room = if screen.is_terminal {
        screen.height.saturating_sub(footer.len() + PROMPT_LINES)
    } else {
        usize::MAX
    };
    let is_in_exam = drill::exam::reminder().is_some();
    let mut lines = overview::lines(screen, &study, &today, &student, is_in_exam, room.saturating_sub(1));
    let labs = lab_list::sessions(screen, &study.course, &student);
    if lines.len() + labs.len() < room {
        lines.extend(labs);
    }
    lines.push(String::new());
    screen.print_lines([lines, footer].concat());
    Ok(Exit::Passed)
}

#[derive(Serialize)]
struct JsonOutput<'a> {
    course: &'a Text,
    labs: Vec<LabJson<'a>>,
    next: &'a str,
    review: ReviewView,
    topics: Vec<TopicView>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct LabJson<'a> {
    name: &'a str,
    number: &'a str,
    title: &'a Text,
    minutes: u32,
    points: Option<u32>,
    points_max: u32,
    running: bool,
    unfinished: bool,
}

fn print_json(screen: &Screen, course: &Outline, student: &StudentProgress, today: &Today<'_>, next: &str) {
    let labs = course.labs().map(|(number, lab)| LabJson {
        name: lab.name(),
        number,
        title: &lab.lab.title,
        minutes: lab.lab.minutes,
        points: student.points(lab),
        points_max: lab.lab.points_max(),
        running: student.is_running(lab),
        unfinished: student.is_unfinished(lab),
    });
    screen.print_json(&JsonOutput {
        course: &course.course.title,
        labs: labs.collect(),
        next,
        review: today.review.view(screen.language),
        topics: today.topics.iter().map(|topic| topic.view(screen.language)).collect(),
    });
}

/// Returns the last lines of the page: reminders of unfinished work, and the next command.
fn footer(screen: &Screen, student: &StudentProgress, next: &str) -> Vec<String> {
    let mut lines = Vec::new();
    if let Some(reminder) = drill::exam::reminder() {
        lines.extend(screen.wrap("", screen.paint(Style::Yellow, &reminder)));
    } else if student.best.is_empty() && student.running.is_empty() {
        lines.extend(screen.wrap("", text!("New here? Run labkit tour for a 60-second introduction.")));
    }
    for (name, found) in &student.unfinished {
        let end = describe_end(name, found);
        let word = shell_quoted(&found.lab_argument);
        let text = text!("{end}. To continue, run labkit shell {word}.");
        lines.extend(screen.wrap("", screen.paint(Style::Yellow, &text)));
    }
    lines.push(format!("{} {}", screen.localize(text!("Next:")), screen.paint(Style::Cyan, next)));
    let more = text!("All labs: labkit --labs. All commands: labkit help.");
    lines.extend(screen.wrap("", screen.paint(Style::Dim, more)));
    lines
}

/// Returns the course's labs with the student's points.
pub fn labs(screen: &Screen, global: &Global) -> Result<Vec<String>, Failure> {
    let course = course::outline(global)?;
    Ok(lab_list::page(screen, &course, &StudentProgress::of(&course)?))
}

/// Asks a running lab for its points, because its best score may be from an earlier attempt.
pub(super) fn has_full_marks(screen: &Screen, name: &str) -> bool {
    let status = State::open().and_then(|state| ask(screen, &state.lab(name), requests::Status {}));
    status.is_ok_and(|status| status.points == Some(status.points_max))
}

/// Returns the command that the student needs next. The advice in JSON is for a script, so it opens no shell.
fn next_command(screen: &Screen, course: &Outline, student: &StudentProgress) -> String {
    let terminals_lab = variable(LAB_VARIABLE);
    let of_terminal = student.running.iter().find(|lab| Some(&lab.name) == terminals_lab.as_ref());
    if let Some(RunningLab { name, .. }) = of_terminal.or(student.running.first()) {
        let command = if !screen.json && has_full_marks(screen, name) { "next" } else { "check" };
        let is_selected = of_terminal.is_some() || (terminals_lab.is_none() && student.running.len() == 1);
        return if is_selected {
            format!("labkit {command}")
        } else {
            format!("labkit {command} --lab {name}")
        };
    }
    if drill::exam::reminder().is_some() && !screen.json {
        return "labkit drill --exam".to_owned();
    }
    let start = if screen.json { "start" } else { "shell" };
    match open_lab(course, student) {
        Some(lab) => format!("labkit {start} {}", shell_quoted(&lab)),
        None if cfg!(feature = "book") => "labkit book serve".to_owned(),
        None => "labkit lint".to_owned(),
    }
}
