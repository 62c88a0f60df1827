//! `labkit next`: opens the next task. It asks a person before it gives up points.

use clap::Args;
use labkit_live::protocol::replies::CheckResults;
use labkit_live::protocol::{Client, requests};
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::{Text, text};

use super::{check, exam, task};
use crate::arguments::LabSelector;
use crate::host::CommandHost;

#[derive(Debug, Args)]
pub struct NextArguments {
    /// Leave an unfinished task without asking.
    #[arg(long)]
    pub skip: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

pub async fn run(screen: &Screen, host: &dyn CommandHost, arguments: &NextArguments) -> Outcome {
    let lab = &*host.lab(&arguments.selector);
    let checked = lab.ask(requests::CheckOnChange { after: None }).await?.checked;
    // The student means to open the task that has begun by itself, and not to end it.
    if checked.is_unopened && !checked.is_waiting {
        return check::run(screen, lab).await.map(|_| Exit::Passed);
    }
    if arguments.skip || !host.is_typed() {
        return leave_task(screen, lab).await;
    }
    if screen.is_workstation && checked.exam.is_some_and(|exam| exam.is_practice) {
        return Err(Failure::usage(exam::use_the_buttons()));
    }
    if checked.is_last_task_solved() {
        return check::run(screen, lab).await.map(|_| Exit::Passed);
    }
    if checked.is_waiting && !checked.missing_steps.is_empty() {
        screen.print_lines(check::missing_steps(screen, &checked.missing_steps, true));
        if !host.confirm(&text!("Open the next task anyway?")).await? {
            return Ok(Exit::Failed);
        }
    }
    let Some(index) = unfinished_task(&checked) else { return leave_task(screen, lab).await };
    // The student means the task after the one that they have read, and it has begun already.
    if checked.is_new_task && !checked.is_attempted {
        return task::print_current(screen, lab).await;
    }
    if index + 1 < checked.tasks.len() && !confirm_skip(screen, host, &checked, index).await? {
        return Ok(Exit::Failed);
    }
    // Another terminal or the lab itself may have moved on during the question.
    if lab.ask(requests::CheckOnChange { after: None }).await?.checked.current_task != Some(index) {
        return task::print_current(screen, lab).await;
    }
    leave_task(screen, lab).await
}

/// Returns the index of the current task if the student can see that it is not finished.
fn unfinished_task(checked: &CheckResults) -> Option<usize> {
    if checked.is_waiting || !checked.mode().shows_results() {
        return None;
    }
    checked.current_task
}

/// Shows what a task lacks, and asks whether to leave it anyway.
pub async fn confirm_skip(
    screen: &Screen,
    host: &dyn CommandHost,
    checked: &CheckResults,
    index: usize,
) -> Result<bool, Failure> {
    screen.print_lines(check::tasks(screen, checked, check::Detail::Minimal));
    let number = index + 1;
    let (points, max) = checked.tasks[index].points();
    let question = if checked.tasks[index].passes_visible_checks() {
        text!("The hidden checks will grade task {number} as it is now. Leave it?")
    } else {
        text!("Task {number} is not finished, and has {points} of {max} points. Leave it anyway?")
    };
    let is_confirmed = host.confirm(&question).await?;
    if !is_confirmed {
        screen.print_prose(text!("You are working on task {current}.", current = number));
    }
    Ok(is_confirmed)
}

/// Begins the next task, whether or not the current one is finished.
pub async fn leave_task(screen: &Screen, lab: &dyn Client) -> Outcome {
    let checked = lab.ask(requests::Next {}).await?;
    if screen.json {
        screen.print_json(&checked)
    } else {
        if let Some(notice) = describe_lost_points(&checked) {
            screen.print_prose(screen.paint(Style::Yellow, &notice));
        }
        screen.print_lines(check::page(screen, &checked, check::Detail::CurrentTask, Vec::new()));
    }
    Ok(Exit::Passed)
}

/// Returns a message if the previous task has ended without full marks.
fn describe_lost_points(checked: &CheckResults) -> Option<Text> {
    let number = checked.current_task.filter(|index| *index > 0)?;
    let task = &checked.tasks[number - 1];
    let (points, max) = task.points();
    if points >= max {
        return None;
    }
    // Resetting a task returns neither tries nor the points that wrong answers have cost.
    if !checked.can_earn_more(task) || checked.cluster.is_some() {
        return Some(text!("Task {number} ended with {points} of {max} points."));
    }
    Some(text!(
        "Task {number} ended with {points} of {max} points. To retry it, run labkit reset --task {number}."
    ))
}
