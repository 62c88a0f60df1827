//! The parts of `labkit next` that need this computer: going on to the next lab, and the announcement before a prompt.

use std::time::Duration;

use labkit_commands::arguments::LabSelector;
use labkit_commands::next::{self, NextArguments};
use labkit_commands::{announce, check};
use labkit_course::drills;
use labkit_live::protocol::requests;
use labkit_local::class_client::send_rest;
use labkit_local::storage::running::select_lab;
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::text;

use super::host::ThisComputer;
use super::shell::{self, ShellArguments};
use super::{review, stop};
use crate::arguments::Global;
use crate::control::{Connection, ask, block_on};
use crate::course;
use crate::terminal::is_typed;

/// The longest time for which a lab that hangs delays a prompt. One that works limits the time for its checks itself.
const ANNOUNCEMENT_TIMEOUT: Duration = Duration::from_secs(10);

pub fn run(screen: &Screen, global: &Global, arguments: &NextArguments) -> Outcome {
    let host = ThisComputer { screen, global };
    let next_task = || block_on(next::run(screen, &host, arguments));
    if !is_typed(screen) {
        return next_task();
    }
    let place = select_lab(&arguments.selector)?;
    let checked = ask(screen, &place, requests::CheckOnChange { after: None })?.checked;
    let is_solved = checked.is_last_task_solved();
    let is_unread = checked.is_new_task && !checked.is_attempted && !is_solved;
    if checked.exam.is_some()
        || checked.cluster.is_some()
        || is_unread
        || checked.tasks.iter().any(|task| !task.begun)
    {
        return next_task();
    }
    if drills::parse_review_name(&place.name).is_some() {
        if !is_solved {
            let advice = text!("run labkit hint for a hint, or labkit give-up for the explanation");
            return Err(Failure::failed(text!("this question is not solved yet")).next(advice));
        }
        return review::run(screen, global, &review::ReviewArguments::default());
    }
    let following = lab_after(screen, global, &place.name)?;
    if !is_solved && !arguments.skip {
        let confirmation = next::confirm_skip(screen, &host, &checked, checked.tasks.len() - 1);
        if !block_on(confirmation)? {
            return Ok(Exit::Failed);
        }
    }
    let occupant = place.occupant();
    stop::end(screen, &place, stop::Force::No)?;
    screen.print_prose(text!(
        "Your work in {name} is saved: {points}. To return to it, run labkit shell {name}.",
        name = place.name,
        points = check::points(screen, &checked)
    ));
    if let Some(occupant) = occupant {
        send_rest(screen, &occupant.owner.course);
    }
    screen.print("");
    shell::run(screen, global, &ShellArguments { lab: Some(following), ..ShellArguments::default() })
}

/// Returns the next lab of the course. Fails if there is none, or if it is an exam.
fn lab_after(screen: &Screen, global: &Global, name: &str) -> Result<String, Failure> {
    if drills::number_of(name).is_some() {
        return Err(
            Failure::usage(text!("this is the last task")).next(text!("for another drill, run labkit drill"))
        );
    }
    let outline = course::outline(global)?;
    let mut names = outline.labs().map(|(_, lab)| lab.name()).skip_while(|listed| *listed != name);
    let Some(wanted) = names.nth(1) else {
        let message = text!("the course in this folder has no lab after {name}");
        return Err(Failure::usage(message).next(labkit_live::finish_advice(screen.is_in_class)));
    };
    if course::find(global, wanted)?.folder.lab.mode().has_time_limit() {
        let message = text!("{wanted} is an exam, and starting it starts its time limit");
        return Err(
            Failure::usage(message).next(text!("when you are ready, run labkit shell {word}", word = wanted))
        );
    }
    Ok(wanted.to_owned())
}

/// `labkit announce`
pub fn announce(screen: &Screen, selector: &LabSelector) -> Outcome {
    block_on(async {
        let lab = Connection::to_cluster(screen, selector);
        // The student's next command reports a lab that does not respond.
        let _ = tokio::time::timeout(ANNOUNCEMENT_TIMEOUT, announce::run(screen, &lab)).await;
        Ok(Exit::Passed)
    })
}
