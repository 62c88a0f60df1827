//! `labkit give-up`: prints the explanation of a drill.

use labkit_live::protocol::{Client, requests};
use labkit_screen::{Exit, Outcome, Screen, Style};
use labkit_text::{Text, text};
use serde::Serialize;

#[derive(Serialize)]
struct JsonOutput<'a> {
    explanation: &'a Text,
}

pub async fn run(screen: &Screen, lab: &dyn Client) -> Outcome {
    let explanation = lab.ask(requests::GiveUp {}).await?;
    if screen.json {
        screen.print_json(&JsonOutput { explanation: &explanation });
        return Ok(Exit::Passed);
    }
    screen.print_prose(&explanation);
    screen.print("");
    let note = text!("You can still try this in the cluster. What you gave up on comes back in your review.");
    screen.print_prose(screen.paint(Style::Dim, &note));
    Ok(Exit::Passed)
}
