//! `labkit` without a command: shows the course, the student's progress, and the next command.

use labkit_course::LabOutline;
use labkit_course_files::{Outline, Session};
use labkit_live::protocol::requests;
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::layout::{columns, pad, truncate};
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_storage::environment::variable;
use labkit_storage::unfinished::describe_end;
use labkit_storage::{LAB_VARIABLE, State};
use labkit_text::text;
use serde_json::json;

use super::drill;
use super::student_progress::{StudentProgress, open_lab};
use crate::arguments::Global;
use crate::control::ask;
use crate::course;

/// Minimum width at which a lab takes one line.
const WIDE_MIN: usize = 60;

/// The advice below the labs, and the shell's next prompt.
const FOOTER_LINES: usize = 3;

pub fn run(screen: &Screen, global: &Global) -> Outcome {
    let course = course::outline(global)?;
    let student = StudentProgress::of(&course)?;
    let next = next(screen, &course, &student);
    if screen.json {
        let is_unfinished = |lab: &LabOutline| student.unfinished.iter().any(|(name, _)| name == lab.name());
        screen.print_json(&json!({
            "course": course.course.title,
            "labs": course.labs().map(|(number, lab)| json!({
                "name": lab.name(), "number": number, "title": lab.lab.title, "minutes": lab.lab.minutes,
                "points": student.points(lab), "pointsMax": lab.lab.points_max(),
                "running": student.is_running(lab), "unfinished": is_unfinished(lab),
            })).collect::<Vec<_>>(),
            "next": next,
        }));
        return Ok(Exit::Passed);
    }
    let whole = page(screen, &course, &student, None);
    let fits = !screen.is_terminal || whole.len() + FOOTER_LINES <= screen.height;
    screen.print_lines(if fits {
        whole
    } else {
        page(screen, &course, &student, Some(open_session(&course, &student)))
    });
    if let Some(reminder) = drill::exam::reminder() {
        screen.print_prose(screen.paint(Style::Yellow, &reminder));
    } else if student.best.is_empty() && student.running.is_empty() {
        screen.print_prose(text!("New here? Run labkit tour for a 60-second introduction."));
    }
    for (name, found) in &student.unfinished {
        let (end, word) = (describe_end(name, found), shell_quoted(&found.lab_argument));
        let text = text!("{end}. To continue, run labkit shell {word}.");
        screen.print_prose(screen.paint(Style::Yellow, &text));
    }
    let label = screen.localize(text!("Next:"));
    screen.print(format!(
        "{label} {}   {}",
        screen.paint(Style::Cyan, &next),
        screen.paint(Style::Dim, text!("(all commands: labkit help)"))
    ));
    Ok(Exit::Passed)
}

/// Returns the course's labs with the student's points.
pub fn labs(screen: &Screen, global: &Global) -> Result<Vec<String>, Failure> {
    let course = course::outline(global)?;
    let student = StudentProgress::of(&course)?;
    Ok(page(screen, &course, &student, None))
}

/// Returns the index of the session that the student works on.
fn open_session(course: &Outline, student: &StudentProgress) -> usize {
    let name = student.running.first().map(|(_, name)| name.clone()).or_else(|| open_lab(course, student));
    let has_lab = |session: &Session| session.labs.iter().any(|(_, lab)| Some(lab.name()) == name.as_deref());
    course.sessions().iter().position(has_lab).unwrap_or(0)
}

/// With `only`, lists the labs of that session, and the titles and points of the others.
fn page(screen: &Screen, course: &Outline, student: &StudentProgress, only: Option<usize>) -> Vec<String> {
    let language = screen.language;
    let mut page = screen.wrap("", screen.paint(Style::Bold, course.course.title.for_language(language)));
    let name_width = course.labs().map(|(_, lab)| lab.name().len()).max().unwrap_or(0);
    for (index, session) in course.sessions().iter().enumerate() {
        page.extend((only.is_none() || index == 0).then(String::new));
        if only.is_some_and(|only| only != index) {
            page.push(folded_row(screen, session, student));
            continue;
        }
        page.extend(screen.wrap("", &session.title));
        page.extend(
            session.labs.iter().flat_map(|(number, lab)| row(screen, number, lab, student, name_width)),
        );
    }
    let (reached, all) = sum(course, student);
    if course.labs().any(|(_, lab)| lab.lab.mode().shows_results()) {
        page.push(String::new());
        page.push(screen.localize(text!("{reached} of {all} points")));
    }
    page.extend(
        only.map(|_| screen.paint(Style::Dim, text!("To list the labs of all sessions: labkit | less"))),
    );
    page
}

