//! `labkit task`: prints the text of a task.

use clap::Args;
use labkit_live::protocol::{Client, requests};
use labkit_screen::{Exit, Localize, Outcome, Screen, Style};
use labkit_text::{Text, text};
use serde::Serialize;

use super::check::missing_steps;
use super::quiz::until_open_quiz;
use crate::arguments::LabSelector;

#[derive(Debug, Args)]
pub struct TaskArguments {
    /// Number or ID of the task [default: the current task].
    pub task: Option<String>,
    /// Also show the commands that solve the task.
    #[arg(long)]
    pub commands: bool,
    /// Show the runbook of a drill, which says how the application should work.
    #[arg(long, conflicts_with_all = ["task", "commands"])]
    pub runbook: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Serialize)]
struct RunbookJson<'a> {
    runbook: &'a Text,
}

pub async fn run(screen: &Screen, lab: &dyn Client, arguments: TaskArguments) -> Outcome {
    if arguments.runbook {
        return runbook(screen, lab).await;
    }
    print(screen, lab, arguments.task, arguments.commands).await
}

/// Prints the current task, without the commands that solve it.
pub async fn print_current(screen: &Screen, lab: &dyn Client) -> Outcome {
    print(screen, lab, None, false).await
}

/// Prints a task. `wanted` is its number or id. The default is the current one.
pub async fn print(screen: &Screen, lab: &dyn Client, wanted: Option<String>, commands: bool) -> Outcome {
    let task = lab.ask(requests::Task { task: wanted, commands, title_only: false }).await?;
    if screen.json {
        screen.print_json(&task);
        return Ok(Exit::Passed);
    }
    let mut lines = screen.wrap("", &task.introduction);
    if !lines.is_empty() {
        lines.push(String::new());
    }
    let text = task.text.for_language(screen.language);
    let is_whole = commands || task.number != task.current;
    let text = if is_whole { text.to_owned() } else { until_open_quiz(screen, text, &task.answered_quizzes) };
    lines.extend(page(screen, (task.number, task.count), &task.title, text));
    if !task.missing_steps.is_empty() && (task.is_waiting || task.number == task.current) {
        lines.push(String::new());
        lines.extend(missing_steps(screen, &task.missing_steps, task.is_waiting));
    } else if task.is_waiting {
        let note = text!(
            "Task {number} of {count} is done. To open the next one, run labkit next.",
            number = task.current,
            count = task.count
        );
        lines.push(String::new());
        lines.extend(screen.wrap("", screen.paint(Style::Green, note)));
    } else if task.number != task.current {
        let current = task.current;
        let note = if task.number > current {
            text!(
                "You are working on task {current}. Task {number} has not begun, so its objects may not exist yet.",
                number = task.number
            )
        } else {
            text!("You are working on task {current}.")
        };
        lines.push(String::new());
        lines.extend(screen.wrap("", screen.paint(Style::Yellow, note)));
    }
    screen.print_lines(lines);
    Ok(Exit::Passed)
}

pub async fn runbook(screen: &Screen, lab: &dyn Client) -> Outcome {
    let runbook = lab.ask(requests::Runbook {}).await?;
    if screen.json {
        screen.print_json(&RunbookJson { runbook: &runbook });
    } else {
        screen.print_prose(&runbook);
    }
    Ok(Exit::Passed)
}

/// Returns the heading and the text of a task. `number` counts from 1.
pub fn page(
    screen: &Screen,
    (number, count): (usize, usize),
    title: impl Localize,
    text: impl Localize,
) -> Vec<String> {
    let title = screen.localize(title);
    let heading = if count == 1 { Text::plain(title) } else { text!("Task {number} of {count}: {title}") };
    let heading = screen.wrap("", heading);
    heading.into_iter().map(|line| screen.paint(Style::Bold, line)).chain(screen.wrap("", text)).collect()
}
