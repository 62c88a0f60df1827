//! Prints that a task is finished or has begun: before a shell's prompt, and after a command that lets time pass.

use labkit_live::protocol::{Client, requests};
use labkit_screen::{Screen, Style};

/// Prints on the error stream, because the output belongs to the command.
pub async fn run(screen: &Screen, lab: &dyn Client) {
    if screen.json {
        return;
    }
    // Ignore failures, because this also runs before each prompt in a shell whose lab has no tasks, or has ended.
    if let Ok(Some(announcement)) = lab.ask(requests::Announce {}).await {
        for line in screen.wrap("", announcement) {
            screen.print_error(screen.paint_error(Style::Green, line));
        }
    }
}