/// Formats a session on one line: status, number, title and points.
fn folded_row(screen: &Screen, session: &Session, student: &StudentProgress) -> String {
    let first = session.labs.first().map_or("", |(number, _)| number);
    let number = first.split('.').next().unwrap_or(first);
    let labs = || session.labs.iter().map(|(_, lab)| lab);
    let max: u32 = labs().map(|lab| lab.lab.points_max()).sum();
    let points = labs().filter_map(|lab| student.points(lab)).reduce(|sum, points| sum + points);
    let (mark, style) = status_mark(labs().any(|lab| student.is_running(lab)), points, max);
    let score = points.map(|points| format!("  {points}/{max}")).unwrap_or_default();
    let title = format!("{number:<4} {}", session.title.for_language(screen.language));
    let title = truncate(&title, screen.prose_width().saturating_sub(3 + columns(&score)));
    format!(" {} {}", screen.paint(style, mark), screen.paint(Style::Dim, title + &score))
}

fn status_mark(is_running: bool, points: Option<u32>, max: u32) -> (&'static str, Style) {
    match points {
        _ if is_running => ("▶", Style::Cyan),
        Some(points) if points >= max => ("✓", Style::Green),
        Some(_) => ("…", Style::Yellow),
        None => (" ", Style::Dim),
    }
}

/// Asks a running lab for its points, because its best score may be from an earlier attempt.
fn has_full_marks(screen: &Screen, name: &str) -> bool {
    let status = State::open().and_then(|state| ask(screen, &state.lab(name), requests::Status {}));
    status.is_ok_and(|status| status.points == Some(status.points_max))
}

/// Returns the command that the student needs next. The advice in JSON is for a script, so it opens no shell.
fn next(screen: &Screen, course: &Outline, student: &StudentProgress) -> String {
    let terminals_lab = variable(LAB_VARIABLE);
    let of_terminal = student.running.iter().find(|(_, name)| Some(name) == terminals_lab.as_ref());
    if let Some((_, name)) = of_terminal.or(student.running.first()) {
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
        None => if cfg!(feature = "book") { "labkit book serve" } else { "labkit lint" }.to_owned(),
    }
}

fn sum(course: &Outline, student: &StudentProgress) -> (u32, u32) {
    let all = course.labs().map(|(_, lab)| lab.lab.points_max()).sum();
    (course.labs().filter_map(|(_, lab)| student.points(lab)).sum(), all)
}

/// Formats a lab: status, number, name, title, points and minutes.
fn row(
    screen: &Screen,
    number: &str,
    lab: &LabOutline,
    student: &StudentProgress,
    name_width: usize,
) -> Vec<String> {
    let (name, minutes, max) = (lab.name(), lab.lab.minutes, lab.lab.points_max());
    let title = lab.lab.title.for_language(screen.language);
    let points = student.points(lab);
    let (mark, style) = status_mark(student.is_running(lab), points, max);
    // Only the instructor can grade an exam, so a 0 would look like a grade.
    let points = if lab.lab.mode().shows_results() {
        format!("{}/{max}", points.unwrap_or(0))
    } else {
        format!("?/{max}")
    };
    let head = format!(
        " {} {number:<4} {}",
        screen.paint(style, mark),
        screen.paint(Style::Bold, pad(name, name_width))
    );
    let tail = format!("{points:>6}  {}", screen.localize(text!("{minutes} min")));
    let tail = screen.paint(Style::Dim, &tail);
    let room = screen.prose_width().saturating_sub(8 + name_width + 2 + 16);
    if screen.width >= WIDE_MIN && room >= 20 {
        return vec![format!("{head}  {}  {tail}", pad(&truncate(title, room), room))];
    }
    [vec![head, format!("       {tail}")], screen.wrap("        ", title)].concat()
}
