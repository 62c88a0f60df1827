//! `labkit hint`: prints the next hint.

use labkit_live::protocol::replies::Hints;
use labkit_live::protocol::{Client, requests};
use labkit_screen::{Exit, Outcome, Screen, Style};
use labkit_text::text;

use super::check::{all_done, end_of_practice, missing_steps, retry_or_submit, setback, task_done};

pub async fn run(screen: &Screen, lab: &dyn Client) -> Outcome {
    let hints = lab.ask(requests::Hint {}).await?;
    if screen.json {
        screen.print_json(&hints);
        return Ok(Exit::Passed);
    }
    screen.print_lines(page(screen, &hints));
    Ok(Exit::Passed)
}

/// Returns the newest hint, and how many are left.
pub fn page(screen: &Screen, hints: &Hints) -> Vec<String> {
    let has_task_ended = hints.is_waiting || hints.is_complete;
    let mut page = missing_steps(screen, &hints.missing_steps, has_task_ended);
    if !page.is_empty() {
        if has_task_ended {
            return page;
        }
        page.push(String::new());
    }
    if hints.is_waiting {
        return screen.wrap("", task_done());
    }
    page.extend(setback(screen, hints.setback.as_ref()));
    if let Some(hint) = hints.given.last() {
        let count = hints.given.len();
        let task = hint.task_number;
        let head = text!("Hint {count}, task {task}");
        page.push(screen.paint(Style::Bold, &head));
        page.extend(screen.wrap("  ", &hint.text));
    }
    let more = match (hints.given.is_empty(), hints.left) {
        _ if hints.is_complete && hints.is_on_real_cluster => end_of_practice(),
        _ if hints.is_complete => {
            hints.task_to_retry.map_or_else(|| all_done(screen), |number| retry_or_submit(screen, number))
        }
        (true, 0) => {
            text!("There are no hints for the remaining checks. Run labkit check to see why they fail.")
        }
        (false, 0) if hints.is_on_real_cluster => text!("That was the last hint for now."),
        (false, 0) => text!(
            "That was the last hint for now. If a command has gone wrong, labkit undo takes it back, and labkit history returns to an earlier state."
        ),
        (_, count) => text!("{count} more hint: labkit hint" | "{count} more hints: labkit hint"),
    };
    page.extend(screen.wrap("", more));
    if hints.left == 0 && hints.can_give_up {
        page.extend(screen.wrap("", text!("If you are stuck, labkit give-up shows the solution.")));
    }
    page
}
