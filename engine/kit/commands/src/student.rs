//! `labkit student`: shows, enters or corrects the student's ID.

use clap::Args;
use labkit_live::protocol::{Client, requests};
use labkit_screen::{Exit, Outcome, Screen, Style};
use labkit_text::text;

use crate::arguments::LabSelector;

#[derive(Debug, Args)]
pub struct StudentArguments {
    /// Your student ID, such as your student number.
    pub id: Option<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}

pub async fn run(screen: &Screen, lab: &dyn Client, id: Option<String>) -> Outcome {
    let student = lab.ask(requests::Student { id }).await?;
    if screen.json {
        screen.print_json(&student);
        return Ok(Exit::Passed);
    }
    screen.print_prose(match &student.id {
        Some(id) => text!("Student ID: {id}"),
        None => text!("You have not entered a student ID."),
    });
    if let Some(advice) = &student.advice {
        screen.print_prose(screen.paint(Style::Yellow, advice));
    }
    Ok(Exit::Passed)
}

/// Whether two IDs name the same student. Ignores case and leading zeros.
pub fn is_same_id(one: &str, other: &str) -> bool {
    let normalize = |id: &str| id.trim_start_matches('0').to_lowercase();
    normalize(one) == normalize(other)
}
