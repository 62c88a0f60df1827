//! `labkit --labs`: lists the labs of a course, with the student's points.

use labkit_course::LabOutline;
use labkit_screen::layout::{pad, truncate};
use labkit_screen::{Screen, Style};
use labkit_text::{Text, text};

use crate::course_files::Outline;
use crate::today::progress::StudentProgress;

/// The columns of a row besides the name and the title: the mark and the number, a gap, and the points and minutes.
const FIXED_COLUMNS: usize = 8 + 2 + 16;

/// With less room than this, the title gets a line of its own.
const TITLE_COLUMNS_MIN: usize = 20;

/// Minimum width at which a lab takes one line.
const WIDE_MIN: usize = 60;

/// Returns the title of the course, its sessions, and the total.
pub fn page(screen: &Screen, course: &Outline, student: &StudentProgress) -> Vec<String> {
    let mut page = screen.wrap("", screen.paint(Style::Bold, &course.course.title));
    page.extend(sessions(screen, course, student));
    if let Some(points) = total_points(course, student) {
        page.extend([String::new(), screen.localize(points)]);
    }
    page
}

/// Returns each session with its labs, after a blank line.
pub fn sessions(screen: &Screen, course: &Outline, student: &StudentProgress) -> Vec<String> {
    let name_width = course.labs().map(|(_, lab)| lab.name().len()).max().unwrap_or(0);
    let mut lines = Vec::new();
    for session in course.sessions().iter().filter(|session| !session.labs.is_empty()) {
        lines.push(String::new());
        lines.extend(screen.wrap("", &session.title));
        for (number, lab) in &session.labs {
            lines.extend(row(screen, number, lab, student, name_width));
        }
    }
    lines
}

/// Formats the sum of the points in all labs. A course that has only exams shows no points.
pub(crate) fn total_points(course: &Outline, student: &StudentProgress) -> Option<Text> {
    if !course.labs().any(|(_, lab)| lab.lab.mode().shows_results()) {
        return None;
    }
    let reached: u32 = course.labs().filter_map(|(_, lab)| student.points(lab)).sum();
    let all: u32 = course.labs().map(|(_, lab)| lab.lab.points_max()).sum();
    Some(text!("{reached} of {all} points"))
}

fn status_mark(is_running: bool, points: Option<u32>, max: u32) -> (&'static str, Style) {
    match points {
        _ if is_running => ("▶", Style::Cyan),
        Some(points) if points >= max => ("✓", Style::Green),
        Some(_) => ("…", Style::Yellow),
        None => (" ", Style::Dim),
    }
}

/// Formats a lab: status, number, name, title, points and minutes.
fn row(
    screen: &Screen,
    number: &str,
    lab: &LabOutline,
    student: &StudentProgress,
    name_width: usize,
) -> Vec<String> {
    let name = lab.name();
    let minutes = lab.lab.minutes;
    let max = lab.lab.points_max();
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
    let room = screen.prose_width().saturating_sub(name_width + FIXED_COLUMNS);
    if screen.width >= WIDE_MIN && room >= TITLE_COLUMNS_MIN {
        return vec![format!("{head}  {}  {tail}", pad(&truncate(title, room), room))];
    }
    [vec![head, format!("       {tail}")], screen.wrap("        ", title)].concat()
}
