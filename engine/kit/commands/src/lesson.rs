//! `labkit lesson`: prints the closing section of the lab's page.

use clap::Args;
use labkit_live::protocol::replies::Lesson;
use labkit_live::protocol::{Client, requests};
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::text;

use crate::arguments::LabSelector;

#[derive(Debug, Args)]
pub struct LessonArguments {
    /// Show it before you have solved the last task. It contains answers.
    #[arg(long)]
    pub now: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

pub async fn run(screen: &Screen, lab: &dyn Client, now: bool) -> Outcome {
    let lesson = lab.ask(requests::Lesson { now }).await?;
    if screen.json {
        screen.print_json(&lesson);
    } else if lesson.text.for_language(screen.language).is_empty() {
        return Err(Failure::usage(text!("this lab has no closing section")));
    } else {
        screen.print_prose(&lesson.text);
    }
    Ok(Exit::Passed)
}

/// Returns the lesson if the student has just earned it, and the command that shows it again.
pub fn earned(screen: &Screen, lesson: &Lesson) -> Vec<String> {
    let mut lines = screen.wrap("", &lesson.text);
    if lines.is_empty() {
        return lines;
    }
    if lesson.is_new {
        lines.push(String::new());
    } else {
        lines.clear();
    }
    lines.push(screen.paint(Style::Cyan, text!("To read the lab's closing section again: labkit lesson")));
    lines
}
