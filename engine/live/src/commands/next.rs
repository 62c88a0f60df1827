//! `labkit next`: ends the current task and begins the next one.

use labkit_lab::{Text, text};

use super::check;
use crate::failure::{Exit, Outcome};
use crate::protocol::replies::CheckResults;
use crate::protocol::{Client, requests};
use crate::screen::{Screen, Style};

pub async fn run(screen: &Screen, lab: &dyn Client) -> Outcome {
    let checked = lab.ask(requests::Next {}).await?;
    if screen.json {
        screen.print_json(&checked)
    } else {
        if let Some(left) = left(&checked) {
            screen.print_prose(screen.paint(Style::Yellow, &left));
        }
        screen.print_lines(check::page(screen, &checked, check::Detail::CurrentTask, Vec::new()));
    }
    Ok(Exit::Passed)
}

/// Returns a message if the previous task has ended without full marks.
fn left(checked: &CheckResults) -> Option<Text> {
    let number = checked.current_task.filter(|index| *index > 0)?;
    let task = &checked.tasks[number - 1];
    let (points, max) = task.points();
    // Resetting a task returns neither tries nor the points that wrong answers have cost.
    if points < max && !check::can_earn_more(checked, task) {
        return Some(text!("Task {number} ended with {points} of {max} points."));
    }
    (points < max).then(|| {
        text!("Task {number} ended with {points} of {max} points. To retry it, run labkit reset --task {number}.")
    })
}
