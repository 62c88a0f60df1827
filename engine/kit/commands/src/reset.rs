//! `labkit reset`: restarts the lab or one of its tasks, with the same ports and files.

use clap::Args;
use labkit_live::protocol::replies::{ExamView, Ready};
use labkit_live::protocol::requests;
use labkit_screen::{Exit, Outcome, Screen};
use labkit_text::{Text, text};

use super::exam;
use super::restore::{print_consequences, print_differences};
use crate::arguments::LabSelector;
use crate::host::CommandHost;

#[derive(Debug, Args)]
pub struct ResetArguments {
    /// Restart only this task, given by its number or ID [default: the current task]. Earlier tasks keep their points,
    /// and your work in later tasks is repeated afterwards.
    #[arg(long, value_name = "TASK")]
    pub task: Option<Option<String>>,
    /// In an exam, do not ask for confirmation.
    #[arg(long, short)]
    pub yes: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

pub async fn run(screen: &Screen, host: &dyn CommandHost, arguments: ResetArguments) -> Outcome {
    let ResetArguments { task, yes, selector } = arguments;
    let lab = host.lab(&selector);
    if !yes
        && let Some(exam) = lab.ask(requests::Status {}).await?.exam
        && !host.confirm(&exam_warning(&exam, task.is_some())).await?
    {
        screen.print(text!("Nothing was reset."));
        return Ok(Exit::Failed);
    }
    let ready = match task.clone() {
        Some(task) => lab.ask(requests::ResetTask { task }).await?,
        None => lab.ask(requests::Reset {}).await?,
    };
    // The workstation restarts with the lab.
    let Some(ready) = ready else { return Ok(Exit::Passed) };
    if screen.json {
        screen.print_json(&ready);
    } else if task.is_some() {
        print_task(screen, &ready);
    } else {
        print_lab(screen, &ready);
    }
    Ok(Exit::Passed)
}

fn exam_warning(exam: &ExamView, is_one_task: bool) -> Text {
    if is_one_task {
        text!(
            "In an exam, only your last work is graded. Your work in this task will no longer count, and the time keeps running. Reset the task?"
        )
    } else if exam.seconds_left == 0 && !exam.is_practice {
        text!(
            "The time for this exam is up. If you reset it, the lab no longer has the work that you did in time. Reset the whole exam?"
        )
    } else {
        text!(
            "In an exam, only your last work is graded. Your work in all tasks will no longer count, and the time keeps running. Reset the whole exam?"
        )
    }
}

fn print_lab(screen: &Screen, ready: &Ready) {
    let Ready { lab: name, boot_ms, .. } = ready;
    screen.print_prose(text!("Restarted {name} in {boot_ms} ms. You are back at the first task with a fresh cluster. Ports and files are unchanged, so your terminals keep working."));
    screen.print_prose(text!(
        "labkit check shows your progress; labkit timeline --last shows the previous run."
    ));
    print_consequences(screen, ready);
    // After the time is up, a reset begins a new attempt.
    if let Some(limit) = &ready.exam {
        exam::print_rules(screen, limit);
    }
}

fn print_task(screen: &Screen, ready: &Ready) {
    let task = ready.task;
    screen.print_prose(text!("The cluster is back at the start of task {task}."));
    if task > 1 {
        screen.print_prose(text!("Earlier tasks keep their points."));
    }
    if ready.later_tasks > 0 && ready.exam.is_some() {
        screen.print_prose(text!("Your work in the later tasks still counts."));
    } else if ready.later_tasks > 0 {
        screen.print_prose(text!("When task {task} ends, labkit repeats your work in the later tasks and checks it again. Until then, they earn no points."));
    }
    print_differences(screen, ready);
    print_consequences(screen, ready);
}
